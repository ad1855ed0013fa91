// A compacted segment that has lost its last batches is repaired or reported, but one that Apache Kafka's cleaner has
// shortened to the very same bytes is sound. The records have no timestamps, which must not cause a warning either.
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { until, untilSucceeds } from '../../../support/until.js';
import { expectEqual, withCluster } from '../cluster/quorum.js';
import { QuorumCluster } from '../cluster/quorum-cluster.js';
import { runCase } from '../run-case.js';

const NODE_CONFIGS = {
  'log.cleanup.policy': 'compact',
  'log.segment.bytes': '1048576',
  'log.index.interval.bytes': '1048576',
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.cleaner.dedupe.buffer.size': '4194304',
  'odradek.scrub.interval.ms': '500',
};
/** Ten batches fill a segment. */
const VALUE_BYTES = 100_000;

const range = (from, end) => Array.from({ length: end - from }, (_, i) => from + i);
const segmentOf = (node, offset) =>
  join(node.directory, 'table-0', `${String(offset).padStart(20, '0')}.log`);
const sizeOf = (path) => statSync(path, { throwIfNoEntry: false })?.size;
const odradek = (...args) =>
  spawnSync(process.execPath, [launcher, ...args], {
    encoding: 'utf8',
    maxBuffer: 1 << 26,
    timeout: startTimeoutMs,
  });

async function produce(node, topic, keys, valueBytes = VALUE_BYTES) {
  const { Kafka, Partitioners, logLevel } = kafkajs;
  const kafka = new Kafka({ brokers: [node.bootstrap], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  try {
    for (const key of keys) {
      const messages = [
        { key: String(100 + key), value: String(100 + key).padEnd(valueBytes), timestamp: '-1' },
      ];
      await untilSucceeds('an acknowledgement', startTimeoutMs, async () => {
        await producer.connect();
        await producer.send({ topic, messages });
      });
    }
  } finally {
    await producer.disconnect();
  }
}

function countKeys(node, topic) {
  return untilSucceeds(`the records of ${topic}`, startTimeoutMs, () => {
    const { status, stdout, stderr } = odradek(
      'consume',
      topic,
      '--from-beginning',
      '--exit',
      '-b',
      node.bootstrap,
    );
    if (status !== 0) throw new Error(stderr);
    return new Set(stdout.match(/\d+/g)).size;
  });
}

function start(node, kind) {
  node.kind = kind;
  truncateSync(node.logFile);
  node.start();
}

/** Reads all records from the stopped node's directory, and checks that the broker has nothing to say about its files. */
async function checkSilence(node, kind, keyCount) {
  start(node, kind);
  expectEqual('keys', await countKeys(node, 'table'), keyCount);
  expectEqual('keys of segments with one batch', await countKeys(node, 'large'), 3);
  await node.stop();
  const complaint = /^.*(table|large)-0.*(corrupt|damaged|missing|rebuilding).*$/im;
  expectEqual('a warning', complaint.exec(readFileSync(node.logFile, 'utf8'))?.[0], undefined);
  const [{ warnings, problems }] = JSON.parse(odradek('verify', '--json', node.directory).stdout);
  expectEqual('the result of verify', JSON.stringify([...warnings, ...problems]), '[]');
}

export const segmentEndSuites = (javaProgram) =>
  Object.entries({ handover: runOnlyReplicaSuite, cluster: runThreeReplicasSuite }).map(
    ([name, run]) => ({
      name: `segment-ends-${name}`,
      needs: ['java'],
      targets: ['odradek'],
      run: (context) => run(context, javaProgram),
    }),
  );

async function runOnlyReplicaSuite(context, javaProgram) {
  const cluster = new QuorumCluster(context.directory, javaProgram);
  await withCluster(cluster, async () => {
    const node = await cluster.addNode(1, 'odradek', 'broker,controller', NODE_CONFIGS);
    await runCase(context, 'records without timestamps cause no warning', async () => {
      await cluster.formatAll();
      node.start();
      await produce(node, 'table', range(0, 30));
      await produce(node, 'large', range(0, 3), 6 * VALUE_BYTES);
      await node.stop();
      await checkSilence(node, 'odradek', 30);
    });
    const cutBytes = (sizeOf(segmentOf(node, 0)) * 7) / 10;
    await runCase(context, 'Apache Kafka accepts the indexes', () =>
      checkSilence(node, 'kafka', 30),
    );
    await runCase(context, 'a segment that Apache Kafka has shortened is sound', async () => {
      start(node, 'kafka');
      await produce(node, 'table', [...range(7, 10), ...range(30, 40)]);
      await until(
        "Apache Kafka's cleaner",
        startTimeoutMs,
        () => sizeOf(segmentOf(node, 0)) === cutBytes,
      );
      await node.stop();
      await checkSilence(node, 'odradek', 40);
    });
    await runCase(context, 'a cut segment is reported until an offline repair', async () => {
      start(node, 'odradek');
      await produce(node, 'table', range(40, 50));
      await node.stop();
      truncateSync(segmentOf(node, 40), cutBytes);
      start(node, 'odradek');
      await until('the report', startTimeoutMs, () =>
        /damaged records .* offsets 47 to 49/.test(readFileSync(node.logFile, 'utf8')),
      );
      await node.stop();
      expectEqual('the exit code of verify', odradek('verify', node.directory).status, 1);
      expectEqual(
        'the exit code of the repair',
        odradek('verify', '--repair', '--execute', node.directory).status,
        0,
      );
      start(node, 'odradek');
      expectEqual('keys', await countKeys(node, 'table'), 47);
    });
  });
}

async function runThreeReplicasSuite(context, javaProgram) {
  const cluster = new QuorumCluster(context.directory, javaProgram);
  await withCluster(cluster, async () => {
    const configs = {
      ...NODE_CONFIGS,
      'default.replication.factor': '3',
      'min.insync.replicas': '3',
    };
    for (const id of [1, 2, 3]) await cluster.addNode(id, 'odradek', 'broker,controller', configs);
    const [node] = cluster.controllers;
    await runCase(context, 'a cut segment is repaired from a peer', async () => {
      await cluster.formatAll();
      for (const it of cluster.controllers) it.start();
      await produce(node, 'table', range(0, 30));
      await node.stop();
      const path = segmentOf(node, 0);
      const before = readFileSync(path);
      truncateSync(path, before.length - 3 * (12 + before.readInt32BE(8)));
      start(node, 'odradek');
      await until('the repair', startTimeoutMs, () =>
        readFileSync(node.logFile, 'utf8').includes(`Repaired ${path}`),
      );
      await node.stop();
      expectEqual(
        'the same batches',
        readFileSync(path).subarray(0, before.length).equals(before),
        true,
      );
    });
  });
}
