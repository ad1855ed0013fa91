/**
 * Fault injection for one broker (its `FaultPort`). It finds the fault that matches a request, plans the change to the
 * response, and applies that change. At most one fault applies to a request: the oldest that matches.
 */
import { mapBuffers } from '../../base/bytes/map-buffers.ts';
import type { ReplySlot } from '../../broker/connections/connection.ts';
import type { QueuedResponse } from '../../broker/node/response-queue.ts';
import type {
  FaultPort,
  ResponseDelivery,
  TakenRequest,
  WaitingRequest,
} from '../../broker/server/fault-port.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { FetchResponse } from '../../protocol/generated/fetch.ts';
import type { PositionTracker, ResponseListener } from '../groups/position-tracker.ts';
import { editResponse, emptyMessage, mergeResponses, splitRequest } from './error-response.ts';
import type { Triggers } from './events/triggers.ts';
import { shapesOf } from './fault-options.ts';
import { type FaultRule, isIncremental, isRead } from './fault-rule.ts';
import type { LoggedRequest, RequestLog } from './request-log.ts';
import { type Fields, isSelected, type ResourceIds, resourceIdsOf } from './resource-ids.ts';
import {
  type FetchedPartition,
  fetchedPartitions,
  filterRecords,
  type SeenRequest,
  seenRequestOf,
  topicNamesOf,
} from './seen-request.ts';

/** Applies a fault to a response. Returns null if the response contains nothing that the fault selects. */
type Change = (answer: QueuedResponse) => ResponseDelivery | null;

type PendingRequest = { readonly sent: LoggedRequest; readonly listener: ResponseListener | null };

type Kept = {
  readonly leaving: ResponseDelivery;
  readonly rule: FaultRule;
  readonly sinceMs: number;
};

type Plan = {
  /**
   * The fault to apply to the response. Null if the response only ends the client's fetch session, which makes the
   * client send a full fetch that a fault can match.
   */
  readonly rule: FaultRule | null;
  readonly change: Change;
  /** Whether the broker executes the request despite the fault, so that the unmodified response would be correct. */
  readonly isDone: boolean;
};

/**
 * The session fields of a Fetch request without a fetch session (FetchMetadata.INVALID_SESSION_ID and FINAL_EPOCH). A
 * client without a session lists all its partitions in every fetch.
 */
const NO_SESSION = { sessionId: 0, sessionEpoch: -1 } as const;

export class BrokerFaults implements FaultPort {
  private readonly rules: readonly FaultRule[];
  private readonly sent: RequestLog;
  private readonly positions: PositionTracker;
  private readonly planByTicket: Map<number, Plan>;
  /** The request log entries that have no response yet, by ticket (the broker's id for an in-flight request). */
  private readonly pendingByTicket: Map<number, PendingRequest>;
  /** All requests that have no response yet, including those of other brokers. */
  private readonly seenByTicket: Map<number, SeenRequest> = new Map();
  private readonly triggers: Triggers;
  private kept: Kept[];

  /** Creates the fault port. `rules` is not copied, so faults that the caller adds later apply too. */
  constructor(
    rules: readonly FaultRule[],
    sent: RequestLog,
    positions: PositionTracker,
    triggers: Triggers,
  ) {
    this.triggers = triggers;
    this.rules = rules;
    this.sent = sent;
    this.positions = positions;
    this.planByTicket = new Map();
    this.pendingByTicket = new Map();
    this.kept = [];
  }

  holds(waiting: WaitingRequest): boolean {
    return this.triggers.holds(waiting);
  }

  needsWholeWait(ticket: number): boolean {
    if (this.triggers.followsTraffic || this.planByTicket.has(ticket)) return true;
    const seen = this.seenByTicket.get(ticket);
    return (
      seen !== undefined && this.rules.some((it) => !it.isExhausted && it.matchesContext(seen))
    );
  }

  onRequest(taken: TakenRequest): object | null {
    const { context } = taken;
    const seen = seenRequestOf(taken);
    const sent = this.sent.recordRequest(taken, () => this.rules.some((it) => it.names(seen)));
    if (sent !== null) {
      const listener = this.positions.observe(taken);
      this.pendingByTicket.set(context.ticket, { sent, listener });
    }
    this.seenByTicket.set(context.ticket, seen);
    // Without early responses, this Fetch would have been pending since before any fault that matches it now.
    if (taken.isRepeat) return taken.request;
    for (const rule of this.rules) rule.noteIfSpared(seen);
    // Every fault counts the request, whichever of them hits it.
    const due = this.rules.filter(
      (it) => changesResponses(it) && it.matchesRequest(seen) && it.countMatch(),
    );
    let { request } = seen;
    for (const rule of this.rules) {
      if (rule.isExhausted || !rule.matchesContext(seen)) continue;
      if (rule.needsFullFetch(seen)) {
        if (isIncremental(seen)) {
          const plan = { rule: null, change: endSession, isDone: false };
          this.planByTicket.set(context.ticket, plan);
          return null;
        }
        request = { ...request, ...NO_SESSION };
      }
      if (due.includes(rule) && rule.passesProbability()) {
        return this.meet(rule, { ...seen, request }, context.ticket, taken.isForwarded);
      }
    }
    return request;
  }

  /** Plans the change to a response with records, if a fault with `hasRecords` hits it. */
  private meetRecords(
    seen: SeenRequest,
    ticket: number,
    fetched: readonly FetchedPartition[],
  ): void {
    const rule = this.rules
      .filter(
        (it) =>
          changesResponses(it) && it.selectRecords(seen, fetched).length > 0 && it.countMatch(),
      )
      .find((it) => it.passesProbability());
    if (rule !== undefined) this.meet(rule, seen, ticket, false);
  }

  /** Applies a fault to a request. Returns the request for the broker to handle, or null to skip the handler. */
  private meet(
    rule: FaultRule,
    seen: SeenRequest,
    ticket: number,
    isForwarded: boolean,
  ): object | null {
    const { api, apiVersion: version, request } = seen;
    const shapes = shapesOf(api.key);
    const topicNames = topicNamesOf(seen);
    const at = rule.errorLocationAt(api.key, version);
    rule.takenCount++;
    // A rule that only changes the request leaves the response to other faults.
    if (rule.replacedFields !== null && rule.options.delayMs === undefined)
      return { ...request, ...rule.replacedFields };
    const plan = (isDone: boolean, change: Change): void => {
      this.planByTicket.set(ticket, { rule, change, isDone });
    };
    if (at === null) {
      plan(rule.isAfter, rule.recordFilter ? withhold(seen, rule) : endOf(rule));
      return rule.isAfter ? { ...request, ...rule.replacedFields } : null;
    }
    const around = resourceIdsOf(shapes.request, request, {}, version);
    const isTargeted = (subject: ResourceIds): boolean =>
      // A request that is forwarded to another node is not split: the fault hits all of it.
      isForwarded || isSelected(rule.options, { ...around, ...subject }, topicNames);
    const { place, asked } = at;
    const walk = { place, errorCode: rule.errorCode, version, isTargeted };
    const isDone = rule.isAfter || isRead(seen) || asked === null;
    if (isDone && !isForwarded) {
      plan(true, (answer) => {
        if (answer.kind !== 'response') return refused(answer);
        const edited = editResponse(shapes.response, answer.response as Fields, walk);
        return edited && completeDelivery({ ...answer, response: edited });
      });
      return request;
    }
    const { rest, answer: errors } = splitRequest(shapes, request, asked ?? [], walk);
    const isUnanswered = api.key === ApiKey.Produce && request['acks'] === 0;
    plan(isDone, (answer) => {
      if (isUnanswered || answer.kind === 'refused') return refused(answer);
      const response =
        answer.kind === 'response'
          ? mergeResponses(answer.response as Fields, errors, place.path, version)
          : errors;
      return completeDelivery({ ...answer, kind: 'response', response });
    });
    if (isDone) return request;
    // Set `maxWaitMs` to 0, so that the injected error does not wait for records in the fetch's other partitions.
    return rest !== null && api.key === ApiKey.Fetch ? { ...rest, maxWaitMs: 0 } : rest;
  }

  onAnswer({ ticket }: ReplySlot, answer: QueuedResponse, nowMs: number): ResponseDelivery | null {
    const seen = this.seenByTicket.get(ticket);
    if (seen !== undefined) {
      this.seenByTicket.delete(ticket);
      const fetched = fetchedPartitions(seen, answer);
      this.triggers.beforeResponse(seen, fetched, answer);
      if (fetched.length > 0 && !this.planByTicket.has(ticket))
        this.meetRecords(seen, ticket, fetched);
    }
    const plan = this.planByTicket.get(ticket);
    if (plan === undefined) {
      this.noteAnswer(ticket, answer);
      return completeDelivery(answer);
    }
    this.planByTicket.delete(ticket);
    const { rule, isDone } = plan;
    const isOver = isDone && rule?.isRemoved === true;
    const leaving = isOver ? null : plan.change(answer);
    this.noteAnswer(ticket, leaving?.answer ?? answer, (leaving?.arrives ?? 'whole') === 'whole');
    if (rule === null) return leaving;
    if (leaving === null) {
      rule.takenCount--;
      return completeDelivery(answer);
    }
    rule.hitCount++;
    const { delayMs = 0 } = rule.options;
    if (delayMs === 0) return leaving;
    // Copy the records: the broker considers the response sent, and reuses their memory.
    const own = mapBuffers(leaving, (bytes) => Buffer.from(bytes));
    this.kept.push({ leaving: own, rule, sinceMs: nowMs });
    return null;
  }

  private noteAnswer(ticket: number, answer: QueuedResponse, isReceived: boolean = true): void {
    const unanswered = this.pendingByTicket.get(ticket);
    if (unanswered === undefined) return;
    this.pendingByTicket.delete(ticket);
    this.sent.recordResponse(unanswered.sent, answer);
    if (answer.kind === 'response' && isReceived) unanswered.listener?.(answer.response as never);
  }

  takeDue(nowMs: number): readonly ResponseDelivery[] {
    if (this.nextDeadlineMs() > nowMs) return [];
    const due = this.kept.filter((it) => dueAtMs(it) <= nowMs);
    this.kept = this.kept.filter((it) => dueAtMs(it) > nowMs);
    return due.map(({ leaving }) => leaving);
  }

  forget(ticket: number): void {
    const rule = this.planByTicket.get(ticket)?.rule;
    // The fault did not reach the client, so this request does not count towards `times`.
    if (rule != null) rule.takenCount--;
    this.planByTicket.delete(ticket);
    this.pendingByTicket.delete(ticket);
    this.seenByTicket.delete(ticket);
  }

  nextDeadlineMs(): number {
    let deadlineMs = Infinity;
    for (const it of this.kept) deadlineMs = Math.min(deadlineMs, dueAtMs(it));
    return deadlineMs;
  }
}

function dueAtMs({ rule, sinceMs }: Kept): number {
  return sinceMs + Math.min(rule.options.delayMs!, rule.delayMsMax);
}

function changesResponses({ options, isExhausted }: FaultRule): boolean {
  return options.event === undefined && !isExhausted;
}

function withhold(seen: SeenRequest, { options, recordFilter }: FaultRule): Change {
  return (answer) => {
    const response = filterRecords(
      seen,
      answer.response as FetchResponse,
      options.topic!,
      recordFilter!,
    );
    return completeDelivery({ ...answer, response });
  };
}

function completeDelivery(answer: QueuedResponse): ResponseDelivery {
  return { answer, arrives: 'whole' };
}

/**
 * Returns a delivery that closes the connection instead of responding. Apache Kafka does the same when an error has no
 * response to carry it (acks=0).
 */
function refused(answer: QueuedResponse): ResponseDelivery {
  return completeDelivery({ ...answer, kind: 'refused', response: null });
}

/**
 * Returns the function that applies a fault without an error code to a response. That function closes the connection,
 * sends half of the response or withholds it; for a plain delay, it leaves the response unchanged.
 */
function endOf({ options: { connection } }: FaultRule): Change {
  return (answer) => {
    if (connection === undefined) return completeDelivery(answer);
    if (connection === 'silent') return { answer, arrives: 'never' };
    const isAnswered = answer.kind === 'response' || answer.kind === 'frame';
    return connection === 'cut' && isAnswered ? { answer, arrives: 'half' } : refused(answer);
  };
}

/**
 * Returns a FETCH_SESSION_ID_NOT_FOUND response, which makes every client send a full fetch. Faults need a full fetch
 * to match partitions, because an incremental fetch does not list them.
 */
function endSession(answer: QueuedResponse): ResponseDelivery {
  const { response } = shapesOf(ApiKey.Fetch);
  const errorCode = ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
  return completeDelivery({
    ...answer,
    kind: 'response',
    response: { ...emptyMessage(response), errorCode },
  });
}
