import { describe, expect, it } from 'vitest';
import {
  type FetchPartitionResponse,
  type FollowerLog,
  onFetchResponse,
  onLeaderRange,
} from '../../../../src/broker/core/replica/follower.ts';
import { PartitionLeader } from '../../../../src/broker/core/replica/leader.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

const LAG_MS = 30_000;
const EVERYBODY = { isEligible: () => true, isAlive: () => true };
const STATE = { leaderEpoch: 3, partitionEpoch: 7, replicas: [1, 2, 3], isr: [1, 2, 3] };

function newLeader(state = STATE): PartitionLeader {
  return new PartitionLeader(1, state, 100, 50, 0);
}

function fetch(leader: PartitionLeader, brokerId: number, offset: number, nowMs = 0): void {
  leader.onFollowerFetch(leader.find(brokerId)!, offset, 0, 9, 120, nowMs);
}

function advance(leader: PartitionLeader, minIsr = 2, nowMs = 0, eligibility = EVERYBODY): number {
  return leader.advance(120, 120, minIsr, LAG_MS, eligibility, nowMs);
}

describe('a leader', () => {
  it('the leader advances the high watermark to the smallest end offset in the ISR, never backwards', () => {
    const leader = newLeader();
    expect(advance(leader)).toBe(50);
    fetch(leader, 2, 110);
    expect(advance(leader)).toBe(50);
    fetch(leader, 3, 105);
    expect(advance(leader)).toBe(105);
    fetch(leader, 3, 90);
    expect(advance(leader)).toBe(105);
  });

  it('a follower stays in the ISR while each fetch reaches the log end of its previous fetch', () => {
    const leader = newLeader({ ...STATE, isr: [1, 2] });
    const follower = leader.find(2)!;
    for (let i = 0; i <= 4; i++)
      leader.onFollowerFetch(follower, 100 + i, 0, 9, 101 + i, i * LAG_MS);
    expect(leader.proposeShrink(105, LAG_MS, 4 * LAG_MS)).toBeNull();
    expect(leader.proposeShrink(105, LAG_MS, 4 * LAG_MS + 1)).toMatchObject({
      isr: [{ brokerId: 1 }],
    });
  });

  it('the leader commits nothing with fewer in-sync replicas than the minimum', () => {
    const leader = newLeader({ ...STATE, isr: [1] });
    expect(advance(leader, 2, LAG_MS + 1)).toBe(50);
    expect(advance(leader, 1, LAG_MS + 1)).toBe(120);
  });

  it('the leader waits for a follower that is about to join the ISR, unless it is ineligible', () => {
    const leader = newLeader({ ...STATE, isr: [1, 2] });
    fetch(leader, 2, 120);
    fetch(leader, 3, 115);
    expect(advance(leader, 1, 0, { ...EVERYBODY, isEligible: () => false })).toBe(120);
    const other = newLeader({ ...STATE, isr: [1, 2] });
    fetch(other, 2, 120);
    other.onFollowerFetch(other.find(3)!, 115, 0, 9, 115, 0);
    expect(advance(other, 1)).toBe(115);
  });

  it('the leader proposes an ISR expansion once and waits for the maximal ISR meanwhile', () => {
    const leader = newLeader({ ...STATE, isr: [1, 2] });
    const follower = leader.find(3)!;
    fetch(leader, 3, 99);
    expect(leader.proposeExpansion(follower, EVERYBODY)).toBeNull();
    fetch(leader, 3, 100);
    expect(leader.proposeExpansion(follower, EVERYBODY)).toEqual({
      kind: 'expand',
      leaderEpoch: 3,
      partitionEpoch: 7,
      isr: [
        { brokerId: 1, brokerEpoch: -1 },
        { brokerId: 2, brokerEpoch: -1 },
        { brokerId: 3, brokerEpoch: 9 },
      ],
    });
    expect(leader.proposeExpansion(follower, EVERYBODY)).toBeNull();
    fetch(leader, 2, 120);
    expect(advance(leader, 1, LAG_MS + 1)).toBe(100);
    leader.onState({ ...STATE, partitionEpoch: 8 }, 0);
    fetch(leader, 3, 120);
    expect(advance(leader)).toBe(120);
  });

  it('the leader proposes an ISR shrink for a follower that lags for too long', () => {
    const leader = newLeader();
    fetch(leader, 2, 120, 20_000);
    expect(leader.proposeShrink(120, LAG_MS, LAG_MS)).toBeNull();
    const proposed = leader.proposeShrink(120, LAG_MS, LAG_MS + 1);
    expect(proposed?.isr.map(({ brokerId }) => brokerId)).toEqual([1, 2]);
    expect(leader.proposeShrink(120, LAG_MS, LAG_MS + 2)).toBeNull();
    leader.onProposalRejected(proposed!);
    expect(leader.proposeShrink(120, LAG_MS, LAG_MS + 2)).not.toBeNull();
  });

  it('the leader counts a proposed ISR member until the metadata log has the result', () => {
    const leader = newLeader({ ...STATE, isr: [1, 2] });
    fetch(leader, 2, 120);
    fetch(leader, 3, 110);
    const proposed = leader.proposeExpansion(leader.find(3)!, EVERYBODY)!;
    leader.onProposalAccepted(proposed, 8);
    expect(leader.isPending(proposed)).toBe(true);
    expect(advance(leader, 1, LAG_MS + 1)).toBe(110);
    leader.onState({ ...STATE, isr: [1, 2] }, LAG_MS + 1);
    expect(leader.isPending(proposed)).toBe(true);
    leader.onState({ ...STATE, partitionEpoch: 8, isr: [1, 2] }, LAG_MS + 1);
    expect(leader.isPending(proposed)).toBe(false);
    expect(advance(leader, 1, LAG_MS + 1)).toBe(120);
  });

  it('the leader keeps a proposal pending when the response to an earlier one arrives', () => {
    const leader = newLeader();
    const earlier = leader.proposeShrink(120, LAG_MS, LAG_MS + 1)!;
    leader.onState({ ...STATE, partitionEpoch: 8 }, LAG_MS + 1);
    const later = leader.proposeShrink(120, LAG_MS, LAG_MS + 2)!;
    leader.onProposalRejected(earlier);
    leader.onProposalAccepted(earlier, 8);
    expect(leader.isPending(later)).toBe(true);
    leader.onProposalAccepted(later, 8);
    expect(leader.isPending(later)).toBe(false);
  });

  it('the leader does not wait after its election for a follower that was out of sync', () => {
    const leader = newLeader({ ...STATE, isr: [1, 2] });
    fetch(leader, 2, 120);
    expect(advance(leader)).toBe(120);
  });

  it('the leader returns the smallest log start offset of the live replicas as the low watermark', () => {
    const leader = newLeader();
    fetch(leader, 2, 110);
    fetch(leader, 3, 110);
    leader.find(2)!.logStartOffset = 20;
    expect(leader.lowWatermark(30, EVERYBODY)).toBe(0);
    expect(leader.lowWatermark(30, { ...EVERYBODY, isAlive: (id) => id === 2 })).toBe(20);
  });

  it('the leader counts a follower as caught up when it reaches the log end of its previous fetch', () => {
    const leader = newLeader();
    fetch(leader, 2, 100, 1000);
    fetch(leader, 2, 120, 40_000);
    expect(leader.find(2)?.lastCaughtUpAtMs).toBe(40_000);
    leader.onFollowerFetch(leader.find(2)!, 125, 0, 9, 200, 50_000);
    expect(leader.find(2)?.lastCaughtUpAtMs).toBe(40_000);
  });
});

const LOG: FollowerLog = {
  logStartOffset: 10,
  logEndOffset: 100,
  highWatermark: 60,
  latestEpoch: 4,
  endOffsetForEpoch: (leaderEpoch) =>
    leaderEpoch >= 4 ? { leaderEpoch: 4, endOffset: 100 } : { leaderEpoch: 2, endOffset: 80 },
};
const ASKED = {
  currentLeaderEpoch: 5,
  fetchOffset: 100,
  lastFetchedEpoch: 4,
  logStartOffset: 10,
};
const ANSWER: FetchPartitionResponse = {
  errorCode: ErrorCode.NONE,
  highWatermark: 90,
  logStartOffset: 20,
  divergingEpoch: null,
};

describe('a follower', () => {
  const cases: [string, Partial<FetchPartitionResponse>, object][] = [
    [
      'appends what continues its log',
      {},
      { kind: 'append', highWatermark: 90, logStartOffset: 20 },
    ],
    [
      'truncates to the smaller end offset of the diverging epoch',
      { divergingEpoch: { leaderEpoch: 4, endOffset: 90 } },
      { kind: 'truncate', endOffset: 90 },
    ],
    [
      'truncates to its own end of an older epoch',
      { divergingEpoch: { leaderEpoch: 3, endOffset: 95 } },
      { kind: 'truncate', endOffset: 80 },
    ],
    [
      'follows an unclean leader below its high watermark, not below its start',
      { divergingEpoch: { leaderEpoch: 4, endOffset: 5 } },
      { kind: 'truncate', endOffset: 10 },
    ],
    [
      'requests the offset range of the leader after OFFSET_OUT_OF_RANGE',
      { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE },
      { kind: 'askRange' },
    ],
    [
      'waits for the metadata log when its leader epoch is fenced',
      { errorCode: ErrorCode.FENCED_LEADER_EPOCH },
      { kind: 'stop' },
    ],
    [
      'retries when the leader does not know the epoch yet',
      { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH },
      { kind: 'backOff' },
    ],
    [
      'reports an error that it has no handling for',
      { errorCode: ErrorCode.CORRUPT_MESSAGE },
      { kind: 'fail', errorCode: ErrorCode.CORRUPT_MESSAGE },
    ],
    [
      'skips the records that the leader has only in the remote tier',
      { errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE },
      { kind: 'bootstrap' },
    ],
  ];
  for (const [name, answer, step] of cases) {
    it(name, () => expect(onFetchResponse(LOG, ASKED, { ...ANSWER, ...answer })).toEqual(step));
  }

  it('a follower drops a response for an outdated fetch offset', () => {
    expect(onFetchResponse(LOG, { ...ASKED, fetchOffset: 99 }, ANSWER)).toEqual({
      kind: 'backOff',
    });
  });

  it('a follower truncates, restarts its log or backs off after OFFSET_OUT_OF_RANGE', () => {
    const ranges: [number, number, object][] = [
      [0, 70, { kind: 'truncate', endOffset: 70 }],
      [0, 5, { kind: 'truncate', endOffset: 5 }],
      [150, 200, { kind: 'restart', startOffset: 150 }],
      [0, 200, { kind: 'backOff' }],
    ];
    for (const [startOffset, endOffset, step] of ranges) {
      expect(onLeaderRange(LOG, { startOffset, endOffset }, LOG.latestEpoch)).toEqual(step);
    }
  });
});
