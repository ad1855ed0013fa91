/**
 * Finds the segments whose `.log` file was removed while their indexes stayed. Without this, a lost first segment would look
 * like the work of retention, and any other like the work of compaction.
 */
import type { FileInfo } from '../disk.ts';
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetName,
  offsetOfName,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';

const FINAL_SUFFIXES = [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX, SNAPSHOT_SUFFIX];

/**
 * Returns an empty `.log` file for each lost segment, which recovery then finds incomplete. `listed` are the files before the
 * cleanup of leftovers: any leftover of a segment shows that the broker was deleting or replacing it. A clean shutdown
 * interrupts neither, so the caller then omits the leftovers.
 */
export function findLostSegments(
  listed: readonly FileInfo[],
  files: readonly FileInfo[],
  logStartOffset: number,
): FileInfo[] {
  const names = new Set(files.map(({ name }) => name));
  const orphans = files.filter(({ name, sizeBytes }) => {
    if (!name.endsWith(TIME_INDEX_SUFFIX) || sizeBytes === 0) return false;
    const stem = name.slice(0, -TIME_INDEX_SUFFIX.length);
    return names.has(stem + INDEX_SUFFIX) && !names.has(stem + LOG_SUFFIX);
  });
  const logOffsets = (): number[] =>
    files.filter(({ name }) => name.endsWith(LOG_SUFFIX)).map(({ name }) => offsetOfName(name));
  return orphans.flatMap((orphan) => {
    const offset = offsetOfName(orphan.name);
    const stem = offsetName(offset);
    // A lost last segment leaves a short log (`suspected-losses.ts`).
    const endOffset = logOffsets().reduce((a, b) => (b > offset ? Math.min(a, b) : a), Infinity);
    const isNeeded = endOffset > logStartOffset && endOffset !== Infinity;
    const hasLeftovers = listed.some(
      ({ name }) => name.startsWith(stem) && !FINAL_SUFFIXES.includes(name.slice(stem.length)),
    );
    if (offset < 0 || !isNeeded || hasLeftovers) return [];
    return [{ ...orphan, name: stem + LOG_SUFFIX, sizeBytes: 0 }];
  });
}
