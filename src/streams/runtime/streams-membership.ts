/** An instance's membership in a streams group (KIP-1071), whose coordinator assigns the active and standby tasks. */
import type { Client } from '../../client/client.ts';
import { StreamsGroupMember } from '../../client/group/streams-group-member.ts';
import { KafkaError } from '../../client/kafka-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  StreamsGroupHeartbeatResponse as Response,
  StreamsGroupHeartbeatResponseStatus as Status,
  StreamsGroupHeartbeatRequestTaskIds as TaskIds,
  StreamsGroupHeartbeatRequestTopicInfo as TopicInfo,
  StreamsGroupHeartbeatRequestTopology as WireTopology,
} from '../../protocol/generated/streams-group-heartbeat.ts';
import { StreamsStatus } from '../../protocol/streams-status.ts';
import type { InstanceAssignment } from '../core/assignment/task-assignor.ts';
import { StreamsError } from '../core/errors.ts';
import type { Layout } from '../core/plan/partition-counts.ts';
import { changelogsOf, type Topology } from '../core/plan/topology.ts';
import type { Endpoint, Membership, MembershipEvents, Owner } from './membership.ts';
import type { Settings } from './settings.ts';

/** The statuses that stop the instance. The others are temporary, and only delay the assignment. */
const FATAL_STATUSES: readonly number[] = [
  StreamsStatus.STALE_TOPOLOGY,
  StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
  StreamsStatus.SHUTDOWN_APPLICATION,
];

const UNSUPPORTED_HINT = 'If the cluster has no streams groups, omit the option "groupProtocol".';

const HINT_BY_JOIN_ERROR: ReadonlyMap<number | null, string> = new Map([
  [ErrorCode.GROUP_ID_NOT_FOUND, 'Stop the members that use another group protocol first.'],
  [
    ErrorCode.INVALID_REQUEST,
    'If the topology has changed, stop all instances, and start one once with the classic group protocol. That ' +
      'removes the stored topology and keeps the offsets.',
  ],
  [ErrorCode.UNSUPPORTED_VERSION, UNSUPPORTED_HINT],
  [null, UNSUPPORTED_HINT],
]);

export class StreamsMembership implements Membership {
  readonly member: StreamsGroupMember;
  endpoint: Endpoint | null = null;
  owners: readonly Owner[] = [];
  private readonly groupId: string;
  private readonly layout: Layout;
  private readonly settings: Settings;
  private statuses: readonly Status[] = [];

  constructor(
    client: Client,
    topology: Topology,
    layout: Layout,
    settings: Settings,
    events: MembershipEvents,
  ) {
    this.groupId = topology.applicationId;
    this.layout = layout;
    this.settings = settings;
    this.member = new StreamsGroupMember(client, this.groupId, {
      topology: wireTopology(topology, layout, settings),
      rebalanceTimeoutMs: settings.rebalanceTimeoutMs,
      endpoint: () => this.endpoint,
      onResponse: (response) => this.receive(response),
      onLost: () => {
        this.owners = [];
        events.onLost();
      },
    });
  }

  get idleReason(): string | null {
    const [status] = this.statuses;
    return status === undefined || this.member.tasks.active.length > 0
      ? null
      : this.describe(status);
  }

  async join(): Promise<InstanceAssignment> {
    try {
      await this.member.join();
    } catch (cause) {
      if (!(cause instanceof KafkaError) || cause.retriable) throw cause;
      const advice = HINT_BY_JOIN_ERROR.get(cause.code);
      throw advice
        ? new StreamsError(`${cause.message.replace(/\.$/, '')}. ${advice}`, { cause })
        : cause;
    }
    const fatal = this.statuses.find((it) => FATAL_STATUSES.includes(it.statusCode));
    if (fatal !== undefined) throw new StreamsError(this.describe(fatal));
    const { active, standby } = this.member.tasks;
    return { active: this.taskIds(active), standby: this.taskIds(standby), warmup: [] };
  }

  private receive({ status, partitionsByUserEndpoint }: Response): void {
    const known = new Set(this.statuses.map((it) => it.statusCode));
    this.statuses = status ?? this.statuses;
    for (const it of this.statuses) {
      if (FATAL_STATUSES.includes(it.statusCode)) this.member.requestRejoin();
      else if (known.has(it.statusCode)) continue;
      else if (it.statusCode === StreamsStatus.ASSIGNMENT_DELAYED)
        this.settings.logger.info(this.describe(it));
      else this.settings.logger.warn(this.describe(it));
    }
    if (partitionsByUserEndpoint === null) return;
    this.owners = partitionsByUserEndpoint.map(({ userEndpoint, activePartitions }) => {
      const tasks = this.layout.tasks.filter(({ inputTopics, partition }) =>
        activePartitions.some(
          (it) => inputTopics.includes(it.topic) && it.partitions.includes(partition),
        ),
      );
      return { endpoint: userEndpoint, tasks: tasks.map((it) => it.id) };
    });
  }

  private describe({ statusDetail }: Status): string {
    return `streams group "${this.groupId}": ${statusDetail}`;
  }

  private taskIds(tasks: readonly TaskIds[]): string[] {
    const ids = tasks.flatMap((it) =>
      it.partitions.map((partition) => `${it.subtopologyId}_${partition}`),
    );
    const known = new Set(this.layout.tasks.map((it) => it.id));
    const unknown = ids.find((id) => !known.has(id));
    if (unknown === undefined) return ids;
    throw new StreamsError(
      `the coordinator assigned task ${unknown}, so an input topic has gained partitions: restart the application`,
    );
  }
}

/**
 * Describes the topology for the coordinator. Every repartition topic has the partition count that the instance has
 * planned and checked, so the coordinator derives the same tasks and needs no copartition groups.
 */
function wireTopology(topology: Topology, layout: Layout, settings: Settings): WireTopology {
  const { repartitionByTopic } = topology.graph;
  const topicInfo = (name: string): TopicInfo => ({
    name,
    partitions: repartitionByTopic.has(name) ? layout.partitionCounts.get(name)! : 0,
    replicationFactor: settings.replicationFactor ?? 0,
    topicConfigs: Object.entries(
      topology.internalTopics.find((it) => it.name === name)!.config,
    ).map(([key, value]) => ({ key, value })),
  });
  const subtopologies = topology.subtopologies.map((subtopology) => {
    const sources = [...new Set(subtopology.sources.map((it) => it.topic))].sort();
    const sinks = [...new Set(subtopology.nodes.flatMap((it) => it.sinkTopic ?? []))].sort();
    return {
      subtopologyId: String(subtopology.id),
      sourceTopics: sources.filter((it) => !repartitionByTopic.has(it)),
      sourceTopicRegex: [],
      stateChangelogTopics: [...changelogsOf(topology, subtopology).values()].sort().map(topicInfo),
      repartitionSinkTopics: sinks.filter((it) => repartitionByTopic.has(it)),
      repartitionSourceTopics: sources.filter((it) => repartitionByTopic.has(it)).map(topicInfo),
      copartitionGroups: [],
    };
  });
  return { epoch: 0, subtopologies };
}
