/** Creates topics and records for the console's tests. */
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';

type Target = { readonly bootstrapServers: string };

export type TestRecord = {
  readonly key?: string | Buffer;
  readonly value: string | Buffer | null;
  readonly partition?: number;
  readonly timestampMs?: number;
};

export async function withClient<Result>(
  { bootstrapServers }: Target,
  work: (client: Client, admin: Admin) => Promise<Result>,
): Promise<Result> {
  const client = new Client({ bootstrapServers });
  try {
    return await work(client, new Admin(client));
  } finally {
    await client.close();
  }
}

export function fillTopic(
  broker: Target,
  name: string,
  partitions: number,
  records: readonly TestRecord[],
): Promise<void> {
  return withClient(broker, async (client, admin) => {
    await admin.topics.createOne({ name, partitions });
    const producer = new Producer(client);
    producer.setTopic(await client.getTopic(name, false));
    for (const { key, value, partition = 0, timestampMs = Date.now() } of records) {
      producer.append(name, {
        key: key === undefined ? null : Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
        headers: [],
        partition,
        timestampMs,
      });
      if (producer.isFull) await producer.waitForBufferSpace();
    }
    await producer.flush();
  });
}
