/** Produces one record from the console's form. */
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { wallMs } from '../../platform/real-time.ts';
import type { WrittenRecord } from '../api-types.ts';
import { findTopic } from '../topics.ts';

/** Produces one record, and resolves when all in-sync replicas have acknowledged it. */
export async function produceRecord(
  client: Client,
  topicName: string,
  record: Omit<ProducerRecord, 'timestampMs'>,
): Promise<WrittenRecord> {
  const producer = new Producer(client);
  producer.setTopic(await findTopic(new Admin(client), topicName));
  const partition = producer.append(topicName, { ...record, timestampMs: wallMs() });
  await producer.flush();
  return { partition, offset: producer.deliveries(topicName).get(partition)!.firstOffset };
}
