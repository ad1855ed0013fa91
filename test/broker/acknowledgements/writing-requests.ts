/** The requests whose success promises that something is stored, each with the topic that stores it. */
import {
  GROUP_METADATA_TOPIC_NAME as OFFSETS,
  SHARE_GROUP_STATE_TOPIC_NAME as SHARE_STATE,
  TRANSACTION_STATE_TOPIC_NAME as TRANSACTIONS,
} from '../../../src/base/internal-topics.ts';
import type { ApiName, PartialRequest } from '../../simulator/messages.ts';
import { batchOf, produceRequest } from '../../simulator/topics.ts';
import { type TestProducer, transactionalBatch } from '../../simulator/transactions.ts';
import type { StallingCluster } from './stalling-cluster.ts';

export type Write = {
  /** The topic whose partition must store the change before the response. */
  readonly storedIn: string;
  /** Sends the request, and returns a function that returns the response once it has arrived. */
  send(): () => unknown;
};

/** A share group's initialized state for a new topic. It is also a request about that state. */
type ShareState = {
  readonly groupId: string;
  readonly name: string;
  readonly topicId: string;
  readonly topics: { topicId: string; partitions: { partition: number }[] }[];
};

type Prepare = (cluster: StallingCluster) => Write;

/** The timeout of each wait for a commit. */
export const TIMEOUT_MS = 400;
const RANGE = [{ name: 'range', metadata: Buffer.alloc(0) }];

/** Returns a request for the leader of `storedIn`, or else of `servedBy`. */
function write<A extends ApiName>(
  cluster: StallingCluster,
  [storedIn, servedBy = storedIn]: readonly [string, string?],
  api: A,
  version: number,
  request: PartialRequest<A>,
): Write {
  return { storedIn, send: () => cluster.send(cluster.leaderOf(servedBy), api, version, request) };
}

/** Creates the coordinators' topics, and waits until each coordinator has loaded. */
export function startCoordinators(cluster: StallingCluster): void {
  const { topicId } = cluster.newTopic();
  for (const keyType of [0, 1, 2])
    cluster.prepare(1, 'FindCoordinator', 6, { keyType, coordinatorKeys: [`g:${topicId}:0`] });
  newProducer(cluster);
  newShareState(cluster);
}

export function newProducer(cluster: StallingCluster): TestProducer {
  const request = { transactionalId: cluster.newName(), transactionTimeoutMs: 900_000 };
  const reply = cluster.prepare(cluster.leaderOf(TRANSACTIONS), 'InitProducerId', 4, request);
  return { ...request, producerId: reply.producerId, producerEpoch: reply.producerEpoch };
}

export function transactionalProduce(producer: TestProducer, topic: string, acks = -1) {
  const request = produceRequest(topic, 0, transactionalBatch(producer, ['record']), acks);
  return { ...request, transactionalId: producer.transactionalId } as PartialRequest<'Produce'>;
}

export function markerOf(producer: TestProducer, name: string): PartialRequest<'WriteTxnMarkers'> {
  const topics = [{ name, partitionIndexes: [0] }];
  return { markers: [{ ...producer, transactionResult: true, coordinatorEpoch: 1000, topics }] };
}

function newOffset(cluster: StallingCluster) {
  const topics = [
    { name: cluster.newTopic().name, partitions: [{ partitionIndex: 0, committedOffset: 1 }] },
  ];
  return { groupId: cluster.newName(), topics };
}

function committedOffset(cluster: StallingCluster) {
  const request = newOffset(cluster);
  cluster.prepare(cluster.leaderOf(OFFSETS), 'OffsetCommit', 9, request);
  return request;
}

export function newShareState(cluster: StallingCluster): ShareState {
  const { name, topicId } = cluster.newTopic();
  const topics = [{ topicId, partitions: [{ partition: 0, stateEpoch: 1, startOffset: 0 }] }];
  const request = { groupId: cluster.newName(), topics };
  cluster.prepare(cluster.leaderOf(SHARE_STATE), 'InitializeShareGroupState', 0, request);
  return { ...request, name, topicId };
}

/** Returns the first ShareFetch of a member. */
export function shareFetchOf({ groupId, topicId }: ShareState): PartialRequest<'ShareFetch'> {
  const limits = { maxWaitMs: 60_000, minBytes: 1, maxRecords: 1, batchSize: 1 };
  return { ...limits, groupId, memberId: 'm', topics: [{ topicId, partitions: [{}] }] };
}

/** Returns a request that accepts a record which the member has acquired, and the record's topic. */
export function acquiredRecord(
  cluster: StallingCluster,
): ShareState & { request: PartialRequest<'ShareFetch'> } {
  const state = newShareState(cluster);
  const { name, topicId } = state;
  cluster.prepare(1, 'Produce', 12, produceRequest(name, 0, batchOf(['record'])));
  const fetch = shareFetchOf(state);
  // The session lasts only as long as its connection.
  const fetched = cluster.send(1, 'ShareFetch', 1, fetch);
  cluster.runUntil(() => fetched() !== undefined, 'the record');
  const partitions = [{ acknowledgementBatches: [{ acknowledgeTypes: [1] }] }];
  const topics = [{ topicId, partitions }];
  return { ...state, request: { ...fetch, maxWaitMs: 0, shareSessionEpoch: 1, topics } };
}

const recordWrites: Record<string, Prepare> = {
  'Produce with acks=all': (cluster) => {
    const { name } = cluster.newTopic();
    return write(cluster, [name], 'Produce', 12, {
      ...produceRequest(name, 0, batchOf(['a', 'b'])),
      timeoutMs: TIMEOUT_MS,
    });
  },
  'Produce to several topics': (cluster) => {
    const names = [0, 1, 2].map(() => cluster.newTopic().name);
    const topicData = names.map((name) => ({ name, partitionData: [{ records: batchOf(['a']) }] }));
    return write(cluster, [names[1]!], 'Produce', 12, {
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData,
    });
  },
  'the retry of an idempotent Produce': (cluster) => {
    const { name } = cluster.newTopic();
    const records = batchOf(['a'], { producerId: 1e6, producerEpoch: 0, baseSequence: 0 });
    const { send } = write(cluster, [name], 'Produce', 12, produceRequest(name, 0, records));
    const sendTwice = () => {
      send();
      cluster.runFor(20);
      return send();
    };
    return { storedIn: name, send: sendTwice };
  },
};

const groupWrites: Record<string, Prepare> = {
  OffsetCommit: (cluster) => write(cluster, [OFFSETS], 'OffsetCommit', 9, newOffset(cluster)),
  OffsetDelete: (cluster) => write(cluster, [OFFSETS], 'OffsetDelete', 0, committedOffset(cluster)),
  DeleteGroups: (cluster) => {
    const groupsNames = [committedOffset(cluster).groupId];
    return write(cluster, [OFFSETS], 'DeleteGroups', 2, { groupsNames });
  },
  SyncGroup: (cluster) => {
    const groupId = cluster.newName();
    const join = {
      groupId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'other',
      protocols: RANGE,
    };
    const { memberId, generationId } = cluster.prepare(
      cluster.leaderOf(OFFSETS),
      'JoinGroup',
      3,
      join,
    );
    return write(cluster, [OFFSETS], 'SyncGroup', 3, { groupId, memberId, generationId });
  },
  ConsumerGroupHeartbeat: (cluster) =>
    write(cluster, [OFFSETS], 'ConsumerGroupHeartbeat', 1, {
      groupId: cluster.newName(),
      memberId: 'm',
      rebalanceTimeoutMs: 1000,
      subscribedTopicNames: ['none'],
      topicPartitions: [],
    }),
};

const transactionWrites: Record<string, Prepare> = {
  InitProducerId: (cluster) =>
    write(cluster, [TRANSACTIONS], 'InitProducerId', 4, {
      transactionalId: cluster.newName(),
      transactionTimeoutMs: 1000,
    }),
  AddOffsetsToTxn: (cluster) =>
    write(cluster, [TRANSACTIONS], 'AddOffsetsToTxn', 3, { ...newProducer(cluster), groupId: 'g' }),
  'Produce that adds its partition to a transaction': (cluster) => {
    const { name } = cluster.newTopic(cluster.followersOf(TRANSACTIONS)[0]);
    const request = transactionalProduce(newProducer(cluster), name, 1);
    return write(cluster, [TRANSACTIONS, name], 'Produce', 12, request);
  },
  TxnOffsetCommit: (cluster) => {
    const request = { ...newProducer(cluster), ...newOffset(cluster) };
    cluster.prepare(cluster.leaderOf(TRANSACTIONS), 'AddOffsetsToTxn', 3, request);
    return write(cluster, [OFFSETS], 'TxnOffsetCommit', 3, request);
  },
  EndTxn: (cluster) => {
    const producer = newProducer(cluster);
    cluster.prepare(1, 'Produce', 12, transactionalProduce(producer, cluster.newTopic().name));
    return write(cluster, [TRANSACTIONS], 'EndTxn', 5, { ...producer, committed: true });
  },
  WriteTxnMarkers: (cluster) => {
    const [producer, { name }] = [newProducer(cluster), cluster.newTopic()];
    cluster.prepare(1, 'Produce', 12, transactionalProduce(producer, name));
    return write(cluster, [name], 'WriteTxnMarkers', 1, markerOf(producer, name));
  },
  'WriteTxnMarkers for committed offsets': (cluster) =>
    write(cluster, [OFFSETS], 'WriteTxnMarkers', 1, markerOf(newProducer(cluster), OFFSETS)),
};

const shareWrites: Record<string, Prepare> = {
  WriteShareGroupState: (cluster) =>
    write(cluster, [SHARE_STATE], 'WriteShareGroupState', 0, newShareState(cluster)),
  DeleteShareGroupState: (cluster) =>
    write(cluster, [SHARE_STATE], 'DeleteShareGroupState', 0, newShareState(cluster)),
  AlterShareGroupOffsets: (cluster) =>
    write(cluster, [SHARE_STATE, OFFSETS], 'AlterShareGroupOffsets', 0, {
      groupId: cluster.newName(),
      topics: [{ topicName: cluster.newTopic().name, partitions: [{ startOffset: 0 }] }],
    }),
  ShareAcknowledge: (cluster) => {
    const { name, request } = acquiredRecord(cluster);
    return write(cluster, [SHARE_STATE, name], 'ShareAcknowledge', 1, request);
  },
  'ShareFetch with an acknowledgement': (cluster) => {
    const { name, request } = acquiredRecord(cluster);
    return write(cluster, [SHARE_STATE, name], 'ShareFetch', 1, request);
  },
};

export const WRITES: Readonly<Record<string, Prepare>> = {
  ...recordWrites,
  ...groupWrites,
  ...transactionWrites,
  ...shareWrites,
};
