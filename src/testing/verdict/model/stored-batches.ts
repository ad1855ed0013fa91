/**
 * Copies of the recent batches of idempotent producers, with which a duplicate is compared. The copies share slabs that
 * are reused, because new memory for every batch causes page faults and full garbage collections.
 */
import {
  baseSequence,
  batchSizeBytes,
  producerEpoch,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import { partitionKey } from './partition-history.ts';
import type { Append, SentBatch } from './sent-batch.ts';

/** A batch is kept until this much has been stored after it. */
export const STORED_BYTES_MAX: number = 16 * 1024 * 1024;
const SLAB_BYTES = 1024 * 1024;
/** An estimate of the memory that a batch needs besides its bytes. */
const ENTRY_BYTES = 200;

type Slab = {
  readonly bytes: Buffer;
  readonly positionByKey: Map<string, number>;
  end: number;
};

export class StoredBatches {
  /** The slabs, newest first. */
  private readonly slabs: Slab[] = [];

  /** Keeps a valid batch that the log has stored. */
  add(batch: SentBatch, append: Append): void {
    const sizeBytes = batchSizeBytes(batch.bytes, 0);
    const slab = this.slabWithRoom(sizeBytes);
    slab.positionByKey.set(keyOf(batch, append), slab.end);
    slab.end += batch.bytes.copy(slab.bytes, slab.end, 0, sizeBytes);
  }

  /** Returns the batch that the broker has taken `duplicate` for, if it is still kept. It is valid until the next `add`. */
  find(duplicate: SentBatch, append: Append): Buffer | undefined {
    const key = keyOf(duplicate, append);
    for (const { bytes, positionByKey } of this.slabs) {
      const at = positionByKey.get(key);
      if (at !== undefined) return bytes.subarray(at, at + batchSizeBytes(bytes, at));
    }
    return undefined;
  }

  private slabWithRoom(sizeBytes: number): Slab {
    const { slabs } = this;
    const [newest] = slabs;
    if (newest !== undefined && weightOf(newest) + sizeBytes <= SLAB_BYTES) return newest;
    let free: Buffer | undefined;
    let weight = slabs.reduce((sum, slab) => sum + weightOf(slab), 0);
    while (slabs.length > 1 && weight - weightOf(slabs.at(-1)!) >= STORED_BYTES_MAX) {
      const oldest = slabs.pop()!;
      weight -= weightOf(oldest);
      free = oldest.bytes;
    }
    const capacityBytes = Math.max(SLAB_BYTES, sizeBytes);
    const bytes = free?.length === capacityBytes ? free : Buffer.allocUnsafeSlow(capacityBytes);
    const slab = { bytes, positionByKey: new Map(), end: 0 };
    slabs.unshift(slab);
    return slab;
  }
}

function weightOf({ end, positionByKey }: Slab): number {
  return end + positionByKey.size * ENTRY_BYTES;
}

/** The offset alone is not enough: a former leader may have stored another producer's batch there. */
function keyOf({ name, bytes }: SentBatch, { firstOffset }: Append): string {
  const producer = `${producerId(bytes, 0)} ${producerEpoch(bytes, 0)} ${baseSequence(bytes, 0)}`;
  return `${partitionKey(name)} ${firstOffset} ${producer}`;
}
