/** Implements `produce`, `records` and `group` of a hosted broker, with the JSON records of the HTTP API. */
import { types } from 'node:util';
import { stringifyExactly } from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';
import type { JsonRecord, QueryOf, ResultOf } from '../api/routes.ts';
import type { TestGroup } from '../groups/group-types.ts';
import type { NewRecord, ReadOptions, TestRecord } from '../topics/record-types.ts';
import { checkIsRecord, timestampOf } from '../topics/records.ts';
import { checkName } from '../topics/topic-access.ts';
import type { TestTopic, TopicAccess, TopicValues } from '../topics/topic-types.ts';
import type { BrokerApi } from './broker-api.ts';

const GET_GROUP = 'GET /testing/groups/:group';

export async function createTopic(api: BrokerApi, name: string, topic: TestTopic): Promise<void> {
  if (!isObject(topic as unknown))
    throw new TypeError(`topic ${name} must be an object, such as {}`);
  const records = Array.isArray(topic.records) ? topic.records.map(toJson) : topic.records;
  await api.call('POST /testing/topics', { body: { ...topic, name, records } });
}

export function hostedTopics<Values extends TopicValues>(api: BrokerApi): TopicAccess<Values> {
  return {
    produce: async (topic, records, query) => {
      checkName('topic', topic);
      const body = ([records].flat() as NewRecord[]).map(toJson);
      await api.wait('POST /testing/records/:topic', { id: topic, query, body });
    },
    records: async <Value>(topic: string, { decode, ...options }: ReadOptions<Value> = {}) => {
      checkName('topic', topic);
      const query = { ...options, ...(decode !== undefined && { rawValues: true }) };
      const found = await api.wait('GET /testing/records/:topic', { id: topic, query });
      if (found.warning !== undefined) process.emitWarning(found.warning, 'OdradekWarning');
      const records: TestRecord[] = [];
      for (const item of found.items) records.push(await fromJson(item, decode));
      return records as TestRecord<Value>[];
    },
    group: (groupId) => hostedGroup(api, groupId),
  };
}

function hostedGroup(api: BrokerApi, id: string): TestGroup {
  checkName('group', id);
  const get = (query?: QueryOf<typeof GET_GROUP>): Promise<ResultOf<typeof GET_GROUP>> =>
    api.wait(GET_GROUP, { id, query });
  return {
    ready: async (options) => (await get({ ...options, ready: true })).members!,
    caughtUp: async (options) => void (await get({ ...options, caughtUp: true })),
    offsets: async (options) => (await get(options)).offsets,
    reset: ({ timeoutMs, to, ...rest } = {}) =>
      api.wait('POST /testing/groups/:group/reset', {
        id,
        query: { timeoutMs },
        body: { ...rest, to: typeof to === 'string' ? to : to?.valueOf() },
      }),
  };
}

function toJson(record: NewRecord): object {
  checkIsRecord(record);
  const { key, value, headers, timestamp, ...rest } = record;
  return {
    ...rest,
    ...partOf('key', key),
    ...partOf('value', value),
    headers: mapHeaders(headers, (it) => (types.isUint8Array(it) ? { base64: base64Of(it) } : it)),
    timestamp: (timestamp ?? null) === null ? undefined : timestampOf(record, 0),
  };
}

/** Refuses an object such as a `Date`, whose JSON the broker could not tell from plain text or a tombstone. */
function partOf(part: 'key' | 'value', data: unknown): object {
  if (types.isUint8Array(data)) return { [`${part}Base64`]: base64Of(data) };
  if (isObject(data) && !/^[[{]/.test(stringifyExactly(data))) {
    throw new TypeError(
      `the ${part} of a record is an object whose JSON is no object or array: pass it as text or bytes`,
    );
  }
  return { [part]: data };
}

async function fromJson(item: JsonRecord, decode: ReadOptions['decode']): Promise<TestRecord> {
  const { topic, partition, offset, timestamp, keyBase64, valueBase64 } = item;
  // A JSON value can have a field `base64` too, but that cannot hold the value's own bytes.
  const part = (data: unknown, base64: string | null): unknown =>
    isObject(data) && data['base64'] === base64 ? bytesOf(base64) : data;
  const isCustom = decode !== undefined && valueBase64 !== null;
  const value = isCustom ? await decode(bytesOf(valueBase64)) : part(item.value, valueBase64);
  const key = part(item.key, keyBase64);
  const headers = mapHeaders(item.headers, (it) => (isObject(it) ? bytesOf(it['base64']) : it));
  return { topic, partition, offset, timestamp, key, value, headers } as TestRecord;
}

/** Converts each header value. Invalid headers are returned unchanged, for the validation that follows. */
function mapHeaders(headers: unknown, convert: (value: unknown) => unknown): unknown {
  if (!isObject(headers) || types.isMap(headers)) return headers;
  const entries = Object.entries(headers).map(([name, value]) => {
    if (value === undefined) throw new TypeError(`the header ${name} of a record is undefined`);
    return [name, Array.isArray(value) ? value.map(convert) : convert(value)];
  });
  return Object.fromEntries(entries);
}

function base64Of({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64');
}

function bytesOf(base64: unknown): Buffer {
  return Buffer.from(base64 as string, 'base64');
}
