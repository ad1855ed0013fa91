/**
 * Explains why a client cannot consume or produce: denied operations, error responses, and requests that are waiting.
 */
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { errorCodeReason } from './error-code-reasons.ts';
import { type Explanation, explanation, type Reason, reasonOfEvent } from './explanation.ts';
import { fetchActivityOf } from './fetch-activity.ts';
import { clientText, durationText, formatAgo, formatCount, formatName } from './formatting.ts';
import { offlineReason, readReason, replicationReason } from './partition-reasons.ts';
import { busyReason, quotaReason } from './stalled-consumer-reasons.ts';
import { retriedRecord, stuckRecordReasons } from './stuck-record-reasons.ts';
import type {
  ClientFacts,
  ClosedConnectionFacts,
  DenialFacts,
  FetchFacts,
  ProduceFacts,
  WhyView,
} from './why-view.ts';

/** The client ids with which a broker reads another one's logs as a consumer. It may leave records unread. */
const BROKER_READER_PATTERN = /^odradek-\d+-(repair|log-ends|schemas|tier-events)$/;

/** Returns the client id, or the host of a client that has sent no id. */
export function clientName({ clientId, host }: ClientFacts): string {
  return clientId === '' ? host : clientId;
}

export function whyClient(view: WhyView, client: ClientFacts): Explanation {
  const { fetches, produces, refusals, denials, closings } = client;
  const who = `${clientText(client.clientId)}${client.clientId === '' ? ` from ${client.host}` : ''}`;
  const reader = fetchActivityOf([client]);
  const retried = view
    .redeliveredTo(client.clientId)
    .flatMap((place) => retriedRecord(view, client.clientId, reader, place) ?? []);
  const canStall =
    retried.every((it) => it.hasLeft) && !BROKER_READER_PATTERN.test(client.clientId);
  const reasons = [
    ...stuckRecordReasons(view, who, retried),
    ...closings.map((closing) => closedReason(client, closing)),
    ...denials.map((denial) => deniedReason(who, client, denial)),
    ...fetches.flatMap((fetch) => fetchReasons(view, who, fetch)),
    ...produces.flatMap((produce) => produceReasons(view, who, produce)),
    client.throttledMs > 0 ? quotaReason(client) : null,
    canStall ? busyReason(view, who, reader, reader.fetchByPartition.values()) : null,
    ...refusals.map((refusal) => {
      const reason = refusal.isOver ? null : errorCodeReason(view, who, refusal);
      const response = { clientId: client.clientId, error: errorName(refusal.errorCode) };
      return reason && reasonOfEvent({ ...reason, response }, refusal, refusal.topic);
    }),
  ];
  const about = [
    ...fetches.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)),
    ...produces.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)),
    ...retried.map(({ topic }) => topic),
    ...refusals.flatMap(({ topic }) => topic ?? []),
    ...denials.map(({ resourceName }) => resourceName),
  ].filter((name) => name !== '');
  const standing = `${statusText(formatName(clientName(client)), client)}${pastText(view, client)}`;
  return explanation('client', clientName(client), reasons, standing, about);
}

/**
 * Returns a clause that describes an error from which the client has recovered, or an empty string if there is none.
 * The error is still reported because a user may be looking for the rejected record.
 */
function pastText(view: WhyView, { refusals }: ClientFacts): string {
  for (const refusal of refusals) {
    const reason = refusal.isOver ? errorCodeReason(view, 'it', refusal) : null;
    if (reason !== null) return `; ${reason.sentence}, and has succeeded since`;
  }
  return '';
}

function statusText(who: string, client: ClientFacts): string {
  const { host, connectionCount, connectedMs, sentTo, fetches, produces } = client;
  if (connectionCount === 0) return `${who} from ${host} has disconnected`;
  if (fetches.length > 0) {
    const partitions = fetches.reduce((sum, fetch) => sum + fetch.partitions.length, 0);
    const isWaiting = fetches.every((fetch) => fetch.isWaiting);
    const how = isWaiting ? 'is caught up, waiting for new records' : 'is receiving records';
    // The partitions are missing if the caller may not describe their topics.
    if (partitions === 0) return `${who} is a consumer and ${how}`;
    return `${who} consumes ${formatCount(partitions, 'partition')} and ${how}`;
  }
  if (produces.length > 0) return `${who} is producing and is not blocked`;
  const since = `${who} has been connected from ${host} for ${durationText(connectedMs)}`;
  if (sentTo === null) return `${since} and has no pending requests`;
  return (
    `${since} and has only requested metadata: it was directed to ${sentTo} (advertised.listeners), ` +
    'and cannot proceed unless it can reach that address'
  );
}

function closedReason({ clientId, host }: ClientFacts, closing: ClosedConnectionFacts): Reason {
  const { listener, reason, agoMs, count } = closing;
  const times = count === 1 ? '' : `${formatCount(count, 'time')}, last `;
  const who = `${clientText(clientId)} from ${host}`;
  const sentence = `${who} was rejected by listener ${listener} ${times}${formatAgo(agoMs)}: ${reason}`;
  // A failed authentication is the only rejection with a response.
  const response = { clientId, error: errorName(ErrorCode.SASL_AUTHENTICATION_FAILED) };
  return reasonOfEvent(
    { cause: 'turnedAway', sentence, agoMs, ...(closing.isAuthentication && { response }) },
    closing,
  );
}

function deniedReason(
  who: string,
  { clientId, principal }: ClientFacts,
  denial: DenialFacts,
): Reason {
  const { operation, resourceType, resourceName, isByAcl, agoMs } = denial;
  const what = `${operation} ${resourceType.toLowerCase().replaceAll('_', ' ')} ${formatName(resourceName)}`;
  const why = isByAcl ? 'an ACL denies it' : 'no ACL allows it';
  const sentence = `${who}, as ${formatName(principal)}, is not authorized to ${what}: ${why} (requested ${formatAgo(agoMs)})`;
  const reason: Reason = {
    cause: 'denied',
    sentence,
    agoMs,
    response: { clientId, error: `${resourceType}_AUTHORIZATION_FAILED` },
    ...(resourceType === 'TOPIC' && { topic: resourceName }),
    ...(resourceType === 'GROUP' && { group: resourceName }),
  };
  return reasonOfEvent(reason, denial, resourceName);
}

function fetchReasons(view: WhyView, who: string, fetch: FetchFacts): (Reason | null)[] {
  const { isReadCommitted, agoMs } = fetch;
  return fetch.partitions.map(({ topic, partition, offset, errorCode }) => {
    // Skip authorization failures here: `deniedReason` explains them in more detail.
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return null;
    return readReason(view, who, { topic, partition, offset, isReadCommitted, agoMs });
  });
}

function produceReasons(view: WhyView, who: string, produce: ProduceFacts): Reason[] {
  return produce.partitions.flatMap(({ topic, partition }) => {
    const facts = view.findPartition(topic, partition);
    const why = facts === undefined ? null : (offlineReason(facts) ?? replicationReason(facts));
    if (why === null) return [];
    const waited = `${who} has waited ${durationText(produce.waitingMs)} for a Produce response`;
    return [{ ...why, sentence: `${waited}: ${why.sentence}` }];
  });
}
