/**
 * What the faults share that write real records in front of a client's write, which waits for them. Offsets therefore stay
 * true, and the records have no producer id that could disturb the client's sequence numbers.
 */
import type { Client } from '../../../client/client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { TEST_HELPERS_CLIENT_ID } from '../../../protocol/client-kind.ts';
import type { ProduceRequest } from '../../../protocol/generated/produce.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { type DecodedRecord, decodeBatch } from '../../../protocol/records/decode-batch.ts';
import { hasWholeBatch, MAGIC_V2, magic } from '../../../protocol/records/record-batch.ts';
import { partitionNameOf } from '../../audit/watch.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import { ApplicationChaos, type ChaosContext } from './application-chaos.ts';

/** Bounds how long a client's write waits. It is below the request timeout of all common clients. */
const RETRY_MS = 3000;

export type Connect = (clientId: string) => Promise<Client>;

export type Write = {
  readonly topic: string;
  readonly partition: number;
  readonly records: readonly DecodedRecord[];
};

export abstract class InsertingChaos extends ApplicationChaos {
  protected readonly apiKeys: readonly number[] = [ApiKey.Produce];
  private readonly connect: Connect;
  private connection: Promise<{ client: Client; producer: Producer }> | null = null;

  constructor(context: ChaosContext, connect: Connect) {
    super(context);
    this.connect = connect;
  }

  override stop(): void {
    super.stop();
    // The write that has failed to connect has reported that.
    void Promise.allSettled([this.connection?.then(({ client }) => client.close())]);
  }

  /** Returns the well-formed writes of a Produce request to the selected topics. */
  protected writesOf(seen: SeenRequest, isSelected: (topic: string) => boolean): Write[] {
    return (seen.request as ProduceRequest).topicData.flatMap((data) =>
      data.partitionData.flatMap(({ index: partition, records: bytes }) => {
        const { topic } = partitionNameOf(seen.node, data, partition);
        const records = bytes && isSelected(topic) ? recordsOf(bytes) : [];
        return records.length === 0 ? [] : [{ topic, partition, records }];
      }),
    );
  }

  /** Stores the records, and returns the offset of the first. */
  protected async store({ topic, partition, records }: Write): Promise<number> {
    this.connection ??= this.connect(TEST_HELPERS_CLIENT_ID).then((client) => ({
      client,
      producer: new Producer(client, { isIdempotent: false, retryMs: RETRY_MS }),
    }));
    const { producer } = await this.connection;
    const [first] = await Promise.all(
      records.map(({ key, value, headers, timestamp: timestampMs }) =>
        producer.send(topic, { key, value, headers, timestampMs, partition }),
      ),
    );
    return first!.offset;
  }
}

/** Copies the batch, because the broker reuses the memory of a request. It refuses a malformed batch itself. */
function recordsOf(batch: Buffer): readonly DecodedRecord[] {
  if (!hasWholeBatch(batch, 0, batch.length) || magic(batch, 0) !== MAGIC_V2) return [];
  try {
    return decodeBatch(Buffer.from(batch)).records;
  } catch (error) {
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}
