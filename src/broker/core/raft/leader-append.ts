/**
 * The leader's appends: records that the controller proposes, and the leader's own control records. The host performs
 * an append only after `decide` returns, so one `decide` call may request at most one.
 */
import { assert } from '../../../base/assert.ts';
import type { ControlRecord } from './control-record.ts';
import type { RaftEffect } from './raft-command.ts';
import type { Raft } from './raft-state.ts';
import { updateVoterStates } from './replicas.ts';
import { applyControlRecords } from './voters/voter-history.ts';
import { type Voter, votersRecord } from './voters/voter-set.ts';

/** Appends a batch of control records and returns the offset of the last one. */
export function appendControlRecords(
  raft: Raft,
  controls: readonly ControlRecord[],
  out: RaftEffect[],
): number {
  const { role } = raft;
  assert(role.kind === 'leader' && !raft.hasLogChanged);
  const baseOffset = raft.log.endOffset;
  raft.hasLogChanged = true;
  const leaderEpoch = raft.quorumEpoch;
  out.push({ kind: 'appendAsLeader', baseOffset, leaderEpoch, controls, payload: null });
  applyControlRecords(
    raft.voterHistory,
    controls.map((control, i) => ({ offset: baseOffset + i, control })),
  );
  // A new voter set takes effect as soon as it is appended, before it is committed.
  updateVoterStates(raft, role);
  return baseOffset + controls.length - 1;
}

export function appendVoters(raft: Raft, voters: readonly Voter[], out: RaftEffect[]): number {
  return appendControlRecords(raft, [{ kind: 'KRaftVoters', record: votersRecord(voters) }], out);
}

export function propose(
  raft: Raft,
  leaderEpoch: number,
  recordCount: number,
  payload: unknown,
  out: RaftEffect[],
): void {
  const { role } = raft;
  assert(
    role.kind === 'leader' && leaderEpoch === raft.quorumEpoch,
    'only the leader may propose records',
  );
  assert(recordCount > 0, 'a proposal must have records');
  raft.hasLogChanged = true;
  const baseOffset = raft.log.endOffset;
  out.push({ kind: 'appendAsLeader', baseOffset, leaderEpoch, controls: null, payload });
}
