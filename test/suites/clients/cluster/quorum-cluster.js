// A cluster of Odradek and Apache Kafka nodes with any roles. Each node is a separate process that can be killed with
// SIGKILL. Tests inspect the cluster with Kafka's own tools and clients (java/QuorumTools.java).
import { spawn } from 'node:child_process';
import { createWriteStream, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.js';
import { until } from '../../../support/until.js';
import { CommandProgram } from '../command-program.js';
import { launcher, startTimeoutMs } from '../target.js';

const CLUSTER_ID = 'clienttestsclienttestg';

const configs = {
  'controller.listener.names': 'CONTROLLER',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  // A broker exits if it has not registered within this timeout, and the controllers start at the same time as it does.
  'initial.broker.registration.timeout.ms': String(startTimeoutMs),
};

const running = new Set();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class Tools extends CommandProgram {
  /** `onLine(words)` receives the progress lines of the background loads. */
  constructor(javaProgram, onLine = () => {}) {
    super('QuorumTools', javaProgram('QuorumTools'), { acked: onLine, retried: onLine });
  }
}

/** A node that may be running or stopped. It keeps its directory, ports and identity across restarts. */
export class Node {
  constructor(cluster, id, kind, roles, ports, more) {
    this.cluster = cluster;
    this.id = id;
    this.kind = kind;
    this.roles = roles;
    this.ports = ports;
    this.more = more;
    this.directory = join(cluster.directory, `${kind}-${id}`);
    this.file = `${this.directory}.properties`;
    this.logFile = `${this.directory}.log`;
    this.child = null;
  }

  get isController() {
    return this.roles.includes('controller');
  }

  get address() {
    return `127.0.0.1:${this.isController ? this.ports.controller : this.ports.broker}`;
  }

  get bootstrap() {
    return `brokers=127.0.0.1:${this.ports.broker}`;
  }

  writeProperties() {
    const { ports } = this;
    const listeners = [];
    if (this.roles.includes('broker')) listeners.push(`PLAINTEXT://127.0.0.1:${ports.broker}`);
    if (this.isController) listeners.push(`CONTROLLER://127.0.0.1:${ports.controller}`);
    const properties = {
      ...configs,
      'process.roles': this.roles,
      'node.id': String(this.id),
      listeners: listeners.join(','),
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'log.dirs': this.directory,
      ...this.cluster.quorumConfigs(),
      ...this.more,
    };
    const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(this.file, lines.join(''));
  }

  /**
   * Formats the storage with the tool of the node's own kind, which tests that both tools write compatible bootstrap
   * logs.
   */
  async format(...args) {
    this.writeProperties();
    const all = ['-t', CLUSTER_ID, '-c', this.file, ...args];
    if (this.kind === 'kafka') {
      await this.cluster.tools.run('format', ...all);
      return;
    }
    const child = spawn(process.execPath, [launcher, 'format', ...all]);
    let said = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        said += chunk;
      });
    }
    const code = await new Promise((resolve) => child.on('close', resolve));
    if (code !== 0) throw new Error(`formatting node ${this.id} ended with ${code}: ${said}`);
  }

  start() {
    const [command, args] =
      this.kind === 'kafka'
        ? this.cluster.javaProgram('kafka.Kafka', this.file)
        : [process.execPath, [launcher, 'start', '--config', this.file]];
    const log = createWriteStream(this.logFile, { flags: 'a' });
    const child = spawn(command, args, {
      env: { ...process.env, ...this.cluster.environment },
    });
    child.stdout.pipe(log, { end: false });
    child.stderr.pipe(log, { end: false });
    running.add(child);
    this.child = child;
    this.exited = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        running.delete(child);
        this.child = null;
        this.endedWith = code ?? signal;
        log.end(() => resolve(this.endedWith));
      });
    });
  }

  get isRunning() {
    return this.child !== null;
  }

  async kill() {
    this.child?.kill('SIGKILL');
    await this.exited;
  }

  async stop() {
    const { child } = this;
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), 30_000);
    const code = await this.exited;
    clearTimeout(timer);
    if (code !== 0 && code !== 143) throw new Error(`node ${this.id} stopped with ${code}`);
  }

  /** Returns `directory.id` from meta.properties. A voter is identified by its node id together with this id. */
  directoryId() {
    const text = readFileSync(join(this.directory, 'meta.properties'), 'utf8');
    return /^directory\.id=(.*)$/m.exec(text)[1].replaceAll('\\', '');
  }

  /** Deletes the node's data directory, as if its disk had been replaced. */
  wipe() {
    rmSync(this.directory, { recursive: true });
  }

  get metadataDirectory() {
    return join(this.directory, '__cluster_metadata-0');
  }

  /** Returns the bytes of the node's metadata log segments on disk. */
  metadataLog() {
    const directory = this.metadataDirectory;
    const segments = readdirSync(directory).filter((name) => name.endsWith('.log'));
    return Buffer.concat(segments.sort().map((name) => readFileSync(join(directory, name))));
  }
}

export class QuorumCluster {
  /** With `isStatic`, every node lists the voters in `controller.quorum.voters`. */
  constructor(directory, javaProgram, { isStatic = false, onLine, environment = {} } = {}) {
    this.directory = directory;
    this.javaProgram = javaProgram;
    this.isStatic = isStatic;
    this.environment = environment;
    this.nodes = new Map();
    this.tools = new Tools(javaProgram, onLine);
  }

  async addNode(id, kind, roles, more = {}) {
    const ports = { broker: await freePort(), controller: await freePort() };
    const node = new Node(this, id, kind, roles, ports, more);
    this.nodes.set(id, node);
    return node;
  }

  get controllers() {
    return [...this.nodes.values()].filter((node) => node.isController);
  }

  quorumConfigs() {
    const addresses = this.controllers.map((node) => `127.0.0.1:${node.ports.controller}`);
    return this.isStatic
      ? {
          'controller.quorum.voters': this.controllers.map((it) => `${it.id}@${it.address}`).join(),
        }
      : { 'controller.quorum.bootstrap.servers': addresses.join() };
  }

  /** The running controllers, in the target format of QuorumTools. */
  get controllersTarget() {
    const live = this.controllers.filter((node) => node.isRunning);
    return `controllers=${live.map((node) => node.address).join()}`;
  }

  /** Formats all nodes. Every controller is an initial voter, and all of them are given the same voter set. */
  async formatAll(...args) {
    for (const node of this.nodes.values()) node.writeProperties();
    const directoryIds = this.controllers.map((_, i) => `quorumsuitevoter${i}AAAAA`);
    const voters = this.controllers.map(
      (node, i) => `${node.id}@${node.address}:${directoryIds[i]}`,
    );
    for (const node of this.nodes.values()) {
      const isVoter = node.isController && !this.isStatic;
      await node.format(...(isVoter ? ['--initial-controllers', voters.join()] : []), ...args);
    }
  }

  /** Returns the output of `kafka-metadata-quorum describe --status` as an object. */
  async status(node) {
    const text = await this.tools.run('quorum', ...seenFrom(node), 'describe', '--status');
    return Object.fromEntries(
      text
        .split('\n')
        .filter((line) => line.includes(':'))
        .map((line) => [
          line.slice(0, line.indexOf(':')),
          line.slice(line.indexOf(':') + 1).trim(),
        ]),
    );
  }

  /** Returns the output of `kafka-metadata-quorum describe --replication`: one object per replica, keyed by column. */
  async replication(node) {
    const text = await this.tools.run('quorum', ...seenFrom(node), 'describe', '--replication');
    const [names, ...rows] = text
      .split('\n')
      .filter((line) => line.includes('\t'))
      .map((line) => line.split('\t').map((word) => word.trim()));
    return rows.map((row) => Object.fromEntries(row.map((word, i) => [names[i], word])));
  }

  /** Waits for a quorum leader that is running, and returns its node. */
  leader() {
    return until('a leader of the quorum', 30_000, async () => {
      const live = this.controllers.filter((node) => node.isRunning);
      for (const node of live) {
        const status = await this.status(node).catch(() => null);
        const leader = this.nodes.get(Number(status?.LeaderId ?? -1));
        if (leader?.isRunning) return leader;
      }
      return null;
    });
  }

  /** Waits until the log's first records, which include the voter set, are committed and can no longer be truncated. */
  firstCommit() {
    let seen = {};
    const what = () => `the first commit of the quorum: ${JSON.stringify(seen)}`;
    return until(what, startTimeoutMs, async () => {
      seen = await this.status(this.controllers[0]).catch((error) => ({ error: error.message }));
      return Number(seen.HighWatermark) > 0;
    });
  }

  /** Kills all nodes at once. Otherwise the survivors would elect a new leader and keep appending. */
  async killAll() {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
  }

  async stop() {
    for (const node of this.nodes.values()) if (node.isRunning) await node.kill();
    await this.tools.stop();
  }

  logTails() {
    return [...this.nodes.values()]
      .map((node) => {
        const state = node.isRunning ? 'which runs' : `which ended with ${node.endedWith}`;
        return `--- ${node.kind} ${node.id}, ${state}\n${tail(node.logFile)}`;
      })
      .join('\n');
  }
}

function seenFrom(node) {
  return [node.isController ? '--bootstrap-controller' : '--bootstrap-server', node.address];
}

function tail(file) {
  try {
    return readFileSync(file, 'utf8').split('\n').slice(-30).join('\n');
  } catch {
    return '(said nothing)';
  }
}
