/**
 * Implements `odradek.fetch.early.response` (not in Apache Kafka): a group member's empty Fetch is answered before its
 * `max_wait_ms`, which is only an upper bound. Some consumers cannot close or rejoin while a Fetch is pending.
 *
 * Readers outside a group keep the whole wait, because some take an empty response for their timeout. Some libraries'
 * members take it for the end of the data, so `auto` serves only those that `known-clients.ts` marks. The wait grows
 * with the connection's idle time, so an idle application soon fetches as rarely as it has asked to.
 *
 * A member repeats its Fetch after an early response. The repeats stand for one pending Fetch and end at its deadline.
 * Fault injection, the request log and diagnostics treat them as one.
 */
import { javaAddress } from '../../../base/text/java-address.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import {
  type ClientLibrary,
  findFetchingLibrary,
  hasTrait,
} from '../../../protocol/libraries/known-clients.ts';
import { isOwnSoftware } from '../../../protocol/node-software.ts';
import type { ReplySlot } from '../../connections/connection.ts';
import type { Connections } from '../../connections/connections.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { joinedAs } from '../../core/group/assignees.ts';
import type { NodeView } from '../../node/node-view.ts';
import {
  type FetchPlan,
  requestedItems,
  requestedPartitions,
} from '../../replication/fetch-plan.ts';
import type { Partition } from '../../replication/partition.ts';
import type { ParkedFetch } from '../../replication/produce-fetch-purgatory.ts';
import { ClientHandshakes, type SavedHandshakes } from './client-handshakes.ts';
import type { ConnectedMember } from './former-members.ts';
import type { GroupHost } from './group-host.ts';
import { WaitingReaders } from './waiting-readers.ts';

const WAIT_MS_MIN = 50;
/** Replaces `WAIT_MS_MIN` for a library that logs empty responses. It is phased in, so a short test still closes at once. */
const LOGGED_WAIT_MS_MIN = 200;
/** A connection waits for this part of the time for which it has been idle. */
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

/** What a broker instance knows about its consumers, and its replacement cannot learn from their open connections. */
export type KnownConsumers = {
  readonly handshakes: SavedHandshakes;
  readonly members: readonly ConnectedMember[];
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
  /** When the connection began to fetch its current partitions. */
  readonly startedAtMs: number;
  /** When the connection last received records or fetched for a former member, or else `startedAtMs`. */
  activeAtMs: number;
  /** Null unless the reader is a member that gets early responses. */
  member: Member | null;
  /** When `member` was looked up. A busy reader reuses it for `WAIT_MS_MIN`. */
  attributedAtMs: number;
};

type Member = {
  readonly library: ClientLibrary | null;
  /** Whether it may have been removed from its group (`FormerMembers`). A test then waits for its next heartbeat. */
  readonly isFormer: boolean;
  /** For each fetched partition, the number of members with the reader's client id and host that are assigned it. */
  readonly assigneeCounts: ReadonlyMap<Partition, number>;
};

export class EarlyFetches {
  private readonly broker: EarlyFetchPorts;
  private readonly servesAnyLibrary: boolean;
  private readonly readers: Map<number, Reader> = new Map();
  private readonly handshakes: ClientHandshakes = new ClientHandshakes();
  private readonly waiting: WaitingReaders = new WaitingReaders();

  constructor(broker: EarlyFetchPorts, servesAnyLibrary: boolean) {
    this.broker = broker;
    this.servesAnyLibrary = servesAnyLibrary;
  }

  onApiVersions({ requester, apiVersion }: RequestContext): void {
    this.handshakes.note(requester, apiVersion);
  }

  /** Keeps the early responses of the connected members whose sessions end by `atMs`. Call it before they are removed. */
  retainMembers(atMs: number): void {
    const { groups } = this.broker;
    groups.formerMembers.add(groups.connectedMembers().filter((it) => it.sessionEndMs <= atMs));
  }

  /** Returns what the replacement of this broker instance inherits. The instance must have begun to stop. */
  knownConsumers(): KnownConsumers {
    return { handshakes: this.handshakes.save(), members: this.broker.groups.formerMembers.all() };
  }

  /** Takes the consumers of the broker instance that this one replaces. Call it after the handover of the connections. */
  inherit({ handshakes, members }: KnownConsumers): void {
    const { connections, groups } = this.broker;
    const isOpen = (connectionId: number): boolean => connections.find(connectionId) !== undefined;
    this.handshakes.load(handshakes, isOpen);
    groups.formerMembers.add(members.filter(({ connectionIds }) => connectionIds.every(isOpen)));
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
    const { connectionId } = requester;
    const { nowMs } = this.broker;
    const asked = { fromMs: nowMs, untilMs: nowMs + request.maxWaitMs };
    const reader = this.readers.get(connectionId);
    if (reader === undefined || hasNewPartitions) {
      this.waiting.forget(connectionId);
      this.readers.set(connectionId, {
        ticket,
        request,
        asked,
        answered: null,
        activeAtMs: nowMs,
        startedAtMs: nowMs,
        member: null,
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
    if (reader === undefined) return fetch.deadlineMs;
    this.waiting.onWait(fetch.plan);
    if (fetch.plan.minBytes > 1) return fetch.deadlineMs;
    if (this.broker.nowMs - reader.attributedAtMs >= WAIT_MS_MIN) {
      reader.member = this.findMember(reader.request, fetch.plan);
      reader.attributedAtMs = this.broker.nowMs;
    }
    if (reader.member === null) return reader.asked.untilMs;
    const { arrivedAtMs } = fetch;
    const leastMs = hasTrait(reader.member.library, 'logsEmptyResponses')
      ? Math.min(LOGGED_WAIT_MS_MIN, waitMsAfter(arrivedAtMs - reader.startedAtMs))
      : 0;
    if (reader.member.isFormer) reader.activeAtMs = arrivedAtMs;
    const waitMs = Math.max(leastMs, waitMsAfter(arrivedAtMs - reader.activeAtMs));
    return Math.min(arrivedAtMs + waitMs, reader.asked.untilMs);
  }

  /**
   * Returns whether more connections of the client wait for a partition than it has members for it. One of them is
   * then a reader outside the groups, and the broker cannot tell which.
   */
  isAmbiguous(fetch: ParkedFetch): boolean {
    const reader = this.findReader(fetch);
    if (reader === undefined) return true;
    const { connectionId } = fetch.plan.requester;
    const isOutnumbered = (member: Member | null): boolean =>
      member === null || this.waiting.exceeds(connectionId, member.assigneeCounts);
    // Members may have left or joined since the Fetch arrived, so either count explains the connections.
    return (
      isOutnumbered(reader.member) && isOutnumbered(this.findMember(reader.request, fetch.plan))
    );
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

  onResponse(fetch: ParkedFetch, hasRecords: boolean): void {
    const reader = this.findReader(fetch);
    if (reader === undefined) return;
    this.waiting.onResponse(fetch.plan.requester.connectionId);
    if (hasRecords) reader.activeAtMs = this.broker.nowMs;
  }

  onConnectionClosed(connectionId: number): void {
    this.readers.delete(connectionId);
    this.handshakes.forget(connectionId);
    this.waiting.forget(connectionId);
  }

  private findReader({ plan, ticket }: ParkedFetch): Reader | undefined {
    const reader = this.readers.get(plan.requester.connectionId);
    return reader?.ticket === ticket ? reader : undefined;
  }

  private findMember(request: FetchRequest, plan: FetchPlan): Member | null {
    const { requester, apiVersion } = plan;
    // Odradek's own client never waits for a pending Fetch, and Streams and Connect pace their idle polls themselves.
    if (isOwnSoftware(requester)) return null;
    const { clientId, remoteAddress, clientSoftwareName: softwareName } = requester;
    const partitions = requestedPartitions(plan);
    const sender = { clientId, clientHost: javaAddress(remoteAddress) };
    const { formerMembers } = this.broker.groups;
    formerMembers.expire(this.broker.nowMs);
    const assignees = this.broker.groups.assignees.find(sender, partitions);
    if (partitions.length === 0 || !assignees.every((it) => it !== undefined)) return null;
    const library = findFetchingLibrary(
      { softwareName, apiVersion, request, ...this.handshakes.of(requester) },
      (candidate) => joinedAs(candidate, assignees),
    );
    if (!this.servesAnyLibrary && !hasTrait(library, 'gainsFromEarlyResponses')) return null;
    const assigneeCounts = new Map(partitions.map((it, i) => [it, assignees[i]!.members.size]));
    const isFormer =
      !formerMembers.isEmpty && [...assignees[0]!.members].some((it) => formerMembers.has(it));
    return { library, isFormer, assigneeCounts };
  }
}

function waitMsAfter(idleMs: number): number {
  return Math.max(WAIT_MS_MIN, Math.ceil(idleMs * WAIT_PER_IDLE_TIME));
}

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
