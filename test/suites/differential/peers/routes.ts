/** Chooses the node of a cluster to which a client would send a request. */
import type { MetadataResponseTopic } from '../../../../src/protocol/generated/metadata.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { type RequestStep, valuesAt } from '../step.ts';
import type { Deployment } from './deployment.ts';

const TO_LEADER =
  /^(Produce|Fetch|ListOffsets|OffsetForLeaderEpoch|DeleteRecords|DescribeProducers|WriteTxnMarkers|ShareFetch|ShareAcknowledge)$/;
const TO_TRANSACTION_COORDINATOR =
  /^(InitProducerId|Add\w+ToTxn|EndTxn|DescribeTransactions|ListTransactions)$/;
const TO_GROUP_COORDINATOR = /Group|Heartbeat|Offset(Commit|Fetch|Delete)$/;

const TOPIC_PATHS = ['topics', 'topicData', 'markers.topics'];
const PARTITION_PATHS = [
  'partitionData.index',
  'partitions.partition',
  'partitions.partitionIndex',
  'partitionIndexes',
];

export async function routeOf(
  { api, isMisrouted }: RequestStep,
  request: Message,
  deployment: Deployment,
  topics: () => Promise<MetadataResponseTopic[]>,
): Promise<number> {
  const { nodeCount } = deployment.setup;
  if (nodeCount === 1) return 1;
  let nodeId = 1;
  if (TO_LEADER.test(api)) nodeId = leaderOfFirstPartition(request, await topics()) ?? 1;
  else if (TO_TRANSACTION_COORDINATOR.test(api)) nodeId = deployment.coordinatorOf('transaction');
  else if (TO_GROUP_COORDINATOR.test(api)) nodeId = deployment.coordinatorOf('group');
  return isMisrouted ? (nodeId % nodeCount) + 1 : nodeId;
}

function leaderOfFirstPartition(
  request: Message,
  topics: readonly MetadataResponseTopic[],
): number | undefined {
  const [first] = TOPIC_PATHS.flatMap((path) => valuesAt(request, path));
  const [index] = PARTITION_PATHS.flatMap((path) => valuesAt(first, path));
  const identifiers = Object.values(first ?? {});
  const topic = topics.find(
    ({ name, topicId }) => identifiers.includes(name) || identifiers.includes(topicId),
  );
  return topic?.partitions.find(({ partitionIndex }) => partitionIndex === (index ?? 0))?.leaderId;
}
