/**
 * Checks a topic's configs and its first and last records before the command writes anything. If the registries disagree
 * about the topic's schemas, it checks all records. The copy itself checks every record too.
 */
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { findRanges, RangeReader } from '../client/copy/topic-ranges.ts';
import type { Range } from '../client/partition-offsets.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import type { MirrorJob } from './mirror-job.ts';
import { keepLimits, newAgeCheck } from './retention-limits.ts';

const PARTS = ['key', 'value'] as const;
const SAMPLE = { offsets: 100, partitionBytes: 64 * 1024, bytes: 4 * 1024 * 1024 };

/** @param fillsExisting Whether the records will be written to a topic that exists already. */
export async function checkTopic(
  job: MirrorJob,
  original: MetadataResponseTopic,
  fillsExisting: boolean,
): Promise<void> {
  const { source, idGuard, schemas } = job;
  const name = original.name!;
  if (fillsExisting) await keepLimits(job, name, false);
  const checkAge = fillsExisting ? newAgeCheck(job, name, false) : null;
  if (idGuard === null && checkAge === null) return;
  const check = async (records: readonly FetchedRecord[]): Promise<void> => {
    for (const record of records) for (const part of PARTS) idGuard?.observe(record, part);
    for (const record of records) {
      await checkAge?.(record);
      if (schemas === null) for (const part of PARTS) await idGuard?.check(record, part);
    }
  };
  const { ranges } = await findRanges(source, original, job.sinceMs, 0, job.feedback.note);
  const heads = ranges.map((it) => ({ ...it, end: Math.min(it.end, it.start + SAMPLE.offsets) }));
  await check(await readSample(job, original, heads));
  const tails = ranges.map((it, at) => ({
    ...it,
    start: Math.max(heads[at]!.end, it.end - SAMPLE.offsets),
  }));
  await check(await readSample(job, original, tails));
  const hasMore = tails.some((it, at) => it.start > heads[at]!.end);
  if (hasMore && schemas === null && (await idGuard?.expectsConflict(name)))
    for await (const batch of new RangeReader(source, original, ranges).batches())
      await check(batch);
}

async function readSample(
  { source }: MirrorJob,
  original: MetadataResponseTopic,
  ranges: readonly Range[],
): Promise<FetchedRecord[]> {
  const reader = new RangeReader(source, original, ranges, SAMPLE.partitionBytes);
  const sample: FetchedRecord[] = [];
  let bytes = 0;
  for await (const record of reader.records()) {
    sample.push(record);
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
    if (bytes >= SAMPLE.bytes) break;
  }
  return sample;
}
