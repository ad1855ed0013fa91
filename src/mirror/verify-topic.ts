/** `odradek mirror TOPIC --from --verify`: compares a copy with its source, and writes to neither. */

import { UserError } from '../base/user-error.ts';
import { findRanges, RangeReader } from '../client/copy/topic-ranges.ts';
import { type Range, topicPartitionKey } from '../client/partition-offsets.ts';
import type { Feedback } from '../platform/feedback.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP } from '../protocol/list-offsets-timestamps.ts';
import { compareByKey } from './compare-keys.ts';
import { type Comparison, compareInOrder, type Outcome } from './compare-records.ts';
import { type Receipt, readReceipt } from './copy-receipt.ts';
import type { MirrorJob } from './mirror-job.ts';
import { RecordMapper } from './record-mapper.ts';
import { hasPolicy, readLimits } from './retention-limits.ts';

/** What is left of a copied range after retention has deleted `deletedCount` offsets, and the range that follows it. */
type SourceRange = Range & { readonly deletedCount: number; readonly later: Range };

/** A partition of the target: what the copy wrote, and what others have written since. */
type CopyRange = Range & { readonly later: Range };

/** The fetched bytes that the readers of a repartitioned copy share. */
const FETCH_BYTES = 32 * 1024 * 1024;
const PARTITION_BYTES_MAX = 1024 * 1024;

/** Returns the number of records that were compared. Throws a `UserError` that describes the first difference. */
export async function verifyTopic(
  job: MirrorJob,
  original: MetadataResponseTopic,
): Promise<number> {
  const { source, target, feedback } = job;
  const name = original.name!;
  const own = await target.getTopic(name, false);
  const receipt = await readReceipt(job, name);
  const sources = await findSourceRanges(job, original, receipt);
  const copies = await findCopyRanges(job, own, receipt);
  const repartitions = receipt?.isRepartitioned ?? job.repartitions;
  if (repartitions && sources.some((it) => it.deletedCount > 0))
    throw new UserError(
      `the repartitioned copy of ${name} cannot be verified, because the source has deleted some of its records`,
    );
  const limits = await Promise.all([
    readLimits(source, name, feedback),
    readLimits(target, name, feedback),
  ]);
  const isCompacted = limits.some((it) => hasPolicy(it, 'compact'));
  const copyBytes = Math.min(
    PARTITION_BYTES_MAX,
    Math.ceil(FETCH_BYTES / (repartitions ? copies.length : 1)),
  );
  const parts = {
    mapper: new RecordMapper({
      ...{ schemas: job.schemas, idGuard: job.idGuard, repartitions },
      ...{ sourcePartitionCount: sources.length, targetPartitionCount: copies.length },
    }),
    readSource: (range: Range) => new RangeReader(source, original, [range]),
    readCopy: (range: Range) => new RangeReader(target, own, [range], copyBytes),
  };
  const groups = repartitions
    ? [{ sources, copies }]
    : Array.from({ length: Math.max(sources.length, copies.length) }, (_, at) => {
        return { sources: sources.slice(at, at + 1), copies: copies.slice(at, at + 1) };
      });
  let total = 0;
  for (const group of groups) {
    const { count, difference } = await compare({ ...parts, ...group }, isCompacted, feedback);
    if (difference !== null) throw new UserError(difference);
    total += count;
  }
  return total;
}

async function compare(
  comparison: Omit<Comparison, 'sources' | 'copies'> & {
    readonly sources: readonly SourceRange[];
    readonly copies: readonly CopyRange[];
  },
  isCompacted: boolean,
  feedback: Feedback,
): Promise<Outcome> {
  const { sources, copies } = comparison;
  const deleted = sources.find((it) => it.deletedCount > 0);
  let skipCount = 0;
  if (deleted !== undefined) {
    const surplus =
      (await countRecords(comparison.readCopy(comparison.copies[0]!))) -
      (await countRecords(comparison.readSource(deleted)));
    skipCount = Math.max(0, Math.min(surplus, deleted.deletedCount));
    feedback.note(
      `the source has deleted ${topicPartitionKey(deleted)} before offset ${deleted.start}, so those records are not compared`,
    );
  }
  const inOrder = await compareInOrder(comparison, skipCount);
  if (inOrder.difference === null || !isCompacted) return inOrder;
  const byKey = await compareByKey(comparison, {
    later: sources.map((it) => it.later),
    laterCopies: copies.map((it) => it.later),
    hasDeletions: deleted !== undefined,
  });
  return byKey ?? inOrder;
}

async function countRecords(reader: RangeReader): Promise<number> {
  let count = 0;
  for await (const batch of reader.batches()) count += batch.length;
  return count;
}

async function findSourceRanges(
  { source, sinceMs, waitMs, feedback }: MirrorJob,
  original: MetadataResponseTopic,
  receipt: Receipt | null,
): Promise<SourceRange[]> {
  if (receipt === null) {
    feedback.note(
      `your cluster does not know which range of ${original.name} was copied, so it is compared up to the source's end`,
    );
    const ranges = await findStableRanges(source, original, sinceMs, waitMs, feedback.note);
    return ranges.map((it) => ({ ...it, deletedCount: 0, later: { ...it, start: it.end } }));
  }
  if (receipt.sourceTopicId !== original.topicId)
    throw new UserError(
      `the source's topic ${original.name} was recreated after the copy, or is not the one that was copied`,
    );
  const { ranges } = await findRanges(source, original, EARLIEST_TIMESTAMP, 0, feedback.note);
  return receipt.ranges.map((copied) => {
    const log = ranges[copied.partition]!;
    if (log.end < copied.end) {
      throw new UserError(
        `the source's ${topicPartitionKey(log)} was truncated or restored: ` +
          `it ends at offset ${log.end}, but was copied up to ${copied.end}`,
      );
    }
    const start = Math.min(Math.max(copied.start, log.start), copied.end);
    return {
      ...copied,
      start,
      deletedCount: start - copied.start,
      later: { ...log, start: Math.max(copied.end, log.start) },
    };
  });
}

async function findCopyRanges(
  { target, waitMs, feedback }: MirrorJob,
  own: MetadataResponseTopic,
  receipt: Receipt | null,
): Promise<CopyRange[]> {
  if (receipt === null) {
    const ranges = await findStableRanges(target, own, EARLIEST_TIMESTAMP, waitMs, feedback.note);
    return ranges.map((it) => ({ ...it, later: { ...it, start: it.end } }));
  }
  const { ranges } = await findRanges(target, own, EARLIEST_TIMESTAMP, 0, feedback.note);
  const copies = ranges.map((log): CopyRange => {
    const end = Math.max(log.start, Math.min(log.end, receipt.copyEnds[log.partition] ?? 0));
    return { ...log, end, later: { ...log, start: end } };
  });
  if (copies.some(({ later }) => later.start < later.end))
    feedback.note(
      `your topic ${own.name} was written after the copy, and those records are not compared`,
    );
  return copies.slice(0, receipt.copyEnds.length);
}

async function findStableRanges(
  ...lookup: Parameters<typeof findRanges>
): Promise<readonly Range[]> {
  const { ranges, heldBack } = await findRanges(...lookup);
  if (heldBack !== null) throw new UserError(`the copy cannot be verified: ${heldBack}`);
  return ranges;
}
