/** What members of classic, consumer and streams groups have in common: owned partitions and their offsets. */

import { waitAtMost } from '../../platform/timers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Client } from '../client.ts';
import { type Membership, sendOffsetCommit } from '../commit-offsets.ts';
import { type CommittedOffset, sendOffsetFetch } from '../committed-offsets.ts';
import type { Coordinator } from '../coordinator.ts';
import { KafkaError } from '../kafka-error.ts';
import type { Position } from '../partition-offsets.ts';
import { type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import type { Assignor } from './assignor.ts';

/**
 * Callbacks for changes of a member's assignment. Both are awaited inside `join`, which a `Consumer` calls from `poll`.
 */
export type RebalanceListener = {
  /** Called after every rebalance with the newly owned partitions, which may be none, and the assignor's data. */
  readonly onAssigned?: (
    partitions: readonly TopicPartition[],
    userData: Buffer | null,
  ) => Promise<void> | void;
  /**
   * Called before the member gives up partitions, so that the listener can commit their offsets. If `isLost` is true,
   * the group has already removed the member, and a commit would fail.
   */
  readonly onRevoked?: (
    partitions: readonly TopicPartition[],
    isLost: boolean,
  ) => Promise<void> | void;
};

export type MemberOptions = {
  readonly listener?: RebalanceListener;
  /** `group.instance.id` of a static member (KIP-345). */
  readonly groupInstanceId?: string;
  /** How long the coordinator waits for this member during a rebalance. Default: 30 s. */
  readonly rebalanceTimeoutMs?: number;
  /** The partition assignor, for classic groups only. Default: the range assignor. */
  readonly assignor?: Assignor;
  /** Classic groups only: `session.timeout.ms`. Default: 30 s. */
  readonly sessionTimeoutMs?: number;
  /** Classic groups only: `heartbeat.interval.ms`. Default: 3 s. */
  readonly heartbeatIntervalMs?: number;
};

export const REBALANCE_TIMEOUT_MS = 30_000;

export abstract class Member {
  protected readonly client: Client;
  protected readonly groupId: string;
  protected readonly options: MemberOptions;
  protected topics: readonly string[];
  protected owned: readonly TopicPartition[] = [];
  protected isClosed = false;
  protected abstract readonly coordinator: Coordinator;

  constructor(client: Client, groupId: string, topics: readonly string[], options: MemberOptions) {
    this.client = client;
    this.groupId = groupId;
    this.topics = topics;
    this.options = options;
  }

  /** True if `join` must be called: at first, and whenever the group rebalances. */
  abstract get mustRejoin(): boolean;

  abstract get membership(): Membership;

  /** Takes part in a rebalance, calls the listener, and returns all partitions that the member owns now. */
  abstract join(): Promise<readonly TopicPartition[]>;

  /** Makes `mustRejoin` true. */
  abstract requestRejoin(): void;

  /**
   * Treats the membership as lost without sending a leave request, so that the member finds its coordinator again and
   * rejoins. Used when the cluster may have been replaced by a new one.
   */
  abstract reconnect(): void;

  /** Leaves the group. A coordinator that cannot be reached removes the member after its session timeout. */
  abstract leave(): Promise<void>;

  /** Whether the group has removed the member, so that others may own its partitions. */
  protected abstract get isLost(): boolean;

  /**
   * Updates the member for a response's error code. Returns true for NONE, and false for an error that a retry or a
   * rejoin resolves. Throws for any other error.
   */
  protected abstract noteError(errorCode: number): boolean;

  /** Replaces the subscribed topics, and requests a rejoin that sends them to the coordinator. */
  subscribe(topics: readonly string[]): void {
    this.topics = topics;
    this.requestRejoin();
  }

  /**
   * Returns the committed offsets, without the partitions that have none. Returns null if an open
   * transaction may still commit one of them (KIP-447), or the coordinator moves.
   */
  async fetchCommitted(partitions: readonly TopicPartition[]): Promise<CommittedOffset[] | null> {
    if (partitions.length === 0) return [];
    const { errorCode, offsets } = await this.coordinator.call((nodeId) =>
      sendOffsetFetch(this.client, nodeId, this.groupId, partitions),
    );
    const isUnstable = errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT;
    return isUnstable || !this.noteError(errorCode) ? null : offsets;
  }

  /** Commits the positions, without retries. Returns false if the group is rebalancing or its coordinator is moving. */
  async commit(
    positions: readonly (Position & { readonly metadata?: string })[],
  ): Promise<boolean> {
    if (positions.length === 0) return true;
    const { membership } = this;
    // Do not commit without a generation: an empty group would accept that as a commit from an admin client.
    if (membership.generationId < 0) return false;
    const offsets = positions.map(({ nextOffset, leaderEpoch = -1, ...others }) => {
      return { ...others, offset: nextOffset, leaderEpoch };
    });
    const { topics } = await this.coordinator.call((nodeId) =>
      sendOffsetCommit(this.client, nodeId, this.groupId, offsets, membership),
    );
    const errorCodes = topics.flatMap(({ partitions }) => partitions.map((it) => it.errorCode));
    // If the generation changed during the request, its errors are outdated and must not trigger a rejoin.
    if (membership.generationId !== this.membership.generationId) {
      return errorCodes.every((code) => code === ErrorCode.NONE);
    }
    return errorCodes.map((code) => this.noteError(code)).every((isDone) => isDone);
  }

  /**
   * Runs `send`, which adds offsets to a transaction. If the group refuses the membership, `mustRejoin` becomes true at once
   * instead of at the next heartbeat, so that the caller does not go on with partitions that others own.
   */
  async commitInTransaction(send: (membership: Membership) => Promise<void>): Promise<void> {
    const { membership } = this;
    try {
      await send(membership);
    } catch (error) {
      const code = error instanceof KafkaError ? error.code : null;
      const isRefused =
        code === ErrorCode.UNKNOWN_MEMBER_ID || code === ErrorCode.ILLEGAL_GENERATION;
      if (isRefused && membership.generationId === this.membership.generationId)
        this.noteError(code);
      throw error;
    }
  }

  /** Revokes all partitions and stops. It waits at most `leaveTimeoutMs` for the coordinator. */
  async close(leaveTimeoutMs: number): Promise<void> {
    this.isClosed = true;
    try {
      await this.revoke(this.owned);
    } finally {
      await waitAtMost(this.stop(), leaveTimeoutMs);
    }
  }

  /**
   * Stops the heartbeats and leaves the group, on `close`. A subclass overrides this if its member should stay in the
   * group.
   */
  protected stop(): Promise<void> {
    return this.leave();
  }

  protected async revoke(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0) return;
    this.owned = without(this.owned, partitions);
    await this.options.listener?.onRevoked?.(partitions, this.isLost);
  }

  /**
   * Revokes the owned partitions that are not in `target`, then takes ownership of the new ones, and calls the
   * rebalance listener for both. Returns whether any partition was revoked.
   */
  protected async reconcile(
    target: readonly TopicPartition[],
    userData: Buffer | null,
  ): Promise<boolean> {
    const revoked = without(this.owned, target);
    await this.revoke(revoked);
    const added = without(target, this.owned);
    this.owned = target;
    await this.options.listener?.onAssigned?.(added, userData);
    return revoked.length > 0;
  }
}

function without(
  all: readonly TopicPartition[],
  some: readonly TopicPartition[],
): TopicPartition[] {
  const names = new Set(some.map(topicPartitionKey));
  return all.filter((partition) => !names.has(topicPartitionKey(partition)));
}
