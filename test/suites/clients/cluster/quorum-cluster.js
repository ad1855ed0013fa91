// A cluster that tests inspect and format with Apache Kafka's own tools and clients (java/QuorumTools.java).
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../../../support/process/cluster.js';
import { Node, startTimeoutMs } from '../../../support/process/node.js';
import { until } from '../../../support/until.js';
import { CommandProgram } from '../command-program.js';

const configs = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  // A broker exits if it has not registered within this timeout, and the controllers start at the same time as it does.
  'initial.broker.registration.timeout.ms': String(startTimeoutMs),
};

class QuorumNode extends Node {
  /** The broker's address in the format of QuorumTools. */
  get target() {
    return `brokers=${this.bootstrap}`;
  }

  /** The running JVM of the tools saves the start of another one. */
  runFormat(args) {
    return this.isKafka ? this.tools.run('format', ...args) : super.runFormat(args);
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

export class QuorumCluster extends Cluster {
  /** `onLine(words)` receives the progress lines of the background loads. */
  constructor(directory, java, { onLine = () => {}, ...settings } = {}) {
    const handlers = { acked: onLine, retried: onLine };
    const tools = new CommandProgram('QuorumTools', java('QuorumTools'), handlers);
    super(directory, { ...settings, configs, java, tools });
    this.tools = tools;
  }

  newNode(...args) {
    return new QuorumNode(...args);
  }

  /** The running controllers, in the target format of QuorumTools. */
  get controllersTarget() {
    const live = this.controllers.filter((node) => node.isRunning);
    return `controllers=${live.map((node) => node.address).join()}`;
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

  async stop() {
    await this.killAll();
    await this.tools.stop();
  }
}

function seenFrom(node) {
  return [node.isController ? '--bootstrap-controller' : '--bootstrap-server', node.address];
}
