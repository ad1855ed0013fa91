/**
 * Runs a coordinator's state machine (core) on one partition of its internal topic, called a shard. For each command,
 * the core produces records and responses. The records are appended together and applied to the state immediately. The
 * responses are released when the high watermark has passed everything appended before them. A read-only request waits
 * for that at most half a second.
 *
 * A shard loads its log in slices before it serves requests, and waits at a damaged batch until it is repaired. If
 * it loses the log (a leader change, a failed append), its state is discarded and every pending request gets
 * NOT_COORDINATOR. The host tracks those tickets itself, because the tickets in the core's state are discarded with it.
 *
 * Records are appended with acks=all semantics (CoordinatorRuntime): the append is rejected below
 * `min.insync.replicas`, and the wait for the commit has a timeout. Records that time out may still commit, so they
 * stay in the core's state, as in the log.
 */

import { assert } from '../../../base/assert.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import type { CompressionType } from '../../../protocol/compression/compression.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { buildEndTxnMarkerBatch } from '../../../protocol/records/control-record.ts';
import { markerTimestamp } from '../../core/transaction/prepare-times.ts';
import type { Log, LogAppendInfo } from '../../log/log.ts';
import { DamagedBatchError, suspectOffset } from '../../log/soundness/loaded-batches.ts';
import { type BudgetShare, Cost } from '../../log/tasks/tick-budget.ts';
import type { Partition } from '../../replication/partition.ts';
import { buildBatches, readBatches, type ShardProducer } from './shard-batches.ts';
import type { ShardCore, ShardOutbox } from './shard-core.ts';
import { ShardQueue } from './shard-queue.ts';

/** The commit or abort marker that ends a transaction in each of its partitions. */
export type TransactionMarker = ShardProducer & {
  readonly isCommit: boolean;
  readonly coordinatorEpoch: number;
  /** The transaction version of the producer. It determines how producer epochs are compared (KIP-890). */
  readonly transactionVersion: number;
  readonly preparedAtMs?: number | undefined;
};

/** The services of the broker that a shard uses. */
export interface ShardPorts {
  append(
    partition: Partition,
    batches: Buffer,
    wallMs: number,
    transactionVersion?: number,
  ): LogAppendInfo;
  reply(ticket: number, response: object): void;
  readonly logger: BrokerLogger;
  /** The compression of appended batches. The default is none. */
  readonly compressionType?: CompressionType;
}

type Appended =
  | { readonly kind: 'appended' }
  /** Nothing was appended. The request gets the error, and the shard stays active. */
  | { readonly kind: 'refused'; readonly errorCode: ErrorCode }
  /** The append failed. The shard must reload its state from the log. */
  | { readonly kind: 'failed' };

const ERROR_BY_STATE = {
  loading: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  damaged: ErrorCode.COORDINATOR_NOT_AVAILABLE,
  failed: ErrorCode.NOT_COORDINATOR,
} as const;

const APPENDED: Appended = { kind: 'appended' };
const FAILED: Appended = { kind: 'failed' };

const LOAD_SLICE_BYTES = 1024 * 1024;
const DAMAGE_RETRY_MS = 200;
/**
 * The longest time that a read-only request waits for earlier records to commit. It is then served from uncommitted
 * state.
 */
const READ_ONLY_WAIT_MS = 500;
/** The maximum number of a shard's timers that fire in one tick. The remaining ones fire in later ticks. */
const TIMERS_PER_TICK_MAX = 32;
/** The cost of a timer's decision and append, without that of its records. */
const TIMER_COST = 10 * Cost.record;

export class ShardHost<
  Command extends object,
  Rec,
  Continuation,
  Core extends ShardCore<Command, Rec, Continuation> = ShardCore<Command, Rec, Continuation>,
> {
  readonly partition: Partition;
  /** The leader epoch in which this broker became the leader. `leaderEpoch` can increase while it stays the leader. */
  readonly firstLeaderEpoch: number;
  leaderEpoch: number;
  private readonly newCore: () => Core;
  private readonly ports: ShardPorts;
  private core: Core;
  private state: 'loading' | 'damaged' | 'active' | 'failed';
  /** When a `damaged` shard reads its log again. */
  private retryAtMs = 0;
  /** The offset at which loading last met damage, or -1. */
  private damagedOffset = -1;
  private loadOffset: number;
  private loadEndOffset: number;
  /** Whether loading waits for a disk read, which completes in a later tick. */
  private isReadPending: boolean;
  /** The end offset of everything that this shard has appended. */
  private requiredOffset: number;
  private readonly parked: ShardQueue<Continuation>;
  private readonly openCommands: Map<number, Command>;
  private readonly out: ShardOutbox<Rec, Continuation>;
  /**
   * The set of shards that `ShardTable` polls in each tick. A shard adds itself when its deadline may have changed, or
   * when it waits for a read or a commit.
   */
  private readonly awake: Set<ShardHost<Command, Rec, Continuation, Core>>;
  private isDeciding: boolean;
  private isAdvancing: boolean;

  constructor(
    partition: Partition,
    ports: ShardPorts,
    newCore: () => Core,
    awake: Set<ShardHost<Command, Rec, Continuation, Core>>,
  ) {
    this.awake = awake;
    this.partition = partition;
    this.firstLeaderEpoch = partition.leaderEpoch;
    this.leaderEpoch = partition.leaderEpoch;
    this.newCore = newCore;
    this.ports = ports;
    this.core = newCore();
    this.state = 'loading';
    this.loadOffset = 0;
    this.loadEndOffset = 0;
    this.isReadPending = false;
    this.requiredOffset = 0;
    this.parked = new ShardQueue();
    this.openCommands = new Map();
    this.out = { records: [], replies: [], continuations: [] };
    this.isDeciding = false;
    this.isAdvancing = false;
    this.startLoading();
  }

  get isLoading(): boolean {
    return this.state === 'loading';
  }

  get isActive(): boolean {
    return this.state === 'active';
  }

  /** The core, for inspection. Null unless the shard is loaded and active. */
  get activeCore(): Core | null {
    return this.state === 'active' ? this.core : null;
  }

  /**
   * Whether the shard is loading its log, or has responses or deferred steps that wait for a commit. Such a shard must
   * be polled in every tick.
   */
  get isWaiting(): boolean {
    return this.state === 'loading' || this.parked.size > 0;
  }

  /** The number of requests that have no response yet. */
  get openTickets(): number {
    return this.openCommands.size;
  }

  /** Visits each pending request. `isDecided` is true if its response only waits for a commit. */
  forEachOpen(visit: (ticket: number, command: Command, isDecided: boolean) => void): void {
    const decided = this.parked.tickets();
    for (const [ticket, command] of this.openCommands) visit(ticket, command, decided.has(ticket));
  }

  /** Returns when `onDeadline` is next due. */
  nextDeadlineMs(nowMs: number): number {
    if (this.state === 'active') {
      return Math.min(this.core.nextDeadlineMs(), this.parked.nextDeadlineMs());
    }
    if (this.state === 'damaged') return this.retryAtMs;
    return this.state === 'loading' && !this.isReadPending ? nowMs : Infinity;
  }

  /** Handles a request. Its ticket gets exactly one response, immediately or later. */
  submit(ticket: number, command: Command, nowMs: number, wallMs: number): void {
    if (this.state !== 'active') {
      this.ports.reply(ticket, this.core.errorResponse(command, ERROR_BY_STATE[this.state]));
      return;
    }
    assert(!this.openCommands.has(ticket), 'a ticket was submitted twice');
    this.openCommands.set(ticket, command);
    this.decide(command, nowMs, wallMs);
  }

  /** Handles a command that has no response. */
  notify(command: Command, nowMs: number, wallMs: number): void {
    if (this.state === 'active') this.decide(command, nowMs, wallMs);
  }

  onDeadline(nowMs: number, wallMs: number, share: BudgetShare): void {
    if (this.state === 'damaged') {
      this.state = 'loading';
      this.load(nowMs, wallMs);
    }
    for (let i = 0; i < TIMERS_PER_TICK_MAX && !share.isSpent; i++) {
      if (this.state !== 'active' || this.core.nextDeadlineMs() > nowMs) return;
      const offsetBefore = this.requiredOffset;
      const outcome = this.decide(this.core.deadline, nowMs, wallMs);
      share.spend(TIMER_COST + (this.requiredOffset - offsetBefore) * Cost.record);
      if (outcome.kind === 'refused') this.core.timerRefused?.(outcome.errorCode, nowMs);
    }
  }

  /**
   * Releases the responses and deferred steps whose records are committed, and expires those that have timed out.
   * Returns whether it released, expired or failed anything.
   */
  advance(nowMs: number, wallMs: number): boolean {
    if (this.state !== 'active' || this.parked.size === 0) return false;
    const { log } = this.partition;
    if (log === null || log.isOffline) {
      this.fail('the log is offline');
      return true;
    }
    this.isAdvancing = true;
    let hasMoved = this.release(log, nowMs, wallMs);
    if (this.parked.nextDeadlineMs() <= nowMs && this.expire(nowMs, wallMs)) hasMoved = true;
    this.isAdvancing = false;
    return hasMoved;
  }

  private release(log: Log, nowMs: number, wallMs: number): boolean {
    let hasMoved = false;
    for (;;) {
      const next = this.parked.takeCommitted(log.highWatermark);
      if (next === undefined) return hasMoved;
      hasMoved = true;
      if (next.kind === 'reply') {
        this.answer(next.ticket, next.response);
        continue;
      }
      this.core.committed(next.continuation, nowMs, wallMs, this.out);
      this.settle(nowMs, wallMs);
      // A failed append in `settle` has dropped the shard and its parked responses, so stop releasing them.
      if (this.state !== 'active') return true;
    }
  }

  /**
   * Ends the commit waits that have timed out. Writes fail with COORDINATOR_NOT_AVAILABLE, as in Kafka, and read-only
   * requests get their response from uncommitted state. Returns whether anything expired.
   */
  private expire(nowMs: number, wallMs: number): boolean {
    const expired = this.parked.takeExpired(nowMs);
    const errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    for (const one of expired) {
      if (one.kind === 'continuation') {
        this.core.refused?.(one.continuation, errorCode, nowMs, wallMs, this.out);
      } else if (this.isReadOnly(one.ticket)) this.answer(one.ticket, one.response);
      else this.answerError(one.ticket, errorCode);
    }
    this.settleRefusals(nowMs, wallMs);
    return expired.length > 0;
  }

  /** Discards the shard's state. Every pending request gets NOT_COORDINATOR. */
  drop(): void {
    this.state = 'failed';
    this.parked.clear();
    const open = [...this.openCommands];
    this.openCommands.clear();
    for (const [ticket, command] of open) {
      this.ports.reply(ticket, this.core.errorResponse(command, ErrorCode.NOT_COORDINATOR));
    }
    this.core = this.newCore();
  }

  /** Discards the shard's state and loads it from the log again. */
  reload(): void {
    this.drop();
    this.startLoading();
  }

  /** Loads the next slice of the log. Returns the number of bytes read. */
  load(nowMs: number, wallMs: number, sliceBytes: number = LOAD_SLICE_BYTES): number {
    const { log } = this.partition;
    if (this.state !== 'loading') return 0;
    if (log === null) {
      this.fail('this broker has no log for the partition');
      return 0;
    }
    this.isReadPending = false;
    if (this.loadOffset >= this.loadEndOffset) {
      this.finishLoading(nowMs, wallMs);
      return 0;
    }
    const read = log.read(this.loadOffset, sliceBytes, this.loadEndOffset, true);
    switch (read.kind) {
      case 'pending':
        this.isReadPending = true;
        return 0;
      case 'data':
        if (read.sizeBytes > 0) return this.loadSlice(log, read.chunks, nowMs);
        // An empty read before the end offset means that the records were compacted away, or are not written yet.
        if (this.loadOffset < Math.min(this.loadEndOffset, log.writtenEndOffset)) {
          this.loadOffset = this.loadEndOffset;
        } else {
          this.isReadPending = true;
        }
        return 0;
      case 'outOfRange':
        if (this.loadOffset < log.logStartOffset) this.loadOffset = log.logStartOffset;
        else this.loadOffset = this.loadEndOffset;
        return 0;
      default:
        if (log.isOffline) this.fail('the log cannot be read');
        else this.awaitRepair(nowMs);
        return 0;
    }
  }

  private startLoading(): void {
    const { log } = this.partition;
    this.awake.add(this);
    this.state = 'loading';
    this.isReadPending = false;
    this.loadOffset = log === null ? 0 : log.logStartOffset;
    this.loadEndOffset = log === null ? 0 : log.logEndOffset;
  }

  private finishLoading(nowMs: number, wallMs: number): void {
    this.state = 'active';
    // Responses that depend on the loaded records wait until those are committed.
    this.requiredOffset = this.loadEndOffset;
    this.decide(this.core.activated, nowMs, wallMs);
  }

  private awaitRepair(nowMs: number): void {
    this.state = 'damaged';
    this.retryAtMs = nowMs + DAMAGE_RETRY_MS;
    if (this.damagedOffset === this.loadOffset) return;
    this.damagedOffset = this.loadOffset;
    const { topic, partitionIndex } = this.partition;
    this.ports.logger.warn(
      `the coordinator of ${topic}-${partitionIndex} ` +
        `is unavailable until the damage at or after offset ${this.loadOffset} is repaired`,
    );
  }

  private loadSlice(log: Log, chunks: readonly Buffer[], nowMs: number): number {
    const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    try {
      this.loadOffset = readBatches(bytes, this.loadOffset, this.core);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (error instanceof DamagedBatchError) {
        suspectOffset(log, this.loadOffset);
        this.awaitRepair(nowMs);
      } else {
        this.fail(`the log contains an invalid record: ${error.message}`);
      }
    }
    return bytes.length;
  }

  private decide(command: Command, nowMs: number, wallMs: number): Appended {
    assert(!this.isDeciding, 'decide was called during another decision');
    this.isDeciding = true;
    this.awake.add(this);
    this.core.decide(command, nowMs, wallMs, this.out);
    this.isDeciding = false;
    return this.settle(nowMs, wallMs);
  }

  /**
   * Processes the core's output (`out`): appends its records, and queues its responses and deferred steps until those
   * records are committed.
   */
  private settle(nowMs: number, wallMs: number): Appended {
    const { records, replies, continuations } = this.out;
    const timeoutMs = this.core.writeTimeoutMs(records);
    if (records.length > 0) {
      const outcome = this.append(records, wallMs);
      const isRefused =
        outcome.kind === 'refused' && this.core.revertSoftState?.(records, nowMs) !== true;
      records.length = 0;
      if (isRefused) {
        this.refuse(outcome.errorCode, nowMs, wallMs);
        return outcome;
      }
      if (outcome.kind !== 'appended') {
        replies.length = 0;
        continuations.length = 0;
        this.restart(outcome);
        return FAILED;
      }
    }
    this.park(nowMs, timeoutMs);
    const { log } = this.partition;
    const isCommitted = log !== null && log.highWatermark >= this.requiredOffset;
    if (isCommitted && this.parked.size > 0 && !this.isAdvancing) this.advance(nowMs, wallMs);
    return APPENDED;
  }

  private park(nowMs: number, timeoutMs: number): void {
    const { requiredOffset } = this;
    const { replies, continuations } = this.out;
    const deadlineMs = nowMs + timeoutMs;
    // Queue the core's deferred steps (continuations) first, so that they run before the response is sent.
    for (const continuation of continuations) {
      const waitsForever = this.core.refused === undefined;
      this.parked.push({
        kind: 'continuation',
        requiredOffset,
        deadlineMs: waitsForever ? Infinity : deadlineMs,
        continuation,
      });
    }
    for (const { ticket, response } of replies) {
      const endMs = this.isReadOnly(ticket)
        ? Math.min(deadlineMs, nowMs + READ_ONLY_WAIT_MS)
        : deadlineMs;
      this.parked.push({ kind: 'reply', requiredOffset, deadlineMs: endMs, ticket, response });
    }
    continuations.length = 0;
    replies.length = 0;
  }

  /**
   * Appends the marker of a transaction that has records in this shard. Any result but NONE means that it was not
   * appended.
   */
  appendMarker(marker: TransactionMarker, wallMs: number): ErrorCode {
    const { log } = this.partition;
    if (this.state !== 'active' || log === null) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const {
      producerId: id,
      producerEpoch,
      isCommit,
      coordinatorEpoch,
      transactionVersion,
    } = marker;
    const timestamp = markerTimestamp(marker.preparedAtMs, wallMs);
    const batch = buildEndTxnMarkerBatch(isCommit, coordinatorEpoch, id, producerEpoch, timestamp);
    const offset = log.logEndOffset;
    const info = this.ports.append(this.partition, batch, wallMs, transactionVersion);
    if (info.errorCode !== ErrorCode.NONE) return info.errorCode;
    this.core.loadMarker(id, isCommit, offset);
    this.requiredOffset = info.lastOffset + 1;
    return ErrorCode.NONE;
  }

  private append(records: readonly Rec[], wallMs: number): Appended {
    const { partition } = this;
    const { log } = partition;
    if (log === null || log.isOffline) return FAILED;
    if (partition.isUnderMinIsr) {
      return { kind: 'refused', errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE };
    }
    const baseOffset = log.logEndOffset;
    // All records of one command belong to the same transactional producer, or none of them is transactional.
    const producer = this.core.producerOf?.(records[0]!) ?? null;
    const encoded = records.map((record) => this.core.encode(record));
    const { compressionType } = this.ports;
    const bytes = buildBatches(encoded, producer, partition.config, wallMs, compressionType);
    if (typeof bytes === 'number') {
      const { topic, partitionIndex } = partition;
      this.ports.logger.warn(
        `rejected a coordinator write that is too large for ${topic}-${partitionIndex}`,
      );
      // Kafka returns the same error for an oversized record.
      return { kind: 'refused', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
    }
    const { errorCode, lastOffset } = this.ports.append(partition, bytes, wallMs);
    if (producer !== null && errorCode === ErrorCode.INVALID_PRODUCER_EPOCH) {
      // The log rejected the offset commit of a fenced (zombie) producer whose transaction had not been verified.
      return { kind: 'refused', errorCode };
    }
    if (errorCode !== ErrorCode.NONE) return FAILED;
    // Records are replayed only after the append succeeds, so that the state never gets ahead of the log.
    for (let i = 0; i < records.length; i++) this.core.replay(records[i]!, baseOffset + i);
    this.requiredOffset = lastOffset + 1;
    return APPENDED;
  }

  /** Fails the responses and deferred steps (continuations) of a command whose records were not appended. */
  private refuse(errorCode: ErrorCode, nowMs: number, wallMs: number): void {
    const { replies, continuations } = this.out;
    for (const { ticket } of replies.splice(0)) this.answerError(ticket, errorCode);
    for (const continuation of continuations.splice(0)) {
      this.core.refused?.(continuation, errorCode, nowMs, wallMs, this.out);
    }
    this.settleRefusals(nowMs, wallMs);
  }

  /** Sends error responses without waiting for a commit, unless the core has new records to write. */
  private settleRefusals(nowMs: number, wallMs: number): void {
    const { records, replies } = this.out;
    if (records.length === 0) {
      for (const { ticket, response } of replies.splice(0)) this.answer(ticket, response);
    }
    this.settle(nowMs, wallMs);
  }

  private fail(why: string, level: 'info' | 'error' = 'error'): void {
    const { topic, partitionIndex } = this.partition;
    this.ports.logger[level](`unloading the coordinator of ${topic}-${partitionIndex}: ${why}`);
    this.drop();
  }

  /** Reloads the shard from its log, because the state has changed but its records were not appended. */
  private restart({ kind }: Appended): void {
    // A refusal is ordinary while a replica is away.
    if (kind === 'refused') this.fail('its partition has refused a write', 'info');
    else this.fail('an append failed');
    if (this.partition.log !== null && !this.partition.log.isOffline) this.startLoading();
  }

  private isReadOnly(ticket: number): boolean {
    const command = this.openCommands.get(ticket);
    return command !== undefined && this.core.isReadOnly?.(command) === true;
  }

  private answerError(ticket: number, errorCode: ErrorCode): void {
    const command = this.openCommands.get(ticket);
    if (command !== undefined) this.answer(ticket, this.core.errorResponse(command, errorCode));
  }

  private answer(ticket: number, response: object): void {
    this.openCommands.delete(ticket);
    this.ports.reply(ticket, response);
  }
}
