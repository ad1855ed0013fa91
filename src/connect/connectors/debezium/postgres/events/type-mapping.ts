import type { PrimitiveType, Schema, Value } from '../../../../data/data.ts';
import { primitiveSchema } from '../../../../data/schemas.ts';

/** How the values of a PostgreSQL type appear in change events. */
export type TypeMapping = {
  readonly schema: Schema;
  /** Converts PostgreSQL's text. It returns null for a value that the schema cannot hold, such as a decimal NaN. */
  parse(text: string): Value;
  /** The value of a NOT NULL column that the log does not contain, as in the `before` of a delete. */
  readonly zero: Value;
};

/** Returns the schema of one of Debezium's logical types, such as `time.Date`. */
export function debeziumSchema(
  type: PrimitiveType,
  name: string,
  parameters?: Record<string, string>,
): Schema {
  return primitiveSchema(type, { name: `io.debezium.${name}`, version: 1, parameters });
}
