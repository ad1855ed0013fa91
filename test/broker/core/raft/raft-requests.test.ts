/** The responses to Raft requests, including each kind of rejection, with Kafka's error codes. */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import {
  describeQuorum,
  leaderEpochOf,
  leaderOf,
  votersBefore,
} from '../../../../src/broker/core/raft/describe-quorum.ts';
import { isBackingOff } from '../../../../src/broker/core/raft/peers.ts';
import { decide } from '../../../../src/broker/core/raft/raft.ts';
import type { RaftCommand, RaftEffect } from '../../../../src/broker/core/raft/raft-command.ts';
import type {
  RaftBatch,
  RaftRequest,
  RaftResponse,
} from '../../../../src/broker/core/raft/raft-message.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { SimNode } from '../../../simulator/quorum-node.ts';
import { NO_FAULTS, QuorumSimulation } from '../../../simulator/quorum-simulation.ts';
import { ask, epochOf, OTHER_DISK, type Quorum, quorum } from './quorum-bench.ts';

function vote(node: SimNode, over: Partial<Extract<RaftRequest, { kind: 'Vote' }>>): RaftRequest {
  return {
    kind: 'Vote',
    clusterId: null,
    voterId: node.nodeId,
    voterDirectoryId: node.directoryId,
    replicaEpoch: epochOf(node) + 1,
    replicaId: 9,
    replicaDirectoryId: ZERO_UUID,
    lastOffsetEpoch: epochOf(node),
    lastOffset: 1000,
    preVote: false,
    ...over,
  };
}

function fetch(
  leader: SimNode,
  over: Partial<Extract<RaftRequest, { kind: 'Fetch' }>>,
): RaftRequest {
  return {
    kind: 'Fetch',
    clusterId: null,
    replicaId: 9,
    replicaDirectoryId: ZERO_UUID,
    currentLeaderEpoch: epochOf(leader),
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    highWatermark: -1,
    maxWaitMs: 0,
    maxBytes: 10,
    ...over,
  };
}

describe('Vote', () => {
  const cases: [string, (q: Quorum) => RaftRequest, number, boolean][] = [
    [
      'another cluster',
      ({ follower }) => vote(follower, { clusterId: 'x' }),
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      false,
    ],
    [
      'an old epoch',
      ({ follower }) => vote(follower, { replicaEpoch: 0, preVote: true, lastOffsetEpoch: 0 }),
      ErrorCode.FENCED_LEADER_EPOCH,
      false,
    ],
    [
      'a log of the same epoch',
      ({ follower }) => vote(follower, { lastOffsetEpoch: epochOf(follower) + 1 }),
      ErrorCode.INVALID_REQUEST,
      false,
    ],
    [
      'a negative offset',
      ({ follower }) => vote(follower, { lastOffset: -1 }),
      ErrorCode.INVALID_REQUEST,
      false,
    ],
    [
      'no candidate',
      ({ follower }) => vote(follower, { replicaId: -1 }),
      ErrorCode.INVALID_REQUEST,
      false,
    ],
    [
      'a different voter id',
      ({ follower }) => vote(follower, { voterId: 77 }),
      ErrorCode.INVALID_VOTER_KEY,
      false,
    ],
    [
      'a different directory id',
      ({ follower, leader }) => vote(follower, { voterDirectoryId: leader.directoryId }),
      ErrorCode.INVALID_VOTER_KEY,
      false,
    ],
    ['a shorter log', ({ follower }) => vote(follower, { lastOffset: 0 }), ErrorCode.NONE, false],
    ['a longer log', ({ follower }) => vote(follower, {}), ErrorCode.NONE, true],
    [
      'a pre-vote, while the leader is alive',
      ({ follower }) => vote(follower, { preVote: true, replicaEpoch: epochOf(follower) }),
      ErrorCode.NONE,
      false,
    ],
    [
      'a pre-vote to the leader',
      ({ leader }) => vote(leader, { preVote: true, replicaEpoch: epochOf(leader) }),
      ErrorCode.NONE,
      false,
    ],
  ];
  it.each(cases)('%s', (name, make, errorCode, voteGranted) => {
    const q = quorum();
    const request = make(q);
    const node = name.endsWith('leader') ? q.leader : q.follower;
    expect(ask(q, node, request)).toMatchObject({ errorCode, voteGranted });
  });

  it('a vote is granted to only one candidate per epoch', () => {
    const q = quorum();
    const first = vote(q.follower, {});
    expect(ask(q, q.follower, first)).toMatchObject({ voteGranted: true });
    expect(ask(q, q.follower, first)).toMatchObject({ voteGranted: true });
    const second = { ...first, replicaId: 8 } as RaftRequest;
    expect(ask(q, q.follower, second)).toMatchObject({ voteGranted: false });
  });
});

describe('a voter without an endpoint for the controller listener', () => {
  it('a voter without a controller endpoint is logged as unreachable by a node that needs its vote', () => {
    const setting = { ...NO_FAULTS, delayMaxMs: 1, flushMaxMs: 0 };
    const simulation = new QuorumSimulation(1, setting, undefined, true);
    simulation.startAll();
    simulation.runFor(1000);
    const [node] = simulation.nodes;
    for (const one of simulation.nodes) one.crash();
    node!.options = { ...node!.options, listenerName: 'NEW' };
    node!.start();
    simulation.runFor(2000);
    const said = 'voter 2 is unreachable: it has no known endpoint for listener NEW';
    expect(simulation.lines!.some((line) => line.includes(said))).toBe(true);
  });
});

describe('a voter whose disk was replaced', () => {
  it('a voter whose disk was replaced is asked for its vote again, with a backoff', () => {
    const setting = { ...NO_FAULTS, delayMaxMs: 1, flushMaxMs: 0 };
    const simulation = new QuorumSimulation(1, setting, undefined, true);
    simulation.startAll();
    simulation.runFor(1000);
    const leader = simulation.leader!;
    const [replaced, last] = simulation.nodes.filter((node) => node !== leader);
    simulation.newDisk(replaced!.nodeId);
    leader.crash();
    simulation.runFor(2000);
    const request = `n${last!.nodeId} asks n${replaced!.nodeId}: Vote`;
    const { length } = simulation.lines!.filter((line) => line.includes(request));
    expect(length).toBeGreaterThan(5);
    expect(length).toBeLessThan(100);
  });
});

describe('Fetch', () => {
  const cases: [string, (q: Quorum) => RaftRequest, object][] = [
    [
      'an old epoch',
      ({ leader }) => fetch(leader, { currentLeaderEpoch: 0 }),
      { errorCode: ErrorCode.FENCED_LEADER_EPOCH },
    ],
    [
      'a future epoch',
      ({ leader }) => fetch(leader, { currentLeaderEpoch: 99 }),
      { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH },
    ],
    [
      'another cluster',
      ({ leader }) => fetch(leader, { clusterId: 'x' }),
      { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID },
    ],
    [
      'a negative offset',
      ({ leader }) => fetch(leader, { fetchOffset: -1 }),
      { errorCode: ErrorCode.INVALID_REQUEST },
    ],
    [
      'records of a later epoch',
      ({ leader }) => fetch(leader, { lastFetchedEpoch: 99 }),
      { errorCode: ErrorCode.INVALID_REQUEST },
    ],
    [
      'the leader itself',
      ({ leader }) => fetch(leader, { replicaId: leader.nodeId }),
      { errorCode: ErrorCode.INVALID_REQUEST },
    ],
    [
      'from the start',
      ({ leader }) => fetch(leader, {}),
      { errorCode: ErrorCode.NONE, highWatermark: 3 },
    ],
    [
      'beyond the end',
      ({ leader }) => fetch(leader, { fetchOffset: 500, lastFetchedEpoch: epochOf(leader) }),
      { divergingEpoch: { epoch: 1, endOffset: 3 } },
    ],
    [
      'an epoch that is not in the log',
      ({ leader }) => fetch(leader, { fetchOffset: 2 }),
      { divergingEpoch: { epoch: 0, endOffset: 0 } },
    ],
  ];
  it.each(cases)('%s', (_name, make, expected) => {
    const q = quorum();
    expect(ask(q, q.leader, make(q))).toMatchObject(expected);
  });

  it('a Fetch is rejected by a follower, which returns the leader and its endpoint', () => {
    const q = quorum();
    const { nodeId } = q.leader;
    expect(ask(q, q.follower, fetch(q.leader, {}))).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      leaderId: nodeId,
      leaderEpoch: epochOf(q.leader),
      nodeEndpoints: [{ nodeId, host: `n${nodeId}`, port: 9093 }],
    });
  });

  it('a Fetch waits for records, and completes immediately when the leader resigns', () => {
    const q = quorum();
    const at = { fetchOffset: 3, lastFetchedEpoch: 1, highWatermark: 3, maxWaitMs: 5000 };
    const heard: RaftResponse[] = [];
    q.simulation.request(q.leader, fetch(q.leader, at), (response) => heard.push(response));
    q.simulation.runFor(100);
    expect(heard).toEqual([]);
    q.leader.resign();
    expect(heard).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }]);
  });

  it('a Fetch completes when the high watermark advances, even without records (KIP-1166)', () => {
    const q = quorum();
    const at = { fetchOffset: 3, lastFetchedEpoch: 1, maxWaitMs: 5000 };
    expect(ask(q, q.leader, fetch(q.leader, { ...at, highWatermark: 2 }))).toMatchObject({
      highWatermark: 3,
    });
  });

  it('a Fetch completes on a new high watermark in versions that do not report one', () => {
    const q = quorum();
    const { leader } = q;
    const leaderEpoch = epochOf(leader);
    leader.decide({ kind: 'propose', leaderEpoch, recordCount: 1, payload: [1000] });
    const { endOffset: fetchOffset } = leader.log;
    expect(leader.raft!.highWatermark).toBe(fetchOffset - 1);
    const at = { fetchOffset, lastFetchedEpoch: leaderEpoch, maxWaitMs: 5000 };
    const request = fetch(leader, { ...at, highWatermark: 2 ** 63 });
    expect(ask(q, leader, request)).toMatchObject({ highWatermark: fetchOffset });
  });

  it('a Fetch from the start is served by a snapshot as soon as there is one', () => {
    const q = quorum();
    q.leader.takeSnapshot();
    expect(ask(q, q.leader, fetch(q.leader, {}))).toMatchObject({
      snapshotId: { endOffset: 3, epoch: 1 },
    });
  });
});

describe('records from a deposed leader', () => {
  it('records from a deposed leader are appended only up to the first batch of its successor', () => {
    const { simulation, follower, leader } = quorum();
    const raft = follower.raft!;
    const { endOffset } = raft.log;
    const { correlationId } = raft.peers.get(leader.nodeId)!;
    const batchAt = (baseOffset: number, leaderEpoch: number): RaftBatch => {
      return { baseOffset, lastOffset: baseOffset, leaderEpoch, controls: [], payload: [1] };
    };
    const response: RaftResponse = {
      kind: 'Fetch',
      errorCode: ErrorCode.NONE,
      leaderId: leader.nodeId,
      leaderEpoch: 1,
      nodeEndpoints: [],
      highWatermark: endOffset + 2,
      logStartOffset: 0,
      divergingEpoch: null,
      snapshotId: null,
    };
    const good = batchAt(endOffset, 1);
    const batches = [good, batchAt(endOffset + 1, 2)];
    const out: RaftEffect[] = [];
    const nowMs = simulation.nowMs + follower.clockOffsetMs;
    decide(raft, { kind: 'response', correlationId, response, batches, chunk: null }, nowMs, out);
    expect(out).toContainEqual({ kind: 'appendAsFollower', batches: [good] });
    expect(raft.highWatermark).toBe(endOffset + 1);
  });
});

describe('a diverging epoch', () => {
  it('a diverging epoch that ends inside a batch truncates nothing', () => {
    const { follower, leader } = quorum();
    const { endOffset: baseOffset, lastBatch } = follower.log;
    const { correlationId, request } = follower.raft!.peers.get(leader.nodeId)!;
    follower.log.append({ ...lastBatch!, baseOffset, lastOffset: baseOffset + 1 });
    Object.assign(request!, { fetchOffset: baseOffset + 2 });
    const response = {
      ...{ kind: 'Fetch', errorCode: ErrorCode.NONE, nodeEndpoints: [], snapshotId: null },
      ...{ leaderId: leader.nodeId, leaderEpoch: 1, highWatermark: 0, logStartOffset: 0 },
      divergingEpoch: { epoch: 1, endOffset: baseOffset + 1 },
    } as RaftResponse;
    const out: RaftEffect[] = [];
    const command = {
      kind: 'response',
      correlationId,
      response,
      batches: [],
      chunk: null,
    } as const;
    decide(follower.raft!, command, 0, out);
    expect(out).toContainEqual({ kind: 'note', message: expect.stringMatching(/inside a batch/) });
    expect(out.map(({ kind }) => kind)).not.toContain('truncate');
  });

  it.each([
    ['the log before the snapshot is deleted', 3],
    ['the log still has those records', 0],
  ])(
    'a diverging epoch does not truncate records that a snapshot covers, even without a high watermark: %s',
    (_name, startOffset) => {
      const { simulation, follower, leader } = quorum();
      follower.takeSnapshot();
      if (startOffset > 0) follower.trimLog();
      const { endOffset } = follower.log;
      expect(follower.log.startOffset).toBe(startOffset);
      follower.crash();
      follower.start();
      const raft = follower.raft!;
      expect(raft.highWatermark).toBe(-1);
      const { correlationId } = raft.peers.get(leader.nodeId)!;
      const response: RaftResponse = {
        kind: 'Fetch',
        errorCode: ErrorCode.NONE,
        leaderId: leader.nodeId,
        leaderEpoch: epochOf(leader),
        nodeEndpoints: [],
        highWatermark: 0,
        logStartOffset: 0,
        divergingEpoch: { epoch: 0, endOffset: 0 },
        snapshotId: null,
      };
      follower.mayHalt = true;
      follower.decide({ kind: 'response', correlationId, response, batches: [], chunk: null });
      expect(follower.isUp).toBe(false);
      expect(follower.log).toMatchObject({ startOffset, endOffset });
      simulation.healAndCheck(2000);
    },
  );
});

describe('FetchSnapshot', () => {
  const cases: [string, { endOffset: number; epoch: number }, number, number][] = [
    ['an existing snapshot', { endOffset: 3, epoch: 1 }, 0, ErrorCode.NONE],
    ['an unknown snapshot', { endOffset: 2, epoch: 1 }, 0, ErrorCode.SNAPSHOT_NOT_FOUND],
    ['the bootstrap snapshot', { endOffset: 0, epoch: 0 }, 0, ErrorCode.SNAPSHOT_NOT_FOUND],
    ['before its start', { endOffset: 3, epoch: 1 }, -1, ErrorCode.POSITION_OUT_OF_RANGE],
    ['beyond its end', { endOffset: 3, epoch: 1 }, 5000, ErrorCode.POSITION_OUT_OF_RANGE],
  ];
  it.each(cases)('%s', (_name, snapshotId, position, errorCode) => {
    const q = quorum();
    q.leader.takeSnapshot();
    const request: RaftRequest = {
      kind: 'FetchSnapshot',
      clusterId: null,
      replicaId: 9,
      replicaDirectoryId: ZERO_UUID,
      currentLeaderEpoch: epochOf(q.leader),
      snapshotId,
      position,
      maxBytes: 100,
    };
    expect(ask(q, q.leader, request)).toMatchObject({ errorCode, snapshotId, position });
  });
});

describe('voter changes', () => {
  it.each([
    ['an existing voter', 2, ErrorCode.DUPLICATE_VOTER],
    ['a voter that does not respond', 9, ErrorCode.REQUEST_TIMED_OUT],
    ['a voter that has not caught up', 4, ErrorCode.REQUEST_TIMED_OUT],
  ])('AddRaftVoter returns the expected error code for %s', (_name, voterId, errorCode) => {
    const q = quorum({ observerCount: 1 });
    const request: RaftRequest = {
      kind: 'AddRaftVoter',
      clusterId: null,
      timeoutMs: 1000,
      voterId,
      // A directory that no replica has fetched with.
      voterDirectoryId: 'JTxoDPvCQMe9ycOsNF7YkA',
      listeners: [{ name: 'CONTROLLER', host: `n${voterId}`, port: 9093 }],
      ackWhenCommitted: true,
    };
    q.simulation.request(q.leader, request, (response) =>
      expect(response).toMatchObject({ errorCode }),
    );
    q.simulation.runFor(2000);
    expect.assertions(1);
  });

  it('voter changes ignore a late response that belongs to an earlier change', () => {
    const q = quorum();
    const raft = q.leader.raft!;
    let nowMs = q.simulation.nowMs + q.leader.clockOffsetMs;
    const step = (command: RaftCommand): RaftEffect[] => {
      const out: RaftEffect[] = [];
      decide(raft, command, nowMs, out);
      return out;
    };
    const add = (ticket: number, voterId: number): RaftEffect[] => {
      const { listenerName } = raft.options;
      const request: RaftRequest = {
        kind: 'AddRaftVoter',
        clusterId: null,
        timeoutMs: 1000,
        voterId,
        voterDirectoryId: 'JTxoDPvCQMe9ycOsNF7YkA',
        listeners: [{ name: listenerName, host: 'h', port: 9093 }],
        ackWhenCommitted: true,
      };
      return step({ kind: 'request', ticket, listenerName, request });
    };
    const answer = (to: readonly RaftEffect[]): RaftEffect[] => {
      const sent = to.find((it) => it.kind === 'send' && it.request.kind === 'ApiVersions');
      const correlationId = sent?.kind === 'send' ? sent.correlationId : -1;
      const versions = { errorCode: 0, minSupportedVersion: 0, maxSupportedVersion: 1 };
      const response = { kind: 'ApiVersions', ...versions } as const;
      return step({ kind: 'response', correlationId, response, batches: [], chunk: null });
    };
    const replies = (out: readonly RaftEffect[]): number[] =>
      out.flatMap((it) => (it.kind === 'reply' && it.ticket > 1000 ? [it.ticket] : []));
    const first = add(1001, 9);
    nowMs += raft.options.requestTimeoutMs;
    const second = add(1002, 10);
    expect(replies(second)).toEqual([1001]);
    expect(replies(answer(first))).toEqual([]);
    // A late response is not a failure, so the node is not backed off.
    expect(isBackingOff(raft, 9, nowMs)).toBe(false);
    // The second request fails, because no replica has fetched with that id.
    expect(replies(answer(second))).toEqual([1002]);
  });

  it('voter changes require kraft.version 1', () => {
    const q = quorum({ isStatic: true });
    const request: RaftRequest = {
      kind: 'RemoveRaftVoter',
      clusterId: null,
      voterId: 2,
      voterDirectoryId: OTHER_DISK,
    };
    expect(ask(q, q.leader, request)).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION });
  });

  it('voter changes remove neither a voter with another directory id nor the last voter', () => {
    const q = quorum({ voterCount: 1 });
    const { nodeId: voterId, directoryId } = q.leader;
    const remove = (voterDirectoryId: string): RaftResponse | null =>
      ask(q, q.leader, { kind: 'RemoveRaftVoter', clusterId: null, voterId, voterDirectoryId });
    expect(remove(OTHER_DISK)).toMatchObject({ errorCode: ErrorCode.VOTER_NOT_FOUND });
    expect(remove(directoryId)).toMatchObject({ errorCode: ErrorCode.VOTER_NOT_FOUND });
  });

  it('voter changes are rejected by a follower', () => {
    const q = quorum();
    const { nodeId: voterId, directoryId: voterDirectoryId } = q.leader;
    const request: RaftRequest = {
      kind: 'RemoveRaftVoter',
      clusterId: null,
      voterId,
      voterDirectoryId,
    };
    expect(ask(q, q.follower, request)).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    });
  });
});

describe('DescribeQuorum', () => {
  it('DescribeQuorum is served by the leader', () => {
    const q = quorum({ observerCount: 1 });
    const { leader, simulation } = q;
    const nowMs = simulation.nowMs + leader.clockOffsetMs;
    const { partition, nodes } = describeQuorum(leader.raft!, nowMs, 1_700_000_000_000);
    const { nodeId } = leader;
    expect(partition).toMatchObject({
      errorCode: 0,
      errorMessage: '',
      leaderId: nodeId,
      leaderEpoch: 1,
      highWatermark: 3,
    });
    expect(partition.currentVoters.map((it) => [it.replicaId, it.logEndOffset])).toEqual([
      [1, 3],
      [2, 3],
      [3, 3],
    ]);
    for (const { lastCaughtUpTimestamp, lastFetchTimestamp } of partition.currentVoters) {
      expect(lastFetchTimestamp).toBeGreaterThan(1_699_999_999_000);
      expect(lastCaughtUpTimestamp).toBeGreaterThan(1_699_999_999_000);
    }
    expect(partition.observers.map(({ replicaId }) => replicaId)).toEqual([4]);
    expect(nodes.map((node) => node.nodeId)).toEqual([1, 2, 3]);
    expect(leaderEpochOf(leader.raft!)).toBe(1);
    expect(votersBefore(leader.raft!, 3).voters).toHaveLength(3);
    expect(votersBefore(leader.raft!, 2).offset).toBe(1);
  });

  it('DescribeQuorum does not report a replica as caught up if it keeps fetching the same offset', () => {
    const q = quorum();
    const { leader, simulation } = q;
    const caughtUp = (): number => {
      const nowMs = simulation.nowMs + leader.clockOffsetMs;
      const { partition } = describeQuorum(leader.raft!, nowMs, 1_700_000_000_000);
      const observer = partition.observers.find(({ replicaId }) => replicaId === 9)!;
      return observer.lastCaughtUpTimestamp;
    };
    for (let i = 0; i < 3; i++) {
      ask(q, leader, fetch(leader, { fetchOffset: 0 }));
      expect(caughtUp()).toBe(-1);
    }
    // The replica reaches the log end as of its previous fetch, but not the current log end.
    const end = leader.log.endOffset;
    leader.decide({ kind: 'propose', leaderEpoch: epochOf(leader), recordCount: 1, payload: 'x' });
    ask(q, leader, fetch(leader, { fetchOffset: end, lastFetchedEpoch: epochOf(leader) }));
    expect(caughtUp()).toBeGreaterThan(0);
  });

  it('DescribeQuorum omits observers that have not fetched for five minutes', () => {
    const q = quorum();
    const { leader, simulation } = q;
    ask(q, leader, fetch(leader, {}));
    const nowMs = simulation.nowMs + leader.clockOffsetMs;
    const observersAt = (atMs: number): number[] =>
      describeQuorum(leader.raft!, atMs, 0).partition.observers.map((it) => it.replicaId);
    expect(observersAt(nowMs + 299_000)).toEqual([9]);
    expect(observersAt(nowMs + 300_000)).toEqual([]);
  });

  it('DescribeQuorum lists a replica once after a kraft.version upgrade and its removal as a voter', () => {
    const q = quorum({ isStatic: true });
    const { leader, follower, simulation } = q;
    // Wait until all voters have reported their directory ids.
    simulation.runFor(2000);
    const upgrade = { ticket: 0, leaderEpoch: epochOf(leader), kraftVersion: 1 };
    leader.decide({ kind: 'upgradeKraftVersion', ...upgrade, validateOnly: false });
    simulation.runFor(100);
    const { nodeId: voterId, directoryId: voterDirectoryId } = follower;
    const key = { voterId, voterDirectoryId };
    const removed = ask(q, leader, { kind: 'RemoveRaftVoter', clusterId: null, ...key });
    expect(removed).toMatchObject({ errorCode: ErrorCode.NONE });
    const nowMs = simulation.nowMs + leader.clockOffsetMs;
    const { observers } = describeQuorum(leader.raft!, nowMs, 0).partition;
    const names = observers.map((it) => [it.replicaId, it.replicaDirectoryId]);
    expect(names).toEqual([[voterId, voterDirectoryId]]);
  });

  it('DescribeQuorum is rejected by a follower, which still knows the leader', () => {
    const q = quorum();
    const raft = q.follower.raft!;
    const { partition } = describeQuorum(raft, 0, 0);
    expect(partition.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(leaderOf(raft)).toMatchObject({ leaderId: q.leader.nodeId, leaderEpoch: 1 });
    expect(leaderEpochOf(raft)).toBe(-1);
  });
});
