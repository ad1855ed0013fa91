/** The schemas of the PostgreSQL source that are the same for every table. */
import type { Schema, StructSchema } from '../../../../data/data.ts';
import {
  INT64,
  optional,
  STRING,
  sourceSchema,
  struct,
  TRANSACTION_BLOCK,
} from '../../common/event-schemas.ts';

export const SOURCE: StructSchema = sourceSchema('postgresql', {
  schema: STRING,
  table: STRING,
  txId: optional(INT64),
  lsn: optional(INT64),
  xmin: optional(INT64),
  origin: optional(STRING),
  origin_lsn: optional(INT64),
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
