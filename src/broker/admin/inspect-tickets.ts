/**
 * `/inspect/tickets`: lists the requests that have no response yet. A ticket is the broker's id for such a request.
 * Each entry shows the request's age and its `place`, the component in which it is waiting, such as the fetch
 * purgatory.
 */

import { type OpenRequest, openRequests } from '../../broker/inspect/open-requests.ts';
import type { TicketPlace } from '../../broker/node/ticket-place.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Request } from '../../http/fastify.ts';
import {
  BadRequestError,
  integerParam,
  NotFoundError,
  pageOf,
  paginate,
  stringParam,
} from '../../http/query.ts';

const PLACES: { readonly [place in TicketPlace['kind']]: true } = {
  replyQueue: true,
  parkedFetch: true,
  parkedProduce: true,
  parkedDeleteRecords: true,
  groupShard: true,
  parkedShareFetch: true,
  shareState: true,
  shareStateShard: true,
  transactionShard: true,
  internalTopic: true,
  transactionVerification: true,
  transactionMarkers: true,
  schemas: true,
  remoteTier: true,
  segmentCheck: true,
  producerIds: true,
  forwarder: true,
  controller: true,
  quorum: true,
  unknown: true,
};

/** Lists pending requests, oldest first. `?place=parkedFetch` and `?connection=7` filter them. */
export function inspectTickets(broker: Parts, request: Request, nowMs: number): object {
  const { query } = request;
  const place = stringParam('place', query['place']);
  if (place !== undefined && !Object.hasOwn(PLACES, place)) {
    throw new BadRequestError(
      `invalid place "${place}": expected one of ${Object.keys(PLACES).join(', ')}`,
    );
  }
  const connection = query['connection'];
  const connectionId = connection === undefined ? null : integerParam('connection', connection);
  const chosen = openRequests(broker, nowMs).filter((one) => {
    if (place !== undefined && one.place.kind !== place) return false;
    return connectionId === null || one.connectionId === connectionId;
  });
  const { items, ...rest } = paginate(chosen, pageOf(request));
  return { ...rest, tickets: items.map((one) => describe(broker, one, nowMs)) };
}

export function inspectTicket(broker: Parts, { params }: Request, nowMs: number): object {
  const ticket = integerParam('the ticket', params['ticket']);
  const found = openRequests(broker, nowMs).find((one) => one.ticket === ticket);
  if (found === undefined) throw new NotFoundError(`no request with ticket ${ticket} is open`);
  return describe(broker, found, nowMs);
}

function describe(
  broker: Parts,
  { takenAtMs, place, ...request }: OpenRequest,
  nowMs: number,
): object {
  const requester = broker.connections.find(request.connectionId)?.requester;
  const client =
    requester === undefined ? null : `${requester.remoteAddress}:${requester.remotePort}`;
  const ageMs = milliseconds(nowMs - takenAtMs);
  if (!('deadlineMs' in place)) return { ...request, client, ageMs, place };
  // The deadline is on the broker's monotonic clock, so the response shows the remaining time instead.
  const { deadlineMs, ...other } = place;
  const dueInMs = deadlineMs === null ? null : milliseconds(deadlineMs - nowMs);
  return { ...request, client, ageMs, place: { ...other, dueInMs } };
}

function milliseconds(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
