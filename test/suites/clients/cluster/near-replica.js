// Tests fetching from followers (KIP-392) with three brokers in separate racks. The brokers' metrics must show that
// consumers with `client.rack` read from the broker in their rack. No record may be missed or duplicated while that
// broker is killed, lags, is fenced, or truncates its log after a leader was killed.
import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../support/free-port.js';
import { until } from '../../../support/until.js';
import { newNodes, Producer } from './cluster-kill.js';
import { runCase } from './quorum.js';

const SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const NEAR_ID = 2;
const READ_BETWEEN = 5000;
/** This pause limits the producer to 20,000 records per second. */
const PAUSE_SECONDS = 0.05;
/** Longer than the broker session timeout, so that the paused broker is fenced. */
const PAUSE_MS = 5000;

class Reader {
  constructor(name, [command, args], environment) {
    this.name = name;
    this.count = 0;
    this.said = [];
    this.process = spawn(command, args, {
      env: { ...process.env, ...environment },
    });
    for (const stream of [this.process.stdout, this.process.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        const match = /^read (\d+)$/.exec(line);
        if (match) this.count = Number(match[1]);
        else this.said.push(line);
      });
    }
    this.process.on('close', (code, signal) => {
      this.code = code ?? signal;
    });
  }

  async readMore(count) {
    const wanted = this.count + count;
    await until(
      () => `${this.name} to read ${wanted}: ${this.count} are`,
      90_000,
      () => {
        if (this.code !== undefined) throw new Error(`${this.name}: ${this.said.slice(-3)}`);
        return this.count >= wanted;
      },
    );
  }

  async finish(total) {
    this.process.stdin.write(`${total}\n`);
    await until(
      () => `${this.name} to read all ${total}: ${this.count} are`,
      120_000,
      () => this.code !== undefined,
    );
    if (this.code !== 0) throw new Error(`${this.name}: ${this.said.slice(-3)}`);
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
    const directory = join(this.context.directory, 'near-replica');
    mkdirSync(directory, { recursive: true });
    this.adminPorts = await Promise.all([1, 2, 3].map(() => freePort()));
    const cluster = await newNodes(directory, (id) => ({
      'broker.rack': `rack-${id}`,
      'replica.selector.class': SELECTOR,
      'odradek.admin.listener': `127.0.0.1:${this.adminPorts[id - 1]}`,
    }));
    this.nodes = cluster.nodes;
    this.near = this.nodes[NEAR_ID - 1];
    for (const node of this.nodes) node.start();
    await Promise.all(this.nodes.map((node) => node.serves()));
    const [python] = this.programs.confluent;
    const { suite } = this.context;
    this.producer = new Producer(python, cluster.bootstrap, suite, PAUSE_SECONDS);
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
    for (const it of [this.producer, ...this.readers]) it?.process.kill('SIGKILL');
    for (const node of this.nodes ?? []) {
      if (!node.isRunning) continue;
      node.process.kill('SIGCONT');
      await node.kill();
    }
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
      racks.near.start();
      await racks.near.serves();
      return await racks.readNear();
    });
    await runCase(context, 'the near broker fenced', async () => {
      racks.near.process.kill('SIGSTOP');
      await sleep(PAUSE_MS);
      await racks.readMore();
      racks.near.process.kill('SIGCONT');
      return await racks.readNear();
    });
    await runCase(context, 'leaders killed, followers truncate', async () => {
      for (const node of racks.nodes.filter((it) => it !== racks.near)) {
        await node.kill();
        await racks.readMore();
        node.start();
        await node.serves();
        await racks.readMore();
      }
      return await racks.readNear();
    });
    await runCase(context, 'everything once, in order', () => racks.finish());
  } catch (error) {
    for (const { nodeId, tail } of racks.nodes ?? []) console.log(`${nodeId}: ${tail.join('\n')}`);
    context.report(`FAILED ${context.suite} ${error.message.replaceAll('\n', ' ')}`);
  } finally {
    await racks.end();
  }
}
