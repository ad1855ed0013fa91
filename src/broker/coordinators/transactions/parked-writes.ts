/**
 * The Produce requests that wait until a new leader has checked their open transaction (`transaction-resolver.ts`). The check
 * normally takes one round trip, and Apache Kafka accepts these writes, so the producer should not see an error.
 */
import type { NodeView } from '../../node/node-view.ts';
import type { ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { Suspect, TransactionResolver } from './transaction-resolver.ts';

type ParkedWrite = { readonly suspects: readonly Suspect[]; readonly deadlineMs: number };

/** Counts from `Suspect.sinceMs`, so that a coordinator's outage does not block the connection at every retry. */
const WAIT_MS_MAX = 5000;

export class ParkedWrites {
  private readonly node: NodeView;
  private readonly responses: ResponseQueue;
  private readonly resolver: TransactionResolver;
  private readonly byTicket: Map<number, ParkedWrite> = new Map();

  constructor(node: NodeView, responses: ResponseQueue, resolver: TransactionResolver) {
    this.node = node;
    this.responses = responses;
    this.resolver = resolver;
  }

  /** The ticket gets an empty response when the checks have ended, or have taken too long. */
  park(ticket: number, suspects: readonly Suspect[], timeoutMs: number): void {
    const sinceMs = suspects.reduce((lastMs, it) => Math.max(lastMs, it.sinceMs), -Infinity);
    // The other half of the request's timeout remains for its replication.
    const deadlineMs = Math.min(sinceMs + WAIT_MS_MAX, this.node.nowMs + timeoutMs / 2);
    this.byTicket.set(ticket, { suspects, deadlineMs });
  }

  /** Resumes the requests that need not wait any longer, and returns whether there were any. */
  advance(): boolean {
    const { byTicket, node, resolver } = this;
    const { size } = byTicket;
    if (size === 0) return false;
    for (const [ticket, { suspects, deadlineMs }] of byTicket) {
      const mayWait = node.nowMs < deadlineMs && !node.isStopping;
      if (mayWait && suspects.some((it) => resolver.findUnchecked(it.partition, it.producerId))) {
        // This also schedules the tick that notices the deadline.
        resolver.checkSoon();
      } else {
        byTicket.delete(ticket);
        this.responses.put(ticket, {});
      }
    }
    return byTicket.size < size;
  }

  notePlaces(note: NotePlace): void {
    for (const ticket of this.byTicket.keys())
      note(ticket, { kind: 'transactionVerification', coordinatorId: null });
  }
}
