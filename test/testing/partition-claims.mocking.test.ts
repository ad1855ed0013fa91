import { expect, it, vi } from 'vitest';
import { PartitionClaims } from '../../src/testing/groups/partition-claims.ts';

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock('../../src/platform/real-time.ts', () => ({ nowMs: () => clock.nowMs }));

it('a ListOffsets request, which may only measure the lag, counts as a position after two seconds', () => {
  const claims = new PartitionClaims();
  const claim = claims.add('billing', 'client', 'orders-0');
  claims.noteOffsetFetch('billing', 'client', 'orders-0', false);
  claims.noteListOffsets('client', 'orders-0');
  clock.nowMs += 1999;
  expect(claim.hasPosition).toBe(false);
  clock.nowMs += 1;
  expect(claim.hasPosition).toBe(true);
});
