/**
 * Knows which offsets a log lacks, and why. `core/replica/repair-table.ts` decides what happens to them.
 *
 * Suppose that a segment ends with offset 4 and the next one begins at 10. Compaction leaves such a gap, and so does a power
 * loss just after a roll. The file `offset-gap-checkpoint` tells them apart, whatever the topic's config is now:
 *
 * - An `expected` range may contain gaps. It is durable before the cleaner or a follower creates a gap in it.
 * - A `lost` range is a gap that startup has found. It stays until the replica truncates it away or accepts it.
 *
 * Damage is not stored, because a later check finds it again. Its byte positions stay with its segment. The fields are
 * read-only. The transitions that change a file throw on an I/O error.
 */

import { assert } from '../../../base/assert.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { parseLines, writeLines } from '../checkpoints.ts';
import { type Disk, flushFileSync } from '../disk.ts';
import {
  CATCH_UP_FILE,
  NEEDS_COPY_FILE,
  OFFSET_GAP_FILE,
  REMOVED_TOMBSTONES_FILE,
  SKIPPED_DAMAGE_FILE,
} from '../file-names.ts';
import type { LogConfig } from '../log-config.ts';
import type { Hole, OffsetRange } from '../scan/hole.ts';
import type { HoleFacts } from '../scan/recovery-table.ts';
import type { Segment } from '../segments/segment.ts';
import type { Segments } from '../segments/segments.ts';
import { CatchUp } from './catch-up.ts';
import { RemovedTombstones } from './removed-tombstones.ts';

/** The state of a log that can excuse a gap. */
export type GapContext = {
  readonly logStartOffset: number;
  readonly cleanedEndOffset: number;
  readonly config: Pick<LogConfig, 'cleanupCompact'>;
};

export type SegmentDamage = { readonly segment: Segment; readonly range: Hole };

type Gaps = Readonly<Record<'lost' | 'expected', readonly OffsetRange[]>>;

const NO_GAPS: Gaps = { lost: [], expected: [] };

export class MissingRanges {
  readonly directory: string;
  /** The lost ranges that no earlier startup had found. */
  readonly newlyLost: readonly OffsetRange[] = NO_GAPS.lost;
  /** Whether startup has found that segments before the first one are missing. Only a remote tier can explain that. */
  readonly lacksFirstSegments: boolean = false;
  /** The offset that a shortened log had reached before the restart, until the replica leads or has caught up. Otherwise 0. */
  readonly formerEndOffset: number = 0;
  /** Whether startup has removed bytes from the end of the log that a power loss does not explain. */
  readonly hadDamagedEnd: boolean = false;
  /** The offset that the log had reached, if startup has dropped torn segments or batches after lost ones. Otherwise 0. */
  readonly tornEndOffset: number = 0;
  /** Whether the last attempt to repair the damage has found no good copy. */
  readonly hasRepairFailed: boolean = false;
  readonly catchUp: CatchUp;
  readonly tombstones: RemovedTombstones;
  private readonly disk: Disk;
  private readonly segments: Segments;
  private gaps: Gaps = NO_GAPS;
  private saved: Gaps = NO_GAPS;
  private isMarked = false;
  /** True from `load` to `saveLoaded`. Only then can `gaps` differ from `saved`. */
  private isLoading = false;
  /** The base offsets in `skipped-damage`, or null if there is no such file. */
  private skipped: readonly string[] | null = null;

  constructor(disk: Disk, directory: string, segments: Segments) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
    this.catchUp = new CatchUp(disk, this);
    this.tombstones = new RemovedTombstones(disk, this);
  }

  get lost(): readonly OffsetRange[] {
    return this.gaps.lost;
  }

  get expected(): readonly OffsetRange[] {
    return this.gaps.expected;
  }

  /** Whether an unclean election may have taken the newest value of a key, whose older values a cleaner had removed. */
  get needsCopy(): boolean {
    return this.isMarked;
  }

  /** Returns the known damage from this offset on. A hole without offsets, such as a removed file, always counts. */
  damageFrom(offset: number): SegmentDamage[] {
    return this.segments.all.flatMap((segment) =>
      segment.soundness.damage
        .filter(
          (it) =>
            it.verdict !== 'unsupported' &&
            (it.endOffset > offset || it.startOffset === it.endOffset),
        )
        .map((range) => ({ segment, range })),
    );
  }

  /** Returns the strongest reason why this range may be absent, for `scan/recovery-table.ts`. */
  excuseFor(log: GapContext, range: OffsetRange, hasOtherGaps: boolean): HoleFacts['excuse'] {
    const [from, end] = [Math.max(range.startOffset, log.logStartOffset), range.endOffset];
    const isIn = (ranges: readonly OffsetRange[]): boolean =>
      mergeRanges(ranges).some((it) => it.startOffset <= from && end <= it.endOffset);
    if (end <= log.logStartOffset) return 'deleted';
    if (isIn(this.lost)) return 'lost';
    if (isIn([{ startOffset: 0, endOffset: log.cleanedEndOffset }, ...this.expected]))
      return 'compacted';
    if (hasOtherGaps) return 'otherGaps';
    return log.config.cleanupCompact ? 'policy' : 'none';
  }

  load(names: readonly string[], logger: BrokerLogger): void {
    assert(!this.isLoading && this.gaps === NO_GAPS, 'a log is loaded before it changes');
    this.isLoading = true;
    this.isMarked = names.includes(NEEDS_COPY_FILE);
    if (names.includes(REMOVED_TOMBSTONES_FILE)) this.tombstones.load();
    if (names.includes(CATCH_UP_FILE) && !this.catchUp.load())
      logger.warn(`${this.directory}/${CATCH_UP_FILE} is malformed; treating it as empty.`);
    if (names.includes(SKIPPED_DAMAGE_FILE)) {
      const path = `${this.directory}/${SKIPPED_DAMAGE_FILE}`;
      const lines = parseLines(this.disk.readFile(path) ?? Buffer.of());
      if (lines === null) logger.warn(`${path} is malformed; treating it as empty.`);
      this.skipped = lines ?? [];
    }
    if (!names.includes(OFFSET_GAP_FILE)) return;
    const gaps = readGaps(this.disk, this.directory);
    if (gaps === null)
      logger.warn(`${this.directory}/${OFFSET_GAP_FILE} is malformed; treating it as empty.`);
    this.gaps = this.saved = gaps ?? NO_GAPS;
  }

  /** Adds a range that startup has found. `saveLoaded` makes it durable. */
  note(kind: keyof Gaps, range: OffsetRange): void {
    assert(this.isLoading, 'only startup keeps a range that is not durable');
    assert(range.startOffset < range.endOffset, 'a gap has offsets');
    this.gaps = { ...this.gaps, [kind]: mergeRanges([...this.gaps[kind], range]) };
  }

  noteDamagedEnd(): void {
    assert(this.isLoading, 'only startup removes invalid bytes');
    this.own.hadDamagedEnd = true;
  }

  noteTornEnd(offset: number): void {
    assert(this.isLoading, 'only startup drops torn segments');
    this.own.tornEndOffset = Math.max(this.tornEndOffset, offset);
  }

  /** Stores the gaps of the loaded log, because a later startup may not recover these segments. */
  saveLoaded(startOffset: number, endOffset: number): void {
    const { segments, saved } = this;
    assert(this.isLoading, 'loading ends once');
    this.isLoading = false;
    this.tombstones.onLogLoaded(endOffset);
    if (this.gaps === NO_GAPS) return;
    // An interrupted truncation may have removed the segment after a gap.
    const lost = clipRanges(this.lost, startOffset, endOffset).filter((gap) =>
      segments.all.some(({ baseOffset }) => baseOffset === gap.endOffset),
    );
    this.own.newlyLost = lost.filter(
      (gap) => !saved.lost.some((it) => it.startOffset === gap.startOffset),
    );
    // Another power loss must not leave the log ending in a gap.
    for (const { file } of lost.length > 0 ? segments.between(lost[0]!.startOffset, Infinity) : [])
      flushFileSync(this.disk, file.path);
    // Once a gap is accepted, an index file that still names its offsets would turn it into damage.
    for (const gap of lost) {
      const segment = segments.at(segments.floorIndex(gap.startOffset))!;
      if (!segment.areIndexesPersisted && segment.indexesRecordsIn(gap))
        segment.replaceIndexFiles();
    }
    this.save(lost, clipRanges(this.expected, 0, endOffset));
  }

  noteLostStart(): void {
    assert(!this.isLoading, 'only a loaded log has its final first segment');
    this.own.lacksFirstSegments = true;
  }

  /** Returns whether the first segments are missing, and forgets it. The caller has the topic's config, and decides. */
  takeLostStart(): boolean {
    const { lacksFirstSegments } = this;
    this.own.lacksFirstSegments = false;
    return lacksFirstSegments;
  }

  noteFormerEnd(offset: number): void {
    assert(offset >= this.formerEndOffset, 'a smaller loss does not hide a larger one');
    this.own.formerEndOffset = offset;
  }

  forgetFormerEnd(): void {
    this.own.formerEndOffset = 0;
  }

  onRepairFailed(): void {
    this.own.hasRepairFailed = true;
  }

  onRepairsEnded(): void {
    this.own.hasRepairFailed = false;
  }

  onDirectoryRenamed(directory: string): void {
    this.own.directory = directory;
  }

  /** Records that gaps in this range are not a loss. */
  expect(startOffset: number, endOffset: number): void {
    assert(startOffset <= endOffset, 'an expected range does not end before it begins');
    this.save(this.lost, [...this.expected, { startOffset, endOffset }]);
  }

  recordLost(ranges: readonly OffsetRange[]): void {
    this.save([...this.lost, ...ranges], this.expected);
  }

  /** Resolves the lost ranges by keeping the records after them. Startup will not report them again. */
  accept(): void {
    this.tombstones.extendTo(this.lost.at(-1)?.endOffset ?? 0);
    this.save([], [...this.expected, ...this.lost]);
  }

  /** Forgets the gaps from `offset` on, after a truncation and before the next append. */
  forgetFrom(offset: number): void {
    const lost = this.lost.filter(({ startOffset }) => startOffset < offset);
    this.save(lost, clipRanges(this.expected, 0, offset));
  }

  /** Returns whether an earlier run has built the producer state without damaged batches of this segment. */
  wasSkipped(segment: Segment): boolean {
    return this.skipped?.includes(String(segment.baseOffset)) ?? false;
  }

  /** Stores `wasReplayedDamaged`, because the next startup would trust the producer snapshot and not read those segments. */
  saveSkipped(): void {
    const path = `${this.directory}/${SKIPPED_DAMAGE_FILE}`;
    const lines = this.segments.all
      .filter(({ soundness }) => soundness.wasReplayedDamaged && soundness.damage.length > 0)
      .map(({ baseOffset }) => String(baseOffset));
    const skipped = lines.length === 0 ? null : lines;
    if (skipped?.join() === this.skipped?.join()) return;
    // The incomplete snapshots must not return after a power loss.
    this.disk.flushDirectorySync(this.directory);
    if (skipped !== null) writeLines(this.disk, path, lines, true);
    else if (this.disk.exists(path)) this.disk.remove(path);
    this.skipped = skipped;
  }

  /** Notes that an unclean election has lost the records that this log was catching up to. */
  failCatchUp(): void {
    this.setNeedsCopy(true);
    this.catchUp.clear();
  }

  setNeedsCopy(isNeeded: boolean): void {
    const path = `${this.directory}/${NEEDS_COPY_FILE}`;
    if (isNeeded) this.disk.writeFileAtomic(path, Buffer.of(), true);
    else if (this.disk.exists(path)) this.disk.remove(path);
    this.isMarked = isNeeded;
  }

  private save(lost: readonly OffsetRange[], expected: readonly OffsetRange[]): void {
    assert(!this.isLoading, 'startup saves its ranges together, once the log end is known');
    const gaps = { lost: mergeRanges(lost), expected: mergeRanges(expected) };
    assert(
      lost.every((it) => it.startOffset < it.endOffset && it.endOffset < Infinity),
      'a lost range has offsets',
    );
    const lines = linesOf(gaps);
    if (lines.join() !== linesOf(this.saved).join())
      writeLines(this.disk, `${this.directory}/${OFFSET_GAP_FILE}`, lines, true);
    this.gaps = this.saved = gaps;
  }

  /** The only writable view of the fields. */
  private get own(): { -readonly [Field in keyof MissingRanges]: MissingRanges[Field] } {
    return this;
  }
}

/** Returns null if the file is missing or malformed. */
export function readGaps(disk: Disk, directory: string): Gaps | null {
  const content = disk.readFile(`${directory}/${OFFSET_GAP_FILE}`);
  const lines = content === null ? null : parseLines(content);
  if (lines === null) return null;
  const gaps: Record<keyof Gaps, OffsetRange[]> = { lost: [], expected: [] };
  for (const line of lines) {
    const match = /^(lost|expected) (\d+) (\d+)$/.exec(line);
    if (match === null) return null;
    const gap = { startOffset: Number(match[2]), endOffset: Number(match[3]) };
    gaps[match[1] as keyof Gaps].push(gap);
  }
  return gaps;
}

function linesOf(gaps: Gaps): string[] {
  return (['lost', 'expected'] as const).flatMap((kind) =>
    gaps[kind].map(({ startOffset, endOffset }) => `${kind} ${startOffset} ${endOffset}`),
  );
}

/** Sorts the ranges, and joins those that overlap or touch. */
function mergeRanges(ranges: readonly OffsetRange[]): OffsetRange[] {
  const merged: { startOffset: number; endOffset: number }[] = [];
  for (const range of [...ranges].sort((a, b) => a.startOffset - b.startOffset)) {
    const last = merged.at(-1);
    if (last === undefined || last.endOffset < range.startOffset)
      merged.push({ startOffset: range.startOffset, endOffset: range.endOffset });
    else last.endOffset = Math.max(last.endOffset, range.endOffset);
  }
  return merged;
}

/** Returns the parts of the ranges that lie in [from, end). */
function clipRanges(ranges: readonly OffsetRange[], from: number, end: number): OffsetRange[] {
  return ranges
    .map(({ startOffset, endOffset }) => ({
      startOffset: Math.max(startOffset, from),
      endOffset: Math.min(endOffset, end),
    }))
    .filter(({ startOffset, endOffset }) => startOffset < endOffset);
}

/** Returns a text such as "offsets 5 to 9 and 15 to 19". */
export function describeGaps(gaps: readonly OffsetRange[]): string {
  const ranges = gaps.map(({ startOffset, endOffset }) => `${startOffset} to ${endOffset - 1}`);
  return `offsets ${ranges.join(' and ')}`;
}
