/** Formats the report for a failed test: the recent client requests, what each pending request waits for, and hints. */

import { excerpt } from '../../base/text/excerpt.ts';
import { countText } from '../../base/text/plural.ts';
import { withoutCommands } from '../../base/text/workflow-commands.ts';
import { openRequests } from '../../broker/inspect/open-requests.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Parts } from '../../broker/parts.ts';
import { isBookkeeping } from '../../protocol/client-kind.ts';
import { causesText } from '../wait.ts';
import type { ReportedRequest } from './request-log.ts';

/** A pending request, in the form that `/inspect/tickets` also returns. */
export type PendingRequest = {
  readonly api: string;
  readonly clientId: string;
  readonly ageMs: number;
  readonly place: { readonly kind: string };
};

const LINES_MAX = 20;
const LINE_COLUMNS_MAX = 160;
/** Fields that the report omits. Deadlines are in the broker's monotonic time, and a request's age is more useful. */
const OMITTED_FIELDS: ReadonlySet<string> = new Set(['kind', 'deadlineMs', 'dueInMs', 'replicaId']);

/** Returns the failure report of the brokers in this process. */
export function reportOf(
  requests: readonly ReportedRequest[],
  brokers: readonly ProcessView[],
  hints: readonly string[],
): string {
  const waiting = brokers.flatMap((it) =>
    it.broker === null ? [] : pendingRequestsOf(it.broker, it.nowMs()),
  );
  return reportText(
    requests,
    waiting.sort((a, b) => b.ageMs - a.ageMs),
    hints,
  );
}

export function pendingRequestsOf(broker: Parts, nowMs: number): PendingRequest[] {
  return openRequests(broker, nowMs).map(({ api, clientId, takenAtMs, place }) => {
    return { api, clientId, ageMs: nowMs - takenAtMs, place };
  });
}

/**
 * Returns the failure report. Of identical requests only the last is listed, so that polling clients do not fill the
 * report. The pending requests of a service are listed only if `requests` has one of the same client.
 */
export function reportText(
  requests: readonly ReportedRequest[],
  waiting: readonly PendingRequest[],
  hints: readonly string[] = [],
): string {
  const seen = new Map<string, { readonly timestamp: number; readonly count: number }>();
  for (const request of requests) {
    const text = sentText(request);
    const count = (seen.get(text)?.count ?? 0) + 1;
    seen.delete(text);
    seen.set(text, { timestamp: request.timestamp, count });
  }
  const sent = [...seen].map(([text, { timestamp, count }]) => {
    const times = count === 1 ? '' : ` (the last of ${count})`;
    return `${new Date(timestamp).toISOString().slice(11, 23)} ${text}${times}`;
  });
  const senders = new Set(requests.map(({ clientId }) => clientId));
  const shown = waiting.filter(({ clientId }) => !isBookkeeping(clientId) || senders.has(clientId));
  const held = shown.map(({ api, ageMs, place }) => {
    return `${api}, for ${Math.round(ageMs)} ms: ${shortened(waitReasonText(place))}`;
  });
  const lines = [
    sent.length === 0 ? 'Clients have sent nothing.' : 'Recent client requests, oldest first:',
    ...bounded(sent, -LINES_MAX),
    held.length === 0 ? 'No pending requests.' : 'Pending requests, oldest first:',
    ...bounded(held, LINES_MAX),
  ];
  return withoutCommands(`${lines.join('\n')}${causesText(hints)}`);
}

/**
 * Returns the first `count` lines, indented, or the last ones if `count` is negative. If lines are omitted, an
 * additional line says how many.
 */
function bounded(lines: readonly string[], count: number): string[] {
  const kept = count < 0 ? lines.slice(count) : lines.slice(0, count);
  const more = lines.length - kept.length;
  const all = kept.map((line) => `  ${line}`);
  if (more > 0) all.splice(count < 0 ? 0 : all.length, 0, `  … and ${more} more`);
  return all;
}

function sentText({ api, version, clientId, ...request }: ReportedRequest): string {
  const { topics, groups, transactionalId, recordCount, isCommit, errors = [] } = request;
  const about = [
    ...(isCommit === undefined ? [] : [isCommit ? 'commit' : 'abort']),
    ...topics.map(({ topic, partitions }) => {
      return partitions.length === 0 ? topic : `${topic}(${partitions.join(',')})`;
    }),
    ...groups.map((group) => `group ${group}`),
    ...(transactionalId === null ? [] : [`transactional id ${transactionalId}`]),
    ...(recordCount === undefined ? [] : [countText(recordCount, 'record')]),
  ];
  const what = about.length === 0 ? '' : `: ${about.join(', ')}`;
  const answered = errors.length === 0 ? '' : `, returned ${errors.join(' and ')}`;
  return shortened(
    `${api} v${version} from ${clientId ?? 'a client without id'}${answered}${what}`,
  );
}

function waitReasonText(place: PendingRequest['place']): string {
  const details = Object.entries(place).flatMap(([name, value]: [string, unknown]) => {
    if (OMITTED_FIELDS.has(name) || value === null) return [];
    return [Array.isArray(value) ? value.map(partitionText).join(' ') : `${name} ${value}`];
  });
  return [place.kind, ...details].join(', ');
}

function partitionText({ topic, partition, ...offsets }: Record<string, unknown>): string {
  const at = Object.values(offsets).map((offset) => `@${offset}`);
  return `${topic}-${partition}${at.join('')}`;
}

function shortened(text: string): string {
  return excerpt(text, LINE_COLUMNS_MAX);
}
