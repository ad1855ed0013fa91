/**
 * Wraps a broker's fault port, and shows the audit each request, the broker's own response, and what reaches the client
 * after fault injection. It changes nothing.
 */
import type { ReplySlot } from '../../broker/connections/connection.ts';
import type { Requester } from '../../broker/connections/request-context.ts';
import type { AuditFact } from '../../broker/core/why/node-facts.ts';
import type { AuditPort, ProducedAppend } from '../../broker/node/audit-port.ts';
import type { QueuedResponse } from '../../broker/node/response-queue.ts';
import type {
  FaultPort,
  ResponseDelivery,
  TakenRequest,
  WaitingRequest,
} from '../../broker/server/fault-port.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { isClientRequest, ownClientIdOf } from '../../protocol/client-kind.ts';
import type { ProduceResponse } from '../../protocol/generated/produce.ts';
import type { Audit } from '../verdict/audit.ts';
import { BatchCopies } from './batch-copies.ts';
import { ProduceWatch } from './produce-watch.ts';
import { watchAdministration, watchClient } from './request-watch.ts';
import { partitionNameOf, type Watch } from './watch.ts';

type Connection = {
  isOpen: boolean;
  /** Whether a response has been cut or withheld, so that no later one reaches the client. */
  isBroken: boolean;
  /** The requests whose response, or that of an earlier request, has not left yet. Responses leave in this order. */
  readonly inFlight: InFlight[];
};

type InFlight = {
  readonly ticket: number;
  readonly connection: Connection;
  readonly watch: Watch | null;
  state: 'waiting' | 'sent' | 'broken';
};

export class AuditedPort implements FaultPort, AuditPort {
  readonly audit: AuditPort = this;
  private readonly port: FaultPort;
  private readonly current: () => Audit;
  private readonly connections: WeakMap<Requester, Connection> = new WeakMap();
  private readonly byTicket: Map<number, InFlight> = new Map();
  private readonly copies: BatchCopies = new BatchCopies();

  constructor(port: FaultPort, current: () => Audit) {
    this.port = port;
    this.current = current;
  }

  holds(waiting: WaitingRequest): boolean {
    return this.port.holds(waiting);
  }

  needsWholeWait(ticket: number): boolean {
    return this.port.needsWholeWait(ticket);
  }

  onRequest(taken: TakenRequest): object | null {
    this.current().eventCount++;
    const { node, request, context } = taken;
    const { ticket, apiKey, apiVersion, requester, clientId } = context;
    const connection = this.connections.get(requester) ?? {
      isOpen: true,
      isBroken: false,
      inFlight: [],
    };
    this.connections.set(requester, connection);
    const watched = {
      audit: this.current(),
      node,
      request,
      apiVersion,
      client: { clientId: clientId ?? '', connection },
    };
    let watch: Watch | null;
    if (!isClientRequest(ownClientIdOf(context, request)))
      watch = watchAdministration(apiKey, watched);
    else if (apiKey === ApiKey.Produce) watch = new ProduceWatch(watched, this.copies);
    else watch = watchClient(apiKey, watched);
    const entry: InFlight = { ticket, connection, watch, state: 'waiting' };
    connection.inFlight.push(entry);
    this.byTicket.set(ticket, entry);
    return this.port.onRequest(taken);
  }

  onAppend({ node, ticket, topic, partition, records, info }: ProducedAppend): void {
    const name = partitionNameOf(node, { topic }, partition);
    const partitionCount = node.image.topicsByName.get(topic)?.partitions.length ?? 1;
    const watch = this.byTicket.get(ticket)?.watch;
    if (watch instanceof ProduceWatch && watch.onAppend(name, info, partitionCount)) return;
    this.current().apply({ type: 'seeded', name, bytes: records, append: info });
  }

  onUnsentErrors(ticket: number, response: ProduceResponse): void {
    this.byTicket.get(ticket)?.watch?.onHandled?.(response as never);
  }

  onAnswer(slot: ReplySlot, answer: QueuedResponse, nowMs: number): ResponseDelivery | null {
    const own = answer.kind === 'response' ? answer.response : null;
    this.byTicket.get(slot.ticket)?.watch?.onHandled?.(own as never);
    const leaving = this.port.onAnswer(slot, answer, nowMs);
    if (leaving !== null) this.onLeaving(leaving);
    return leaving;
  }

  takeDue(nowMs: number): readonly ResponseDelivery[] {
    const due = this.port.takeDue(nowMs);
    for (const leaving of due) this.onLeaving(leaving);
    return due;
  }

  forget(ticket: number): void {
    this.port.forget(ticket);
  }

  nextDeadlineMs(): number {
    return this.port.nextDeadlineMs();
  }

  onClosed(requester: Requester): void {
    const connection = this.connections.get(requester);
    if (connection === undefined) return;
    this.current().eventCount++;
    connection.isOpen = false;
    for (const entry of connection.inFlight) {
      if (entry.state !== 'waiting') continue;
      entry.state = 'broken';
      if (entry.watch instanceof ProduceWatch && !connection.isBroken) entry.watch.onAbandoned();
    }
    this.endInOrder(connection);
  }

  facts(wallMs: number): AuditFact[] {
    const { losses, risks } = this.current().report(wallMs);
    return [...losses, ...risks].map(
      ({ kind, severity, sentence, fix, topic, clientId, group }) => ({
        cause: severity === 'loss' ? 'auditLoss' : 'auditRisk',
        sentence: `${severity} (${kind}): ${sentence}. ${fix}`,
        topic,
        clientId,
        group,
      }),
    );
  }

  private onLeaving({ answer: { ticket, kind, response }, arrives }: ResponseDelivery): void {
    const entry = this.byTicket.get(ticket);
    if (entry === undefined) return;
    entry.state = arrives === 'whole' && kind !== 'refused' ? 'sent' : 'broken';
    if (entry.state === 'sent' && kind === 'response') entry.watch?.onSent?.(response as never);
    this.endInOrder(entry.connection);
  }

  private endInOrder(connection: Connection): void {
    const { inFlight } = connection;
    while (inFlight.length > 0 && inFlight[0]!.state !== 'waiting') {
      const { ticket, state, watch } = inFlight.shift()!;
      this.byTicket.delete(ticket);
      connection.isBroken ||= state === 'broken';
      if (watch instanceof ProduceWatch) watch.onEnded(!connection.isBroken);
    }
  }
}
