/** The plug-in interface. Built-in connectors, converters, transforms and predicates use nothing else. */
import type { BrokerLogger } from '../../base/logger.ts';
import type { ConfigDefinition, Problem, RawConfig } from './config.ts';
import type { Data } from './data.ts';
import type {
  ConnectRecord,
  Flat,
  Position,
  SinkRecord,
  SourceRecord,
  TopicPartition,
  TopicPartitionOffset,
} from './record.ts';

/** The version of Apache Kafka whose built-in plug-ins are reimplemented here. */
export const CONNECT_VERSION = '4.4.0';
/** The versions of such a plug-in. A config in the config topic may pin one of `formerVersions`. */
export const KAFKA_PLUGIN_VERSIONS: Pick<PluginBase<never, never>, 'version' | 'formerVersions'> = {
  version: CONNECT_VERSION,
  formerVersions: ['4.3.1'],
};

type PluginBase<Kind, Config> = {
  readonly kind: Kind;
  /** The name by which configs refer to the plug-in, such as a Java class name. */
  readonly className: string;
  readonly version: string;
  /** The earlier versions that this one replaces. A config that pins one of them in `plugin.version` stays valid. */
  readonly formerVersions?: readonly string[];
  readonly config: ConfigDefinition<Config>;
};

export type TaskContext = {
  /** The connector's name. */
  readonly connector: string;
  /** The task's number within the connector, from 0. */
  readonly taskId: number;
  /** Aborted when the task must stop. A pending `poll`, `put` or `flush` should then settle promptly. */
  readonly signal: AbortSignal;
  readonly log: BrokerLogger;
  /** Asks the worker to call `taskConfigs` again. */
  reconfigure(): void;
};

/** A local file that the setting `key` names. `isSecret` marks a key, a certificate or a password file. */
export type NamedFile = {
  readonly key: string;
  readonly path: string;
  readonly isSecret?: boolean;
};

type ConnectorBase<Kind, Config> = PluginBase<Kind, Config> & {
  /** The `task.class` of the task configs, which a Java worker needs to take over. */
  readonly taskClassName?: string;
  /**
   * Returns the local files that the connector opens with this config, so that the worker can refuse those that its
   * operator has not allowed. The worker itself finds the settings that end in `keystore.location` or `truststore.location`.
   */
  files?(config: Config): readonly NamedFile[];
  /** Checks what single settings cannot: combinations, libraries, connectivity. Called if every setting parses. */
  validate?(config: Config): Promise<readonly Problem[]>;
  /**
   * Returns, for each task, the settings that are added to the connector's config.
   * Default: one task for a source, `maxTasks` tasks for a sink.
   */
  taskConfigs?(config: Config, maxTasks: number): Promise<readonly Flat[]>;
  /** Called before the REST API alters or resets offsets. Throws to reject the change. */
  alterOffsets?(config: Config, positions: readonly Position[]): Promise<void>;
};

export type SourceContext = TaskContext & {
  /** Returns the stored offset of a source partition, or null. */
  offset(partition: Flat): Promise<Flat | null>;
};

export type SourceTask = {
  /** Waits for the next records. It may return none. */
  poll(): Promise<readonly SourceRecord[]>;
  /** Called when the broker has acknowledged a record, in the order of its partition. Its transaction may still abort. */
  acknowledged?(record: SourceRecord, offset: number): void;
  /** Called after the worker has stored these offsets. */
  committed?(positions: readonly Position[]): Promise<void>;
  close(): Promise<void>;
};

export type SourcePlugin<Config = unknown> = ConnectorBase<'source', Config> & {
  /** Returns whether the connector can resume exactly from its offsets with this config. */
  exactlyOnce?(config: Config): boolean;
  create(config: Config, context: SourceContext): Promise<SourceTask>;
};

export type SinkContext = TaskContext & {
  /** Whether the connector has a dead letter queue, which keeps the records that the sink rejects. */
  readonly hasDeadLetterQueue?: boolean;
  /**
   * Makes the worker continue a partition at this offset. It may be called from `assigned` and `put`.
   *
   * `lastTimestamp` is that of the record before the offset, as the sink received it. The task fails if the partition now
   * has another record there, because its topic was recreated or restored.
   */
  seek(next: TopicPartitionOffset, lastTimestamp?: number): void;
  /**
   * Reports a record that the target refuses. It resolves, and the record is skipped, only if `errors.tolerance` is `all`
   * and the connector has a dead letter queue or `errors.log.enable=true`. Otherwise it rejects, and the task fails.
   */
  reject(record: SinkRecord, error: Error): Promise<void>;
  /**
   * Reports a record that the sink omits because a setting of its own says so. The worker logs and counts the record,
   * and writes it to the dead letter queue if there is one. `errors.tolerance` does not apply.
   */
  skip(record: SinkRecord, error: Error): Promise<void>;
  /**
   * Reports records that the sink does not write and that are no dead letters, such as outdated ones. The worker counts
   * them as skipped, and logs one line with their offsets and `reason`, which must not quote their contents.
   */
  omit(records: readonly SinkRecord[], reason: string): void;
};

/** The worker never calls two methods of a sink task concurrently. */
export type SinkTask = {
  /**
   * Writes or buffers records. After a `RetriableError` the worker passes the same records again. An idle worker
   * calls it with no records about once a second, so that the task can act on time.
   */
  put(records: readonly SinkRecord[]): Promise<void>;
  /**
   * Receives the next offset of each partition, and returns the offsets that may be committed. A partition that is
   * omitted from the result is not committed. Default: everything that `put` accepted is committed.
   */
  flush?(current: readonly TopicPartitionOffset[]): Promise<readonly TopicPartitionOffset[]>;
  assigned?(partitions: readonly TopicPartition[]): Promise<void>;
  revoked?(partitions: readonly TopicPartition[]): Promise<void>;
  close(): Promise<void>;
};

export type SinkPlugin<Config = unknown> = ConnectorBase<'sink', Config> & {
  create(config: Config, context: SinkContext): Promise<SinkTask>;
};

/** Returns the changed record, or null to drop it. Other properties, such as `origin`, must be kept. */
export type Transform = <R extends ConnectRecord>(record: R) => R | null;

export type TransformPlugin<Config = unknown> = PluginBase<'transformation', Config> & {
  /** `warn` logs a warning for the task. It is absent while a config is only validated. */
  create(config: Config, warn?: (message: string) => void): Transform;
};

export type Predicate = (record: ConnectRecord) => boolean;

export type PredicatePlugin<Config = unknown> = PluginBase<'predicate', Config> & {
  create(config: Config): Predicate;
};

export type ConverterRole = 'key' | 'value' | 'header';

/** A converter returns a promise only when it must wait, for example for a schema registry. */
export type Converter = {
  encode(topic: string, data: Data): Uint8Array | null | Promise<Uint8Array | null>;
  /** `headers` are those of the record whose key or value is decoded. One of them can identify its schema. */
  decode(
    topic: string,
    bytes: Uint8Array | null,
    headers?: readonly { readonly key: string; readonly value: Buffer | null }[],
  ): Data | Promise<Data>;
};

export type ConverterContext = {
  readonly role: ConverterRole;
  /** Logs a warning for the task. It is absent while a config is only validated. */
  readonly warn?: ((message: string) => void) | undefined;
};

export type ConverterPlugin<Config = unknown> = PluginBase<'converter', Config> & {
  /** Default: key and value. */
  readonly roles?: readonly ConverterRole[];
  create(config: Config, context: ConverterContext): Converter;
};

export type ConnectorPlugin = SourcePlugin | SinkPlugin;
export type Plugin = ConnectorPlugin | TransformPlugin | PredicatePlugin | ConverterPlugin;

/** Parses a converter's config and creates the converter. Like Java's worker, it supplies `converter.type`. */
export function createConverter(
  plugin: ConverterPlugin,
  raw: RawConfig,
  role: ConverterRole,
  warn?: ConverterContext['warn'],
): Converter {
  return plugin.create(plugin.config.parse({ ...raw, 'converter.type': role }), { role, warn });
}
