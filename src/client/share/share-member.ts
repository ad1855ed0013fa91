/**
 * A member of a share group (KIP-932). Its heartbeats keep the membership alive, and their responses carry
 * its assignment. Other members may be assigned the same partitions.
 */

import { newUuid } from '../../platform/new-uuid.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode, errorName, isRetriable } from '../../protocol/error-codes.ts';
import {
  type ShareGroupHeartbeatResponse,
  type ShareGroupHeartbeatResponseTopicPartitions,
  shareGroupHeartbeat,
} from '../../protocol/generated/share-group-heartbeat.ts';
import type { Client } from '../client.ts';
import { Coordinator } from '../coordinator.ts';
import { RefusedError, UnavailableError } from '../kafka-error.ts';
import { RETRY_BACKOFF_MS } from '../retries.ts';

const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
const RETRIES_MAX = 50;

export class ShareMember {
  readonly memberId: string;
  /** The assigned partitions. Every change replaces the array. */
  assignment: readonly ShareGroupHeartbeatResponseTopicPartitions[];
  /** The error that ended the membership, or null. */
  failure: Error | null;
  private readonly client: Client;
  private readonly groupId: string;
  private topics: readonly string[];
  /** The subscription that the coordinator has confirmed. Null if the next heartbeat must send it. */
  private confirmedTopics: readonly string[] | null;
  private readonly coordinator: Coordinator;
  private joining: Promise<void> | null = null;
  /**
   * The most recent background heartbeat. `leave` waits for it, so that it cannot reach the coordinator after the leave
   * request.
   */
  private lastHeartbeat: Promise<void> | null = null;
  private epoch: number;
  private intervalMs: number;
  private timer: NodeJS.Timeout | null;
  private hasLeft: boolean;

  constructor(client: Client, groupId: string, topics: readonly string[]) {
    this.memberId = newUuid();
    this.assignment = [];
    this.failure = null;
    this.client = client;
    this.groupId = groupId;
    this.topics = topics;
    this.confirmedTopics = null;
    this.coordinator = Coordinator.ofGroup(client, groupId);
    this.epoch = JOIN_EPOCH;
    this.intervalMs = RETRY_BACKOFF_MS;
    this.timer = null;
    this.hasLeft = false;
  }

  /** Replaces the subscribed topics. The next heartbeat sends them to the coordinator. */
  subscribe(topics: readonly string[]): void {
    this.topics = topics;
  }

  /**
   * Joins the group on the first call; after that, the heartbeats rejoin when necessary. If the join fails, the next
   * call retries it.
   */
  join(): Promise<void> {
    this.joining ??= this.sendJoin().catch((error: unknown) => {
      this.joining = null;
      throw error;
    });
    return this.joining;
  }

  private async sendJoin(): Promise<void> {
    for (let i = 0; i < RETRIES_MAX; i++) {
      if (this.hasLeft) return;
      await this.heartbeat();
      if (this.epoch !== JOIN_EPOCH) {
        this.scheduleHeartbeat();
        return;
      }
      await sleep(RETRY_BACKOFF_MS);
    }
    throw new UnavailableError(
      `cannot join share group ${this.groupId}: no coordinator is available`,
    );
  }

  /**
   * Stops the heartbeats and leaves the group. If the coordinator is unreachable, it removes the member after the
   * session timeout.
   */
  async leave(): Promise<void> {
    this.hasLeft = true;
    if (this.timer !== null) clearTimeout(this.timer);
    await Promise.allSettled([this.joining, this.lastHeartbeat]);
    if (this.epoch === JOIN_EPOCH) return;
    try {
      await this.send(LEAVE_EPOCH);
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
    }
  }

  private scheduleHeartbeat(): void {
    if (this.hasLeft || this.failure !== null || !this.client.isOpen) return;
    const delayMs = this.epoch === JOIN_EPOCH ? RETRY_BACKOFF_MS : this.intervalMs;
    this.timer = setTimeout(() => {
      this.lastHeartbeat = this.heartbeatInBackground();
    }, delayMs);
    // Unref the heartbeat timer, so that it does not keep the process alive.
    this.timer.unref();
  }

  private async heartbeatInBackground(): Promise<void> {
    try {
      await this.heartbeat();
    } catch (error) {
      this.forgetCoordinator();
      if (!(error instanceof UnavailableError)) this.failure = error as Error;
    }
    this.scheduleHeartbeat();
  }

  private async heartbeat(): Promise<void> {
    const { topics } = this;
    const response = await this.send(this.epoch);
    switch (response.errorCode) {
      case ErrorCode.NONE:
        this.confirmedTopics = topics;
        this.epoch = response.memberEpoch;
        this.intervalMs = response.heartbeatIntervalMs;
        this.assignment = response.assignment?.topicPartitions ?? this.assignment;
        return;
      case ErrorCode.UNKNOWN_MEMBER_ID:
      case ErrorCode.FENCED_MEMBER_EPOCH:
        this.epoch = JOIN_EPOCH;
        this.confirmedTopics = null;
        return;
      default:
        if (isRetriable(response.errorCode)) this.forgetCoordinator();
        else throw this.errorOf(response);
    }
  }

  private forgetCoordinator(): void {
    this.coordinator.forget();
    this.intervalMs = RETRY_BACKOFF_MS;
  }

  private send(memberEpoch: number): Promise<ShareGroupHeartbeatResponse> {
    const isConfirmed = memberEpoch === LEAVE_EPOCH || this.topics === this.confirmedTopics;
    return this.coordinator.request(shareGroupHeartbeat, {
      groupId: this.groupId,
      memberId: this.memberId,
      memberEpoch,
      rackId: null,
      subscribedTopicNames: isConfirmed ? null : [...this.topics],
    });
  }

  private errorOf({ errorCode, errorMessage }: ShareGroupHeartbeatResponse): RefusedError {
    const isDisabled = errorCode === ErrorCode.UNSUPPORTED_VERSION;
    const reason =
      errorMessage ?? (isDisabled ? 'share groups need share.version 1 or higher' : null);
    const why = reason === null ? '' : `: ${reason}`;
    return new RefusedError(
      `share group ${this.groupId}${why} (${errorName(errorCode)})`,
      errorCode,
    );
  }
}
