/**
 * The records that a sink task has fetched and its plug-in has not accepted yet. They stay in their encoded batches
 * until they are needed, so memory is bounded by one fetch response, one decompressed batch and the records of one `put`.
 */
import { messageOf } from '../../../base/error-message.ts';
import type { FetchedBatch, FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { ConnectError } from '../../data/errors.ts';
import type { SinkRecord, TopicPartition, TopicPartitionOffset } from '../../data/record.ts';
import type { ErrorPolicy } from './error-policy.ts';
import type { Pipeline } from './pipeline.ts';

/** A range of offsets of one partition, including those of the records that the pipeline has dropped. */
type Span = TopicPartition & { readonly firstOffset: number; readonly nextOffset: number };

/** The records of one call of `put`. */
export type Chunk = { readonly records: readonly SinkRecord[]; readonly spans: readonly Span[] };

/** A `put` ends with the record that reaches this size, uncompressed. `max.poll.records` alone would allow gigabytes. */
const PUT_BYTES_MAX = 4 * 1024 * 1024;
/** Far above what any producer writes. A few kilobytes of a compressed batch can expand to gigabytes. */
const DECOMPRESSED_BYTES_MAX = 128 * 1024 * 1024;
/** What a header costs in memory besides its name and value. */
const HEADER_OVERHEAD_BYTES = 64;

type OpenBatch = {
  readonly batch: FetchedBatch;
  readonly read: () => FetchedRecord | null;
  next: FetchedRecord | null;
};

/** The origin of a record in a task with a dead letter queue. It keeps the original bytes, hidden from the plug-in. */
class RetainingOrigin implements TopicPartitionOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly #fetched: FetchedRecord;

  constructor(fetched: FetchedRecord) {
    this.topic = fetched.topic;
    this.partition = fetched.partition;
    this.offset = fetched.offset;
    this.#fetched = fetched;
  }

  static fetchedOf(origin: TopicPartitionOffset): FetchedRecord | null {
    return #fetched in origin ? (origin as RetainingOrigin).#fetched : null;
  }
}

/** Returns the consumed record from which a sink record was made, or null if it was not retained. */
export function fetchedRecordOf({ origin }: SinkRecord): FetchedRecord | null {
  return RetainingOrigin.fetchedOf(origin);
}

export class SinkBacklog {
  private readonly pipeline: Pipeline;
  private readonly errors: ErrorPolicy;
  private readonly retainsBytes: boolean;
  /** The unopened batches, the next one last. */
  private batches: FetchedBatch[] = [];
  private open: OpenBatch | null = null;
  private chunk: Chunk | null = null;

  constructor(pipeline: Pipeline, errors: ErrorPolicy, retainsBytes: boolean) {
    this.pipeline = pipeline;
    this.errors = errors;
    this.retainsBytes = retainsBytes;
  }

  get isEmpty(): boolean {
    return this.chunk === null && this.open === null && this.batches.length === 0;
  }

  /** Fills an empty backlog. */
  fill(batches: readonly FetchedBatch[]): void {
    this.batches = batches.toReversed();
  }

  /** Returns the next records. It returns the same ones again until `shift` is called. */
  async peek(countMax: number): Promise<Chunk> {
    this.chunk ??= await this.decodeChunk(countMax);
    return this.chunk;
  }

  shift(): void {
    this.chunk = null;
  }

  /** Drops the records of partitions that were revoked or repositioned. */
  drop(partitions: readonly TopicPartition[]): void {
    const keys = new Set(partitions.map(topicPartitionKey));
    const isKept = (it: TopicPartition): boolean => !keys.has(topicPartitionKey(it));
    this.batches = this.batches.filter(isKept);
    if (this.open !== null && !isKept(this.open.batch)) this.open = null;
    if (this.chunk === null) return;
    const { records, spans } = this.chunk;
    this.chunk = {
      records: records.filter(({ origin }) => isKept(origin)),
      spans: spans.filter(isKept),
    };
  }

  /** Drops a partition's records that have not been decoded yet, and returns the offset of the first, or null. */
  dropUndecoded(partition: TopicPartition): number | null {
    const isOwn = (it: TopicPartition): boolean =>
      topicPartitionKey(it) === topicPartitionKey(partition);
    let offset = this.batches.findLast(isOwn)?.firstOffset ?? null;
    this.batches = this.batches.filter((it) => !isOwn(it));
    if (this.open !== null && isOwn(this.open.batch)) {
      offset = this.open.next!.offset;
      this.open = null;
    }
    return offset;
  }

  private async decodeChunk(countMax: number): Promise<Chunk> {
    const fetched: FetchedRecord[] = [];
    const spans: Span[] = [];
    let bytesLeft = PUT_BYTES_MAX;
    while (
      fetched.length < countMax &&
      bytesLeft > 0 &&
      (this.open !== null || this.batches.length > 0)
    ) {
      this.open ??= openBatch(this.batches.pop()!);
      const { open } = this;
      const { batch } = open;
      const firstOffset = open.next?.offset ?? batch.firstOffset;
      for (
        ;
        open.next !== null && fetched.length < countMax && bytesLeft > 0;
        open.next = open.read()
      ) {
        fetched.push(open.next);
        bytesLeft -= sizeOf(open.next);
      }
      const { topic, partition } = batch;
      const nextOffset = open.next?.offset ?? batch.nextOffset;
      spans.push({ topic, partition, firstOffset, nextOffset });
      if (open.next === null) this.open = null;
    }
    return { records: await this.decode(fetched), spans };
  }

  private async decode(all: readonly FetchedRecord[]): Promise<SinkRecord[]> {
    const { pipeline } = this;
    const out: SinkRecord[] = [];
    await pipeline.prepareDecoding?.(all, (it) => this.originOf(it));
    for (let at = 0; at < all.length; at++) {
      const fetched = all[at]!;
      const origin = this.originOf(fetched);
      let record: SinkRecord | null;
      try {
        const decoded = pipeline.decode(fetched, origin, at);
        record = decoded instanceof Promise ? await decoded : decoded;
      } catch (error) {
        record = await this.errors.recover(error, pipeline, { origin, fetched }, () =>
          pipeline.decode(fetched, origin, at),
        );
      }
      if (record !== null) out.push(record);
    }
    return out;
  }

  private originOf(fetched: FetchedRecord): TopicPartitionOffset {
    const { topic, partition, offset } = fetched;
    return this.retainsBytes ? new RetainingOrigin(fetched) : { topic, partition, offset };
  }
}

function sizeOf({ key, value, headers }: FetchedRecord): number {
  let sizeBytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers)
    sizeBytes += HEADER_OVERHEAD_BYTES + header.key.length + (header.value?.length ?? 0);
  return sizeBytes;
}

function openBatch(batch: FetchedBatch): OpenBatch {
  try {
    const read = batch.reader(DECOMPRESSED_BYTES_MAX);
    return { batch, read, next: read() };
  } catch (cause) {
    const place = `${topicPartitionKey(batch)} at offset ${batch.firstOffset}`;
    throw new ConnectError(`Cannot read the batch of ${place}: ${messageOf(cause)}`, { cause });
  }
}
