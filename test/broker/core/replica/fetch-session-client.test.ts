import { describe, expect, it } from 'vitest';
import { FetchSessionClient } from '../../../../src/broker/core/replica/fetch-session-client.ts';
import type { FetchPartitionRequest } from '../../../../src/broker/core/replica/follower.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { nextSessionEpoch } from '../../../../src/protocol/session-epochs.ts';

const ask = (fetchOffset: number): FetchPartitionRequest => ({
  currentLeaderEpoch: 1,
  fetchOffset,
  lastFetchedEpoch: 1,
  logStartOffset: 0,
});

/** Returns a client with an established session for partitions 'a' and 'b' at offset 0. */
function withSession(): FetchSessionClient<string> {
  const client = new FetchSessionClient<string>();
  client.setPartition('a', ask(0));
  client.setPartition('b', ask(0));
  client.takeRequest();
  expect(client.onResponse(ErrorCode.NONE, 77)).toBe(true);
  return client;
}

describe('a fetch session', () => {
  it('a fetch session starts with a full fetch and then sends only changes', () => {
    const client = new FetchSessionClient<string>();
    client.setPartition('a', ask(0));
    client.setPartition('b', ask(0));
    expect(client.takeRequest()).toEqual({
      sessionId: 0,
      sessionEpoch: 0,
      wanted: [
        { partition: 'a', asked: ask(0) },
        { partition: 'b', asked: ask(0) },
      ],
      forgotten: [],
    });
    client.onResponse(ErrorCode.NONE, 77);
    client.setPartition('a', ask(0));
    client.setPartition('b', ask(9));
    const wanted = [{ partition: 'b', asked: ask(9) }];
    expect(client.takeRequest()).toEqual({
      sessionId: 77,
      sessionEpoch: 1,
      wanted,
      forgotten: [],
    });
    client.onResponse(ErrorCode.NONE, 77);
    const nothing = { sessionId: 77, sessionEpoch: 2, wanted: [], forgotten: [] };
    expect(client.takeRequest()).toEqual(nothing);
  });

  it.each<Partial<FetchPartitionRequest>>([
    { fetchOffset: 1 },
    { currentLeaderEpoch: 2 },
    { lastFetchedEpoch: 2 },
    { logStartOffset: 1 },
  ])('a fetch session sends a partition when one field changes: %j', (change) => {
    const client = withSession();
    const changed = { ...ask(0), ...change };
    client.setPartition('a', changed);
    client.setPartition('b', ask(0));
    expect(client.takeRequest().wanted).toEqual([{ partition: 'a', asked: changed }]);
  });

  it('a fetch session wraps from the maximum epoch to 1, because 0 would open a new session', () => {
    expect([0x7fff_fffe, 0x7fff_ffff].map(nextSessionEpoch)).toEqual([0x7fff_ffff, 1]);
  });

  it('a fetch session removes partitions, except one that is added again', () => {
    const client = withSession();
    client.forget('a');
    client.forget('b');
    client.setPartition('b', ask(0));
    expect(client.findRequested('a')).toBeUndefined();
    expect(client.takeRequest()).toMatchObject({
      wanted: [{ partition: 'b', asked: ask(0) }],
      forgotten: ['a'],
    });
  });

  it.each([
    [ErrorCode.FETCH_SESSION_ID_NOT_FOUND, 0],
    [ErrorCode.INVALID_FETCH_SESSION_EPOCH, 77],
    [ErrorCode.UNKNOWN_SERVER_ERROR, 77],
  ])('a fetch session sends a full fetch after error %i', (errorCode, sessionId) => {
    const client = withSession();
    client.setPartition('a', ask(5));
    client.takeRequest();
    expect(client.onResponse(errorCode, 77)).toBe(false);
    client.forget('b');
    const wanted = [{ partition: 'a', asked: ask(5) }];
    expect(client.takeRequest()).toEqual({ sessionId, sessionEpoch: 0, wanted, forgotten: [] });
  });

  it('a fetch session sends full fetches after a missing response, until it gets a session', () => {
    const client = withSession();
    client.takeRequest();
    client.forceFullFetch();
    expect(client.takeRequest()).toMatchObject({ sessionId: 77, sessionEpoch: 0 });
    expect(client.onResponse(ErrorCode.NONE, 0)).toBe(true);
    const again = client.takeRequest();
    expect(again).toMatchObject({ sessionId: 0, sessionEpoch: 0 });
    expect(again.wanted).toHaveLength(2);
  });
});
