/**
 * Tells whether the metadata image is recent enough to justify a deletion in the remote tier. A broker that was cut off
 * from the controllers, or paused, still takes itself for the leader and applies a retention that may have been raised.
 * That costs one replica of a local segment, but the only copy of a remote one.
 */
import type { TierHost } from './remote-tier.ts';

export class ImageFreshness {
  private readonly host: TierHost;
  private readonly timeoutMs: number;
  private lastTickMs: number;
  /** After a gap in the contact, one fetch timeout passes: the broker then has caught up, or has noticed that it cannot. */
  private freshAtMs = 0;

  constructor(host: TierHost) {
    this.host = host;
    this.timeoutMs = host.node.config.int('controller.quorum.fetch.timeout.ms');
    this.lastTickMs = host.node.nowMs;
  }

  get isFresh(): boolean {
    const { node, quorum } = this.host;
    const isOnlyVoter = quorum.leaderId === node.nodeId && quorum.voterIds.length === 1;
    return isOnlyVoter || node.nowMs >= this.freshAtMs;
  }

  onTick(nowMs: number): void {
    const hasGap = !this.host.quorum.hasLiveLeader || nowMs - this.lastTickMs > this.timeoutMs;
    if (hasGap) this.freshAtMs = nowMs + this.timeoutMs;
    this.lastTickMs = nowMs;
  }
}
