/**
 * Decides what a replica does about each fault of its log. `broker/replication` asks whenever the log, the replica's role or a
 * peer's answer changes, and performs the action. A log can have several faults, and each has its own rows.
 *
 * To add a rule, narrow the row that covers the case today, and add a row. `repair-table.test.js` names any combination with no
 * row or with two.
 */
import { type Cell, findRow } from '../../../base/collections/decision-table.ts';
import { type Fault, hasFault } from './faults.ts';
import type { LogEvidence } from './log-evidence.ts';
import { PEER_FACTS, type PeerAnswer, type PeerFact, peerFactOf } from './peer-answer.ts';

/** A replica of a partition without a leader counts as a follower. */
export type Role = 'leader' | 'follower';

/**
 * - `proceed`: the log serves and replicates as usual.
 * - `wait`: the log stays as it is until a peer has answered.
 * - `ask`: the replica asks its peers which offsets they have.
 * - `fetch`: it fetches the range from any replica, and puts it in place.
 * - `copy`: it copies the leader's whole log afresh.
 * - `mark`: it notes durably that it needs such a copy.
 * - `hold`: idempotent producers get a retriable error.
 * - `setAside`: it moves the records to a file of their own, and fetches the leader's.
 * - `truncate`: the same, but only for the records that it has acknowledged with `acks=0` or `acks=1`.
 * - `useTier`: it drops the segments that the remote tier has.
 * - `yield`: it gives up its leadership.
 * - `report`: it goes on without the records, and raises a finding.
 */
export type Action =
  | 'proceed'
  | 'wait'
  | 'ask'
  | 'fetch'
  | 'copy'
  | 'mark'
  | 'hold'
  | 'setAside'
  | 'truncate'
  | 'useTier'
  | 'yield'
  | 'report';

type Row = readonly [
  Cell<Fault>,
  Cell<Role>,
  Cell<'local' | 'tiered'>,
  Cell<LogEvidence['compaction']>,
  Cell<PeerFact>,
  Action,
];

const COMPACTED = ['policy', 'former'] as const;
const UNCOMPACTED = ['gaps', 'never'] as const;
const NO_POLICY = ['former', 'gaps', 'never'] as const;
const SHORT = ['shortEnd', 'lostLog'] as const;
const FAILED = ['unsure', 'lacks'] as const;
const NOBODY = ['none', 'lacks'] as const;

function not(...facts: PeerFact[]): PeerFact[] {
  return PEER_FACTS.filter((it) => !facts.includes(it));
}

// biome-ignore format: the columns are aligned.
export const REPAIR_TABLE: readonly Row[] = [
  // fault          role        storage   compaction   peer                  action
  // After a power loss of all nodes, the metadata still names a leader that is down, and this log may be the best copy.
  ['gap',           'follower', '*',      '*',         not('has'),           'wait'],
  ['gap',           'follower', '*',      '*',         'has',                'setAside'],
  ['gap',           'leader',   '*',      '*',         '*',                  'report'],

  // An only replica does not wait for its election, because a restart before that would erase the evidence.
  [SHORT,           'leader',   '*',      '*',         '*',                  'report'],
  [SHORT,           'follower', 'local',  '*',         'none',               'report'],
  [SHORT,           'follower', 'tiered', '*',         'none',               'wait'],
  [SHORT,           'follower', '*',      '*',         not('none'),          'proceed'],
  ['unreturned',    '*',        '*',      '*',         'has',                'proceed'],
  ['unreturned',    '*',        '*',      '*',         not('has'),           'report'],

  // A leader's followers adopt its log start offset, so it gives up only what no replica has.
  ['lostStart',     '*',        'tiered', '*',         '*',                  'useTier'],
  ['lostStart',     '*',        'local',  '*',         'none',               'report'],
  ['lostStart',     'follower', 'local',  '*',         not('none'),          'fetch'],
  ['lostStart',     'leader',   'local',  '*',         ['pending', 'unsure'], 'ask'],
  ['lostStart',     'leader',   'local',  '*',         'has',                'fetch'],
  ['lostStart',     'leader',   'local',  '*',         'lacks',              'report'],

  // After a report, readers get an error at the damaged offsets, and further rounds follow.
  ['damage',        '*',        '*',      '*',         ['pending', 'has'],   'fetch'],
  ['damage',        '*',        '*',      '*',         ['none', ...FAILED],  'report'],
  // The records are uncommitted, so no replica serves them.
  ['stuckFollower', '*',        '*',      '*',         FAILED,               'yield'],
  ['stuckFollower', '*',        '*',      '*',         not(...FAILED),       'wait'],
  // A retry of a damaged batch would be stored twice.
  ['producerState', '*',        '*',      '*',         not(...NOBODY),       'hold'],
  ['producerState', '*',        '*',      '*',         NOBODY,               'proceed'],

  // A skipped record may be the tombstone of a key, or the marker of a transaction, that the follower has.
  ['skippedKeys',   '*',        'tiered', '*',         '*',                  'proceed'],
  ['skippedKeys',   '*',        'local',  '*',         'has',                'proceed'],
  ['skippedKeys',   '*',        'local',  '*',         'lacks',              'copy'],
  ['skippedKeys',   '*',        'local',  COMPACTED,   not('has', 'lacks'),  'copy'],
  ['skippedKeys',   '*',        'local',  UNCOMPACTED, not('has', 'lacks'),  'proceed'],
  ['skippedMarker', '*',        'tiered', '*',         '*',                  'proceed'],
  ['skippedMarker', '*',        'local',  '*',         'has',                'proceed'],
  ['skippedMarker', '*',        'local',  '*',         not('has'),           'copy'],
  // A new leader may have reused the offsets of the records that supersede the skipped ones.
  ['catchUp',       'follower', '*',      '*',         not('has', 'lacks'),  'ask'],
  ['catchUp',       'follower', '*',      '*',         'has',                'proceed'],
  ['catchUp',       'follower', '*',      '*',         'lacks',              'mark'],
  ['catchUp',       'leader',   '*',      '*',         '*',                  'mark'],

  // The records are set aside in each case, so the rows differ in what may have been acknowledged.
  ['divergence',    '*',        '*',      '*',         'has',                'truncate'],
  ['divergence',    '*',        '*',      '*',         not('has', 'lacks'),  'setAside'],
  ['divergence',    '*',        '*',      '*',         'lacks',              'report'],
  // The cut can remove a key's newer record, although a cleaner has removed the older one here or on an earlier leader.
  ['cleanedCut',    '*',        '*',      '*',         '*',                  'mark'],
  ['committedCut',  '*',        '*',      'policy',    '*',                  'mark'],
  ['committedCut',  '*',        '*',      NO_POLICY,   '*',                  'proceed'],
  ['needsCopy',     'follower', 'local',  '*',         '*',                  'copy'],
  ['needsCopy',     'follower', 'tiered', '*',         '*',                  'proceed'],
  ['needsCopy',     'leader',   '*',      '*',         '*',                  'report'],
];

/** Returns `proceed` unless the log has the fault. */
export function actionFor(fault: Fault, log: LogEvidence, role: Role, answer: PeerAnswer): Action {
  if (!hasFault(fault, log, answer)) return 'proceed';
  const storage = log.config.remoteStorageEnable ? 'tiered' : 'local';
  return findRow(REPAIR_TABLE, [fault, role, storage, log.compaction, peerFactOf(answer, log)])[5];
}
