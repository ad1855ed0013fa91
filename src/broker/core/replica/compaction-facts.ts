/**
 * What a leader tells a follower about each compacted log from which it returns records. A tagged field of the Fetch response
 * carries the facts. Apache Kafka skips that field and does not send it, so its absence proves nothing.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import type { LogEvidence } from './log-evidence.ts';

export type CompactionFacts = {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  /** The offset after the last tombstone or transaction marker that the leader's log may lack. */
  readonly removedEndOffset: number;
  /** The size of the leader's log if the fetch offset is below `removedEndOffset`, and otherwise -1. */
  readonly sizeBytes: number;
  /** The records and markers that compaction has relied on lie below this offset. It is 0 if the leader does not say. */
  readonly supersedingEndOffset: number;
};

const COUNT_BYTES = 4;
const ENTRY_BYTES = 36;
/** The values of `supersedingEndOffset` follow all entries. A field may end before them. */
const OFFSET_BYTES = 8;

/** Without the policy `compact`, a follower copies the log only if this offset lies beyond its own log. */
export function statedSupersedingEnd(log: LogEvidence): number {
  const { compaction, supersedingEndOffset, missing, logEndOffset } = log;
  if (compaction === 'policy') return supersedingEndOffset;
  // Accepted gaps and repaired segments must not make a follower copy the log.
  if (compaction === 'gaps') return 0;
  return Math.max(supersedingEndOffset, Math.min(missing.tombstones.endOffset, logEndOffset));
}

export function encodeCompactionFacts(entries: readonly CompactionFacts[]): Buffer {
  const w = new WireWriter(COUNT_BYTES + entries.length * (ENTRY_BYTES + OFFSET_BYTES));
  w.int32(entries.length);
  for (const { topicId, partitionIndex, removedEndOffset, sizeBytes } of entries) {
    w.uuid(topicId);
    w.int32(partitionIndex);
    w.int64(removedEndOffset);
    w.int64(sizeBytes);
  }
  for (const { supersedingEndOffset } of entries) w.int64(supersedingEndOffset);
  return w.toBuffer();
}

/** Returns no entries for a truncated field. Further bytes are ignored, so that a later release can add to it. */
export function decodeCompactionFacts(bytes: Buffer): CompactionFacts[] {
  if (bytes.length < COUNT_BYTES) return [];
  const r = new WireReader(bytes);
  const length = r.int32();
  if (bytes.length < COUNT_BYTES + length * ENTRY_BYTES) return [];
  const entries = Array.from({ length }, () => ({
    topicId: r.uuid(),
    partitionIndex: r.int32(),
    removedEndOffset: r.int64(),
    sizeBytes: r.int64(),
    supersedingEndOffset: 0,
  }));
  if (bytes.length >= COUNT_BYTES + length * (ENTRY_BYTES + OFFSET_BYTES))
    for (const entry of entries) entry.supersedingEndOffset = r.int64();
  return entries;
}
