/** Follows the batches of one Produce request, from their arrival to what the client learns about them. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceRequest, ProduceResponse } from '../../protocol/generated/produce.ts';
import type { PartitionName } from './core/partition-history.ts';
import type { Append, SentBatch } from './core/sent-batch.ts';
import { partitionNameOf, type Watch, type Watched } from './request-watch.ts';

export class ProduceWatch implements Watch {
  private readonly watched: Omit<Watched, 'request'>;
  /** The batches by `batchKey`. Of a partition that is listed twice, the broker too keeps the last. */
  private readonly batches: Map<string, SentBatch> = new Map();
  private handled: ReadonlyMap<string, number> | null = null;
  private sent: ReadonlyMap<string, number> | null = null;

  constructor({ request, ...watched }: Watched) {
    this.watched = watched;
    const { audit, client, node } = watched;
    const { transactionalId, acks, topicData } = request as ProduceRequest;
    const transaction = transactionalId
      ? audit.transactions.onProduce(client, transactionalId, node.wallMs)
      : null;
    for (const topic of topicData) {
      for (const { index, records } of topic.partitionData) {
        if (records === null) continue;
        // The broker reuses the request's memory. A pooled copy would keep the whole pool alive.
        const bytes = Buffer.allocUnsafeSlow(records.length);
        records.copy(bytes);
        const name = partitionNameOf(node, topic, index);
        this.batches.set(batchKey(name), { client, name, acks, bytes, transaction, append: null });
      }
    }
  }

  /** Returns false if the request has no such batch. */
  onAppend(name: PartitionName, append: Append, partitionCount: number): boolean {
    const batch = this.batches.get(batchKey(name));
    if (batch !== undefined) this.watched.audit.onAppend(batch, append, partitionCount);
    return batch !== undefined;
  }

  /** With acks=0, the response that the broker has built but does not send comes first, and then null. */
  onHandled(response: ProduceResponse | null): void {
    this.handled ??= this.errorsOf(response ?? { responses: [] });
  }

  onSent(response: ProduceResponse): void {
    this.sent = this.errorsOf(response);
  }

  /** Ends the request. `isReceived` is false if the connection failed before the response was through. */
  onEnded(isReceived: boolean): void {
    for (const [key, batch] of this.batches) {
      // The broker may still append a batch whose connection has closed while it waited.
      if (this.handled === null && batch.append === null) continue;
      const own = this.handled?.get(key);
      const told = isReceived ? this.sent?.get(key) : undefined;
      const errorCode = (batch.acks === 0 ? own : told) ?? null;
      this.watched.audit.onResult(batch, { errorCode, isAcknowledged: own === ErrorCode.NONE });
    }
  }

  private errorsOf({ responses }: Pick<ProduceResponse, 'responses'>): Map<string, number> {
    return new Map(
      responses.flatMap((topic) =>
        topic.partitionResponses.map(({ index, errorCode }) => {
          return [batchKey(partitionNameOf(this.watched.node, topic, index)), errorCode] as const;
        }),
      ),
    );
  }
}

function batchKey({ topic, partition }: PartitionName): string {
  return `${topic} ${partition}`;
}
