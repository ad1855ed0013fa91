/** Follows each transaction to its end, and finds those that their producer has abandoned. */
import { assert } from '../../../base/assert.ts';
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { Evidence } from '../findings/finding-kinds.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import { boundedSubset, type Ranges, sizeOf, union } from '../offset-ranges.ts';
import type { AuditClient, AuditConnection, PartitionHistory } from './partition-history.ts';
import type { Reads } from './reads.ts';

export const TRANSACTIONAL_IDS_MAX = 10_000;

export class Transaction {
  readonly clientId: string;
  readonly startMs: number;
  readonly offsets: Map<PartitionHistory, Ranges> = new Map();
  isCommitted: boolean = false;
  /** Whether an EndTxn request has no result yet. The transaction may then have ended either way. */
  isEnding: boolean = false;

  constructor(clientId: string, startMs: number) {
    this.clientId = clientId;
    this.startMs = startMs;
  }

  add(history: PartitionHistory, offsets: Ranges): void {
    this.offsets.set(history, boundedSubset(union(this.offsets.get(history) ?? [], offsets)));
  }
}

type Producer = {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  connections: readonly AuditConnection[];
  open: Transaction | null;
};

export type ProducerInit = {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** False if a running producer only bumps its epoch, which is how it aborts after some errors (KIP-360). */
  readonly isNewInstance: boolean;
};

export class Transactions {
  private readonly log: FindingLog;
  private readonly reads: Reads;
  private readonly producers: RecentItems<Producer> = new RecentItems(TRANSACTIONAL_IDS_MAX);

  constructor(log: FindingLog, reads: Reads) {
    this.log = log;
    this.reads = reads;
  }

  /** Handles a successful InitProducerId request, which has aborted the open transaction. */
  onInit({ connection }: AuditClient, init: ProducerInit, wallMs: number): void {
    const { transactionalId, timeoutMs, isNewInstance } = init;
    const before = this.producers.find(transactionalId);
    if (before?.open?.isEnding === false) {
      const reason = isNewInstance
        ? 'a new producer has taken its transactional id'
        : findTimeout(before, wallMs);
      for (const evidence of abandoned(before, reason)) this.log.add(evidence);
      this.onEnded(transactionalId, 'aborted');
    }
    this.remember({ transactionalId, timeoutMs, connections: [connection], open: null });
  }

  /** Returns the transaction that a Produce request belongs to. */
  onProduce(
    { clientId, connection }: AuditClient,
    transactionalId: string,
    wallMs: number,
  ): Transaction {
    const unknown = { transactionalId, timeoutMs: Infinity, connections: [], open: null };
    const producer: Producer = this.producers.find(transactionalId) ?? unknown;
    this.remember(producer);
    const others = producer.connections.filter((it) => it.isOpen && it !== connection);
    producer.connections = [...others, connection];
    producer.open ??= new Transaction(clientId, wallMs);
    return producer.open;
  }

  onEndRequest(transactionalId: string): void {
    const open = this.producers.find(transactionalId)?.open;
    if (open != null) open.isEnding = true;
  }

  onEnded(transactionalId: string, result: 'committed' | 'aborted' | 'failed'): void {
    const producer = this.producers.find(transactionalId);
    if (producer?.open == null) return;
    const { open } = producer;
    assert(!open.isCommitted, 'a transaction ends once');
    open.isEnding = false;
    if (result === 'failed') return;
    producer.open = null;
    open.isCommitted = result === 'committed';
    for (const [history, offsets] of open.offsets) {
      if (open.isCommitted) history.addRecords(offsets);
      else this.reads.onAborted(history, offsets);
    }
    open.offsets.clear();
  }

  /** Returns the transactional ids whose producer has disconnected during a transaction. */
  disconnectedIds(): string[] {
    return [...this.producers.values()]
      .filter(({ open, connections }) => open !== null && !connections.some(({ isOpen }) => isOpen))
      .map(({ transactionalId }) => transactionalId);
  }

  /** Returns the producers whose transaction is open, and has no EndTxn request in flight. */
  unfinished(): Producer[] {
    return [...this.producers.values()].filter(({ open }) => open?.isEnding === false);
  }

  private remember(producer: Producer): void {
    if (this.producers.put(producer.transactionalId, producer)?.open != null)
      this.log.gaps.add(
        `only the transactions of the last ${TRANSACTIONAL_IDS_MAX} transactional ids were checked`,
      );
  }
}

export function findTimeout({ open, timeoutMs }: Producer, wallMs: number): string | null {
  return wallMs - open!.startMs > timeoutMs ? 'transaction.timeout.ms has passed' : null;
}

export function abandoned({ open }: Producer, reason: string | null): Evidence[] {
  if (reason === null) return [];
  return [...open!.offsets].map(([{ name }, offsets]) => ({
    kind: 'transactionAbandoned',
    clientId: open!.clientId,
    group: null,
    topic: name.topic,
    partition: name.partition,
    offsets,
    recordCount: sizeOf(offsets),
    detail: reason,
  }));
}
