/**
 * Debezium's source offsets, which either implementation can resume from.
 *
 * PostgreSQL sends whole transactions in the order of their commits, so the LSNs of changes are ordered only within a
 * transaction. A position is therefore the end of the last complete transaction (`lsn_commit`), and in the next one
 * (`txId`) the LSN of a change (`lsn_proc`). The rows of one COPY can share an LSN: `lsn_events_processed` counts them.
 * Odradek adds `system_id`, `server_start` and `tables`, with which it notices that the database has changed meanwhile.
 */
import { ConnectError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';

export type StreamPosition = {
  readonly commitLsn: bigint | null;
  readonly txId: bigint | null;
  readonly lsn: bigint;
  readonly countAtLsn: number;
  readonly messageType: string;
  readonly timeMicros: bigint;
};

export type SnapshotPoint = Pick<StreamPosition, 'lsn' | 'txId' | 'timeMicros'>;

const INTEGER_KEYS = ['lsn', 'lsn_proc', 'lsn_commit', 'lsn_events_processed', 'txId', 'ts_usec'];

export function snapshotOffset({ lsn, txId, timeMicros }: SnapshotPoint, isLast: boolean): Flat {
  return {
    last_snapshot_record: isLast,
    lsn,
    txId,
    ts_usec: timeMicros,
    snapshot: 'INITIAL',
    snapshot_completed: isLast,
  };
}

export function streamOffset(
  { commitLsn, txId, lsn, countAtLsn, messageType, timeMicros }: StreamPosition,
  entries: Flat,
): Flat {
  const offset: Record<string, Flat[string]> = {
    lsn_proc: lsn,
    lsn_events_processed: countAtLsn,
    messageType,
  };
  if (commitLsn !== null) offset['lsn_commit'] = commitLsn;
  offset['lsn'] = lsn;
  if (txId !== null) offset['txId'] = txId;
  offset['ts_usec'] = timeMicros;
  return Object.assign(offset, entries);
}

/** Throws unless the offset is one that Debezium could have written. */
export function checkOffset(offset: Flat): void {
  if (offset['lsn'] == null) throw new ConnectError('The offset must contain the key lsn');
  for (const key of INTEGER_KEYS) {
    const value = offset[key] ?? 0;
    if ((typeof value !== 'bigint' && !Number.isInteger(value)) || Number(value) < 0) {
      throw new ConnectError(`The offset's ${key} must be a non-negative integer`);
    }
  }
}

export function isSnapshotIncomplete(offset: Flat): boolean {
  // Releases before Debezium 3.0 wrote only `last_snapshot_record`.
  const isComplete =
    offset['snapshot_completed'] === true || offset['last_snapshot_record'] === true;
  return Boolean(offset['snapshot']) && !isComplete;
}

/** Returns the LSN up to which the slot may discard the log once this offset is stored. */
export function commitLsnOf(offset: Flat): bigint | null {
  if (offset['lsn_commit'] != null) return BigInt(offset['lsn_commit']);
  // An offset with nothing but an LSN was written by an operator, to skip ahead.
  return offset['txId'] == null && offset['lsn_proc'] == null && !offset['snapshot']
    ? BigInt(offset['lsn']!)
    : null;
}

/**
 * Returns whether the slot has discarded changes that follow the offset. The connector never advances a slot that far,
 * so the slot was created after the offset was stored, or another client advanced it.
 */
export function isSlotAhead(slotLsn: bigint, offset: Flat): boolean {
  // Without a commit LSN, the offset is in a snapshot or in the transaction after it.
  return slotLsn > (commitLsnOf(offset) ?? BigInt(offset['lsn']!));
}

/** Returns whether the server will send the offset's transaction again. */
export function isWithinTransaction(offset: Flat): boolean {
  return offset['lsn_proc'] != null && offset['txId'] != null && offset['messageType'] !== 'COMMIT';
}

/** Returns whether the event at `position` was emitted before `offset`, which is within a transaction, was stored. */
export function wasEmitted(position: StreamPosition, offset: Flat): boolean {
  // The stream has only the lower 32 bits of a transaction ID.
  const txId = BigInt.asUintN(32, BigInt(offset['txId']!));
  if (position.txId !== txId || position.messageType === 'COMMIT') return false;
  const lsn = BigInt(offset['lsn_proc']!);
  if (position.messageType === 'BEGIN') return true;
  if (offset['messageType'] === 'BEGIN') return false;
  return (
    position.lsn < lsn ||
    (position.lsn === lsn && position.countAtLsn <= Number(offset['lsn_events_processed'] ?? 1))
  );
}

export function parseLsn(text: string): bigint {
  const [high, low] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

export function formatLsn(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffff_ffffn).toString(16)}`.toUpperCase();
}
