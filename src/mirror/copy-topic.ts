/** Copies what a topic contains now into another cluster. It sends only read requests to the source. */

import { UserError } from '../base/user-error.ts';
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { type Copy, copyRecords } from '../client/copy/copy-records.ts';
import { findRanges, RangeReader } from '../client/copy/topic-ranges.ts';
import type { Range } from '../client/partition-offsets.ts';
import { findDefaultReplicas } from '../client/topic-setup.ts';
import { MIRROR_CONFIG } from '../connect/connectors/mirror/mirror-config.ts';
import { RemoteTopics } from '../connect/connectors/mirror/remote-topics.ts';
import { ReplicationPolicy } from '../connect/connectors/mirror/replication-policy.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { writeReceipt } from './copy-receipt.ts';
import type { MirrorJob } from './mirror-job.ts';
import { RecordMapper } from './record-mapper.ts';
import { keepLimits, newAgeCheck } from './retention-limits.ts';

export type TopicCopy = {
  readonly count: number;
  /** What an open transaction has kept out of the copy, or null if the copy is complete. */
  readonly heldBack: string | null;
  /** The number of records that will not share a partition with new records of the same key. */
  readonly misplacedCount: number;
  readonly hasMorePartitions: boolean;
};

/** Configs that need a feature or a size of the source's cluster are left to the target, beside MirrorMaker's own list. */
const COPY_CONFIG = MIRROR_CONFIG.parse({
  'config.properties.exclude': [
    ...MIRROR_CONFIG.parse({})['config.properties.exclude'],
    ...[
      'confluent\\..*',
      'redpanda\\..*',
      'remote\\..*',
      'local\\.retention\\..*',
      'message\\.timestamp\\..*',
    ],
    ...['message\\.format\\.version', 'message\\.downconversion\\.enable'],
  ].join(),
});
const BAR_WIDTH = 30;

export async function copyTopic(
  job: MirrorJob,
  original: MetadataResponseTopic,
): Promise<TopicCopy> {
  const { source, target, schemas, idGuard, repartitions } = job;
  const name = original.name!;
  const { ranges, heldBack } = await findRanges(
    source,
    original,
    job.sinceMs,
    job.waitMs,
    job.feedback.note,
  );
  const remoteTopics = new RemoteTopics(
    { ...COPY_CONFIG, 'replication.factor': await findDefaultReplicas(target, name) },
    new ReplicationPolicy(COPY_CONFIG),
    source,
    target,
  );
  const isNew = await remoteTopics.create(name, name, ranges.length);
  if (isNew) await keepLimits(job, name, true);
  const targetPartitionCount = (await target.getTopic(name, false)).partitions.length;
  const mapper = new RecordMapper({
    schemas,
    idGuard,
    repartitions,
    sourcePartitionCount: ranges.length,
    targetPartitionCount,
  });
  const checkAge = newAgeCheck(job, name, isNew);
  const change: Copy['change'] = (record) =>
    checkAge?.(record)?.then(() => mapper.map(record)) ?? mapper.map(record);
  const count = await copyRanges(job, original, ranges, change).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`the copy of ${name} is incomplete: ${error.message}`);
  });
  const receipt = { sourceTopicId: original.topicId, isRepartitioned: repartitions, ranges };
  if (heldBack === null) await writeReceipt(job, receipt, targetPartitionCount);
  return {
    count,
    heldBack,
    misplacedCount: mapper.misplacedCount,
    hasMorePartitions: targetPartitionCount !== ranges.length,
  };
}

/** Copies the committed records of one topic's ranges, and returns their number. */
async function copyRanges(
  { source, target, repartitions, feedback }: MirrorJob,
  original: MetadataResponseTopic,
  ranges: readonly Range[],
  change: Copy['change'],
): Promise<number> {
  const topic = original.name!;
  // Partitions that are mixed are read one after another, so that `--verify` knows the order of the copy.
  const groups = repartitions ? ranges.map((it) => [it]) : [ranges];
  const readers = groups.map((it) => new RangeReader(source, original, it));
  const remaining = (): number => readers.reduce((sum, it) => sum + it.remaining, 0);
  const total = remaining();
  if (total === 0) return 0;
  const progress = feedback.newProgress();
  async function* batches(): AsyncGenerator<FetchedRecord[]> {
    for (const reader of readers) yield* reader.batches();
  }
  return copyRecords(target, {
    topics: [topic],
    batches: batches(),
    change,
    onProgress: (count) =>
      progress.update(() => progressText(topic, 1 - remaining() / total, count)),
  }).finally(() => progress.clear());
}

function progressText(topic: string, fraction: number, count: number): string {
  const bar = '#'.repeat(Math.round(fraction * BAR_WIDTH)).padEnd(BAR_WIDTH, '-');
  return `${topic} [${bar}] ${Math.floor(fraction * 100)}%, ${count} records`;
}
