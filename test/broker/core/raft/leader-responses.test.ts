/** What a follower does with Fetch and FetchSnapshot responses that it must not apply. */
import { describe, expect, it } from 'vitest';
import { isBackingOff } from '../../../../src/broker/core/raft/peers.ts';
import type { RaftCommand } from '../../../../src/broker/core/raft/raft-command.ts';
import type { RaftBatch, RaftResponse } from '../../../../src/broker/core/raft/raft-message.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { effectsOf, nowOf, type Quorum, quorum, responseCommand } from './quorum-bench.ts';

const SNAPSHOT = { endOffset: 50, epoch: 1 };
const CHANGES = ['appendAsFollower', 'truncate', 'writeSnapshotChunk', 'installSnapshot', 'halt'];

/** Gives the follower a response from its leader. Its log ends at offset 3, and all of it is committed. */
function respond(q: Quorum, fields: object, more: object = {}) {
  const { leader, follower } = q;
  const response = {
    kind: 'Fetch',
    errorCode: ErrorCode.NONE,
    leaderId: leader.nodeId,
    leaderEpoch: 1,
    nodeEndpoints: [],
    highWatermark: 3,
    logStartOffset: 0,
    divergingEpoch: null,
    snapshotId: null,
    ...fields,
  } as RaftResponse;
  const command = { ...responseCommand(follower, leader.nodeId, response), ...more } as RaftCommand;
  const effects = effectsOf(q, follower, command);
  return {
    changes: effects.map(({ kind }) => kind).filter((kind) => CHANGES.includes(kind)),
    backsOff: isBackingOff(follower.raft!, leader.nodeId, nowOf(q, follower)),
    next: follower.raft!.peers.get(leader.nodeId)?.request,
  };
}

function batch(baseOffset: number, lastOffset: number, leaderEpoch = 1): RaftBatch {
  return { baseOffset, lastOffset, leaderEpoch, controls: [], payload: [1] };
}

describe('a Fetch response', () => {
  it.each([
    ['a gap before its records', {}, [batch(4, 4)]],
    ['records that the log has', {}, [batch(2, 3)]],
    ['a gap between its batches', {}, [batch(3, 3), batch(5, 5)]],
    ['a batch that ends before it begins', {}, [batch(3, 2)]],
    ['a batch of an earlier epoch', {}, [batch(3, 3, 0)]],
    ['an error', { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }, [batch(3, 3)]],
    ['a leader that shuts down', { errorCode: ErrorCode.BROKER_NOT_AVAILABLE }, [batch(3, 3)]],
    ['a redirect to the known leader', { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }, []],
    ['an older epoch', { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH, leaderEpoch: 0 }, []],
    ['another leader of the epoch', { leaderId: 9 }, [batch(3, 3)]],
    ['a divergence at the log end', { divergingEpoch: { epoch: 1, endOffset: 3 } }, []],
    ['a divergence at a negative offset', { divergingEpoch: { epoch: 1, endOffset: -1 } }, []],
    ['a snapshot that the log covers', { snapshotId: { endOffset: 3, epoch: 1 } }, []],
    ['a snapshot with a negative epoch', { snapshotId: { endOffset: 50, epoch: -1 } }, []],
    ['a snapshot with a negative offset', { snapshotId: { endOffset: -1, epoch: 1 } }, []],
  ])('with %s changes nothing, and starts a backoff', (_, fields, batches) => {
    expect(respond(quorum(), fields, { batches })).toMatchObject({ changes: [], backsOff: true });
  });

  it.each([
    { divergingEpoch: { epoch: 1, endOffset: 2 } },
    { snapshotId: { endOffset: 2, epoch: 1 } },
    { snapshotId: { endOffset: 50, epoch: 0 } },
  ])('with %j, which would discard committed records, halts the follower', (fields) => {
    expect(respond(quorum(), fields).changes).toEqual(['halt']);
  });

  it('is ignored if the log has grown since the request', () => {
    const q = quorum();
    const { log } = q.follower;
    log.append({ ...log.lastBatch!, baseOffset: 3, lastOffset: 3 });
    const divergingEpoch = { epoch: 1, endOffset: 3 };
    expect(respond(q, { divergingEpoch })).toMatchObject({ changes: [], backsOff: false });
  });
});

describe('a FetchSnapshot response', () => {
  function chunk(q: Quorum, fields: object, sizeBytes: number | null = 10) {
    const response = { kind: 'FetchSnapshot', snapshotId: SNAPSHOT, sizeBytes: 20, position: 0 };
    const bytes = sizeBytes === null ? null : { sizeBytes, payload: null };
    return respond(q, { ...response, ...fields }, { chunk: bytes });
  }

  function fetchingSnapshot(): Quorum {
    const q = quorum();
    const { next } = respond(q, { snapshotId: SNAPSHOT });
    expect(next).toMatchObject({ kind: 'FetchSnapshot', snapshotId: SNAPSHOT, position: 0 });
    return q;
  }

  it('is written at its position, and the last one installs the snapshot', () => {
    const q = fetchingSnapshot();
    expect(chunk(q, {})).toMatchObject({ changes: ['writeSnapshotChunk'], next: { position: 10 } });
    expect(chunk(q, { position: 10 })).toEqual({
      changes: ['writeSnapshotChunk', 'installSnapshot'],
      backsOff: false,
      next: null,
    });
  });

  it.each([
    ['another position', { position: 10 }, 10],
    ['another end offset', { snapshotId: { ...SNAPSHOT, endOffset: 51 } }, 10],
    ['another epoch', { snapshotId: { ...SNAPSHOT, epoch: 0 } }, 10],
    ['no bytes', {}, 0],
    ['no chunk', {}, null],
    ['a leader that has resigned', { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }, 10],
    ['an error', { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }, 10],
  ])('with %s is not written, and starts a backoff', (_, fields, sizeBytes) => {
    const outcome = chunk(fetchingSnapshot(), fields, sizeBytes);
    expect(outcome).toMatchObject({ changes: [], backsOff: true });
  });

  it.each([
    { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND },
    { errorCode: ErrorCode.POSITION_OUT_OF_RANGE },
    { leaderEpoch: 2 },
  ])('with %j makes the follower start over with a Fetch', (fields) => {
    const outcome = chunk(fetchingSnapshot(), fields);
    expect(outcome).toMatchObject({ changes: [], backsOff: false, next: { kind: 'Fetch' } });
  });
});
