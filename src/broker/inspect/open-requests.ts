/**
 * Lists every client request whose response has not been sent, and where it waits. The list is built on demand, so it
 * adds no cost to request handling.
 */
import { apiName } from '../../protocol/api-keys.ts';
import type { ReplySlot } from '../connections/connection.ts';
import type { AskedWait } from '../coordinators/groups/early-fetches.ts';
import { NO_TICKET } from '../node/response-queue.ts';
import type { TicketPlace } from '../node/ticket-place.ts';
import type { Parts } from '../parts.ts';
import { fetchPlace } from '../replication/produce-fetch-purgatory.ts';

export type OpenRequest = {
  readonly ticket: number;
  readonly api: string;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly connectionId: number;
  readonly clientId: string;
  readonly takenAtMs: number;
  readonly place: TicketPlace;
};

const UNKNOWN_PLACE: TicketPlace = { kind: 'unknown' };

/** Returns the requests in flight, oldest first. A Fetch and its repeats after early responses are one request. */
export function openRequests(broker: Parts, nowMs: number = broker.nowMs): OpenRequest[] {
  const { earlyFetches } = broker;
  const places = placesOf(broker);
  const requests: OpenRequest[] = [];
  for (const { slots, requester } of broker.connections.values()) {
    for (let i = 0; i < slots.size; i++) {
      const slot = slots.at(i)!;
      const place: TicketPlace =
        slot.chunks === null
          ? (places.get(slot.ticket) ?? UNKNOWN_PLACE)
          : { kind: 'replyQueue', behindTicket: slots.peek()!.ticket };
      requests.push(withAskedWait(openRequest(slot, place), earlyFetches?.findAskedWait(slot)));
    }
    const unrepeated = earlyFetches?.findUnrepeated(requester.connectionId, nowMs);
    if (unrepeated === undefined || slots.size > 0) continue;
    const { slot, plan } = unrepeated;
    const wait = earlyFetches!.findAskedWait(slot)!;
    requests.push(withAskedWait(openRequest(slot, fetchPlace(plan, wait.untilMs)), wait));
  }
  return requests.sort((a, b) => a.takenAtMs - b.takenAtMs || a.ticket - b.ticket);
}

function openRequest(slot: ReplySlot, place: TicketPlace): OpenRequest {
  const { ticket, apiKey, apiVersion, correlationId, connectionId, clientId, takenAtMs } = slot;
  const api = apiName(slot.inner?.apiKey ?? apiKey) ?? `API ${apiKey}`;
  return { ticket, api, apiVersion, correlationId, connectionId, clientId, takenAtMs, place };
}

function withAskedWait(request: OpenRequest, wait: AskedWait | undefined): OpenRequest {
  const { place } = request;
  if (wait === undefined || place.kind !== 'parkedFetch') return request;
  const deadlineMs = place.deadlineMs === null ? null : Math.min(place.deadlineMs, wait.untilMs);
  return { ...request, takenAtMs: wait.fromMs, place: { ...place, deadlineMs } };
}

function placesOf(broker: Parts): Map<number, TicketPlace> {
  const { waiting, deletions, coordinators, controller, channel, quorum, tickets } = broker;
  const { shareStateClient, searches } = broker;
  const places = new Map<number, TicketPlace>();
  // An internal request is reported under the client request that caused it.
  const note = (ticket: number, place: TicketPlace): void => {
    const client = tickets.clientOf(ticket);
    if (client !== NO_TICKET) places.set(client, place);
  };
  // If several components report the same request, the last report wins. `channel` comes after `controller`, so a
  // request in the local controller is reported as waiting in the channel.
  const holders = [
    waiting,
    deletions,
    searches,
    ...coordinators,
    shareStateClient,
    controller,
    channel,
    quorum,
  ];
  for (const holder of holders) holder.notePlaces(note);
  return places;
}
