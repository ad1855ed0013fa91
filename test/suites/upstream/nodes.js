// Starts Odradek or Apache Kafka nodes from the same properties. They run until their PID namespace ends.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { accepts } from '../../support/accepts.js';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { root, run } from '../../support/run.js';
import { until } from '../../support/until.js';
import { launcher, startTimeoutMs } from '../clients/target.js';

const KAFKA_SH = join(root, 'test/support/kafka/kafka.sh');
const CLUSTER_ID = 'upstreamtestsupstreamg';
const SERVER_TIMEOUT_MS = 60 * 60_000;

export function installKafka(version = CURRENT_KAFKA) {
  return run('bash', [KAFKA_SH, 'jars'], { env: { KAFKA_VERSION: version } });
}

/** Starts a server and waits for its port. If the server fails, an unhandled rejection ends the run with its output. */
export function startServer(command, args, port, env) {
  void run(command, args, { env, timeoutMs: SERVER_TIMEOUT_MS });
  return until(`port ${port} to open`, startTimeoutMs, () => accepts(`127.0.0.1:${port}`));
}

export class Nodes {
  constructor(target, kafkaVersion = CURRENT_KAFKA) {
    if (!['odradek', 'kafka'].includes(target)) throw new Error(`unknown target "${target}"`);
    this.target = target;
    this.kafkaVersion = kafkaVersion;
  }

  /** Starts a combined broker and controller on port 9092. */
  startSingle(properties, formatArgs) {
    const single = {
      'node.id': 1,
      listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9099',
      'controller.quorum.voters': '1@localhost:9099',
      'offsets.topic.replication.factor': 1,
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
      'share.coordinator.state.topic.replication.factor': 1,
      'share.coordinator.state.topic.min.isr': 1,
    };
    return this.start(9092, { ...single, ...properties }, formatArgs);
  }

  async start(port, properties, formatArgs = []) {
    const directory = mkdtempSync(join(tmpdir(), 'node-'));
    const file = join(directory, 'server.properties');
    const entries = Object.entries({
      'process.roles': 'broker,controller',
      'controller.listener.names': 'CONTROLLER',
      'log.dirs': join(directory, 'data'),
      ...properties,
    });
    writeFileSync(file, entries.map(([key, value]) => `${key}=${value}\n`).join(''));
    const format = ['format', '-t', CLUSTER_ID, '-c', file, ...formatArgs];
    if (this.target === 'kafka') {
      const env = { KAFKA_VERSION: this.kafkaVersion };
      await run('bash', [KAFKA_SH, 'tool', 'kafka.tools.StorageTool', ...format], { env });
      return startServer('bash', [KAFKA_SH, 'server', file], port, env);
    }
    const release = this.kafkaVersion.replace(/\.\d+$/, '');
    await run(process.execPath, [launcher, ...format, '--release-version', release]);
    const start = ['start', '--config', file, '--strict', '--kafka-version', release];
    return startServer(process.execPath, [launcher, ...start], port);
  }
}
