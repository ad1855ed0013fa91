// Runs the day against one cluster, and returns what the applications did and saw. outcomes.js judges that.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../support/free-port.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { until, untilSucceeds } from '../../../support/until.js';
import { QuorumCluster } from '../cluster/quorum-cluster.js';
import { javaProgram } from '../installed.js';
import { Application, CLIENTS, GROUP_TIMEOUT_MS, parseRecord } from './application.js';
import { undelivered } from './outcomes.js';
import { EXPIRY_MS, MESSAGE_BYTES_MAX, PERMANENT, TEMPORARY, WORKLOADS } from './workloads.js';

const POLL_MS = 500;
/**
 * The shortest time between two shutdowns, which gives both sides a similar pace. Odradek could restart two nodes during
 * one fetch of KafkaJS (5 s), whose consumer would then forget every broker.
 */
const RESTART_INTERVAL_MS = 10_000;
const CALLS_PER_PHASE = 8;

const brokerConfigs = (size) => ({
  'offsets.topic.replication.factor': size,
  'offsets.topic.num.partitions': 6,
  'transaction.state.log.replication.factor': size,
  'transaction.state.log.num.partitions': 6,
  'transaction.state.log.min.isr': Math.min(size, 2),
  'min.insync.replicas': Math.min(size, 2),
  // A client would otherwise recreate the deleted topic before the operator does.
  'auto.create.topics.enable': false,
  'producer.id.expiration.ms': EXPIRY_MS,
  'producer.id.expiration.check.interval.ms': 500,
  'transactional.id.expiration.ms': EXPIRY_MS,
  'transaction.remove.expired.transaction.cleanup.interval.ms': 500,
  'log.initial.task.delay.ms': 1000,
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 1000,
  'log.cleaner.dedupe.buffer.size': 4 << 20,
  'leader.imbalance.check.interval.seconds': 3,
});

/** @type {Record<string, (day: Day) => Promise<unknown>>} */
const PHASES = {
  async start(day) {
    await day.create(PERMANENT);
    // This loads the client libraries, which would otherwise count as a wait.
    await day.each((it) => it.open('events'));
    await day.load(async () => {
      await day.each((it) => it.join('first'));
      await day.received('first');
    });
  },
  // The new group member sees the added partition at once. The others would after five minutes.
  async 'added partitions and rebalance'(day) {
    await day.load(async () => {
      await day.each((it) => day.operate('add-partitions', it.topic('orders'), 3));
      await day.settled();
      await day.each(async (it) => {
        await it.join('second');
        await it.received('second', 1);
        await it.leave('first');
      });
      await day.received('second');
    });
  },
  // The first oversized record is the first record of its producer.
  async 'new topic and oversized records'(day) {
    await day.create(TEMPORARY);
    for (const letter of 'xy') {
      await day.each((it) => it.call('uploads', [`_${letter.repeat(2 * MESSAGE_BYTES_MAX)}`]));
      await day.load();
    }
  },
  async 'restart under load'(day) {
    await day.load(async () => {
      await day.restart();
      await day.received('second');
    });
  },
  async expiry(day) {
    await day.eventually('check-expired', ...day.topics(day.workloads));
    const isEmpty = async () => (await day.operate('read', ...day.topics(['metrics']))) === '';
    await until('retention to delete every record', startTimeoutMs, isEmpty, POLL_MS);
    await day.load();
  },
  async 'recreated topic'(day) {
    await day.read(TEMPORARY);
    await day.operate('delete', ...day.topics(TEMPORARY));
    await day.create(TEMPORARY);
    await day.load();
  },
  async 'restart while idle'(day) {
    await day.restart();
    await day.load(() => day.received('second'));
  },
};

class Day {
  constructor(directory) {
    this.cluster = new QuorumCluster(directory, javaProgram, { isStatic: true });
    this.nodes = [];
    this.applications = [];
    this.workloads = [];
    this.phases = [];
    this.findings = new Set();
  }

  async start(kind, size) {
    for (let id = 1; id <= size; id++) {
      const configs = brokerConfigs(size);
      if (kind === 'odradek') configs['odradek.admin.listener'] = `127.0.0.1:${await freePort()}`;
      this.nodes.push(await this.cluster.addNode(id, kind, 'broker,controller', configs));
    }
    await this.cluster.formatAll();
    await this.cluster.serveAll();
    const { bootstrap } = this.cluster;
    this.target = `brokers=${bootstrap}`;
    this.applications = Object.keys(CLIENTS).map(
      (client) => new Application(client, bootstrap, () => this.phases.at(-1).name),
    );
    const ids = this.nodes.map(({ id }) => id).join(' ');
    const areListed = async () => (await this.cluster.tools.run('brokers', this.target)) === ids;
    await until('every broker to register', startTimeoutMs, areListed, POLL_MS);
  }

  each(action) {
    return Promise.all(this.applications.map(action));
  }

  topics(workloads) {
    return this.applications.flatMap((it) => workloads.map((name) => it.topic(name)));
  }

  /** Runs a command of java/DayTools.java. */
  operate(...words) {
    return this.cluster.tools.run('day', this.target, ...words);
  }

  eventually(...words) {
    return untilSucceeds(words[0], startTimeoutMs, () => this.operate(...words), POLL_MS);
  }

  settled() {
    return this.eventually('check-settled');
  }

  async create(workloads) {
    for (const name of workloads) {
      const { partitions, configs = [] } = WORKLOADS[name];
      await this.each((it) =>
        this.operate('create', it.topic(name), partitions, this.nodes.length, ...configs),
      );
      if (!this.workloads.includes(name)) this.workloads.push(name);
    }
    await this.eventually('read', ...this.topics(workloads));
    await this.settled();
  }

  /** Runs every workload during `action`, and for some calls after it. */
  async load(action) {
    let isBusy = action !== undefined;
    const work = (name) => this.each((it) => it.work(name, CALLS_PER_PHASE, () => isBusy));
    const acting = action?.().finally(() => {
      isBusy = false;
    });
    await Promise.all([acting, ...this.workloads.map(work)]);
  }

  received(member) {
    return this.each((it) => it.received(member, PERMANENT.length));
  }

  async restart() {
    let interval;
    for (const node of this.nodes) {
      await interval;
      interval = sleep(RESTART_INTERVAL_MS);
      await node.stop();
      await node.start().serving();
      await this.settled();
    }
  }

  async read(workloads) {
    const lines = (await this.operate('read', ...this.topics(workloads))).split('\n');
    for (const { client, history } of this.applications) {
      const own = lines.filter((line) => line.startsWith(`${client}-`));
      history.stored.push(...own.map((line) => parseRecord(line.split(' '))));
      history.readAtMs = Date.now();
    }
  }

  async collectFindings() {
    for (const { configs } of this.nodes.filter(({ kind }) => kind === 'odradek')) {
      const response = await fetch(`http://${configs['odradek.admin.listener']}/health/cluster`);
      for (const { cause, sentence } of (await response.json()).findings)
        this.findings.add(`${this.phases.at(-1).name}: ${cause}: ${sentence}`);
    }
  }

  async finish() {
    await this.read(this.workloads);
    const isDelivered = () => this.applications.every((it) => undelivered(it.history).length === 0);
    // After a timeout, the comparison names the missing records.
    await until('the groups to catch up', GROUP_TIMEOUT_MS, isDelivered, POLL_MS).catch(() => {});
    const lines = this.nodes.flatMap(({ logFile }) => readFileSync(logFile, 'utf8').split('\n'));
    return {
      phases: this.phases,
      histories: Object.fromEntries(this.applications.map((it) => [it.client, it.history])),
      findings: [...this.findings],
      warnings: lines.filter((line) =>
        /\b(WARN|ERROR|FATAL)\b|"level":"(warn|error|fatal)"/.test(line),
      ),
    };
  }

  async stop() {
    await this.each(async ({ client, driver }) => {
      await driver.stop();
      writeFileSync(join(this.cluster.directory, `${client}.log`), driver.program.output);
    });
    await this.cluster.stop();
  }
}

/** `kind` is `odradek` or `kafka`. The nodes' data and the logs of all processes go to `directory`. */
export async function runDay(kind, size, directory) {
  const day = new Day(directory);
  try {
    await day.start(kind, size);
    for (const [name, run] of Object.entries(PHASES)) {
      const atMs = Date.now();
      day.phases.push({ name, atMs });
      await run(day);
      await day.collectFindings();
      console.log(`${kind}: ${name} (${Math.round((Date.now() - atMs) / 1000)} s)`);
    }
    return await day.finish();
  } catch (error) {
    console.log(day.cluster.logTails());
    throw error;
  } finally {
    await day.stop();
  }
}
