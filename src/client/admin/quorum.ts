/** Describes the KRaft metadata quorum and changes its voters (KIP-853). Brokers forward these requests to the controller. */

import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { addRaftVoter } from '../../protocol/generated/add-raft-voter.ts';
import {
  type DescribeQuorumResponseNode,
  type DescribeQuorumResponsePartitionData,
  type DescribeQuorumResponseReplicaState,
  describeQuorum,
} from '../../protocol/generated/describe-quorum.ts';
import { removeRaftVoter } from '../../protocol/generated/remove-raft-voter.ts';
import { unregisterController } from '../../protocol/generated/unregister-controller.ts';
import type { Client } from '../client.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import { retry } from '../retries.ts';

/** `default.api.timeout.ms` of Kafka's admin client. */
const ADD_VOTER_TIMEOUT_MS = 60_000;

export type QuorumState = {
  readonly partition: DescribeQuorumResponsePartitionData;
  readonly nodes: readonly DescribeQuorumResponseNode[];
};

export type QuorumReplica = DescribeQuorumResponseReplicaState & {
  readonly role: 'Leader' | 'Follower' | 'Observer';
  /** The number of offsets by which the replica is behind the leader. */
  readonly lag: number;
};

export type Voter = { readonly voterId: number; readonly voterDirectoryId: string };

export type NewVoter = Voter & {
  readonly listeners: { name: string; host: string; port: number }[];
};

export class QuorumAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns the leader, voters and observers of the metadata quorum. Retries while an election is in progress. */
  async describe(): Promise<QuorumState> {
    const partitions = [{ partitionIndex: 0 }];
    const request = { topics: [{ topicName: CLUSTER_METADATA_TOPIC_NAME, partitions }] };
    const response = await retry(
      () => this.client.request(describeQuorum, request),
      ({ errorCode, topics }) => errorCode || (topics[0]?.partitions[0]?.errorCode ?? 0),
    );
    checkResponse('the quorum', response.errorCode, response.errorMessage);
    const partition = response.topics[0]?.partitions[0];
    if (partition === undefined) throw new KafkaError('the quorum: the response is empty');
    checkResponse('the quorum', partition.errorCode, null);
    return { partition, nodes: response.nodes };
  }

  /** Adds a controller to the voters, and resolves when the new set of voters is committed. */
  async addVoter(voter: NewVoter): Promise<void> {
    const { errorCode, errorMessage } = await this.client.request(addRaftVoter, {
      clusterId: null,
      timeoutMs: ADD_VOTER_TIMEOUT_MS,
      ackWhenCommitted: true,
      ...voter,
    });
    checkResponse(`adding controller ${voter.voterId}`, errorCode, errorMessage);
  }

  async removeVoter(voter: Voter): Promise<void> {
    const request = { clusterId: null, ...voter };
    const { errorCode, errorMessage } = await this.client.request(removeRaftVoter, request);
    checkResponse(`removing controller ${voter.voterId}`, errorCode, errorMessage);
  }

  /** Removes the registration of a controller that has left the cluster. */
  async unregisterController(controllerId: number): Promise<void> {
    const { errorCode, errorMessage } = await this.client.request(unregisterController, {
      controllerId,
    });
    checkResponse(`unregistering controller ${controllerId}`, errorCode, errorMessage);
  }
}

/** Returns the leader, then the other voters, then the observers. */
export function quorumReplicas({ partition }: QuorumState): QuorumReplica[] {
  const { currentVoters, observers, leaderId } = partition;
  const leader = currentVoters.find(({ replicaId }) => replicaId === leaderId);
  if (leader === undefined) throw new KafkaError(`the leader ${leaderId} is not among the voters`);
  const withRole = (
    replica: DescribeQuorumResponseReplicaState,
    role: QuorumReplica['role'],
  ): QuorumReplica => ({ ...replica, role, lag: leader.logEndOffset - replica.logEndOffset });
  return [
    withRole(leader, 'Leader'),
    ...currentVoters.filter((it) => it !== leader).map((it) => withRole(it, 'Follower')),
    ...observers.map((it) => withRole(it, 'Observer')),
  ];
}
