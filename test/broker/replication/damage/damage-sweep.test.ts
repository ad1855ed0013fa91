/**
 * Damages each kind of file of a partition directory, and each header field, on a leader and a follower, while it runs
 * and while it is stopped. The short tier damages half of the targets, each in one role and at one moment.
 */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { formatEpochs, formatPartitionMetadata } from '../../../../src/broker/log/checkpoints.ts';
import { parseProducerSnapshot } from '../../../../src/broker/log/producers/producer-snapshot.ts';
import { checkSegmentSync } from '../../../../src/broker/log/soundness/segment-check.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import {
  DAMAGE_KINDS,
  type DamageKind,
  damageFile,
  HEADER_FIELDS,
  type HeaderField,
} from '../../../simulator/file-damage.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { SAMPLED, shareOf } from '../../../support/tier.ts';
import { DamageCluster, DIRECTORY, FILES, LOGS, SCRUBBING } from './damage-cluster.ts';

type Target = { readonly file: string; readonly kind: DamageKind; readonly field?: HeaderField };
type Role = (typeof ROLES)[number];
type Moment = (typeof MOMENTS)[number];

const ROLES = ['leader', 'follower', 'only replica'] as const;
const MOMENTS = ['running', 'stopped', 'killed'] as const;
const TARGETS: readonly Target[] = [
  ...FILES.flatMap((file) => DAMAGE_KINDS.map((kind) => ({ file, kind }))),
  ...LOGS.flatMap((file) =>
    (Object.keys(HEADER_FIELDS) as HeaderField[]).flatMap((field) =>
      (['flip', 'bytes'] as const).map((kind) => ({ file, kind, field })),
    ),
  ),
];
/** Only a checkpoint shows that a log has lost its end in a crash. */
const PROPERTIES = { 'replica.high.watermark.checkpoint.interval.ms': '50', ...SCRUBBING };

/** Returns a cluster whose log has several segments and two leader epochs. Broker 2 leads if there are three. */
function filledCluster(role: Role, seed: number): DamageCluster {
  const cluster = new DamageCluster(role === 'only replica' ? 1 : 3, PROPERTIES, {}, seed);
  cluster.fill(4);
  cluster.stopCleanly(1);
  cluster.restart(1);
  cluster.start().awaitInSync();
  cluster.fill(4);
  cluster.runFor(60);
  return cluster;
}

function pathOf(cluster: DamageCluster, nodeId: number, { file }: Target, prng: Prng): string {
  const [age, suffix] = file.split(' ');
  if (suffix === undefined) return `${DIRECTORY}/${file}`;
  const names = cluster
    .disk(nodeId)
    .list(DIRECTORY)
    .map(({ name }) => name)
    .filter((it) => it.endsWith(suffix));
  return `${DIRECTORY}/${age === 'active' ? names.at(-1) : names[prng.below(names.length - 1)]}`;
}

/** Damages a file of a node, and returns a description once the node is in sync again. */
function inflict(
  cluster: DamageCluster,
  nodeId: number,
  target: Target,
  moment: Moment,
  prng: Prng,
): string {
  if (moment === 'stopped') cluster.stopCleanly(nodeId);
  if (moment === 'killed') cluster.kill(nodeId);
  const path = pathOf(cluster, nodeId, target, prng);
  const what = damageFile(cluster.disk(nodeId), path, target.kind, prng, target.field);
  if (what === null) throw new Error(`${path} cannot be damaged`);
  if (moment === 'running') cluster.evict(nodeId);
  else cluster.restart(nodeId);
  return what;
}

function offsetAt(
  cluster: DamageCluster,
  timestamp: number,
): { errorCode: number; offset: number } {
  const topics = [
    { name: 't', partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp }] },
  ];
  return requestNode(cluster, cluster.leaderId, 'ListOffsets', 7, { replicaId: -1, topics })
    .topics[0]!.partitions[0]!;
}

function expectRightLookups(cluster: DamageCluster, prng: Prng): void {
  const { logEndOffset } = cluster.log(cluster.leaderId);
  for (const [offset, { timestamp }] of cluster.produced) {
    if (!prng.chance(0.2) || offset >= logEndOffset) continue;
    const found = offsetAt(cluster, timestamp);
    const isLost =
      cluster.log(cluster.leaderId).missing.lost.length +
        cluster.log(cluster.leaderId).missing.expected.length >
      0;
    // An only replica gives up a removed first segment, and must report that.
    const firstKept = Math.max(offset, cluster.log(cluster.leaderId).logStartOffset);
    if (firstKept > offset)
      expect(cluster.findings(1).join()).toContain(`has lost offsets 0 to ${firstKept - 1}`);
    if (found.errorCode === ErrorCode.NONE && !isLost) expect(found.offset).toBe(firstKept);
  }
}

/** Checks the files themselves, so that what a restart would load is sound too. */
function expectSoundFiles(cluster: DamageCluster, nodeId: number): void {
  const [log, disk] = [cluster.log(nodeId), cluster.disk(nodeId)];
  for (const segment of log.segments.all) {
    if (segment.isFlushedWhole) segment.dropIndexes();
    expect(checkSegmentSync(log, segment)).toMatchObject({
      damage: [],
      indexFaults: [],
      epochs: null,
    });
  }
  for (const offset of log.snapshots.offsets.filter((it) =>
    log.segments.all.some((s) => s.baseOffset === it),
  )) {
    expect(parseProducerSnapshot(disk.readFile(log.snapshots.pathOf(offset))!)).not.toBeNull();
  }
  expect(disk.readFile(`${DIRECTORY}/partition.metadata`)).toEqual(
    formatPartitionMetadata(log.topicId),
  );
  expect(disk.readFile(`${DIRECTORY}/leader-epoch-checkpoint`)).toEqual(
    formatEpochs(log.epochs.list()),
  );
}

function expectRepaired(cluster: DamageCluster, nodeId: number, role: Role, prng: Prng): void {
  cluster.start().awaitInSync();
  if (role === 'leader' && nodeId === 1) cluster.electPreferred();
  // Either a reader or the scrubber meets the damage first.
  if (prng.chance(0.7)) {
    if (prng.chance(0.5)) expectRightLookups(cluster, prng);
    cluster.expectComplete(nodeId);
  }
  cluster.fill(1);
  cluster.scrub(nodeId);
  cluster.awaitRepairs(nodeId);
  cluster.awaitInSync();
  cluster.expectComplete(nodeId);
  const producersOf = (id: number): string[] =>
    [...cluster.log(id).producers.activeProducers()]
      .map((it) => `${it.producerId} ${it.lastSequence} ${it.currentTxnFirstOffset}`)
      .sort();
  const otherId = (nodeId % 3) + 1;
  expect(cluster.bytesOf(nodeId)).toBe(cluster.bytesOf(otherId));
  expect(cluster.log(nodeId).epochs.list()).toEqual(cluster.log(otherId).epochs.list());
  expect(producersOf(nodeId)).toEqual(producersOf(otherId));
  expectSoundFiles(cluster, nodeId);
  expect([1, 2, 3].flatMap((id) => cluster.findings(id))).toEqual([]);
}

/** A record may be absent only after an error at its offset, or if the broker reports that it has lost it. */
function expectRightOrError(cluster: DamageCluster, { file, kind }: Target, prng: Prng): void {
  cluster.start().awaitInSync();
  expectRightLookups(cluster, prng);
  const isReported = cluster.findings(1).join().includes('recordsMissing');
  if (isReported) expect(file).toMatch(/\.log|partition.metadata/);
  // A power loss leaves zeros or a short file. Any other bytes are damage, which stays in the log for a repair.
  if (isReported && file.endsWith('.log')) expect(kind).toMatch(/zero|truncate|remove/);
  // A transaction whose marker is lost stays open, and holds back a read_committed consumer.
  const log = cluster.log(1);
  for (const isCommitted of log.lastStableOffset === log.logEndOffset && !isReported
    ? [true, false]
    : [false]) {
    const { values, failed } = cluster.consume(1, isCommitted, log.logStartOffset);
    const expected = cluster.expected(isCommitted);
    for (const [offset, value] of values)
      expect(value, `offset ${offset}`).toBe(expected.get(offset));
    const skipped = [...expected.keys()].filter((it) => !values.has(it) && !failed.includes(it));
    if (!isReported) expect(skipped).toEqual([]);
    if (!file.endsWith('.log')) expect(failed).toEqual([]);
    if (failed.length > 0)
      cluster.runUntil(() => cluster.findings(1).join().includes('recordsDamaged'), 'the finding');
  }
  if (file.endsWith('.log') || isReported) return;
  cluster.scrub(1);
  expectSoundFiles(cluster, 1);
}

function runCase(role: Role, moment: Moment, target: Target, seed: number): void {
  const prng = new Prng(seed * 1000 + TARGETS.indexOf(target));
  const cluster = filledCluster(role, seed);
  let nodeId = role === 'follower' ? 3 : 1;
  if (role === 'leader' && moment === 'running') nodeId = cluster.leaderId;
  const what = inflict(cluster, nodeId, target, moment, prng);
  try {
    if (role === 'only replica') expectRightOrError(cluster, target, prng);
    else expectRepaired(cluster, nodeId, role, prng);
  } catch (cause) {
    const lines = cluster
      .node(nodeId)
      .sim.lines.filter(({ level }) => level === 'warn' || level === 'error');
    const logged = lines
      .slice(-6)
      .map(({ message }) => message)
      .join('\n');
    throw new Error(
      `${target.field ?? target.file}: ${what}: ${(cause as Error).message}\n${logged}`,
      { cause },
    );
  }
}

describe.each(ROLES)('damage on a %s', (role) => {
  const promise = role === 'only replica' ? 'gives the right records or an error' : 'is repaired';
  it.each(MOMENTS)(
    `damage of any file of a ${role} that is %s ${promise}${SAMPLED}`,
    (moment) => {
      const index = ROLES.indexOf(role) * MOMENTS.length + MOMENTS.indexOf(moment);
      const share = shareOf(TARGETS, 2 * index, 2 * ROLES.length * MOMENTS.length);
      runSeeds(seedsOf(1, 1), (seed) => {
        const failures: string[] = [];
        for (const target of share) {
          try {
            runCase(role, moment, target, seed);
          } catch (error) {
            failures.push((error as Error).message);
          }
        }
        if (failures.length > 0) throw new Error(failures.join('\n\n'));
      });
    },
    600_000,
  );
});
