/** Tells whether a log is compacted. `cleanup.policy` alone does not, because it can change while the gaps stay. */
import type { GapContext, MissingRanges } from './missing-ranges.ts';

type Subject = GapContext & { readonly missing: MissingRanges };

/**
 * - `policy`: the topic has the policy `compact`.
 * - `former`: it has had that policy, as its cleaner or the leader of a log that it has copied has recorded.
 * - `gaps`: nothing says so, but the log has accepted gaps or repaired segments.
 */
export type CompactionHistory = 'policy' | 'former' | 'gaps' | 'never';

export function compactionHistoryOf(log: Subject): CompactionHistory {
  if (log.config.cleanupCompact) return 'policy';
  if (log.cleanedEndOffset > 0 || log.missing.tombstones.isStored) return 'former';
  return compactedEndOffset(log) > 0 ? 'gaps' : 'never';
}

/** Returns the offset below which the log is known to have gaps that are no loss. */
export function compactedEndOffset(log: Subject): number {
  return Math.max(log.cleanedEndOffset, log.missing.expected.at(-1)?.endOffset ?? 0);
}

export function mayBeCompacted(log: Subject, offset: number): boolean {
  return log.config.cleanupCompact || offset < compactedEndOffset(log);
}
