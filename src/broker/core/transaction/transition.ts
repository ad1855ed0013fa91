/** Helpers that all state transitions of a transaction share. */
import { assert } from '../../../base/assert.ts';
import { NO_PRODUCER_EPOCH, PRODUCER_EPOCH_MAX } from '../../../protocol/records/record-batch.ts';
import type { MarkerReceipt } from './marker-receipts.ts';
import {
  isComplete,
  isPrepared,
  type TransactionMetadata,
  TransactionStatus,
} from './transaction-hard.ts';
import type { Decision, TransactionSoft } from './transaction-state.ts';

/** Returns true if the epoch cannot be bumped for a client. The maximum epoch is reserved for fencing. */
export function isEpochExhausted(producerEpoch: number): boolean {
  return producerEpoch >= PRODUCER_EPOCH_MAX - 1;
}

export function transition(
  d: Decision,
  transactionalId: string,
  lastProducerEpoch: number,
  value: TransactionMetadata,
  receipts: readonly MarkerReceipt[] = [],
): void {
  const before = d.hard.metadataById.get(transactionalId);
  if (before === undefined)
    assert(value.status === TransactionStatus.EMPTY, 'a new transactional id starts empty');
  else assertTransition(before, value);
  if (isComplete(value)) d.soft.futureStartsById.delete(transactionalId);
  d.out.records.push(
    receipts.length > 0 ? { transactionalId, value, receipts } : { transactionalId, value },
  );
  changeLastProducerEpoch(d, transactionalId, lastProducerEpoch);
}

/** Asserts the rules that keep a transaction atomic and its older producers fenced. They hold for any stored `before`. */
function assertTransition(before: TransactionMetadata, after: TransactionMetadata): void {
  const { ONGOING, PREPARE_COMMIT, COMPLETE_COMMIT } = TransactionStatus;
  assert(isPrepared(before) === isComplete(after), 'exactly the prepared transactions complete');
  assert(
    (before.status === PREPARE_COMMIT) === (after.status === COMPLETE_COMMIT),
    'a prepared transaction keeps its outcome',
  );
  assert(
    after.status !== PREPARE_COMMIT || before.status === ONGOING,
    'only an ongoing transaction commits',
  );
  assert(
    before.status !== ONGOING || after.status === ONGOING || isPrepared(after),
    'an ongoing transaction ends with markers',
  );
  assert(
    after.producerId !== before.producerId || after.producerEpoch >= before.producerEpoch,
    'the producer epoch must not decrease',
  );
}

/** Emits the tombstone that deletes a transactional id. */
export function emitTransactionTombstone(d: Decision, transactionalId: string): void {
  const before = d.hard.metadataById.get(transactionalId);
  assert(
    before !== undefined && before.status !== TransactionStatus.ONGOING && !isPrepared(before),
    'a transactional id expires only between transactions',
  );
  d.out.records.push({ transactionalId, value: null });
  changeLastProducerEpoch(d, transactionalId, NO_PRODUCER_EPOCH);
}

export function changeLastProducerEpoch(
  d: Decision,
  transactionalId: string,
  lastProducerEpoch: number,
): void {
  const { lastProducerEpochsBefore: before } = d.soft;
  if (!before.has(transactionalId)) {
    before.set(transactionalId, lastProducerEpochOf(d, transactionalId));
  }
  setLastProducerEpoch(d.soft, transactionalId, lastProducerEpoch);
}

export function setLastProducerEpoch(
  soft: TransactionSoft,
  transactionalId: string,
  lastProducerEpoch: number,
): void {
  if (lastProducerEpoch === NO_PRODUCER_EPOCH) soft.lastProducerEpochById.delete(transactionalId);
  else soft.lastProducerEpochById.set(transactionalId, lastProducerEpoch);
}

export function lastProducerEpochOf(d: Decision, transactionalId: string): number {
  return d.soft.lastProducerEpochById.get(transactionalId) ?? NO_PRODUCER_EPOCH;
}
