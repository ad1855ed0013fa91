/**
 * Finds the outcomes of transactions from their markers. A broker lists aborted transactions only below the last stable
 * offset, so this is the only way to learn of those that have ended behind an open one.
 */
import { partitionPoint } from '../../base/collections/binary-search.ts';
import {
  ControlRecordType,
  decodeControlRecordKey,
} from '../../protocol/records/control-record.ts';
import type { Client } from '../client.ts';
import type { Range } from '../partition-offsets.ts';
import type { FetchedBatch, TransactionLabel } from './fetched-batch.ts';
import { scanBatches } from './scan-batches.ts';

type Marker = { readonly offset: number; readonly label: TransactionLabel | undefined };

/** The markers of one partition in a range of offsets, which is read as far as necessary, and only once. */
export class TransactionMarkers {
  private readonly client: Client;
  private range: Range;
  private readonly byProducer: Map<number, Marker[]> = new Map();
  private nextOffset: number;

  constructor(client: Client, range: Range) {
    this.client = client;
    this.range = range;
    this.nextOffset = range.start;
  }

  /** Whether the offset lies behind a part of the range that has not been read. */
  isAhead(offset: number): boolean {
    return offset > this.nextOffset;
  }

  /** Moves the start of the range back to `start`, unless it is there already, and reads the new part. */
  async extendBack(start: number): Promise<void> {
    if (start >= this.range.start) return;
    const added = new TransactionMarkers(this.client, {
      ...this.range,
      start,
      end: this.range.start,
    });
    await added.read();
    for (const [producerId, markers] of added.byProducer)
      this.byProducer.set(producerId, markers.concat(this.byProducer.get(producerId) ?? []));
    this.range = { ...this.range, start };
  }

  /** Reads on until each of the batches has a marker. Without batches, it reads the whole range. */
  async read(batches?: readonly FetchedBatch[]): Promise<void> {
    const open = batches?.filter((it) => this.labelOf(it) === 'undecided');
    const lastOffsets = new Map(open?.map((it) => [it.producerId, it.firstOffset]));
    if (open?.length === 0) return;
    const rest = { ...this.range, start: this.nextOffset };
    for await (const batch of scanBatches(this.client, [rest], false)) {
      this.nextOffset = batch.nextOffset;
      if (!batch.isMarker) continue;
      const { producerId, firstOffset: offset } = batch;
      const markers = this.byProducer.get(producerId) ?? [];
      markers.push({ offset, label: labelIn(batch) });
      this.byProducer.set(producerId, markers);
      if (offset < (lastOffsets.get(producerId) ?? Infinity)) continue;
      lastOffsets.delete(producerId);
      if (lastOffsets.size === 0) return;
    }
  }

  /** Returns the label of a transactional batch in the range, or undefined if it is committed. */
  labelOf({ producerId, firstOffset }: FetchedBatch): TransactionLabel | undefined {
    const markers = this.byProducer.get(producerId) ?? [];
    const at = partitionPoint(0, markers.length, (it) => markers[it]!.offset < firstOffset);
    return at < markers.length ? markers[at]!.label : 'undecided';
  }
}

/** Yields the batches of a range that belong to no transaction, or to one that is committed within the range. */
export async function* committedBatches(
  client: Client,
  range: Range,
): AsyncGenerator<FetchedBatch> {
  const markers = new TransactionMarkers(client, range);
  await markers.read();
  for await (const batch of scanBatches(client, [range], false)) {
    if (batch.isMarker) continue;
    if (!batch.isTransactional || markers.labelOf(batch) === undefined) yield batch;
  }
}

function labelIn(marker: FetchedBatch): TransactionLabel | undefined {
  // Compaction can leave a control batch without its record.
  const [record] = marker.records();
  if (record === undefined) return 'undecided';
  return decodeControlRecordKey(record.key) === ControlRecordType.ABORT ? 'aborted' : undefined;
}
