/**
 * Sends valid batches, and batches with every mistake that clients make, to this broker or to Apache Kafka. It returns
 * the responses, with current timestamps replaced.
 */
import { crc32c } from '../../../../src/base/crc32c.ts';
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import * as header from '../../../../src/protocol/records/record-batch.ts';
import {
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../../../src/protocol/records/record-batch-builder.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';

const { GZIP, ZSTD } = CompressionType;
const { LOG_APPEND_TIME } = header.TimestampType;
const VERSION = 12;
const SECOND_MS = 1000;
const RETRIED: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.CONCURRENT_TRANSACTIONS,
]);
const TRIES_MAX = 1000;
const DAY_MS = 86_400_000;

/** The topics and their configs. Each is for one kind of error. */
const TOPICS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  plain: {},
  compacted: { 'cleanup.policy': 'compact' },
  small: { 'max.message.bytes': '200' },
  exact: {
    'message.timestamp.before.max.ms': '3600000',
    'message.timestamp.after.max.ms': '3600000',
  },
  stamped: { 'message.timestamp.type': 'LogAppendTime' },
  zipped: { 'compression.type': 'gzip' },
  sequences: {},
  twice: {},
};

type Given = { key?: string | null; value?: string; timestamp?: number };
type Part = { readonly index: number; readonly records: Buffer };

type Producer = {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
};

export class ProduceConversation {
  readonly lines: string[] = [];
  private readonly nowMs: number;
  private readonly client: TcpClient;

  private constructor(client: TcpClient) {
    this.nowMs = Date.now();
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const conversation = new ProduceConversation(await TcpClient.open(port));
    await conversation.prepare();
    await conversation.records();
    await conversation.batches();
    await conversation.sequences();
    await conversation.requests();
    await conversation.transactions();
    await conversation.lastEpoch();
    await conversation.client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    const topics = Object.entries(TOPICS).map(([name, configs]) => ({
      name,
      numPartitions: 2,
      replicationFactor: 1,
      assignments: [],
      configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
    }));
    await this.client.requestAny('CreateTopics', 7, {
      topics,
      timeoutMs: 5000,
      validateOnly: false,
    });
    await this.initProducer('internal topics');
  }

  private async records(): Promise<void> {
    const { nowMs } = this;
    const late = { timestamp: nowMs - DAY_MS };
    const early = { timestamp: nowMs + DAY_MS };
    for (const compressionType of [CompressionType.NONE, GZIP]) {
      const codec = compressionType === GZIP ? ', gzip' : '';
      const options = { compressionType };
      const stamped = { ...options, timestampType: LOG_APPEND_TIME, logAppendTimeMs: nowMs };
      await this.say(`good${codec}`, 'plain', this.batch([{}, {}], options));
      await this.say(`no key${codec}`, 'compacted', this.batch([{ key: null }], options));
      const keys = ['a', null, null, null, null, 'b'].map((key) => ({ key }));
      await this.say(`many without a key${codec}`, 'compacted', this.batch(keys, options));
      await this.say(`too early a time${codec}`, 'plain', this.batch([{}, early], options));
      await this.say(`too late a time${codec}`, 'exact', this.batch([late, {}, early], options));
      await this.say(
        `no key and too late a time${codec}`,
        'compacted',
        this.batch([{ key: null }, early, { key: null, ...early }], options),
      );
      await this.say(`LogAppendTime${codec}`, 'plain', this.batch([{}, { key: null }], stamped));
      const given = [{}, { key: null, value: '' }];
      await this.say(`LogAppendTime${codec}`, 'stamped', this.batch(given, stamped));
      await this.say(`LogAppendTime${codec}`, 'zipped', this.batch([{ key: 'ü' }], stamped));
      await this.say(`any time${codec}`, 'stamped', this.batch([early], options));
      await this.say(`no time${codec}`, 'exact', this.batch([{ timestamp: -1 }], options));
    }
  }

  private async batches(): Promise<void> {
    const good = (): Buffer => this.batch([{}, {}]);
    const damaged = good();
    damaged[70]! ^= 1;
    await this.say('damaged', 'plain', damaged);
    await this.say('two', 'plain', Buffer.concat([good(), good()]));
    await this.say('one and a bit', 'plain', Buffer.concat([good(), good().subarray(0, 30)]));
    await this.say('cut off', 'plain', good().subarray(0, 60));
    await this.say('nothing', 'plain', Buffer.alloc(0));
    await this.say('zeros', 'plain', Buffer.alloc(100));
    await this.say('text', 'plain', Buffer.from('GET / HTTP/1.1\r\n\r\n'.repeat(5)));
    const changes: readonly [string, (bytes: Buffer) => void][] = [
      ['magic 1', (bytes) => header.setMagic(bytes, 0, 1)],
      ['magic 3', (bytes) => header.setMagic(bytes, 0, 3)],
      ['base offset 5', (bytes) => header.setBaseOffset(bytes, 0, 5)],
      ['3 records of 2', (bytes) => header.setRecordCount(bytes, 0, 3)],
      ['-1 records', (bytes) => header.setRecordCount(bytes, 0, -1)],
      ['last offset delta -2', (bytes) => header.setLastOffsetDelta(bytes, 0, -2)],
      ['unknown codec', (bytes) => header.setAttributes(bytes, 0, 7)],
      ['not what its codec says', (bytes) => header.setAttributes(bytes, 0, GZIP)],
      ['a producer id without a sequence', (bytes) => header.setProducerId(bytes, 0, 7)],
    ];
    for (const [what, change] of changes) {
      const bytes = good();
      change(bytes);
      header.setCrc(bytes, 0, crc32c(bytes, header.CRC_START, bytes.length));
      await this.say(what, 'plain', bytes);
    }
    await this.say('a marker', 'plain', this.batch([{}], { isControlBatch: true }));
    const large = this.batch([{ value: 'x'.repeat(200) }]);
    await this.say('too large', 'small', large);
    await this.say('zstd', 'plain', this.batch([{}], { compressionType: ZSTD }), 6);
  }

  private async sequences(): Promise<void> {
    const send = async (
      what: string,
      baseSequence: number,
      producerEpoch = 1,
      options: RecordBatchOptions = {},
    ): Promise<void> => {
      const producer = { producerId: 4242, producerEpoch, baseSequence, ...options };
      const text = `${what}: epoch ${producerEpoch}, sequence ${baseSequence}`;
      await this.say(text, 'sequences', this.batch([{}], producer));
    };
    await send('first', 3);
    await send('next', 4);
    await send('again', 3);
    await send('gap', 6);
    await send('old epoch', 5, 0);
    await send('new epoch', 5, 2);
    await send('new epoch', 0, 2);
    await send('in no transaction', 1, 2, { isTransactional: true });
  }

  private async requests(): Promise<void> {
    const good = (): Buffer => this.batch([{}]);
    await this.say('nobody knows it', 'nope', good());
    await this.say('only clients of Kafka write there', '__transaction_state', good());
    for (const acks of [2, -2]) {
      await this.ask(`acks ${acks}`, [['plain', [{ index: 0, records: good() }]]], acks);
      const bad = [{ index: 0, records: Buffer.concat([good(), good()]) }];
      await this.ask(`acks ${acks}, two batches`, [['plain', bad]], acks);
      await this.ask(`acks ${acks}, unknown`, [['nope', [{ index: 0, records: good() }]]], acks);
    }
    await this.ask('no such partition', [['plain', [{ index: 9, records: good() }]]]);
    await this.ask('no topics', []);
    const one = this.batch([{ value: 'one' }]);
    const two = this.batch([{ value: 'two' }, { value: 'two' }]);
    const both = [one, two].map((records) => ({ index: 0, records }));
    await this.ask('a partition twice', [['twice', both]]);
    await this.ask('a topic twice', [
      ['twice', [{ index: 1, records: one }]],
      ['twice', [{ index: 1, records: two }]],
    ]);
    await this.ask('after that', [['twice', both.slice(0, 1)]]);
  }

  /** Checks the sequence number that a transaction's first batch must have, also after a rejected attempt. */
  private async transactions(): Promise<void> {
    const producer = await this.initProducer('first');
    await this.sendIn(producer, 12, 5);
    await this.sendIn(producer, 12, 0);
    await this.sendIn(producer, 12, 1);
    await this.sendIn(producer, 12, 5);
    const older = await this.initProducer('older');
    await this.sendIn(older, 11, 3);
    const topics = [{ name: 'sequences', partitions: [1] }];
    const { transactionalId, producerId, producerEpoch } = older;
    await this.client.requestAny('AddPartitionsToTxn', 3, {
      transactions: [],
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics,
    });
    await this.sendIn(older, 11, 4);
    await this.sendIn(older, 11, 3);
    await this.sendIn(older, 11, 4);
  }

  /** Runs a transaction with the maximum producer epoch, which a marker cannot bump. */
  private async lastEpoch(): Promise<void> {
    const configs = [
      { name: 'transaction.partition.verification.enable', configOperation: 0, value: 'false' },
    ];
    const resources = [{ resourceType: 4, resourceName: '', configs }];
    await this.client.requestAny('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
    const producer = { transactionalId: 'last', producerId: 4243, producerEpoch: 0x7fff };
    await this.sendIn(producer, 11, 0);
    for (const producerEpoch of [0x7ffe, 0x7fff, 0x7fff]) {
      const topics = [{ name: 'sequences', partitionIndexes: [1] }];
      const marker = { producerId: 4243, producerEpoch, transactionResult: true, topics };
      const markers = [{ ...marker, coordinatorEpoch: 0, transactionVersion: 2 }];
      const answer = await this.client.requestAny('WriteTxnMarkers', 2, { markers });
      this.lines.push(`marker of epoch ${producerEpoch}`, `  ${JSON.stringify(answer)}`);
    }
  }

  private async initProducer(transactionalId: string): Promise<Producer> {
    for (;;) {
      const key = { key: '', keyType: 1, coordinatorKeys: [transactionalId] };
      await this.client.requestAny('FindCoordinator', 4, key);
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      const asked = { ...request, producerId: -1, producerEpoch: -1 };
      const reply = await this.client.requestAny('InitProducerId', 5, asked);
      const { errorCode, producerId, producerEpoch } = reply as Message & Producer;
      if (errorCode === 0) return { transactionalId, producerId, producerEpoch };
    }
  }

  private async sendIn(producer: Producer, version: number, baseSequence: number): Promise<void> {
    const { transactionalId, producerId, producerEpoch } = producer;
    const options = { producerId, producerEpoch, baseSequence, isTransactional: true };
    const part = { index: 1, records: this.batch([{}], options) };
    const what = `${transactionalId}, v${version}, sequence ${baseSequence}`;
    await this.ask(what, [['sequences', [part]]], -1, version, transactionalId);
  }

  private batch(records: readonly Given[], options: RecordBatchOptions = {}): Buffer {
    const builder = new RecordBatchBuilder(options);
    for (const { key = 'key', value = 'value', timestamp = this.nowMs } of records) {
      builder.append(timestamp, key === null ? null : Buffer.from(key), Buffer.from(value));
    }
    return builder.build();
  }

  private async say(what: string, topic: string, records: Buffer, version = VERSION) {
    await this.ask(what, [[topic, [{ index: 0, records }]]], -1, version);
  }

  private async ask(
    what: string,
    topics: readonly (readonly [string, readonly Part[]])[],
    acks = -1,
    version = VERSION,
    transactionalId: string | null = null,
  ): Promise<void> {
    const topicData = topics.map(([name, partitionData]) => ({ name, partitionData }));
    const request = { transactionalId, acks, timeoutMs: 30 * SECOND_MS, topicData };
    const where = topics.length === 1 ? `${topics[0]![0]}: ` : '';
    this.lines.push(`${where}${what}`);
    for (const { name, partitionResponses } of await this.produce(version, request)) {
      for (const answer of partitionResponses as Message[]) {
        this.lines.push(...`  ${name}-${answer['index']} ${this.readable(answer)}`.split('\n'));
      }
    }
  }

  /** Produces with retries, because a new topic's leader and a dynamic config take a moment to apply. */
  private async produce(version: number, request: Message): Promise<readonly Message[]> {
    for (let tries = 0; ; tries++) {
      const { responses } = await this.client.requestAny('Produce', version, request);
      const [first] = responses as { partitionResponses: { errorCode: number }[] }[];
      const errorCode = first?.partitionResponses[0]?.errorCode ?? 0;
      if (!RETRIED.has(errorCode) || tries === TRIES_MAX) return responses as Message[];
    }
  }

  private readable(answer: Message): string {
    const { errorCode, baseOffset, logAppendTimeMs, logStartOffset } = answer;
    const { recordErrors, errorMessage } = answer;
    const offsets = `offset ${baseOffset}, start ${logStartOffset}, time ${logAppendTimeMs}`;
    const lines = [`${errorName(errorCode as number)} ${offsets}`];
    if (errorMessage !== null) lines.push(`    ${errorMessage}`);
    for (const { batchIndex, batchIndexErrorMessage } of recordErrors as Message[]) {
      lines.push(`    ${batchIndex}: ${batchIndexErrorMessage}`);
    }
    return lines
      .join('\n')
      .replace(/-922\d{16}/g, 'the beginning')
      .replace(/\b1\d{12}\b/g, (ms) => {
        const days = Math.round((Number(ms) - this.nowMs) / DAY_MS);
        return days === 0 ? 'now' : `now${days > 0 ? '+' : ''}${days}d`;
      });
  }
}
