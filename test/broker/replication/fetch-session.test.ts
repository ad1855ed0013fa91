import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { FetchPartition } from '../../../src/broker/replication/fetch-item.ts';
import { FetchSessions } from '../../../src/broker/replication/fetch-session.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { fetchPartition } from '../coordinators/shards/fetch-partition.ts';

const partition = (topic: string, index = 0): FetchPartition => fetchPartition(topic, index);

describe('FetchSessions', () => {
  it('accepts each epoch once, in order', () => {
    const sessions = new FetchSessions(10, 1000, new Prng(1));
    const { sessionId } = sessions.create([partition('a')], false, false, 0)!;
    expect(sessions.findForFetch(sessionId, 2, false, 1)).toBe(
      ErrorCode.INVALID_FETCH_SESSION_EPOCH,
    );
    expect(sessions.findForFetch(sessionId, 1, false, 1)).toMatchObject({ sessionId });
    expect(sessions.findForFetch(sessionId, 1, false, 1)).toBe(
      ErrorCode.INVALID_FETCH_SESSION_EPOCH,
    );
    expect(sessions.findForFetch(sessionId, 2, true, 1)).toBe(
      ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
    );
    expect(sessions.findForFetch(sessionId, 2, false, 1)).toMatchObject({ sessionId });
    expect(sessions.findForFetch(99, 1, false, 1)).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  });

  it('drops a session that has been unused for ten minutes', () => {
    const sessions = new FetchSessions(10, 1000, new Prng(1));
    const [used, unused] = [1, 2].map(() => sessions.create([partition('a')], false, false, 0)!);
    sessions.findForFetch(used!.sessionId, 1, false, 5);
    sessions.dropUnused(599_999);
    expect([sessions.size, sessions.nextDeadlineMs]).toEqual([2, 600_000]);
    sessions.dropUnused(600_000);
    expect([sessions.size, sessions.nextDeadlineMs]).toEqual([1, 600_005]);
    expect(sessions.findForFetch(unused!.sessionId, 1, false, 600_000)).toBe(
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    );
    sessions.dropUnused(600_005);
    expect([sessions.size, sessions.nextDeadlineMs]).toEqual([0, Infinity]);
  });

  it('wraps the epoch from the largest int32 to 1', () => {
    const sessions = new FetchSessions(10, 1000, new Prng(1));
    const session = sessions.create([partition('a')], false, false, 0)!;
    session.nextSessionEpoch = 0x7fff_ffff;
    sessions.findForFetch(session.sessionId, 0x7fff_ffff, false, 1);
    expect(session.nextSessionEpoch).toBe(1);
  });

  it('evicts stale sessions before small ones, and none for a session that is not larger', () => {
    const sessions = new FetchSessions(2, 100, new Prng(1));
    const old = sessions.create([partition('a')], false, false, 0)!;
    const big = sessions.create([partition('a', 0), partition('a', 1)], false, false, 0)!;
    expect(sessions.create([partition('b')], false, false, 50)).toBeNull();
    expect(sessions.findForFetch(old.sessionId, 1, false, 60)).toMatchObject({});
    expect(sessions.findForFetch(big.sessionId, 1, false, 70)).toMatchObject({});
    // Both sessions were used recently and are old enough to be compared by size, so only a larger session evicts one.
    expect(sessions.create([partition('b')], false, false, 120)).toBeNull();
    expect(
      sessions.create([partition('b', 0), partition('b', 1)], false, false, 120),
    ).not.toBeNull();
    expect(sessions.findForFetch(old.sessionId, 2, false, 121)).toBe(
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    );
    // Much later, the least recently used session is stale and is evicted regardless of its size.
    expect(sessions.create([partition('c')], false, false, 1000)).not.toBeNull();
    expect(sessions.size).toBe(2);
  });

  it('lets follower sessions evict consumer sessions, but not the reverse', () => {
    const sessions = new FetchSessions(1, 100, new Prng(1));
    const three = [partition('a', 0), partition('a', 1), partition('a', 2)];
    const consumer = sessions.create(three, false, false, 0)!;
    const follower = sessions.create([partition('b')], false, true, 1)!;
    expect(sessions.findForFetch(consumer.sessionId, 1, false, 1)).toBe(
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    );
    expect(sessions.findForFetch(follower.sessionId, 1, false, 110)).toMatchObject({});
    expect(sessions.create(three, false, false, 120)).toBeNull();
    expect(sessions.create(three, false, true, 120)).not.toBeNull();
  });

  it('keeps an empty session, because the next request may add partitions', () => {
    const sessions = new FetchSessions(2, 100, new Prng(1));
    const session = sessions.create([], false, false, 0)!;
    expect(sessions.findForFetch(session.sessionId, 1, false, 0)).toBe(session);
  });
});
