/** What the audit knows about the offsets of each partition. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import {
  boundedSubset,
  intersection,
  type Ranges,
  rangeOf,
  sizeOf,
  union,
} from '../offset-ranges.ts';

export const PARTITIONS_MAX = 10_000;

export type PartitionName = {
  /** The topic's name, or the id in the request if the broker does not know that id. */
  readonly topic: string;
  /** Tells a recreated topic from its predecessor. Empty if the topic does not exist. */
  readonly topicId: string;
  readonly partition: number;
};

/** A client's connection. The rules compare connections by identity. */
export type AuditConnection = { readonly isOpen: boolean };

export type AuditClient = { readonly clientId: string; readonly connection: AuditConnection };

export function partitionKey({ topic, topicId, partition }: PartitionName): string {
  return `${topicId || topic} ${partition}`;
}

export class PartitionHistory {
  name: PartitionName;
  /** The highest log start offset that a response has shown. */
  startOffset: number = 0;
  /** The offset after the last batch that a client has appended, or -1 if there is none yet. */
  endOffset: number = -1;
  /** The highest high watermark that a response has shown. */
  highWatermark: number = -1;
  /** The end of the log when a client last deleted all its records, as a fixture does between tests. */
  purgedBefore: number = 0;
  hasTransactions: boolean = false;
  private aborted: Ranges = [];
  /** The offsets of records that are not transactional, or are committed. */
  private records: Ranges = [];
  /** The offsets below this one were written before the audit watched the partition. */
  private watchedFrom: number = Infinity;
  /** The offsets below these have been dropped from `records` and from `aborted`. */
  private recordsFrom: number = 0;
  private abortedFrom: number = 0;

  constructor(name: PartitionName) {
    this.name = name;
  }

  /** The end of the log, including a transaction marker that may follow the last batch. Infinity if it is unknown. */
  get logEndOffset(): number {
    const end = Math.max(this.highWatermark, this.endOffset + (this.hasTransactions ? 1 : 0));
    return end < 0 ? Infinity : end;
  }

  /** Returns those of `offsets` at which the audit has seen a record that a consumer must read. */
  knownRecordsAmong(offsets: Ranges): Ranges {
    return intersection(offsets, this.records);
  }

  /** Returns whether the offsets are known to hold nothing but markers and uncommitted records. */
  hasOnlyMarkers(start: number, end: number): boolean {
    const isKnown = start >= Math.max(this.watchedFrom, this.recordsFrom);
    return isKnown && this.knownRecordsAmong(rangeOf(start, end)).length === 0;
  }

  onAppend(startOffset: number, endOffset: number): void {
    // An append below the end shows that the log was truncated.
    if (startOffset < this.endOffset) {
      this.records = intersection(this.records, rangeOf(0, startOffset));
      this.aborted = intersection(this.aborted, rangeOf(0, startOffset));
    }
    this.watchedFrom = Math.min(this.watchedFrom, startOffset);
    this.endOffset = endOffset;
  }

  addRecords(offsets: Ranges): void {
    const all = union(this.records, offsets);
    this.records = boundedSubset(all);
    if (this.records.length < all.length) this.recordsFrom = this.records[0]![0];
  }

  addAborted(offsets: Ranges): void {
    const all = union(this.aborted, offsets);
    this.aborted = boundedSubset(all);
    if (this.aborted.length < all.length) this.abortedFrom = this.aborted[0]![0];
  }

  abortedAmong(offsets: Ranges, log: FindingLog): Ranges {
    if (intersection(offsets, rangeOf(0, this.abortedFrom)).length > 0)
      log.gaps.add('a read_uncommitted group read transactions that are too old to be checked');
    return intersection(offsets, this.aborted);
  }

  /** Returns those of `offsets` that a consumer must read: markers and aborted records are no loss. */
  recordsAmong(offsets: Ranges, log: FindingLog): Ranges {
    if (intersection(offsets, rangeOf(this.watchedFrom, this.recordsFrom)).length > 0)
      log.gaps.add('an offset reset skipped transactions that are too old to be checked');
    // The content of older offsets is unknown. A single one may well be a transaction marker.
    const older = intersection(offsets, rangeOf(0, this.watchedFrom));
    return union(sizeOf(older) > 1 ? older : [], intersection(offsets, this.records));
  }
}

export class PartitionHistories {
  private readonly log: FindingLog;
  private readonly byKey: RecentItems<PartitionHistory> = new RecentItems(PARTITIONS_MAX);

  constructor(log: FindingLog) {
    this.log = log;
  }

  of(name: PartitionName): PartitionHistory {
    const key = partitionKey(name);
    const known = this.byKey.find(key);
    if (known !== undefined) {
      // The first request may have reached a broker that did not know the topic's id yet.
      if (name.topicId !== '') known.name = name;
      return known;
    }
    const history = new PartitionHistory(name);
    if (this.byKey.put(key, history) !== undefined)
      this.log.gaps.add(
        `only the last ${PARTITIONS_MAX} partitions were checked for skipped and aborted records`,
      );
    return history;
  }
}
