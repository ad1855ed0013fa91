/** A member of a streams group (KIP-1071). It sends its topology when it joins, and the coordinator assigns it tasks. */
import { newUuid } from '../../platform/new-uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeat,
  type StreamsGroupHeartbeatRequestTaskIds as TaskIds,
  type StreamsGroupHeartbeatRequestTopology as Topology,
} from '../../protocol/generated/streams-group-heartbeat.ts';
import type { Client } from '../client.ts';
import { HeartbeatMember, JOIN_EPOCH } from './heartbeat-member.ts';

export type StreamsTasks = {
  readonly active: readonly TaskIds[];
  readonly standby: readonly TaskIds[];
};

export type StreamsMemberOptions = {
  readonly topology: Topology;
  readonly rebalanceTimeoutMs: number;
  /** Returns the address at which the member serves interactive queries. */
  readonly endpoint: () => StreamsGroupHeartbeatRequest['userEndpoint'];
  /** Called with every successful response, which has the group's status and may have the members' endpoints. */
  readonly onResponse: (response: StreamsGroupHeartbeatResponse) => void;
  /** Called inside `join` before the member joins with epoch 0, which gives up all its tasks. */
  readonly onLost: () => void;
};

const NO_TASKS: StreamsTasks = { active: [], standby: [] };
/** An endpoint epoch that no coordinator has, so that the response lists the endpoints. */
const NO_ENDPOINT_EPOCH = -1;

export class StreamsGroupMember extends HeartbeatMember<StreamsGroupHeartbeatResponse> {
  /** The tasks as of the last `join`. The caller must have committed the tasks that `join` takes away. */
  tasks: StreamsTasks = NO_TASKS;
  private readonly streams: StreamsMemberOptions;
  private readonly processId: string = newUuid();
  /** The latest assignment from the coordinator. */
  private target: StreamsTasks = NO_TASKS;
  private endpointEpoch: number = NO_ENDPOINT_EPOCH;
  /** Whether a heartbeat has been sent since the last successful response, and has failed or is still in flight. */
  private hasUnconfirmedHeartbeat = false;
  private mayHaveMissedTasks = false;

  constructor(client: Client, groupId: string, options: StreamsMemberOptions) {
    super(client, groupId, [], {});
    this.streams = options;
  }

  protected send(memberEpoch: number): Promise<StreamsGroupHeartbeatResponse> {
    const { tasks, target, streams } = this;
    this.mayHaveMissedTasks = this.hasUnconfirmedHeartbeat;
    this.hasUnconfirmedHeartbeat = true;
    return this.coordinator.request(streamsGroupHeartbeat, {
      groupId: this.groupId,
      memberId: this.memberId,
      memberEpoch,
      endpointInformationEpoch: this.endpointEpoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: streams.rebalanceTimeoutMs,
      topology: memberEpoch === JOIN_EPOCH ? streams.topology : null,
      // Claim a task as soon as it is assigned. The coordinator may give an unclaimed task to another member at once,
      // while `join` starts it here.
      activeTasks: union(tasks.active, target.active),
      standbyTasks: union(tasks.standby, target.standby),
      warmupTasks: [],
      processId: this.processId,
      userEndpoint: streams.endpoint(),
      clientTags: [],
      taskOffsets: null,
      taskEndOffsets: null,
      shutdownApplication: false,
    });
  }

  protected receive(response: StreamsGroupHeartbeatResponse): void {
    const { activeTasks, standbyTasks } = response;
    this.hasUnconfirmedHeartbeat = false;
    this.endpointEpoch = response.endpointInformationEpoch;
    if (activeTasks !== null) this.target = { active: activeTasks, standby: standbyTasks ?? [] };
    // Apache Kafka sends an assignment only when it changes or the member joins. If a response was lost, only a join
    // reveals whether it had one.
    else if (this.mayHaveMissedTasks) this.isLost = true;
    if (!areEqual(this.target, this.tasks)) this.isJoinDue = true;
    this.streams.onResponse(response);
  }

  protected async applyTarget(): Promise<void> {
    const hasChanged = !areEqual(this.target, this.tasks);
    this.tasks = this.target;
    this.isJoinDue = false;
    // Heartbeat at once: the coordinator reassigns revoked tasks only after the member acknowledges the change.
    if (hasChanged) this.scheduleHeartbeat(0);
  }

  protected clearAssignment(): void {
    this.tasks = NO_TASKS;
    this.target = NO_TASKS;
    this.endpointEpoch = NO_ENDPOINT_EPOCH;
    this.streams.onLost();
  }

  protected override noteError(errorCode: number, message: string | null = null): boolean {
    // The group can expire or be deleted after it has removed this member. A join creates it again.
    const isGroupGone =
      errorCode === ErrorCode.GROUP_ID_NOT_FOUND && this.membership.generationId !== JOIN_EPOCH;
    return super.noteError(isGroupGone ? ErrorCode.UNKNOWN_MEMBER_ID : errorCode, message);
  }
}

/** Merges lists of tasks into one, sorted by sub-topology and partition. */
function union(...lists: readonly (readonly TaskIds[])[]): TaskIds[] {
  const all = lists.flat().filter((it) => it.partitions.length > 0);
  return [...new Set(all.map((it) => it.subtopologyId))].sort().map((subtopologyId) => {
    const partitions = all.flatMap((it) =>
      it.subtopologyId === subtopologyId ? it.partitions : [],
    );
    return { subtopologyId, partitions: [...new Set(partitions)].sort((a, b) => a - b) };
  });
}

function areEqual(a: StreamsTasks, b: StreamsTasks): boolean {
  const text = ({ active, standby }: StreamsTasks): string =>
    JSON.stringify([union(active), union(standby)]);
  return text(a) === text(b);
}
