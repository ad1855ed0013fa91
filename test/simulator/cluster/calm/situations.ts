/** The ordinary situations that calm seeds are meant to reach. A long run fails if one of them never occurs. */

const OWN = [
  'an only node restarts',
  'one of several nodes restarts',
  'a rolling restart completes',
  'a whole cluster restarts',
  'a producer continues after its id has expired',
  'a batch is held back after a change of leader',
  'a batch is held back after a refused batch',
  "a batch is held back after its leader's startup",
  'a transactional id expires',
  'a committed offset expires',
  'retention deletes a segment',
  'compaction removes a tombstone',
  'compaction removes a marker',
  'a follower returns behind a compaction that needs no copy',
  'a follower truncates its log',
  'a follower keeps what may have been acknowledged',
  'a node starts with records without timestamps',
  'a topic is created, written and deleted',
  'a topic gets another partition',
  "a topic's config changes",
] as const;

/** These are also situations of the mode with faults, whose code reports them. */
const SHARED = [
  'a log is compacted',
  'a follower copies a compacted log again',
  'a tiered segment is deleted locally',
  'a replica moves between log directories',
  'a reassignment completes',
  'a directory becomes stray',
  'a topic is recreated',
  'a retried batch is acknowledged',
  'a consumer drops an aborted record',
  'a consumer falls behind the log start',
];

export type CalmSituation = (typeof OWN)[number];

export const CALM_SITUATIONS: readonly string[] = [...OWN, ...SHARED];
