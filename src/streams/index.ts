/** `odradek/streams`: Kafka Streams for TypeScript. This entry point must not load the broker. */

export {
  bigint64,
  bytes,
  float64,
  int32,
  int64,
  nullable,
  sessionWindowed,
  text,
  timeWindowed,
} from './api/codecs.ts';
export type {
  BranchedKStream,
  CogroupedKStream,
  EmitOption,
  FinalKTable,
  GlobalKTable,
  KGroupedStream,
  KGroupedTable,
  KStream,
  KTable,
  SessionWindowedKStream,
  TimeWindowedKStream,
} from './api/dsl.ts';
export { type JsonOptions, json, type StandardSchema } from './api/json.ts';
export type {
  AsyncCallContext,
  AsyncOptions,
  CodecFor,
  Codecs,
  Duration,
  ForeignKeyOptions,
  GlobalJoinOptions,
  JavaNames,
  Named,
  NamedOptions,
  Naming,
  OptionalStore,
  PartitionerOption,
  SourceOptions,
  StepOptions,
  StoreOptions,
  StreamJoinOptions,
  SuppressOptions,
  TableJoinOptions,
  TableOptions,
  TopicConfigs,
  WindowOptions,
} from './api/options.ts';
export {
  keyValueStore,
  type ProcessOptions,
  type Processor,
  type ProcessorContext,
  type ProcessorRecord,
  type StoreCodecs,
  type StoreDefinition,
  type WritableStore,
  windowStore,
} from './api/processor.ts';
export type {
  ClientConfig,
  ConnectionOptions,
  InstanceState,
  InstanceStatus,
  Logger,
  RestoreProgress,
  RunningApplication,
  StartOptions,
  StateChange,
  StoreQueries,
  TaskStatus,
} from './api/running-application.ts';
export {
  type RegistryCodecOptions,
  type RegistryOptions,
  type SchemaRegistry,
  schemaRegistry,
} from './api/schema-registry.ts';
export type {
  KeyRange,
  PlainKey,
  Queryable,
  StoreEntry,
  StoreReader,
  TimeRange,
} from './api/stores.ts';
export type { TestDriver, TestInput, TestOptions, TestOutput } from './api/test-driver.ts';
export {
  type OutputTopic,
  type Topic,
  type TopicPattern,
  topic,
  topicPattern,
} from './api/topic.ts';
export {
  type GraceOption,
  hopping,
  type SessionWindows,
  session,
  sliding,
  type TimeWindows,
  type TumblingOptions,
  tumbling,
} from './api/windows.ts';
export { type Application, type ApplicationOptions, streams } from './application.ts';
export type { Codec, Windowed } from './core/codec.ts';
export { RecordError, StreamsError, TopologyError } from './core/errors.ts';
export type { Header } from './core/message.ts';
export type { ErrorAction, FailedRecord, OnError } from './core/plan/graph.ts';
export type { InternalTopic } from './core/plan/topology.ts';
