/**
 * The wire format of Confluent's serializers: a record has its schema id as a prefix, or its schema GUID in a header.
 * https://docs.confluent.io/platform/current/schema-registry/fundamentals/serdes-develop/
 */
import { formatUuid } from './uuid-text.ts';

/** A schema's id (a number) or its GUID (a string). */
export type SchemaId = number | string;

export type RecordPart = 'key' | 'value';

/** A key or value without its framing. A Protobuf payload begins with its message indexes. */
export type Framed = { readonly schemaId: SchemaId; readonly payload: Buffer };

export type RecordHeaders = readonly { readonly key: string; readonly value: Buffer | null }[];

export type RecordParts = { readonly [part in RecordPart]: Buffer | null } & {
  readonly headers: RecordHeaders;
};

/** The names of the headers that can identify the schema of the key or the value. */
export const SCHEMA_ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const;

const ID_MAGIC = 0;
const GUID_MAGIC = 1;
const ID_BYTES = 5;
const GUID_BYTES = 17;

/** Returns a cache key for a schema. An id is unique only in its subject's context, and a GUID is unique everywhere. */
export function schemaKey(id: SchemaId, subject: string): string {
  return typeof id === 'string' ? id : `${id}/${subject}`;
}

/** Prefixes a payload with the magic byte and a schema id. */
export function withSchemaId(id: number, payload: Buffer): Buffer {
  const record = Buffer.allocUnsafe(ID_BYTES + payload.length);
  record[0] = ID_MAGIC;
  record.writeUInt32BE(id, 1);
  record.set(payload, ID_BYTES);
  return record;
}

/**
 * Returns the schema id of a key or value, or null if it has none. `header` is the value of the matching header in
 * `SCHEMA_ID_HEADERS`.
 */
export function findSchemaId(bytes: Buffer, header: Buffer | null): SchemaId | null {
  if (isGuidHeader(header)) return formatUuid(header.subarray(1, GUID_BYTES));
  return bytes.length < ID_BYTES || bytes[0] !== ID_MAGIC ? null : bytes.readUInt32BE(1);
}

/** Splits a key or value into its schema id and its payload. Returns null if it has no schema id. */
export function unframe(bytes: Buffer, header: Buffer | null = null): Framed | null {
  const schemaId = findSchemaId(bytes, header);
  if (schemaId === null) return null;
  if (typeof schemaId === 'number') return { schemaId, payload: bytes.subarray(ID_BYTES) };
  // The header of a Protobuf record also holds the message indexes.
  const indexes = header!.subarray(GUID_BYTES);
  return { schemaId, payload: indexes.length === 0 ? bytes : Buffer.concat([indexes, bytes]) };
}

/** Splits a record's key or value. Returns null if that part is null or has no schema id. */
export function framedPart(record: RecordParts, part: RecordPart): Framed | null {
  const bytes = record[part];
  return bytes && unframe(bytes, schemaHeader(record.headers, part));
}

/** Returns the value of the header that identifies the schema of a part. As in Java, the last such header counts. */
export function schemaHeader(headers: RecordHeaders, part: RecordPart): Buffer | null {
  return headers.findLast(({ key }) => key === SCHEMA_ID_HEADERS[part])?.value ?? null;
}

function isGuidHeader(header: Buffer | null): header is Buffer {
  return header !== null && header.length >= GUID_BYTES && header[0] === GUID_MAGIC;
}
