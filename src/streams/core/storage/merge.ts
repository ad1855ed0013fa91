/** Chooses sorted runs to merge, and merges them in steps, so that no merge blocks the event loop for long. */
import { sumOf } from '../../../base/collections/sums.ts';
import type { ByteString } from '../byte-string.ts';
import type { DamagedStateError } from '../errors.ts';
import { Cursor, leadingCursor, movePast } from './cursor.ts';
import { hashKey, mayContain } from './key-filter.ts';
import { type Run, sectionsOf } from './run.ts';
import type { RunWriter } from './run-writer.ts';

export type MergePolicy = {
  /** The number of runs of similar size that are merged. More runs mean fewer writes, but slower reads. */
  readonly fanIn: number;
  /** Above this total size, all runs are merged whenever half of their content may be obsolete. */
  readonly reclaimAboveBytes: number;
};

/** All runs below this size count as similar. */
const SMALL_RUN_BYTES = 64 * 1024;

/**
 * Returns adjacent runs to merge (size-tiered compaction), or null.
 *
 * @param runs All runs, oldest first.
 * @param busy The runs that other merges are reading.
 */
export function chooseRuns(
  runs: readonly Run[],
  busy: ReadonlySet<Run>,
  policy: MergePolicy,
): Run[] | null {
  const [oldest, ...newer] = runs;
  if (oldest === undefined || newer.length === 0) return null;
  const isHalfObsolete = [sizeOf, countOf].some(
    (measure) => sumOf(newer, measure) >= measure(oldest),
  );
  if (busy.size === 0 && isHalfObsolete && sumOf(runs, sizeOf) > policy.reclaimAboveBytes)
    return [...runs];
  for (let end = runs.length; end >= policy.fanIn; end--) {
    let start = end;
    let largestBytes = Math.max(SMALL_RUN_BYTES, sizeOf(runs[end - 1]!));
    for (
      ;
      start > 0 && !busy.has(runs[start - 1]!) && sizeOf(runs[start - 1]!) < 2 * largestBytes;
      start--
    ) {
      largestBytes = Math.max(largestBytes, sizeOf(runs[start - 1]!));
    }
    if (end - start >= policy.fanIn) return runs.slice(start, end);
  }
  return null;
}

const sizeOf = (run: Run): number => run.info.footerPosition;
const countOf = (run: Run): number => sumOf(run.sections, (it) => it.count);

export class Merge {
  /** The runs to merge, oldest first. */
  readonly inputs: readonly Run[];
  readonly writer: RunWriter;
  private readonly older: readonly Run[];
  private readonly onDamage: (error: DamagedStateError) => void;
  private readonly remainingTables: string[];
  private cursors: Cursor[] = [];
  /** The filters that the older runs have for the current table. */
  private olderFilters: Int32Array[] = [];

  /** @param older The runs before the inputs. A tombstone is kept only if one of them may have its key. */
  constructor(
    inputs: readonly Run[],
    writer: RunWriter,
    older: readonly Run[],
    onDamage: Merge['onDamage'],
  ) {
    this.inputs = inputs;
    this.writer = writer;
    this.older = older;
    this.onDamage = onDamage;
    this.remainingTables = [
      ...new Set(inputs.flatMap((run) => run.sections.map((it) => it.table))),
    ];
  }

  /** Merges about `budgetBytes` of entries. Returns true when the writer has all entries. */
  advance(budgetBytes: number): boolean {
    for (let leftBytes = budgetBytes; leftBytes > 0; ) {
      const leader = leadingCursor(this.cursors, false);
      if (leader === undefined) {
        if (this.remainingTables.length === 0) return true;
        this.beginTable(this.remainingTables.pop()!);
        continue;
      }
      const key = leader.key!;
      const { value } = leader;
      if (value !== null || this.mayBeOlder(key)) this.writer.add(key, value);
      leftBytes -= 3 + key.length + (value?.length ?? 0);
      movePast(this.cursors, key, false);
    }
    return false;
  }

  private mayBeOlder(key: ByteString): boolean {
    const hash = hashKey(key);
    return this.olderFilters.some((it) => mayContain(it, hash));
  }

  private beginTable(table: string): void {
    const sections = sectionsOf(this.inputs, table);
    this.olderFilters = sectionsOf(this.older, table).map((it) => it.filter);
    this.cursors = sections.reverse().map((it) => new Cursor(it, this.onDamage));
    for (const cursor of this.cursors) cursor.seek('');
    this.writer.beginTable(
      table,
      sumOf(sections, (it) => it.count),
    );
  }
}
