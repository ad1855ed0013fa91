import { describe, expect, it } from 'vitest';
import type { FollowerProgress } from '../../../../src/broker/core/replica/leader.ts';
import {
  type ReplicaCandidate,
  selectReplica,
} from '../../../../src/broker/core/replica/replica-selector.ts';

function candidate(
  brokerId: number,
  rackId: string | null,
  logEndOffset = 10,
  lastCaughtUpAtMs = 0,
): ReplicaCandidate {
  const follower: FollowerProgress = {
    brokerId,
    brokerEpoch: 1,
    logEndOffset,
    logStartOffset: 0,
    lastCaughtUpAtMs,
    lastFetchAtMs: 0,
    lastFetchLeaderEndOffset: logEndOffset,
  };
  return { follower, rackId };
}

describe('a consumer reads', () => {
  const cases: readonly (readonly [string, string, readonly ReplicaCandidate[], number | null])[] =
    [
      ['from the leader when it has no rack', '', [candidate(2, '')], null],
      ['from the leader in its own rack', 'a', [candidate(2, 'a')], null],
      ['from the follower in its rack', 'b', [candidate(2, 'c'), candidate(3, 'b')], 3],
      [
        'from the leader when no follower is in its rack',
        'd',
        [candidate(2, 'b'), candidate(3, null)],
        null,
      ],
      [
        'from the follower with the higher log end offset',
        'b',
        [candidate(3, 'b', 9), candidate(2, 'b', 10)],
        2,
      ],
      [
        'from the follower that caught up more recently',
        'b',
        [candidate(2, 'b', 10, 5), candidate(3, 'b', 10, 4)],
        2,
      ],
      ['otherwise from the highest broker id', 'b', [candidate(2, 'b'), candidate(3, 'b')], 3],
    ];
  for (const [name, rackId, candidates, expected] of cases) {
    it(name, () => {
      expect(selectReplica(rackId, 'a', candidates)).toBe(expected);
    });
  }
});
