/**
 * The settings of a Connect worker, as plain data that can be passed to its process.
 * `connect/start/worker-properties.ts` reads them from Java's worker properties.
 */

import type { ClientOptions } from '../../../client/client.ts';
import type { JavaSettings } from '../../java/java-plugins.ts';

/** A config as text, before it is parsed: the properties of a connector, a task or a converter. */
export type Properties = ReadonlyMap<string, string>;

/** An internal topic, and how to create it if it is missing. */
export type StorageTopic = {
  readonly name: string;
  readonly partitions: number;
  /** Undefined if it is not set: the topic then gets three replicas, or one for each broker of a smaller cluster. */
  readonly replicationFactor: number | undefined;
  /** Further topic configs, such as `offset.storage.min.insync.replicas` without its prefix. */
  readonly configs: Properties;
  /** The setting that forbids creating the topic, if one does. */
  readonly creationDisabledBy?: string | undefined;
};

/** The `TopicLog` options that all internal topics share. A worker reads committed records only. */
export const STORAGE_LOG_OPTIONS = {
  contents: "Connect's state",
  fetch: { isCommittedOnly: true },
} as const;

export type DistributedMode = {
  readonly kind: 'distributed';
  /** `group.id`. */
  readonly groupId: string;
  readonly configTopic: StorageTopic;
  readonly offsetTopic: StorageTopic;
  readonly statusTopic: StorageTopic;
  /** `session.timeout.ms`. */
  readonly sessionTimeoutMs: number;
  /** `heartbeat.interval.ms`. */
  readonly heartbeatIntervalMs: number;
  /** `rebalance.timeout.ms`. */
  readonly rebalanceTimeoutMs: number;
  /** `exactly.once.source.support`. */
  readonly exactlyOnce: 'disabled' | 'preparing' | 'enabled';
};

/** A single worker that keeps connector configs and statuses in memory. */
export type StandaloneMode = {
  readonly kind: 'standalone';
  /** `offset.storage.file.filename`. */
  readonly offsetFile: string;
  /** Set if the settings name no file. `offsetFile` is then only that of the first cluster. */
  readonly isDefaultFile?: boolean;
};

export type WorkerSettings = {
  readonly mode: DistributedMode | StandaloneMode;
  /** The connection of the worker itself: `bootstrap.servers` and the security settings without a prefix. */
  readonly client: ClientOptions;
  /** The worker's `producer.*`, `consumer.*` and `admin.*` settings, without the prefix. */
  readonly producer: Properties;
  readonly consumer: Properties;
  readonly admin: Properties;
  /** `connector.client.config.override.policy`: which client settings a connector may override. */
  readonly overridePolicy: OverridePolicy;
  /** `key.converter`, `value.converter` and `header.converter` with their settings, under their full names. */
  readonly converters: Properties;
  /** `config.providers` and `config.providers.*`, under their full names. */
  readonly configProviders: Properties;
  /** `offset.flush.interval.ms`. */
  readonly offsetFlushIntervalMs: number;
  /** `offset.flush.timeout.ms`. */
  readonly offsetFlushTimeoutMs: number;
  /** `task.shutdown.graceful.timeout.ms`. */
  readonly taskShutdownTimeoutMs: number;
  /** `topic.creation.enable`. */
  readonly createsTopics: boolean;
  /** `topic.tracking.enable`. */
  readonly tracksTopics: boolean;
  /** `topic.tracking.allow.reset`. */
  readonly allowsTopicReset: boolean;
  /** The absolute paths of the modules that `--plugin` names. */
  readonly pluginFiles: readonly string[];
  readonly java: JavaSettings;
  readonly files: FileRules;
};

/** Which local files connectors may name. `file-access.ts` applies the rules. */
export type FileRules = {
  /** Why connectors may use only `allowedPaths`, or null if they may use every file outside `deniedPaths`. */
  readonly confinedBecause: string | null;
  /** `odradek.allowed.paths`. */
  readonly allowedPaths: readonly string[];
  /** The data directories of the broker that has started the worker. */
  readonly deniedPaths: readonly string[];
  /** Set in a replaced container, whose worker may use neither the host's files nor its streams and Java plug-ins. */
  readonly hasNoFiles?: boolean;
};

/** `all`, or the only client settings that a connector may override. */
export type OverridePolicy = 'all' | readonly string[];

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';
const NONE: Properties = new Map();

/** The mode of a worker without settings. The names are those of Apache Kafka's `connect-distributed.properties`. */
export const DEFAULT_MODE: DistributedMode = {
  kind: 'distributed',
  groupId: 'connect-cluster',
  configTopic: storageTopic('connect-configs', 1),
  offsetTopic: storageTopic('connect-offsets', 25),
  statusTopic: storageTopic('connect-status', 5),
  sessionTimeoutMs: 10_000,
  heartbeatIntervalMs: 3000,
  rebalanceTimeoutMs: 60_000,
  exactlyOnce: 'disabled',
};

/** Returns the settings of a worker that is given nothing but a cluster. */
export function defaultWorkerSettings(client: ClientOptions): WorkerSettings {
  return {
    mode: DEFAULT_MODE,
    client,
    producer: NONE,
    consumer: NONE,
    admin: NONE,
    overridePolicy: 'all',
    converters: new Map([
      ['key.converter', JSON_CONVERTER],
      ['value.converter', JSON_CONVERTER],
      ['header.converter', 'org.apache.kafka.connect.storage.SimpleHeaderConverter'],
    ]),
    configProviders: NONE,
    offsetFlushIntervalMs: 60_000,
    offsetFlushTimeoutMs: 5000,
    taskShutdownTimeoutMs: 5000,
    createsTopics: true,
    tracksTopics: true,
    allowsTopicReset: true,
    pluginFiles: [],
    java: { pluginPath: [], preferred: [], options: [], timeoutMs: 300_000 },
    files: { confinedBecause: null, allowedPaths: [], deniedPaths: [] },
  };
}

function storageTopic(name: string, partitions: number): StorageTopic {
  return { name, partitions, replicationFactor: undefined, configs: NONE };
}

/** Returns the properties that start with `prefix`, without the prefix. */
export function propertiesWithPrefix(properties: Properties, prefix: string): Map<string, string> {
  const found = [...properties].filter(([name]) => name.startsWith(prefix));
  return new Map(found.map(([name, value]) => [name.slice(prefix.length), value]));
}
