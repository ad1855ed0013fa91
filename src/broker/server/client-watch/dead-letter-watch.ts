/** Reports what applications write to dead-letter and retry topics. It reads one record of a request, a few times a second. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ProduceResponse } from '../../../protocol/generated/produce.ts';
import { hasWholeBatch, recordCount } from '../../../protocol/records/record-batch.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import type { ClientEventListener, DeadLetterEvent } from '../../core/hints/client-events.ts';
import { deadLetterNaming, errorInHeaders } from '../../core/hints/dead-letters.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { Partition } from '../../replication/partition.ts';
import type { WatchedConnection } from './watched-connection.ts';

const WINDOW_MS = 1000;
/** The number of batches that a broker reports in one window. */
const BATCHES_MAX = 20;
const DECOMPRESSED_BYTES_MAX = 1024 * 1024;

export class DeadLetterWatch {
  private readonly node: NodeView;
  private readonly emit: ClientEventListener;
  /** The partitions that an application has written to since a test helper last read them. */
  private readonly uninspected: WeakSet<Partition> = new WeakSet();
  private windowEndMs: number = -Infinity;
  private batchCount: number = 0;

  constructor(node: NodeView, emit: ClientEventListener) {
    this.node = node;
    this.emit = emit;
  }

  /** Returns whether the connection's batches for this partition must be passed to `onBatch`. */
  onFirstWrite(partition: Partition): boolean {
    this.uninspected.add(partition);
    return deadLetterNaming(partition.topic) !== null;
  }

  /** `ticket` is null if the request gets no response. */
  onBatch(from: WatchedConnection, ticket: number | null, to: Partition, batch: Buffer): void {
    if (this.node.nowMs >= this.windowEndMs) {
      this.windowEndMs = this.node.nowMs + WINDOW_MS;
      this.batchCount = 0;
    }
    if (this.batchCount >= BATCHES_MAX || !hasWholeBatch(batch, 0, batch.length)) return;
    this.batchCount++;
    const first = readFirstRecord(batch);
    if (first === null || (first.error === null && deadLetterNaming(to.topic) !== 'certain'))
      return;
    this.uninspected.add(to);
    const event: DeadLetterEvent = {
      kind: 'deadLetter',
      ...from.sender,
      ...first,
      topic: to.topic,
      partition: to.partitionIndex,
      offset: to.log!.logEndOffset,
      isPartial: this.batchCount === BATCHES_MAX,
      wallMs: this.node.wallMs,
    };
    if (ticket === null) this.emit(event);
    else from.deadLetters.push({ ticket, topicId: to.topicId, event });
  }

  onResponse(from: WatchedConnection, ticket: number, { responses }: ProduceResponse): void {
    for (const { topicId, event } of from.deadLetters.filter((it) => it.ticket === ticket)) {
      const result = responses
        .find((it) => it.name === event.topic || it.topicId === topicId)
        ?.partitionResponses.find(({ index }) => index === event.partition);
      if (result?.errorCode === ErrorCode.NONE) this.emit({ ...event, offset: result.baseOffset });
    }
    from.deadLetters = from.deadLetters.filter((it) => it.ticket !== ticket);
  }

  /** One of Odradek's own clients, such as a test helper, has received records. */
  onInspected(partition: Partition): void {
    if (this.uninspected.delete(partition))
      this.emit({ kind: 'inspected', topic: partition.topic });
  }
}

function readFirstRecord(batch: Buffer): Pick<DeadLetterEvent, 'count' | 'error'> | null {
  try {
    const cursor = new RecordCursor();
    cursor.reset(batch, 0, DECOMPRESSED_BYTES_MAX);
    if (!cursor.next()) return null;
    return { count: recordCount(batch, 0), error: errorInHeaders(cursor.headers()) };
  } catch {
    // The batch has not been validated yet. The Produce handler refuses a malformed one.
    return null;
  }
}
