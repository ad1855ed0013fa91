// Starts Odradek or Apache Kafka nodes from the same properties. They run until their PID namespace ends.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { accepts } from '../../support/accepts.js';
import { kafkaJava } from '../../support/kafka/java.js';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { Node, ONE_REPLICA, SERVER_JVM, startTimeoutMs } from '../../support/process/node.js';

/** Waits for a server's port. If the server ends later, an unhandled rejection ends the run with its output. */
export function watchServer(server, port) {
  void server.ended.then(() => server.assertAlive());
  return server.until(`port ${port} to open`, () => accepts(`127.0.0.1:${port}`), startTimeoutMs);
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
      ...ONE_REPLICA,
    };
    return this.start(9092, { ...single, ...properties }, formatArgs);
  }

  /** The tests expect fixed ports, so `configs` has the listeners and the voters. */
  async start(port, configs, formatArgs = []) {
    const directory = join(mkdtempSync(join(tmpdir(), 'node-')), 'data');
    const java = kafkaJava(this.kafkaVersion, SERVER_JVM);
    const node = new Node(this.target, directory, {}, { configs, java, sharedConfigs: () => ({}) });
    const release = this.kafkaVersion.replace(/\.\d+$/, '');
    await node.format(...formatArgs, ...(node.isKafka ? [] : ['--release-version', release]));
    return watchServer(node.start('--strict', '--kafka-version', release).process, port);
  }
}
