// Tests fetching from followers (KIP-392) with three brokers in separate racks. The brokers' metrics must show that
// consumers with `client.rack` read from the broker in their rack. No record may be missed or duplicated while that
// broker is killed, lags, is fenced, or truncates its log after a leader was killed.

import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../support/free-port.js';
import { Program } from '../../../support/process/program.js';
import { until } from '../../../support/until.js';
import { Producer } from '../producer.js';
import { runCase } from '../run-case.js';
import { threeNodes } from './three-nodes.js';

const SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const NEAR_ID = 2;
const READ_BETWEEN = 5000;
/** This pause limits the producer to 20,000 records per second. */
const PAUSE_SECONDS = 0.05;
/** Longer than the broker session timeout, so that the paused broker is fenced. */
const PAUSE_MS = 5000;

class Reader extends Program {
  count = 0;

  constructor(name, command, environment) {
    super(name, command, environment, (words) => {
      const match = /^read (\d+)$/.exec(words.join(' '));
      if (match) this.count = Number(match[1]);
      return match !== null;
    });
  }

  readMore(count) {
    const wanted = this.count + count;
    return this.until(
      () => `${wanted} records, not ${this.count}`,
      () => this.count >= wanted,
      90_000,
    );
  }

  finish(total) {
    return this.endWith(total, () => `all ${total} records, not ${this.count}`);
  }
}

/** Returns the record bytes that a broker has sent to consumers since its startup. */
async function sentBytes(adminPort) {
  const response = await fetch(`http://127.0.0.1:${adminPort}/metrics`);
  const text = await response.text();
  const match = /^kafka_server_brokertopicmetrics_bytesout_total(?:\{[^}]*\})? (\S+)$/m.exec(text);
  if (match === null) throw new Error('no metric says how much was sent to consumers');
  return Number(match[1]);
}

class Racks {
  constructor(context, python, java) {
    this.context = context;
    this.programs = { confluent: [python, ['python/near_reader.py']], java };
    this.readers = [];
  }

  async start() {
    this.adminPorts = await freePorts(3);
    const cluster = await threeNodes(this.context.directory, (id) => ({
      'broker.rack': `rack-${id}`,
      'replica.selector.class': SELECTOR,
      'odradek.admin.listener': `127.0.0.1:${this.adminPorts[id - 1]}`,
    }));
    this.cluster = cluster;
    this.near = cluster.nodes.get(NEAR_ID);
    await cluster.serveAll();
    const [python] = this.programs.confluent;
    const { suite } = this.context;
    this.producer = new Producer(python, cluster.bootstrap, suite, { PAUSE_SECONDS });
    await this.producer.ackedMore(READ_BETWEEN);
    const topic = `${suite}-idempotent`;
    const environment = { BOOTSTRAP: cluster.bootstrap, TOPIC: topic, RACK: `rack-${NEAR_ID}` };
    this.readers = Object.entries(this.programs).map(
      ([name, program]) => new Reader(name, program, environment),
    );
  }

  async readMore() {
    await this.producer.ackedMore(READ_BETWEEN);
    await Promise.all(this.readers.map((reader) => reader.readMore(READ_BETWEEN)));
  }

  /** Waits until the broker in the consumers' rack serves all fetches, and the others send no bytes. */
  async readNear() {
    let before = [];
    let grown = [];
    const isNearAlone = async () => {
      before = await Promise.all(this.adminPorts.map(sentBytes));
      await this.readMore();
      const after = await Promise.all(this.adminPorts.map(sentBytes));
      grown = after.map((bytes, at) => bytes - before[at]);
      return grown.every((bytes, at) => (at === NEAR_ID - 1 ? bytes > 0 : bytes === 0));
    };
    await until(() => `reads from broker ${NEAR_ID} alone: ${grown}`, 90_000, isNearAlone);
    return `${grown[NEAR_ID - 1]} bytes from there, none from elsewhere`;
  }

  async finish() {
    const summary = await this.producer.finish();
    await Promise.all(this.readers.map((reader) => reader.finish(this.producer.acked)));
    return summary;
  }

  async end() {
    for (const it of [this.producer, ...this.readers]) await it?.kill();
    await this.cluster?.killAll();
  }
}

export async function runNearReplicaSuite(context, python, java) {
  const racks = new Racks(context, python, java);
  try {
    await racks.start();
    await runCase(context, 'reads in its rack', () => racks.readNear());
    await runCase(context, 'the near broker killed, and back behind', async () => {
      await racks.near.kill();
      await racks.readMore();
      await racks.near.start().serving();
      return await racks.readNear();
    });
    await runCase(context, 'the near broker fenced', async () => {
      racks.near.signal('SIGSTOP');
      await sleep(PAUSE_MS);
      await racks.readMore();
      racks.near.signal('SIGCONT');
      return await racks.readNear();
    });
    await runCase(context, 'leaders killed, followers truncate', async () => {
      for (const node of racks.cluster.all.filter((it) => it !== racks.near)) {
        await node.kill();
        await racks.readMore();
        await node.start().serving();
        await racks.readMore();
      }
      return await racks.readNear();
    });
    await runCase(context, 'everything once, in order', () => racks.finish());
  } catch (error) {
    console.log(racks.cluster?.logTails());
    context.report(`FAILED ${context.suite} ${error.message.replaceAll('\n', ' ')}`);
  } finally {
    await racks.end();
  }
}
