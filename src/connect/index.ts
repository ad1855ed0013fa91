/** `odradek/connect`: the interface for Connect plug-ins. This entry point must not load the worker or the broker. */
export {
  atLeast,
  between,
  type ConfigDefinition,
  type ConfigOf,
  defineConfig,
  nonEmpty,
  type Problem,
  setting,
} from '../core/connect-data/config.ts';
export {
  type Data,
  Narrow,
  NULL_DATA,
  type Schema,
  type SchemaOptions,
  Struct,
  type StructSchema,
  type Value,
} from '../core/connect-data/data.ts';
export { Decimal } from '../core/connect-data/decimal.ts';
export { ConnectError, DataError, RetriableError } from '../core/connect-data/errors.ts';
export type {
  Converter,
  Plugin,
  Predicate,
  SinkContext,
  SinkPlugin,
  SinkTask,
  SourceContext,
  SourcePlugin,
  SourceTask,
  TaskContext,
  Transform,
} from '../core/connect-data/plugin.ts';
export type {
  ConnectRecord,
  Flat,
  Position,
  SinkRecord,
  SourceRecord,
  TopicPartition,
  TopicPartitionOffset,
} from '../core/connect-data/record.ts';
export {
  arraySchema,
  dateSchema,
  decimalSchema,
  mapSchema,
  primitiveSchema,
  structSchema,
  timeSchema,
  timestampSchema,
} from '../core/connect-data/schemas.ts';
export {
  defineConverter,
  definePredicate,
  defineSink,
  defineSource,
  defineTransform,
} from './plugins/define.ts';
