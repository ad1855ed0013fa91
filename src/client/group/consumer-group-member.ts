/**
 * A member of a consumer group with the protocol of KIP-848. Every request carries all fields, so the coordinator
 * repeats the assignment, and a lost response needs no recovery.
 */
import {
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeat,
  type ConsumerGroupHeartbeatResponseTopicPartitions as TopicIdPartitions,
} from '../../protocol/generated/consumer-group-heartbeat.ts';
import type { Client } from '../client.ts';
import { KafkaError } from '../kafka-error.ts';
import { HeartbeatMember } from './heartbeat-member.ts';
import { type MemberOptions, REBALANCE_TIMEOUT_MS } from './member.ts';

export class ConsumerGroupMember extends HeartbeatMember<ConsumerGroupHeartbeatResponse> {
  /** `group.remote.assignor`, or null for the broker's default. */
  protected readonly serverAssignor: string | null = null;
  /**
   * `target` is the latest assignment from the coordinator. `applied` is the assignment that the member has reconciled.
   */
  private target: readonly TopicIdPartitions[] = [];
  private applied: readonly TopicIdPartitions[] = [];

  constructor(
    client: Client,
    groupId: string,
    topics: readonly string[],
    options: MemberOptions = {},
  ) {
    super(client, groupId, topics, options);
    if (options.assignor !== undefined) {
      throw new KafkaError('an assignor needs the classic group protocol');
    }
  }

  protected receive({ assignment }: ConsumerGroupHeartbeatResponse): void {
    this.target = assignment?.topicPartitions ?? this.target;
    if (fingerprintOf(this.target) !== fingerprintOf(this.applied)) this.isJoinDue = true;
  }

  protected clearAssignment(): void {
    this.target = [];
    this.applied = [];
  }

  protected async applyTarget(): Promise<void> {
    const { target, topics } = this;
    const metadata = await this.client.fetchMetadata(topics);
    if (this.isClosed) return;
    const nameById = new Map(metadata.topics.map(({ topicId, name }) => [topicId, name!]));
    // Skip topic ids that are not in the metadata yet. Their partitions are assigned after a later heartbeat.
    const resolved = target.filter(({ topicId }) => nameById.has(topicId));
    const partitions = resolved.flatMap(({ topicId, partitions: indexes }) =>
      indexes.map((partition) => ({ topic: nameById.get(topicId)!, partition })),
    );
    await this.reconcile(partitions, null);
    const hasChanged = fingerprintOf(resolved) !== fingerprintOf(this.applied);
    this.applied = resolved;
    this.isJoinDue = topics !== this.topics;
    // Heartbeat at once: the coordinator reassigns revoked partitions only after the member acknowledges the change.
    if (hasChanged) this.scheduleHeartbeat(0);
  }

  protected send(memberEpoch: number): Promise<ConsumerGroupHeartbeatResponse> {
    return this.coordinator.request(consumerGroupHeartbeat, {
      groupId: this.groupId,
      memberId: this.memberId,
      memberEpoch,
      instanceId: this.options.groupInstanceId ?? null,
      rackId: null,
      rebalanceTimeoutMs: this.options.rebalanceTimeoutMs ?? REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [...this.topics],
      subscribedTopicRegex: null,
      serverAssignor: this.serverAssignor,
      topicPartitions: [...this.applied],
    });
  }
}

function fingerprintOf(assignment: readonly TopicIdPartitions[]): string {
  const names = assignment.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => `${topicId}-${partition}`),
  );
  return names.sort().join();
}
