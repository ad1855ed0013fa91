/**
 * Counts the records and bytes that each client produces to each topic. Counting runs only for a minute after each call
 * of `readTotals`, so it costs nothing while the results are not being polled.
 */
import { compressionType } from '../../protocol/records/record-batch.ts';
import type { RequestContext } from '../connections/request-context.ts';

export type ProducedTotals = {
  readonly clientId: string;
  readonly host: string;
  readonly topic: string;
  records: number;
  sizeBytes: number;
  /** The compression types of the batches, as the client sent them. */
  readonly codecs: Set<number>;
};

/** How long counting continues after the last call to `readTotals`. */
const WATCHED_MS = 60_000;
/** The maximum number of (client, topic) entries. It bounds the memory when clients keep using new client ids. */
const ENTRIES_MAX = 10_000;

export class ProduceCounters {
  isOn: boolean;
  private untilMs: number;
  private readonly byKey: Map<string, ProducedTotals>;

  constructor() {
    this.isOn = false;
    this.untilMs = -Infinity;
    this.byKey = new Map();
  }

  /**
   * Starts or extends counting, and returns the totals per client and topic since it started. The call that starts
   * counting returns no entries.
   */
  readTotals(nowMs: number): IterableIterator<ProducedTotals> {
    if (nowMs > this.untilMs) this.byKey.clear();
    this.isOn = true;
    this.untilMs = nowMs + WATCHED_MS;
    return this.byKey.values();
  }

  /** Counts a batch as the client sent it, with its number of new `records`. Call it only while `isOn`. */
  note(
    { clientId, requester }: RequestContext,
    topic: string,
    batch: Buffer,
    records: number,
    nowMs: number,
  ): void {
    if (nowMs > this.untilMs) {
      this.isOn = false;
      this.byKey.clear();
      return;
    }
    const { host } = requester;
    const key = JSON.stringify([clientId, host, topic]);
    let written = this.byKey.get(key);
    if (written === undefined) {
      if (this.byKey.size >= ENTRIES_MAX) return;
      written = {
        clientId: clientId ?? '',
        host,
        topic,
        records: 0,
        sizeBytes: 0,
        codecs: new Set(),
      };
      this.byKey.set(key, written);
    }
    written.records += records;
    written.sizeBytes += batch.length;
    written.codecs.add(compressionType(batch, 0));
  }
}
