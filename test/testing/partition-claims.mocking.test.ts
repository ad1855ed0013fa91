import { expect, it, vi } from 'vitest';
import { type Claim, PartitionClaims } from '../../src/testing/groups/partition-claims.ts';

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

/** Adds a claim whose owner has looked up its position. */
function lookedUp(claims: PartitionClaims, groupId: string): Claim {
  const claim = claims.add(groupId, 'client', 'orders-0');
  claims.noteOffsetFetch(groupId, 'client', 'orders-0', false);
  claims.noteListOffsets('client', 'orders-0');
  return claim;
}

it("a connection that began beside a running group confirms that group's next claim only after its lookup", () => {
  const claims = new PartitionClaims();
  const fetch = (connection: object) => claims.noteFetch(connection, 'client', 'orders-0');
  const late = {};
  lookedUp(claims, 'billing');
  fetch({});
  fetch(late);
  const next = claims.add('billing', 'client', 'orders-0');
  claims.noteListOffsets('client', 'orders-0');
  claims.noteOffsetFetch('billing', 'client', 'orders-0', false);
  fetch(late);
  expect(next.hasPosition).toBe(false);
  claims.noteListOffsets('client', 'orders-0');
  fetch(late);
  expect(next.hasPosition).toBe(true);
  const other = lookedUp(claims, 'shipping');
  fetch(late);
  expect(other.hasPosition).toBe(false);
});

it("the offset of a connection that may be another group's running consumer is not taken for a first position", () => {
  const claims = new PartitionClaims();
  const fetch = (connection: object) => claims.noteFetch(connection, 'client', 'orders-0');
  const [billing, shipping] = [{}, {}];
  const first = [lookedUp(claims, 'billing'), lookedUp(claims, 'shipping')];
  expect([fetch(billing), fetch(shipping)]).toEqual([first, first]);
  lookedUp(claims, 'billing');
  expect(fetch(shipping)).toEqual([]);
});

it.each(['their first connections', 'new connections'])(
  'when one of two groups that started together rejoins, both must fetch, on %s',
  (which) => {
    const claims = new PartitionClaims();
    const fetch = (connection: object) => claims.noteFetch(connection, 'client', 'orders-0');
    lookedUp(claims, 'billing');
    lookedUp(claims, 'shipping');
    const first = [{}, {}] as const;
    first.forEach(fetch);
    const [billing, shipping] = which === 'new connections' ? [{}, {}] : first;
    [billing, shipping].forEach(fetch);
    const next = lookedUp(claims, 'billing');
    fetch(shipping);
    expect(next.hasPosition).toBe(false);
    fetch(billing);
    expect(next.hasPosition).toBe(true);
  },
);
