/**
 * Checks a topic's configs and first records before the command writes anything, so that a refusal seldom leaves a
 * partial copy. The copy itself checks every record.
 */
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { findRanges, RangeReader } from '../client/copy/topic-ranges.ts';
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
  const { idGuard, schemas } = job;
  const name = original.name!;
  if (fillsExisting) await keepLimits(job, name, false);
  const checkAge = fillsExisting ? newAgeCheck(job, name, false) : null;
  if (idGuard === null && checkAge === null) return;
  const sample = await readSample(job, original);
  for (const record of sample) for (const part of PARTS) idGuard?.observe(record, part);
  for (const record of sample) {
    await checkAge?.(record);
    if (schemas === null) for (const part of PARTS) await idGuard?.check(record, part);
  }
}

async function readSample(
  { source, sinceMs, feedback }: MirrorJob,
  original: MetadataResponseTopic,
): Promise<FetchedRecord[]> {
  const { ranges } = await findRanges(source, original, sinceMs, 0, feedback.note);
  const heads = ranges.map((it) => ({ ...it, end: Math.min(it.end, it.start + SAMPLE.offsets) }));
  const reader = new RangeReader(source, original, heads, SAMPLE.partitionBytes);
  const sample: FetchedRecord[] = [];
  let bytes = 0;
  for await (const record of reader.records()) {
    sample.push(record);
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
    if (bytes >= SAMPLE.bytes) break;
  }
  return sample;
}
