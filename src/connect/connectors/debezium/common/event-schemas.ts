/** The schemas that are the same for every database and table. */
import type { Schema, StructSchema } from '../../../data/data.ts';
import { arraySchema, primitiveSchema, structSchema } from '../../../data/schemas.ts';
import { debeziumSchema } from './type-mapping.ts';

export const STRING: Schema = primitiveSchema('string');
export const INT64: Schema = primitiveSchema('int64');
export const optional = (schema: Schema): Schema => ({ ...schema, optional: true });

export function struct(
  name: string,
  fields: Record<string, Schema>,
  isOptional: boolean = false,
): StructSchema {
  return structSchema(Object.entries(fields), { name, version: 1, optional: isOptional });
}

const SNAPSHOT = debeziumSchema('string', 'data.Enum', {
  allowed: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental',
});

/** Returns the schema of a connector's `source` block, which ends with the connector's own fields. */
export function sourceSchema(connector: string, fields: Record<string, Schema>): StructSchema {
  return struct(`io.debezium.connector.${connector}.Source`, {
    version: STRING,
    connector: STRING,
    name: STRING,
    ts_ms: INT64,
    snapshot: { ...SNAPSHOT, optional: true, default: 'false' },
    db: STRING,
    sequence: optional(STRING),
    ts_us: optional(INT64),
    ts_ns: optional(INT64),
    ...fields,
  });
}

export const TRANSACTION_BLOCK: StructSchema = struct(
  'event.block',
  { id: STRING, total_order: INT64, data_collection_order: INT64 },
  true,
);

export function envelopeSchema(
  name: string,
  row: StructSchema,
  source: StructSchema,
): StructSchema {
  const times = { ts_ms: optional(INT64), ts_us: optional(INT64), ts_ns: optional(INT64) };
  const fields = {
    before: row,
    after: row,
    source,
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
