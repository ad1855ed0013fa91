/**
 * Decides whether the transaction indexes can be trusted for a read_committed read. An index has no checksum, and a missing
 * one looks like a segment without aborts, so each segment that can hold a marker of the read's records is checked once.
 */

import type { AbortedEntry } from '../segments/transaction-index.ts';
import type { LogState } from '../state/log-state.ts';
import { damagedRead, type LogRead } from './log-read.ts';

export type Obstacle = Extract<LogRead, { kind: 'pending' | 'failed' }>;

/** Returns null if the aborted transactions of [startOffset, endOffset) are known. Throws on an I/O error. */
export function findTransactionObstacle(
  log: LogState,
  startOffset: number,
  endOffset: number,
): Obstacle | null {
  const { segments } = log;
  if (!log.isVerified || !mayHaveTransactions(log, startOffset, endOffset)) return null;
  const found: AbortedEntry[] = [];
  let i = Math.max(0, segments.floorIndex(startOffset));
  for (let segment = segments.at(i); segment; segment = segments.at(++i)) {
    // Loading the index may show that it has changed since the check.
    const { txnIndex, soundness } = segment;
    // This process has indexed every marker from the loaded end on, and the active segment's index stays in memory.
    const isOwn = startOffset >= log.loadedEndOffset && segment === segments.active;
    if (!soundness.isChecked && !isOwn)
      return { kind: 'pending', readId: log.requestCheck(segment, false) };
    if (soundness.mayHideAbort(startOffset, endOffset)) return damagedRead(log);
    if (txnIndex.collect(startOffset, endOffset, found) || isDecidedBy(log, i, endOffset)) break;
  }
  return null;
}

/** Returns whether all transactions before `endOffset` end by this segment. Later indexes may be unchecked, and wrong. */
export function isDecidedBy({ segments }: LogState, index: number, endOffset: number): boolean {
  const nextOffset = segments.at(index + 1)?.baseOffset ?? Infinity;
  return Math.min(segments.at(index)!.soundness.firstOpenOffset, nextOffset) >= endOffset;
}

function mayHaveTransactions(
  { segments }: LogState,
  startOffset: number,
  endOffset: number,
): boolean {
  // The records come from the remote tier, and their markers may be local.
  if (startOffset < segments.first.baseOffset || startOffset >= endOffset) return true;
  for (let i = segments.floorIndex(startOffset); ; i++) {
    const segment = segments.at(i);
    if (segment === undefined || segment.baseOffset >= endOffset) return false;
    if (segment.soundness.hasTransactions) return true;
  }
}
