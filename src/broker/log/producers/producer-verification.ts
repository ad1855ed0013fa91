/**
 * A partition's state for a transactional producer from the arrival of its first batch until a batch is appended
 * (Kafka's VerificationStateEntry, KIP-890). Meanwhile the broker asks the transaction coordinator whether the
 * partition is part of the transaction.
 *
 * The transaction's first batch or its marker removes this entry. An append that no longer finds the same entry after
 * the coordinator's response is too late and is rejected, because it would start a hanging transaction.
 */
export class ProducerVerification {
  readonly startedAtMs: number;
  /** Whether the producer epoch is bumped for every transaction (transaction version 2). */
  readonly hasEpochPerTransaction: boolean;
  producerEpoch: number;
  /** Lowest base sequence seen. Batches with higher sequences are rejected until that batch is appended. */
  lowestSequence: number;

  constructor(
    startedAtMs: number,
    hasEpochPerTransaction: boolean,
    producerEpoch: number,
    baseSequence: number,
  ) {
    this.startedAtMs = startedAtMs;
    this.hasEpochPerTransaction = hasEpochPerTransaction;
    this.producerEpoch = producerEpoch;
    this.lowestSequence = baseSequence;
  }

  seeBatch(producerEpoch: number, baseSequence: number): void {
    const isNewEpoch = producerEpoch > this.producerEpoch;
    const isLower = producerEpoch === this.producerEpoch && baseSequence < this.lowestSequence;
    if (!isNewEpoch && !isLower) return;
    this.producerEpoch = producerEpoch;
    this.lowestSequence = baseSequence;
  }

  /**
   * Whether a transaction marker with this epoch ends the verification. A marker with a lower epoch belongs to an earlier
   * transaction and does not end it. With transaction version 2, so does a marker with the verification's own epoch.
   */
  endsWithMarker(markerEpoch: number): boolean {
    if (markerEpoch < this.producerEpoch) return false;
    return !this.hasEpochPerTransaction || markerEpoch !== this.producerEpoch;
  }
}
