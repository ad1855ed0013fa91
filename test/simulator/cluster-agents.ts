/**
 * Clients of a simulated cluster. Each client is a generator that yields either requests for a node or a sleep. It
 * receives the responses; some are missing if the connection was lost or the request timed out.
 */
import type { Partition } from '../../src/broker/replication/partition.ts';
import { ErrorCode, errorName } from '../../src/protocol/error-codes.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';
import type { SimCluster } from './sim-cluster.ts';
import type { SimConnection } from './sim-net.ts';
import {
  batchesOf,
  batchOf,
  FETCH_BY_NAME,
  type FetchedPartition,
  fetchRequest,
  produceRequest,
} from './topics.ts';
import {
  type ClientConnection,
  PARTITIONS,
  type Sent,
  TOPIC as TRANSACTION_TOPIC,
  type TransactionClient,
} from './transaction-client.ts';
import type { Poll } from './transaction-history.ts';
import { withoutAborted } from './transactions.ts';

type Wish =
  | { readonly kind: 'sleep'; readonly ms: number; readonly pauseMs: number }
  | {
      readonly kind: 'ask';
      readonly nodeId: number;
      readonly apiName: ApiName;
      readonly apiVersion: number;
      /** The requests are pipelined: sent in order without waiting for responses. */
      readonly requests: readonly object[];
      /** If true, the client never times out: the broker must respond or close the connection. */
      readonly isPatient?: boolean;
    };

export type Script = Generator<Wish, void, unknown>;

/** After this time without a response, a client abandons the request and closes the connection. */
const CLIENT_TIMEOUT_MS = 15_000;
/** No request may take this long. Forwarded requests have the longest timeout, one minute. */
const PATIENCE_MS = 120_000;
const RETRY_MS = 20;

export class Agent {
  readonly name: string;
  private readonly cluster: SimCluster;
  private readonly script: Script;
  private connection: SimConnection | null = null;
  private wakeAtMs = 0;
  /** The time that the client sleeps beyond `wakeAtMs`, except in a burst. */
  private pauseMs = 0;
  private askedCount = 0;
  /** The API name of the request that must get a response, if any. */
  private owed: string | null = null;

  constructor(cluster: SimCluster, name: string, script: Script) {
    this.cluster = cluster;
    this.name = name;
    this.script = script;
  }

  act(isBurst: boolean): void {
    const { connection, cluster } = this;
    const { nowMs } = cluster.clock;
    if (connection === null) {
      if (nowMs >= this.wakeAtMs + (isBurst ? 0 : this.pauseMs)) this.goOn([]);
      return;
    }
    const { replies, isClosed } = connection;
    const isAnswered = replies.length === this.askedCount;
    if (!isAnswered && !isClosed && nowMs < this.wakeAtMs) return;
    if (this.owed !== null && !isAnswered && !isClosed) {
      throw new Error(`${this.name} waits for ${this.owed} for ever`);
    }
    if (!isClosed) connection.cut();
    this.connection = null;
    this.goOn(replies.map(({ body }) => body));
  }

  private goOn(answers: readonly unknown[]): void {
    const { cluster } = this;
    const { value: wish, done } = this.script.next(answers);
    if (done || wish === undefined) throw new Error(`${this.name} has ended`);
    const { nowMs } = cluster.clock;
    this.wakeAtMs = nowMs + (wish.kind === 'sleep' ? wish.ms : CLIENT_TIMEOUT_MS);
    this.pauseMs = wish.kind === 'sleep' ? wish.pauseMs : 0;
    if (wish.kind === 'sleep') return;
    const node = cluster.node(wish.nodeId);
    if (!node.isUp || !node.sim.broker.isReady) {
      // The node is not accepting connections.
      this.wakeAtMs = nowMs + RETRY_MS;
      return;
    }
    this.owed = wish.isPatient === true ? wish.apiName : null;
    if (this.owed !== null) this.wakeAtMs = nowMs + PATIENCE_MS;
    this.connection = node.sim.connect();
    this.askedCount = wish.requests.length;
    for (const request of wish.requests) {
      this.connection.send(wish.apiName, wish.apiVersion, request as PartialRequest<ApiName>);
    }
  }
}

function* ask<A extends ApiName>(
  nodeId: number,
  apiName: A,
  apiVersion: number,
  request: PartialRequest<A>,
  isPatient = false,
): Generator<Wish, ResponseOf<A> | null, unknown> {
  const requests = [request];
  const wish = { kind: 'ask', nodeId, apiName, apiVersion, requests, isPatient } as const;
  const [reply] = (yield wish) as ResponseOf<A>[];
  return reply ?? null;
}

/** Traffic determines the cost of a seed, so clients also pause for `pauseMs`, except in the bursts around faults. */
function sleep(ms = RETRY_MS, pauseMs = 80): Wish {
  return { kind: 'sleep', ms, pauseMs };
}

export function findPartition(
  cluster: SimCluster,
  nodeId: number,
  topic: string,
  index: number,
): Partition | undefined {
  return cluster.node(nodeId).sim.broker.partitions.find(topic, index);
}

/**
 * Looks up the leader on a random running node, whose metadata may be stale. Like a real client, it ignores a leader
 * epoch older than one it has already seen (KIP-320).
 */
class LeaderGuess {
  leaderEpoch = -1;
  private readonly cluster: SimCluster;
  private readonly topic: string;
  private readonly index: number;

  constructor(cluster: SimCluster, topic: string, index: number) {
    this.cluster = cluster;
    this.topic = topic;
    this.index = index;
  }

  find(): number | undefined {
    const { cluster, topic, index } = this;
    const up = cluster.nodes.filter(({ isUp, sim }) => isUp && sim.broker.isReady);
    if (up.length === 0) return undefined;
    const { nodeId } = up[cluster.prng.below(up.length)]!;
    const partition = findPartition(cluster, nodeId, topic, index);
    if (partition === undefined || partition.leaderEpoch < this.leaderEpoch) return undefined;
    this.leaderEpoch = partition.leaderEpoch;
    return partition.leaderId < 0 ? undefined : partition.leaderId;
  }
}

export type ProducerRecord = {
  readonly topic: string;
  readonly index: number;
  /** The acknowledged offset, by value. */
  readonly acknowledged: Map<string, number>;
  /** How often no replica was left with all of the producer's records. Each time ends its session. */
  lossCount: number;
  sent: number;
};

type SentRecord = { readonly value: string; readonly batch: Buffer; isAcknowledged: boolean };

/** The number of batches that an idempotent producer may have in flight, and that a broker retains per producer. */
const IN_FLIGHT_MAX = 5;

/**
 * Runs an idempotent producer for one partition. It pipelines batches and retries the unacknowledged ones in order. No
 * batch is more than five ahead of the oldest unacknowledged one.
 */
export function* produceForever(cluster: SimCluster, name: string, record: ProducerRecord): Script {
  for (;;) yield* produceUntilLoss(cluster, name, record);
}

function* produceUntilLoss(cluster: SimCluster, name: string, record: ProducerRecord): Script {
  const { lossCount, sent: firstSent } = record;
  const leader = new LeaderGuess(cluster, record.topic, record.index);
  const { producerId, producerEpoch } = yield* initProducer(cluster);
  const inFlight: SentRecord[] = [];
  while (record.lossCount === lossCount) {
    const leaderId = leader.find();
    if (leaderId === undefined) {
      yield sleep();
      continue;
    }
    const count = 1 + cluster.prng.below(IN_FLIGHT_MAX);
    while (inFlight.length < count) {
      const value = `${name}-${record.sent}`;
      const baseSequence = record.sent++ - firstSent;
      const batch = batchOf([value], { producerId, producerEpoch, baseSequence });
      inFlight.push({ value, batch, isAcknowledged: false });
    }
    yield* sendAll(leaderId, record, inFlight);
    while (inFlight[0]?.isAcknowledged === true) inFlight.shift();
    yield inFlight.length > 0 ? sleep() : sleep(0, cluster.prng.below(400));
  }
}

function* initProducer(
  cluster: SimCluster,
): Generator<Wish, { producerId: number; producerEpoch: number }, unknown> {
  for (;;) {
    const nodeId = 1 + cluster.prng.below(cluster.nodes.length);
    const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const reply = yield* ask(nodeId, 'InitProducerId', 4, request);
    if (reply?.errorCode === ErrorCode.NONE) return reply;
    yield sleep();
  }
}

function* sendAll(
  nodeId: number,
  record: ProducerRecord,
  inFlight: readonly SentRecord[],
): Generator<Wish, void, unknown> {
  const { topic, index, acknowledged, lossCount } = record;
  const unacknowledged = inFlight.filter(({ isAcknowledged }) => !isAcknowledged);
  const requests = unacknowledged.map(({ batch }) => {
    // The broker modifies the batch in place, so send a copy.
    return { ...produceRequest(topic, index, Buffer.from(batch)), timeoutMs: 3000 };
  });
  const wish = { kind: 'ask', nodeId, apiName: 'Produce', apiVersion: 12, requests } as const;
  const replies = (yield wish) as ResponseOf<'Produce'>[];
  replies.forEach((reply, i) => {
    const { errorCode, baseOffset } = reply.responses[0]!.partitionResponses[0]!;
    const sent = unacknowledged[i]!;
    sent.isAcknowledged = errorCode === ErrorCode.NONE;
    if (sent.isAcknowledged) acknowledged.set(sent.value, baseOffset);
    // A sequence gap is expected after a rejected batch.
    const isGap =
      errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER &&
      (sent !== inFlight[0] || record.lossCount > lossCount);
    if (PRODUCE_VIOLATIONS.has(errorCode) && !isGap) {
      throw new Error(`${sent.value} of ${topic}-${index}: ${errorName(errorCode)}`);
    }
  });
}

/** Errors that must not occur, because no other producer uses this id and its batches arrive in order. */
const PRODUCE_VIOLATIONS: ReadonlySet<number> = new Set([
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

export type ConsumerRecord = {
  readonly topic: string;
  readonly index: number;
  readonly seen: Map<number, string>;
  nextOffset: number;
  /** The consumer's rack; the leader may redirect it to a follower there. With '', it reads only from leaders. */
  readonly rackId: string;
  nearReads: number;
};

/**
 * Reads every record once, from the first offset. A record that it has read must never disappear. Like a real client,
 * it returns to the leader when a follower responds with an error (KIP-392).
 */
export function* consumeForever(cluster: SimCluster, record: ConsumerRecord): Script {
  const { topic, index } = record;
  const { rackId } = record;
  const leader = new LeaderGuess(cluster, topic, index);
  let nearId: number | null = null;
  for (;;) {
    const leaderId = leader.find();
    if (leaderId === undefined) {
      yield sleep();
      continue;
    }
    const isNear = nearId !== null && nearId !== leaderId;
    const { nextOffset } = record;
    const request = fetchRequest(topic, index, nextOffset, { maxWaitMs: 300, rackId });
    request.topics![0]!.partitions![0]!.currentLeaderEpoch = leader.leaderEpoch;
    const reply = yield* ask(nearId ?? leaderId, 'Fetch', FETCH_BY_NAME, request);
    const partition = reply?.responses[0]?.partitions[0];
    // The simulation rewinds a consumer whose records no replica holds any more.
    if (record.nextOffset !== nextOffset) continue;
    nearId = nextNearId(nearId, partition);
    // A follower may not have the offset yet, but the leader must.
    if (partition?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && !isNear) {
      throw new Error(`${topic}-${index} has no offset ${record.nextOffset} any more`);
    }
    if (partition === undefined || partition.errorCode !== ErrorCode.NONE) {
      yield sleep();
      continue;
    }
    for (const { records, lastOffset } of batchesOf(partition)) {
      for (const { offset, value } of records) record.seen.set(offset, String(value));
      record.nextOffset = lastOffset + 1;
      if (isNear) record.nearReads++;
    }
    yield sleep(5, cluster.prng.below(200));
  }
}

/** Returns the replica to fetch from next, or null for the leader. */
function nextNearId(nearId: number | null, partition: FetchedPartition | undefined): number | null {
  if (partition === undefined || partition.errorCode !== ErrorCode.NONE) return null;
  return partition.preferredReadReplica >= 0 ? partition.preferredReadReplica : nearId;
}

/** Reads a partition of the transactions' topic with `read_committed`. */
export function* pollForever(cluster: SimCluster, partition: number, polls: Poll[]): Script {
  const leader = new LeaderGuess(cluster, TRANSACTION_TOPIC, partition);
  for (let nextOffset = 0; ; ) {
    yield sleep(5, cluster.prng.below(200));
    const leaderId = leader.find();
    if (leaderId === undefined) continue;
    const options = { maxWaitMs: 300, isolationLevel: 1 };
    const request = fetchRequest(TRANSACTION_TOPIC, partition, nextOffset, options);
    const reply = yield* ask(leaderId, 'Fetch', FETCH_BY_NAME, request);
    const data = reply?.responses[0]?.partitions[0];
    const batches = data?.errorCode === ErrorCode.NONE ? batchesOf(data) : [];
    if (batches.length === 0) continue;
    const values = withoutAborted(batches, data!.abortedTransactions ?? []);
    polls.push({ reader: 'reader', partition, at: cluster.clock.nowMs, values });
    nextOffset = batches.at(-1)!.lastOffset + 1;
  }
}

export type CommitterRecord = { readonly group: string; attempted: number; acknowledged: number };

/** Commits increasing offsets, one at a time, for a group without members. */
export function* commitForever(
  cluster: SimCluster,
  topic: string,
  record: CommitterRecord,
): Script {
  const { group } = record;
  for (;;) {
    const nodeId = yield* findCoordinator(cluster, group);
    const topics = [
      { name: topic, partitions: [{ partitionIndex: 0, committedOffset: ++record.attempted }] },
    ];
    const request = { groupId: group, generationIdOrMemberEpoch: -1, memberId: '', topics };
    const reply = yield* ask(nodeId, 'OffsetCommit', 8, request);
    const errorCode = reply?.topics[0]?.partitions[0]?.errorCode;
    if (errorCode === ErrorCode.NONE) record.acknowledged = record.attempted;
    yield sleep(RETRY_MS, cluster.prng.below(400));
  }
}

export type AdminRecord = {
  created: number;
  readonly alive: Set<string>;
  readonly deleted: Set<string>;
};

/** Creates topics and deletes some of them, through random brokers. */
export function* administerForever(cluster: SimCluster, record: AdminRecord): Script {
  for (;;) {
    const nodeId = 1 + cluster.prng.below(cluster.nodes.length);
    const name = `topic-${record.created}`;
    const topics = [{ name, numPartitions: 1, replicationFactor: 3 }];
    const request = { topics, timeoutMs: 10_000 };
    const created = yield* ask(nodeId, 'CreateTopics', 7, request, true);
    const errorCode = created?.topics[0]?.errorCode;
    // An earlier attempt whose response was lost may have created the topic.
    const isThere = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
    if (isThere) {
      record.created++;
      record.alive.add(name);
      if (cluster.prng.chance(0.6)) yield* deleteTopic(cluster, name, record);
    }
    yield isThere ? sleep(300, 3000) : sleep();
  }
}

function* deleteTopic(
  cluster: SimCluster,
  name: string,
  record: AdminRecord,
): Generator<Wish, void, unknown> {
  // From here on, the topic may or may not exist.
  record.alive.delete(name);
  for (;;) {
    const nodeId = 1 + cluster.prng.below(cluster.nodes.length);
    const request = { topicNames: [name], timeoutMs: 10_000 };
    const deleted = yield* ask(nodeId, 'DeleteTopics', 5, request, true);
    const errorCode = deleted?.responses[0]?.errorCode;
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      record.deleted.add(name);
      return;
    }
    yield sleep();
  }
}

/** Holds a transactional client's request until it is routed to the right broker. */
export class RoutedConnection implements ClientConnection {
  readonly replies: { body: unknown }[] = [];
  private request: Sent | null = null;

  send<A extends ApiName>(apiName: A, apiVersion: number, body: PartialRequest<A>): number {
    this.request = { apiName, apiVersion, body };
    return 0;
  }

  take(): Sent | null {
    const { request } = this;
    this.request = null;
    return request;
  }
}

/** Runs a transactional client and routes each of its requests to the right broker. */
export function* transactForever(
  cluster: SimCluster,
  client: TransactionClient,
  connection: RoutedConnection,
): Script {
  const leaders = Array.from(
    { length: PARTITIONS },
    (_, index) => new LeaderGuess(cluster, TRANSACTION_TOPIC, index),
  );
  for (;;) {
    client.step();
    const sent = connection.take();
    if (sent !== null) {
      const nodeId = yield* route(cluster, client, leaders, sent);
      const body = yield* ask(nodeId, sent.apiName, sent.apiVersion, sent.body as never);
      if (body === null) client.reconnect(connection);
      else connection.replies.push({ body });
    }
    yield sleep(5, cluster.prng.below(100));
  }
}

function* route(
  cluster: SimCluster,
  client: TransactionClient,
  leaders: readonly LeaderGuess[],
  { apiName, body }: Sent,
): Generator<Wish, number, unknown> {
  if (apiName === 'TxnOffsetCommit') return yield* findCoordinator(cluster, client.group);
  if (apiName !== 'Produce') return yield* findCoordinator(cluster, client.transactionalId, 1);
  const { topicData } = body as PartialRequest<'Produce'>;
  for (;;) {
    const leaderId = leaders[topicData![0]!.partitionData![0]!.index!]!.find();
    if (leaderId !== undefined) return leaderId;
    yield sleep();
  }
}

function* findCoordinator(
  cluster: SimCluster,
  key: string,
  keyType = 0,
): Generator<Wish, number, unknown> {
  for (;;) {
    const anyId = 1 + cluster.prng.below(cluster.nodes.length);
    const reply = yield* ask(anyId, 'FindCoordinator', 3, { key, keyType });
    if (reply?.errorCode === ErrorCode.NONE) return reply.nodeId;
    yield sleep();
  }
}
