/**
 * Tracks which members of classic, consumer and streams groups have a position in their partitions.
 *
 * A group is Stable before its consumers know where to start reading. With `auto.offset.reset=latest`, a record that is
 * produced in between is skipped. No Kafka API reports a consumer's position, so the tracker derives it from the
 * requests and responses of all brokers.
 */
import { withoutCommands } from '../../base/text/workflow-commands.ts';
import type { TakenRequest } from '../../broker/server/fault-port.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { nowMs } from '../../platform/real-time.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { tryDecodeEmbedded } from '../../protocol/consumer-protocol-bytes.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/generated/consumer-group-heartbeat.ts';
import {
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
} from '../../protocol/generated/consumer-protocol.ts';
import type { FetchRequest } from '../../protocol/generated/fetch.ts';
import type { JoinGroupRequest, JoinGroupResponse } from '../../protocol/generated/join-group.ts';
import type { LeaveGroupRequest } from '../../protocol/generated/leave-group.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../protocol/generated/list-offsets.ts';
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../protocol/generated/offset-fetch.ts';
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../protocol/generated/streams-group-heartbeat.ts';
import type { SyncGroupRequest, SyncGroupResponse } from '../../protocol/generated/sync-group.ts';
import { type Claim, PartitionClaims } from './partition-claims.ts';

/** Receives the response that the client gets for a request. */
export type ResponseListener = (response: never) => void;

/** A member that has joined, and the partitions in which it has no position yet. */
export type TrackedMember = {
  readonly memberId: string;
  /** False between a classic member's JoinGroup request and the SyncGroup response with its assignment. */
  readonly hasAssignment: boolean;
  /** The partitions, as `topic-partition`. */
  readonly withoutPosition: readonly string[];
  /** The partitions that the member's last assignment took away. A cooperative rebalance reassigns them in a second round. */
  readonly revoked: readonly string[];
  /** The time since the member's assignment if it has not begun to look up the missing positions, and otherwise 0. */
  readonly idleMs: number;
};

type Member = {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
  readonly claims: Map<string, Claim>;
  hasAssignment: boolean;
  /** Whether a restore has removed it from its group. Its consumer fetches until it notices that. */
  isFormer: boolean;
  assignedAtMs: number;
  revoked: readonly string[];
  /** The input topics of a streams member, by subtopology id. */
  sourceTopics: ReadonlyMap<string, readonly string[]>;
};

type TopicPartitions = { readonly topic: string; readonly partitions: readonly number[] };

/** The maximum number of tracked members. A member that dies without leaving its group is never removed otherwise. */
const MEMBERS_MAX = 10_000;

export class PositionTracker {
  private readonly members: Map<string, Member> = new Map();
  private readonly claims: PartitionClaims = new PartitionClaims();

  /** Returns the members of a group that joined it while the tracker was watching. */
  membersOf(groupId: string): TrackedMember[] {
    return [...this.members.values()]
      .filter((member) => member.groupId === groupId)
      .map(({ memberId, hasAssignment, assignedAtMs, revoked, claims }) => {
        const open = [...claims].filter(([, claim]) => !claim.hasPosition);
        const isIdle = hasAssignment && open.every(([, claim]) => !claim.isLookingUp);
        const idleMs = isIdle ? Math.round(nowMs() - assignedAtMs) : 0;
        return {
          memberId,
          hasAssignment,
          withoutPosition: open.map(([key]) => key),
          revoked,
          idleMs,
        };
      });
  }

  /** Notes that `ready` returns, so that a member which has not fetched yet must not start after the current end offsets. */
  noteReady(groupId: string, endOffsetOf: (partitionKey: string) => number | null): void {
    for (const member of this.members.values()) {
      if (member.groupId !== groupId) continue;
      for (const [key, claim] of member.claims)
        if (claim.fetchers !== null) claim.readyOffset ??= endOffsetOf(key);
    }
  }

  /**
   * Notes that a restore has removed all members, so that their claims wait for no Fetch request. The members of earlier
   * restores are forgotten once others have joined.
   */
  onRestore(): void {
    const hasNewMembers = [...this.members.values()].some(({ isFormer }) => !isFormer);
    for (const [key, member] of this.members) {
      if (member.isFormer && hasNewMembers) this.remove(key);
      member.isFormer = true;
      for (const claim of member.claims.values()) claim.fetchers = null;
    }
  }

  /** Observes a client's request. Returns a listener if the response matters too. */
  observe(taken: TakenRequest): ResponseListener | null {
    const { api, request, context } = taken;
    const clientId = context.clientId ?? '';
    switch (api.key) {
      case ApiKey.JoinGroup:
        return this.onJoin(request as JoinGroupRequest, clientId);
      case ApiKey.SyncGroup:
        return this.onSync(request as SyncGroupRequest);
      case ApiKey.LeaveGroup:
        return this.onLeave(request as LeaveGroupRequest);
      case ApiKey.ConsumerGroupHeartbeat:
      case ApiKey.ShareGroupHeartbeat:
        return this.onConsumerHeartbeat(taken, clientId);
      case ApiKey.StreamsGroupHeartbeat:
        return this.onStreamsHeartbeat(request as StreamsGroupHeartbeatRequest, clientId);
      case ApiKey.OffsetFetch:
        return this.onOffsetFetch(taken, clientId);
      case ApiKey.ListOffsets:
        return this.onListOffsets(request as ListOffsetsRequest, clientId);
      case ApiKey.Fetch:
        return this.onFetch(taken, clientId);
      default:
        return null;
    }
  }

  /** A cooperative member keeps its positions in the partitions that it reports as owned. An eager one reports none. */
  private onJoin(request: JoinGroupRequest, clientId: string): ResponseListener {
    const { groupId, memberId, protocols } = request;
    const member = this.members.get(keyOf(groupId, memberId));
    if (member !== undefined) {
      const bytes = protocols[0]?.metadata;
      const subscription = bytes && tryDecodeEmbedded(bytes, readConsumerProtocolSubscription);
      this.keepOnly(member, partitionKeys(subscription?.ownedPartitions ?? []));
      member.hasAssignment = false;
    }
    return (response: JoinGroupResponse) => {
      if (response.errorCode !== ErrorCode.NONE) return;
      if (member === undefined) this.add(groupId, response.memberId, clientId);
    };
  }

  private onSync({ groupId, memberId }: SyncGroupRequest): ResponseListener {
    return ({ errorCode, assignment }: SyncGroupResponse) => {
      const member = this.members.get(keyOf(groupId, memberId));
      if (member === undefined || errorCode !== ErrorCode.NONE) return;
      const assigned = tryDecodeEmbedded(assignment, readConsumerProtocolAssignment);
      const owned = [...member.claims.keys()];
      this.assign(member, assigned?.assignedPartitions ?? []);
      member.revoked = owned.filter((key) => !member.claims.has(key));
    };
  }

  private onLeave({ groupId, memberId, members }: LeaveGroupRequest): null {
    for (const id of [memberId, ...members.map((it) => it.memberId)]) {
      this.remove(keyOf(groupId, id));
    }
    return null;
  }

  /** Also handles ShareGroupHeartbeat, which has the same fields. A share consumer has no positions of its own. */
  private onConsumerHeartbeat(
    { api, request, node }: TakenRequest,
    clientId: string,
  ): ResponseListener {
    const sent = request as ConsumerGroupHeartbeatRequest;
    return (response: ConsumerGroupHeartbeatResponse) => {
      const member = this.afterHeartbeat(sent, response, clientId);
      if (member === undefined || response.assignment === null) return;
      const assigned = response.assignment.topicPartitions.map(({ topicId, partitions }) => {
        return { topic: node.image.topicsById.get(topicId)?.name ?? topicId, partitions };
      });
      this.assign(member, api.key === ApiKey.ShareGroupHeartbeat ? [] : assigned);
    };
  }

  private onStreamsHeartbeat(
    sent: StreamsGroupHeartbeatRequest,
    clientId: string,
  ): ResponseListener {
    return (response: StreamsGroupHeartbeatResponse) => {
      const member = this.afterHeartbeat(sent, response, clientId);
      if (member === undefined) return;
      if (sent.topology !== null) {
        member.sourceTopics = new Map(
          sent.topology.subtopologies.map((it) => [
            it.subtopologyId,
            [...it.sourceTopics, ...it.repartitionSourceTopics.map(({ name }) => name)],
          ]),
        );
      }
      if (response.activeTasks === null) return;
      const assigned = response.activeTasks.flatMap(({ subtopologyId, partitions }) =>
        (member.sourceTopics.get(subtopologyId) ?? []).map((topic) => ({ topic, partitions })),
      );
      this.assign(member, assigned);
    };
  }

  /** Applies a heartbeat of KIP-848 or KIP-1071: epoch 0 joins, and a negative epoch leaves. Returns the member. */
  private afterHeartbeat(
    sent: Pick<ConsumerGroupHeartbeatRequest, 'groupId' | 'memberId' | 'memberEpoch'>,
    response: Pick<ConsumerGroupHeartbeatResponse, 'errorCode' | 'memberId'>,
    clientId: string,
  ): Member | undefined {
    if (response.errorCode !== ErrorCode.NONE) return undefined;
    const memberId = response.memberId || sent.memberId;
    const key = keyOf(sent.groupId, memberId);
    if (sent.memberEpoch < 0) this.remove(key);
    if (sent.memberEpoch === 0) this.add(sent.groupId, memberId, clientId).hasAssignment = true;
    return this.members.get(key);
  }

  private onOffsetFetch({ request, node }: TakenRequest, clientId: string): ResponseListener {
    const sent = request as OffsetFetchRequest;
    return (response: OffsetFetchResponse) => {
      // Versions before 8 describe a single group at the top level.
      const groups = [{ groupId: sent.groupId, topics: response.topics }, ...response.groups];
      for (const { groupId, topics } of groups) {
        for (const it of topics) {
          const topicId = 'topicId' in it ? it.topicId : '';
          const topic = it.name || (node.image.topicsById.get(topicId)?.name ?? '');
          for (const { partitionIndex: partition, committedOffset, errorCode } of it.partitions) {
            const isCommitted = errorCode === ErrorCode.NONE && committedOffset >= 0;
            const key = topicPartitionKey({ topic, partition });
            this.claims.noteOffsetFetch(groupId, clientId, key, isCommitted);
          }
        }
      }
    };
  }

  private onListOffsets(request: ListOffsetsRequest, clientId: string): ResponseListener {
    for (const { name: topic, partitions } of request.topics) {
      for (const { partitionIndex: partition } of partitions)
        this.claims.noteListOffsetsRequest(clientId, topicPartitionKey({ topic, partition }));
    }
    return ({ topics }: ListOffsetsResponse) => {
      for (const { name: topic, partitions } of topics) {
        for (const { partitionIndex: partition, errorCode, offset } of partitions) {
          if (errorCode !== ErrorCode.NONE) continue;
          this.claims.noteListOffsets(
            clientId,
            topicPartitionKey({ topic, partition }),
            offset >= 0,
          );
        }
      }
    };
  }

  private onFetch({ request, node, context }: TakenRequest, clientId: string): null {
    for (const it of (request as FetchRequest).topics) {
      const topic = it.topic || (node.image.topicsById.get(it.topicId)?.name ?? '');
      for (const { partition, fetchOffset } of it.partitions) {
        const key = topicPartitionKey({ topic, partition });
        for (const claim of this.claims.noteFetch(context.requester, clientId, key))
          warnIfSkipped(claim, key, fetchOffset);
      }
    }
    return null;
  }

  private add(groupId: string, memberId: string, clientId: string): Member {
    const key = keyOf(groupId, memberId);
    this.remove(key);
    if (this.members.size >= MEMBERS_MAX) this.remove(this.members.keys().next().value!);
    const member: Member = {
      groupId,
      memberId,
      clientId,
      claims: new Map(),
      hasAssignment: false,
      isFormer: false,
      assignedAtMs: nowMs(),
      revoked: [],
      sourceTopics: new Map(),
    };
    this.members.set(key, member);
    return member;
  }

  private remove(key: string): void {
    const member = this.members.get(key);
    if (member !== undefined) this.keepOnly(member, new Set());
    this.members.delete(key);
  }

  private assign(member: Member, assigned: readonly TopicPartitions[]): void {
    const keys = partitionKeys(assigned);
    this.keepOnly(member, keys);
    member.hasAssignment = true;
    member.assignedAtMs = nowMs();
    for (const key of keys) {
      if (member.claims.has(key)) continue;
      member.claims.set(key, this.claims.add(member.groupId, member.clientId, key));
    }
  }

  private keepOnly({ claims }: Member, keys: ReadonlySet<string>): void {
    for (const [key, claim] of claims) {
      if (keys.has(key)) continue;
      claims.delete(key);
      this.claims.remove(claim);
    }
  }
}

/** Emits a process warning, because a test broker logs nothing by default. */
function warnIfSkipped(claim: Claim, partitionKey: string, fetchOffset: number): void {
  const { groupId, readyOffset, hasCommittedOffset } = claim;
  if (readyOffset === null || fetchOffset <= readyOffset || hasCommittedOffset) return;
  claim.readyOffset = null;
  process.emitWarning(
    `group ${withoutCommands(groupId)} has skipped offsets ${readyOffset} to ${fetchOffset - 1} of ${partitionKey}, ` +
      'which were produced after ready() returned. ' +
      'Its member seemed to be paused or not to poll, and chose its position later. Set auto.offset.reset=earliest',
    'OdradekWarning',
  );
}

function keyOf(groupId: string, memberId: string): string {
  return JSON.stringify([groupId, memberId]);
}

function partitionKeys(topics: readonly TopicPartitions[]): Set<string> {
  return new Set(
    topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => topicPartitionKey({ topic, partition })),
    ),
  );
}
