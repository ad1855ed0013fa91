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
} from './data/config.ts';
export {
  type Data,
  Narrow,
  NULL_DATA,
  type Schema,
  type SchemaOptions,
  Struct,
  type StructSchema,
  type Value,
} from './data/data.ts';
export { Decimal } from './data/decimal.ts';
export { ConnectError, DataError, RetriableError } from './data/errors.ts';
export type {
  Converter,
  ConverterContext,
  NamedFile,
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
} from './data/plugin.ts';
export type {
  ConnectRecord,
  Flat,
  Position,
  SinkRecord,
  SourceRecord,
  TopicPartition,
  TopicPartitionOffset,
} from './data/record.ts';
export {
  arraySchema,
  dateSchema,
  decimalSchema,
  mapSchema,
  primitiveSchema,
  structSchema,
  timeSchema,
  timestampSchema,
} from './data/schemas.ts';
export {
  defineConverter,
  definePredicate,
  defineSink,
  defineSource,
  defineTransform,
} from './worker/plugins/define.ts';
