/**
 * `POST /topics/{topic}` and `POST /topics/{topic}/partitions/{partition}`: produces a list of records. The response
 * has an offset or an error for each one.
 */
import type { SentRecord } from '../../client/producer/producer-types.ts';
import { wallMs } from '../../platform/real-time.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Caller } from '../callers.ts';
import { type EmbeddedFormat, encodePlain, needsSchema, schemasOf } from '../embedded-format.ts';
import { type Fields, findInteger, findText, getItems, recordFieldsOf } from '../json-body.ts';
import { formatOfBody } from '../media-type.ts';
import type { Handler } from '../rest-app.ts';
import {
  KAFKA_ERROR,
  partitionNotFound,
  RETRIABLE_KAFKA_ERROR,
  RestError,
  restErrorOf,
  topicNotFound,
  UNAUTHORIZED,
  unprocessable,
} from '../rest-error.ts';
import type { SchemaPort, SelectedSchema } from '../schema-port.ts';

const FIELDS = ['key_schema', 'key_schema_id', 'value_schema', 'value_schema_id', 'records'];
const RECORD_FIELDS = ['key', 'value', 'partition'];
const RECORDS_MAX = 100_000;

type NewRecord = {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly partition: number | null;
};

export async function produceToTopic([
  caller,
  { params, headers, body },
  reply,
]: Parameters<Handler>): Promise<object> {
  const topic = params['topic']!;
  const format = formatOfBody(headers);
  const fields = recordFieldsOf(body, FIELDS);
  const items = getItems(fields, 'records');
  if (items.length === 0) throw unprocessable('records may not be empty');
  if (items.length > RECORDS_MAX)
    throw unprocessable(`records must have at most ${RECORDS_MAX} entries`);
  const records = items.map((json) => recordFieldsOf(json, RECORD_FIELDS, 'a record'));
  const sides = await findSchemas(topic, format, fields, records, caller.schemas);
  // Encode all records first, so that nothing is sent if one of them is invalid.
  const encoded: NewRecord[] = [];
  for (const record of records) {
    encoded.push({
      key: await sides.key(record.get('key') ?? 'null'),
      value: await sides.value(record.get('value') ?? 'null'),
      partition: partitionOf(findInteger(record, 'partition'), params['partition']),
    });
  }
  await checkTopic(caller, topic, encoded);
  const offsets = await Promise.all(encoded.map((record) => sendOne(caller, topic, record)));
  if (offsets.some((it) => it.error_code === UNAUTHORIZED)) reply.code(403);
  return {
    offsets,
    key_schema_id: sides.keySchemaId,
    value_schema_id: sides.valueSchemaId,
  };
}

function partitionOf(ofRecord: number | null, ofPath: string | undefined): number | null {
  const partition = ofRecord ?? (ofPath === undefined ? null : Number(ofPath));
  if (partition === null || (Number.isSafeInteger(partition) && partition >= 0)) return partition;
  throw partitionNotFound();
}

async function checkTopic(
  { producer }: Caller,
  topic: string,
  records: readonly NewRecord[],
): Promise<void> {
  const known = await producer.loadTopic(topic).catch((error: { code?: number }) => {
    if (error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw topicNotFound();
    // Ignore other metadata errors here: sending fails with the same error, which is then reported per record.
    return null;
  });
  if (known === null) return;
  const partitionCount = known.partitions.length;
  const isThere = ({ partition }: NewRecord): boolean => (partition ?? 0) < partitionCount;
  if (!records.every(isThere)) throw partitionNotFound();
}

type ProducedOffset = {
  readonly partition: number | null;
  readonly offset: number | null;
  readonly error_code: number | null;
  readonly error: string | null;
};

async function sendOne(
  { producer }: Caller,
  topic: string,
  record: NewRecord,
): Promise<ProducedOffset> {
  let sent: SentRecord;
  try {
    sent = await producer.send(topic, { ...record, headers: [], timestampMs: wallMs() });
  } catch (error) {
    const { errorCode, message } = restErrorOf(error);
    const isNamed = errorCode === UNAUTHORIZED || errorCode === RETRIABLE_KAFKA_ERROR;
    const code = isNamed ? errorCode : KAFKA_ERROR;
    return { partition: null, offset: null, error_code: code, error: message };
  }
  return { partition: sent.partition, offset: sent.offset, error_code: null, error: null };
}

type Encode = (json: string) => Promise<Buffer | null>;

type KeyValueEncoders = {
  readonly key: Encode;
  readonly value: Encode;
  readonly keySchemaId: number | null;
  readonly valueSchemaId: number | null;
};

async function findSchemas(
  topic: string,
  format: EmbeddedFormat,
  fields: Fields,
  records: readonly Fields[],
  port: SchemaPort | null,
): Promise<KeyValueEncoders> {
  if (!needsSchema(format)) {
    const encode: Encode = async (json) => encodePlain(format, json);
    return { key: encode, value: encode, keySchemaId: null, valueSchemaId: null };
  }
  const schemas = schemasOf(port);
  const find = async (side: 'key' | 'value'): Promise<SelectedSchema | null> => {
    const schema = findText(fields, `${side}_schema`);
    const schemaId = findInteger(fields, `${side}_schema_id`);
    if (schema !== null || schemaId !== null) {
      return schemas.find({
        topic,
        isKey: side === 'key',
        format,
        subject: null,
        subjectNameStrategy: null,
        schemaId,
        schemaVersion: null,
        schema,
      });
    }
    if (records.every((record) => (record.get(side) ?? 'null') === 'null')) return null;
    const text = `Request includes ${side}s but does not include ${side} schema`;
    throw new RestError(side === 'key' ? 42201 : 42202, text);
  };
  const [key, value] = [await find('key'), await find('value')];
  const encodeBy =
    (schema: SelectedSchema | null): Encode =>
    async (json) =>
      schema === null || json === 'null' ? null : schemas.encode(schema, json);
  return {
    key: encodeBy(key),
    value: encodeBy(value),
    keySchemaId: key?.schemaId ?? null,
    valueSchemaId: value?.schemaId ?? null,
  };
}
