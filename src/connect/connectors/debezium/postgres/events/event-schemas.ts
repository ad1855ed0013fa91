/** The schemas that are the same for every table. */
import type { Schema, StructSchema } from '../../../../data/data.ts';
import { arraySchema, primitiveSchema, structSchema } from '../../../../data/schemas.ts';
import { debeziumSchema } from './type-mapping.ts';

const STRING = primitiveSchema('string');
const INT64 = primitiveSchema('int64');
const optional = (schema: Schema): Schema => ({ ...schema, optional: true });

function struct(
  name: string,
  fields: Record<string, Schema>,
  isOptional: boolean = false,
): StructSchema {
  return structSchema(Object.entries(fields), { name, version: 1, optional: isOptional });
}

const SNAPSHOT = debeziumSchema('string', 'data.Enum', {
  allowed: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental',
});

export const SOURCE: StructSchema = struct('io.debezium.connector.postgresql.Source', {
  version: STRING,
  connector: STRING,
  name: STRING,
  ts_ms: INT64,
  snapshot: { ...SNAPSHOT, optional: true, default: 'false' },
  db: STRING,
  sequence: optional(STRING),
  ts_us: optional(INT64),
  ts_ns: optional(INT64),
  schema: STRING,
  table: STRING,
  txId: optional(INT64),
  lsn: optional(INT64),
  xmin: optional(INT64),
  origin: optional(STRING),
  origin_lsn: optional(INT64),
});

export const TRANSACTION_BLOCK: StructSchema = struct(
  'event.block',
  { id: STRING, total_order: INT64, data_collection_order: INT64 },
  true,
);

export function envelopeSchema(name: string, row: StructSchema): StructSchema {
  const times = { ts_ms: optional(INT64), ts_us: optional(INT64), ts_ns: optional(INT64) };
  const fields = {
    before: row,
    after: row,
    source: SOURCE,
    transaction: TRANSACTION_BLOCK,
    op: STRING,
    ...times,
  };
  return { ...struct(name, fields), version: 2 };
}

export const TABLE_EVENT_COUNT: StructSchema = struct(
  'event.collection',
  { data_collection: STRING, event_count: INT64 },
  true,
);
export const TRANSACTION_KEY: StructSchema = struct(
  'io.debezium.connector.common.TransactionMetadataKey',
  { id: STRING },
);
export const TRANSACTION_VALUE: StructSchema = struct(
  'io.debezium.connector.common.TransactionMetadataValue',
  {
    status: STRING,
    id: STRING,
    event_count: optional(INT64),
    data_collections: optional(arraySchema(TABLE_EVENT_COUNT)),
    ts_ms: INT64,
  },
);

export const HEARTBEAT_KEY: StructSchema = struct('io.debezium.connector.common.ServerNameKey', {
  serverName: STRING,
});
export const HEARTBEAT_VALUE: StructSchema = struct('io.debezium.connector.common.Heartbeat', {
  ts_ms: INT64,
});

export const MESSAGE_KEY: StructSchema = struct('io.debezium.connector.postgresql.MessageKey', {
  prefix: optional(STRING),
});

/** The schemas of a logical decoding message. The type of its content depends on `binary.handling.mode`. */
export function messageSchemas(content: Schema): {
  readonly block: StructSchema;
  readonly value: StructSchema;
} {
  const block = struct('io.debezium.connector.postgresql.Message', {
    prefix: optional(STRING),
    content: optional(content),
  });
  const fields = {
    op: STRING,
    ts_ms: optional(INT64),
    source: SOURCE,
    transaction: TRANSACTION_BLOCK,
    message: block,
  };
  return { block, value: struct('io.debezium.connector.postgresql.MessageValue', fields) };
}
