/** Compares the API versions, message formats and configs that Kafka 4.0 removed with the responses of Apache Kafka 3.9.2. */
import { it } from 'vitest';
import { errorName, isRetriable } from '../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { CODEC_MASK, readMessages, unwrap } from '../../../src/protocol/records/legacy/message.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { untilSucceeds } from '../../support/until.js';
import { expectSameResponses } from '../conformance.ts';
import { messageSet, wrapped } from './message-sets.ts';

const MESSAGES = [{ key: 'k', value: 'a' }, { value: '' }, { key: '' }];
const YEAR_2100 = 4_102_444_800_000;

function whenReady(attempt: () => Promise<number>) {
  return untilSucceeds('a response without a retriable error', 30_000, async () => {
    const errorCode = await attempt();
    if (isRetriable(errorCode)) throw new Error(errorName(errorCode));
    return errorName(errorCode);
  });
}

/** Prints a set's bytes, and a wrapper's fields and content. Apache Kafka pads a set with a truncated message. */
function printSet(set: Buffer): string[] {
  let end = 0;
  while (end + 12 <= set.length && end + 12 + set.readInt32BE(end + 8) <= set.length)
    end += 12 + set.readInt32BE(end + 8);
  const [first] = readMessages(set.subarray(0, end));
  if (first === undefined || (first.attributes & CODEC_MASK) === 0)
    return [set.toString('hex', 0, end)];
  const { offset, magic, attributes, timestamp, key, value } = first;
  const lz4Header = attributes === 3 ? value!.toString('hex', 0, 7) : '';
  return [
    `${[offset, magic, attributes, timestamp, key, lz4Header]}`,
    unwrap(first, 1e6).toString('hex'),
  ];
}

class Conversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;
  private readonly topicNames: string[] = [];

  constructor(client: TcpClient) {
    this.client = client;
  }

  private note(label: string, ...values: unknown[]) {
    this.lines.push(`${label}: ${JSON.stringify(values)}`);
  }

  private async create(name: string, values: Record<string, string> = {}, version = 0) {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs }];
    const [result] = (
      await this.client.request('CreateTopics', version, { topics, timeoutMs: 30_000 })
    ).topics;
    this.note(`create ${name}`, errorName(result!.errorCode), result!.errorMessage);
    if (result!.errorCode !== 0) return;
    this.topicNames.push(name);
    await whenReady(async () => (await this.offsets(name, -1, 1)).errorCode);
  }

  private async offsets(name: string, timestamp: number, maxNumOffsets: number) {
    const topics = [{ name, partitions: [{ timestamp, maxNumOffsets }] }];
    return (await this.client.request('ListOffsets', 0, { replicaId: -1, topics })).topics[0]!
      .partitions[0]!;
  }

  private async produce(label: string, name: string, records: Buffer, version = 2) {
    const topicData = [{ name, partitionData: [{ records }] }];
    const { responses } = await this.client.request('Produce', version, {
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    });
    const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
    this.note(`Produce ${version} ${label}`, errorName(errorCode), baseOffset);
  }

  private async fetch(topic: string, version: number, fetchOffset = 0) {
    const topics = [{ topic, partitions: [{ fetchOffset, partitionMaxBytes: 1e6 }] }];
    const { responses } = await this.client.request('Fetch', version, { topics });
    const { errorCode, highWatermark, records } = responses[0]!.partitions[0]!;
    const shown =
      version < 4
        ? printSet((records as Buffer | null) ?? Buffer.alloc(0))
        : decodeBatches(records as Buffer).map((batch) => [
            ...[batch.attributes, batch.maxTimestamp, batch.producerId],
            ...batch.records.map((it) => `${it.offset} ${it.timestamp} ${it.key} ${it.value}`),
          ]);
    this.note(
      `Fetch ${version} ${topic} at ${fetchOffset}`,
      errorName(errorCode),
      highWatermark,
      ...shown,
    );
  }

  async formats() {
    await this.create('formats');
    let offset = 0;
    for (const magic of [0, 1]) {
      for (const codec of [0, 1, 2, 3]) {
        const version = magic === 1 ? 2 : codec % 2;
        await this.produce(
          `format ${magic} codec ${codec}`,
          'formats',
          messageSet(magic, MESSAGES, codec),
          version,
        );
        for (const fetchVersion of [codec % 2, 2 + (codec % 2), 11])
          await this.fetch('formats', fetchVersion, offset);
        if (codec === 0) await this.fetch('formats', 2, offset + 1);
        offset += MESSAGES.length;
      }
    }
    for (const [compressionType, version] of [
      [0, 2],
      [4, 7],
    ] as const) {
      const builder = new RecordBatchBuilder({ compressionType });
      builder.append(5, null, Buffer.from('v'), [{ key: 'header', value: null }]);
      await this.produce(
        `batch with codec ${compressionType}`,
        'formats',
        builder.build(),
        version,
      );
      await this.fetch('formats', 3, offset++);
    }
    await this.fetch('formats', 0, 1000);
    await this.fetch('missing', 0);
  }

  async refusals() {
    await this.create('refusals', { 'max.message.bytes': '1000', 'cleanup.policy': 'compact' });
    const keyed = [{ key: 'k', value: 'v' }];
    const [plain, gzipped] = [messageSet(1, keyed), messageSet(1, keyed, 1)];
    const damaged = Buffer.from(plain).fill(0, plain.length - 1);
    const sets = {
      'wrong CRC': damaged,
      'wrong inner CRC': wrapped(damaged, 1, 1),
      'two wrappers': Buffer.concat([gzipped, gzipped]),
      'wrapper after a message': Buffer.concat([plain, gzipped]),
      'nested wrapper': wrapped(gzipped, 1, 1),
      'wrapper of another format': wrapped(plain, 0, 1),
      'empty wrapper': wrapped(Buffer.alloc(0), 1, 1),
      'null wrapper': messageSet(1, [{ attributes: 1 }]),
      'not gzip': messageSet(1, [{ attributes: 1, value: 'not gzip' }]),
      zstd: messageSet(1, keyed, 4),
      'mixed formats': Buffer.concat([plain, messageSet(0, keyed)]),
      'no key': messageSet(1, [{ value: 'v' }]),
      'large message': messageSet(1, [{ key: 'k'.repeat(1000) }]),
      'large set': messageSet(1, Array(200).fill(keyed[0])),
      'set that fits as a batch': messageSet(1, Array(60).fill(keyed[0])),
    };
    for (const [label, set] of Object.entries(sets)) await this.produce(label, 'refusals', set);
    await this.produce('old format', 'refusals', plain, 3);
    await this.produce('unknown topic', 'missing', plain);
  }

  async configs() {
    const future = messageSet(1, [{ timestamp: YEAR_2100 }]);
    await this.produce('future', 'formats', future);
    await this.create('tiny', { 'segment.bytes': '13' }, 1);
    await this.create('bad', { 'message.downconversion.enable': 'maybe' }, 1);
    await this.create('near', { 'message.timestamp.difference.max.ms': '1000' });
    await this.produce('future', 'near', future);
    await this.produce('past', 'near', messageSet(1, MESSAGES));
    const values = {
      'segment.bytes': '100',
      'message.format.version': '3.0',
      'message.downconversion.enable': 'false',
    };
    await this.create('small', values);
    for (let i = 0; i < 3; i++) await this.produce('segment', 'small', messageSet(1, MESSAGES));
    await this.fetch('small', 2);
    for (const [timestamp, count] of [
      [-1, 1],
      [-1, 9],
      [-1, 0],
      [-2, 9],
      [1, 9],
      [YEAR_2100, 2],
    ] as const)
      this.note(`ListOffsets ${timestamp} ${count}`, await this.offsets('small', timestamp, count));
    const configurationKeys = [
      ...Object.keys(values),
      'message.timestamp.after.max.ms',
      'message.timestamp.difference.max.ms',
    ];
    const resources = [{ resourceType: 2, resourceName: 'small', configurationKeys }];
    const { results } = await this.client.request('DescribeConfigs', 0, { resources });
    this.note(
      'DescribeConfigs',
      ...results[0]!.configs.map((it) => `${it.name}=${it.value}`).sort(),
    );
  }

  async others() {
    const { client } = this;
    const groupId = 'old';
    await whenReady(
      async () => (await client.request('FindCoordinator', 0, { key: groupId })).errorCode,
    );
    for (const version of [1, 0]) {
      const topics = [
        {
          name: 'small',
          partitionIndexes: [0],
          partitions: [{ committedOffset: 2, committedMetadata: 'm' }],
        },
      ];
      const commit = async () =>
        (await client.request('OffsetCommit', version, { groupId, topics })).topics[0]!
          .partitions[0]!.errorCode;
      this.note(`OffsetCommit ${version}`, await whenReady(commit));
      this.note(
        `OffsetFetch ${version}`,
        (await client.request('OffsetFetch', version, { groupId, topics })).topics,
      );
      const epochs = { topics: [{ topic: 'small', partitions: [{}] }] };
      this.note(
        `OffsetForLeaderEpoch ${version}`,
        await client.request('OffsetForLeaderEpoch', version, epochs),
      );
    }
    const { responses } = await client.request('DeleteTopics', 0, {
      topicNames: [...this.topicNames, 'missing'],
      timeoutMs: 30_000,
    });
    this.note(
      'DeleteTopics',
      ...responses.map((it) => `${it.name} ${errorName(it.errorCode)}`).sort(),
    );
  }
}

it('matches Apache Kafka 3.9 on the versions, message formats and configs that 4.0 removed', async () => {
  const hold = async (port: number) => {
    const client = await TcpClient.open(port);
    const conversation = new Conversation(client);
    for (const part of ['formats', 'refusals', 'configs', 'others'] as const)
      await conversation[part]();
    await client.close();
    return conversation.lines;
  };
  const config = { 'odradek.kafka.version': '3.9', 'log.retention.ms': -1 };
  await expectSameResponses('older-releases/removed-versions.txt', hold, config);
});
