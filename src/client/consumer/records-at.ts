import type { Client } from '../client.ts';
import { type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';
import { OutOfRangeError } from './consumer-errors.ts';
import type { FetchedRecord } from './fetched-batch.ts';
import { newTopicReader } from './topic-reader.ts';

const PARTITION_BYTES = 32 * 1024;

/**
 * Returns the record at one offset of each partition, by `topicPartitionKey`. A partition is omitted if it has no record
 * there, or no leader.
 *
 * A reader uses it to check that the log still has the last record that it read. A log that was restored from a backup
 * keeps its topic id, and reuses its offsets and even its leader epochs for other records.
 */
export async function fetchRecordsAt(
  client: Client,
  places: readonly (TopicPartition & { readonly offset: number })[],
): Promise<Map<string, FetchedRecord>> {
  const options = { waitsForLeaders: true, partitionMaxBytes: PARTITION_BYTES };
  const reader = newTopicReader(client, null, options);
  const open = new Map(places.map((it) => [topicPartitionKey(it), it]));
  const found = new Map<string, FetchedRecord>();
  while (open.size > 0) {
    reader.assign(
      Array.from(open.values(), ({ topic, partition, offset }) => {
        return { topic, partition, nextOffset: offset };
      }),
    );
    try {
      for (const batch of await reader.poll()) {
        const name = topicPartitionKey(batch);
        if (batch.firstOffset !== open.get(name)?.offset) continue;
        const record = batch.reader()();
        if (record?.offset === batch.firstOffset) found.set(name, record);
      }
    } catch (error) {
      if (!(error instanceof OutOfRangeError)) throw error;
      open.delete(topicPartitionKey(error.position));
    }
    for (const it of reader.unavailable) open.delete(topicPartitionKey(it));
    for (const [name, it] of open)
      if (reader.position(it)! > it.offset || reader.lag(it) === 0) open.delete(name);
  }
  return found;
}
