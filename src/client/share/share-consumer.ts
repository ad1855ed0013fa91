/**
 * A consumer in a share group (KIP-932). It holds each record under an acquisition lock, and must
 * acknowledge the record before the lock expires, or another member receives it. Acknowledgements travel
 * with the next fetch from the same broker. Closing releases all unacknowledged records at once.
 */

import type { Uuid } from '../../base/uuid.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep, waitAtMost } from '../../platform/timers.ts';
import { AcknowledgeType } from '../../protocol/acknowledge-type.ts';
import { ErrorCode, errorName, isRetriable } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { shareAcknowledge } from '../../protocol/generated/share-acknowledge.ts';
import {
  type ShareFetchResponse,
  type ShareFetchResponsePartitionData,
  shareFetch,
} from '../../protocol/generated/share-fetch.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { type DecodedRecord, decodeBatch } from '../../protocol/records/decode-batch.ts';
import { FINAL_EPOCH } from '../../protocol/session-epochs.ts';
import type { Client } from '../client.ts';
import { type FetchedRecord, intactBatches } from '../consumer/fetched-batch.ts';
import { errorText } from '../error-text.ts';
import { KafkaError, RefusedError, UnavailableError } from '../kafka-error.ts';
import { topicPartitionKey } from '../partition-offsets.ts';
import { RETRY_BACKOFF_MS } from '../retries.ts';
import { ShareMember } from './share-member.ts';
import {
  ackedRecordCount,
  acknowledgedTopics,
  type PartitionAcks,
  type SharePartition,
  ShareSession,
  sharePartitionKey,
} from './share-session.ts';

export type SharedRecord = FetchedRecord & {
  readonly topicId: Uuid;
  readonly deliveryCount: number;
  /** When the acquisition lock expires, on the clock of `nowMs`. */
  readonly lockedUntilMs: number;
  /** The broker that delivered the record and expects its acknowledgement. */
  readonly leaderId: number;
};

/** Records whose acknowledgement failed, so that the group may deliver them again. */
export type Unacknowledged = {
  readonly place: SharePartition;
  readonly recordCount: number;
  readonly reason: string;
};

type Reply = {
  readonly session: ShareSession;
  readonly sentAtMs: number;
  readonly acks: readonly PartitionAcks[];
  readonly response: ShareFetchResponse | Error;
};

const MAX_WAIT_MS = 500;
const FETCH_BYTES_MAX = 16 * 1024 * 1024;
/** `max.poll.records` of Kafka's consumer. */
const RECORDS_MAX = 500;
/**
 * How long `close` waits to leave the group. If the coordinator does not receive the request, it removes the member
 * after the session timeout.
 */
const LEAVE_TIMEOUT_MS = 5000;
/**
 * The values of `ShareAcquireMode` (KIP-1206). BATCH_OPTIMIZED acquires whole batches, and RECORD_LIMIT acquires at
 * most `maxRecords` records.
 */
const AcquireMode = { BATCH_OPTIMIZED: 0, RECORD_LIMIT: 1 } as const;

/**
 * A consumer in a share group. Only heartbeats run in the background. Nothing is acknowledged automatically. After a
 * retriable `KafkaError`, wait a moment and poll again. A share session ends with its connection, so the consumer
 * should have a `Client` of its own. The caller closes the client.
 *
 * @example
 * const consumer = new ShareConsumer(client, 'workers', ['jobs']);
 * while (isRunning) {
 *   for (const record of await consumer.poll()) {
 *     consumer.acknowledge(record, handle(record) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
 *   }
 * }
 * await consumer.close();
 */
export class ShareConsumer {
  private readonly client: Client;
  private readonly groupId: string;
  private readonly member: ShareMember;
  private topics: readonly string[];
  private partitionsByLeader: Map<number, Map<string, SharePartition>>;
  /** The assignment from which `partitionsByLeader` was built. */
  private knownAssignment: ShareMember['assignment'];
  /** When to look up the leaders again. Infinity while all of them are known. */
  private nextLookupAtMs: number;
  private readonly sessionByLeader: Map<number, ShareSession>;
  private readonly replyByLeader: Map<number, Promise<Reply>>;
  private unacknowledged: Unacknowledged[];
  /** A partition's error that the next poll throws, because the current poll returns records of other partitions. */
  private deferred: KafkaError | null = null;
  private polling: Promise<SharedRecord[]> | null = null;
  private closing: Promise<void> | null = null;

  constructor(client: Client, groupId: string, topics: readonly string[]) {
    this.client = client;
    this.groupId = groupId;
    this.member = new ShareMember(client, groupId, topics);
    this.topics = topics;
    this.partitionsByLeader = new Map();
    this.knownAssignment = this.member.assignment;
    this.nextLookupAtMs = Infinity;
    this.sessionByLeader = new Map();
    this.replyByLeader = new Map();
    this.unacknowledged = [];
  }

  /** False until the coordinator has assigned partitions to this member. */
  get isAssigned(): boolean {
    return this.partitionsByLeader.size > 0;
  }

  /** Joins the group, unless the consumer has joined already. `poll` does this first. */
  join(): Promise<void> {
    return this.member.join();
  }

  /** Replaces the topics. The assignment follows after the next heartbeat. */
  subscribe(topics: readonly string[]): void {
    this.topics = topics;
    this.member.subscribe(topics);
  }

  /**
   * Returns the records of one leader's response, in offset order for each partition. There may be none.
   * A `recordsMax` below 500 is an exact limit; otherwise the leader acquires whole batches.
   *
   * @throws {KafkaError} If the consumer is closed, another poll is in progress, or a request fails.
   */
  async poll(recordsMax: number = Infinity): Promise<SharedRecord[]> {
    if (this.closing !== null) throw new KafkaError('the consumer is closed');
    if (this.polling !== null) throw new KafkaError('another poll is in progress');
    this.polling = this.pollOnce(recordsMax);
    try {
      return await this.polling;
    } finally {
      this.polling = null;
    }
  }

  /**
   * Queues an acknowledgement of the record, which the next `poll` or `close` sends. `type` is an `AcknowledgeType`.
   */
  acknowledge(record: SharedRecord, type: number): void {
    const { offset, leaderId } = record;
    const session = this.sessionByLeader.get(leaderId);
    if (session !== undefined) session.acknowledge(record, offset, offset, type);
    else this.noteLost([{ place: record, batches: [batchOf(offset, type)] }], SESSION_ERRORS);
  }

  /** Returns the acknowledgements that have failed since the last call. */
  takeUnacknowledged(): readonly Unacknowledged[] {
    const taken = this.unacknowledged;
    this.unacknowledged = [];
    return taken;
  }

  /**
   * Sends the pending acknowledgements, releases all unacknowledged records and leaves the group. If a broker is
   * unreachable, it waits only until the request times out.
   */
  close(): Promise<void> {
    this.closing ??= this.shutDown();
    return this.closing;
  }

  private async pollOnce(recordsMax: number): Promise<SharedRecord[]> {
    if (this.member.failure !== null) throw this.member.failure;
    this.throwDeferred();
    await this.join();
    await this.followAssignment();
    this.fetchFromIdleLeaders(recordsMax);
    if (this.replyByLeader.size === 0) {
      await sleep(RETRY_BACKOFF_MS);
      return [];
    }
    const reply = await Promise.race(this.replyByLeader.values());
    this.replyByLeader.delete(reply.session.leaderId);
    const { response, session } = reply;
    const records: SharedRecord[] = [];
    if (this.noteReply(reply)) this.take(response as ShareFetchResponse, reply, records);
    else {
      this.nextLookupAtMs = 0;
      if (response instanceof Error) throw response;
      const { errorCode } = response;
      if (!isRetriable(errorCode)) {
        throw new RefusedError(`share group ${this.groupId}: ${errorText(errorCode)}`, errorCode);
      }
    }
    if (!this.partitionsByLeader.has(session.leaderId)) await this.closeSession(session);
    // Back off before the next metadata lookup, because electing a new leader takes a moment.
    else if (records.length === 0 && this.nextLookupAtMs === 0) await sleep(RETRY_BACKOFF_MS);
    if (records.length === 0) this.throwDeferred();
    // If the consumer is closing, return no records: `close` releases them to the group.
    return this.closing === null ? records : [];
  }

  private throwDeferred(): void {
    const { deferred } = this;
    this.deferred = null;
    if (deferred !== null) throw deferred;
  }

  private async shutDown(): Promise<void> {
    // Wait for a poll in progress. Its error is ignored here, because the caller of `poll` receives it.
    await this.polling?.catch(() => {});
    // Fetches in flight must finish first, or the records they acquire would stay locked.
    for (const reply of await Promise.all(this.replyByLeader.values())) this.noteReply(reply);
    this.replyByLeader.clear();
    const sessions = [...this.sessionByLeader.values()];
    try {
      await Promise.all(sessions.map((session) => this.closeSession(session)));
    } finally {
      await waitAtMost(this.member.leave(), LEAVE_TIMEOUT_MS);
    }
  }

  private async followAssignment(): Promise<void> {
    const { assignment } = this.member;
    if (assignment === this.knownAssignment && nowMs() < this.nextLookupAtMs) return;
    const { topics } = await this.client.fetchMetadata(this.topics);
    const topicById = new Map(topics.map((topic) => [topic.topicId, topic]));
    const partitionsByLeader: typeof this.partitionsByLeader = new Map();
    let isComplete = true;
    for (const { topicId, partitions } of assignment) {
      const topic = topicById.get(topicId);
      const leaderOf = leadersOf(topic);
      for (const partition of partitions) {
        const leaderId = leaderOf.get(partition) ?? -1;
        if (leaderId < 0) {
          isComplete = false;
          continue;
        }
        const place = { topic: topic!.name!, topicId, partition };
        const places = partitionsByLeader.get(leaderId) ?? new Map<string, SharePartition>();
        partitionsByLeader.set(leaderId, places.set(sharePartitionKey(place), place));
      }
    }
    this.partitionsByLeader = partitionsByLeader;
    this.knownAssignment = assignment;
    this.nextLookupAtMs = isComplete ? Infinity : nowMs() + MAX_WAIT_MS;
    const unread = [...this.sessionByLeader.values()].filter(
      ({ leaderId }) => !partitionsByLeader.has(leaderId) && !this.replyByLeader.has(leaderId),
    );
    await Promise.all(unread.map((session) => this.closeSession(session)));
  }

  private fetchFromIdleLeaders(recordsMax: number): void {
    for (const [leaderId, places] of this.partitionsByLeader) {
      if (this.replyByLeader.has(leaderId)) continue;
      const session = this.sessionByLeader.get(leaderId) ?? new ShareSession(leaderId);
      this.sessionByLeader.set(leaderId, session);
      this.replyByLeader.set(leaderId, this.fetch(session, places, recordsMax));
    }
  }

  /**
   * Sends a ShareFetch request with the pending acknowledgements. It never rejects: a failure is returned in the reply.
   */
  private async fetch(
    session: ShareSession,
    places: ReadonlyMap<string, SharePartition>,
    recordsMax: number,
  ): Promise<Reply> {
    let acks = session.takeAcks();
    if (session.isNew) {
      this.noteLost(acks, SESSION_ERRORS);
      acks = [];
    }
    const sentAtMs = nowMs();
    const maxRecords = Math.min(recordsMax, RECORDS_MAX);
    const request = {
      groupId: this.groupId,
      memberId: this.member.memberId,
      shareSessionEpoch: session.epoch,
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: FETCH_BYTES_MAX,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode:
        recordsMax < RECORDS_MAX ? AcquireMode.RECORD_LIMIT : AcquireMode.BATCH_OPTIMIZED,
      isRenewAck: false,
      ...session.changeTo(places, acks),
    };
    try {
      const response = await this.client.fetchFrom(session.leaderId, shareFetch, request);
      return { session, sentAtMs, acks, response };
    } catch (error) {
      return { session, sentAtMs, acks, response: error as Error };
    }
  }

  /**
   * Updates the share session from a ShareFetch reply, and records the acknowledgements that failed. Returns false, and
   * resets the session, if the whole request failed.
   */
  private noteReply({ session, acks, response }: Reply): boolean {
    if (response instanceof Error || response.errorCode !== ErrorCode.NONE) {
      session.reset();
      const isError = response instanceof Error;
      this.noteLost(acks, isError ? response.message : errorName(response.errorCode));
      return false;
    }
    session.onResponse();
    this.noteRefused(acks, response.responses, ({ acknowledgeErrorCode }) => acknowledgeErrorCode);
    return true;
  }

  private take(response: ShareFetchResponse, { session, sentAtMs }: Reply, out: SharedRecord[]) {
    // The acquisition locks started after the request was sent, so they expire no earlier than this estimate.
    const lockedUntilMs = sentAtMs + response.acquisitionLockTimeoutMs;
    const placeById = this.partitionsByLeader.get(session.leaderId);
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const { partitionIndex: partition, acquiredRecords } = data;
        const place = placeById?.get(sharePartitionKey({ topicId, partition }));
        if (place === undefined) {
          // Release the acquired records, because the partition is no longer assigned to this member.
          for (const { firstOffset, lastOffset } of acquiredRecords) {
            const given = { topic: topicId, topicId, partition };
            session.acknowledge(given, firstOffset, lastOffset, AcknowledgeType.RELEASE);
          }
        } else if (data.errorCode === ErrorCode.NONE) {
          try {
            takeRecords(data, place, session, lockedUntilMs, out);
          } catch (error) {
            if (!(error instanceof ProtocolError)) throw error;
            const text = `fetching ${topicPartitionKey(place)}: ${error.message}`;
            this.deferred ??= new RefusedError(text, ErrorCode.CORRUPT_MESSAGE);
          }
        } else if (isRetriable(data.errorCode)) this.nextLookupAtMs = 0;
        else {
          const text = `fetching ${topicPartitionKey(place)}: ${errorText(data.errorCode)}`;
          this.deferred ??= new RefusedError(text, data.errorCode);
        }
      }
    }
  }

  /**
   * Sends the pending acknowledgements and closes the share session, which makes the broker release all unacknowledged
   * records.
   */
  private async closeSession(session: ShareSession): Promise<void> {
    this.sessionByLeader.delete(session.leaderId);
    const acks = session.takeAcks();
    if (session.isNew) {
      this.noteLost(acks, SESSION_ERRORS);
      return;
    }
    try {
      const response = await this.client.fetchFrom(session.leaderId, shareAcknowledge, {
        groupId: this.groupId,
        memberId: this.member.memberId,
        shareSessionEpoch: FINAL_EPOCH,
        isRenewAck: false,
        topics: acknowledgedTopics(acks),
      });
      if (response.errorCode !== ErrorCode.NONE) this.noteLost(acks, errorName(response.errorCode));
      else this.noteRefused(acks, response.responses, ({ errorCode }) => errorCode);
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
      this.noteLost(acks, error.message);
    }
  }

  private noteRefused<Data extends { readonly partitionIndex: number }>(
    acks: readonly PartitionAcks[],
    responses: readonly { readonly topicId: Uuid; readonly partitions: readonly Data[] }[],
    errorCodeOf: (data: Data) => number,
  ): void {
    const acksById = new Map(acks.map((one) => [sharePartitionKey(one.place), one]));
    for (const { topicId, partitions } of responses) {
      for (const data of partitions) {
        const one = acksById.get(sharePartitionKey({ topicId, partition: data.partitionIndex }));
        const errorCode = errorCodeOf(data);
        if (one === undefined || errorCode === ErrorCode.NONE) continue;
        this.noteLost([one], errorName(errorCode));
      }
    }
  }

  private noteLost(acks: readonly PartitionAcks[], reason: string): void {
    for (const one of acks) {
      const recordCount = ackedRecordCount(one);
      if (recordCount > 0) this.unacknowledged.push({ place: one.place, recordCount, reason });
    }
  }
}

const SESSION_ERRORS = errorName(ErrorCode.SHARE_SESSION_NOT_FOUND);

function batchOf(offset: number, type: number): PartitionAcks['batches'][number] {
  return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] };
}

function leadersOf(topic: MetadataResponseTopic | undefined): Map<number, number> {
  const partitions = topic?.partitions ?? [];
  return new Map(partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]));
}

/**
 * Appends the records in the acquired offset ranges to `out`, and acknowledges missing offsets as gaps. The broker
 * sends whole batches, which may contain records that this member did not acquire.
 */
function takeRecords(
  data: ShareFetchResponsePartitionData,
  place: SharePartition,
  session: ShareSession,
  lockedUntilMs: number,
  out: SharedRecord[],
): void {
  const { topic, topicId, partition } = place;
  const { leaderId } = session;
  const records = recordsOf(data.records as Buffer | null);
  let i = 0;
  for (const { firstOffset, lastOffset, deliveryCount } of data.acquiredRecords) {
    let nextOffset = firstOffset;
    while (i < records.length && records[i]!.offset < firstOffset) i++;
    for (; i < records.length && records[i]!.offset <= lastOffset; i++) {
      const { offset, timestamp, timestampType, key, value, headers } = records[i]!;
      if (offset > nextOffset)
        session.acknowledge(place, nextOffset, offset - 1, AcknowledgeType.GAP);
      nextOffset = offset + 1;
      out.push({
        topic,
        topicId,
        partition,
        offset,
        timestamp,
        timestampType,
        key,
        value,
        headers,
        deliveryCount,
        lockedUntilMs,
        leaderId,
      });
    }
    if (nextOffset <= lastOffset) {
      session.acknowledge(place, nextOffset, lastOffset, AcknowledgeType.GAP);
    }
  }
}

/**
 * Decodes the data records of a partition's response. Fields are copied one by one, here and in `takeRecords`, because
 * an object spread is several times slower.
 */
function recordsOf(bytes: Buffer | null): (DecodedRecord & Pick<FetchedRecord, 'timestampType'>)[] {
  const all: ReturnType<typeof recordsOf> = [];
  if (bytes === null || bytes.length === 0) return all;
  for (const batch of intactBatches(bytes)) {
    const { isControlBatch, timestampType, records } = decodeBatch(batch);
    if (isControlBatch) continue;
    for (const { offset, timestamp, key, value, headers } of records) {
      all.push({ offset, timestamp, timestampType, key, value, headers });
    }
  }
  return all;
}
