/**
 * A member of a group whose coordinator computes the assignment and sends it in heartbeat responses (KIP-848 and
 * KIP-1071). The member applies the assignment in `join`, and confirms it with the next heartbeat.
 */
import { newUuid } from '../../platform/new-uuid.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode, isRetriable } from '../../protocol/error-codes.ts';
import type { Client } from '../client.ts';
import type { Membership } from '../commit-offsets.ts';
import { Coordinator } from '../coordinator.ts';
import { responseError, UnavailableError } from '../kafka-error.ts';
import type { TopicPartition } from '../partition-offsets.ts';
import { RETRY_BACKOFF_MS } from '../retries.ts';
import { Member, type MemberOptions } from './member.ts';

export const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
/** A static member that leaves with this epoch keeps its assignment until its session times out. */
const STATIC_LEAVE_EPOCH = -2;
const JOIN_ATTEMPTS_MAX = 50;

type HeartbeatResponse = {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
};

export abstract class HeartbeatMember<Response extends HeartbeatResponse> extends Member {
  protected readonly coordinator: Coordinator;
  protected readonly memberId: string = newUuid();
  protected isLost = false;
  protected isJoinDue = true;
  private epoch: number = JOIN_EPOCH;
  private intervalMs: number = RETRY_BACKOFF_MS;
  private timer: NodeJS.Timeout | null = null;
  /** The most recent heartbeat. The next one waits for it, because each response can change the member epoch. */
  private lastHeartbeat: Promise<unknown> = Promise.resolve();
  private hasLeft = false;

  constructor(client: Client, groupId: string, topics: readonly string[], options: MemberOptions) {
    super(client, groupId, topics, options);
    this.coordinator = Coordinator.ofGroup(client, groupId);
  }

  /** Sends one heartbeat request. */
  protected abstract send(memberEpoch: number): Promise<Response>;

  /** Records the assignment of a successful response, and sets `isJoinDue` if the member must apply it. */
  protected abstract receive(response: Response): void;

  /** Applies the latest assignment, and clears `isJoinDue`. */
  protected abstract applyTarget(): Promise<void>;

  /** Forgets the assignment, before the member joins again with epoch 0. */
  protected abstract clearAssignment(): void;

  get mustRejoin(): boolean {
    return this.isJoinDue || this.isLost;
  }

  get membership(): Membership {
    const { memberId, epoch: generationId } = this;
    return { memberId, generationId, groupInstanceId: this.options.groupInstanceId ?? null };
  }

  async join(): Promise<readonly TopicPartition[]> {
    for (let attempt = 0; attempt < JOIN_ATTEMPTS_MAX && !this.isClosed; attempt++) {
      if (this.isLost) await this.startOver();
      if (await this.heartbeat()) {
        await this.applyTarget();
        return this.owned;
      }
      await sleep(RETRY_BACKOFF_MS);
    }
    if (this.isClosed) return [];
    throw new UnavailableError(`cannot join group ${this.groupId}: it did not become stable`);
  }

  /** Sends a heartbeat now, and returns whether the coordinator confirmed the membership. */
  heartbeat(): Promise<boolean> {
    const sent = this.lastHeartbeat.then(() => this.sendHeartbeat());
    this.lastHeartbeat = sent.catch(() => {});
    return sent;
  }

  requestRejoin(): void {
    this.isJoinDue = true;
  }

  reconnect(): void {
    this.coordinator.forget();
    this.isLost = true;
  }

  async leave(): Promise<void> {
    this.hasLeft = true;
    if (this.timer !== null) clearTimeout(this.timer);
    await this.lastHeartbeat;
    if (this.epoch === JOIN_EPOCH) return;
    try {
      await this.send(
        this.options.groupInstanceId === undefined ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH,
      );
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
    }
  }

  protected noteError(errorCode: number, message: string | null = null): boolean {
    if (errorCode === ErrorCode.NONE) return true;
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_MEMBER_EPOCH) {
      this.isLost = true;
    } else if (
      errorCode === ErrorCode.STALE_MEMBER_EPOCH ||
      errorCode === ErrorCode.ILLEGAL_GENERATION
    ) {
      // TxnOffsetCommit reports a stale epoch as ILLEGAL_GENERATION.
      this.isJoinDue = true;
    } else if (isRetriable(errorCode)) this.coordinator.noteError(errorCode);
    else throw responseError(`group ${this.groupId}`, errorCode, message);
    return false;
  }

  private async startOver(): Promise<void> {
    await this.revoke(this.owned);
    await this.lastHeartbeat;
    this.epoch = JOIN_EPOCH;
    this.clearAssignment();
    this.isJoinDue = true;
    this.isLost = false;
  }

  private async sendHeartbeat(): Promise<boolean> {
    if (this.hasLeft || this.isLost) return false;
    let isConfirmed = false;
    try {
      const response = await this.send(this.epoch);
      isConfirmed = this.noteError(response.errorCode, response.errorMessage);
      if (!isConfirmed) return false;
      this.epoch = response.memberEpoch;
      this.intervalMs = response.heartbeatIntervalMs;
      this.receive(response);
      return true;
    } finally {
      this.scheduleHeartbeat(isConfirmed ? this.intervalMs : RETRY_BACKOFF_MS);
    }
  }

  protected scheduleHeartbeat(delayMs: number): void {
    if (this.timer !== null) clearTimeout(this.timer);
    if (this.hasLeft || this.epoch === JOIN_EPOCH || !this.client.isOpen) return;
    this.timer = setTimeout(() => {
      this.heartbeat().catch((error: unknown) => {
        // Force a rejoin after a non-retriable error, so that `join` throws that error to the caller.
        if (!(error instanceof UnavailableError)) this.isLost = true;
      });
    }, delayMs);
    this.timer.unref();
  }
}
