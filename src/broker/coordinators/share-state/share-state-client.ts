/**
 * Reads and writes share group state at its coordinator, which is a local shard or another broker
 * (DefaultStatePersister). Retriable errors are retried for as long as a coordinator failover takes, because
 * acknowledgements that are not persisted are lost.
 */

import { type Backoff, backoffMs } from '../../../base/backoff.ts';
import { DeadlineHeap, newDeadline } from '../../../base/collections/deadline-heap.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { deleteShareGroupState } from '../../../protocol/generated/delete-share-group-state.ts';
import { initializeShareGroupState } from '../../../protocol/generated/initialize-share-group-state.ts';
import { readShareGroupState } from '../../../protocol/generated/read-share-group-state.ts';
import { readShareGroupStateSummary } from '../../../protocol/generated/read-share-group-state-summary.ts';
import { writeShareGroupState } from '../../../protocol/generated/write-share-group-state.ts';
import {
  decodeReachedEpoch,
  type Extensible,
  encodeReachedEpoch,
} from '../../core/share-state/reached-epoch.ts';
import type {
  ShareStateRequest,
  ShareStateResult,
} from '../../core/share-state/share-state-coordinator.ts';
import { shareKey } from '../../core/share-state/share-state-hard.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { PeerApi } from '../../peers/peer-connection.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { ShareStateHost } from './share-state-host.ts';
import { unavailable } from './share-state-shard.ts';

type WithoutTicket<Request> = Request extends ShareStateRequest
  ? Omit<Request, 'ticket' | 'isKnown'>
  : never;
/** A request about one share partition. */
export type ShareStateCall = WithoutTicket<ShareStateRequest>;

export type PendingShareStateCall = {
  readonly ticket: number;
  readonly call: ShareStateCall;
  readonly attempts: number;
  /** Retries continue until this time, and for at least `ATTEMPTS_MIN` attempts. */
  readonly retryEndMs: number;
};

export type ShareStateTag = { readonly kind: 'shareState'; readonly asked: PendingShareStateCall };

export type ShareStateClientFollowUp =
  /** Continues after the internal topic was created, or the wait for it timed out. */
  | { readonly kind: 'shareStateTopic'; readonly asked: PendingShareStateCall }
  /** Handles the response of a local shard. */
  | { readonly kind: 'shareStateAnswered'; readonly asked: PendingShareStateCall };

const APIS: { readonly [Kind in ShareStateCall['kind']]: PeerApi } = {
  initialize: initializeShareGroupState,
  read: readShareGroupState,
  write: writeShareGroupState,
  delete: deleteShareGroupState,
  summarize: readShareGroupStateSummary,
};
/** How long a state read or write is retried. It matches the five attempts of Apache Kafka's PersisterStateManager. */
const RETRY_TIMEOUT_MS = 30_000;
/** The minimum number of attempts, even if an unresponsive coordinator has used up the retry timeout. */
const ATTEMPTS_MIN = 6;
const RETRY_BACKOFF: Backoff = { initialMs: 100, maxMs: 1000 };

export class ShareStateClient {
  private readonly node: NodeView;
  private readonly host: ShareStateHost;
  private readonly peers: PeerSender<ShareStateTag>;
  private readonly tickets: TicketOpener<ShareStateClientFollowUp>;
  private readonly responses: ResponseQueue;
  private readonly retries: DeadlineHeap<PendingShareStateCall>;
  /** The tickets of the calls that another broker has not responded to. */
  private readonly sent: Set<number> = new Set();

  constructor(
    node: NodeView,
    host: ShareStateHost,
    peers: PeerSender<ShareStateTag>,
    tickets: TicketOpener<ShareStateClientFollowUp>,
    responses: ResponseQueue,
  ) {
    this.node = node;
    this.host = host;
    this.peers = peers;
    this.tickets = tickets;
    this.responses = responses;
    this.retries = new DeadlineHeap();
  }

  /**
   * Sends a request. The ticket gets one `ShareStateResult`, with COORDINATOR_NOT_AVAILABLE if no coordinator was
   * reachable.
   */
  submit(ticket: number, call: ShareStateCall): void {
    const retryEndMs = this.node.nowMs + this.retryMsFor(call);
    this.send({ ticket, call, attempts: 0, retryEndMs });
  }

  /**
   * Returns for how long a call is retried, even after `ATTEMPTS_MIN` attempts. The time is 0 except for state reads
   * and writes, which epochs fence if they arrive late. A late initialize or delete could undo newer state.
   */
  private retryMsFor({ kind }: ShareStateCall): number {
    return kind === 'read' || kind === 'write' ? RETRY_TIMEOUT_MS : 0;
  }

  onTopic(asked: PendingShareStateCall): void {
    if (this.host.topic.partitionCount > 0) this.send(asked);
    else this.fail(asked);
  }

  onOutcome({ asked }: ShareStateTag, outcome: PeerOutcome<unknown>): void {
    this.sent.delete(asked.ticket);
    if (outcome.kind === 'failed') {
      this.retry(asked);
      return;
    }
    const response = outcome.response as Extensible & {
      results: { partitions: ShareStateResult[] }[];
    };
    const result = response.results[0]?.partitions[0];
    if (result === undefined) this.fail(asked);
    else this.onResponse(asked, { ...result, ...decodeReachedEpoch(response) });
  }

  onResponse(asked: PendingShareStateCall, result: ShareStateResult): void {
    switch (result.errorCode) {
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
        this.retry(asked);
        return;
      default:
        this.responses.put(asked.ticket, result);
    }
  }

  nextDeadlineMs(): number {
    return this.retries.nextDeadlineMs();
  }

  onDeadlines(nowMs: number): void {
    for (let due = this.retries.takeDue(nowMs); due !== undefined; ) {
      this.send(due.event);
      due = this.retries.takeDue(nowMs);
    }
  }

  notePlaces(note: NotePlace): void {
    for (const ticket of this.sent) note(ticket, { kind: 'shareState' });
    this.retries.forEach(({ ticket }) => {
      note(ticket, { kind: 'shareState' });
    });
  }

  private send(asked: PendingShareStateCall): void {
    const { node, host } = this;
    const { call } = asked;
    const { groupId, topicId, partition } = call;
    if (host.topic.partitionCount === 0) {
      host.topic.await(this.tickets.open(asked.ticket, { kind: 'shareStateTopic', asked }));
      return;
    }
    const brokerId = host.topic.leaderFor(shareKey(call));
    if (brokerId === node.nodeId) {
      const ticket = this.tickets.open(asked.ticket, { kind: 'shareStateAnswered', asked });
      const partitionCount = node.image.topicsById.get(topicId)?.partitions.length ?? 0;
      host.submit({ ticket, isKnown: partition < partitionCount, ...call });
      return;
    }
    const address = findPeer(node, brokerId);
    if (address === undefined) {
      this.retry(asked);
      return;
    }
    const request = {
      groupId,
      topics: [{ topicId, partitions: [{ leaderEpoch: -1, ...call }] }],
      ...(call.kind === 'write' && encodeReachedEpoch(call)),
    };
    const api = APIS[call.kind];
    const timeoutMs = node.config.int('request.timeout.ms');
    const tag = { kind: 'shareState', asked } as const;
    const lane = 'share-state';
    this.sent.add(asked.ticket);
    this.peers.send({ address, role: 'broker', lane, api, request, timeoutMs, tag }, node.nowMs);
  }

  private retry(asked: PendingShareStateCall): void {
    const attempts = asked.attempts + 1;
    const { nowMs, isStopping } = this.node;
    if ((attempts >= ATTEMPTS_MIN && nowMs >= asked.retryEndMs) || isStopping) {
      this.fail(asked);
      return;
    }
    const atMs = nowMs + backoffMs(RETRY_BACKOFF, attempts);
    this.retries.schedule(newDeadline({ ...asked, attempts }), atMs);
  }

  private fail({ ticket, call }: PendingShareStateCall): void {
    const { kind, partition } = call;
    this.responses.put(ticket, unavailable(kind, partition, ErrorCode.COORDINATOR_NOT_AVAILABLE));
  }
}
