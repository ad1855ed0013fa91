/**
 * The leader epoch of the last record that a share group has reached. A later leader compares it with its log to detect a
 * truncation, as a consumer does with a committed offset's epoch (KIP-320).
 *
 * The `leaderEpoch` of the share state cannot serve: a read overwrites it, an offset reset sets it to 0, and it stays behind
 * if the epoch rises under the same leader.
 *
 * The value is the `extension` of the state records, and of state writes and read responses for a single partition. Apache
 * Kafka omits it, so a write or a record without it clears it.
 */
export type ReachedEpoch = { readonly leaderEpoch: number; readonly startOffset: number };

export type WithReachedEpoch = { readonly reachedEpoch?: ReachedEpoch | undefined };

export type Extensible = { readonly extension?: Buffer };

/** An int32 and an int64. A later release may append fields. */
const SIZE_BYTES = 12;

export function encodeReachedEpoch({ reachedEpoch }: WithReachedEpoch): Extensible {
  if (reachedEpoch === undefined) return {};
  const extension = Buffer.allocUnsafe(SIZE_BYTES);
  extension.writeInt32BE(reachedEpoch.leaderEpoch);
  extension.writeBigInt64BE(BigInt(reachedEpoch.startOffset), 4);
  return { extension };
}

export function decodeReachedEpoch({ extension }: Extensible): WithReachedEpoch {
  if (extension === undefined || extension.length < SIZE_BYTES) return {};
  const startOffset = Number(extension.readBigInt64BE(4));
  if (!Number.isSafeInteger(startOffset)) return {};
  return { reachedEpoch: { leaderEpoch: extension.readInt32BE(), startOffset } };
}

/** Returns the epoch to store for a write, which may be a retry that arrives after a newer one. */
export function laterEpoch(
  known: ReachedEpoch | undefined,
  written: ReachedEpoch | undefined,
): ReachedEpoch | undefined {
  return known && written && known.leaderEpoch > written.leaderEpoch ? known : written;
}
