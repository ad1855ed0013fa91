/** Follows the batches of one Produce request, from their arrival to what the client learns about them. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest, ProduceResponse } from '../../protocol/generated/produce.ts';
import type { PartitionName } from '../verdict/model/partition-history.ts';
import type { Append, SentBatch } from '../verdict/model/sent-batch.ts';
import type { BatchCopies } from './batch-copies.ts';
import { partitionNameOf, type Watch, type Watched } from './watch.ts';

export class ProduceWatch implements Watch {
  private readonly watched: Pick<Watched, 'audit' | 'client' | 'node'>;
  private readonly copies: BatchCopies;
  private isAbandoned: boolean = false;
  private copyCount: number = 0;
  /** The batches by `batchKey`. Of a partition that is listed twice, the broker too keeps the last. */
  private readonly batches: Map<string, SentBatch> = new Map();
  private handled: ReadonlyMap<string, number> | null = null;
  private sent: ReadonlyMap<string, number> | null = null;

  constructor({ audit, client, node, request }: Watched, copies: BatchCopies) {
    this.watched = { audit, client, node };
    this.copies = copies;
    const { transactionalId, acks, topicData } = request as ProduceRequest;
    for (const topic of topicData) {
      for (const { index, records } of topic.partitionData) {
        if (records === null) continue;
        const bytes = copies.copy(records);
        this.copyCount++;
        const name = partitionNameOf(node, topic, index);
        this.batches.set(batchKey(name), {
          client,
          name,
          acks,
          bytes,
          transaction: null,
          append: null,
        });
      }
    }
    const batches = [...this.batches.values()];
    audit.apply({ type: 'produced', client, transactionalId, batches, wallMs: node.wallMs });
  }

  /** Returns false if the request has no such batch. */
  onAppend(name: PartitionName, append: Append, partitionCount: number): boolean {
    const batch = this.batches.get(batchKey(name));
    if (batch !== undefined)
      this.watched.audit.apply({ type: 'appended', batch, append, partitionCount });
    return batch !== undefined;
  }

  /** With acks=0, the response that the broker has built but does not send comes first, and then null. */
  onHandled(response: ProduceResponse | null): void {
    this.handled ??= this.errorsOf(response ?? { responses: [] });
  }

  onSent(response: ProduceResponse): void {
    this.sent = this.errorsOf(response);
  }

  /** Notes that the connection has closed while the response was still due. */
  onAbandoned(): void {
    this.isAbandoned = !this.watched.audit.unreachableIds.has(this.watched.node.nodeId);
  }

  /** Ends the request. `isReceived` is false if the connection failed before the response was through. */
  onEnded(isReceived: boolean): void {
    const { audit, node } = this.watched;
    for (const [key, batch] of this.batches) {
      // The broker may still append a batch whose connection has closed while it waited.
      if (this.handled === null && batch.append === null) continue;
      const own = this.handled?.get(key);
      const told = isReceived ? this.sent?.get(key) : undefined;
      const errorCode = (batch.acks === 0 ? own : told) ?? null;
      const isAcknowledged = own === ErrorCode.NONE;
      // A broker that lags reads the request and the close together, and stores the batch without building a response.
      const isStored = own === undefined ? batch.append !== null : isAcknowledged;
      const isAbandoned = this.isAbandoned && isStored && audit.expectsFlushes;
      const result = { errorCode, isAcknowledged, isAbandoned };
      audit.apply({ type: 'answered', batch, result, wallMs: node.wallMs });
    }
    this.copies.release(this.copyCount);
  }

  private errorsOf({ responses }: Pick<ProduceResponse, 'responses'>): Map<string, number> {
    const errors = new Map<string, number>();
    for (const topic of responses) {
      for (const { index, errorCode } of topic.partitionResponses)
        errors.set(batchKey(partitionNameOf(this.watched.node, topic, index)), errorCode);
    }
    return errors;
  }
}

function batchKey({ topic, partition }: PartitionName): string {
  return `${topic} ${partition}`;
}
