/**
 * The schemas that a registry stores in `_schemas`, for topics with schema validation. They are read lazily, when a
 * record needs them: from the local log if this broker leads `_schemas`, otherwise from its leader with a consumer
 * Fetch.
 *
 * An unknown schema may have been registered a moment ago. A record is therefore rejected only after the broker has
 * read everything that was committed when the record arrived. Known schemas need no wait, and nothing is read while no
 * topic enables validation.
 */

import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { FetchResponse } from '../../protocol/generated/fetch.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { SCHEMAS_TOPIC_NAME } from '../../schema/core/registry/registry-record.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { type SchemaRules, schemaRulesOf } from '../../schema/core/registry/schema-rules.ts';
import type { Coordinator } from '../coordinators/shards/coordinator.ts';
import type { MetadataDeltaView } from '../core/metadata/delta.ts';
import { configsOf, type MetadataImageView } from '../core/metadata/image.ts';
import type { Log } from '../log/log.ts';
import { DamagedBatchError, suspectOffset } from '../log/soundness/loaded-batches.ts';
import type { NodeView } from '../node/node-view.ts';
import type { ResponseQueue } from '../node/response-queue.ts';
import type { NotePlace } from '../node/ticket-place.ts';
import type { PeerOutcome, PeerSender } from '../peers/peers.ts';
import type { Partition } from '../replication/partition.ts';
import type { PartitionTable } from '../replication/partition-table.ts';
import { type SchemasTag, sendSchemasFetch } from './fetch-schemas.ts';
import { SchemasCache } from './schemas-cache.ts';

/** The result for a waiting ticket. REQUEST_TIMED_OUT means that `_schemas` could not be read. */
export type SchemasRead = { readonly errorCode: ErrorCode };

type Waiting = {
  readonly ticket: number;
  readonly deadlineMs: number;
  /**
   * Whether a Fetch of `_schemas` was sent after this request began to wait. Only such a Fetch is sure to return every
   * schema that was committed by then.
   */
  isAsked: boolean;
};

const SLICE_BYTES = 1024 * 1024;
const TIMEOUT_MS = 10_000;
const RETRY_MS = 100;
/**
 * How long to wait for a missing `_schemas` topic: this broker may learn of it slightly after the broker that created
 * it.
 */
const TOPIC_TIMEOUT_MS = 500;
/** How often `_schemas` is fetched from another broker, to notice deleted schemas. */
const REFRESH_MS = 10_000;
/**
 * The maximum age of the in-memory copy of `_schemas`. An older copy is read again from the start, because compaction
 * may have removed tombstones that it has not seen.
 */
const KEPT_MS = 3_600_000;

export class RegisteredSchemas implements Coordinator {
  private readonly node: NodeView;
  private readonly partitions: PartitionTable;
  private readonly peers: PeerSender<SchemasTag>;
  private readonly responses: ResponseQueue;
  private readonly rulesByTopic: Map<string, SchemaRules>;
  private hasReadConfigs: boolean;
  private copy: SchemasCache;
  /** When the in-memory copy of `_schemas` last reached the high watermark, or was reset. */
  private caughtUpAtMs: number;
  private waiting: Waiting[];
  private isAsking: boolean;
  private isRefreshing: boolean;
  /** Whether the log has more to read than fits in one tick. */
  private hasMore: boolean;
  /** The time before which `_schemas` is not read again after a failure, which `problem` describes. */
  private notBeforeMs: number;
  private problem: string;

  constructor(
    node: NodeView,
    partitions: PartitionTable,
    peers: PeerSender<SchemasTag>,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.partitions = partitions;
    this.peers = peers;
    this.responses = responses;
    this.rulesByTopic = new Map();
    this.hasReadConfigs = false;
    this.copy = new SchemasCache('');
    this.caughtUpAtMs = -Infinity;
    this.waiting = [];
    this.isAsking = false;
    this.isRefreshing = false;
    this.hasMore = false;
    this.notBeforeMs = -Infinity;
    this.problem = '';
  }

  /** Whether any topic enables schema validation. */
  get isEnabled(): boolean {
    return this.rulesByTopic.size > 0;
  }

  /** Returns a topic's validation rules, or undefined if it accepts any record. */
  rulesOf(topic: string): SchemaRules | undefined {
    return this.rulesByTopic.get(topic);
  }

  /** The registry's state, as far as this broker has read it. */
  get registry(): RegistryView {
    return this.copy.registry;
  }

  /**
   * Reads new records of `_schemas` if this broker is its leader. Returns true if all committed schemas are now known.
   * If it returns false, the caller must call `wait` before it rejects a schema as unknown.
   */
  catchUp(): boolean {
    const partition = this.findPartition();
    if (partition === undefined) return this.node.image.brokers.size === 1;
    return partition.leaderId === this.node.nodeId && this.readHere(partition);
  }

  /**
   * Schedules a background read of `_schemas` if the in-memory copy is older than `REFRESH_MS`. It is called for
   * Produce requests that did not have to wait for a schema.
   */
  refresh(): void {
    if (this.node.nowMs - this.caughtUpAtMs > REFRESH_MS) this.isRefreshing = true;
  }

  /**
   * Sends a `SchemasRead` to the ticket once all currently committed records of `_schemas` have been read, or when the
   * wait times out.
   */
  wait(ticket: number): void {
    const timeoutMs = this.findPartition() === undefined ? TOPIC_TIMEOUT_MS : TIMEOUT_MS;
    this.waiting.push({ ticket, deadlineMs: this.node.nowMs + timeoutMs, isAsked: false });
  }

  /** Handles the leader's Fetch response. */
  onOutcome(outcome: PeerOutcome<unknown>): void {
    this.isAsking = false;
    if (outcome.kind === 'failed') {
      this.backOff(outcome.reason, RETRY_MS);
      return;
    }
    const topic = (outcome.response as FetchResponse).responses[0];
    const answer = topic?.partitions[0];
    if (answer === undefined) {
      this.backOff('the Fetch response does not contain the partition', RETRY_MS);
    } else if (topic?.topicId !== this.copy.topicId) {
      // The topic was recreated in the meantime, so the response is ignored.
    } else if (answer.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.startOver(this.copy.topicId, Math.max(0, answer.logStartOffset));
    } else if (answer.errorCode !== ErrorCode.NONE) {
      this.backOff(errorName(answer.errorCode), RETRY_MS);
    } else if (this.read(answer.records as Buffer | null, answer.highWatermark)) {
      this.onCaughtUp(({ isAsked }) => isAsked);
    }
  }

  // --- Coordinator interface ---

  get isLoading(): boolean {
    // Requests wait for unread schemas instead of getting a loading error.
    return false;
  }

  onMetadataDelta(image: MetadataImageView, { changedConfigs }: MetadataDeltaView): void {
    const changed = this.hasReadConfigs ? changedConfigs : [...image.configs.values()];
    this.hasReadConfigs = true;
    for (const { resourceType, resourceName } of changed) {
      if (resourceType !== ConfigResourceType.TOPIC) continue;
      const rules = schemaRulesOf(resourceName, configsOf(image, resourceType, resourceName));
      if (rules === null) this.rulesByTopic.delete(resourceName);
      else this.rulesByTopic.set(resourceName, rules);
    }
  }

  onConnectionClosed(): void {
    // Nothing to clean up: a request of the closed connection completes as usual, and its response is dropped.
  }

  onDeadlines(): void {
    // `advance` handles the deadlines.
  }

  advance(nowMs: number): boolean {
    const waitingCount = this.waiting.length;
    if (waitingCount === 0 && !this.isRefreshing) return false;
    const partition = this.findPartition();
    if (partition?.leaderId === this.node.nodeId) {
      if (this.readHere(partition)) this.onCaughtUp(() => true);
    } else if (partition !== undefined && !this.isAsking && nowMs >= this.notBeforeMs) {
      this.ask(partition);
    }
    if (this.waiting.some(({ deadlineMs }) => deadlineMs <= nowMs)) this.expire(partition, nowMs);
    return this.waiting.length < waitingCount;
  }

  nextDeadlineMs(nowMs: number): number {
    if (this.waiting.length === 0) return Infinity;
    if (this.hasMore) return nowMs;
    let deadlineMs = this.isAsking || this.notBeforeMs <= nowMs ? Infinity : this.notBeforeMs;
    for (const each of this.waiting) deadlineMs = Math.min(deadlineMs, each.deadlineMs);
    return deadlineMs;
  }

  dropAll(): void {
    this.answer(() => true, ErrorCode.REQUEST_TIMED_OUT);
  }

  notePlaces(note: NotePlace): void {
    for (const { ticket, deadlineMs } of this.waiting) {
      note(ticket, { kind: 'schemas', deadlineMs });
    }
  }

  /**
   * Returns the partition of `_schemas`, or undefined if there is no such topic. It also discards the in-memory copy of
   * the schemas if the topic was recreated or the copy is older than `KEPT_MS`.
   */
  private findPartition(): Partition | undefined {
    const partition = this.partitions.find(SCHEMAS_TOPIC_NAME, 0);
    const topicId = partition?.topicId ?? '';
    const isInUse = this.isAsking || this.waiting.length > 0;
    const isOld = !isInUse && this.node.nowMs - this.caughtUpAtMs > KEPT_MS;
    if (topicId !== this.copy.topicId || (isOld && this.copy.nextOffset > 0)) {
      this.startOver(topicId);
    }
    return partition;
  }

  private startOver(topicId: string, fromOffset = 0): void {
    this.copy = new SchemasCache(topicId, fromOffset);
    this.caughtUpAtMs = this.node.nowMs;
  }

  /** Reads the next slice of the local log. Returns whether the copy has reached the high watermark. */
  private readHere({ log, topicId }: Partition): boolean {
    this.hasMore = false;
    if (log === null || log.isOffline || this.node.nowMs < this.notBeforeMs) return false;
    if (this.copy.nextOffset > log.logEndOffset) this.startOver(topicId);
    if (this.copy.nextOffset < log.logStartOffset) this.startOver(topicId, log.logStartOffset);
    const { highWatermark } = log;
    if (this.copy.nextOffset < highWatermark) {
      const read = log.read(this.copy.nextOffset, SLICE_BYTES, highWatermark, true);
      if (read.kind === 'failed') this.backOff(errorName(read.errorCode), RETRY_MS);
      // No data yet. If a disk read is pending, the tick in which it completes calls this method again.
      if (read.kind !== 'data') return false;
      const { chunks } = read;
      const batches = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
      if (!this.read(batches, highWatermark, log)) return false;
    }
    this.caughtUpAtMs = this.node.nowMs;
    return true;
  }

  /** Applies batches to the copy. Returns whether the copy has reached the high watermark. */
  private read(batches: Buffer | null, highWatermark: number, log: Log | null = null): boolean {
    const { copy } = this;
    try {
      // An empty read means that compaction removed the remaining records, so skip to the high watermark.
      if (batches === null || batches.length === 0) copy.skipTo(highWatermark);
      else copy.read(batches);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (error instanceof DamagedBatchError && log !== null) suspectOffset(log, copy.nextOffset);
      this.backOff(error.message, TIMEOUT_MS);
      return false;
    }
    this.hasMore = copy.nextOffset < highWatermark;
    return !this.hasMore;
  }

  private ask({ topicId, leaderId }: Partition): void {
    this.hasMore = false;
    if (!sendSchemasFetch(this.node, this.peers, leaderId, topicId, this.copy.nextOffset)) {
      this.backOff('the partition leader is not available', RETRY_MS);
      return;
    }
    this.isAsking = true;
    for (const each of this.waiting) each.isAsked = true;
  }

  private backOff(problem: string, delayMs: number): void {
    this.problem = problem;
    this.notBeforeMs = this.node.nowMs + delayMs;
  }

  private onCaughtUp(isAnswered: (one: Waiting) => boolean): void {
    this.caughtUpAtMs = this.node.nowMs;
    this.isRefreshing = false;
    this.answer(isAnswered, ErrorCode.NONE);
  }

  private expire(partition: Partition | undefined, nowMs: number): void {
    // If `_schemas` does not exist, no schema is registered, so the wait ends without an error.
    const errorCode = partition === undefined ? ErrorCode.NONE : ErrorCode.REQUEST_TIMED_OUT;
    if (partition !== undefined) {
      const { problem } = this;
      this.node.logger.warn(`schema validation timed out: cannot read ${SCHEMAS_TOPIC_NAME}`, {
        problem,
      });
    }
    this.answer(({ deadlineMs }) => deadlineMs <= nowMs, errorCode);
  }

  private answer(isAnswered: (one: Waiting) => boolean, errorCode: ErrorCode): void {
    const answered = this.waiting.filter(isAnswered);
    if (answered.length === 0) return;
    this.waiting = this.waiting.filter((one) => !isAnswered(one));
    for (const { ticket } of answered) {
      this.responses.put(ticket, { errorCode } satisfies SchemasRead);
    }
  }
}
