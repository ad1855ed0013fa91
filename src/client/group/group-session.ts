/**
 * The classic group protocol for one member: JoinGroup, SyncGroup, heartbeats and LeaveGroup. The
 * contents of subscriptions and assignments are left to a `GroupProtocol`.
 */
import { clearInterval, nowMs, setInterval } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import { heartbeat } from '../../protocol/generated/heartbeat.ts';
import { type JoinGroupResponse, joinGroup } from '../../protocol/generated/join-group.ts';
import { leaveGroup } from '../../protocol/generated/leave-group.ts';
import { syncGroup } from '../../protocol/generated/sync-group.ts';
import type { Client } from '../client.ts';
import { Coordinator } from '../coordinator.ts';
import { errorText } from '../error-text.ts';
import { RefusedError, UnavailableError } from '../kafka-error.ts';
import { leaveGroupRequest } from '../request-builders.ts';
import { RETRY_BACKOFF_MS } from '../retries.ts';
import { type MemberOptions, REBALANCE_TIMEOUT_MS } from './member.ts';

export type GroupProtocol = {
  /** The protocol type that all members share, such as `consumer`, `connect` or `sr`. */
  readonly type: string;
  readonly name: string;
  /**
   * A hook that is awaited before every JoinGroup request, for example to revoke partitions. Heartbeats continue while
   * it runs.
   */
  prepare?(): Promise<void>;
  /**
   * Returns the member's protocol metadata for JoinGroup, such as its subscription. The coordinator passes it to the
   * group's leader.
   */
  metadata(): Buffer;
  /** Returns the encoded assignment of every member. Runs on the group's leader. */
  assign(joined: JoinGroupResponse): Promise<{ memberId: string; assignment: Buffer }[]>;
};

export type GroupSessionOptions = Omit<MemberOptions, 'listener' | 'assignor'> & {
  readonly groupId: string;
  readonly protocol: GroupProtocol;
};

const SESSION_TIMEOUT_MS = 30_000;
const HEARTBEAT_INTERVAL_MS = 3_000;
const JOIN_ATTEMPTS_MAX = 50;

export class GroupSession {
  readonly coordinator: Coordinator;
  mustRejoin = true;
  /** Whether the coordinator has removed this member, or may have removed it, since its last successful join. */
  isLost = false;
  memberId = '';
  generationId = -1;
  private readonly options: GroupSessionOptions;
  private heartbeatTimer: NodeJS.Timeout | null = null;
  /** When the coordinator last confirmed the membership. */
  private confirmedAtMs = 0;
  private onRejoinNeeded: () => void = () => {};
  /**
   * Whether `requestRejoin` was called after the last JoinGroup request was built, so that another join must follow.
   */
  private isMetadataOutdated = false;

  constructor(client: Client, options: GroupSessionOptions) {
    this.options = options;
    this.coordinator = Coordinator.ofGroup(client, options.groupId);
  }

  /** Joins the group, and returns the member's assignment, which is valid until the next rebalance. */
  async join(): Promise<Buffer> {
    const { groupId, protocol, heartbeatIntervalMs = HEARTBEAT_INTERVAL_MS } = this.options;
    this.mustRejoin = true;
    for (let attempt = 0; attempt < JOIN_ATTEMPTS_MAX; attempt++) {
      await protocol.prepare?.();
      this.stopHeartbeats();
      const isNew = this.memberId === '';
      const joined = await this.sendJoin();
      // MEMBER_ID_REQUIRED is the first half of every new member's join (KIP-394), and needs no backoff.
      if (joined === null && isNew && this.memberId !== '') continue;
      const assignment = joined === null ? null : await this.sendSync(joined);
      if (assignment !== null) {
        this.mustRejoin = this.isMetadataOutdated;
        this.isLost = false;
        this.confirmedAtMs = nowMs();
        // Unref the heartbeat timer, so that it does not keep the process alive.
        this.heartbeatTimer = setInterval(() => void this.sendHeartbeat(), heartbeatIntervalMs);
        this.heartbeatTimer.unref();
        return assignment;
      }
      await sleep(RETRY_BACKOFF_MS);
    }
    throw new UnavailableError(`cannot join group ${groupId}: it did not become stable`);
  }

  /** Resolves when the member must join again. */
  untilLost(): Promise<void> {
    if (this.mustRejoin) return Promise.resolve();
    return new Promise((resolve) => {
      this.onRejoinNeeded = resolve;
    });
  }

  /** Asks for another join, for example because the member's metadata has changed. */
  requestRejoin(): void {
    this.isMetadataOutdated = true;
    this.needRejoin();
  }

  /**
   * Forgets the coordinator and the generation, and requires a rejoin. Used when the cluster may have been replaced by
   * a new one.
   */
  reconnect(): void {
    this.coordinator.forget();
    this.generationId = -1;
    this.lose();
  }

  /**
   * Stops the heartbeats and sends LeaveGroup. If the coordinator is unreachable, it removes the member after the
   * session timeout.
   */
  async leave(reason: string): Promise<void> {
    this.stopHeartbeats();
    const { memberId } = this;
    if (memberId === '') return;
    const { groupId, groupInstanceId = null } = this.options;
    const request = leaveGroupRequest(groupId, [{ memberId, groupInstanceId, reason }]);
    try {
      await this.coordinator.request(leaveGroup, request);
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
    }
  }

  stopHeartbeats(): void {
    if (this.heartbeatTimer !== null) clearInterval(this.heartbeatTimer);
    this.heartbeatTimer = null;
  }

  /**
   * Updates the session for a response's error code. Returns true for NONE, and false for an error that a retry or a
   * rejoin resolves. Throws for any other error.
   */
  noteError(errorCode: number): boolean {
    switch (errorCode) {
      case ErrorCode.NONE:
        return true;
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.REQUEST_TIMED_OUT:
        // Do not rejoin: the membership stays valid while the coordinator moves or loads.
        this.coordinator.noteError(errorCode);
        return false;
      case ErrorCode.UNKNOWN_MEMBER_ID:
        this.memberId = '';
        this.lose();
        return false;
      case ErrorCode.ILLEGAL_GENERATION:
        this.lose();
        return false;
      default:
        if (errorCode !== ErrorCode.REBALANCE_IN_PROGRESS && !isRetriable(errorCode)) {
          throw new RefusedError(
            `group ${this.options.groupId}: ${errorText(errorCode)}`,
            errorCode,
          );
        }
        this.needRejoin();
        return false;
    }
  }

  private async sendJoin(): Promise<JoinGroupResponse | null> {
    const { groupId, protocol, groupInstanceId = null } = this.options;
    this.isMetadataOutdated = false;
    const joined = await this.coordinator.request(joinGroup, {
      groupId,
      sessionTimeoutMs: this.options.sessionTimeoutMs ?? SESSION_TIMEOUT_MS,
      rebalanceTimeoutMs: this.options.rebalanceTimeoutMs ?? REBALANCE_TIMEOUT_MS,
      memberId: this.memberId,
      groupInstanceId,
      protocolType: protocol.type,
      protocols: [{ name: protocol.name, metadata: protocol.metadata() }],
      reason: null,
    });
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.memberId = joined.memberId;
      return null;
    }
    if (!this.noteError(joined.errorCode)) return null;
    this.memberId = joined.memberId;
    this.generationId = joined.generationId;
    return joined;
  }

  private async sendSync(joined: JoinGroupResponse): Promise<Buffer | null> {
    const { groupId, protocol, groupInstanceId = null } = this.options;
    const assigns = joined.leader === joined.memberId && !joined.skipAssignment;
    const response = await this.coordinator.request(syncGroup, {
      groupId,
      generationId: this.generationId,
      memberId: this.memberId,
      groupInstanceId,
      protocolType: protocol.type,
      protocolName: joined.protocolName,
      assignments: assigns ? await protocol.assign(joined) : [],
    });
    return this.noteError(response.errorCode) ? response.assignment : null;
  }

  private async sendHeartbeat(): Promise<void> {
    const { groupId, groupInstanceId = null, sessionTimeoutMs = SESSION_TIMEOUT_MS } = this.options;
    // Without a successful heartbeat for a whole session timeout, the member must assume that it was removed.
    if (nowMs() - this.confirmedAtMs > sessionTimeoutMs) this.lose();
    const { generationId, memberId, heartbeatTimer } = this;
    try {
      const request = { groupId, generationId, memberId, groupInstanceId };
      const { errorCode } = await this.coordinator.request(heartbeat, request);
      // Ignore the response if the member has begun to rejoin, or has left, since it sent the heartbeat.
      if (heartbeatTimer !== this.heartbeatTimer) return;
      const isRebalancing = errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
      if (this.noteError(errorCode) || isRebalancing) this.confirmedAtMs = nowMs();
    } catch (error) {
      // Force a rejoin after a non-retriable error, so that `join` throws that error to the caller.
      if (!(error instanceof UnavailableError)) this.lose();
    }
  }

  private lose(): void {
    this.isLost = true;
    this.needRejoin();
  }

  private needRejoin(): void {
    this.mustRejoin = true;
    this.onRejoinNeeded();
  }
}
