/** The public types of the audit. */

/** The rule that a finding comes from. Programs should match on it, because sentences may change between releases. */
export type AuditKind =
  /** Losses. */
  | 'sequenceReused'
  | 'offsetReset'
  | 'refusedWithoutAck'
  | 'outputMissing'
  /** Risks. */
  | 'notResent'
  | 'storedTwice'
  | 'restartSkipped'
  | 'keySplit'
  | 'transactionAbandoned'
  | 'abortedRead'
  | 'commitSkipped'
  | 'commitAhead'
  | 'commitBehind'
  | 'commitBackwards'
  | 'commitNotOwned'
  | 'sendErrorIgnored'
  | 'notFlushed'
  /** Risks that only `odradek run --check` finds, by comparing runs. */
  | 'notIdempotent'
  | 'resultMissing'
  | 'outputRepeated'
  | 'consumerStuck'
  /** A question of `odradek run --check`, which only the user can answer. */
  | 'writeNotRetried';

/** What one client did to one partition. Repetitions add to the same finding. */
export type AuditFinding = {
  /** The rule that found it. */
  readonly kind: AuditKind;
  /** A `loss` is proved by the requests. A `risk` may be harmless, or known to the application. */
  readonly severity: 'loss' | 'risk';
  /** The client id. Empty if the client sent none. */
  readonly clientId: string;
  /** The consumer group, or null if the finding concerns a producer. */
  readonly group: string | null;
  /** The topic's name. */
  readonly topic: string;
  /** The partition's index. */
  readonly partition: number;
  /** The offsets concerned, as inclusive ranges, at most 64. Empty for records that never got an offset. */
  readonly offsets: readonly { readonly first: number; readonly last: number }[];
  /** The number of records concerned. */
  readonly recordCount: number;
  /** What happened. */
  readonly sentence: string;
  /** The setting or habit that prevents it. */
  readonly fix: string;
};

/** The result of `kafka.audit()` and of `odradek run --audit`. */
export type AuditReport = {
  /** The records that were provably lost. */
  readonly losses: readonly AuditFinding[];
  /** What may have lost, doubled or reordered records. */
  readonly risks: readonly AuditFinding[];
  /** The findings that `accept` matches. They are not in `losses` and `risks`. */
  readonly accepted: readonly AuditFinding[];
  /** A sentence for each check that is incomplete, because the audit's memory is bounded. */
  readonly gaps: readonly string[];
  /** The number of records that clients have sent, including retries. */
  readonly producedRecords: number;
  /** The number of offsets that clients have fetched, including repetitions and transaction markers. */
  readonly fetchedRecords: number;
};

/** The options of `kafka.audit()`. */
export type AuditOptions = {
  /**
   * Known findings, each as `KIND` or `KIND:TOPIC`, such as `offsetReset:metrics`. A topic that ends with `*` is a
   * prefix. Default: none.
   */
  readonly accept?: readonly string[];
};
