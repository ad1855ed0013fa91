/**
 * Selects the possible causes of a failed test from the hints and from what `odradek why` finds. It omits what the run has
 * refuted, states each problem once, and puts the likeliest first.
 */
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import type { Cause, Explanation, Reason } from '../why/explanation.ts';
import {
  type Advice,
  type Finding,
  missingTopicFinding,
  type RecordPlace,
  renderFinding,
} from '../why/finding.ts';
import { failureFindings, withoutTeardown } from '../why/findings.ts';
import { clientText, formatName, numberText } from '../why/formatting.ts';
import type { ClusterFacts } from '../why/node-facts.ts';
import { explainAll } from '../why/subjects.ts';
import { openTransactionReason } from '../why/why-transaction.ts';
import { type ErrorEvent, keyOf } from './client-events.ts';
import { groupByError } from './dead-letters.ts';
import { isFenced } from './fenced-producers.ts';
import {
  abortFinding,
  deadLetterFinding,
  errorFinding,
  lateMemberFinding,
  missingOutputFinding,
  misspellingFinding,
  overrunText,
  skipFinding,
  strayWriteFinding,
  timeoutFinding,
  uncommittedFinding,
} from './hint-findings.ts';
import type { HintFindings, LastResponse } from './hints.ts';
import { isFollowUp } from './last-errors.ts';
import { missingTopicOf } from './misspelled-topics.ts';
import { quotedPart, registryFinding, registryProblemOf } from './registry-refusals.ts';
import type { Skip } from './skipped-records.ts';
import {
  hasOffsets,
  isInputOf,
  isSuspect,
  isSuspectTimeout,
  openTransactions,
  topicsOf,
} from './transaction-causes.ts';
import type { UncommittedRecord } from './uncommitted-records.ts';

/** The number of findings that a report lists. */
const LISTED_MAX = 5;
/** A rebalance that has lasted less than this has not blocked a test yet. */
const REBALANCE_MS = 1000;
/** A consumer that an error ends leaves its group within this time. */
const SHUTDOWN_MS = 2000;

/**
 * The likelihood of a cause, highest first. A problem that no client is told about comes before an error, because healthy
 * tests provoke errors on purpose, above all those of the admin APIs.
 */
const Rank = {
  BROKER: 0,
  STUCK: 1,
  DEAD_LETTER: 2,
  UNREAD: 3,
  ERROR: 4,
  TRANSACTION: 5,
  UNCOMMITTED: 6,
  RETRIED: 7,
  BLOCKED: 8,
  NEVER_COMMITTED: 9,
  EXPECTED_ERROR: 10,
  ADMIN_ERROR: 11,
  TIMING: 12,
  HARMLESS: 13,
} as const;

const RANK_BY_CAUSE: Partial<Record<Cause, number>> = {
  noController: Rank.BROKER,
  brokerDown: Rank.BROKER,
  brokerUnreachable: Rank.BROKER,
  noLeader: Rank.BROKER,
  logDirectoryFailed: Rank.BROKER,
  stuckRecord: Rank.STUCK,
  noTopic: Rank.ERROR,
  turnedAway: Rank.ERROR,
  noPartitionLeft: Rank.HARMLESS,
  volumeUnused: Rank.HARMLESS,
  auditRisk: Rank.HARMLESS,
};

/** The APIs whose errors stop a producer or a consumer. */
const DATA_APIS: ReadonlySet<number> = new Set([
  ApiKey.SaslHandshake,
  ApiKey.SaslAuthenticate,
  ApiKey.Metadata,
  ApiKey.Produce,
  ApiKey.InitProducerId,
  ApiKey.AddPartitionsToTxn,
  ApiKey.AddOffsetsToTxn,
  ApiKey.TxnOffsetCommit,
  ApiKey.EndTxn,
  ApiKey.Fetch,
  ApiKey.ListOffsets,
  ApiKey.FindCoordinator,
  ApiKey.JoinGroup,
  ApiKey.SyncGroup,
  ApiKey.Heartbeat,
  ApiKey.OffsetFetch,
  ApiKey.OffsetCommit,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.ShareFetch,
]);

export type PossibleCause = Finding &
  Pick<Reason, 'event'> & {
    /** Identifies the problem, also when its sentence changes with time. */
    readonly id: string;
    readonly rank: number;
    /** Returns the finding with a suggestion for its missing topic. That search is worth its cost only for a printed cause. */
    readonly withSuggestion?: () => Finding;
  };

/** `holdsUp` returns whether the transaction is the reason why a record has not been committed. */
type TransactionCause = PossibleCause & {
  /** Returns whether the cause has told this error, or what has led to it. */
  covers?(error: ErrorEvent): boolean;
  holdsUp(record: UncommittedRecord): boolean;
};

type NamedReason = Reason & { readonly subject: string };

export type Evidence = {
  readonly hints: HintFindings;
  /** Null if no broker could be asked. */
  readonly facts: ClusterFacts | null;
  /** Whether the hints may belong to another cluster than `facts`. */
  readonly isOfOtherCluster?: boolean;
  readonly includesAudit: boolean;
  /** In a failed wait, a group that has never committed or is still there is a suspect, too. */
  readonly isWait?: boolean;
  /** The topic of a failed wait. */
  readonly awaited?: string | undefined;
  /** The age beyond which an event belongs to an earlier test. */
  readonly agoMsMax?: number;
  /** On a shared broker, the text that the names of one test's topics and groups contain. */
  readonly name?: string;
};

/** Returns the possible causes, with the likeliest first. Of equally likely ones, the latest comes first. */
export function possibleCauses(evidence: Evidence): PossibleCause[] {
  const { hints, isWait = false, name = '', awaited } = evidence;
  const facts = evidence.isOfOtherCluster ? null : evidence.facts;
  const existing = facts && new Set(facts.nodes.flatMap((it) => it.topics.map(({ name }) => name)));
  const isMissing = (topic: string): boolean => existing?.has(topic) === false;
  const reasons = reasonsOf(evidence);
  const isOwn = ({ topic = '', group = '' }: Finding): boolean =>
    topic.includes(name) || group.includes(name);
  const transactions = transactionCauses({ ...evidence, facts }, reasons, isMissing).filter(isOwn);
  // A test that reads a dead letter expects it, but a service also reads its own retry topics.
  const letters = hints.deadLetters
    .filter(({ topic, isRead }) => topic !== awaited && (isWait || !isRead) && topic.includes(name))
    .filter(({ topic }) => !hints.strayWrites.some((it) => it.topic === topic));
  const refusals = hints.registryRefusals.filter((it) => isOwn(registryFinding(it)));
  const found = [
    ...hints.strayWrites.map((it) =>
      causeOf(strayWriteFinding(it), Rank.STUCK, keyOf('noTopic', it.likelyTopic)),
    ),
    ...groupByError(letters).map((same) => {
      const isTold = refusals.some((it) => quotedPart(it, same[0]!.error) === 'subject');
      const rank = same.every(({ isRead }) => isRead) ? Rank.RETRIED : Rank.DEAD_LETTER;
      return causeOf(deadLetterFinding(same, isTold), rank);
    }),
    ...reasons.flatMap((it) => causeOfReason(it, hints, isMissing) ?? []),
    ...hints.lateMembers.map((it) => causeOf(lateMemberFinding(it), Rank.TIMING)),
    ...hints.errors
      .filter((it) => !transactions.some(({ covers }) => covers?.(it)))
      .map((it) => causeOfError(it, rankOfError(it, hints), reasons, isMissing)),
    ...transactions,
    ...refusals.map((it) => {
      // A cause comes before the dead letter that it has led to.
      const isQuoted = letters.some(({ error }) => quotedPart(it, error) !== null);
      return causeOf(
        registryFinding(it),
        isQuoted ? Rank.STUCK : Rank.ERROR,
        registryProblemOf(it),
      );
    }),
    ...hints.skips.map((it) => causeOf(skipFinding(withOwnGroups(it, name)), rankOfSkip(it))),
    ...hints.uncommitted
      // The offset of a transaction's input is committed with it.
      .filter((it) => !transactions.some(({ holdsUp }) => holdsUp(it)))
      .flatMap((it) => causeOfUncommitted(it, isWait) ?? []),
    ...hints.misspellings.map((it) =>
      causeOf(misspellingFinding(it, !isMissing(it.topic)), Rank.STUCK, keyOf('noTopic', it.topic)),
    ),
  ].filter(isOwn);
  // Any other cause explains a missing output better.
  if (found.length === 0 && hints.withoutOutput !== null)
    return [causeOf(missingOutputFinding(hints.withoutOutput), Rank.HARMLESS)].filter(isOwn);
  // A typo leaves records unread and its test's observer without any. Errors prove less, because tests provoke them.
  const hasTypo = found.some(({ cause }) => cause === 'misspelledTopic');
  const sorted = found
    .filter((it) => !(hasTypo && it.cause === 'skippedRecords' && it.rank > Rank.UNREAD))
    .reverse()
    .sort((a, b) => a.rank - b.rank);
  // A consumer that ends leaves records behind in all its partitions.
  const subjectOf = ({ cause, group, id }: PossibleCause): string =>
    cause === 'leftUncommitted' ? keyOf(cause, group!) : id;
  return alternating(
    distinct(
      distinct(sorted, ({ id }) => id),
      subjectOf,
    ),
  );
}

/** Returns a line for each of the first causes, and one that counts the others. */
export function causeLines(causes: readonly PossibleCause[], advice: Advice): string[] {
  const lines = causes.slice(0, LISTED_MAX).map((it) => renderCause(it, advice));
  const omittedCount = causes.length - lines.length;
  return omittedCount === 0 ? lines : [...lines, `… and ${numberText(omittedCount)} more`];
}

export function renderCause(cause: PossibleCause, advice: Advice): string {
  return renderFinding(cause.withSuggestion?.() ?? cause, advice);
}

/** Returns the id that a finding has as a possible cause. */
export function idOf({ cause, topic, group, record, response, transactionalId }: Finding): string {
  if (transactionalId !== undefined) return keyOf('transaction', transactionalId);
  if (cause === 'noTopic') return keyOf(cause, topic ?? group ?? '');
  if (response !== undefined) return keyOf(response.error, topic ?? group ?? response.clientId);
  // A consumer that has retried a record and then left is one problem.
  if (record !== undefined && (cause === 'stuckRecord' || cause === 'leftUncommitted'))
    return keyOf('record', record.topic, record.partition, record.offset);
  return keyOf(cause, topic ?? '', group ?? '');
}

/** Returns the reasons of an explanation, each with the group and the topic that it concerns. */
export function namedReasons({ kind, name, reasons }: Explanation): NamedReason[] {
  return reasons.map((it) => ({
    subject: keyOf(kind, name),
    ...((kind === 'group' || kind === 'topic') && { [kind]: name }),
    ...(it.record && { topic: it.record.topic }),
    ...it,
  }));
}

function causeOf(finding: Finding, rank: number, id: string = idOf(finding)): PossibleCause {
  return { ...finding, rank, id };
}

/** Returns the reasons of `odradek why`. The most important one comes last. */
function reasonsOf({ hints, facts, includesAudit, agoMsMax = Infinity }: Evidence): NamedReason[] {
  if (facts === null) return [];
  const groups = facts.nodes.flatMap((it) => it.groups);
  const settling = new Set(
    groups.filter(({ stateMs }) => (stateMs ?? Infinity) < REBALANCE_MS).map((it) => it.groupId),
  );
  const commits = groups.flatMap((it) => it.offsets);
  // A consumer that has retried a record and then left is no longer stuck if its group has committed beyond that record.
  const isOvercome = ({ cause, hasLeft, record }: Reason): boolean => {
    if (cause !== 'stuckRecord' || !hasLeft || record === undefined) return false;
    const isHere = (it: RecordPlace): boolean =>
      it.topic === record.topic && it.partition === record.partition;
    const positions = [...commits, ...hints.uncommitted.map((it) => it.record)].filter(isHere);
    return positions.length > 0 && positions.every(({ offset }) => offset > record.offset);
  };
  return failureFindings(withoutTeardown(explainAll(facts), groups))
    .flatMap(namedReasons)
    .filter(({ cause }) => includesAudit || (cause !== 'auditLoss' && cause !== 'auditRisk'))
    .filter(({ cause, group = '' }) => cause !== 'rebalance' || !settling.has(group))
    .filter((it) => !isOvercome(it))
    .filter(({ agoMs = 0 }) => agoMs <= agoMsMax)
    .reverse();
}

/** Returns a cause for each open or aborted transaction. The error that has led to an abort takes the place of that abort. */
function transactionCauses(
  { hints, facts, isWait = false, awaited, name = '' }: Evidence,
  reasons: readonly Reason[],
  isMissing: (topic: string) => boolean,
): TransactionCause[] {
  const context = { uncommitted: hints.uncommitted, isWait, awaited };
  const about = (topics: readonly string[]): Pick<Finding, 'topic'> => {
    const topic = topics.find((it) => it === awaited) ?? topics.find((it) => it.includes(name));
    return topic === undefined ? {} : { topic };
  };
  const open = openTransactions(facts, context).map(
    (it): TransactionCause => ({
      ...causeOf({ ...openTransactionReason(it), ...about(topicsOf(it)) }, Rank.TRANSACTION),
      holdsUp: ({ leftAtMs }) => leftAtMs === null || hasOffsets(it),
    }),
  );
  const errors = [...hints.errors, ...hints.aborts.flatMap(({ error }) => error ?? [])];
  const timedOut = hints.timeouts
    .filter((it) => isSuspectTimeout(it, context))
    .map((timeout): TransactionCause => {
      const covers = (it: ErrorEvent): boolean =>
        it.transactionalId === timeout.transactionalId && (isFenced(it) || isFollowUp(it));
      const fenced = errors.find((it) => covers(it) && isFenced(it));
      const finding = { ...timeoutFinding(timeout, fenced), ...about(timeout.topics) };
      return {
        ...causeOf(finding, fenced ? Rank.ERROR : Rank.TRANSACTION),
        covers,
        holdsUp: (it) => it.overrun === null && isInputOf(it, { wallMs: timeout.startedAtMs }),
      };
    });
  const aborted = hints.aborts
    .filter((it) => isSuspect(it, context))
    .filter(({ error }) => error === null || !timedOut.some(({ covers }) => covers!(error)))
    .map((abort): TransactionCause => {
      const holdsUp = (it: UncommittedRecord): boolean => isInputOf(it, abort);
      if (abort.error === null)
        return {
          ...causeOf({ ...abortFinding(abort), ...about(abort.topics) }, Rank.TRANSACTION),
          holdsUp,
        };
      const error = {
        ...abort.error,
        hasClosedPromptly: false,
        likelyTopicOf: hints.likelyTopicOf,
      };
      const cause = causeOfError(error, Rank.ERROR, reasons, isMissing, false);
      const isStale = error.errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
      const overrun =
        isStale && hints.uncommitted.find((it) => it.group === error.group && it.overrun)?.overrun;
      const event = overrun
        ? `${overrunText(overrun)}, so its offset commit failed with ${errorName(error.errorCode)}`
        : (cause.event ?? cause.sentence);
      const sentence = `${event}; the transaction of ${formatName(abort.transactionalId)} was then aborted`;
      // The broker has aborted the transaction of a fenced producer before that error.
      const isThen = cause.cause !== 'noTopic' && !isFenced(error);
      const covers = (it: ErrorEvent): boolean =>
        isFollowUp(it) && it.transactionalId === abort.transactionalId;
      const output = overrun ? about(abort.topics) : {};
      return { ...cause, ...output, ...(isThen && { sentence }), covers, holdsUp };
    });
  return [...timedOut, ...open, ...aborted];
}

function causeOfUncommitted(it: UncommittedRecord, isWait: boolean): PossibleCause | null {
  const finding = uncommittedFinding(it);
  if (isWait && it.overrun !== null) return causeOf(finding, Rank.UNREAD);
  if (it.hasCommitted && it.leftAtMs !== null && !it.isTeardown)
    return causeOf(finding, Rank.UNCOMMITTED);
  if (!isWait) return null;
  if (it.hasCommitted) return causeOf(finding, Rank.BLOCKED);
  // Earlier tests may have read the topic in the same way, so only the latest group counts.
  return causeOf(finding, Rank.NEVER_COMMITTED, keyOf('never', it.record.topic));
}

function causeOfReason(
  reason: NamedReason,
  { deletedTopics, likelyTopicOf }: HintFindings,
  isMissing: (topic: string) => boolean,
): PossibleCause | null {
  const { cause, topic, group, response, subject } = reason;
  if (cause === 'openTransaction' && reason.transactionalId !== undefined) return null;
  // An error response counts only if it was the client's last one, so `causeOfError` takes it.
  if (response !== undefined && cause !== 'turnedAway') return null;
  const rank = RANK_BY_CAUSE[cause] ?? Rank.BLOCKED;
  if (cause === 'noTopic' && topic !== undefined && isMissing(topic)) {
    // Only a deleted topic is known by its id alone.
    if (topic === '' || deletedTopics.has(topic)) return null;
    if (group === undefined) return causeOf(reason, rank);
    const findingOf = (likelyTopic: string | null): Finding =>
      missingTopicFinding(`group ${formatName(group)}`, topic, { likelyTopic });
    const withSuggestion = (): Finding => findingOf(likelyTopicOf(topic));
    return { ...causeOf({ ...findingOf(null), group }, rank), withSuggestion };
  }
  const isAboutOne = group !== undefined || response !== undefined || reason.record !== undefined;
  return causeOf(reason, rank, isAboutOne ? idOf(reason) : keyOf(cause, subject));
}

function causeOfError(
  error: LastResponse,
  rank: number,
  reasons: readonly Reason[],
  isMissing: (topic: string) => boolean,
  isLast: boolean = true,
): PossibleCause {
  const { clientId, errorCode, topic, likelyTopicOf } = error;
  const isGone = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && isMissing(topic ?? '');
  if (topic !== null && (isGone || missingTopicOf(error) !== null)) {
    const isPast = !isMissing(topic);
    const options = { isPast, isAutoCreated: isPast && error.mayCreateTopics };
    const findingOf = (likelyTopic: string | null): Finding =>
      missingTopicFinding(clientText(clientId), topic, { ...options, likelyTopic });
    const withSuggestion = (): Finding => findingOf(likelyTopicOf(topic));
    return { ...causeOf(findingOf(null), rank), withSuggestion };
  }
  const finding = errorFinding(error, isLast);
  const reason = error.explanation ? undefined : reasons.findLast((it) => explains(it, error));
  return causeOf(
    { ...finding, ...reason },
    rank,
    idOf(reason?.cause === 'turnedAway' ? reason : finding),
  );
}

/** `odradek why` knows more about some errors, such as the operation that no ACL allows. */
function explains({ response, topic, group }: Reason, error: ErrorEvent): boolean {
  if (response?.clientId !== error.clientId || response.error !== errorName(error.errorCode))
    return false;
  const isSame = (own: string | undefined, other: string | null): boolean =>
    own === undefined || other === null || own === other;
  return isSame(topic, error.topic) && isSame(group, error.group);
}

function rankOfError(error: LastResponse, { uncommitted }: HintFindings): number {
  if (!DATA_APIS.has(error.apiKey)) return Rank.ADMIN_ERROR;
  const isOfSubscription = error.isOfConsumer || missingTopicOf(error) !== null;
  if (!error.hasClosedPromptly || isOfSubscription) return Rank.ERROR;
  // An application that fails to write its output also ends at once, but leaves its input uncommitted.
  const hasEndedConsumer = uncommitted.some(
    ({ receivedAtMs, leftAtMs }) =>
      leftAtMs !== null &&
      receivedAtMs <= error.wallMs &&
      error.wallMs <= leftAtMs &&
      leftAtMs - error.wallMs < SHUTDOWN_MS,
  );
  return hasEndedConsumer ? Rank.ERROR : Rank.EXPECTED_ERROR;
}

/** On a topic that tests share, the groups that have started together may belong to several of them. */
function withOwnGroups(skip: Skip, name: string): Skip {
  const groups = skip.groups.filter((it) => it.includes(name));
  return groups.length === 0 || skip.topic.includes(name) ? skip : { ...skip, groups };
}

function rankOfSkip({ hasReceived, isClaimed }: Skip): number {
  if (hasReceived) return Rank.HARMLESS;
  return isClaimed ? Rank.TIMING : Rank.UNREAD;
}

function distinct<Item>(items: readonly Item[], keyOfItem: (item: Item) => string): Item[] {
  const first = new Map<string, Item>();
  for (const item of items) if (!first.has(keyOfItem(item))) first.set(keyOfItem(item), item);
  return [...first.values()];
}

/** Lets the likely ranks take turns, so that many findings of one rank do not hide the only one of the next. */
function alternating(sorted: readonly PossibleCause[]): PossibleCause[] {
  const counts: number[] = [];
  const turns = sorted.map((cause) => {
    counts[cause.rank] = (counts[cause.rank] ?? 0) + 1;
    return {
      cause,
      turn: cause.rank <= Rank.UNCOMMITTED ? counts[cause.rank]! : sorted.length + 1,
    };
  });
  return turns.sort((a, b) => a.turn - b.turn).map(({ cause }) => cause);
}
