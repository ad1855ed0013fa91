/** Explains the error codes that a client has received, and checks whether their cause still applies. */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import type { Cause, Reason } from './explanation.ts';
import { missingTopicFinding } from './finding.ts';
import { formatAgo, formatCount, formatName, formatPartition, numberText } from './formatting.ts';
import { missingReason, offlineReason, replicationReason } from './partition-reasons.ts';
import type { ErrorResponseFacts, WhyView } from './why-view.ts';

/** Explains an error. Returns null if its cause no longer applies. */
type ErrorExplainer = (
  view: WhyView,
  refusal: ErrorResponseFacts,
) => { readonly cause: Cause; readonly why: string } | null;

const TOO_LARGE: ErrorExplainer = (view, { topic, partition, requestBytes }) => {
  const maxMessageBytes = view.findPartition(topic ?? '', partition ?? 0)?.maxMessageBytes;
  const limit = maxMessageBytes === undefined ? '' : `, ${numberText(maxMessageBytes)} bytes`;
  const why = `a batch in a request of ${numberText(requestBytes)} bytes exceeds the topic's max.message.bytes${limit}`;
  return { cause: 'recordTooLarge', why };
};

const BEHIND: ErrorExplainer = (view, { topic, partition }) => {
  const facts = view.findPartition(topic ?? '', partition ?? 0);
  const now = facts === undefined ? null : replicationReason(facts);
  return now === null ? null : { cause: now.cause, why: now.sentence };
};

const MISSING: ErrorExplainer = (view, { topic, partition }) => {
  const now = topic === null ? null : missingReason(view, 'it', topic, partition);
  return now === null ? null : { cause: now.cause, why: now.sentence };
};

const OFFLINE: ErrorExplainer = (view, { topic, partition }) => {
  const facts = view.findPartition(topic ?? '', partition ?? 0);
  const now = facts === undefined ? null : offlineReason(facts);
  return now === null ? null : { cause: now.cause, why: now.sentence };
};

function because(why: string, cause: Cause = 'refused'): ErrorExplainer {
  return (_view, { message }) => ({ cause, why: message === null ? why : `${why}: ${message}` });
}

/** For an error whose message says the same as `why`, in more detail. */
function messageOr(why: string): ErrorExplainer {
  return (_view, { message }) => ({ cause: 'refused', why: message?.replace(/\.$/, '') || why });
}

const REPLACED: ErrorExplainer = because(
  'the producer was fenced: another producer uses its transactional id, or its transaction timed out and was aborted',
  'fenced',
);
const NOT_CURRENT: ErrorExplainer = because(
  'the producer was fenced: it sent a producer id or epoch that its transactional id does not have (a new producer sends -1)',
  'fenced',
);
const FENCED: ErrorExplainer = (view, refusal) =>
  (refusal.api === 'InitProducerId' ? NOT_CURRENT : REPLACED)(view, refusal);

/**
 * Maps each error code that indicates a blocked client to the function that explains it. Other errors are routine: the
 * client recovers by finding another broker or rejoining its group.
 */
const EXPLAINER_BY_ERROR: ReadonlyMap<ErrorCode, ErrorExplainer> = new Map([
  [ErrorCode.MESSAGE_TOO_LARGE, TOO_LARGE],
  [ErrorCode.RECORD_LIST_TOO_LARGE, because('the batch is larger than segment.bytes')],
  [ErrorCode.REQUEST_TIMED_OUT, BEHIND],
  [ErrorCode.NOT_ENOUGH_REPLICAS, BEHIND],
  [ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, BEHIND],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, MISSING],
  [ErrorCode.UNKNOWN_TOPIC_ID, MISSING],
  [ErrorCode.KAFKA_STORAGE_ERROR, OFFLINE],
  [ErrorCode.INVALID_RECORD, because('its records failed validation')],
  [ErrorCode.INVALID_TIMESTAMP, messageOr('a record timestamp is invalid')],
  [ErrorCode.CORRUPT_MESSAGE, because('its records do not match their checksum')],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, messageOr('the topic name is invalid')],
  [
    ErrorCode.INVALID_REPLICATION_FACTOR,
    messageOr('the replication factor exceeds the number of brokers'),
  ],
  [ErrorCode.INVALID_PRODUCER_EPOCH, FENCED],
  [ErrorCode.PRODUCER_FENCED, FENCED],
  [ErrorCode.FENCED_INSTANCE_ID, because('another member has its group.instance.id', 'fenced')],
  [ErrorCode.INVALID_TXN_STATE, because('its transaction has ended, or has not begun')],
  [
    ErrorCode.INVALID_TRANSACTION_TIMEOUT,
    because('its transaction timeout exceeds transaction.max.timeout.ms'),
  ],
  [ErrorCode.INVALID_SESSION_TIMEOUT, because('its session timeout is outside the allowed range')],
  [
    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
    because('it has no assignor in common with the other members, or uses another protocol type'),
  ],
  [ErrorCode.GROUP_MAX_SIZE_REACHED, because('the group is full')],
  [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, because('there is a gap in its sequence numbers')],
]);

export function isExplainableError(errorCode: ErrorCode): boolean {
  return EXPLAINER_BY_ERROR.has(errorCode);
}

/**
 * Returns the reason for an error that a client received, or null if the error is routine or its cause no longer
 * applies.
 */
export function errorCodeReason(
  view: WhyView,
  who: string,
  refusal: ErrorResponseFacts,
): Reason | null {
  const { api, errorCode, topic, partition, agoMs, count } = refusal;
  const isGone =
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION &&
    topic &&
    view.partitionCountOf(topic) === null;
  if (isGone)
    return {
      ...missingTopicFinding(who, topic, { likelyTopic: view.findLikelyTopic(topic) }),
      agoMs,
    };
  const found = EXPLAINER_BY_ERROR.get(errorCode)?.(view, refusal) ?? null;
  if (found === null) return null;
  const times = count === 1 ? '' : `${formatCount(count, 'time')}, last `;
  const sentence =
    `${who} received an error from ${api}${topicPartitionText(topic, partition)} ${times}${formatAgo(agoMs)}: ` +
    `${found.why} [${errorName(errorCode)}]`;
  return { cause: found.cause, sentence, agoMs, ...(topic && { topic }) };
}

function topicPartitionText(topic: string | null, partition: number | null): string {
  if (topic === null || topic === '') return '';
  return ` for ${partition === null ? formatName(topic) : formatPartition(topic, partition)}`;
}
