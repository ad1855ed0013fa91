/** The names with which Confluent's `ProtobufData` marks in a schema what the other type system lacks. */
import { LogicalName } from '../data.ts';

export const ProtobufMarker = {
  /** The parameter with a field's number. */
  tag: 'io.confluent.connect.protobuf.Tag',
  /** The prefix of the name of a struct that stands for a `oneof`. */
  union: 'io.confluent.connect.protobuf.Union.',
  /** The parameter with an enum's name, and the prefix of the parameters with the numbers of its values. */
  enum: 'io.confluent.connect.protobuf.Enum',
} as const;

/** The message type and its file for each logical type. */
export const LOGICAL_MESSAGES: ReadonlyMap<
  string | undefined,
  readonly [message: string, file: string]
> = new Map([
  [LogicalName.decimal, ['confluent.type.Decimal', 'confluent/type/decimal.proto']],
  [LogicalName.date, ['google.type.Date', 'google/type/date.proto']],
  [LogicalName.time, ['google.type.TimeOfDay', 'google/type/timeofday.proto']],
  [LogicalName.timestamp, ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto']],
]);

export type ProtobufOptions = {
  /** `enhanced.protobuf.schema.support`: whether schema names include the package. */
  readonly isEnhanced: boolean;
  /** `scrub.invalid.names` */
  readonly scrubsNames: boolean;
  /** `optional.for.nullables`: whether optional scalars get the label `optional`, which keeps a null apart from zero. */
  readonly hasOptionalLabels: boolean;
  /** The inverse of `ignore.default.for.nullables`. */
  readonly replaceNullWithDefault: boolean;
};
