/** Decides, while a log is loaded, which gaps between its segments are lost records (see `offset-gaps.ts`). */
import type { FileInfo } from '../disk.ts';
import { OFFSET_GAP_FILE, offsetOfName } from '../file-names.ts';
import type { Segments } from '../segments/segments.ts';
import type { OffsetGap } from '../state/log-state.ts';
import type { LogStore } from '../state/log-store.ts';
import {
  clipRanges,
  covers,
  type KnownGaps,
  mergeRanges,
  readGaps,
  writeGaps,
} from '../state/offset-gaps.ts';

export class GapFinder {
  private readonly store: LogStore;
  private readonly directory: string;
  private saved: KnownGaps;
  /** Gaps below this offset are not a loss. */
  private trustedEndOffset: number;
  private readonly found: OffsetGap[];

  constructor(store: LogStore, directory: string, trustedEndOffset: number) {
    this.store = store;
    this.directory = directory;
    this.saved = { lost: [], expected: [] };
    this.trustedEndOffset = trustedEndOffset;
    this.found = [];
  }

  load(files: readonly FileInfo[]): void {
    const { store, directory } = this;
    for (const { name } of files) {
      // A snapshot of the metadata log replaces the records before it.
      if (name.endsWith('.checkpoint')) {
        const endOffset = offsetOfName(name.replace('-', '.'));
        this.trustedEndOffset = Math.max(this.trustedEndOffset, endOffset);
      }
      if (name !== OFFSET_GAP_FILE) continue;
      const saved = readGaps(store.disk, directory);
      if (saved !== null) this.saved = saved;
      else store.logger.warn(`${directory}/${name} is malformed; treating it as empty.`);
    }
  }

  /**
   * Examines the offsets between a segment's last batch and the next segment, and returns whether they are lost.
   * `wasCut` means that recovery has removed invalid bytes there.
   */
  check(startOffset: number, endOffset: number, wasCut: boolean): boolean {
    if (startOffset >= endOffset) return false;
    if (!wasCut && this.isExpected(startOffset, endOffset, this.trustedEndOffset)) return false;
    this.found.push({ startOffset, endOffset });
    return true;
  }

  /** Returns whether the gap lies in the saved ranges that may have gaps, or below `trustedEndOffset`. */
  isExpected(startOffset: number, endOffset: number, trustedEndOffset: number): boolean {
    const trusted = { startOffset: 0, endOffset: trustedEndOffset };
    return covers([trusted, ...this.saved.expected], startOffset, endOffset);
  }

  /** Returns whether an earlier startup has found this gap. */
  isKnownLoss(startOffset: number, endOffset: number): boolean {
    return covers(this.saved.lost, startOffset, endOffset);
  }

  /** The gaps that this startup has found, in offset order. */
  get newGaps(): readonly OffsetGap[] {
    return mergeRanges(this.found);
  }

  /** Returns the gaps of the loaded log. They are durable, because a later startup may not recover these segments. */
  save(segments: Segments, startOffset: number, endOffset: number): KnownGaps {
    const { saved, found } = this;
    if (saved.lost.length + saved.expected.length + found.length === 0) return saved;
    const { disk, files } = this.store;
    // An interrupted truncation may have removed the segment after a gap.
    const remaining = [...saved.lost, ...found].filter((gap) =>
      segments.all.some(({ baseOffset }) => baseOffset === gap.endOffset),
    );
    const lost = clipRanges(mergeRanges(remaining), startOffset, endOffset);
    if (lost.length > 0) {
      // Another power loss must not leave the log ending in a gap.
      for (const { file } of segments.between(lost[0]!.startOffset, Infinity)) {
        disk.flushSync(files.use(file));
      }
    }
    const gaps = { lost, expected: clipRanges(saved.expected, 0, endOffset) };
    writeGaps(disk, this.directory, saved, gaps);
    return gaps;
  }
}
