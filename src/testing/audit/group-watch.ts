/** Translates the requests of group members, and their responses, into the events of the audit's rules. */
import { configsOf } from '../../broker/core/metadata/image.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { tryDecodeEmbedded } from '../../protocol/consumer-protocol-bytes.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/generated/consumer-group-heartbeat.ts';
import { readConsumerProtocolAssignment } from '../../protocol/generated/consumer-protocol.ts';
import type { JoinGroupRequest } from '../../protocol/generated/join-group.ts';
import type { LeaveGroupRequest } from '../../protocol/generated/leave-group.ts';
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../protocol/generated/offset-commit.ts';
import type { SyncGroupResponse } from '../../protocol/generated/sync-group.ts';
import { historyOf, type TopicFields, type Watch, type Watched } from './watch.ts';

type MemberFields = { readonly groupId: string; readonly memberId: string };
type Assignment = readonly (TopicFields & { readonly partitions: readonly number[] })[];

export function watchMembership(apiKey: number, watched: Watched): Watch | null {
  switch (apiKey) {
    case ApiKey.JoinGroup:
      return watchJoin(watched);
    case ApiKey.SyncGroup:
      return watchSync(watched);
    case ApiKey.Heartbeat:
      return { onSent: ({ errorCode }: { errorCode: number }) => noteError(watched, errorCode) };
    case ApiKey.LeaveGroup: {
      const { memberId, members } = watched.request as LeaveGroupRequest;
      for (const it of [{ memberId }, ...members]) noteLeave(watched, it.memberId);
      return null;
    }
    case ApiKey.ConsumerGroupHeartbeat:
    case ApiKey.StreamsGroupHeartbeat:
      return watchGroupHeartbeat(watched);
    default:
      return null;
  }
}

function watchJoin({ audit, client, node, request }: Watched): null {
  const { groupId, memberId, reason, rebalanceTimeoutMs } = request as JoinGroupRequest;
  const { reads, commits } = audit;
  reads.onMembership(groupId, 'joined');
  if (memberId === '') return null;
  const known = commits.members.find(groupId, memberId);
  // Java's reason (KIP-800) reveals a rejoin for new partitions, which the application has not asked for.
  const isVoluntary = known?.mustRejoin === false && !reason?.includes('metadata has changed');
  if (isVoluntary && known.connection === client.connection) reads.onResubscribed(client);
  commits.members.of(groupId, memberId, client).pollTimeoutAtMs = node.wallMs + rebalanceTimeoutMs;
  return null;
}

function watchSync(watched: Watched): Watch {
  const onHandled = (response: SyncGroupResponse | null): void => {
    if (response?.errorCode !== ErrorCode.NONE) return;
    if ((response.protocolType ?? 'consumer') !== 'consumer') return;
    const decoded = tryDecodeEmbedded(response.assignment, readConsumerProtocolAssignment);
    const { memberId } = watched.request as MemberFields;
    if (decoded !== undefined) noteAssignment(watched, memberId, decoded.assignedPartitions, false);
  };
  return { onHandled };
}

/** Epoch 0 joins, and a negative epoch leaves. A streams member is assigned tasks, which the audit does not follow. */
function watchGroupHeartbeat(watched: Watched): Watch {
  const { groupId, memberId, memberEpoch, rebalanceTimeoutMs } =
    watched.request as ConsumerGroupHeartbeatRequest;
  if (memberEpoch === 0) watched.audit.reads.onMembership(groupId, 'joined');
  if (memberEpoch < 0) noteLeave(watched, memberId);
  const onHandled = (response: Partial<ConsumerGroupHeartbeatResponse> | null): void => {
    if (response === null || memberEpoch < 0) return;
    const member = watched.audit.commits.members.of(
      groupId,
      response.memberId || memberId,
      watched.client,
    );
    if (memberEpoch === 0) member.pollTimeoutAtMs = watched.node.wallMs + rebalanceTimeoutMs;
    noteError(watched, response.errorCode!);
    const assigned = response.assignment?.topicPartitions;
    if (assigned !== undefined)
      noteAssignment(watched, response.memberId || memberId, assigned, memberEpoch > 0);
  };
  return { onHandled };
}

function noteAssignment(
  watched: Watched,
  memberId: string,
  topics: Assignment,
  isIncremental: boolean,
): void {
  const { commits } = watched.audit;
  const { groupId } = watched.request as MemberFields;
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((it) => historyOf(watched, topic, it)),
  );
  commits.onAssigned(
    groupId,
    commits.members.of(groupId, memberId, watched.client),
    partitions,
    isIncremental,
  );
}

function noteLeave({ audit, client, node, request }: Watched, memberId: string): void {
  const { groupId } = request as MemberFields;
  audit.reads.onMembership(groupId, 'left');
  const member = audit.commits.members.find(groupId, memberId);
  if (member === undefined) return;
  member.hasLeft = true;
  if (!member.mustRejoin && node.wallMs < member.pollTimeoutAtMs)
    audit.reads.onResubscribed(client);
}

function noteError({ audit, request }: Watched, errorCode: number): void {
  if (errorCode === ErrorCode.NONE) return;
  const { groupId, memberId } = request as MemberFields;
  const member = audit.commits.members.find(groupId, memberId);
  if (member !== undefined) member.mustRejoin = true;
}

/** Watches OffsetCommit or TxnOffsetCommit. */
export function watchCommit(watched: Watched): Watch {
  const { audit, client, request } = watched;
  const { groupId, memberId, topics } = request as OffsetCommitRequest;
  const { transactionalId } = request as { transactionalId?: string };
  const onHandled = (response: OffsetCommitResponse | null): void => {
    const stored = new Set(
      (response?.topics ?? []).flatMap((topic) =>
        topic.partitions
          .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
          .map(({ partitionIndex }) => historyOf(watched, topic, partitionIndex)),
      ),
    );
    for (const topic of topics) {
      for (const { partitionIndex, committedOffset: offset } of topic.partitions) {
        const history = historyOf(watched, topic, partitionIndex);
        const isCompacted = (): boolean => hasCompaction(watched, history.name.topic);
        const commit = {
          client,
          groupId,
          memberId,
          history,
          offset,
          isCompacted,
          wallMs: watched.node.wallMs,
        };
        if (!stored.has(history)) audit.commits.onRefused(commit);
        else if (transactionalId === undefined) audit.onCommitted(commit);
        else audit.commits.onStaged(transactionalId, commit);
      }
    }
  };
  const onSent = (response: OffsetCommitResponse): void =>
    noteError(watched, response.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE);
  return { onHandled, onSent };
}

function hasCompaction({ node: { image, config } }: Watched, topic: string): boolean {
  const own = configsOf(image, ConfigResourceType.TOPIC, topic).get('cleanup.policy');
  return (own ?? config.list('log.cleanup.policy')).includes('compact');
}
