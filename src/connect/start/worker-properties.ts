/** A Connect worker's settings: Java's worker properties file, and the `CONNECT_*` variables of its container images. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import type { ClientOptions } from '../../client/client.ts';
import { rejectUnsupportedSecurity } from '../../services/settings/server-properties.ts';
import {
  ServiceProperties,
  type ServiceSources,
} from '../../services/settings/service-properties.ts';
import {
  DEFAULT_MODE,
  type DistributedMode,
  defaultWorkerSettings,
  type FileRules,
  type OverridePolicy,
  type StandaloneMode,
  type StorageTopic,
  type WorkerSettings,
} from '../worker/settings/worker-settings.ts';

export type ModeKind = WorkerSettings['mode']['kind'];

/** A worker's settings apart from its connection, which is known only after an embedding broker has started. */
export type WorkerBehavior = Omit<WorkerSettings, 'client'>;

export type WorkerDefaults = {
  /** The mode if the settings imply none. With `isModeFixed`, the mode regardless of them. */
  readonly mode: ModeKind;
  readonly isModeFixed?: boolean;
  /** Overrides `group.id`. */
  readonly groupId?: string | undefined;
  readonly offsetFlushIntervalMs?: number;
  readonly pluginFiles?: readonly string[] | undefined;
};

const DEFAULT_OFFSET_FILE = 'connect-offsets.json';
const CREATES_INTERNAL_TOPICS = 'internal.topics.automatic.creation.enable';
const ANY = /./;
export const NO_CLIENT: ClientOptions = { bootstrapServers: '' };
const PRINCIPAL_SETTINGS = ['security.protocol', 'sasl.jaas.config', 'sasl.mechanism'];
/** Settings that only concern the JVM, class loading, JMX, or timing that has no counterpart here. */
const PREFIXES_WITHOUT_EFFECT = [
  ...['plugin.discovery', 'log4j.', 'internal.key.converter', 'internal.value.converter', 'metric'],
  ...['worker.sync.', 'worker.unsync.', 'connect.protocol', 'inter.worker.'],
  ...['retry.backoff.', 'reconnect.backoff.', 'request.timeout.ms', 'connections.max.idle.ms'],
  ...['metadata.max.age.ms', 'client.dns.lookup', 'send.buffer.bytes', 'receive.buffer.bytes'],
  ...['bootstrap.resolve.timeout.ms', 'metadata.cluster.check.enable'],
];

export function connectProperties(sources: ServiceSources): ServiceProperties {
  const properties = new ServiceProperties('CONNECT_', sources);
  properties.resolveVariables(sources.environment);
  return properties;
}

/** Reads everything but the listener and the connection. Throws a `UserError` for an invalid setting. */
export function readWorkerBehavior(
  properties: ServiceProperties,
  defaults: WorkerDefaults,
): WorkerBehavior {
  const base = defaultWorkerSettings(NO_CLIENT);
  rejectUnsupportedSecurity(properties);
  const users = "API clients authenticate with the credentials of the brokers' SASL users";
  properties.rejectUnless('rest.extension.classes', '', users);
  properties.rejectUnless('listeners.https.ssl.client.auth', 'none', users);
  for (const prefix of PREFIXES_WITHOUT_EFFECT) properties.withPrefix(prefix, /^/);
  if (properties.integer('scheduled.rebalance.max.delay.ms', 0)) {
    properties.warn(
      'scheduled.rebalance.max.delay.ms has no effect: the tasks of a lost worker move after session.timeout.ms',
    );
  }
  const converters = [...properties.withPrefix('', /^(?:key|value|header)\.converter(?:\.|$)/)];
  return {
    mode: readMode(properties, defaults),
    producer: readClientSettings(properties, 'producer.'),
    consumer: readClientSettings(properties, 'consumer.'),
    admin: readClientSettings(properties, 'admin.'),
    overridePolicy: readOverridePolicy(properties),
    converters: new Map([...base.converters, ...converters.filter(([, value]) => value !== '')]),
    configProviders: properties.withPrefix('', /^config\.providers(?:\.|$)/),
    offsetFlushIntervalMs:
      properties.integer('offset.flush.interval.ms', 1) ??
      defaults.offsetFlushIntervalMs ??
      base.offsetFlushIntervalMs,
    offsetFlushTimeoutMs:
      properties.integer('offset.flush.timeout.ms', 1) ?? base.offsetFlushTimeoutMs,
    taskShutdownTimeoutMs:
      properties.integer('task.shutdown.graceful.timeout.ms', 1) ?? base.taskShutdownTimeoutMs,
    createsTopics: properties.boolean('topic.creation.enable') ?? base.createsTopics,
    tracksTopics: properties.boolean('topic.tracking.enable') ?? base.tracksTopics,
    allowsTopicReset: properties.boolean('topic.tracking.allow.reset') ?? base.allowsTopicReset,
    ...readPlugins(properties, defaults.pluginFiles ?? [], base),
    files: readFileRules(properties),
  };
}

/** A directory or an archive among the plug-in files is an entry of `plugin.path`. */
function readPlugins(
  properties: ServiceProperties,
  given: readonly string[],
  base: WorkerSettings,
): Pick<WorkerSettings, 'pluginFiles' | 'java'> {
  const paths = [...(properties.list('odradek.plugins') ?? []), ...given].map((it) => resolve(it));
  const isJava = (path: string): boolean =>
    existsSync(path) && (/\.(?:jar|zip)$/i.test(path) || statSync(path).isDirectory());
  const pluginPath = (properties.list('plugin.path') ?? [])
    .filter(Boolean)
    .map((it) => resolve(it));
  for (const path of pluginPath)
    if (!existsSync(path)) properties.warn(`plugin.path: ${path} does not exist`);
  return {
    pluginFiles: paths.filter((it) => !isJava(it)),
    java: {
      pluginPath: [...pluginPath, ...paths.filter(isJava)],
      preferred: properties.list('odradek.java.prefer') ?? [],
      options: readJvmOptions(properties),
      timeoutMs: properties.integer('odradek.java.timeout.ms', 1000) ?? base.java.timeoutMs,
    },
  };
}

/** Splits the options at white space outside double quotes. */
export function readJvmOptions(properties: ServiceProperties): string[] {
  const words = properties.text('odradek.java.options')?.match(/(?:"[^"]*"|\S)+/g) ?? [];
  return words.map((it) => it.replaceAll('"', ''));
}

function readFileRules(properties: ServiceProperties): FileRules {
  const paths = properties.list('odradek.allowed.paths');
  return {
    confinedBecause: paths === undefined ? null : 'odradek.allowed.paths is set',
    allowedPaths: (paths ?? []).map((it) => resolve(it)),
    deniedPaths: [],
  };
}

function readMode(
  properties: ServiceProperties,
  defaults: WorkerDefaults,
): DistributedMode | StandaloneMode {
  const groupId = defaults.groupId ?? properties.text('group.id');
  const offsetFile = properties.text('offset.storage.file.filename');
  if (!defaults.isModeFixed && groupId !== undefined && offsetFile !== undefined) {
    throw new UserError(
      'group.id selects distributed mode and offset.storage.file.filename selects standalone mode: set only one',
    );
  }
  const implied =
    groupId !== undefined ? 'distributed' : offsetFile !== undefined ? 'standalone' : null;
  if ((defaults.isModeFixed ? defaults.mode : (implied ?? defaults.mode)) === 'distributed') {
    return readDistributedMode(properties, groupId ?? DEFAULT_MODE.groupId);
  }
  properties.rejectUnless(
    'exactly.once.source.support',
    'disabled',
    'it needs distributed mode, so set group.id',
  );
  return {
    kind: 'standalone',
    offsetFile: resolve(offsetFile ?? DEFAULT_OFFSET_FILE),
    isDefaultFile: offsetFile === undefined,
  };
}

function readDistributedMode(properties: ServiceProperties, groupId: string): DistributedMode {
  // Two groups must never share their topics, so the default names follow the group.
  const topicOf = (kind: string, base: StorageTopic): StorageTopic => {
    const name =
      groupId === DEFAULT_MODE.groupId ? base.name : base.name.replace('connect', () => groupId);
    return readStorageTopic(properties, `${kind}.storage.`, { ...base, name });
  };
  const mode: DistributedMode = {
    kind: 'distributed',
    groupId,
    configTopic: { ...topicOf('config', DEFAULT_MODE.configTopic), partitions: 1 },
    offsetTopic: topicOf('offset', DEFAULT_MODE.offsetTopic),
    statusTopic: topicOf('status', DEFAULT_MODE.statusTopic),
    sessionTimeoutMs: properties.integer('session.timeout.ms', 1) ?? DEFAULT_MODE.sessionTimeoutMs,
    heartbeatIntervalMs:
      properties.integer('heartbeat.interval.ms', 1) ?? DEFAULT_MODE.heartbeatIntervalMs,
    rebalanceTimeoutMs:
      properties.integer('rebalance.timeout.ms', 1) ?? DEFAULT_MODE.rebalanceTimeoutMs,
    exactlyOnce:
      properties.choice(['exactly.once.source.support'], ['disabled', 'preparing', 'enabled']) ??
      'disabled',
  };
  if (new Set([mode.configTopic.name, mode.offsetTopic.name, mode.statusTopic.name]).size < 3) {
    throw new UserError(
      'config.storage.topic, offset.storage.topic and status.storage.topic must be three topics',
    );
  }
  if (mode.heartbeatIntervalMs >= mode.sessionTimeoutMs) {
    throw new UserError(
      `heartbeat.interval.ms (${mode.heartbeatIntervalMs}) must be less than session.timeout.ms`,
    );
  }
  return mode;
}

function readStorageTopic(
  properties: ServiceProperties,
  prefix: string,
  base: StorageTopic,
): StorageTopic {
  return {
    name: properties.text(`${prefix}topic`) ?? base.name,
    partitions: properties.integer(`${prefix}partitions`, -1) ?? base.partitions,
    replicationFactor: properties.integer(`${prefix}replication.factor`, -1, 32_767),
    configs: properties.withPrefix(
      prefix,
      /^(?!(?:topic|partitions|replication\.factor|file\.filename)$)/,
    ),
    creationDisabledBy:
      properties.boolean(CREATES_INTERNAL_TOPICS) === false ? CREATES_INTERNAL_TOPICS : undefined,
  };
}

function readClientSettings(properties: ServiceProperties, prefix: string): Map<string, string> {
  const settings = properties.withPrefix(prefix, ANY);
  // Confluent's compose files set its monitoring interceptors, which change no record.
  if (/^(?:io\.confluent\.monitoring\.[\w.]+)?$/.test(settings.get('interceptor.classes') ?? '')) {
    if (settings.get('interceptor.classes'))
      properties.warn(`${prefix}interceptor.classes has no effect`);
    settings.delete('interceptor.classes');
  }
  return settings;
}

function readOverridePolicy(properties: ServiceProperties): OverridePolicy {
  const allowlist = properties.list('connector.client.config.override.allowlist') ?? [];
  const policies = { all: 'all', none: [], principal: PRINCIPAL_SETTINGS, allowlist } as const;
  const policy = properties.parsed(['connector.client.config.override.policy'], (value, origin) => {
    const name = value.replace(/^.*\.|ConnectorClientConfigOverridePolicy$/g, '').toLowerCase();
    if (Object.hasOwn(policies, name)) return policies[name as keyof typeof policies];
    throw new UserError(
      `${origin}: invalid value "${value}": expected All, None, Principal or Allowlist`,
    );
  });
  return policy ?? 'all';
}
