/** Parses a v3 produce record, whose key and value each declare their own format. */
import { parseIsoInstant } from '../../base/text/iso-instant.ts';
import type { ProducerRecord, SentRecord } from '../../client/producer/producer-types.ts';
import { wallMs } from '../../platform/real-time.ts';
import {
  decodeBase64,
  encodePlain,
  findFormat,
  needsSchema,
  schemasOf,
} from '../embedded-format.ts';
import {
  type Fields,
  findInteger,
  findItems,
  findText,
  getText,
  recordFieldsOf,
} from '../json-body.ts';
import { badRequest, partitionNotFound } from '../rest-error.ts';
import type { SchemaPort, SelectedSchema } from '../schema-port.ts';

export const RECORD_FIELDS: readonly string[] = [
  ...['partition_id', 'headers', 'key', 'value', 'timestamp'],
];
const DATA_FIELDS = [
  ...['type', 'subject', 'subject_name_strategy', 'schema_id', 'schema_version', 'schema', 'data'],
];
const SCHEMA_FIELDS = DATA_FIELDS.slice(1, -1);
const STRATEGIES = ['TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'];
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)$/i;

/** An encoded key or value, and its description for the response. */
type EncodedPart = { readonly bytes: Buffer | null; readonly report: object };

export type ProducedRecord = {
  readonly record: ProducerRecord;
  readonly key: EncodedPart | null;
  readonly value: EncodedPart | null;
};

export async function readRecord(
  topic: string,
  fields: Fields,
  schemas: SchemaPort | null,
): Promise<ProducedRecord> {
  const key = await readKeyOrValue(topic, 'key', fields, schemas);
  const value = await readKeyOrValue(topic, 'value', fields, schemas);
  const partition = findInteger(fields, 'partition_id');
  if (partition !== null && partition < 0) throw partitionNotFound();
  const headers = (findItems(fields, 'headers') ?? []).map((json) => {
    const header = recordFieldsOf(json, ['name', 'value'], 'a header');
    const text = header.get('value') ?? 'null';
    return { key: getText(header, 'name'), value: text === 'null' ? null : decodeBase64(text) };
  });
  const timestampMs = readTimestamp(findText(fields, 'timestamp'));
  const bytes = { key: key?.bytes ?? null, value: value?.bytes ?? null };
  return { record: { ...bytes, headers, timestampMs, partition }, key, value };
}

/** Returns the delivery report of a record that has been produced. */
export function reportOf(
  { key, value }: ProducedRecord,
  { partition, offset, timestampMs }: SentRecord,
  clusterId: string,
  topic: string,
): object {
  return {
    cluster_id: clusterId,
    topic_name: topic,
    partition_id: partition,
    offset,
    // Zero milliseconds are omitted from the timestamp, as Java's `Instant` prints it.
    timestamp: new Date(timestampMs).toISOString().replace('.000Z', 'Z'),
    ...(key !== null && { key: key.report }),
    ...(value !== null && { value: value.report }),
  };
}

function readTimestamp(text: string | null): number {
  if (text === null) return wallMs();
  const timestampMs = ISO_TIME.test(text) ? parseIsoInstant(text) : Number.NaN;
  if (Number.isFinite(timestampMs)) return timestampMs;
  throw badRequest(
    `timestamp=${text.slice(0, 100)} is not valid: expected a time such as 2021-02-05T19:14:42Z`,
  );
}

async function readKeyOrValue(
  topic: string,
  side: 'key' | 'value',
  record: Fields,
  schemas: SchemaPort | null,
): Promise<EncodedPart | null> {
  const json = record.get(side) ?? 'null';
  if (json === 'null') return null;
  const fields = recordFieldsOf(json, DATA_FIELDS, side);
  const type = findText(fields, 'type');
  const format = type === null ? null : formatNamed(type);
  if (format === undefined) throw badRequest(`type=${type} is not a valid format`);
  const data = fields.get('data') ?? 'null';
  if (format !== null && !needsSchema(format)) {
    const other = SCHEMA_FIELDS.find((name) => (fields.get(name) ?? 'null') !== 'null');
    if (other !== undefined) throw badRequest(`'type=${type}' cannot be used with '${other}'.`);
    const bytes = encodePlain(format, data);
    return { bytes, report: { type: format.toUpperCase(), size: bytes?.length ?? 0 } };
  }
  const port = schemasOf(schemas);
  const reference = { topic, isKey: side === 'key', format, ...readReference(fields) };
  const schema = await port.find(reference);
  const bytes = data === 'null' ? null : await port.encode(schema, data);
  return { bytes, report: reportOfSchema(schema, bytes) };
}

/** Returns the format for a `type` field. Version 3 adds STRING to the embedded formats. */
function formatNamed(type: string): ReturnType<typeof findFormat> | 'string' {
  return type.toUpperCase() === 'STRING' ? 'string' : findFormat(type);
}

function readReference(fields: Fields): {
  readonly subject: string | null;
  readonly subjectNameStrategy: string | null;
  readonly schemaId: number | null;
  readonly schemaVersion: number | null;
  readonly schema: string | null;
} {
  const reference = {
    subject: findText(fields, 'subject'),
    subjectNameStrategy: findText(fields, 'subject_name_strategy'),
    schemaId: findInteger(fields, 'schema_id'),
    schemaVersion: findInteger(fields, 'schema_version'),
    schema: findText(fields, 'schema'),
  };
  const { subject, subjectNameStrategy, schemaId, schemaVersion, schema } = reference;
  if (subject !== null && subjectNameStrategy !== null) {
    throw badRequest("Only one of 'subject_name_strategy' or 'subject' can be used.");
  }
  if ([schemaId, schemaVersion, schema].filter((it) => it !== null).length > 1) {
    throw badRequest("Only one of 'schema_id', 'schema_version' or 'schema' can be used.");
  }
  if (subjectNameStrategy !== null && !STRATEGIES.includes(subjectNameStrategy)) {
    throw badRequest(`subject_name_strategy must be one of ${STRATEGIES.join(', ')}`);
  }
  return reference;
}

function reportOfSchema(schema: SelectedSchema, bytes: Buffer | null): object {
  return {
    type: schema.format.toUpperCase(),
    subject: schema.subject,
    schema_id: schema.schemaId,
    ...(schema.schemaVersion !== null && { schema_version: schema.schemaVersion }),
    size: bytes?.length ?? 0,
  };
}
