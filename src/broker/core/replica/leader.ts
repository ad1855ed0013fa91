/**
 * The leader's logic for one partition: follower progress, the ISR and the high watermark (Apache Kafka's Partition and
 * ReplicaManager).
 *
 * The controller owns the ISR, and the leader can only propose changes. Until the result arrives through the metadata
 * log, the high watermark waits for the members of both the current and the proposed ISR (Kafka's `maximalIsr`). It
 * does not advance while the ISR is smaller than `min.insync.replicas`.
 */
import { assert } from '../../../base/assert.ts';

/** The partition's state according to the metadata log. */
export type LeaderState = {
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
};

export type FollowerProgress = {
  readonly brokerId: number;
  /** The follower's broker epoch, or -1 if it does not send one (before KIP-903). */
  brokerEpoch: number;
  /** The follower's log end offset as of its last fetch, or -1 if it has not fetched from this leader yet. */
  logEndOffset: number;
  logStartOffset: number;
  /** The last time at which the follower was caught up: it has all records that the leader had at that time. */
  lastCaughtUpAtMs: number;
  lastFetchAtMs: number;
  lastFetchLeaderEndOffset: number;
};

/** Looks up in the metadata image which brokers may be in the ISR. */
export type Eligibility = {
  /**
   * Returns true if the broker is unfenced, is not in controlled shutdown, and has this broker epoch if one is given.
   */
  isEligible(brokerId: number, brokerEpoch: number): boolean;
  /** Returns true if the broker is unfenced. */
  isAlive(brokerId: number): boolean;
};

/** An ISR change proposed to the controller (AlterPartition), based on the state with these epochs. */
export type ProposedIsr = {
  readonly kind: 'expand' | 'shrink';
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
};

export class PartitionLeader {
  readonly brokerId: number;
  highWatermark: number;
  private state: LeaderState;
  private followers: Map<number, FollowerProgress>;
  /** The ISR change in flight, or null if there is none. */
  private pending: ProposedIsr | null;
  /** A counter that increases whenever the replicas or the ISR may have changed. */
  stateVersion: number;
  /** The log end offset at the start of this leader epoch. Records that earlier leaders committed are below it. */
  readonly epochStartOffset: number;

  constructor(
    brokerId: number,
    state: LeaderState,
    logEndOffset: number,
    highWatermark: number,
    nowMs: number,
  ) {
    this.brokerId = brokerId;
    this.state = state;
    this.highWatermark = highWatermark;
    this.followers = new Map();
    this.pending = null;
    this.stateVersion = 0;
    this.epochStartOffset = logEndOffset;
    this.onState(state, nowMs);
  }

  get leaderEpoch(): number {
    return this.state.leaderEpoch;
  }

  /** Applies new metadata within the same leader epoch. A higher partition epoch ends any pending ISR change. */
  onState(state: LeaderState, nowMs: number): void {
    assert(
      state.leaderEpoch === this.state.leaderEpoch,
      'the leader state must be recreated for each leader epoch',
    );
    assert(
      state.partitionEpoch >= this.state.partitionEpoch,
      'the partition epoch must not decrease',
    );
    if (state.partitionEpoch > this.state.partitionEpoch) this.pending = null;
    this.state = state;
    this.stateVersion++;
    const followers = new Map<number, FollowerProgress>();
    for (const brokerId of state.replicas) {
      if (brokerId === this.brokerId) continue;
      const known = this.followers.get(brokerId);
      followers.set(brokerId, known ?? newFollower(brokerId, state.isr.includes(brokerId), nowMs));
    }
    this.followers = followers;
  }

  find(brokerId: number): FollowerProgress | undefined {
    return this.followers.get(brokerId);
  }

  /** Records a follower's fetch, which confirms that it has all records below `fetchOffset`. */
  onFollowerFetch(
    follower: FollowerProgress,
    fetchOffset: number,
    followerLogStartOffset: number,
    brokerEpoch: number,
    leaderEndOffset: number,
    nowMs: number,
  ): void {
    if (fetchOffset >= leaderEndOffset) {
      follower.lastCaughtUpAtMs = Math.max(follower.lastCaughtUpAtMs, nowMs);
    } else if (fetchOffset >= follower.lastFetchLeaderEndOffset) {
      follower.lastCaughtUpAtMs = Math.max(follower.lastCaughtUpAtMs, follower.lastFetchAtMs);
    }
    follower.logEndOffset = fetchOffset;
    follower.logStartOffset = followerLogStartOffset;
    follower.brokerEpoch = brokerEpoch;
    follower.lastFetchAtMs = nowMs;
    follower.lastFetchLeaderEndOffset = leaderEndOffset;
  }

  isInSync(brokerId: number): boolean {
    return this.state.isr.includes(brokerId);
  }

  /** Returns the in-sync followers whose log contains this offset or ends exactly at it. */
  inSyncFollowersAt(offset: number): FollowerProgress[] {
    return [...this.followers.values()].filter(
      ({ brokerId, logStartOffset, logEndOffset }) =>
        logStartOffset <= offset && offset <= logEndOffset && this.isInSync(brokerId),
    );
  }

  /**
   * Marks an idle follower as caught up: it fetched at the same offset as before, which is still the leader's log end.
   */
  onIdleFetch(follower: FollowerProgress, leaderEndOffset: number, nowMs: number): void {
    follower.lastCaughtUpAtMs = nowMs;
    follower.lastFetchAtMs = nowMs;
    follower.lastFetchLeaderEndOffset = leaderEndOffset;
  }

  /**
   * Advances the high watermark and returns it. The new value is the smallest log end offset among the ISR and the
   * followers that are about to join it. It never decreases, and does not advance while the ISR is smaller than
   * `minIsr` (capped at the replica count). `ownEndOffset` is the end offset of the records safely stored in the
   * leader's log.
   */
  advance(
    ownEndOffset: number,
    leaderEndOffset: number,
    minIsr: number,
    lagMsMax: number,
    eligibility: Eligibility,
    nowMs: number,
  ): number {
    assert(ownEndOffset <= leaderEndOffset, 'the stored records end within the log');
    if (this.state.isr.length < Math.min(minIsr, this.state.replicas.length)) {
      return this.highWatermark;
    }
    let endOffset = ownEndOffset;
    for (const follower of this.followers.values()) {
      const { brokerId, logEndOffset, brokerEpoch } = follower;
      const counts =
        this.isInMaximalIsr(brokerId) ||
        (isCaughtUp(follower, leaderEndOffset, lagMsMax, nowMs) &&
          eligibility.isEligible(brokerId, brokerEpoch));
      if (counts && logEndOffset < endOffset) endOffset = logEndOffset;
    }
    if (endOffset > this.highWatermark) this.highWatermark = endOffset;
    return this.highWatermark;
  }

  /** Proposes adding the follower to the ISR. Returns null if it does not qualify or another change is pending. */
  proposeExpansion(follower: FollowerProgress, eligibility: Eligibility): ProposedIsr | null {
    const { brokerId, logEndOffset, brokerEpoch } = follower;
    if (this.pending !== null || this.isInSync(brokerId)) return null;
    if (logEndOffset < this.highWatermark || logEndOffset < this.epochStartOffset) return null;
    if (!eligibility.isEligible(brokerId, brokerEpoch)) return null;
    return this.propose('expand', [...this.state.isr, brokerId]);
  }

  /** Proposes removing lagging followers from the ISR. Returns null if there are none or another change is pending. */
  proposeShrink(leaderEndOffset: number, lagMsMax: number, nowMs: number): ProposedIsr | null {
    if (this.pending !== null) return null;
    const isr = this.state.isr.filter((brokerId) => {
      const follower = this.followers.get(brokerId);
      return follower === undefined || isCaughtUp(follower, leaderEndOffset, lagMsMax, nowMs);
    });
    return isr.length === this.state.isr.length ? null : this.propose('shrink', isr);
  }

  /** Returns true if this proposal is still the pending one, so it may be sent or retried. */
  isPending(proposed: ProposedIsr): boolean {
    return this.pending === proposed;
  }

  /**
   * Clears a proposal that the controller has definitely rejected. A proposal with an unknown outcome must stay
   * pending: it may have been applied, so its members must still count for the high watermark.
   */
  onProposalRejected(proposed: ProposedIsr): void {
    if (this.pending === proposed) this.pending = null;
  }

  /**
   * Handles an ISR change that the controller has accepted. The change stays pending until the metadata log delivers
   * the partition state with `partitionEpoch`.
   */
  onProposalAccepted(proposed: ProposedIsr, partitionEpoch: number): void {
    // Clear the proposal now if this leader already has the resulting partition epoch: no metadata update will follow.
    if (partitionEpoch <= this.state.partitionEpoch) this.onProposalRejected(proposed);
  }

  /**
   * Returns the smallest log start offset of all live replicas. DeleteRecords waits for it to reach the requested
   * offset.
   */
  lowWatermark(ownLogStartOffset: number, eligibility: Eligibility): number {
    let low = ownLogStartOffset;
    for (const { brokerId, logStartOffset } of this.followers.values()) {
      if (logStartOffset < low && eligibility.isAlive(brokerId)) low = logStartOffset;
    }
    return low;
  }

  private isInMaximalIsr(brokerId: number): boolean {
    if (this.isInSync(brokerId)) return true;
    if (this.pending?.kind !== 'expand') return false;
    return this.pending.isr.some((member) => member.brokerId === brokerId);
  }

  private propose(kind: 'expand' | 'shrink', isr: readonly number[]): ProposedIsr {
    assert(this.pending === null, 'only one ISR change may be in flight');
    const { leaderEpoch, partitionEpoch } = this.state;
    const members = isr.map((brokerId) => {
      return { brokerId, brokerEpoch: this.followers.get(brokerId)?.brokerEpoch ?? -1 };
    });
    this.pending = { kind, leaderEpoch, partitionEpoch, isr: members };
    return this.pending;
  }
}

function newFollower(brokerId: number, isInSync: boolean, nowMs: number): FollowerProgress {
  // A new leader gives ISR members the full `replica.lag.time.max.ms` to fetch. Other followers start as lagging.
  const sinceMs = isInSync ? nowMs : -Infinity;
  return {
    brokerId,
    brokerEpoch: -1,
    logEndOffset: -1,
    logStartOffset: -1,
    lastCaughtUpAtMs: sinceMs,
    lastFetchAtMs: sinceMs,
    lastFetchLeaderEndOffset: 0,
  };
}

function isCaughtUp(
  follower: FollowerProgress,
  leaderEndOffset: number,
  lagMsMax: number,
  nowMs: number,
): boolean {
  return follower.logEndOffset === leaderEndOffset || nowMs - follower.lastCaughtUpAtMs <= lagMsMax;
}
