/** How a replica handles BeginQuorumEpoch and EndQuorumEpoch, and messages from another metadata history. */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { markBefore } from '../../../../src/broker/core/raft/history/fork.ts';
import { localStamp } from '../../../../src/broker/core/raft/history/origin.ts';
import type { ReplicaStamp } from '../../../../src/broker/core/raft/history/replica-stamp.ts';
import type { RaftRequest } from '../../../../src/broker/core/raft/raft-message.ts';
import { knownLeaderId } from '../../../../src/broker/core/raft/raft-state.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import type { SimNode } from '../../../simulator/quorum-node.ts';
import {
  effectsOf,
  epochOf,
  nowOf,
  OTHER_DISK,
  quorum,
  replyIn,
  requestCommand,
} from './quorum-bench.ts';

/** Returns the announcement of a leader 9 in the next epoch. */
function begin(node: SimNode, over: object = {}): RaftRequest {
  return {
    kind: 'BeginQuorumEpoch',
    clusterId: null,
    voterId: node.nodeId,
    voterDirectoryId: node.directoryId,
    leaderId: 9,
    leaderEpoch: epochOf(node) + 1,
    leaderEndpoints: [{ name: 'CONTROLLER', host: 'n9', port: 9093 }],
    ...over,
  };
}

it.each([
  ['NONE', {}, true],
  ['NONE', { voterId: -1, voterDirectoryId: OTHER_DISK }, true],
  ['NONE', { voterDirectoryId: ZERO_UUID }, true],
  ['INVALID_VOTER_KEY', { voterId: 0 }, true],
  ['INVALID_VOTER_KEY', { voterDirectoryId: OTHER_DISK }, true],
  ['INCONSISTENT_CLUSTER_ID', { clusterId: 'other', voterId: 0 }, false],
  ['FENCED_LEADER_EPOCH', { leaderEpoch: 0 }, false],
  ['INVALID_REQUEST', { leaderEpoch: 1 }, false],
  ['INVALID_REQUEST', { leaderId: -1 }, false],
])('BeginQuorumEpoch returns %s for %j; the replica follows: %s', (error, over, follows) => {
  const q = quorum();
  const reply = replyIn(effectsOf(q, q.follower, requestCommand(begin(q.follower, over))));
  expect(errorName(reply!.errorCode)).toBe(error);
  expect(knownLeaderId(q.follower.raft!)).toBe(follows ? 9 : q.leader.nodeId);
});

describe('EndQuorumEpoch', () => {
  /** `successors` has `x` for this voter, `0` for it without a directory id, `d` for its former disk and `-` for another. */
  function resign(successors: string, clusterId: string | null = null) {
    const q = quorum();
    const { follower, leader } = q;
    const preferredCandidates = [...successors].map((it) => ({
      candidateId: it === '-' ? 9 : follower.nodeId,
      candidateDirectoryId: { 0: ZERO_UUID, d: OTHER_DISK }[it] ?? follower.directoryId,
    }));
    const { role: before } = structuredClone({ role: follower.raft!.role });
    const fields = { clusterId, leaderId: leader.nodeId, leaderEpoch: 1, leaderEndpoints: [] };
    const request = { kind: 'EndQuorumEpoch', ...fields, preferredCandidates } as const;
    effectsOf(q, follower, requestCommand(request));
    const { role, options } = follower.raft!;
    const delayMs = role.kind === 'follower' ? role.fetchDeadlineMs - nowOf(q, follower) : 0;
    return { before, role, delayMs, maxMs: options.electionBackoffMaxMs };
  }

  it.each([
    ['x--', 0],
    ['0--', 0],
    ['-x-', 1 / 4],
    ['--x', 1 / 2],
    ['-x', 1 / 2],
    ['---', 1],
    ['d--', 1],
  ])('the successors %s delay the election by %d of the maximum backoff', (successors, part) => {
    const { delayMs, maxMs } = resign(successors);
    expect(delayMs).toBe(Math.floor(maxMs * part));
  });

  it('changes nothing if it is from another cluster', () => {
    const { before, role } = resign('x', 'other');
    expect(role).toEqual(before);
  });
});

describe('a replica that hears of another metadata history', () => {
  const OTHER_ORIGIN = { origin: { epoch: 1, timestampMs: 123 } };

  function stamped(node: SimNode, over: Partial<ReplicaStamp>, kind = 'BeginQuorumEpoch') {
    const stamp = { ...localStamp(node.raft!), nodeId: 9, ...over };
    return requestCommand(begin(node, { kind, stamp, preferredCandidates: [] }));
  }

  it.each(['leader', 'follower'] as const)('rejects its leader as a healthy %s', (role) => {
    const q = quorum();
    const effects = effectsOf(q, q[role], stamped(q[role], OTHER_ORIGIN));
    expect(replyIn(effects)).toMatchObject({
      kind: 'BeginQuorumEpoch',
      errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID,
    });
    expect(q[role].raft).toMatchObject({ hasShutDown: false, quorumEpoch: 1 });
  });

  it('halts for its leader if it has lost its own leader, or is the only voter', () => {
    const halt = { kind: 'halt', reason: 'leader 9 has another metadata history' };
    const q = quorum();
    expect(effectsOf(q, q.follower, stamped(q.follower, OTHER_ORIGIN), 1000)).toContainEqual(halt);
    const alone = quorum({ voterCount: 1 });
    expect(effectsOf(alone, alone.leader, stamped(alone.leader, OTHER_ORIGIN))).toContainEqual(
      halt,
    );
  });

  it('halts without a leader when half of the voters have recently shown that history', () => {
    const q = quorum();
    const [first, second] = [1, 2, 3].filter((nodeId) => nodeId !== q.follower.nodeId);
    const haltsAt = (nodeId: number, afterMs: number) => {
      const command = stamped(q.follower, { ...OTHER_ORIGIN, nodeId }, 'EndQuorumEpoch');
      return effectsOf(q, q.follower, command, afterMs).find(({ kind }) => kind === 'halt');
    };
    const memoryMs = 5 * q.follower.options.fetchTimeoutMs;
    expect(haltsAt(9, 1000)).toBeUndefined();
    expect(haltsAt(first!, 1000)).toBeUndefined();
    expect(haltsAt(second!, 1001 + memoryMs)).toBeUndefined();
    expect(haltsAt(first!, 1001 + 2 * memoryMs)).toMatchObject({
      reason: `voters ${first}, ${second} have another metadata history`,
    });
  });

  it.each([
    ['the same record', {}, true],
    ['a record without a fingerprint', { fingerprint: null }, true],
    ['a later record', { offset: 99 }, true],
    ['another record at the same offset and epoch', { fingerprint: 77 }, false],
    ['another epoch at the same offset', { epoch: 2 }, false],
    ['an earlier epoch at a later offset', { offset: 99, epoch: 0 }, false],
  ])('a leader that has committed %s is accepted: %j, %s', (_, over, isAccepted) => {
    const q = quorum();
    const committed = { ...localStamp(q.follower.raft!).committed!, ...over };
    effectsOf(q, q.follower, stamped(q.follower, { committed, last: null }));
    expect(knownLeaderId(q.follower.raft!) === 9).toBe(isAccepted);
  });
});

it('a snapshot identifies its last record, and no earlier one', () => {
  const { follower } = quorum();
  follower.takeSnapshot();
  follower.trimLog();
  expect(markBefore(follower.raft!, 3)).toEqual({ offset: 2, epoch: 1, fingerprint: null });
  expect(markBefore(follower.raft!, 2)).toBeNull();
});
