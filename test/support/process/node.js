// One node of Odradek or Apache Kafka, from the same properties. node.d.ts documents it.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { accepts } from '../accepts.js';
import { freePort } from '../free-port.js';
import { kafkaJava } from '../kafka/java.js';
import { writeProperties } from '../properties.js';
import { run } from '../run.js';
import { Child } from './child.js';
import { launcher } from './odradek.js';

export const CLUSTER_ID = 'clienttestsclienttestg';
/** Five nodes at once, four of them Apache Kafka, need over a minute on two busy cores. */
export const startTimeoutMs = 120_000;
export const SERVER_JVM = ['-Xms512m', '-Xmx512m', '-server', '-XX:+UseG1GC'];

export const ONE_REPLICA = {
  'offsets.topic.replication.factor': 1,
  'transaction.state.log.replication.factor': 1,
  'transaction.state.log.min.isr': 1,
  'share.coordinator.state.topic.replication.factor': 1,
  'share.coordinator.state.topic.min.isr': 1,
};

const portsByDirectory = new Map();

export async function portsOf(directory) {
  if (!portsByDirectory.has(directory))
    portsByDirectory.set(directory, { broker: await freePort(), controller: await freePort() });
  return portsByDirectory.get(directory);
}

export class Node {
  id = 1;
  roles = 'broker,controller';
  configs = {};
  environment = {};
  cwd = undefined;
  java = kafkaJava(undefined, SERVER_JVM);
  /** Returns the command that starts Odradek. */
  odradek = (...args) => [process.execPath, [launcher, ...args]];
  /** A node without a cluster is its own quorum. */
  sharedConfigs = () => ({ 'controller.quorum.bootstrap.servers': this.address, ...ONE_REPLICA });
  /** The latest process. */
  process = null;

  /** `settings` replace the defaults above. */
  constructor(kind, directory, ports, settings = {}) {
    Object.assign(this, { kind, directory, ports }, settings);
    this.file = `${directory}.properties`;
    this.logFile = `${directory}.log`;
    mkdirSync(dirname(directory), { recursive: true });
  }

  get isKafka() {
    return this.kind === 'kafka';
  }

  get isController() {
    return this.roles.includes('controller');
  }

  get isRunning() {
    return this.process?.isRunning ?? false;
  }

  get port() {
    return this.ports.broker;
  }

  get bootstrap() {
    return `127.0.0.1:${this.port}`;
  }

  /** The address of the controller listener, if the node has one. */
  get address() {
    return this.isController ? `127.0.0.1:${this.ports.controller}` : this.bootstrap;
  }

  writeProperties() {
    const listeners = [];
    if (this.roles.includes('broker')) listeners.push(`PLAINTEXT://${this.bootstrap}`);
    if (this.isController) listeners.push(`CONTROLLER://${this.address}`);
    writeProperties(this.file, {
      'process.roles': this.roles,
      'node.id': this.id,
      listeners,
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': this.directory,
      ...this.sharedConfigs(),
      ...this.configs,
    });
  }

  async format(...args) {
    this.writeProperties();
    await this.runFormat(['-t', CLUSTER_ID, '-c', this.file, ...args]);
  }

  /** Uses the tool of the node's own kind, which tests that both tools write compatible files. */
  runFormat(args) {
    const command = this.isKafka
      ? this.java('kafka.tools.StorageTool', 'format', ...args)
      : [process.execPath, [launcher, 'format', ...args]];
    return run(...command, { env: this.environment });
  }

  start(...odradekArgs) {
    const command = this.isKafka
      ? this.java('kafka.Kafka', this.file)
      : this.odradek('start', '--config', this.file, ...odradekArgs);
    this.process = new Child(...command, {
      name: `${this.kind} node ${this.id}`,
      logFile: this.logFile,
      cwd: this.cwd,
      env: { ...process.env, ...this.environment },
    });
    return this;
  }

  async serving() {
    // Apache Kafka announces nothing at the log level of the tests.
    if (!this.isKafka) await this.process.serving(startTimeoutMs);
    await this.process.until(this.bootstrap, () => accepts(this.bootstrap), startTimeoutMs);
  }

  signal(signal) {
    this.process.signal(signal);
  }

  async kill() {
    await this.process?.kill();
  }

  async stop() {
    this.process.assertAlive();
    const startMs = performance.now();
    // On a busy machine, Apache Kafka's shutdown has exceeded the limit that applies to Odradek.
    const code = await this.process.stop('SIGTERM', this.isKafka ? 120_000 : 30_000);
    const isClean = code === 0 || (this.isKafka && code === 143);
    if (!isClean) throw new Error(`${this.process.name} stopped with ${code}`);
    return Math.round(performance.now() - startMs);
  }

  logTail() {
    if (!existsSync(this.logFile)) return '';
    return readFileSync(this.logFile, 'utf8').split('\n').slice(-40).join('\n');
  }

  /** Returns `directory.id` from meta.properties. A voter is identified by its node id together with this id. */
  directoryId() {
    const text = readFileSync(join(this.directory, 'meta.properties'), 'utf8');
    return /^directory\.id=(.*)$/m.exec(text)[1].replaceAll('\\', '');
  }
}
