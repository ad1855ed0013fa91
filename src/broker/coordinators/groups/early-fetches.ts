/**
 * Implements `odradek.fetch.early.response` (not in Apache Kafka): a group member's empty Fetch is answered before its
 * `max_wait_ms`, which is only an upper bound. Most consumers cannot close or rejoin while a Fetch is pending.
 *
 * Other readers keep the whole wait, because some take an empty response for their timeout. The wait grows with the
 * member's idle time, so an idle application soon fetches as rarely as it has asked to.
 *
 * A member repeats its Fetch after an early response. The repeats stand for one pending Fetch and end at its deadline.
 * Fault injection, the request log and diagnostics treat them as one.
 */
import { javaAddress } from '../../../base/text/java-address.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import { isOwnSoftware } from '../../../protocol/node-software.ts';
import type { ReplySlot } from '../../connections/connection.ts';
import type { Connections } from '../../connections/connections.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { Assignee } from '../../core/group/assignees.ts';
import type { NodeView } from '../../node/node-view.ts';
import {
  type FetchPlan,
  requestedItems,
  requestedPartitions,
} from '../../replication/fetch-plan.ts';
import type { Partition } from '../../replication/partition.ts';
import type { ParkedFetch } from '../../replication/produce-fetch-purgatory.ts';
import type { GroupHost } from './group-host.ts';

const WAIT_MS_MIN = 50;
/** A member waits for this part of the time for which it has been idle. */
const WAIT_PER_IDLE_TIME = 0.1;

/** The part of fault injection that decides on early responses. */
export interface FetchWaitPort {
  /** Returns whether a pending Fetch must get no early response, because a test's faults count or time fetches. */
  needsWholeWait(ticket: number): boolean;
}

type EarlyFetchPorts = NodeView & {
  readonly groups: GroupHost;
  readonly connections: Connections;
};

/** A Fetch that has received an early response. */
type AnsweredFetch = { readonly slot: ReplySlot; readonly plan: FetchPlan };

/** When the latest Fetch that was not a repeat arrived, and its deadline. */
export type AskedWait = { readonly fromMs: number; readonly untilMs: number };

/** A consumer's connection, and its latest Fetch. */
type Reader = {
  ticket: number;
  request: FetchRequest;
  asked: AskedWait;
  /** Null unless the latest Fetch has received an early response. */
  answered: AnsweredFetch | null;
  /** When the connection last received records, or changed its partitions. */
  activeAtMs: number;
  /** The members that may be the reader, by partition. Empty unless each fetched partition has one. */
  assignees: ReadonlyMap<Partition, readonly Assignee[]>;
  members: ReadonlySet<Assignee>;
  /** When `assignees` was looked up. A busy reader reuses them for `WAIT_MS_MIN`. */
  attributedAtMs: number;
};

export class EarlyFetches {
  private readonly broker: EarlyFetchPorts;
  private readonly readers: Map<number, Reader> = new Map();
  /** When each member last received records. kafka-go uses a connection for each partition. */
  private readonly activeAtMsByMember: WeakMap<Assignee, number> = new WeakMap();

  constructor(broker: EarlyFetchPorts) {
    this.broker = broker;
  }

  /** Returns whether a Fetch would not have been sent yet without the early response to the connection's last one. */
  isRepeat(connectionId: number, request: FetchRequest): boolean {
    const reader = this.readers.get(connectionId);
    if (reader?.answered == null || this.broker.nowMs >= reader.asked.untilMs) return false;
    if (request.maxWaitMs <= 0 || request.minBytes > 1) return false;
    if (request.sessionEpoch > 0)
      return request.topics.length === 0 && request.forgottenTopicsData.length === 0;
    return positionsOf(request) === positionsOf(reader.request);
  }

  /** Notes a consumer's Fetch before it is served. */
  onFetch(context: RequestContext, request: FetchRequest, hasNewPartitions: boolean): void {
    const { requester, ticket } = context;
    // Odradek's own client never waits for a pending Fetch, and Streams and Connect pace their idle polls themselves.
    if (isOwnSoftware(requester)) return;
    const { connectionId } = requester;
    const { nowMs } = this.broker;
    const asked = { fromMs: nowMs, untilMs: nowMs + request.maxWaitMs };
    const reader = this.readers.get(connectionId);
    if (reader === undefined || hasNewPartitions) {
      this.readers.set(connectionId, {
        ticket,
        request,
        asked,
        answered: null,
        activeAtMs: nowMs,
        assignees: NO_ASSIGNEES,
        members: NO_MEMBERS,
        attributedAtMs: -Infinity,
      });
      return;
    }
    if (!this.isRepeat(connectionId, request)) reader.asked = asked;
    reader.ticket = ticket;
    reader.request = request;
    reader.answered = null;
  }

  /**
   * Returns when a Fetch that has found no records may be answered. Membership is decided now, because a
   * closing consumer leaves its group before it waits for its Fetch.
   */
  earliestResponseMs(fetch: ParkedFetch): number {
    const reader = this.findReader(fetch);
    if (reader === undefined || fetch.plan.minBytes > 1) return fetch.deadlineMs;
    if (this.broker.nowMs - reader.attributedAtMs >= WAIT_MS_MIN)
      this.attribute(reader, fetch.plan);
    if (reader.members.size === 0) return reader.asked.untilMs;
    let { activeAtMs } = reader;
    for (const member of reader.members)
      activeAtMs = Math.max(activeAtMs, this.activeAtMsByMember.get(member) ?? -Infinity);
    const idleMs = fetch.arrivedAtMs - activeAtMs;
    const waitMs = Math.max(WAIT_MS_MIN, Math.ceil(idleMs * WAIT_PER_IDLE_TIME));
    return Math.min(fetch.arrivedAtMs + waitMs, reader.asked.untilMs);
  }

  /**
   * Returns whether more connections of the client wait for a partition than it has members for it. One of them is
   * then a reader outside the groups, and the broker cannot tell which.
   */
  isAmbiguous(fetch: ParkedFetch): boolean {
    const reader = this.findReader(fetch);
    if (reader === undefined) return true;
    const { connections } = this.broker;
    const isOther = (ticket: number): boolean =>
      ticket !== fetch.ticket &&
      connections.findSlot(ticket)?.clientId === fetch.plan.requester.clientId;
    for (const [{ fetchTickets, idleReaders }, { length: memberCount }] of reader.assignees) {
      let otherCount = 0;
      for (const ticket of fetchTickets) if (isOther(ticket)) otherCount++;
      for (const { session } of idleReaders ?? []) if (isOther(session.ticket)) otherCount++;
      if (otherCount >= memberCount) return true;
    }
    return false;
  }

  /** Returns when the Fetch would end if the connection had received no early response. */
  wholeWaitEndMs(fetch: ParkedFetch): number {
    return Math.min(fetch.deadlineMs, this.findReader(fetch)?.asked.untilMs ?? Infinity);
  }

  /** Returns the wait that a request belongs to, if it is its connection's latest Fetch. */
  findAskedWait({ connectionId, ticket }: ReplySlot): AskedWait | undefined {
    const reader = this.readers.get(connectionId);
    return reader?.ticket === ticket ? reader.asked : undefined;
  }

  /** Returns the connection's Fetch that would still be pending without its early response, unless it has been repeated. */
  findUnrepeated(connectionId: number, nowMs: number): AnsweredFetch | undefined {
    const reader = this.readers.get(connectionId);
    if (reader?.answered == null || nowMs >= reader.asked.untilMs) return undefined;
    return isCaughtUp(reader.answered.plan) ? reader.answered : undefined;
  }

  onEarlyResponse(fetch: ParkedFetch): void {
    const slot = this.broker.connections.findSlot(fetch.ticket);
    if (slot !== undefined) this.findReader(fetch)!.answered = { slot, plan: fetch.plan };
  }

  onRecords(fetch: ParkedFetch): void {
    const reader = this.findReader(fetch);
    if (reader === undefined) return;
    reader.activeAtMs = this.broker.nowMs;
    for (const member of reader.members) this.activeAtMsByMember.set(member, reader.activeAtMs);
  }

  onConnectionClosed(connectionId: number): void {
    this.readers.delete(connectionId);
  }

  private findReader({ plan, ticket }: ParkedFetch): Reader | undefined {
    const reader = this.readers.get(plan.requester.connectionId);
    return reader?.ticket === ticket ? reader : undefined;
  }

  private attribute(reader: Reader, plan: FetchPlan): void {
    const { clientId, remoteAddress } = plan.requester;
    const partitions = requestedPartitions(plan);
    const sender = { clientId, clientHost: javaAddress(remoteAddress) };
    const assignees = this.broker.groups.findAssignees(sender, partitions);
    reader.assignees = assignees.size === partitions.length ? assignees : NO_ASSIGNEES;
    reader.members = new Set([...reader.assignees.values()].flat());
    reader.attributedAtMs = this.broker.nowMs;
  }
}

const NO_ASSIGNEES: Reader['assignees'] = new Map();
const NO_MEMBERS: Reader['members'] = new Set();

function isCaughtUp(plan: FetchPlan): boolean {
  return requestedItems(plan).every(({ partition, fetchOffset }) => {
    const log = partition?.log;
    if (log == null) return false;
    return fetchOffset >= (plan.isReadCommitted ? log.lastStableOffset : log.highWatermark);
  });
}

/** Returns a full Fetch's partitions and offsets as a text. Some clients change their order in every request. */
function positionsOf({ topics }: FetchRequest): string {
  return topics
    .flatMap(({ topic, topicId, partitions }) =>
      partitions.map((it) => `${topic}${topicId}-${it.partition}@${it.fetchOffset}`),
    )
    .sort()
    .join();
}
