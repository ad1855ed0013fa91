/**
 * A scripted exchange of fetches and offset lookups in every version, which runs against this broker and against Apache
 * Kafka. It returns the responses as lines, without session ids and times.
 */
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { errorName } from '../../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import type { RecordBatchOptions } from '../../../../src/protocol/records/record-batch-builder.ts';
import type { ApiName } from '../../../simulator/messages.ts';
import { batchOf, createTopicsRequest } from '../../../simulator/topics.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';

const TOPIC = 'read';
const OTHER = 'other';
const FETCH_BY_NAME = 12;
const FETCH_BY_ID = 13;
const FETCH_NEWEST = 18;
const TIMES_MS = 1_700_000_000_000;
const NOBODYS_ID = 'AAAAAAAAAAAAAAAAAAAABw';

type Asked = {
  readonly topic?: string;
  readonly partition?: number;
  readonly fetchOffset?: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
};

export class FetchConversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;
  private readonly topicIds: Map<string, string> = new Map();

  private constructor(client: TcpClient) {
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const conversation = new FetchConversation(await TcpClient.open(port));
    await conversation.prepare();
    await conversation.versions();
    await conversation.isolation();
    await conversation.refusals();
    await conversation.sessions();
    await conversation.offsets();
    await conversation.epochs();
    await conversation.deletions();
    await conversation.client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    const creation = createTopicsRequest([TOPIC, OTHER], 2);
    // Retention is disabled: the timestamps are years old, and on a slow machine retention would delete the records.
    const configs = [{ name: 'retention.ms', value: '-1' }];
    const request = { ...creation, topics: creation.topics!.map((it) => ({ ...it, configs })) };
    const { topics } = await this.client.requestAny('CreateTopics', 7, request);
    for (const { name, topicId } of topics as { name: string; topicId: string }[]) {
      this.topicIds.set(name, topicId);
    }
    await this.produce(0, ['a', 'b']);
    await this.produce(0, ['c']);
  }

  private async produce(
    index: number,
    values: readonly string[],
    options: RecordBatchOptions = {},
    transactionalId: string | null = null,
    timestamp = TIMES_MS,
  ): Promise<void> {
    for (;;) {
      const partitionData = [{ index, records: batchOf(values, options, timestamp) }];
      const topicData = [{ name: TOPIC, partitionData }];
      const request = { transactionalId, acks: -1, timeoutMs: 5000, topicData };
      const { responses } = await this.client.requestAny('Produce', FETCH_BY_NAME, request);
      const [{ partitionResponses }] = responses as [{ partitionResponses: Message[] }];
      if (partitionResponses[0]!['errorCode'] === 0) return;
    }
  }

  private async versions(): Promise<void> {
    for (let version = 4; version <= FETCH_NEWEST; version++) {
      await this.fetch(`v${version}`, [{ fetchOffset: 1 }], {}, version);
      await this.fetch(`v${version}, at the end`, [{ fetchOffset: 3 }], {}, version);
      await this.fetch(`v${version}, past the end`, [{ fetchOffset: 4 }], {}, version);
    }
  }

  /** Writes an aborted and a committed transaction to partition 1, and fetches them with each isolation level. */
  private async isolation(): Promise<void> {
    await this.transaction('aborted', false);
    await this.transaction('committed', true);
    for (const isolationLevel of [0, 1]) {
      for (const fetchOffset of [0, 1, 2, 4, 5]) {
        const what = `isolation ${isolationLevel}, offset ${fetchOffset}`;
        await this.fetch(what, [{ partition: 1, fetchOffset }], { isolationLevel });
      }
    }
    for (const isolationLevel of [2, 5, -1]) {
      await this.fetch(`isolation ${isolationLevel}`, [{}], { isolationLevel });
    }
  }

  private async transaction(value: string, committed: boolean): Promise<void> {
    const transactionalId = `fetch-${value}`;
    let producer: Message;
    do {
      const key = { key: '', keyType: 1, coordinatorKeys: [transactionalId] };
      await this.client.requestAny('FindCoordinator', 4, key);
      const asked = { transactionalId, transactionTimeoutMs: 60_000 };
      const request = { ...asked, producerId: -1, producerEpoch: -1 };
      producer = await this.client.requestAny('InitProducerId', 5, request);
    } while (producer['errorCode'] !== 0);
    const { producerId, producerEpoch } = producer as { producerId: number; producerEpoch: number };
    const options = { producerId, producerEpoch, baseSequence: 0, isTransactional: true };
    // An old timestamp would make the segment roll before the marker.
    await this.produce(1, [value], options, transactionalId, Date.now());
    await this.client.requestAny('EndTxn', 5, {
      transactionalId,
      producerId,
      producerEpoch,
      committed,
    });
    // Wait until the marker is written before fetching.
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 1, timestamp: -1 }] }];
    const wanted = committed ? 4 : 2;
    for (;;) {
      const request = { replicaId: -1, isolationLevel: 1, topics };
      const reply = await this.client.requestAny('ListOffsets', 7, request);
      const [{ partitions }] = reply['topics'] as [{ partitions: { offset: number }[] }];
      if (partitions[0]!.offset === wanted) return;
    }
  }

  private async refusals(): Promise<void> {
    for (const version of [FETCH_BY_NAME, FETCH_BY_ID, FETCH_NEWEST]) {
      const fetch = (what: string, ...asked: Asked[]): Promise<number> =>
        this.fetch(`v${version}, ${what}`, asked, {}, version);
      await fetch('no such partition', { partition: 9 });
      await fetch('no such topic', { topic: 'nope' });
      await fetch('a negative offset', { fetchOffset: -1 });
      await fetch('a future epoch', { currentLeaderEpoch: 99 });
      await fetch('a future fetched epoch', { currentLeaderEpoch: 0, lastFetchedEpoch: 99 });
      await fetch('a partition twice', { fetchOffset: 0 }, { fetchOffset: 2 });
      await fetch(
        'two topics',
        { topic: OTHER },
        { fetchOffset: 2 },
        { topic: OTHER, partition: 1 },
      );
    }
  }

  private async sessions(): Promise<void> {
    for (const version of [FETCH_BY_NAME, FETCH_NEWEST]) {
      const say = async (what: string, asked: Asked[], session: object): Promise<number> =>
        this.fetch(`v${version}, ${what}`, asked, session, version);
      const sessionId = await say('a full fetch', [{}, { topic: OTHER }], { sessionEpoch: 0 });
      const next = (sessionEpoch: number): object => ({ sessionId, sessionEpoch });
      await say('nothing new', [{ fetchOffset: 3 }], next(1));
      await say('another offset', [{ fetchOffset: 2 }], next(2));
      await say('another offset twice', [{ fetchOffset: 2 }, { fetchOffset: 1 }], next(3));
      await say('an old epoch', [], next(1));
      const forgotten = [
        { topic: OTHER, partitions: [0] },
        { topic: TOPIC, partitions: [0] },
      ];
      const forgottenTopicsData = forgotten.map((it) => ({ ...it, topicId: this.idOf(it.topic) }));
      await say('all forgotten', [], { ...next(4), forgottenTopicsData });
      await say('after that', [], next(5));
      const empty = await say('a full fetch of nothing', [], { sessionEpoch: 0 });
      await say('its next', [{}], { sessionId: empty, sessionEpoch: 1 });
      await say('its end', [{}], { sessionId: empty, sessionEpoch: -1 });
      await say('a session of nobody', [{}], { sessionId: 77, sessionEpoch: 1 });
    }
  }

  private async offsets(): Promise<void> {
    for (let version = 1; version <= 11; version++) {
      for (const timestamp of [-1, -2, -3, -4, -5, -6, -7, TIMES_MS, TIMES_MS * 2]) {
        await this.listOffsets(version, [[TOPIC, 0, timestamp]]);
      }
    }
    for (const isolationLevel of [0, 1, 5]) {
      await this.listOffsets(7, [[TOPIC, 1, -1]], isolationLevel);
    }
    await this.listOffsets(7, [
      [TOPIC, 9, -1],
      ['nope', 0, -1],
    ]);
    await this.listOffsets(7, [
      [TOPIC, 0, -1],
      [TOPIC, 0, -2],
      [TOPIC, 1, -2],
    ]);
    await this.listOffsets(7, []);
  }

  private async listOffsets(
    version: number,
    asked: readonly (readonly [string, number, number])[],
    isolationLevel = 0,
  ): Promise<void> {
    const topics = new Map<string, Message[]>();
    for (const [name, partitionIndex, timestamp] of asked) {
      const partitions = topics.get(name) ?? [];
      partitions.push({ partitionIndex, timestamp, currentLeaderEpoch: -1 });
      topics.set(name, partitions);
    }
    await this.say('ListOffsets', version, {
      replicaId: -1,
      isolationLevel,
      topics: [...topics].map(([name, partitions]) => ({ name, partitions })),
      timeoutMs: 5000,
    });
  }

  private async epochs(): Promise<void> {
    for (let version = 2; version <= 4; version++) {
      const partitions = [0, 5, -1].map((leaderEpoch) => ({ partition: 0, leaderEpoch }));
      for (const it of partitions) {
        const partition = { ...it, currentLeaderEpoch: -1 };
        const topics = [{ topic: TOPIC, partitions: [partition, { ...partition, partition: 9 }] }];
        await this.say('OffsetForLeaderEpoch', version, { replicaId: -1, topics });
      }
    }
  }

  private async deletions(): Promise<void> {
    for (let version = 0; version <= 2; version++) {
      for (const offset of [0, 1, -1, 99, -2]) {
        const partitions = [
          { partitionIndex: 0, offset },
          { partitionIndex: 9, offset },
        ];
        const topics = [
          { name: TOPIC, partitions },
          { name: 'nope', partitions },
        ];
        await this.say('DeleteRecords', version, { topics, timeoutMs: 5000 });
      }
    }
    await this.fetch('what is deleted', [{ fetchOffset: 0 }]);
    await this.fetch('what is left', [{ fetchOffset: 3 }]);
  }

  private idOf(topic: string): string {
    return this.topicIds.get(topic) ?? NOBODYS_ID;
  }

  /** Sends a Fetch and records the response. Returns the session id. */
  private async fetch(
    what: string,
    asked: readonly Asked[],
    options: object = {},
    version = FETCH_BY_NAME,
  ): Promise<number> {
    const topics: Message[] = [];
    for (const { topic = TOPIC, partition = 0, ...rest } of asked) {
      const item = { fetchOffset: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1, ...rest };
      const limits = { logStartOffset: -1, partitionMaxBytes: 1e6 };
      const replica = { replicaDirectoryId: ZERO_UUID, highWatermark: 2 ** 63 };
      const partitions = [{ partition, ...limits, ...replica, ...item }];
      topics.push({ topic, topicId: this.idOf(topic), partitions });
    }
    const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1e6, isolationLevel: 0 };
    const session = { sessionId: 0, sessionEpoch: -1, forgottenTopicsData: [], rackId: '' };
    const replica = {
      replicaId: -1,
      replicaState: { replicaId: -1, replicaEpoch: -1 },
      clusterId: null,
    };
    const request = { ...limits, ...session, ...replica, topics, ...options };
    this.lines.push(`Fetch: ${what}`);
    const reply = await this.answer('Fetch', version, request);
    return Number(reply?.['sessionId'] ?? 0);
  }

  private async say(api: ApiName, version: number, request: Message): Promise<void> {
    this.lines.push(`${api} v${version} ${JSON.stringify(request)}`);
    await this.answer(api, version, request);
  }

  private async answer(api: ApiName, version: number, request: Message): Promise<Message | null> {
    const reply = await this.client.requestAny(api, version, request);
    this.lines.push(`  ${JSON.stringify(reply, (key, value) => this.readable(key, value))}`);
    return reply;
  }

  private readable(key: string, value: unknown): unknown {
    if (key === 'errorCode') return errorName(value as number);
    if (key === 'sessionId') return value === 0 ? 'none' : 'some';
    if (key === 'topicId') return [...this.topicIds].find(([, id]) => id === value)?.[0] ?? value;
    if (key === 'records' && value !== null) return valuesIn(value as { data: number[] });
    const isUnset = (object: object): boolean =>
      JSON.stringify(object) !== '[]' && Object.values(object).every((it) => it === -1);
    if (typeof value === 'object' && value !== null && isUnset(value)) return undefined;
    // Producer ids differ between runs.
    return key === 'producerId' ? 'its' : value;
  }
}

function valuesIn({ data }: { data: number[] }): string {
  const batches = decodeBatches(Buffer.from(data));
  return batches.flatMap(({ records }) => records.map(({ value }) => String(value))).join(' ');
}
