/** Reads offset ranges of a topic's partitions, and holds one fetch response per leader at a time. */
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import type { ConsumerOptions } from '../../client/consumer/consumer-options.ts';
import type { FetchedBatch, FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { newTopicReader } from '../../client/consumer/topic-reader.ts';
import { TransactionLabeller } from '../../client/consumer/transaction-labels.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { BadRequestError } from '../../http/query.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';

export type PartitionRange = {
  readonly partition: number;
  readonly from: number;
  /** The exclusive end. The caller may lower it while the range is being read. */
  until: number;
};

/** The fetch size for short ranges. A page needs only a few records per partition, and discards the rest. */
const SMALL_FETCH_BYTES = 256 * 1024;
const LARGE_FETCH_BYTES = 1024 * 1024;
const LONG_RANGE_OFFSETS = 5000;

/**
 * Yields the records of each batch that lie in a range, in offset order for each partition. Records that retention or a
 * truncation deletes in the meantime are skipped.
 */
export async function* readRanges<Range extends PartitionRange>(
  client: Client,
  topic: MetadataResponseTopic,
  ranges: readonly Range[],
  signal?: AbortSignal,
  labeller: TransactionLabeller = new TransactionLabeller(client),
): AsyncGenerator<{ readonly range: Range; readonly records: readonly FetchedRecord[] }> {
  const isLong = ranges.some(({ from, until }) => until - from >= LONG_RANGE_OFFSETS);
  const options: ConsumerOptions = {
    maxBytes: isLong ? LARGE_FETCH_BYTES : SMALL_FETCH_BYTES,
    offsetReset: 'earliest',
  };
  const consumer = newTopicReader(client, topic, options);
  const rangeByPartition = new Map(ranges.map((it) => [it.partition, it]));
  consumer.assign(
    ranges
      .filter(({ from, until }) => from < until)
      .map(({ partition, from }) => ({ topic: topic.name!, partition, nextOffset: from })),
  );
  while (consumer.unpausedCount > 0) {
    signal?.throwIfAborted();
    const batches = (await consumer.poll()).filter(
      (it) => it.firstOffset < rangeByPartition.get(it.partition)!.until,
    );
    await labeller.label(batches);
    for (const batch of batches) {
      const range = rangeByPartition.get(batch.partition)!;
      if (batch.firstOffset >= range.until) continue;
      const records = recordsOf(batch).filter(
        ({ offset }) => offset >= range.from && offset < range.until,
      );
      if (records.length > 0) yield { range, records };
    }
    const finished = consumer.offsets().filter((it) => {
      const logEnd = consumer.watermarks(it)?.highWatermark ?? Infinity;
      return it.offset >= Math.min(rangeByPartition.get(it.partition)!.until, logEnd);
    });
    consumer.pause(finished);
  }
}

/** Returns up to `count` of a topic's oldest records, from one partition after another. It skips offline partitions. */
export async function readOldest(
  client: Client,
  name: string,
  count: number,
): Promise<FetchedRecord[]> {
  const admin = new Admin(client);
  const topic = await admin.topics.describeOne(name);
  const logs = await admin.offsets.ranges([topic]);
  const unread = topic.partitions.flatMap(({ partitionIndex: partition }) => {
    const log = logs.get(topicPartitionKey({ topic: name, partition }));
    if (log === undefined || log.start === log.end) return [];
    return { partition, from: log.start, until: log.end, read: [] as FetchedRecord[] };
  });
  const found: FetchedRecord[] = [];
  while (found.length < count && unread.length > 0) {
    // Short partitions share their fetches. Offsets can outnumber records, so another round may be needed.
    const ranges: typeof unread = [];
    for (let offsets = found.length; offsets < count && unread.length > 0; ) {
      offsets += unread[0]!.until - unread[0]!.from;
      ranges.push(unread.shift()!);
    }
    for await (const { range, records } of readRanges(client, topic, ranges)) {
      range.read.push(...records.slice(0, count));
      if (range.read.length >= count) range.until = range.from;
    }
    found.push(...ranges.flatMap(({ read }) => read));
  }
  return found.slice(0, count);
}

function recordsOf(batch: FetchedBatch): FetchedRecord[] {
  try {
    return batch.records();
  } catch (error) {
    const place = `partition ${batch.partition}, offset ${batch.firstOffset}`;
    throw new BadRequestError(`cannot decode the batch at ${place}: ${(error as Error).message}`);
  }
}
