import { expect, it } from 'vitest';
import { ImageFreshness } from '../../../src/broker/tiering/image-freshness.ts';

// The fetch timeout is 10 ms. A negative time is a tick without a live controller.
it.each([
  { ticks: [10, 20], voterIds: [1, 2], mayDelete: true },
  { ticks: [-5, 14], voterIds: [1, 2], mayDelete: false },
  { ticks: [-5, 15], voterIds: [1, 2], mayDelete: true },
  { ticks: [11, 20], voterIds: [2], mayDelete: false },
  { ticks: [11, 20], voterIds: [1], mayDelete: true },
])(
  'after ticks at $ticks with the voters $voterIds, broker 1 may delete remote segments: $mayDelete',
  ({ ticks, voterIds, mayDelete }) => {
    const node = { nodeId: 1, nowMs: 0, config: { int: () => 10 } };
    const quorum = { leaderId: voterIds[0], voterIds, hasLiveLeader: true };
    const freshness = new ImageFreshness({ node, quorum } as never);
    for (const tick of ticks) {
      [node.nowMs, quorum.hasLiveLeader] = [Math.abs(tick), tick > 0];
      freshness.onTick(node.nowMs);
    }
    expect(freshness.isFresh).toBe(mayDelete);
  },
);
