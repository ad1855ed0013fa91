/**
 * Tells a `read_uncommitted` reader which of its records are aborted. A broker lists aborted transactions only in the
 * response to a `read_committed` fetch, so transactional batches are fetched a second time. Other batches cost nothing.
 */
import type { Client } from '../client.ts';
import { topicPartitionKey } from '../partition-offsets.ts';
import type { FetchedBatch } from './fetched-batch.ts';
import { scanBatches } from './scan-batches.ts';
import { TransactionMarkers } from './transaction-markers.ts';

export class TransactionLabeller {
  private readonly client: Client;
  /** The markers behind an open transaction, by topic id and partition. Each poll would otherwise read them again. */
  private readonly markers: Map<string, TransactionMarkers> = new Map();

  constructor(client: Client) {
    this.client = client;
  }

  /** Sets `transaction` in the batches. If it throws, those that it has not reached are `undecided`. */
  async label(batches: readonly FetchedBatch[]): Promise<void> {
    const transactional = batches.filter((it) => it.isTransactional);
    if (transactional.length === 0) return;
    await this.labelStable(transactional);
    const byPartition = new Map<string, FetchedBatch[]>();
    for (const batch of transactional) {
      const key = `${batch.topicId} ${topicPartitionKey(batch)}`;
      if (!byPartition.has(key)) byPartition.set(key, []);
      if (batch.transaction === 'undecided') byPartition.get(key)!.push(batch);
    }
    for (const [key, unstable] of byPartition) {
      if (unstable.length === 0) this.markers.delete(key);
      else await this.labelUnstable(key, unstable);
    }
  }

  private async labelStable(batches: readonly FetchedBatch[]): Promise<void> {
    const idOf = (it: FetchedBatch): string => `${topicPartitionKey(it)} ${it.nextOffset}`;
    const byId = new Map(batches.map((it) => [idOf(it), it]));
    for (const batch of batches) batch.transaction = 'undecided';
    const ranges = batches.map(({ topic, partition, firstOffset, nextOffset }) => {
      return { topic, partition, start: firstOffset, end: nextOffset };
    });
    for await (const decided of scanBatches(this.client, ranges, true)) {
      const batch = byId.get(idOf(decided));
      if (batch !== undefined) batch.transaction = decided.transaction;
    }
  }

  private async labelUnstable(key: string, batches: readonly FetchedBatch[]): Promise<void> {
    const { topic, partition, firstOffset: start } = batches[0]!;
    if (this.markers.get(key)?.isAhead(start) ?? true) {
      const range = { topic, partition, start, end: Infinity };
      this.markers.set(key, new TransactionMarkers(this.client, range));
    }
    const markers = this.markers.get(key)!;
    await markers.extendBack(start);
    await markers.read(batches);
    for (const batch of batches) batch.transaction = markers.labelOf(batch);
  }
}
