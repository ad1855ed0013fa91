/**
 * Detects metadata histories that share their first records and then fork, as they do after voters were restored or
 * rolled back to an older copy. Such a quorum reuses epochs and offsets, so Raft's own comparison of logs is not enough.
 *
 * Each check is the negation of one of Raft's safety properties, and depends on no timing. Two replicas of one history
 * therefore never fail it, however old a message is:
 *
 * - Log matching: two batches with the same offset and epoch are equal.
 * - State machine safety: two committed batches with the same offset are equal.
 * - The epochs of committed batches never decrease with their offsets.
 */
import type { Raft } from '../raft-state.ts';
import type { RecordMark, ReplicaStamp } from './replica-stamp.ts';

/** Returns the mark of the record before `endOffset`, or null if neither the log nor a snapshot identifies it. */
export function markBefore({ log }: Raft, endOffset: number): RecordMark | null {
  const offset = Math.min(endOffset, log.endOffset) - 1;
  if (offset < 0) return null;
  const mark = log.markAt(offset);
  if (mark !== null) return mark;
  const snapshot = log.earliestSnapshotId;
  return snapshot?.endOffset === offset + 1
    ? { offset, epoch: snapshot.epoch, fingerprint: null }
    : null;
}

/** Returns true if the sender's log contradicts this replica's, whose last committed record is `own`. */
export function hasForked(raft: Raft, own: RecordMark | null, theirs: ReplicaStamp): boolean {
  const { committed, last } = theirs;
  if (last !== null && breaksLogMatching(raft.log.markAt(last.offset), last)) return true;
  if (committed === null) return false;
  const local = raft.log.markAt(committed.offset);
  if (breaksLogMatching(local, committed)) return true;
  if (own === null) return false;
  if (committed.offset > own.offset) return committed.epoch < own.epoch;
  if (local !== null) return local.epoch !== committed.epoch;
  // For a record that precedes this log, the snapshot at the log start bounds the epoch.
  const { startOffset } = raft.log;
  const later = committed.offset < startOffset ? markBefore(raft, startOffset) : null;
  return committed.epoch > (later ?? own).epoch;
}

function breaksLogMatching(local: RecordMark | null, theirs: RecordMark): boolean {
  if (local === null || theirs.fingerprint === null) return false;
  return local.epoch === theirs.epoch && local.fingerprint !== theirs.fingerprint;
}
