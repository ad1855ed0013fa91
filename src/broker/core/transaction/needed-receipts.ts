/**
 * Finds the records of `__transaction_state` that compaction must keep for their receipts.
 *
 * Below transaction version 2, consecutive transactions share a producer epoch. Without the receipt, a leader would take a
 * transaction whose marker is lost for the producer's next one, and silently give it that outcome. The records of other
 * producers are not needed, because their epoch shows that the transaction has ended.
 */
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { GENERATION_SIZE, partitionKey } from './marker-receipts.ts';
import type { TransactionRecord } from './transaction-hard.ts';
import { decodeTransactionRecord } from './transaction-record-codec.ts';

type Completion = { readonly offset: number; readonly producerEpoch: number };

type Producer = {
  readonly producerId: number;
  producerEpoch: number;
  /** The latest record with a receipt, by partition. */
  readonly completions: Map<string, Completion>;
};

export class NeededReceipts {
  private readonly producerById: Map<string, Producer> = new Map();

  /** Takes the log's next record. */
  add(offset: number, key: Buffer, bytes: Buffer | null): void {
    const record = tryDecode(key, bytes);
    if (record === undefined) return;
    const { transactionalId, value, receipts = [] } = record;
    if (value?.producerId !== this.producerById.get(transactionalId)?.producerId)
      this.producerById.delete(transactionalId);
    if (value === null) return;
    const { producerId, producerEpoch, clientTransactionVersion } = value;
    const known = this.producerById.get(transactionalId);
    if (known !== undefined) known.producerEpoch = producerEpoch;
    if (receipts.length === 0 || clientTransactionVersion >= TransactionVersion.EPOCH_BUMP) return;
    const producer = known ?? { producerId, producerEpoch, completions: new Map() };
    this.producerById.set(transactionalId, producer);
    for (const it of receipts)
      producer.completions.set(partitionKey(it), { offset, producerEpoch });
  }

  /** Returns the last completion of each transactional id, and as many earlier ones as a coordinator is sure to remember. */
  offsets(): Set<number> {
    const offsets: number[] = [];
    const lastOffsets: number[] = [];
    for (const { producerEpoch: latestEpoch, completions } of this.producerById.values()) {
      let lastOffset = -1;
      for (const { offset, producerEpoch } of completions.values()) {
        // A leader takes an abort in the next epoch for the fencing of its open transaction.
        if (latestEpoch > producerEpoch + 1) continue;
        offsets.push(offset);
        lastOffset = Math.max(lastOffset, offset);
      }
      if (lastOffset >= 0) lastOffsets.push(lastOffset);
    }
    return new Set([...lastOffsets, ...offsets.sort((a, b) => a - b).slice(-GENERATION_SIZE)]);
  }
}

/** The coordinator reports a malformed record. Compaction treats it like any other. */
function tryDecode(key: Buffer, value: Buffer | null): TransactionRecord | undefined {
  try {
    return decodeTransactionRecord(key, value);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
