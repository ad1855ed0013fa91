// The single broker of a black-box suite: Apache Kafka, or Odradek as a user starts it, without a properties file.
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { kafkaJava } from '../kafka/java.js';
import { root, run } from '../run.js';
import { Node, portsOf, SERVER_JVM, startTimeoutMs } from './node.js';
import { launcher } from './odradek.js';

/**
 * These configs remove the initial rebalance delay (3 s) and shorten the heartbeat interval (5 s), which no case needs.
 */
const testConfigs = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
  'num.partitions': '3',
};

let startedCount = 0;

class OdradekTarget extends Node {
  recording = 'RECORD' in process.env ? `${this.directory}.${++startedCount}.recording` : null;

  odradek = () => {
    const args = [launcher, 'start', '--data-dir', this.directory];
    // The cases expect Apache Kafka's responses and session timeouts, whether or not `CI` is set. A suite's own configs come later.
    args.push('--override', 'odradek.group.quick.restart=false');
    args.push('--override', 'odradek.auto.create.immediate=false');
    if (this.recording !== null) args.push('--record', this.recording);
    if (process.env['RECORD']) args.push('--record-megabytes', process.env['RECORD']);
    if (!this.configs.listeners) args.push('--host', '127.0.0.1', '--port', `${this.ports.broker}`);
    for (const entry of Object.entries(this.configs)) args.push('--override', entry.join('='));
    return [process.execPath, args];
  };

  async serving() {
    const [address] = await this.process.serving(startTimeoutMs);
    this.ports.broker = Number(address.split(':').at(-1));
    await super.serving();
  }

  /** Also replays the recording, and throws unless the broker sends the same bytes again. */
  async stop() {
    await super.stop();
    if (this.recording === null) return;
    for (const file of [`${this.recording}.before`, this.recording].filter(existsSync)) {
      await run(process.execPath, [launcher, 'replay', file]);
      rmSync(file);
    }
  }
}

/** Formats a single node's directory for a release of Apache Kafka, with the storage tool of `kind`. */
export async function formatTarget(kind, dataDir, kafkaVersion) {
  const node = new Node(kind, dataDir, await portsOf(dataDir), { java: kafkaJava(kafkaVersion) });
  await node.format('--standalone', ...(node.isKafka ? [] : ['--release-version', kafkaVersion]));
}

/**
 * Starts a broker, and waits until it accepts connections. `port` 0 picks a free port. `listeners` maps the names of
 * listeners other than PLAINTEXT, which are those of security protocols, to their ports.
 */
export async function startTarget(kind, dataDir, options = {}) {
  const { port = 0, listeners = new Map(), environment = {}, kafkaVersion } = options;
  const isKafka = kind === 'kafka';
  const own = isKafka ? await portsOf(dataDir) : { broker: 0 };
  const ports = { ...own, broker: port || own.broker };
  const all = [['PLAINTEXT', ports.broker], ...listeners].map((it) => it.join('://127.0.0.1:'));
  const kafkaListeners = [...all, `CONTROLLER://127.0.0.1:${ports.controller}`];
  const configs = {
    ...(listeners.size > 0 && { listeners: all }),
    ...(isKafka && { listeners: kafkaListeners, 'advertised.listeners': all }),
    ...testConfigs,
    ...options.configs,
  };
  const settings = { configs, environment, cwd: root, java: kafkaJava(kafkaVersion, SERVER_JVM) };
  const node = new (isKafka ? Node : OdradekTarget)(kind, dataDir, ports, settings);
  if (isKafka) node.writeProperties();
  if (isKafka && !existsSync(join(dataDir, 'meta.properties'))) await node.format('--standalone');
  try {
    await node.start().serving();
  } catch (error) {
    await node.kill();
    throw error;
  }
  return node;
}
