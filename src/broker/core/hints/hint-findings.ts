/** Turns hints into findings. Each names the client, the topic or group, and what to try. */
import { ApiKey, apiName } from '../../../protocol/api-keys.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import { termsOf } from '../../../protocol/libraries/known-clients.ts';
import { didYouMean, type Finding, missingTopicFinding } from '../why/finding.ts';
import {
  clientText,
  durationText,
  formatCount,
  formatList,
  formatName,
  formatPartition,
  numberText,
} from '../why/formatting.ts';
import type { Abort } from './aborted-transactions.ts';
import {
  type ErrorEvent,
  KAFKA_INITIAL_DELAY_MS,
  type LateMemberEvent,
  type PollOverrunEvent,
  type TransactionTimeoutEvent,
} from './client-events.ts';
import type { DeadLetter } from './dead-letters.ts';
import { isFenced } from './fenced-producers.ts';
import { isDenial } from './last-errors.ts';
import type { Misspelling } from './misspelled-topics.ts';
import type { Skip } from './skipped-records.ts';
import type { StrayWrite } from './stray-writes.ts';
import type { CommittedRecord, UncommittedRecord } from './uncommitted-records.ts';

const OUT_OF_RANGE =
  'the offset lies outside the log, because its record was deleted or has not been written. ' +
  'auto.offset.reset determines where the consumer resumes';

/** `isLast` is false if the client has had other responses since. */
export function errorFinding(error: ErrorEvent, isLast: boolean): Finding {
  const { clientId, errorCode, topic, group, transactionalId } = error;
  const who = clientText(clientId);
  return {
    cause: 'lastError',
    sentence: `${isLast ? `the last response to ${who} was` : `${who} received`} ${responseText(error)}`,
    ...(topic && { topic }),
    ...(group && { group }),
    // A fenced producer and its transaction are one problem.
    ...(isFenced(error) && transactionalId && { transactionalId }),
    response: { clientId, error: errorName(errorCode) },
  };
}

/** The letters have one writer and one error. With `isErrorTold`, the line before has that error. */
export function deadLetterFinding(letters: readonly DeadLetter[], isErrorTold: boolean): Finding {
  const { clientId, topic, error, refusal } = letters.at(-1)!;
  const writes = letters.map(
    (it) =>
      `${it.isPartial ? 'at least ' : ''}${formatCount(it.count, 'record')} to ${formatName(it.topic)}`,
  );
  const fact = `${clientText(clientId)} ${isErrorTold ? 'then ' : ''}wrote ${formatList(writes)}`;
  const after = refusal === null ? '' : ` after ${responseText(refusal)}`;
  const sentence =
    error === null || isErrorTold ? `${fact}${after}` : `${fact}, with the error: ${error}`;
  return { cause: 'deadLetter', sentence, topic };
}

export function missingOutputFinding({ group, record }: CommittedRecord): Finding {
  const { topic, partition, offset } = record;
  const sentence =
    `group ${formatName(group)} received and committed offset ${offset} of ${formatPartition(topic, partition)}, ` +
    'but no application has written to another topic';
  return { cause: 'missingOutput', sentence, topic, group };
}

export function strayWriteFinding(write: StrayWrite): Finding {
  const { clientId, topic, likelyTopic, isMisspelled } = write;
  const fact = `${clientText(clientId)} wrote to ${formatName(topic)}, which no consumer reads`;
  const sentence = isMisspelled
    ? `${fact}. ${didYouMean(likelyTopic)}`
    : `${fact}, and not to ${formatName(likelyTopic)}`;
  return { cause: 'misspelledTopic', sentence, topic: likelyTopic };
}

export function abortFinding({ clientId, transactionalId, topics }: Abort): Finding {
  const sentence =
    `${clientText(clientId)} aborted the transaction of ${formatName(transactionalId)}, ` +
    `so consumers with read_committed skip its records in ${formatList(topics.map(formatName))}`;
  return { cause: 'abortedTransaction', sentence, transactionalId };
}

/** `fenced` is the error that the producer has received since. */
export function timeoutFinding(
  { transactionalId, topics, timeoutMs }: TransactionTimeoutEvent,
  fenced: ErrorEvent | undefined,
): Finding {
  const where = topics.length === 0 ? '' : ` in ${formatList(topics.map(formatName))}`;
  const end = fenced
    ? ` and fenced ${clientText(fenced.clientId)} [${errorName(fenced.errorCode)}]`
    : '';
  const sentence =
    `the transaction of ${formatName(transactionalId)}${where} was not committed within its timeout of ` +
    `${durationText(timeoutMs)}, so the broker aborted it${end}`;
  return { cause: 'abortedTransaction', sentence, transactionalId };
}

export function overrunText({ clientId, group, intervalMs, isStated }: PollOverrunEvent): string {
  return (
    `${clientText(clientId)} left group ${formatName(group)}${isStated ? '' : ', probably'} ` +
    `because it exceeded max.poll.interval.ms (${durationText(intervalMs)})`
  );
}

function responseText(error: ErrorEvent): string {
  const { apiKey, errorCode, topic, group } = error;
  const subjects = [topic && `topic ${formatName(topic)}`, group && `group ${formatName(group)}`];
  const about = subjects.filter(Boolean).join(' and ');
  const name = errorName(errorCode);
  const text = error.explanation ?? errorText(error);
  const explained = text === name ? '' : `: ${text.replace(/\.$/, '')}`;
  return `${name}, from ${apiName(apiKey)}${about && ` for ${about}`}${explained}`;
}

function errorText({ apiKey, errorCode, principal, message }: ErrorEvent): string {
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && apiKey === ApiKey.Fetch) return OUT_OF_RANGE;
  if (isDenial(errorCode))
    return `no ACL allows this request for ${formatName(principal)}, or one denies it`;
  return message || errorMessageOf(errorCode);
}

export function skipFinding(skip: Skip): Finding {
  const { groups, clientId, library, topic, partition, fromOffset, endOffset } = skip;
  const names = groups.map(formatName).join(' or ');
  const offsets =
    endOffset - fromOffset === 1
      ? `offset ${fromOffset}, which was`
      : `offsets ${fromOffset} to ${endOffset - 1}, which were`;
  const skipped = `started at the end of ${formatPartition(topic, partition)} and skipped ${offsets} written during this run`;
  const subject = { cause: 'skippedRecords', topic, group: groups[0]! };
  if (clientId === null) {
    const sentence =
      `share group ${names} ${skipped}. Produce after the consumer's first fetch, ` +
      'or set the group config share.auto.offset.reset=earliest';
    return { ...subject, sentence };
  }
  const sentence = `group ${names} (${clientText(clientId)}) ${skipped}`;
  const { firstFetch, earliest } = termsOf(library);
  return { ...subject, sentence, remedy: { kind: 'awaitConsumer', firstFetch, earliest } };
}

export function lateMemberFinding({ clientId, group, afterMs, config }: LateMemberEvent): Finding {
  return {
    cause: 'lateMember',
    sentence:
      `${clientText(clientId)} joined the new group ${formatName(group)} ${numberText(afterMs)} ms after its first member, ` +
      'too late for the first assignment: Apache Kafka would have waited for it, ' +
      'unless the test starts it only after that assignment',
    group,
    remedy: { kind: 'delayRebalance', config, delayMs: KAFKA_INITIAL_DELAY_MS },
  };
}

export function misspellingFinding(misspelling: Misspelling, isPast: boolean): Finding {
  const { clientId, group, topic, likelyTopic, isCreated } = misspelling;
  const who = group === null ? clientText(clientId) : `group ${formatName(group)}`;
  const sentence = isCreated
    ? `${who} reads ${formatName(topic)}, which its subscription created and which is empty. ${didYouMean(likelyTopic)}`
    : missingTopicFinding(who, topic, { isPast, likelyTopic }).sentence;
  return { cause: 'misspelledTopic', sentence, topic, ...(group && { group }) };
}

export function uncommittedFinding({
  group,
  record,
  leftAtMs,
  overrun,
}: UncommittedRecord): Finding {
  const { topic, partition, offset } = record;
  const place = `offset ${offset} of ${formatPartition(topic, partition)}`;
  const end = leftAtMs !== null ? 'left without a commit' : 'has not committed it';
  const sentence =
    overrun === null
      ? `group ${formatName(group)} received ${place}, and ${end}`
      : `${overrunText(overrun)}, and has not committed ${place}`;
  return { cause: 'leftUncommitted', sentence, topic, group, record };
}
