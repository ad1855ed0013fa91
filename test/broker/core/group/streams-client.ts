/**
 * A streams group member that behaves like Kafka Streams (StreamsMembershipManager,
 * StreamsGroupHeartbeatRequestManager). It takes time to apply an assignment, finishes it even if a newer one arrives,
 * and reports its tasks only when they changed or it missed a response.
 */
import { expect } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatRequestTaskIds,
  StreamsGroupHeartbeatResponse,
} from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import { topologyOf } from './streams-transcript-requests.ts';

type TaskIds = readonly StreamsGroupHeartbeatRequestTaskIds[];
type Tasks = { readonly active: TaskIds; readonly standby: TaskIds };

const NOTHING: Tasks = { active: [], standby: [] };

export class StreamsClient {
  readonly memberId: string;
  readonly processId: string;
  epoch = 0;
  /** The ticket of the client's request in flight, whose response may be lost. */
  ticket = 0;
  /** The tasks that the client is running. */
  tasks: Tasks = NOTHING;
  private told: Tasks = NOTHING;
  /** The assignment that the client is applying, or null. */
  private next: Tasks | null = null;
  private lastSaid: Tasks | null = null;

  constructor(memberId: string, processId: string) {
    this.memberId = memberId;
    this.processId = processId;
  }

  heartbeat(): Partial<StreamsGroupHeartbeatRequest> {
    const { epoch: memberEpoch, processId } = this;
    if (memberEpoch === 0) {
      const topology = topologyOf(['t'], ['log']);
      const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
      return { memberEpoch, processId, rebalanceTimeoutMs: 30_000, topology, ...tasks };
    }
    const isNews = this.lastSaid === null || !isSame(this.tasks, this.lastSaid);
    this.lastSaid = this.tasks;
    this.begin();
    if (!isNews) return { memberEpoch };
    const activeTasks = [...this.tasks.active];
    return { memberEpoch, activeTasks, standbyTasks: [...this.tasks.standby], warmupTasks: [] };
  }

  onResponse({
    errorCode,
    memberEpoch,
    activeTasks,
    standbyTasks,
  }: StreamsGroupHeartbeatResponse): void {
    if (errorCode !== ErrorCode.NONE) {
      const { FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND } = ErrorCode;
      expect([FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND]).toContain(errorCode);
      this.epoch = 0;
      this.tasks = NOTHING;
      this.told = NOTHING;
      this.next = null;
      this.lastSaid = null;
      return;
    }
    this.epoch = memberEpoch;
    if (activeTasks === null || standbyTasks === null) return;
    this.told = { active: activeTasks, standby: standbyTasks };
    this.begin();
  }

  onResponseLost(): void {
    this.lastSaid = null;
  }

  /** Finishes applying the pending assignment. Returns false if there was none. */
  applyPendingAssignment(): boolean {
    if (this.next === null) return false;
    this.tasks = this.next;
    this.next = null;
    return true;
  }

  private begin(): void {
    if (this.next === null && !isSame(this.told, this.tasks)) this.next = this.told;
  }
}

function isSame(a: Tasks, b: Tasks): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
