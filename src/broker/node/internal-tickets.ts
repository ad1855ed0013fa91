/**
 * The table of a node's internal requests, such as a handler's call to a coordinator, a coordinator's request for a
 * producer id, or the broker's registration. The callee knows only the ticket to respond to. The next step, called the
 * follow-up, is data rather than a callback, so that all pending work can be inspected.
 */
import { NO_TICKET, type ResponseQueue } from './response-queue.ts';

/** One ticket, or a group of tickets opened together whose responses are collected in ticket order. */
type OpenTicketGroup<FollowUp> = {
  /** The first ticket of the group. The others count down from it. */
  readonly firstTicket: number;
  readonly asker: number;
  readonly followUp: FollowUp;
  /** The responses collected for a group of tickets. Null for a single ticket. */
  readonly parts: (object | null)[] | null;
  remaining: number;
};

/**
 * Opens tickets, which identify this node's internal requests. `followUp` describes the step to run when the response
 * arrives. `asker` is the ticket on whose behalf the request is made: a client's, an internal one, or NO_TICKET.
 */
export interface TicketOpener<FollowUp> {
  open(asker: number, followUp: FollowUp): number;
  /**
   * Opens `count` tickets for parallel internal requests. The step that `followUp` describes runs once, when all of
   * them have a response, or without waiting if `count` is 0.
   */
  openAll(count: number, asker: number, followUp: FollowUp): readonly number[];
}

export type DueFollowUp<FollowUp> = {
  readonly followUp: FollowUp;
  /** The response, or null if there is none. For a group of tickets, the array of their responses in order. */
  readonly response: object | null;
};

export class InternalTickets<FollowUp> implements TicketOpener<FollowUp> {
  private readonly responses: ResponseQueue;
  private readonly byTicket: Map<number, OpenTicketGroup<FollowUp>>;
  private lastTicket: number;

  constructor(responses: ResponseQueue) {
    this.responses = responses;
    this.byTicket = new Map();
    this.lastTicket = NO_TICKET;
  }

  open(asker: number, followUp: FollowUp): number {
    this.lastTicket--;
    const firstTicket = this.lastTicket;
    const opened = { firstTicket, asker, followUp, parts: null, remaining: 1 };
    this.byTicket.set(firstTicket, opened);
    return firstTicket;
  }

  openAll(count: number, asker: number, followUp: FollowUp): readonly number[] {
    if (count === 0) {
      this.responses.put(this.open(asker, followUp), []);
      return [];
    }
    const firstTicket = this.lastTicket - 1;
    const parts: (object | null)[] = new Array(count).fill(null);
    const opened: OpenTicketGroup<FollowUp> = {
      firstTicket,
      asker,
      followUp,
      parts,
      remaining: count,
    };
    const tickets = parts.map((_, i) => firstTicket - i);
    for (const ticket of tickets) this.byTicket.set(ticket, opened);
    this.lastTicket -= count;
    return tickets;
  }

  /**
   * Records the response to an internal request, and returns the step to run next (its follow-up) with the response.
   * Returns undefined if the ticket is already closed, or if other tickets of the same `openAll` call are still
   * pending.
   */
  close(ticket: number, response: object | null): DueFollowUp<FollowUp> | undefined {
    const opened = this.byTicket.get(ticket);
    if (opened === undefined) return undefined;
    this.byTicket.delete(ticket);
    const { followUp, parts, firstTicket } = opened;
    if (parts === null) return { followUp, response };
    parts[firstTicket - ticket] = response;
    opened.remaining--;
    return opened.remaining === 0 ? { followUp, response: parts } : undefined;
  }

  /**
   * Returns the ticket of the client request that caused an internal request, directly or through other internal
   * requests. Returns NO_TICKET if no client caused it.
   */
  clientOf(ticket: number): number {
    let at = ticket;
    while (at < NO_TICKET) at = this.byTicket.get(at)?.asker ?? NO_TICKET;
    return at;
  }
}

/** Selects one `kind` from a union of follow-ups, the steps that run when an internal request has returned. */
export type FollowUpOf<FollowUp, Kind extends string> = Extract<FollowUp, { readonly kind: Kind }>;

/**
 * A table of the functions that continue after an internal request has returned, one per `kind` of follow-up. Each
 * function receives the saved state (`followUp`) and the response.
 */
export type FollowUps<Ports, FollowUp extends { readonly kind: string }> = {
  readonly [Kind in FollowUp['kind']]: (
    broker: Ports,
    followUp: FollowUpOf<FollowUp, Kind>,
    response: never,
  ) => void;
};
