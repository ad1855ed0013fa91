/**
 * Limits how fast lagging replicas catch up (KIP-73, ReplicationQuotaManager). There is one limit for what this broker
 * sends as a leader, and one for what it fetches as a follower. Only the replicas listed in the topic config count, and
 * only those outside the ISR are delayed.
 */
import { type QuotaWindows, WindowedRate } from '../core/quota/windowed-rate.ts';

/** Whether the topic config lists this broker's replica as a throttled leader or follower. */
type ThrottledReplica = {
  readonly isThrottledLeader: boolean;
  readonly isThrottledFollower: boolean;
};

export type ReplicationRole = 'leader' | 'follower';

/** Long.MAX_VALUE, Kafka's value for no limit, rounded to a double. */
const UNLIMITED = 2 ** 63;

export class ReplicationThrottle {
  readonly rateConfig: string;
  private readonly role: ReplicationRole;
  private readonly rate: WindowedRate;

  constructor(role: ReplicationRole, windows: QuotaWindows, nowMs: number) {
    this.rateConfig = `${role}.replication.throttled.rate`;
    this.role = role;
    this.rate = new WindowedRate(windows, Infinity, nowMs, 'elapsed');
  }

  /** Whether a rate is set. If not, callers skip the throttle entirely. */
  get isEnabled(): boolean {
    return this.rate.limit !== Infinity;
  }

  set bytesPerSecondMax(limit: number) {
    this.rate.limit = limit >= UNLIMITED ? Infinity : limit;
  }

  /**
   * Returns whether the replica is listed as throttled and the replication rate is over its limit. The caller then
   * delays the replica, unless it is in the ISR.
   */
  shouldThrottle(partition: ThrottledReplica, nowMs: number): boolean {
    return this.names(partition) && this.rate.measure(nowMs) > this.rate.limit;
  }

  record(partition: ThrottledReplica, sizeBytes: number, nowMs: number): void {
    if (this.names(partition)) this.rate.record(sizeBytes, nowMs);
  }

  private names({ isThrottledLeader, isThrottledFollower }: ThrottledReplica): boolean {
    return this.role === 'leader' ? isThrottledLeader : isThrottledFollower;
  }
}
