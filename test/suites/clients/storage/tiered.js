// Shares a remote tier between Odradek and Apache Kafka with Aiven's plug-in. Both get the same properties.
// java/Tiered.java has the steps.

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { tieredConfigs } from '../../../support/kafka/tiered-configs.js';
import { startTimeoutMs } from '../../../support/process/node.js';
import { launcher } from '../../../support/process/odradek.js';
import { startTarget } from '../../../support/process/target.js';
import { until } from '../../../support/until.js';
import { expectEqual, withCluster } from '../cluster/quorum.js';
import { QuorumCluster } from '../cluster/quorum-cluster.js';
import { runCase } from '../run-case.js';

const COMPRESSED = {
  'rsm.config.compression.enabled': 'true',
  'rsm.config.custom.metadata.fields.include': 'REMOTE_SIZE,OBJECT_PREFIX,OBJECT_KEY',
};

/** Each stay has the broker, its additional configs, and its steps. */
const STAYS = [
  ['kafka', {}, ['create=1', 'write=0']],
  ['odradek', {}, ['read=1', 'write=1', 'read=2']],
  ['kafka', COMPRESSED, ['read=2', 'write=2']],
  ['odradek', COMPRESSED, ['read=3', 'delete']],
];

function checkRefused(dataDir, configs, message) {
  const overrides = Object.entries(configs).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  const args = [launcher, 'start', '--port', '0', '--data-dir', dataDir, ...overrides];
  const { status, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    timeout: 60_000,
  });
  if (status !== 1 || !message.test(stderr)) throw new Error(`it ended with ${status}: ${stderr}`);
}

function manifestsIn(root) {
  const names = readdirSync(root, { recursive: true }).filter((it) => it.endsWith('.rsm-manifest'));
  return names.sort().map((name) => JSON.parse(readFileSync(join(root, name), 'utf8')));
}

/** Returns the names and types of a manifest's fields, without those that depend on the segment's contents. */
function shapeOf(value, name) {
  if (name === 'transaction' || name === 'segmentLeaderEpochs') return name;
  if (typeof value !== 'object') return typeof value;
  // Odradek adds the checksums of the indexes, in a part of the manifest that the plug-in does not read.
  return `{${Object.keys(value)
    .filter((key) => key !== 'indexCrc32c')
    .sort()
    .map((key) => `${key}:${shapeOf(value[key], key)}`)}}`;
}

export async function runTieredHandoverSuite(context, javaProgram) {
  const [dataDir, root] = ['data', 'remote'].map((name) => join(context.directory, name));
  const configs = tieredConfigs(root);
  for (const [stay, [kind, more, steps]] of STAYS.entries()) {
    if (stay === 1) {
      await runCase(context, 'refuses-to-hide-remote-records', async () => {
        checkRefused(dataDir, {}, /offsets 0 to \d+ of tiered-0 are in tiered storage/);
        const elsewhere = { ...configs, 'rsm.config.key.prefix': 'other/' };
        checkRefused(dataDir, elsewhere, /the remote segments of tiered-0 cannot be read/);
      });
    } else if (stay === 3) {
      await runCase(context, 'writes-the-same-manifests', async () => {
        const manifests = manifestsIn(root);
        const shapes = manifests.filter((it) => !it.compression).map((it) => shapeOf(it));
        for (const shape of shapes) expectEqual('a manifest', shape, shapes[0]);
        // Only the second stay's broker is Odradek.
        const writers = manifests.map((it) => 'indexCrc32c' in it.remoteLogSegmentMetadata);
        const turns = writers.filter((it, index) => it !== writers[index - 1]);
        expectEqual('which stays wrote index checksums', turns.join(), 'false,true,false');
        expectEqual('the compression of the last segment', manifests.at(-1).compression, true);
      });
    }
    const server = await startTarget(kind, dataDir, {
      configs: { ...configs, ...more },
      kafkaVersion: context.kafkaVersion,
    });
    context.server = server;
    const passed = await context.runProgram(
      ...javaProgram('Tiered', `stay-${stay}-${kind}`, ...steps),
    );
    context.server = undefined;
    await server.stop();
    if (passed) continue;
    console.log(`the end of the broker's log:\n${server.logTail()}`);
    return;
  }
}

/** Each kind of broker joins as an empty follower of the other, becomes the leader, serves everything and tiers more. */
const MIXED_STEPS = [
  ...['create=2', 'write=0', 'move=1:2', 'lead=1', 'read=1', 'write=1'],
  ...['move=1', 'move=2:1', 'lead=2', 'read=2', 'write=2', 'move=1:2', 'lead=1', 'read=3'],
];

export async function runTieredMixedSuite(context, javaProgram) {
  const cluster = new QuorumCluster(context.directory, javaProgram, { isStatic: true });
  const configs = tieredConfigs(join(context.directory, 'remote'), 2);
  // Apache Kafka then reads the partition that has the tokens of Odradek's claim.
  configs['rlmm.config.remote.log.metadata.topic.num.partitions'] = '1';
  await withCluster(cluster, async () => {
    const ours = await cluster.addNode(1, 'odradek', 'broker,controller', configs);
    const theirs = await cluster.addNode(2, 'kafka', 'broker', configs);
    await cluster.formatAll('--release-version', context.kafkaVersion);
    for (const node of [ours, theirs]) node.start();
    await until('both brokers', startTimeoutMs, async () => {
      return (await cluster.tools.run('brokers', theirs.target).catch(() => '')) === '1 2';
    });
    const environment = { BOOTSTRAP: ours.bootstrap };
    const passed = await context.runProgram(
      ...javaProgram('Tiered', 'mixed', ...MIXED_STEPS),
      environment,
    );
    if (!passed) console.log(cluster.logTails());
  });
}
