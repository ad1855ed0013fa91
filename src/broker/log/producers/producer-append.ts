/**
 * Validates the batches of one append against the producer state (Kafka's ProducerAppendInfo and
 * UnifiedLog.analyzeAndValidateProducerState) and holds the pending updates until the append is done. Validation
 * changes no state, so a rejected append has no effect.
 *
 * The broker reuses one instance: call `begin`, then `check` for each batch, then `commit` if the append succeeded.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import {
  baseSequence,
  hasProducerId,
  isControlBatch,
  isTransactional,
  lastOffsetDelta,
  lastSequence,
  maxTimestamp,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
  PRODUCER_EPOCH_MAX,
  producerEpoch,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import { readEndTxnMarker } from './end-txn-marker.ts';
import { type BatchMetadata, ProducerEntry } from './producer-entry.ts';
import type { CompletedTransaction, ProducerState, TransactionState } from './producer-state.ts';
import type { ProducerVerification } from './producer-verification.ts';

/**
 * The source of an append, which selects the checks. `client`: all checks. `coordinator`: epochs only, because group
 * and transaction records have no sequences. `replication` (also used for recovery): the leader has already validated
 * the batch.
 */
export type AppendOrigin = 'client' | 'coordinator' | 'replication';

type PendingEntry = {
  readonly entry: ProducerEntry;
  /** The producer's entry before this append, or undefined if the producer is unknown. */
  readonly current: ProducerEntry | undefined;
  endsVerification: boolean;
};

export class ProducerAppend {
  /** Metadata of the original batch if `check` found that the append is a duplicate, otherwise null. */
  duplicate: BatchMetadata | null = null;
  readonly completed: CompletedTransaction[] = [];
  private state: ProducerState | null = null;
  private origin: AppendOrigin;
  private transactionVersion = 0;
  private readonly pending: PendingEntry[] = [];
  /** The transactions that this append starts, in offset order. A follower's append can start several for one producer. */
  private readonly started: TransactionState[] = [];

  constructor() {
    this.origin = 'client';
  }

  begin(state: ProducerState, origin: AppendOrigin, transactionVersion: number): void {
    this.duplicate = null;
    this.completed.length = 0;
    this.state = state;
    this.origin = origin;
    this.transactionVersion = transactionVersion;
    this.pending.length = 0;
    this.started.length = 0;
  }

  /** Validates one batch. `firstOffset` is the base offset that the batch has or will be assigned. */
  check(buffer: Buffer, position: number, firstOffset: number): ErrorCode {
    if (!hasProducerId(buffer, position)) return ErrorCode.NONE;
    const id = producerId(buffer, position);
    if (this.origin === 'client') {
      const known = this.state!.find(id);
      const duplicate = known?.findDuplicate(
        producerEpoch(buffer, position),
        baseSequence(buffer, position),
        lastSequence(buffer, position),
      );
      if (duplicate) {
        this.duplicate = duplicate;
        return ErrorCode.NONE;
      }
    }
    const pending = this.pendingFor(id);
    if (isControlBatch(buffer, position)) {
      return this.checkMarker(pending, buffer, position, firstOffset);
    }
    return this.checkData(pending, buffer, position, firstOffset);
  }

  /**
   * Applies the pending updates once the batches are in the log. The caller then indexes and completes the transactions
   * in `completed`.
   */
  commit(): void {
    for (const pending of this.pending) {
      this.state!.update(pending.entry);
      if (pending.endsVerification) this.state!.endVerification(pending.entry.producerId);
    }
    for (const transaction of this.started) this.state!.startTransaction(transaction);
    this.pending.length = 0;
    this.started.length = 0;
  }

  private pendingFor(id: number): PendingEntry {
    for (const pending of this.pending) {
      if (pending.entry.producerId === id) return pending;
    }
    const current = this.state!.find(id);
    const entry = current === undefined ? new ProducerEntry(id) : current.copyWithoutBatches();
    const pending = { entry, current, endsVerification: false };
    this.pending.push(pending);
    return pending;
  }

  private checkData(
    pending: PendingEntry,
    buffer: Buffer,
    position: number,
    firstOffset: number,
  ): ErrorCode {
    const entry = pending.entry;
    const batchEpoch = producerEpoch(buffer, position);
    if (batchEpoch < entry.producerEpoch && this.origin !== 'replication') {
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    }
    if (this.origin === 'client') {
      const first = baseSequence(buffer, position);
      const verification = this.state!.findVerification(entry.producerId);
      if (verification !== undefined && !isFirstInTransaction(pending, verification, first)) {
        return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
      }
      const errorCode = checkSequence(pending, batchEpoch, first);
      if (errorCode !== ErrorCode.NONE) return errorCode;
    }
    const transactional = isTransactional(buffer, position);
    if (entry.currentTxnFirstOffset >= 0 && !transactional) return ErrorCode.INVALID_TXN_STATE;
    const offsetDelta = lastOffsetDelta(buffer, position);
    entry.addBatch(batchEpoch, {
      lastSequence: lastSequence(buffer, position),
      lastOffset: firstOffset + offsetDelta,
      offsetDelta,
      timestamp: maxTimestamp(buffer, position),
    });
    if (transactional) pending.endsVerification = true;
    if (transactional && entry.currentTxnFirstOffset < 0) {
      entry.currentTxnFirstOffset = firstOffset;
      this.started.push({ producerId: entry.producerId, firstOffset, lastOffset: -1 });
    }
    return ErrorCode.NONE;
  }

  private checkMarker(
    pending: PendingEntry,
    buffer: Buffer,
    position: number,
    offset: number,
  ): ErrorCode {
    const marker = readEndTxnMarker(buffer, position);
    if (marker === null) return ErrorCode.NONE;
    const entry = pending.entry;
    const markerEpoch = producerEpoch(buffer, position);
    if (this.origin !== 'replication') {
      if (this.isMarkerFenced(entry, markerEpoch)) return ErrorCode.INVALID_PRODUCER_EPOCH;
      if (entry.coordinatorEpoch > marker.coordinatorEpoch) {
        return ErrorCode.TRANSACTION_COORDINATOR_FENCED;
      }
    }
    if (entry.currentTxnFirstOffset >= 0) {
      this.completed.push({
        producerId: entry.producerId,
        firstOffset: entry.currentTxnFirstOffset,
        lastOffset: offset,
        isAborted: marker.isAbort,
      });
    }
    const verification = this.state!.findVerification(entry.producerId);
    pending.endsVerification = verification?.endsWithMarker(markerEpoch) ?? false;
    entry.endTransaction(markerEpoch, marker.coordinatorEpoch, marker.timestamp);
    return ErrorCode.NONE;
  }

  /**
   * Whether a marker's producer epoch is stale. From transaction version 2 on, the coordinator bumps the epoch before
   * each marker (KIP-890), so an equal epoch means a late marker. There are two exceptions. With no open transaction it
   * is a harmless retry (KAFKA-19999). The maximum epoch cannot be bumped, and a transaction that began with it must
   * still end.
   */
  private isMarkerFenced(entry: ProducerEntry, markerEpoch: number): boolean {
    if (this.transactionVersion < TransactionVersion.EPOCH_BUMP)
      return markerEpoch < entry.producerEpoch;
    if (markerEpoch > entry.producerEpoch) return false;
    const isOpen = entry.currentTxnFirstOffset >= 0;
    return markerEpoch < entry.producerEpoch || (isOpen && markerEpoch < PRODUCER_EPOCH_MAX);
  }
}

/**
 * Returns whether a batch may be the first one of a transaction that is being verified with the coordinator (KIP-890).
 * Returns false if a batch with a lower sequence is also waiting, because the two would be stored out of order. With
 * transaction version 2, it also returns false if the producer has no batches here and the sequence is not 0.
 */
function isFirstInTransaction(
  { current }: PendingEntry,
  { hasEpochPerTransaction, lowestSequence }: ProducerVerification,
  first: number,
): boolean {
  const isUnknown = current === undefined || current.isEmpty;
  if (hasEpochPerTransaction && isUnknown && first !== 0) return false;
  return first <= lowestSequence;
}

function checkSequence(pending: PendingEntry, batchEpoch: number, first: number): ErrorCode {
  const { entry, current } = pending;
  if (batchEpoch !== entry.producerEpoch) {
    const isNew = entry.producerEpoch === NO_PRODUCER_EPOCH;
    return first === 0 || isNew ? ErrorCode.NONE : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
  }
  // Accept any sequence from an unknown producer, because retention may have deleted all of its records.
  if (current === undefined || current.producerEpoch === NO_PRODUCER_EPOCH) return ErrorCode.NONE;
  let last = NO_SEQUENCE;
  if (!entry.isEmpty) last = entry.lastSequence;
  else if (batchEpoch === current.producerEpoch) last = current.lastSequence;
  const inSequence = first === last + 1 || (first === 0 && last === 0x7fff_ffff);
  return inSequence ? ErrorCode.NONE : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
}
