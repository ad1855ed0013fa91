/**
 * The interface that `shard-host.ts` needs to run a coordinator's core (CoordinatorShard in Apache Kafka). A new kind
 * of coordinator implements it on top of its core, as `transactions/transaction-shard.ts` does.
 */

import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type { EncodedRecord, Outbox } from '../../core/outbox.ts';
import type { RecordReader, ShardProducer } from './shard-batches.ts';

export type ShardOutbox<Rec, Continuation> = Outbox<Rec> & {
  /** The steps that the core runs once the records of the same decision are committed. */
  readonly continuations: Continuation[];
};

/** A coordinator's state machine (core), bound to the state of one partition of its internal topic (shard). */
export interface ShardCore<Command, Rec, Continuation> extends RecordReader {
  /**
   * Handles a command, and adds the resulting records and responses to `out`. It may change only soft state, which is
   * not stored in the log. The host then appends the records and, if that succeeds, passes them to `replay`.
   */
  decide(
    command: Command,
    nowMs: number,
    wallMs: number,
    out: ShardOutbox<Rec, Continuation>,
  ): void;
  /** Runs a continuation: a step that `decide` deferred until its records were committed. */
  committed(
    continuation: Continuation,
    nowMs: number,
    wallMs: number,
    out: ShardOutbox<Rec, Continuation>,
  ): void;
  /**
   * Handles a deferred step (continuation) whose records could not be appended, or whose commit timed out. It is called
   * instead of `committed`. If a core omits this method, continuations wait for the commit without a timeout.
   */
  refused?(
    continuation: Continuation,
    errorCode: ErrorCode,
    nowMs: number,
    wallMs: number,
    out: ShardOutbox<Rec, Continuation>,
  ): void;
  /**
   * Handles the failure to append the records that an expired timer produced. The core must not make that timer due
   * again immediately.
   */
  timerRefused?(errorCode: ErrorCode, nowMs: number): void;
  /**
   * Reverts the in-memory (soft state) changes that `decide` made, after its records could not be appended. Returns
   * true if the changes cannot be reverted, so that the shard must reload its log.
   */
  revertSoftState?(records: readonly Rec[], nowMs: number): boolean;
  /**
   * Returns how long a response may wait for `records` to commit. If `records` is empty, the timeout applies to the
   * wait for earlier records.
   */
  writeTimeoutMs(records: readonly Rec[]): number;
  /**
   * Applies a newly appended record to the hard state, which is the state that the log stores. Only this method and the
   * `RecordReader` methods `load` and `loadMarker` change the hard state.
   */
  replay(record: Rec, recordOffset: number): void;
  /**
   * Returns when the `deadline` command is next due. Each such command fires one timer, so that timers fail
   * independently.
   */
  nextDeadlineMs(): number;
  encode(record: Rec): EncodedRecord;
  /**
   * Returns the producer whose transaction contains the record, or null if the record is not transactional. A core
   * without transactional records omits this method.
   */
  producerOf?(record: Rec): ShardProducer | null;
  /** The first command that the core receives, when the whole log has been loaded. */
  readonly activated: Command;
  /** The command that the core receives when `nextDeadlineMs` is reached. */
  readonly deadline: Command;
  /** Builds the error response to a command. */
  errorResponse(command: Command, errorCode: ErrorCode): object;
  /**
   * Returns whether a command is read-only. Apache Kafka's coordinators serve such commands even while commits are
   * stalled.
   */
  isReadOnly?(command: Command): boolean;
}
