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
  readonly instanceId: string | null;
  epoch = 0;
  /** The ticket of the client's request in flight, whose response may be lost. */
  ticket = 0;
  /** The tasks that the client is running. */
  tasks: Tasks = NOTHING;
  private told: Tasks = NOTHING;
  /** The assignment that the client is applying, or null. */
  private next: Tasks | null = null;
  private lastSaid: Tasks | null = null;
  /** The tasks that the last heartbeat reported, or null if it omitted them. */
  private reported: Tasks | null = null;
  /** An assignment that the coordinator withdrew without waiting, while the client was still applying it. */
  private withdrawn: Tasks | null = null;

  constructor(memberId: string, processId: string, instanceId: string | null = null) {
    this.instanceId = instanceId;
    this.memberId = memberId;
    this.processId = processId;
  }

  /**
   * The tasks that no other member may run. The protocol cannot protect every running task: a member that reports
   * exactly the tasks that it may keep looks the same whether it has missed an assignment or is still applying it. The
   * coordinator does not wait for such a member (`mayOwnRevokedTasks`), and neither does Apache Kafka's.
   */
  get exclusiveTasks(): Tasks {
    return this.tasks === this.withdrawn ? common(this.tasks, this.told) : this.tasks;
  }

  heartbeat(): Partial<StreamsGroupHeartbeatRequest> {
    this.reported = null;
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
    this.reported = this.tasks;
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
      const expected: number[] = [FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND];
      // Kafka Streams exits after this error. Joining again stands for its restart.
      if (this.instanceId !== null) expected.push(ErrorCode.UNRELEASED_INSTANCE_ID);
      expect(expected).toContain(errorCode);
      this.epoch = 0;
      this.tasks = NOTHING;
      this.told = NOTHING;
      this.next = null;
      this.lastSaid = null;
      return;
    }
    this.epoch = memberEpoch;
    if (activeTasks === null || standbyTasks === null) return;
    const told = { active: activeTasks, standby: standbyTasks };
    const kept = common(this.told, told);
    if (this.next !== null && this.reported !== null && isSame(this.reported, kept))
      this.withdrawn = this.next;
    this.told = told;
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

function common(a: Tasks, b: Tasks): Tasks {
  const ofRole = (role: keyof Tasks): TaskIds =>
    a[role].flatMap(({ subtopologyId, partitions }) => {
      const other = b[role].find((it) => it.subtopologyId === subtopologyId);
      const shared = partitions.filter((it) => other?.partitions.includes(it));
      return shared.length === 0 ? [] : [{ subtopologyId, partitions: shared }];
    });
  return { active: ofRole('active'), standby: ofRole('standby') };
}

function isSame(a: Tasks, b: Tasks): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
