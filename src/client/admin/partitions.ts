/** Moves the replicas of partitions between brokers (KIP-455) and log directories (KIP-113), and elects leaders (KIP-183). */
import { inBatches } from '../../base/collections/batches.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { alterPartitionReassignments } from '../../protocol/generated/alter-partition-reassignments.ts';
import { alterReplicaLogDirs } from '../../protocol/generated/alter-replica-log-dirs.ts';
import { electLeaders } from '../../protocol/generated/elect-leaders.ts';
import { listPartitionReassignments } from '../../protocol/generated/list-partition-reassignments.ts';
import type { Client } from '../client.ts';
import { groupByTopic, type TopicPartition } from '../partition-offsets.ts';
import { OPERATION_TIMEOUT_MS } from './requests.ts';
import type { Result } from './result.ts';

/** The wire codes of Kafka's ElectionType. */
const ELECTION_TYPES = { preferred: 0, unclean: 1 } as const;
/** A controller refuses a request that writes more than 10,000 metadata records. */
const ELECTIONS_PER_REQUEST_MAX = 5000;

export type ElectionType = keyof typeof ELECTION_TYPES;

type ElectionResults = Result & { readonly results: PartitionResult[] };

export type Reassignment = TopicPartition & {
  /** The replicas that are kept, added and removed. */
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
};

/** The wanted replicas of a partition, with the preferred leader first. Null cancels the partition's reassignment. */
export type ReassignmentTarget = TopicPartition & { readonly replicas: readonly number[] | null };

export type PartitionResult = TopicPartition & Result;

export class PartitionAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns the reassignments in progress: all of them, or that of one partition. */
  async listReassignments(
    only?: TopicPartition,
  ): Promise<Result & { readonly reassignments: Reassignment[] }> {
    const response = await this.client.request(listPartitionReassignments, {
      timeoutMs: OPERATION_TIMEOUT_MS,
      topics:
        only === undefined ? null : [{ name: only.topic, partitionIndexes: [only.partition] }],
    });
    const reassignments = response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex, ...rest }) => ({
        topic,
        partition: partitionIndex,
        ...rest,
      })),
    );
    return { errorCode: response.errorCode, errorMessage: response.errorMessage, reassignments };
  }

  /** Starts a reassignment. The first of `replicas` becomes the preferred leader. */
  async reassign(partition: TopicPartition, replicas: readonly number[]): Promise<Result> {
    return (await this.alterReassignments([{ ...partition, replicas }]))[0]!;
  }

  /** Starts or cancels reassignments, and returns a result for each partition. */
  async alterReassignments(
    targets: readonly ReassignmentTarget[],
    { allowReplicationFactorChange = true }: { allowReplicationFactorChange?: boolean } = {},
  ): Promise<PartitionResult[]> {
    const { errorCode, errorMessage, responses } = await this.client.request(
      alterPartitionReassignments,
      {
        timeoutMs: OPERATION_TIMEOUT_MS,
        allowReplicationFactorChange,
        topics: Array.from(groupByTopic(targets), ([name, ofTopic]) => ({
          name,
          partitions: ofTopic.map(({ partition, replicas }) => {
            return { partitionIndex: partition, replicas: replicas && [...replicas] };
          }),
        })),
      },
    );
    if (errorCode !== ErrorCode.NONE) {
      return targets.map(({ topic, partition }) => ({ topic, partition, errorCode, errorMessage }));
    }
    return responses.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex, ...result }) => {
        return { topic, partition: partitionIndex, ...result };
      }),
    );
  }

  /** Starts moving replicas of one broker to another of its log directories, and returns a result for each. */
  async moveToLogDir(
    brokerId: number,
    path: string,
    partitions: readonly TopicPartition[],
  ): Promise<PartitionResult[]> {
    const topics = Array.from(groupByTopic(partitions), ([name, ofTopic]) => {
      return { name, partitions: ofTopic.map(({ partition }) => partition) };
    });
    const { results } = await this.client.requestFrom(brokerId, alterReplicaLogDirs, {
      dirs: [{ path, topics }],
    });
    return results.flatMap(({ topicName: topic, partitions: ofTopic }) =>
      ofTopic.map(({ partitionIndex, errorCode }) => {
        return { topic, partition: partitionIndex, errorCode, errorMessage: null };
      }),
    );
  }

  /** Makes the first replica the leader, if it is in the ISR. */
  async electPreferredLeader(partition: TopicPartition): Promise<Result> {
    const elected = await this.electLeaders('preferred', [partition]);
    return elected.results[0] ?? elected;
  }

  /**
   * Holds leader elections. If `partitions` is null, it holds one for every partition that needs it, and `results` has
   * only those partitions. Many partitions take several requests, which end at the first that fails as a whole.
   */
  async electLeaders(
    type: ElectionType,
    partitions: readonly TopicPartition[] | null,
  ): Promise<ElectionResults> {
    if (partitions === null) return this.electInOneRequest(type, null);
    const results: PartitionResult[] = [];
    for (const batch of inBatches(partitions, ELECTIONS_PER_REQUEST_MAX)) {
      const elected = await this.electInOneRequest(type, batch);
      results.push(...elected.results);
      if (elected.errorCode !== ErrorCode.NONE) return { ...elected, results };
    }
    return { errorCode: ErrorCode.NONE, errorMessage: null, results };
  }

  private async electInOneRequest(
    type: ElectionType,
    partitions: readonly TopicPartition[] | null,
  ): Promise<ElectionResults> {
    const { errorCode, replicaElectionResults } = await this.client.request(electLeaders, {
      electionType: ELECTION_TYPES[type],
      topicPartitions:
        partitions &&
        Array.from(groupByTopic(partitions), ([topic, ofTopic]) => {
          return { topic, partitions: ofTopic.map(({ partition }) => partition) };
        }),
      timeoutMs: OPERATION_TIMEOUT_MS,
    });
    const results = replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId, ...result }) => {
        return { topic, partition: partitionId, ...result };
      }),
    );
    return { errorCode, errorMessage: null, results };
  }
}
