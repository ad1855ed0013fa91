/** The names with which Confluent's `AvroData` marks in a schema what the other type system lacks. */
import { LogicalName } from '../data.ts';

export const NAMESPACE = 'io.confluent.connect.avro';

export const AvroMarker = {
  /** The name of a struct that has a field for each branch of a union. */
  union: 'io.confluent.connect.avro.Union',
  /** The parameter with an enum's name, and the prefix of the parameters with its symbols. */
  enum: 'io.confluent.connect.avro.Enum',
  /** The record that stands for schemaless data. */
  anything: 'io.confluent.connect.avro.Anything',
  /** The record for an entry of a map whose keys are not required strings. */
  mapEntry: 'io.confluent.connect.avro.MapEntry',
  /** The name of a record for a struct without a name. */
  unnamed: 'io.confluent.connect.avro.ConnectDefault',
  recordDoc: 'io.confluent.connect.avro.record.doc',
  fieldDoc: 'io.confluent.connect.avro.field.doc.',
  /** The parameter of a schema whose default came from its Avro field. */
  fieldDefault: 'io.confluent.connect.avro.field.default',
  precision: 'connect.decimal.precision',
  fixedSize: 'connect.fixed.size',
} as const;

export const DEFAULT_PRECISION = 64;

/** Avro's `logicalType` by the name of Connect's logical type. */
export const LOGICAL_TYPES: ReadonlyMap<string | undefined, string> = new Map([
  [LogicalName.decimal, 'decimal'],
  [LogicalName.date, 'date'],
  [LogicalName.time, 'time-millis'],
  [LogicalName.timestamp, 'timestamp-millis'],
]);

export type AvroOptions = {
  /** `connect.meta.data`: whether Avro schemas have `connect.*` properties. */
  readonly hasMetadata: boolean;
  /** `enhanced.avro.schema.support`: whether enums are kept, and union branches have full names. */
  readonly isEnhanced: boolean;
  /** `scrub.invalid.names` */
  readonly scrubsNames: boolean;
  /** The inverse of `ignore.default.for.nullables`. */
  readonly replaceNullWithDefault: boolean;
};
