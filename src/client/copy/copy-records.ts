/** Writes copies of fetched records, for `odradek mirror`, `odradek resend` and the console. */

import { wallMs } from '../../platform/real-time.ts';
import { CompressionType, canCompress } from '../../protocol/compression/compression.ts';
import type { Client } from '../client.ts';
import type { FetchedRecord } from '../consumer/fetched-batch.ts';
import { Producer } from '../producer/producer.ts';
import type { Delivery } from '../producer/producer-types.ts';

/** The fields in which a copy differs from its original. A negative timestamp stands for the current time. */
export type Changes = Partial<
  Pick<FetchedRecord, 'topic' | 'partition' | 'key' | 'value' | 'timestamp'>
>;

export type Copy = {
  /** The topics that are written. They must exist. */
  readonly topics: Iterable<string>;
  readonly batches: AsyncIterable<readonly FetchedRecord[]>;
  change(record: FetchedRecord): Changes | Promise<Changes>;
  readonly onProgress?: ((count: number) => void) | undefined;
  /** Receives what each topic has acknowledged, by partition, when the copy has ended or failed. */
  readonly onEnd?: (deliveriesOf: (topic: string) => ReadonlyMap<number, Delivery>) => void;
};

/** Resolves to the number of records when all are acknowledged. Each is written once, and in order. */
export async function copyRecords(target: Client, copy: Copy): Promise<number> {
  const producer = new Producer(target, { isIdempotent: true, compressesToFit: true });
  // A copy stays compressed, because `max.message.bytes` and `retention.bytes` count compressed bytes.
  const codecs = Object.values(CompressionType).map((it) =>
    canCompress(it) ? it : CompressionType.GZIP,
  );
  let count = 0;
  try {
    for (const topic of copy.topics) await producer.loadTopic(topic);
    for await (const records of copy.batches) {
      for (const record of records) {
        const pending = copy.change(record);
        const changes = pending instanceof Promise ? await pending : pending;
        const { key = record.key, value = record.value, timestamp = record.timestamp } = changes;
        producer.append(changes.topic ?? record.topic, {
          key,
          value,
          headers: record.headers,
          partition: changes.partition ?? record.partition,
          timestampMs: timestamp < 0 ? wallMs() : timestamp,
          compressionType: codecs[record.batch!.compressionType]!,
        });
        count++;
        if (producer.isFull) await producer.waitForBufferSpace();
      }
      copy.onProgress?.(count);
    }
    await producer.flush();
    return count;
  } finally {
    await producer.close();
    copy.onEnd?.((topic) => producer.deliveries(topic));
  }
}
