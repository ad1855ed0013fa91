/**
 * Finds one page of matching records, backwards or forwards, and merges the partitions by timestamp.
 *
 * Each partition is read in windows of offsets that grow while the page is not full. A match is released as soon as
 * every other partition has been read past its timestamp, so a search yields its results in order while it runs. Memory
 * does not depend on the size of the topic or on its number of matches.
 */
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { TransactionLabeller } from '../../client/consumer/transaction-labels.ts';
import type { RecordView, ScanProgress } from '../api-types.ts';
import { DecodedRecord } from './decoded-record.ts';
import { recordView } from './display-bytes.ts';
import { type PartitionRange, readRanges } from './read-ranges.ts';
import { cursorOf, type RecordQuery, type Selection } from './record-query.ts';

type PartitionScan = {
  readonly partition: number;
  /** The offset from which reading continues, in the direction of the query. */
  position: number;
  /** The offset at which reading stops: the log's end offset when reading forwards, its start offset when backwards. */
  readonly end: number;
  /** The number of offsets in the next window. */
  span: number;
  /** The rank (see `RecordScan.rank`) of the record at `position`. Unread records are assumed to rank no earlier. */
  frontier: number;
  /** The matches that are not on the page yet. The last element is the next one. */
  found: RecordView[];
  /** Whether the page is certain to fill up without reading more of this partition. */
  isSurplus: boolean;
};

type Window = PartitionRange & {
  readonly source: PartitionScan;
  /** The matches in offset order: at most one page, and those that come first in the direction of the query. */
  readonly matches: RecordView[];
  /** The position and the frontier that the partition has once this window has been read. */
  position: number;
  frontier: number | null;
};

const SPAN_MIN = 2;
/** The first window of a search is larger than that of a plain page, because most records will not match. */
const SEARCH_SPAN_MIN = 200;
const SPAN_GROWTH = 4;
const SPAN_MAX = 16_000;
/** The maximum number of matches that the windows of one step can hold together. */
const STEP_MATCHES_MAX = 1000;

export class RecordScan {
  private readonly selection: Selection;
  private readonly labeller: TransactionLabeller;
  private readonly isForward: boolean;
  private readonly sources: readonly PartitionScan[];
  /** The number of records that the page still has room for. */
  private room: number;
  /** The number of records examined so far. */
  scanned = 0;

  constructor(selection: Selection, { isForward, limit, search, filter }: RecordQuery) {
    const { begin, bounds } = selection;
    this.selection = selection;
    this.labeller = new TransactionLabeller(selection.client);
    this.isForward = isForward;
    this.room = limit;
    const spanMin = search === '' && filter.trim() === '' ? SPAN_MIN : SEARCH_SPAN_MIN;
    const span = Math.max(spanMin, Math.ceil((2 * limit) / begin.size));
    this.sources = Array.from(begin, ([partition, position]) => {
      const end = (isForward ? bounds.end : bounds.start).get(partition)!;
      return { partition, position, end, span, frontier: -Infinity, found: [], isSurplus: false };
    });
  }

  /** Whether the page is full, or no records are left. */
  get isDone(): boolean {
    return this.room === 0 || this.isExhausted;
  }

  /** Reads the next window of the partitions that the merge is waiting for. Throws if `signal` is aborted. */
  async step(signal?: AbortSignal): Promise<void> {
    const { client, topic, schemas } = this.selection;
    const windows = this.nextWindows();
    for await (const { range, records } of readRanges(
      client,
      topic,
      windows,
      signal,
      this.labeller,
    )) {
      await schemas.load(records);
      this.examine(range, records);
    }
    for (const { source, matches, position, frontier } of windows) {
      source.found = this.isForward ? matches.reverse() : matches;
      source.position = position;
      source.frontier = frontier ?? source.frontier;
      source.span = Math.min(source.span * SPAN_GROWTH, SPAN_MAX);
    }
    this.dropSurplus();
  }

  /**
   * Removes and returns the matches whose place on the page is certain, in the direction of the query. With
   * `isFinal`, it does not wait for partitions that may still have earlier ones.
   */
  take(isFinal: boolean = false): RecordView[] {
    const records: RecordView[] = [];
    for (; this.room > 0; this.room--) {
      const next = this.earliest();
      if (next === null || (!isFinal && this.awaited(next).length > 0)) break;
      records.push(next.found.pop()!);
    }
    return records;
  }

  /** Returns the progress, and the cursors on both sides of the records that have been taken. */
  progress(): Omit<ScanProgress, 'records'> {
    const { begin, bounds, offline } = this.selection;
    const reached = new Map(this.sources.map((it) => [it.partition, this.reachedBy(it)]));
    const [older, newer] = this.isForward ? [begin, reached] : [reached, begin];
    const isOldest = [...older].every(([it, offset]) => offset <= bounds.start.get(it)!);
    let [total, passed] = [0, 0];
    for (const { partition, position, end } of this.sources) {
      total += Math.abs(end - begin.get(partition)!);
      passed += Math.abs(position - begin.get(partition)!);
    }
    return {
      older: isOldest ? null : cursorOf(older),
      newer: cursorOf(newer),
      scanned: this.scanned,
      ...(offline.length > 0 && { offline }),
      passed: Math.min(total, Math.max(passed, this.scanned)),
      total,
      state: this.isExhausted ? 'exhausted' : this.room === 0 ? 'full' : 'running',
    };
  }

  private get isExhausted(): boolean {
    return this.sources.every(({ found, position, end }) => found.length === 0 && position === end);
  }

  /** Maps a timestamp to its order in the direction of the query: a lower rank comes first. */
  private rank(timestampMs: number): number {
    return this.isForward ? timestampMs : -timestampMs;
  }

  private headRank({ found }: Pick<PartitionScan, 'found'>): number {
    return this.rank(found.at(-1)!.timestampMs);
  }

  /** Returns the entry of `sources` whose next match ranks first, or null if none has a match. */
  private first<Source extends Pick<PartitionScan, 'found'>>(
    sources: readonly Source[],
  ): Source | null {
    let best: Source | null = null;
    for (const it of sources) {
      if (it.found.length === 0) continue;
      if (best === null || this.headRank(it) < this.headRank(best)) best = it;
    }
    return best;
  }

  private earliest(): PartitionScan | null {
    return this.first(this.sources);
  }

  /** Returns the partitions whose unread records could rank before the next match of `next`. */
  private awaited(next: PartitionScan | null): PartitionScan[] {
    const rank = next === null ? Infinity : this.headRank(next);
    return this.sources.filter(({ found, position, end, frontier, isSurplus }) => {
      return found.length === 0 && position !== end && !isSurplus && frontier < rank;
    });
  }

  private nextWindows(): Window[] {
    const awaited = this.awaited(this.earliest());
    awaited.sort((a, b) => (a.frontier < b.frontier ? -1 : Number(a.frontier > b.frontier)));
    const windows: Window[] = [];
    let capacity = 0;
    for (const source of awaited) {
      const { partition, position: from, span, end } = source;
      capacity += Math.min(span, this.room);
      if (capacity > STEP_MATCHES_MAX) break;
      const position = this.isForward ? Math.min(from + span, end) : Math.max(from - span, end);
      const range = { partition, from: Math.min(from, position), until: Math.max(from, position) };
      windows.push({ source, matches: [], position, frontier: null, ...range });
    }
    return windows;
  }

  private examine(window: Window, records: readonly FetchedRecord[]): void {
    const { matches, schemas, decoders } = this.selection;
    const found = window.matches;
    for (const record of records) {
      this.scanned++;
      if (this.isForward || window.frontier === null) window.frontier = this.rank(record.timestamp);
      const opened = new DecodedRecord(record, schemas, decoders);
      if (!matches(opened) || found.push(recordView(opened)) < this.room) continue;
      // The window has a page of matches. Move its boundary, so that the next page reads those that did not fit.
      if (this.isForward) {
        window.position = window.until = record.offset + 1;
        return;
      }
      if (found.length > this.room) {
        const dropped = found.shift()!;
        window.position = dropped.offset + 1;
        window.frontier = this.rank(dropped.timestampMs);
      }
    }
  }

  /** Discards the matches that cannot be on this page, so that thousands of partitions do not buffer a page each. */
  private dropSurplus(): void {
    const holding = this.sources.filter(({ found }) => found.length > 0);
    if (holding.reduce((sum, { found }) => sum + found.length, 0) <= 2 * this.room) return;
    const surplus = holding.map((source) => ({ source, found: [...source.found] }));
    for (let i = 0; i < this.room; i++) this.first(surplus)!.found.pop();
    for (const { source, found } of surplus) {
      if (found.length === 0) continue;
      source.position = this.reachedBy({ found, position: source.position });
      source.found = source.found.slice(found.length);
      source.isSurplus = true;
    }
  }

  /** Returns the offset at which the next page continues. Matches that have not been taken belong to that page. */
  private reachedBy({ found, position }: Pick<PartitionScan, 'found' | 'position'>): number {
    const next = found.at(-1);
    if (next === undefined) return position;
    return this.isForward ? next.offset : next.offset + 1;
  }
}
