/** Translates the requests of group members, and their responses, into the events of the model. */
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
import { partitionKey } from '../verdict/model/partition-history.ts';
import { partitionNameOf, type TopicFields, type Watch, type Watched } from './watch.ts';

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
  // Java's reason (KIP-800) reveals a rejoin for new partitions, which the application has not asked for.
  const isForMetadata = reason?.includes('metadata has changed') ?? false;
  const pollTimeoutAtMs = node.wallMs + rebalanceTimeoutMs;
  audit.apply({ type: 'joined', client, groupId, memberId, pollTimeoutAtMs, isForMetadata });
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
  const { audit, client, node } = watched;
  const timeoutAtMs = (): number => node.wallMs + rebalanceTimeoutMs;
  // The member has no id until the coordinator has accepted it.
  if (memberEpoch === 0)
    audit.apply({
      type: 'joined',
      client,
      groupId,
      memberId: '',
      pollTimeoutAtMs: timeoutAtMs(),
      isForMetadata: false,
    });
  if (memberEpoch < 0) noteLeave(watched, memberId);
  const onHandled = (response: Partial<ConsumerGroupHeartbeatResponse> | null): void => {
    if (response === null || memberEpoch < 0) return;
    const member = { client, groupId, memberId: response.memberId || memberId };
    audit.apply({
      type: 'heartbeat',
      pollTimeoutAtMs: memberEpoch === 0 ? timeoutAtMs() : null,
      ...member,
    });
    noteError(watched, response.errorCode!);
    const assigned = response.assignment?.topicPartitions;
    if (assigned !== undefined) noteAssignment(watched, member.memberId, assigned, memberEpoch > 0);
  };
  return { onHandled };
}

function noteAssignment(
  watched: Watched,
  memberId: string,
  topics: Assignment,
  isIncremental: boolean,
): void {
  const { audit, client, node, request } = watched;
  const { groupId } = request as MemberFields;
  const names = topics.flatMap((topic) =>
    topic.partitions.map((it) => partitionNameOf(node, topic, it)),
  );
  audit.apply({ type: 'assigned', client, groupId, memberId, names, isIncremental });
}

function noteLeave({ audit, client, node, request }: Watched, memberId: string): void {
  const { groupId } = request as MemberFields;
  audit.apply({ type: 'left', client, groupId, memberId, wallMs: node.wallMs });
}

function noteError({ audit, client, request }: Watched, errorCode: number): void {
  const { groupId, memberId } = request as MemberFields;
  if (errorCode !== ErrorCode.NONE) audit.apply({ type: 'rejected', client, groupId, memberId });
}

/** Watches OffsetCommit or TxnOffsetCommit. */
export function watchCommit(watched: Watched): Watch {
  const { audit, client, node, request } = watched;
  const { groupId, memberId, topics } = request as OffsetCommitRequest;
  const { transactionalId = null } = request as { transactionalId?: string };
  const onHandled = (response: OffsetCommitResponse | null): void => {
    const stored = new Set(
      (response?.topics ?? []).flatMap((topic) =>
        topic.partitions
          .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
          .map(({ partitionIndex }) => partitionKey(partitionNameOf(node, topic, partitionIndex))),
      ),
    );
    for (const topic of topics) {
      for (const { partitionIndex, committedOffset: offset } of topic.partitions) {
        const name = partitionNameOf(node, topic, partitionIndex);
        audit.apply({
          type: 'committed',
          client,
          groupId,
          memberId,
          name,
          offset,
          transactionalId,
          isStored: stored.has(partitionKey(name)),
          isCompacted: () => hasCompaction(watched, name.topic),
          wallMs: node.wallMs,
        });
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
