/**
 * The voter set at every offset of the log, from its snapshot on (KRaftControlRecordStateMachine).
 *
 * A voter set takes effect as soon as it is in the log, committed or not, and is discarded if it is truncated. The last
 * entry is therefore always the voter set at the log end. With `kraft.version` 0 the log has no voter sets, and the
 * configured static voters apply.
 */
import { assert } from '../../../../base/assert.ts';
import type { OffsetControlRecord } from '../control-record.ts';
import type { SnapshotVoters } from '../raft-command.ts';
import { type Voter, type VoterSet, votersFromRecord } from './voter-set.ts';

export type VoterHistory = {
  /** The voters from the configuration. The list may be empty, since an observer need not know any voter. */
  readonly staticVoters: readonly Voter[];
  /**
   * The voter sets in ascending order of offset. Each entry holds the `kraft.version` and the voters that apply from
   * its offset until the next entry.
   */
  entries: VoterSet[];
};

export function newVoterHistory(
  staticVoters: readonly Voter[],
  snapshot: SnapshotVoters | null,
  controls: readonly OffsetControlRecord[],
): VoterHistory {
  const history: VoterHistory = { staticVoters, entries: [] };
  if (snapshot !== null) resetToSnapshot(history, snapshot);
  applyControlRecords(history, controls);
  return history;
}

export function lastVoterSet(history: VoterHistory): VoterSet {
  return history.entries.at(-1) ?? noVoterSet(history);
}

/** Returns the voter set in effect after all records below `endOffset`. */
export function voterSetBefore(history: VoterHistory, endOffset: number): VoterSet {
  for (let i = history.entries.length - 1; i >= 0; i--) {
    const entry = history.entries[i]!;
    if (entry.offset < endOffset) return entry;
  }
  return noVoterSet(history);
}

function noVoterSet(history: VoterHistory): VoterSet {
  return { kraftVersion: 0, voters: history.staticVoters, offset: -1 };
}

/** Replaces the history with the snapshot's voter set, because the log restarts at the snapshot's end offset. */
export function resetToSnapshot(history: VoterHistory, snapshot: SnapshotVoters): void {
  history.entries = [];
  if (snapshot.voters === null) return;
  const { kraftVersion, voters, snapshotId } = snapshot;
  history.entries.push({ kraftVersion, voters, offset: snapshotId.endOffset - 1 });
}

export function applyControlRecords(
  history: VoterHistory,
  controls: readonly OffsetControlRecord[],
): void {
  for (const { offset, control } of controls) {
    const last = lastVoterSet(history);
    assert(
      offset > last.offset || history.entries.length === 0,
      'voter sets must be added in log order',
    );
    if (control.kind === 'KRaftVersion') {
      const kraftVersion = control.record.kRaftVersion;
      history.entries.push({ kraftVersion, voters: last.voters, offset });
    } else if (control.kind === 'KRaftVoters') {
      const voters = votersFromRecord(control.record);
      history.entries.push({ kraftVersion: last.kraftVersion, voters, offset });
    }
  }
}

export function truncateHistory(history: VoterHistory, endOffset: number): void {
  while ((history.entries.at(-1)?.offset ?? -1) >= endOffset && history.entries.length > 0) {
    history.entries.pop();
  }
}

/** Discards history before `startOffset`, except the last such entry, which defines the voters at that offset. */
export function trimHistory(history: VoterHistory, startOffset: number): void {
  while ((history.entries[1]?.offset ?? Infinity) < startOffset) history.entries.shift();
}
