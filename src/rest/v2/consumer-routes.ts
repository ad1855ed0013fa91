/** The v2 routes below `/consumers/{group}`. */

import { invalidValue, typeReason } from '../../base/text/config-def.ts';
import { compileJavaLinear, JavaRegexError } from '../../base/text/java-regex/java-regex.ts';
import { RE2_PATTERN_CHARS_MAX, type Re2 } from '../../base/text/patterns/re2.ts';
import type { NewOffset } from '../../client/commit-offsets.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { sendJson } from '../../http/service-app.ts';
import type { Caller } from '../callers.ts';
import { decodeEmbedded, findFormat, needsSchema, schemasOf } from '../embedded-format.ts';
import {
  type Fields,
  fieldsOf,
  findInteger,
  findItems,
  findText,
  getInteger,
  getItems,
  getText,
} from '../json-body.ts';
import { acceptedOf } from '../media-type.ts';
import type { RestReply, RestRequest } from '../rest-app.ts';
import { partitionNotFound, RestError, restErrorOf, unprocessable } from '../rest-error.ts';
import type { Consumer, ConsumerSettings, OffsetReset } from './consumer.ts';
import type { Consumers } from './consumers.ts';

const SETTINGS = [
  ...['id', 'name', 'format', 'auto.offset.reset', 'auto.commit.enable'],
  ...['fetch.min.bytes', 'consumer.request.timeout.ms'],
];
const RESETS: readonly OffsetReset[] = ['earliest', 'latest', 'none'];
/** Confluent's default for `consumer.request.timeout.ms`. */
const REQUEST_TIMEOUT_MS = 1000;
const REQUEST_TIMEOUT_MS_MAX = 300_000;
/** The limit for the total size of keys and values in one response. */
const REPLY_BYTES_MAX = 16 * 1024 * 1024;
const MIN_BYTES_MAX = 10_000_000;
const PARTITIONS_MAX = 10_000;

export class ConsumerRoutes {
  private readonly consumers: Consumers;

  constructor(consumers: Consumers) {
    this.consumers = consumers;
  }

  create(caller: Caller, request: RestRequest): object {
    const group = request.params['group']!;
    const fields = fieldsOf(request.body, SETTINGS);
    const settings = readSettings(fields, this.consumers.requestTimeoutMs ?? REQUEST_TIMEOUT_MS);
    if (needsSchema(settings.format)) schemasOf(caller.schemas);
    const name = findText(fields, 'id') ?? findText(fields, 'name') ?? undefined;
    const instance = this.consumers.create(caller, group, settings, name);
    const path = [group, 'instances', instance].map(encodeURIComponent).join('/');
    const baseUri = `${request.protocol}://${request.host}/consumers/${path}`;
    return { instance_id: instance, base_uri: baseUri };
  }

  delete(caller: Caller, { params }: RestRequest): Promise<void> {
    return this.consumers.delete(caller, params['group']!, params['instance']!);
  }

  subscribe(caller: Caller, request: RestRequest): Promise<void> {
    const fields = fieldsOf(request.body, ['topics', 'topic_pattern']);
    const topics = findItems(fields, 'topics');
    const pattern = findText(fields, 'topic_pattern');
    if ((topics === null) === (pattern === null)) {
      throw unprocessable('a subscription requires exactly one of topics and topic_pattern');
    }
    return this.use(caller, request, async (consumer) => {
      if (topics?.length === 0) await consumer.unsubscribe();
      else if (topics !== null) consumer.subscribe({ kind: 'topics', names: topics.map(textOf) });
      else consumer.subscribe({ kind: 'pattern', pattern: compileTopicPattern(pattern!) });
    });
  }

  subscription(caller: Caller, request: RestRequest): Promise<object> {
    return this.use(caller, request, (consumer) => ({ topics: consumer.subscribedTopics }));
  }

  unsubscribe(caller: Caller, request: RestRequest): Promise<void> {
    return this.use(caller, request, (consumer) => consumer.unsubscribe());
  }

  assign(caller: Caller, request: RestRequest): Promise<void> {
    const partitions = readPartitions(request.body);
    return this.use(caller, request, (consumer) => consumer.assign(partitions));
  }

  assignment(caller: Caller, request: RestRequest): Promise<object> {
    return this.use(caller, request, ({ assignment }) => ({
      partitions: assignment.map(({ topic, partition }) => ({ topic, partition })),
    }));
  }

  seek(caller: Caller, request: RestRequest): Promise<void> {
    const positions = readOffsets(request.body).map(({ topic, partition, offset }) => {
      return { topic, partition, nextOffset: offset };
    });
    return this.use(caller, request, (consumer) => consumer.seek(positions));
  }

  seekTo(end: 'earliest' | 'latest', caller: Caller, request: RestRequest): Promise<void> {
    const partitions = readPartitions(request.body);
    return this.use(caller, request, (consumer) => consumer.seekTo(end, partitions));
  }

  /**
   * Commits the offsets in the request body or, without a body, those of all delivered records. The v2 API passes the
   * offset of the last consumed record, so the proxy commits that offset plus one.
   */
  async commit(caller: Caller, request: RestRequest): Promise<object> {
    const offsets = request.body ? readOffsets(request.body) : null;
    const next = offsets?.map((it) => ({ ...it, offset: it.offset + 1 })) ?? null;
    await this.use(caller, request, (consumer) => consumer.commit(next));
    return [];
  }

  async committed(caller: Caller, request: RestRequest): Promise<object> {
    if (!request.body) throw partitionNotFound();
    const partitions = readPartitions(request.body);
    const committed = await this.use(caller, request, (consumer) => {
      return consumer.fetchCommitted(partitions);
    });
    const offsets = committed.map(({ topic, partition, offset, metadata }) => {
      return { topic, partition, offset, metadata };
    });
    return { offsets };
  }

  /** Fetches records. The response is assembled as text, so that numbers keep all their digits. */
  read(caller: Caller, request: RestRequest, reply: RestReply): Promise<RestReply> {
    const { query, headers, raw } = request;
    const timeoutMs = numberOf('timeout', query['timeout']);
    const maxBytes = numberOf('max_bytes', query['max_bytes']);
    const { formats, takesAny } = acceptedOf(headers);
    return this.use(caller, request, async (consumer) => {
      const { format, requestTimeoutMs } = consumer.settings;
      if (!formats.includes(format) && !(takesAny && formats.length === 0)) {
        const text =
          'The requested embedded data format does not match the deserializer for this consumer instance';
        throw new RestError(40601, text);
      }
      const records = await consumer.read(
        timeoutMs <= 0 ? requestTimeoutMs : Math.min(timeoutMs, REQUEST_TIMEOUT_MS_MAX),
        maxBytes <= 0 ? REPLY_BYTES_MAX : Math.min(maxBytes, REPLY_BYTES_MAX),
      );
      if (raw.socket.destroyed) {
        consumer.putBack(records);
        return reply;
      }
      const texts = await this.textsOf(caller, consumer, records);
      consumer.noteRead(records.slice(0, texts.length));
      reply.type(`application/vnd.kafka.${format}.v2+json`);
      return sendJson(reply, `[${texts.join(',')}]`);
    });
  }

  /**
   * Returns the JSON text of each record, stopping at the first record that cannot be decoded. That record and all
   * later ones go back into the consumer's buffer. Throws the decoding error if no record precedes it.
   */
  private async textsOf(
    caller: Caller,
    consumer: Consumer,
    records: readonly FetchedRecord[],
  ): Promise<string[]> {
    const { format } = consumer.settings;
    const texts: string[] = [];
    for (const record of records) {
      const { topic, partition, offset } = record;
      try {
        const key = await decodeEmbedded(format, record, 'key', caller.schemas);
        const value = await decodeEmbedded(format, record, 'value', caller.schemas);
        const place = `"partition":${partition},"offset":${offset}`;
        texts.push(`{"topic":${JSON.stringify(topic)},"key":${key},"value":${value},${place}}`);
      } catch (error) {
        consumer.putBack(records.slice(texts.length));
        if (texts.length > 0) return texts;
        const { errorCode, message } = restErrorOf(error);
        throw new RestError(
          errorCode,
          `${message} (${topicPartitionKey(record)}, offset ${offset})`,
        );
      }
    }
    return texts;
  }

  private use<Result>(
    caller: Caller,
    { params }: RestRequest,
    work: (consumer: Consumer) => Result,
  ): Promise<Awaited<Result>> {
    return this.consumers.use(caller, params['group']!, params['instance']!, work);
  }
}

function readSettings(fields: Fields, defaultTimeoutMs: number): ConsumerSettings {
  const format = findFormat(findText(fields, 'format') ?? 'binary');
  if (format === undefined) throw unprocessable('Invalid format type.');
  const reset = findText(fields, 'auto.offset.reset') ?? 'latest';
  const offsetReset = RESETS.find((it) => it === reset.toLowerCase());
  if (offsetReset === undefined) {
    throw invalidConfig('auto.offset.reset', reset, `must be one of ${RESETS.join(', ')}`);
  }
  const commits = (findText(fields, 'auto.commit.enable') ?? 'true').toLowerCase();
  if (commits !== 'true' && commits !== 'false') {
    throw invalidConfig('enable.auto.commit', commits, typeReason('BOOLEAN'));
  }
  const minBytes = findInteger(fields, 'fetch.min.bytes') ?? -1;
  if (minBytes < -1 || minBytes > MIN_BYTES_MAX) {
    const constraints =
      'Invalid consumer configuration. It does not abide by the constraints: fetch.min.bytes';
    throw new RestError(40001, `${constraints} must be from -1 to ${MIN_BYTES_MAX}`, 422);
  }
  const requestTimeoutMs = findInteger(fields, 'consumer.request.timeout.ms') ?? defaultTimeoutMs;
  if (requestTimeoutMs < 0 || requestTimeoutMs > REQUEST_TIMEOUT_MS_MAX) {
    const why = `must be from 0 to ${REQUEST_TIMEOUT_MS_MAX}`;
    throw invalidConfig('consumer.request.timeout.ms', String(requestTimeoutMs), why);
  }
  return {
    format,
    offsetReset,
    isAutoCommitEnabled: commits === 'true',
    minBytes,
    requestTimeoutMs,
  };
}

function invalidConfig(name: string, value: string, why: string): RestError {
  const text = invalidValue(name, value.slice(0, 100), why);
  return new RestError(42204, `Invalid consumer configuration: ${text}`);
}

function readPartitions(body: unknown): TopicPartition[] {
  const items = getItems(fieldsOf(body, ['partitions']), 'partitions');
  checkCount('partitions', items);
  return items.map((json) =>
    topicPartitionOf(fieldsOf(json, ['topic', 'partition'], 'a partition')),
  );
}

function readOffsets(body: unknown): NewOffset[] {
  const items = getItems(fieldsOf(body, ['offsets']), 'offsets');
  checkCount('offsets', items);
  return items.map((json) => {
    const fields = fieldsOf(json, ['topic', 'partition', 'offset', 'metadata'], 'an offset');
    const offset = getInteger(fields, 'offset');
    if (offset < 0) throw unprocessable('offset must not be negative');
    return { ...topicPartitionOf(fields), offset, metadata: findText(fields, 'metadata') ?? '' };
  });
}

function checkCount(name: string, items: readonly string[]): void {
  if (items.length > PARTITIONS_MAX)
    throw unprocessable(`${name} must have at most ${PARTITIONS_MAX} entries`);
}

function topicPartitionOf(fields: Fields): TopicPartition {
  const partition = getInteger(fields, 'partition');
  if (partition < 0) throw unprocessable('partition must not be negative');
  return { topic: getText(fields, 'topic'), partition };
}

function textOf(json: string): string {
  if (json.startsWith('"')) return JSON.parse(json);
  throw unprocessable('topics must be an array of strings');
}

/** Compiles a topic pattern. As in Java, it must match the whole name. */
function compileTopicPattern(pattern: string): Re2 {
  if (pattern.length > RE2_PATTERN_CHARS_MAX) {
    throw unprocessable(`topic_pattern must have at most ${RE2_PATTERN_CHARS_MAX} characters`);
  }
  const compiled = compileJavaLinear(pattern, 'whole');
  if (!(compiled instanceof JavaRegexError)) return compiled;
  throw unprocessable(`topic_pattern: ${compiled.message}`);
}

function numberOf(name: string, text: unknown): number {
  if (text === undefined) return -1;
  if (typeof text === 'string' && /^-?\d{1,15}$/.test(text)) return Number(text);
  throw unprocessable(`${name} must be an integer, not ${JSON.stringify(text)}`);
}
