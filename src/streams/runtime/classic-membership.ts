/**
 * An instance's membership in its classic group. The protocol type is `consumer`, so that lag tools work,
 * and the protocol name is Odradek's own, so that the coordinator refuses to mix it with Java instances.
 */

import { md5 } from '../../base/hash.ts';
import { tryParseJson } from '../../base/json/try-parse.ts';
import type { Client } from '../../client/client.ts';
import type { GroupAssignment, MemberSubscription } from '../../client/group/assignor.ts';
import { GroupMember } from '../../client/group/group-member.ts';
import { KafkaError } from '../../client/kafka-error.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { assignTasks, type InstanceAssignment } from '../core/assignment/task-assignor.ts';
import { StreamsError } from '../core/errors.ts';
import type { Layout } from '../core/plan/partition-counts.ts';
import { hasChangelog } from '../core/plan/topology.ts';
import {
  type Endpoint,
  inputPartitions,
  type LocalTasks,
  type Membership,
  type MembershipEvents,
  type Owner,
} from './membership.ts';
import type { Settings } from './settings.ts';

/** The user data of a subscription, as JSON. */
type SubscriptionInfo = LocalTasks & {
  readonly fingerprint: string;
  readonly endpoint: Endpoint | null;
};

/** The user data of an assignment, as JSON. */
type Assignment = InstanceAssignment & {
  readonly fingerprint: string;
  readonly owners: readonly Owner[];
};

export class ClassicMembership implements Membership {
  readonly member: GroupMember;
  endpoint: Endpoint | null = null;
  owners: readonly Owner[] = [];
  idleReason: string | null = null;
  private readonly groupId: string;
  private readonly layout: Layout;
  private readonly settings: Settings;
  /** The tasks whose topics the member has subscribed to. Topic patterns can replace those of the layout. */
  private subscribedTasks: Layout['tasks'];
  private userData: Buffer | null = null;

  constructor(
    client: Client,
    groupId: string,
    layout: Layout,
    settings: Settings,
    events: MembershipEvents,
  ) {
    this.groupId = groupId;
    this.layout = layout;
    this.settings = settings;
    this.subscribedTasks = layout.tasks;
    const report = (): SubscriptionInfo => ({
      ...events.localTasks(),
      fingerprint: this.fingerprint,
      endpoint: this.endpoint,
    });
    const { sessionTimeoutMs, rebalanceTimeoutMs, instanceId } = settings;
    this.member = new GroupMember(client, groupId, this.topics, {
      ...(instanceId === undefined ? {} : { groupInstanceId: instanceId }),
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      // Processing pauses until every instance has noticed a rebalance, so heartbeats are frequent.
      heartbeatIntervalMs: Math.min(500, sessionTimeoutMs / 4),
      assignor: {
        name: 'odradek-streams',
        isCooperative: true,
        userData: () => Buffer.from(JSON.stringify(report())),
        assign: (members) => this.assign(members),
      },
      listener: {
        onAssigned: (_partitions, userData) => {
          this.userData = userData;
        },
        onRevoked: (_partitions, isLost) => {
          if (!isLost) return;
          this.owners = [];
          events.onLost();
        },
      },
    });
  }

  private get topics(): string[] {
    return [...new Set(this.layout.tasks.flatMap((it) => it.inputTopics))];
  }

  /**
   * A hash of the task ids and their input topics. The group leader assigns no tasks to an instance with a different
   * hash.
   */
  private get fingerprint(): string {
    return md5(this.layout.tasks.map((it) => `${it.id}:${it.inputTopics.toSorted()};`)).toString(
      'hex',
    );
  }

  async join(): Promise<InstanceAssignment> {
    if (this.subscribedTasks !== this.layout.tasks) this.member.subscribe(this.topics);
    this.subscribedTasks = this.layout.tasks;
    try {
      await this.member.join();
    } catch (cause) {
      if (!(cause instanceof KafkaError) || cause.code !== ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
        throw cause;
      throw new StreamsError(
        `group "${this.groupId}" has members of another kind, such as Java instances, plain consumers or ` +
          'instances with another "groupProtocol": stop them first',
        { cause },
      );
    }
    const assignment = tryParseJson(String(this.userData)) as Assignment | null;
    const isCompatible = assignment?.fingerprint === this.fingerprint;
    this.owners = isCompatible ? assignment.owners : [];
    this.idleReason = isCompatible
      ? null
      : "the group's leader runs another topology: this instance is idle until that one stops";
    if (isCompatible) return assignment;
    this.settings.logger.warn(this.idleReason!);
    // A restarted static member can inherit an assignment for the old topology. Rejoin to report the new one.
    if (assignment?.active.length) this.member.requestRejoin();
    return { active: [], standby: [], warmup: [] };
  }

  private assign(members: readonly MemberSubscription[]): GroupAssignment {
    const { fingerprint, layout } = this;
    const compatible = members.flatMap(({ memberId: id, owned, userData }) => {
      const report = tryParseJson(String(userData)) as SubscriptionInfo | null;
      if (report?.fingerprint !== fingerprint) return [];
      const names = new Set(owned.map(topicPartitionKey));
      const tasks = layout.tasks.filter((task) =>
        inputPartitions(task).some((it) => names.has(topicPartitionKey(it))),
      );
      const [caughtUp, stored] = [new Set(report.caughtUp), new Set(report.stored)];
      return [
        {
          id,
          owned: new Set(tasks.map((it) => it.id)),
          caughtUp,
          stored,
          endpoint: report.endpoint,
        },
      ];
    });
    // Do not assign partitions that a member with another topology still owns. It revokes them and then rejoins.
    const others = members.filter(({ memberId }) => !compatible.some(({ id }) => id === memberId));
    const blocked = new Set(others.flatMap(({ owned }) => owned.map(topicPartitionKey)));
    const tasks = layout.tasks
      .filter((task) => !inputPartitions(task).some((it) => blocked.has(topicPartitionKey(it))))
      .map(({ id, subtopology }) => ({
        id,
        subtopologyId: subtopology.id,
        isStateful: subtopology.stores.some(hasChangelog),
      }));
    const assigned = assignTasks(tasks, compatible, this.settings.standbyReplicas);
    const owners = compatible.map(({ id, endpoint }) => ({
      endpoint,
      tasks: assigned.get(id)!.active,
    }));
    return new Map(
      [...assigned].map(([memberId, own]) => {
        const partitions = layout.tasks
          .filter(({ id }) => own.active.includes(id))
          .flatMap(inputPartitions);
        const assignment: Assignment = { ...own, fingerprint, owners };
        return [memberId, { partitions, userData: Buffer.from(JSON.stringify(assignment)) }];
      }),
    );
  }
}
