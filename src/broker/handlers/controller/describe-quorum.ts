/** DescribeQuorum returns the metadata quorum's leader, its voters, and each replica's progress (KIP-836). */
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../../protocol/generated/describe-quorum.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleDescribeQuorum(
  broker: ControllerPorts,
  context: RequestContext,
  request: DescribeQuorumRequest,
): void {
  broker.reply(context.ticket, describe(broker, request));
}

function describe(
  broker: ControllerPorts,
  { topics }: DescribeQuorumRequest,
): DescribeQuorumResponse {
  const [topic] = topics;
  const isOurs =
    topics.length === 1 &&
    topic!.topicName === CLUSTER_METADATA_TOPIC_NAME &&
    topic!.partitions.length === 1 &&
    topic!.partitions[0]!.partitionIndex === 0;
  if (!isOurs) return unknownPartitions(topics);
  const { partition, nodes } = broker.quorum.describe();
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    topics: [{ topicName: CLUSTER_METADATA_TOPIC_NAME, partitions: [partition] }],
    // A standalone node reports no listeners, because it does not listen on the address in its voter record. That
    // address exists only so that Apache Kafka can start on the same data directory.
    nodes: broker.config.isStandalone ? nodes.map((node) => ({ ...node, listeners: [] })) : nodes,
  };
}

function unknownPartitions(topics: DescribeQuorumRequest['topics']): DescribeQuorumResponse {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        errorMessage: null,
        leaderId: 0,
        leaderEpoch: 0,
        highWatermark: 0,
        currentVoters: [],
        observers: [],
      })),
    })),
    nodes: [],
  };
}
