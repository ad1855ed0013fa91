/** Formats hints as sentences. Each names the client, the topic or group, and what to try. */
import { ApiKey, apiName } from '../../../protocol/api-keys.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import { termsOf } from '../../../protocol/libraries/known-clients.ts';
import {
  escapeControlCharacters,
  formatName,
  formatPartition,
  numberText,
} from '../why/formatting.ts';
import {
  type ErrorEvent,
  KAFKA_INITIAL_DELAY_MS,
  keyOf,
  type LateMemberEvent,
} from './client-events.ts';
import type { HintFindings } from './hints.ts';
import type { LenientCall } from './lenient-calls.ts';
import type { Skip } from './skipped-records.ts';

const LINES_PER_KIND_MAX = 3;

/** How the reader of a hint sets up a broker. */
export type Advice = {
  /** Completes "create the topic first". Null if no option does it. */
  createTopic(topic: string): string | null;
  setConfig(name: string, value: string): string;
  /** `firstFetch` is the library's term for the moment from which a consumer has its position. */
  awaitConsumer(firstFetch: string): string;
};

type Filters = {
  /** Selects hints by the names of their topics and groups. */
  readonly isWanted?: (names: readonly string[]) => boolean;
  /** Returns whether the report already has an error. */
  readonly isReported?: (error: ErrorEvent) => boolean;
};

/** Returns the lines for a run that has passed. */
export function successLines({ lenientCalls }: HintFindings, advice: Advice): string[] {
  return latest(
    lenientCalls,
    (it) => lenientCallLine(it, advice),
    (it) => keyOf(it.call.name, ...Object.values(it.subject)),
  );
}

export function failureLines(
  { errors, skips, lateMembers }: HintFindings,
  advice: Advice,
  { isWanted = () => true, isReported = () => false }: Filters,
): string[] {
  return [
    ...latest(
      errors.filter((it) => isWanted([it.topic ?? '', it.group ?? '']) && !isReported(it)),
      (it) => errorLine(it, advice),
      (it) => keyOf(it.errorCode, it.topic ?? it.group ?? it.clientId),
    ),
    ...latest(
      skips.filter((it) => isWanted([it.topic, ...it.groups])),
      (it) => skipLine(it, advice),
      (it) => keyOf(it.topic, ...it.groups),
    ),
    ...latest(
      lateMembers.filter((it) => isWanted([it.group])),
      (it) => lateMemberLine(it, advice),
      (it) => it.group,
    ),
  ];
}

/** Returns a line for each of the latest subjects. The last line counts the others. */
function latest<Hint>(
  hints: readonly Hint[],
  lineOf: (hint: Hint) => string,
  subjectOf: (hint: Hint) => string,
): string[] {
  const distinct = [...new Map(hints.map((it) => [subjectOf(it), it])).values()];
  const lines = distinct.slice(-LINES_PER_KIND_MAX).map(lineOf);
  const omittedCount = distinct.length - lines.length;
  if (omittedCount > 0)
    lines.push(`${lines.pop()} (and ${numberText(omittedCount)} more like this)`);
  return lines.map(escapeControlCharacters);
}

function lenientCallLine({ clientId, call, subject }: LenientCall, advice: Advice): string {
  const { name, outcome = 'fails on Apache Kafka, unless the application retries it' } = call;
  const who = `${clientText(clientId)} used ${name}`;
  const check = "to get Kafka's result, add --strict --short-waits";
  return 'topic' in subject
    ? `${who} before topic ${formatName(subject.topic)} existed: this call ${outcome}. ` +
        `${sentence(createTopicText(subject.topic, advice))}; ${check}`
    : `${who} for group ${formatName(subject.group)} before the cluster had a group coordinator: this call ${outcome}. ` +
        sentence(check);
}

function errorLine(error: ErrorEvent, advice: Advice): string {
  const { clientId, apiKey, errorCode, topic, partition, group, message } = error;
  const subjects = [topic && `topic ${formatName(topic)}`, group && `group ${formatName(group)}`];
  const about = subjects.filter(Boolean).join(' and ');
  const isMissing =
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
    errorCode === ErrorCode.LEADER_NOT_AVAILABLE;
  const rest =
    isMissing && apiKey === ApiKey.Metadata && topic !== null && partition === null
      ? `the topic did not exist yet. ${sentence(createTopicText(topic, advice))}`
      : (message || errorMessageOf(errorCode) || '').replace(/\.$/, '');
  return (
    `the last response to ${clientText(clientId)} was ${errorName(errorCode)}, ` +
    `from ${apiName(apiKey)}${about && ` for ${about}`}: ${rest}`
  );
}

function skipLine(skip: Skip, advice: Advice): string {
  const { groups, clientId, library, topic, partition, fromOffset, endOffset } = skip;
  const names = groups.map(formatName).join(' or ');
  const offsets =
    endOffset - fromOffset === 1
      ? `offset ${numberText(fromOffset)}, which was`
      : `offsets ${numberText(fromOffset)} to ${numberText(endOffset - 1)}, which were`;
  const skipped = `started at the end of ${formatPartition(topic, partition)} and skipped ${offsets} written during this run`;
  return clientId === null
    ? `share group ${names} ${skipped}. Produce after the consumer's first fetch, ` +
        'or set the group config share.auto.offset.reset=earliest'
    : `group ${names} (${clientText(clientId)}) ${skipped}. ` +
        `${sentence(advice.awaitConsumer(termsOf(library).firstFetch))}, or use ${termsOf(library).earliest}`;
}

function lateMemberLine(member: LateMemberEvent, advice: Advice): string {
  const { clientId, group, afterMs, config } = member;
  return (
    `${clientText(clientId)} joined the new group ${formatName(group)} ${numberText(afterMs)} ms after its first member, ` +
    'too late for the first assignment: Apache Kafka would have waited for it, ' +
    'unless the test starts it only after that assignment. ' +
    `To wait as Kafka does, ${advice.setConfig(config, String(KAFKA_INITIAL_DELAY_MS))}`
  );
}

function createTopicText(topic: string, advice: Advice): string {
  const option = advice.createTopic(topic);
  return `create the topic first${option === null ? '' : `, for example ${option}`}`;
}

function clientText(clientId: string): string {
  return clientId === '' ? 'a client without id' : `client ${formatName(clientId)}`;
}

function sentence(text: string): string {
  return `${text[0]!.toUpperCase()}${text.slice(1)}`;
}
