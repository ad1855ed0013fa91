/** The topic of the schema history. It has one partition, and must keep all its records, which have no keys. */
import type { Client } from '../../../../client/client.ts';
import { newTopicReader } from '../../../../client/consumer/topic-reader.ts';
import { fetchOffsets } from '../../../../client/partition-offsets.ts';
import { Producer } from '../../../../client/producer/producer.ts';
import { createMissingTopic, readTopicConfig } from '../../../../client/topic-setup.ts';
import {
  EARLIEST_TIMESTAMP,
  LATEST_TIMESTAMP,
} from '../../../../protocol/list-offsets-timestamps.ts';
import { withCurrentNames } from '../../../data/setting-support.ts';
import { newClient, rethrow } from '../common/kafka-client.ts';
import type { MysqlConfig } from './mysql-config.ts';
import { type HistoryRecord, parseHistoryRecord } from './schema/history.ts';
import { OTHER_SETTINGS } from './unimplemented-settings.ts';

const TOPIC_CONFIGS = new Map([
  ['cleanup.policy', 'delete'],
  ['retention.ms', '-1'],
  ['retention.bytes', '-1'],
]);
/** Debezium accepts a retention of five years or more. */
const RETENTION_MIN_MS = 5 * 365 * 86_400_000;

export class HistoryTopic {
  readonly name: string;
  private readonly prefix: string;
  private readonly client: Client;

  constructor(config: MysqlConfig) {
    this.name = config['schema.history.internal.kafka.topic'];
    this.prefix = config['topic.prefix'];
    this.client = newClient(
      config['schema.history.internal.kafka.bootstrap.servers'],
      `${this.prefix}-schemahistory`,
      withCurrentNames({ settings: {}, others: OTHER_SETTINGS }, config.originals),
      'schema.history.internal.consumer.',
      'schema.history.internal.producer.',
    );
  }

  /** Creates the topic if it is missing, and warns if it deletes records. */
  async prepare(warn: (message: string) => void): Promise<void> {
    const { client, name } = this;
    try {
      if (await createMissingTopic(client, { name, partitions: 1, configs: TOPIC_CONFIGS })) return;
      const retentionMs = Number((await readTopicConfig(client, name, 'retention.ms')) ?? -1);
      if (retentionMs >= 0 && retentionMs < RETENTION_MIN_MS)
        warn(
          `${name} will delete the schema history: odradek topics alter ${name} --config retention.ms=-1`,
        );
    } catch (error) {
      rethrow(`Cannot create the schema history ${name}`)(error);
    }
  }

  /** Passes this connector's records to `visit`, in order. */
  async read(visit: (record: HistoryRecord) => void): Promise<void> {
    const { client, name } = this;
    try {
      const topic = await client.getTopic(name, false);
      const find = async (timestamp: number): Promise<number> =>
        (await fetchOffsets(client, topic, [0], timestamp, false)).get(0)!;
      const partition = { topic: name, partition: 0, nextOffset: await find(EARLIEST_TIMESTAMP) };
      const end = await find(LATEST_TIMESTAMP);
      const reader = newTopicReader(client, topic);
      reader.assign([partition]);
      while (reader.position(partition)! < end) {
        for (const { value, offset } of await reader.pollRecords()) {
          const record = parseHistoryRecord(String(value), `Offset ${offset} of ${name}`);
          if (record.source['server'] === this.prefix) visit(record);
        }
      }
    } catch (error) {
      rethrow(`Cannot read the schema history ${name}`)(error);
    }
  }

  /** Resolves when the records are acknowledged. No offset after their statements may be stored before that. */
  async append(records: readonly HistoryRecord[]): Promise<void> {
    if (records.length === 0) return;
    const producer = new Producer(this.client);
    try {
      await producer.loadTopic(this.name);
      for (const record of records) {
        const value = Buffer.from(
          JSON.stringify(record, (_, it) => (typeof it === 'bigint' ? Number(it) : it)),
        );
        producer.append(this.name, {
          key: null,
          value,
          headers: [],
          timestampMs: record.ts_ms,
          partition: 0,
        });
        if (producer.isFull) await producer.waitForBufferSpace();
      }
      await producer.flush();
    } catch (error) {
      rethrow(`Cannot write to the schema history ${this.name}`)(error);
    }
  }

  close(): void {
    void this.client.close();
  }
}
