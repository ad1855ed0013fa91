/**
 * Tracks the offset gaps between a log's segments. A power loss can remove the unflushed end of a segment and keep later
 * segments, and the result looks like a gap that compaction has left. The file `offset-gap-checkpoint` in the partition
 * directory tells them apart, whatever the topic's config is now. Apache Kafka ignores the file.
 *
 * - An `expected` range may contain gaps. It is durable before the cleaner or a follower creates a gap in it.
 * - A `lost` range is a gap that recovery has found. It stays until the replica truncates it away or accepts it.
 */
import { parseLines, writeLines } from '../checkpoints.ts';
import type { Disk } from '../disk.ts';
import { OFFSET_GAP_FILE } from '../file-names.ts';
import type { LogState, OffsetGap } from './log-state.ts';

/** Both lists are in offset order. */
export type KnownGaps = {
  readonly lost: readonly OffsetGap[];
  readonly expected: readonly OffsetGap[];
};

/** Returns null if the file is missing or malformed. */
export function readGaps(disk: Disk, directory: string): KnownGaps | null {
  const content = disk.readFile(`${directory}/${OFFSET_GAP_FILE}`);
  const lines = content === null ? null : parseLines(content);
  if (lines === null) return null;
  const gaps: Record<keyof KnownGaps, OffsetGap[]> = { lost: [], expected: [] };
  for (const line of lines) {
    const match = /^(lost|expected) (\d+) (\d+)$/.exec(line);
    if (match === null) return null;
    const gap = { startOffset: Number(match[2]), endOffset: Number(match[3]) };
    gaps[match[1] as keyof KnownGaps].push(gap);
  }
  return gaps;
}

/** Replaces the file durably, unless nothing has changed. Throws on an I/O error. */
export function writeGaps(disk: Disk, directory: string, before: KnownGaps, gaps: KnownGaps): void {
  const [old, lines] = [linesOf(before), linesOf(gaps)];
  if (old.join() === lines.join()) return;
  writeLines(disk, `${directory}/${OFFSET_GAP_FILE}`, lines, true);
}

function linesOf(gaps: KnownGaps): string[] {
  return (['lost', 'expected'] as const).flatMap((kind) =>
    gaps[kind].map(({ startOffset, endOffset }) => `${kind} ${startOffset} ${endOffset}`),
  );
}

/** Records that gaps in this range are not a loss. Throws on an I/O error. */
export function expectGaps(log: LogState, startOffset: number, endOffset: number): void {
  update(log, log.gaps, [...log.expectedGaps, { startOffset, endOffset }]);
}

/**
 * Notes a gap inside the active segment. The first one is made durable, because recovery takes an unexplained gap before the
 * last batch for a damaged base offset. Returns false on an I/O error.
 */
export function recordInnerGap(log: LogState, { startOffset, endOffset }: OffsetGap): boolean {
  const { soundness } = log.segments.active;
  soundness.hasGaps = true;
  if (soundness.isGapRecorded || !log.isVerified) return true;
  soundness.isGapRecorded = true;
  return log.store.attempt(log.logDirectory, `writing to ${log.directory}`, () => {
    expectGaps(log, startOffset, endOffset);
  });
}

/** Resolves the log's gaps by keeping the records after them. Recovery will not report them again. */
export function acceptGaps(log: LogState): void {
  log.store.attempt(log.logDirectory, `writing to ${log.directory}`, () => {
    update(log, [], [...log.expectedGaps, ...log.gaps]);
  });
}

/** Forgets the gaps from `offset` on, after a truncation and before the next append. */
export function forgetGapsFrom(log: LogState, offset: number): void {
  if (log.isOffline) return;
  log.store.attempt(log.logDirectory, `writing to ${log.directory}`, () => {
    const lost = log.gaps.filter(({ startOffset }) => startOffset < offset);
    update(log, lost, clipRanges(log.expectedGaps, 0, offset));
  });
}

function update(log: LogState, lost: readonly OffsetGap[], ranges: readonly OffsetGap[]): void {
  const expected = mergeRanges(ranges);
  const before = { lost: log.gaps, expected: log.expectedGaps };
  writeGaps(log.store.disk, log.directory, before, { lost, expected });
  log.gaps = lost;
  log.expectedGaps = expected;
}

/** Sorts the ranges, and joins those that overlap or touch. */
export function mergeRanges(ranges: readonly OffsetGap[]): OffsetGap[] {
  const merged: { startOffset: number; endOffset: number }[] = [];
  for (const range of [...ranges].sort((a, b) => a.startOffset - b.startOffset)) {
    const last = merged.at(-1);
    if (last === undefined || last.endOffset < range.startOffset) merged.push({ ...range });
    else last.endOffset = Math.max(last.endOffset, range.endOffset);
  }
  return merged;
}

/** Returns whether the ranges together contain all of [from, end). */
export function covers(ranges: readonly OffsetGap[], from: number, end: number): boolean {
  return mergeRanges(ranges).some((it) => it.startOffset <= from && end <= it.endOffset);
}

/** Returns the parts of the ranges that lie in [from, end). */
export function clipRanges(ranges: readonly OffsetGap[], from: number, end: number): OffsetGap[] {
  return ranges
    .map(({ startOffset, endOffset }) => ({
      startOffset: Math.max(startOffset, from),
      endOffset: Math.min(endOffset, end),
    }))
    .filter(({ startOffset, endOffset }) => startOffset < endOffset);
}

/** Returns a text such as "offsets 5 to 9 and 15 to 19". */
export function describeGaps(gaps: readonly OffsetGap[]): string {
  const ranges = gaps.map(({ startOffset, endOffset }) => `${startOffset} to ${endOffset - 1}`);
  return `offsets ${ranges.join(' and ')}`;
}
