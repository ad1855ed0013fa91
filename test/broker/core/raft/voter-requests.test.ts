/** What a leader checks before it changes the voter set (KIP-853). */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import type {
  AddRaftVoterRequest,
  UpdateRaftVoterRequest,
} from '../../../../src/broker/core/raft/raft-message.ts';
import { currentVoters } from '../../../../src/broker/core/raft/raft-state.ts';
import { findVoter } from '../../../../src/broker/core/raft/voters/voter-set.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import {
  ask,
  effectsOf,
  epochOf,
  OTHER_DISK,
  type Quorum,
  quorum,
  replyIn,
  requestCommand,
  responseCommand,
} from './quorum-bench.ts';

const MOVED = [{ name: 'CONTROLLER', host: 'moved', port: 9093 }];
const OTHER_LISTENER = [{ name: 'OTHER', host: 'moved', port: 9093 }];

function versions(minSupportedVersion: number, maxSupportedVersion: number) {
  return { minSupportedVersion, maxSupportedVersion };
}

function update(q: Quorum, over: Partial<UpdateRaftVoterRequest> = {}): UpdateRaftVoterRequest {
  return {
    kind: 'UpdateRaftVoter',
    clusterId: null,
    currentLeaderEpoch: epochOf(q.leader),
    voterId: q.follower.nodeId,
    voterDirectoryId: q.follower.directoryId,
    listeners: MOVED,
    kRaftVersionFeature: versions(1, 1),
    ...over,
  };
}

/** Returns a request that adds the observer. */
function add(q: Quorum, over: Partial<AddRaftVoterRequest> = {}): AddRaftVoterRequest {
  const { nodeId: voterId, directoryId: voterDirectoryId, options } = q.simulation.nodes.at(-1)!;
  const { listeners } = options;
  const fields = { clusterId: null, timeoutMs: 1000, ackWhenCommitted: true };
  return { kind: 'AddRaftVoter', voterId, voterDirectoryId, listeners, ...fields, ...over };
}

describe('UpdateRaftVoter', () => {
  it.each<[string, Partial<UpdateRaftVoterRequest>]>([
    ['INCONSISTENT_CLUSTER_ID', { clusterId: 'other' }],
    ['FENCED_LEADER_EPOCH', { currentLeaderEpoch: 0 }],
    ['UNKNOWN_LEADER_EPOCH', { currentLeaderEpoch: 9 }],
    ['INVALID_REQUEST', { voterId: -1 }],
    ['INVALID_REQUEST', { voterDirectoryId: ZERO_UUID }],
    ['INVALID_REQUEST', { listeners: OTHER_LISTENER }],
    ['INVALID_REQUEST', { kRaftVersionFeature: versions(-1, 1) }],
    ['INVALID_REQUEST', { kRaftVersionFeature: versions(0, 0) }],
    ['INVALID_REQUEST', { kRaftVersionFeature: versions(2, 2) }],
    ['VOTER_NOT_FOUND', { voterId: 0 }],
    ['VOTER_NOT_FOUND', { voterDirectoryId: OTHER_DISK }],
  ])('returns %s for %j, and appends nothing', (error, over) => {
    const q = quorum();
    const { endOffset } = q.leader.log;
    expect(errorName(ask(q, q.leader, update(q, over))!.errorCode)).toBe(error);
    expect(q.leader.log.endOffset).toBe(endOffset);
  });

  it('appends the voter set once for a new endpoint', () => {
    const q = quorum();
    const { leader, follower } = q;
    const { endOffset } = leader.log;
    const listeners = [{ ...follower.options.listeners[0]!, port: 9094 }];
    for (const errorCode of [ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NONE]) {
      expect(ask(q, leader, update(q, { listeners }))).toMatchObject({
        errorCode,
        leaderId: leader.nodeId,
      });
      expect(leader.log.endOffset).toBe(endOffset + 1);
    }
    expect(findVoter(currentVoters(leader.raft!), follower.nodeId)!.endpoints).toEqual(listeners);
  });

  it('does not store an endpoint that the leader cannot reach', () => {
    const q = quorum();
    const { endOffset } = q.leader.log;
    ask(q, q.leader, update(q));
    expect(q.leader.log.endOffset).toBe(endOffset);
  });

  it('is refused until the previous voter set is committed', () => {
    const q = quorum();
    q.simulation.partition([q.leader.nodeId]);
    const first = update(q, { listeners: [...q.follower.options.listeners, ...OTHER_LISTENER] });
    expect(ask(q, q.leader, first)).toMatchObject({ errorCode: ErrorCode.NONE });
    const second = update(q, { listeners: q.follower.options.listeners });
    expect(ask(q, q.leader, second)).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
  });
});

describe('AddRaftVoter', () => {
  it("refuses an observer's former directory, which could never vote", () => {
    const q = quorum({ observerCount: 1 });
    const request = add(q);
    q.simulation.newDisk(request.voterId);
    q.simulation.runFor(1000);
    expect(errorName(ask(q, q.leader, request)!.errorCode)).toBe('REQUEST_TIMED_OUT');
    expect(errorName(ask(q, q.leader, add(q))!.errorCode)).toBe('NONE');
  });

  it.each<[string, Partial<AddRaftVoterRequest>]>([
    ['INCONSISTENT_CLUSTER_ID', { clusterId: 'other' }],
    ['INVALID_REQUEST', { voterId: -1 }],
    ['INVALID_REQUEST', { voterDirectoryId: ZERO_UUID }],
    ['INVALID_REQUEST', { listeners: OTHER_LISTENER }],
    ['NONE', {}],
    ['NONE', { ackWhenCommitted: false }],
  ])('returns %s for %j', (error, over) => {
    const q = quorum({ observerCount: 1 });
    expect(errorName(ask(q, q.leader, add(q, over))!.errorCode)).toBe(error);
    expect(currentVoters(q.leader.raft!)).toHaveLength(error === 'NONE' ? 4 : 3);
  });

  it.each([
    ['INVALID_REQUEST', ErrorCode.NONE, versions(0, 0)],
    ['INVALID_REQUEST', ErrorCode.NONE, versions(2, 3)],
    ['REQUEST_TIMED_OUT', ErrorCode.UNKNOWN_SERVER_ERROR, versions(0, 1)],
    ['NONE', ErrorCode.NONE, versions(1, 1)],
  ])(
    'returns %s if ApiVersions returns error %i and kraft.version %j',
    (error, errorCode, range) => {
      const q = quorum({ observerCount: 1 });
      const request = add(q, { ackWhenCommitted: false });
      effectsOf(q, q.leader, requestCommand(request));
      const response = { kind: 'ApiVersions', errorCode, ...range } as const;
      const effects = effectsOf(q, q.leader, responseCommand(q.leader, request.voterId, response));
      expect(errorName(replyIn(effects)!.errorCode)).toBe(error);
      expect(currentVoters(q.leader.raft!)).toHaveLength(error === 'NONE' ? 4 : 3);
    },
  );

  it('is refused during another change, and during the backoff from the new voter', () => {
    const q = quorum({ observerCount: 1 });
    const request = add(q);
    const messageOfRetry = () => {
      const reply = replyIn(effectsOf(q, q.leader, requestCommand(request)));
      expect(reply).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
      return reply?.kind === 'AddRaftVoter' && reply.errorMessage;
    };
    effectsOf(q, q.leader, requestCommand(request));
    expect(messageOfRetry()).toBe('The previous voter change is still in progress');
    const { correlationId } = q.leader.raft!.peers.get(request.voterId)!;
    effectsOf(q, q.leader, { kind: 'requestFailed', correlationId, reason: 'disconnected' });
    expect(messageOfRetry()).toBe('New voter 4 is not ready to receive requests');
  });
});

it.each([
  ['NOT_CONTROLLER', 'follower', 1, 1],
  ['NOT_CONTROLLER', 'leader', 0, 1],
  ['INVALID_UPDATE_VERSION', 'leader', 1, 0],
  ['INVALID_UPDATE_VERSION', 'leader', 1, 2],
  ['NONE', 'leader', 1, 1],
] as const)(
  'a kraft.version upgrade returns %s on a %s for epoch %i and version %i, and appends nothing',
  (error, role, leaderEpoch, kraftVersion) => {
    const q = quorum();
    const upgrade = { ticket: 1, leaderEpoch, kraftVersion, validateOnly: false };
    expect(effectsOf(q, q[role], { kind: 'upgradeKraftVersion', ...upgrade })).toMatchObject([
      { kind: 'featureUpgraded', errorCode: ErrorCode[error] },
    ]);
  },
);
