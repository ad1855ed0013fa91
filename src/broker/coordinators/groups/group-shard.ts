/** Adapts the group coordinator's core to `ShardCore`: its state, record encoding and error responses. */

import { takeAll } from '../../../base/collections/take-all.ts';
import type { Prng } from '../../../base/prng.ts';
import type { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { OffsetCommitResponse } from '../../../protocol/generated/offset-commit.ts';
import type { OffsetFetchResponseGroup } from '../../../protocol/generated/offset-fetch.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import {
  type AssignedMember,
  type Assignee,
  type Assignees,
  assignedMembers,
} from '../../core/group/assignees.ts';
import { leaveErrorResponse } from '../../core/group/classic/membership.ts';
import type { ClusterView } from '../../core/group/cluster-view.ts';
import { topicsWithUnverifiedOffsets } from '../../core/group/deleted-topics.ts';
import { countGroups, describedError, type GroupCounts } from '../../core/group/group-admin.ts';
import type { GroupCommand, GroupRequest } from '../../core/group/group-command.ts';
import {
  committed,
  decide,
  followsConnection,
  newGroupSoft,
  nextDeadlineMs,
  onTimerWriteFailed,
  onWriteFailed,
  revertSoftState,
} from '../../core/group/group-coordinator.ts';
import {
  type GroupHard,
  type GroupRecord,
  newGroupHard,
  replay,
} from '../../core/group/group-hard.ts';
import { decodeGroupRecord, encodeGroupRecord } from '../../core/group/group-record-codec.ts';
import { joinErrorResponse, syncErrorResponse } from '../../core/group/group-replies.ts';
import type {
  GroupConfig,
  GroupContinuation,
  GroupOutbox,
  GroupSoft,
} from '../../core/group/group-state.ts';
import {
  type GroupStatus,
  groupIdsOf,
  groupStatus,
  type MemberSession,
  memberSession,
} from '../../core/group/group-status.ts';
import { describedGroupError, heartbeatError } from '../../core/group/modern/modern-responses.ts';
import { awaitsReturningMembers } from '../../core/group/quick-restart.ts';
import type { ShareRequest } from '../../core/group/share/share-command.ts';
import { shareHeartbeatError } from '../../core/group/share/share-heartbeat.ts';
import { shareOffsetsError } from '../../core/group/share/share-offsets.ts';
import type { StreamsRequest } from '../../core/group/streams/streams-command.ts';
import { describedStreamsError } from '../../core/group/streams/streams-describe.ts';
import { streamsHeartbeatError } from '../../core/group/streams/streams-heartbeat.ts';
import { descriptionResponse } from '../../core/group/streams/topology-description.ts';
import { txnOffsetCommitResponse } from '../../core/group/txn-offsets.ts';
import type { EncodedRecord } from '../../core/outbox.ts';
import type { ShardProducer } from '../shards/shard-batches.ts';
import type { ShardCore } from '../shards/shard-core.ts';

export class GroupCore implements ShardCore<GroupCommand, GroupRecord, GroupContinuation> {
  readonly activated: GroupCommand;
  readonly deadline: GroupCommand;
  private readonly hard: GroupHard;
  private readonly soft: GroupSoft;
  private readonly config: () => GroupConfig;
  private readonly warnings: RateLimitedWarnings | undefined;
  /** The groups for which the log had an offset without a topic id, until their offsets are first fetched. */
  private readonly unverifiedGroupIds: Set<string> = new Set();
  /** The broker's index of assignments, which this shard notifies of its changes. */
  private readonly assignees: Assignees | undefined;

  constructor(
    config: () => GroupConfig,
    prng: Prng,
    cluster: ClusterView,
    warnings?: RateLimitedWarnings,
    assignees?: Assignees,
  ) {
    this.activated = { kind: 'activated' };
    this.deadline = { kind: 'deadline' };
    this.hard = newGroupHard();
    this.soft = newGroupSoft(config(), prng, cluster);
    this.config = config;
    this.warnings = warnings;
    this.assignees = assignees;
  }

  decide(command: GroupCommand, nowMs: number, wallMs: number, out: GroupOutbox): void {
    this.soft.config = this.config();
    decide(this.hard, this.soft, command, nowMs, wallMs, out);
    if (command.kind === 'activated') this.assignees?.reset();
    for (const fields of takeAll(this.soft.truncatedRegexes)) {
      this.warnings?.warn(
        nowMs,
        'a subscribed regex matches over 1 MB of topic names, so its group does not consume the last ones. Narrow the regex',
        fields,
      );
    }
    if (command.kind === 'offsetFetch' && this.unverifiedGroupIds.delete(command.groupId))
      this.warnOfUnverifiedOffsets(command.groupId, nowMs);
  }

  private warnOfUnverifiedOffsets(groupId: string, nowMs: number): void {
    const topics = topicsWithUnverifiedOffsets(this.hard, this.soft, groupId);
    if (topics.length === 0) return;
    this.warnings?.warn(
      nowMs,
      "a group's committed offsets have no topic id, because Apache Kafka or an older release stored them. " +
        'If one of these topics was recreated since, reset its offsets. The next commit stores the id',
      { groupId, topics },
    );
  }

  committed(
    continuation: GroupContinuation,
    nowMs: number,
    wallMs: number,
    out: GroupOutbox,
  ): void {
    this.assignees?.onGroupChanged(continuation.groupId);
    committed(this.hard, this.soft, continuation, nowMs, wallMs, out);
  }

  refused(
    continuation: GroupContinuation,
    errorCode: ErrorCode,
    nowMs: number,
    wallMs: number,
    out: GroupOutbox,
  ): void {
    onWriteFailed(this.hard, this.soft, continuation, errorCode, nowMs, wallMs, out);
  }

  countGroups(counts: GroupCounts): void {
    countGroups(this.hard, this.soft, counts);
  }

  followsConnection(connectionId: number): boolean {
    return followsConnection(this.soft, connectionId);
  }

  awaitsReturningMembers(nowMs: number): boolean {
    return awaitsReturningMembers(this.soft, nowMs);
  }

  groupIds(): Set<string> {
    return groupIdsOf({ hard: this.hard, soft: this.soft });
  }

  status(groupId: string, nowMs: number, wallMs: number): GroupStatus | undefined {
    return groupStatus({ hard: this.hard, soft: this.soft, nowMs, wallMs }, groupId);
  }

  memberSession(
    { groupId, memberId }: Assignee,
    nowMs: number,
    wallMs: number,
  ): MemberSession | undefined {
    return memberSession({ hard: this.hard, soft: this.soft, nowMs, wallMs }, groupId, memberId);
  }

  connectionIdsOf({ groupId, memberId }: Assignee): ReadonlySet<number> {
    return this.soft.connections.connectionIdsOf(groupId, memberId);
  }

  assignedMembers(groupId: string, nowMs: number, wallMs: number): AssignedMember[] {
    return assignedMembers({ hard: this.hard, soft: this.soft, nowMs, wallMs }, groupId);
  }

  timerRefused(errorCode: ErrorCode, nowMs: number): void {
    onTimerWriteFailed(this.hard, this.soft, errorCode, nowMs);
  }

  revertSoftState(records: readonly GroupRecord[], nowMs: number): boolean {
    for (const record of records) this.noteChange(record);
    return revertSoftState(this.hard, this.soft, records, nowMs);
  }

  /** Returns `offsets.commit.timeout.ms`, which applies to every write, as in Apache Kafka. */
  writeTimeoutMs(): number {
    return this.soft.config.writeTimeoutMs;
  }

  replay(record: GroupRecord, recordOffset: number): void {
    this.noteChange(record);
    replay(this.hard, record, recordOffset);
  }

  /** A member that has left a classic group stays in the index until the rebalance completes and writes a record. */
  private noteChange(record: GroupRecord): void {
    if (record.kind !== 'offsetCommit' && record.kind !== 'transactionEnded')
      this.assignees?.onGroupChanged(record.groupId);
  }

  nextDeadlineMs(): number {
    return nextDeadlineMs(this.soft);
  }

  encode(record: GroupRecord): EncodedRecord {
    return encodeGroupRecord(record, this.soft.config.writesUntaggedOffsets);
  }

  producerOf(record: GroupRecord): ShardProducer | null {
    if (record.kind !== 'offsetCommit' || record.producerId === NO_PRODUCER_ID) return null;
    return { producerId: record.producerId, producerEpoch: record.producerEpoch ?? -1 };
  }

  load(key: Buffer, value: Buffer | null, producerId: number, recordOffset: number): void {
    const record = decodeGroupRecord(key, value, producerId);
    if (record !== undefined) replay(this.hard, record, recordOffset);
    if (record?.kind === 'offsetCommit' && record.value?.topicId === ZERO_UUID)
      this.unverifiedGroupIds.add(record.groupId);
  }

  loadMarker(producerId: number, committed: boolean, recordOffset: number): void {
    replay(this.hard, { kind: 'transactionEnded', producerId, committed }, recordOffset);
  }

  errorResponse(command: GroupCommand, errorCode: ErrorCode): object {
    return 'ticket' in command ? groupErrorResponse(command, errorCode) : {};
  }

  isReadOnly(command: GroupCommand): boolean {
    switch (command.kind) {
      case 'offsetFetch':
        return !command.requireStable;
      case 'listGroups':
      case 'describeGroups':
      case 'consumerDescribe':
      case 'shareDescribe':
      case 'streamsDescribe':
        return true;
      default:
        return false;
    }
  }
}

/** Builds the error response to a group request that no shard could handle. */
export function groupErrorResponse(command: GroupRequest, errorCode: ErrorCode): object {
  switch (command.kind) {
    case 'join':
      return joinErrorResponse(command.apiVersion, command.memberId, errorCode);
    case 'sync':
      return syncErrorResponse(errorCode);
    case 'heartbeat': {
      // Heartbeats succeed while the coordinator loads, because no session timer runs yet.
      const isLoading = errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return { throttleTimeMs: 0, errorCode: isLoading ? ErrorCode.NONE : errorCode };
    }
    case 'leave':
      return leaveErrorResponse(errorCode);
    case 'offsetCommit':
      return {
        throttleTimeMs: 0,
        topics: command.topics.map(({ name, topicId, partitions }) => ({
          name,
          topicId,
          partitions: partitions.map(({ partitionIndex, errorCode: own }) => ({
            partitionIndex,
            errorCode: own === ErrorCode.NONE ? errorCode : own,
          })),
        })),
      } satisfies OffsetCommitResponse;
    case 'txnOffsetCommit':
      return txnOffsetCommitResponse(command, errorCode);
    case 'offsetFetch': {
      // Consumers before 3.9 do not retry after COORDINATOR_NOT_AVAILABLE.
      const isUnavailable = errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE;
      return {
        groupId: command.groupId,
        topics: [],
        errorCode: isUnavailable ? ErrorCode.NOT_COORDINATOR : errorCode,
      } satisfies OffsetFetchResponseGroup;
    }
    case 'offsetDelete':
      return { errorCode, throttleTimeMs: 0, topics: [] };
    case 'describeGroups':
      return {
        throttleTimeMs: 0,
        groups: command.groupIds.map((groupId) => describedError(groupId, errorCode)),
      };
    case 'consumerHeartbeat':
      return heartbeatError(errorCode, null);
    case 'consumerDescribe':
      return {
        throttleTimeMs: 0,
        groups: command.groupIds.map((groupId) => describedGroupError(groupId, errorCode, null)),
      };
    case 'listGroups':
      return { throttleTimeMs: 0, errorCode, groups: [] };
    case 'deleteGroups': {
      const results = command.groupIds.map((groupId) => ({
        groupId,
        errorCode,
        errorMessage: null,
      }));
      return { response: { throttleTimeMs: 0, results }, toDelete: [] };
    }
    case 'streamsHeartbeat':
    case 'streamsDescribe':
    case 'streamsDescription':
      return streamsErrorResponse(command, errorCode);
    default:
      return shareErrorResponse(command, errorCode);
  }
}

function streamsErrorResponse(command: StreamsRequest, errorCode: ErrorCode): object {
  if (command.kind === 'streamsHeartbeat') return streamsHeartbeatError(errorCode, null);
  if (command.kind === 'streamsDescription') return descriptionResponse(errorCode, null);
  return { throttleTimeMs: 0, groups: [describedStreamsError(command.groupId, errorCode, null)] };
}

function shareErrorResponse(command: ShareRequest, errorCode: ErrorCode): object {
  switch (command.kind) {
    case 'shareHeartbeat':
      return shareHeartbeatError(errorCode, null);
    case 'shareDescribe': {
      const groups = [describedGroupError(command.groupId, errorCode, null)];
      return { throttleTimeMs: 0, groups };
    }
    case 'shareListStates':
      return { errorCode, states: [] };
    case 'shareAlterOffsets':
      return { response: shareOffsetsError(errorCode, null), stateEpoch: 0, toInitialize: [] };
    case 'shareDeleteOffsets':
      return { response: shareOffsetsError(errorCode, null), toDelete: [] };
    default:
      return { errorCode };
  }
}
