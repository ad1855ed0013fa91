/**
 * Fetches from the leaders of partitions at known positions, and advances the positions. Each leader has its own
 * request in flight, so an idle or failed leader does not delay the others.
 *
 * A partition's data in a response is used only if the partition is not paused and its position has not changed since
 * the request. That discards data that arrives after a seek, a pause or a rebalance, and duplicate data from an old and
 * a new leader.
 *
 * Each fetch carries the leader epoch of the last record read, so the leader itself reports where the log has diverged. A
 * position also has its topic's id, so a recreated topic counts as a truncation to offset 0.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import { clearTimeout, nowMs, setTimeout } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchResponsePartitionData,
} from '../../protocol/generated/fetch.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { fetch } from '../apis.ts';
import type { Client } from '../client.ts';
import { errorText } from '../error-text.ts';
import { RefusedError } from '../kafka-error.ts';
import { type Position, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import { RETRY_BACKOFF_MS } from '../retries.ts';
import { LogTruncationError, OutOfRangeError, TopicRecreatedError } from './consumer-errors.ts';
import { FetchSession, type PartitionFetch, type SessionFields } from './fetch-session.ts';
import { BatchFilter, FetchedBatch, type FetchedRecord, intactBatches } from './fetched-batch.ts';

export type FetchOptions = {
  /** `read_committed`: stop at open transactions and skip aborted ones. Default: false. */
  readonly isCommittedOnly?: boolean;
  /** Also returns transaction markers, and labels aborted batches instead of skipping them. Default: false. */
  readonly keepsHidden?: boolean;
  /** `fetch.max.wait.ms`: how long a leader waits for records before it sends an empty response. Default: 500. */
  readonly maxWaitMs?: number;
  /** `fetch.max.bytes` per leader. A larger first batch is still returned. Default: 16 MiB. */
  readonly maxBytes?: number;
  /** `max.partition.fetch.bytes`. Default: 1 MiB. */
  readonly partitionMaxBytes?: number | undefined;
  /**
   * Whether the consumer keeps reading the other partitions while a partition has no leader. If false, `poll` throws
   * instead. Default: true.
   */
  readonly waitsForLeaders?: boolean;
  /**
   * Whether to use incremental fetch sessions (KIP-227). They do not help a consumer that sends only a few fetches.
   * Default: true.
   */
  readonly usesFetchSessions?: boolean;
};

/** A partition's offsets, as of the leader's last response about it. */
export type Watermarks = {
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
};

type Requested = PartitionFetch & { readonly position: Position };

type Reply = {
  readonly leaderId: number;
  readonly requested: ReadonlyMap<string, Requested>;
  readonly response: FetchResponse | Error;
};

const MAX_WAIT_MS = 500;
const FETCH_BYTES_MAX = 16 * 1024 * 1024;
const NO_EPOCH = -1;
const SESSION_ERRORS: readonly number[] = [
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
];

export class Fetcher {
  /** The `topicPartitionKey` of every paused partition. */
  readonly paused: Set<string> = new Set();
  /** The `topicPartitionKey` of every partition whose position has passed offsets that compaction had removed. */
  readonly withGaps: Set<string> = new Set();
  private readonly client: Client;
  private readonly options: FetchOptions;
  private readonly topicByName: Map<string, MetadataResponseTopic> = new Map();
  /** Topics whose leaders may have changed. */
  private readonly staleTopics: Set<string> = new Set();
  /** The fetch positions by `topicPartitionKey`. The partition that least recently returned records comes first. */
  private readonly positionByName: Map<string, Position> = new Map();
  private readonly watermarksByName: Map<string, Watermarks> = new Map();
  private readonly fetchedAtMsByName: Map<string, number> = new Map();
  private readonly sessionByLeader: Map<number, FetchSession> = new Map();
  /** The leaders with a request in flight, or with a reply that no poll has taken yet. */
  private readonly busyLeaders: Set<number> = new Set();
  private readonly replies: Reply[] = [];
  private endWait: () => void = () => {};
  /** A partition's error that the next poll throws, because the current poll returns records of other partitions. */
  private deferred: { readonly error: unknown; readonly position: Position } | null = null;

  constructor(client: Client, options: FetchOptions) {
    this.client = client;
    this.options = options;
  }

  get positions(): Iterable<Position> {
    return this.positionByName.values();
  }

  positionOf(partition: TopicPartition): Position | undefined {
    return this.positionByName.get(topicPartitionKey(partition));
  }

  watermarksOf(partition: TopicPartition): Watermarks | undefined {
    return this.watermarksByName.get(topicPartitionKey(partition));
  }

  /** Returns the `nowMs` of the last response in which the partition had no error, or undefined before the first. */
  fetchedAtMs(partition: TopicPartition): number | undefined {
    return this.fetchedAtMsByName.get(topicPartitionKey(partition));
  }

  topicOf(name: string): MetadataResponseTopic | undefined {
    return this.topicByName.get(name);
  }

  /** Returns the broker id of a partition's leader, or -1 if it has no leader or its topic's metadata is not loaded. */
  leaderOf({ topic, partition }: TopicPartition): number {
    return this.topicByName.get(topic)?.partitions[partition]?.leaderId ?? -1;
  }

  setTopic(topic: MetadataResponseTopic): void {
    const name = topic.name!;
    this.topicByName.set(name, topic);
    this.staleTopics.delete(name);
  }

  async loadTopics(names: Iterable<string>): Promise<void> {
    const distinct = [...new Set(names)];
    if (distinct.length === 0) return;
    const topics = await (this.options.waitsForLeaders === false
      ? this.client.getTopics(distinct)
      : this.client.lookUpTopics(distinct));
    for (const topic of topics) this.setTopic(topic);
  }

  /**
   * Sets a partition's fetch position. The fetcher keeps the `position` object and modifies it as records are fetched.
   */
  setPosition(position: Position): void {
    // The position may be newer than the cached metadata, which no fetch has refreshed while the topic was unassigned.
    const cachedId = this.topicByName.get(position.topic)?.topicId;
    if (cachedId !== undefined && areDifferentTopics(position.topicId, cachedId))
      this.staleTopics.add(position.topic);
    this.positionByName.set(topicPartitionKey(position), position);
  }

  removePosition(partition: TopicPartition): void {
    this.positionByName.delete(topicPartitionKey(partition));
    this.withGaps.delete(topicPartitionKey(partition));
    this.watermarksByName.delete(topicPartitionKey(partition));
    this.fetchedAtMsByName.delete(topicPartitionKey(partition));
  }

  /** Returns the batches of one leader's response, in offset order for each partition. There may be none. */
  async poll(maxWaitMs: number = this.options.maxWaitMs ?? MAX_WAIT_MS): Promise<FetchedBatch[]> {
    this.throwDeferred();
    if (this.staleTopics.size > 0) await this.refreshStaleTopics();
    this.requestFromIdleLeaders(maxWaitMs);
    this.throwDeferred();
    if (this.replies.length === 0) await this.waitForReply();
    const reply = this.replies.shift();
    if (reply === undefined) return [];
    this.busyLeaders.delete(reply.leaderId);
    const batches = this.take(reply);
    if (batches.length > 0) return batches;
    this.throwDeferred();
    if (this.staleTopics.size > 0) {
      await sleep(RETRY_BACKOFF_MS);
      await this.refreshStaleTopics();
    }
    return batches;
  }

  /**
   * Decodes the batches that `poll` just returned. If a batch is malformed, its partition's position is moved back to
   * that batch.
   */
  decode(batches: readonly FetchedBatch[]): FetchedRecord[] {
    const [records] = this.decodeSlices(batches, Infinity);
    return records!;
  }

  /** Like `decode`, but lazy: yields the records of whole batches whenever there are `countMin`, and then the rest. */
  *decodeSlices(batches: readonly FetchedBatch[], countMin: number): Generator<FetchedRecord[]> {
    let records: FetchedRecord[] = [];
    const malformed = new Set<string>();
    let hasYielded = false;
    for (const batch of batches) {
      if (malformed.size > 0 && malformed.has(topicPartitionKey(batch))) continue;
      try {
        for (const record of batch.records()) records.push(record);
      } catch (error) {
        const { topic, partition, firstOffset: nextOffset } = batch;
        const position = { topic, partition, nextOffset };
        this.setPosition(position);
        this.deferCorruption(error, position);
        malformed.add(topicPartitionKey(batch));
      }
      if (records.length < countMin) continue;
      yield records;
      records = [];
      hasYielded = true;
    }
    if (records.length === 0 && !hasYielded) this.throwDeferred();
    yield records;
  }

  /** Makes a `poll` that is waiting for a fetch response return immediately. */
  wakeup(): void {
    this.endWait();
  }

  /**
   * Closes the fetch sessions, and ignores errors. A broker that does not receive the request evicts its session later.
   */
  async close(): Promise<void> {
    this.wakeup();
    const closing = [...this.sessionByLeader].map(async ([leaderId, session]) => {
      const fields = session.close();
      if (fields !== null)
        await this.client.requestFrom(leaderId, fetch, this.requestOf(fields, 0));
    });
    this.sessionByLeader.clear();
    await Promise.allSettled(closing);
  }

  private throwDeferred(): void {
    const { deferred } = this;
    this.deferred = null;
    if (deferred === null || this.positionOf(deferred.position) !== deferred.position) return;
    throw deferred.error;
  }

  private async refreshStaleTopics(): Promise<void> {
    const read = new Set([...this.positions].map(({ topic }) => topic));
    for (const name of this.staleTopics) if (!read.has(name)) this.staleTopics.delete(name);
    await this.loadTopics(this.staleTopics);
  }

  private async waitForReply(): Promise<void> {
    const { maxWaitMs = MAX_WAIT_MS } = this.options;
    const isIdle = this.busyLeaders.size === 0;
    const timer = isIdle ? setTimeout(() => this.endWait(), maxWaitMs) : null;
    await new Promise<void>((resolve) => {
      this.endWait = resolve;
    });
    if (timer !== null) clearTimeout(timer);
  }

  private requestFromIdleLeaders(maxWaitMs: number): void {
    const requestedByLeader = new Map<number, Map<string, Requested>>();
    for (const [name, position] of this.positionByName) {
      const topic = this.topicByName.get(position.topic);
      const led = topic?.partitions[position.partition];
      if (led === undefined || this.busyLeaders.has(led.leaderId) || this.paused.has(name))
        continue;
      if (led.leaderId < 0 && this.options.waitsForLeaders !== false) continue;
      if (areDifferentTopics(position.topicId, topic!.topicId)) {
        this.deferred ??= { error: new TopicRecreatedError(position), position };
        continue;
      }
      const { leaderEpoch = NO_EPOCH } = position;
      const requested = requestedByLeader.get(led.leaderId) ?? new Map<string, Requested>();
      requestedByLeader.set(led.leaderId, requested);
      requested.set(name, {
        position,
        topic: position.topic,
        topicId: topic!.topicId,
        partition: position.partition,
        fetchOffset: position.nextOffset,
        currentLeaderEpoch: led.leaderEpoch,
        // Omit an epoch that is newer than the cached metadata: a stale leader would report it as out of range.
        lastFetchedEpoch: leaderEpoch <= led.leaderEpoch ? leaderEpoch : NO_EPOCH,
      });
    }
    for (const [leaderId, requested] of requestedByLeader)
      void this.request(leaderId, requested, maxWaitMs);
  }

  private async request(
    leaderId: number,
    requested: Reply['requested'],
    maxWaitMs: number,
  ): Promise<void> {
    const { usesFetchSessions = true, partitionMaxBytes } = this.options;
    const session =
      this.sessionByLeader.get(leaderId) ?? new FetchSession(usesFetchSessions, partitionMaxBytes);
    this.sessionByLeader.set(leaderId, session);
    this.busyLeaders.add(leaderId);
    // Force a full fetch if a partition's watermarks are unknown, because incremental responses omit idle partitions.
    if ([...requested.keys()].some((name) => !this.watermarksByName.has(name))) session.restart();
    let response: Reply['response'];
    try {
      const request = this.requestOf(session.next(requested), maxWaitMs);
      response = await this.client.fetchFrom(leaderId, fetch, request);
      session.onResponse(response);
    } catch (error) {
      response = error as Error;
      session.restart();
    }
    this.replies.push({ leaderId, requested, response });
    this.endWait();
  }

  private requestOf(session: SessionFields, maxWaitMs: number): FetchRequest {
    return {
      ...session,
      clusterId: null,
      replicaId: -1,
      replicaState: { replicaId: -1, replicaEpoch: -1 },
      maxWaitMs,
      minBytes: 1,
      maxBytes: this.options.maxBytes ?? FETCH_BYTES_MAX,
      isolationLevel: this.options.isCommittedOnly === true ? 1 : 0,
      rackId: '',
    };
  }

  private take({ requested, response }: Reply): FetchedBatch[] {
    if (response instanceof Error || response.errorCode !== ErrorCode.NONE) {
      if (!(response instanceof Error) && SESSION_ERRORS.includes(response.errorCode)) return [];
      for (const { topic } of requested.values()) this.staleTopics.add(topic);
      if (response instanceof Error) throw response;
      if (isRetriable(response.errorCode)) return [];
      throw new RefusedError(`fetching: ${errorText(response.errorCode)}`, response.errorCode);
    }
    // From version 13 on, a response identifies topics by id only.
    const nameById = new Map<string, string>();
    for (const { topicId, topic } of requested.values()) nameById.set(topicId, topic);
    const batches: FetchedBatch[] = [];
    const failed = new Set<string>();
    for (const { topic, topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const partition = data.partitionIndex;
        const name = topicPartitionKey({
          topic: topic || (nameById.get(topicId) ?? ''),
          partition,
        });
        if (data.errorCode !== ErrorCode.NONE) failed.add(name);
        const asked = requested.get(name);
        if (asked === undefined || asked.position !== this.positionByName.get(name)) continue;
        if (asked.position.nextOffset !== asked.fetchOffset || this.paused.has(name)) continue;
        this.takePartition(name, asked, data, batches);
      }
    }
    // An incremental response omits idle partitions, so every requested partition counts unless it has an error.
    const now = nowMs();
    for (const name of requested.keys()) {
      if (!failed.has(name) && this.positionByName.has(name)) this.fetchedAtMsByName.set(name, now);
    }
    return batches;
  }

  private takePartition(
    name: string,
    { position, topicId }: Requested,
    data: FetchResponsePartitionData,
    out: FetchedBatch[],
  ): void {
    const { errorCode, logStartOffset, highWatermark, lastStableOffset, divergingEpoch } = data;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.deferred ??= { error: new OutOfRangeError(position), position };
    } else if (isRetriable(errorCode) && errorCode !== ErrorCode.CORRUPT_MESSAGE) {
      this.staleTopics.add(position.topic);
    } else if (errorCode !== ErrorCode.NONE) {
      // CORRUPT_MESSAGE is treated as non-retriable here, because the consumer would refetch a damaged log forever.
      const error = new RefusedError(fetchFailure(position, errorText(errorCode)), errorCode);
      this.deferred ??= { error, position };
    } else if (divergingEpoch.epoch >= 0 && divergingEpoch.endOffset < position.nextOffset) {
      const error = new LogTruncationError(position, divergingEpoch.endOffset);
      this.deferred ??= { error, position };
    } else if (divergingEpoch.epoch >= 0) position.leaderEpoch = divergingEpoch.epoch;
    else {
      position.topicId = topicId;
      // A new leader may not know its high watermark yet.
      if (highWatermark >= 0)
        this.watermarksByName.set(name, { logStartOffset, highWatermark, lastStableOffset });
      if (data.records === null || data.records.length === 0) return;
      // Move the partition to the end of the fetch order, for fairness: a leader fills its response in request order.
      this.positionByName.delete(name);
      this.positionByName.set(name, position);
      try {
        this.takeBatches(position, topicId, data, out);
      } catch (error) {
        this.deferCorruption(error, position);
      }
    }
  }

  private takeBatches(
    position: Position,
    topicId: string,
    { records, abortedTransactions }: FetchResponsePartitionData,
    out: FetchedBatch[],
  ): void {
    const filter = new BatchFilter((this.options.isCommittedOnly && abortedTransactions) || []);
    for (const bytes of intactBatches(records as Buffer)) {
      const isHidden = filter.shouldSkip(bytes);
      const batch = new FetchedBatch(position, topicId, bytes, position.nextOffset);
      const { nextOffset, leaderEpoch } = batch;
      if (nextOffset <= position.nextOffset) continue;
      if (batch.firstOffset > position.nextOffset || batch.hasGaps)
        this.withGaps.add(topicPartitionKey(position));
      position.nextOffset = nextOffset;
      position.leaderEpoch = leaderEpoch < 0 ? undefined : leaderEpoch;
      if (isHidden && !batch.isMarker) batch.transaction = 'aborted';
      if (!isHidden || this.options.keepsHidden) out.push(batch);
    }
  }

  private deferCorruption(cause: unknown, position: Position): void {
    if (!(cause instanceof ProtocolError)) throw cause;
    const text = fetchFailure(position, cause.message);
    this.deferred ??= { error: new RefusedError(text, ErrorCode.CORRUPT_MESSAGE), position };
  }
}

function fetchFailure(position: Position, reason: string): string {
  return `fetching ${topicPartitionKey(position)} at offset ${position.nextOffset}: ${reason}`;
}

/** Brokers before Kafka 2.8 have no topic ids, and report the zero UUID. */
function areDifferentTopics(known: string | undefined, current: string): boolean {
  return known !== undefined && known !== current && known !== ZERO_UUID && current !== ZERO_UUID;
}
