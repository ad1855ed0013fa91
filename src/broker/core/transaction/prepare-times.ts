/**
 * Below transaction version 2, a marker's timestamp is the time of its PrepareCommit or PrepareAbort record. That identifies
 * a repeated marker without comparing two clocks. A tagged field of WriteTxnMarkers carries one time for each marker.
 *
 * These times rise within a producer epoch, even if the clock is set back or two transactions end in one millisecond.
 * Otherwise a leader could take a new commit for a repeated one, and abort it.
 */
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import { type TransactionMetadata, TransactionStatus } from './transaction-hard.ts';

const TIME_BYTES = 8;
/** Keeps a coordinator's wrong clock from blocking retention. It is the default of `message.timestamp.after.max.ms`. */
const AHEAD_MS_MAX = 3_600_000;

/** Returns the update time of the state that follows `before`. */
export function nextUpdateMs(
  before: TransactionMetadata,
  clientTransactionVersion: number,
  wallMs: number,
): number {
  if (clientTransactionVersion >= TransactionVersion.EPOCH_BUMP) return wallMs;
  const { status, lastUpdateTimestampMs } = before;
  const hasEnded =
    status === TransactionStatus.COMPLETE_COMMIT || status === TransactionStatus.COMPLETE_ABORT;
  return Math.max(wallMs, lastUpdateTimestampMs + (hasEnded ? 1 : 0));
}

export function markerTimestamp(preparedAtMs: number | undefined, wallMs: number): number {
  return Math.min(preparedAtMs ?? wallMs, wallMs + AHEAD_MS_MAX);
}

export function encodePrepareTimes(times: readonly (number | undefined)[]): Buffer {
  const bytes = Buffer.alloc(times.length * TIME_BYTES);
  for (const [index, time] of times.entries()) bytes.writeDoubleBE(time ?? -1, index * TIME_BYTES);
  return bytes;
}

export function decodePrepareTime(bytes: Buffer | undefined, index: number): number | undefined {
  if (bytes === undefined || bytes.length < (index + 1) * TIME_BYTES) return undefined;
  const time = bytes.readDoubleBE(index * TIME_BYTES);
  return Number.isSafeInteger(time) && time >= 0 ? time : undefined;
}
