/**
 * The wire format of Confluent's serializers: a record has its schema id as a prefix, or its schema GUID in a header.
 * https://docs.confluent.io/platform/current/schema-registry/fundamentals/serdes-develop/
 */
export type FramedRecord = {
  /** The path of the schema in the registry's REST API. */
  readonly schemaPath: string;
  readonly payload: Buffer;
};

/** The names of the headers that can hold the schema GUID of the key or the value. */
export const SCHEMA_ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const;

const ID_MAGIC = 0;
const GUID_MAGIC = 1;
const ID_BYTES = 5;
const GUID_BYTES = 17;

/** Prefixes a payload with the magic byte and a schema id. `readSchemaId` is the inverse. */
export function withSchemaId(id: number, payload: Buffer): Buffer {
  const record = Buffer.allocUnsafe(ID_BYTES + payload.length);
  record[0] = ID_MAGIC;
  record.writeUInt32BE(id, 1);
  record.set(payload, ID_BYTES);
  return record;
}

/**
 * Returns a record's schema id (a number) or GUID (a string), or null if it has neither. `header` is the value of the
 * matching header in `SCHEMA_ID_HEADERS`.
 */
export function findSchemaId(record: Buffer, header: Buffer | null): number | string | null {
  if (header?.length === GUID_BYTES && header[0] === GUID_MAGIC) {
    return header.toString('hex', 1).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  }
  return record.length < ID_BYTES || record[0] !== ID_MAGIC ? null : record.readUInt32BE(1);
}

/**
 * Splits a record's key or value into its schema's path in the registry API and its payload. Returns null if it has no
 * schema id. `header` is the value of the matching header in `SCHEMA_ID_HEADERS`.
 */
export function readSchemaId(record: Buffer, header: Buffer | null): FramedRecord | null {
  const id = findSchemaId(record, header);
  if (id === null) return null;
  return typeof id === 'string'
    ? { schemaPath: `/schemas/guids/${id}`, payload: record }
    : { schemaPath: `/schemas/ids/${id}`, payload: record.subarray(ID_BYTES) };
}

type RecordParts = {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[];
};

/** Returns the schema path and payload of a record's key, or null if the key has no schema id. */
export function framedKey({ key, headers }: RecordParts): FramedRecord | null {
  return key === null ? null : readSchemaId(key, headerOf(SCHEMA_ID_HEADERS.key, headers));
}

export function framedValue({ value, headers }: RecordParts): FramedRecord | null {
  return value === null ? null : readSchemaId(value, headerOf(SCHEMA_ID_HEADERS.value, headers));
}

function headerOf(name: string, headers: RecordParts['headers']): Buffer | null {
  return headers.find(({ key }) => key === name)?.value ?? null;
}
