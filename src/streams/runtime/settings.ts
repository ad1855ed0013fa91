/** Validates the options of `start()` and applies their defaults. */

import { withoutCommands } from '../../base/text/workflow-commands.ts';
import type { ClientOptions } from '../../client/client.ts';
import { SECURITY_PROPERTY } from '../../client/client-properties.ts';
import type { FetchOptions } from '../../client/consumer/fetcher.ts';
import type { ProducerOptions } from '../../client/producer/producer-types.ts';
import { CompressionType } from '../../protocol/compression/compression.ts';
import type { Logger, StartOptions } from '../api/running-application.ts';
import { TopologyError } from '../core/errors.ts';
import type { Topology } from '../core/plan/topology.ts';
import { invalid, Options } from '../dsl/check-options.ts';
import { longestCallMs } from './async-calls.ts';

export type QuerySettings = {
  readonly host: string;
  readonly port: number;
  readonly token: string;
  readonly bind: string;
};

export type Settings = {
  readonly client: ClientOptions;
  readonly consumer: FetchOptions;
  readonly producer: ProducerOptions;
  readonly groupProtocol: 'classic' | 'streams';
  readonly isExactlyOnce: boolean;
  readonly commitIntervalMs: number;
  /** The longest time that one record can spend in async steps, with all their retries. */
  readonly asyncStepsMs: number;
  readonly hasCache: boolean;
  readonly bufferBytes: number;
  readonly stateDir: string | undefined;
  readonly standbyReplicas: number;
  readonly replicationFactor: number | undefined;
  readonly compressionType: CompressionType;
  readonly maxIdleMs: number;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly transactionTimeoutMs: number;
  readonly instanceId: string | undefined;
  readonly ignoresUnusedChangelogs: boolean;
  readonly queries: QuerySettings | undefined;
  readonly logger: Logger;
  readonly onStateChange: StartOptions['onStateChange'];
  readonly onRestore: StartOptions['onRestore'];
};

export const CONNECTION_OPTIONS: readonly string[] = ['bootstrapServers', 'security', 'clientId'];

const START_OPTIONS: readonly string[] = [
  ...CONNECTION_OPTIONS,
  ...['exactlyOnce', 'commitInterval', 'cache', 'bufferBytes', 'stateDir', 'standbyReplicas'],
  ...['replicationFactor', 'compression', 'maxTaskIdle', 'sessionTimeout', 'transactionTimeout'],
  ...['instanceId', 'ignoreUnusedChangelogs', 'queries', 'logger', 'groupProtocol'],
  ...['clientConfig', 'onStateChange', 'onRestore'],
];

/** The options that have no effect in a streams group, each with what to do instead. */
const CLASSIC_OPTIONS: Readonly<Record<string, string>> = {
  standbyReplicas: 'set the group config streams.num.standby.replicas instead',
  sessionTimeout: 'set the group config streams.session.timeout.ms instead',
  instanceId: 'static membership needs the classic group protocol',
};

const COMPRESSION_TYPES = {
  none: CompressionType.NONE,
  gzip: CompressionType.GZIP,
  snappy: CompressionType.SNAPPY,
  lz4: CompressionType.LZ4,
  zstd: CompressionType.ZSTD,
} as const;

/** The largest timeout that fits the int32 fields of the Kafka protocol. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

export function clientOptions(options: Options, applicationId: string): ClientOptions {
  const properties = options.read('security', (what, value) => {
    if (typeof value !== 'object' || value === null) throw invalid(what, 'an object', typeof value);
    for (const [name, setting] of Object.entries(value)) {
      if (SECURITY_PROPERTY.test(name) && typeof setting === 'string') continue;
      throw new TopologyError(
        `${what} takes strings for security.protocol, ssl.* and sasl.*, but has "${name}"`,
      );
    }
    return new Map<string, string>(Object.entries(value));
  });
  return {
    bootstrapServers: options.required('bootstrapServers', options.text('bootstrapServers')),
    clientId: options.text('clientId') ?? applicationId,
    properties,
  };
}

export function readSettings(topology: Topology, given: unknown): Settings {
  const options = new Options('start()', given, START_OPTIONS);
  const isExactlyOnce = options.flag('exactlyOnce') ?? false;
  const commitIntervalMs = options.duration('commitInterval') ?? (isExactlyOnce ? 100 : 1000);
  const steps = [...topology.graph.nodeByName.values()].flatMap((node) => node.asyncStep ?? []);
  const asyncStepsMs = steps.reduce((sum, step) => sum + longestCallMs(step), 0);
  // A commit can wait twice for each async step: for pending calls, and for the calls that flushing caches starts.
  const callsMs = 2 * asyncStepsMs;
  const openMs = commitIntervalMs + callsMs;
  const transactionTimeoutMs = options.duration('transactionTimeout') ?? 10_000 + openMs;
  if (!isExactlyOnce && options.raw('transactionTimeout') !== undefined) {
    throw new TopologyError('the option "transactionTimeout" needs "exactlyOnce"');
  }
  if (transactionTimeoutMs <= openMs) {
    throw new TopologyError(
      `the option "transactionTimeout" must exceed ${openMs} ms: the commit interval, and twice the ` +
        'timeouts and retries of the async steps',
    );
  }
  if (topology.patterns.length > 0 && options.raw('groupProtocol') === 'streams') {
    throw new TopologyError('a topic pattern needs the classic group protocol');
  }
  const compressions = Object.keys(COMPRESSION_TYPES) as (keyof typeof COMPRESSION_TYPES)[];
  return {
    client: clientOptions(options, topology.applicationId),
    ...readClientConfig(options),
    groupProtocol: readGroupProtocol(options),
    isExactlyOnce,
    commitIntervalMs,
    asyncStepsMs,
    hasCache: options.flag('cache') ?? true,
    bufferBytes: options.integer('bufferBytes', 0) ?? 32 * 1024 * 1024,
    stateDir: options.text('stateDir'),
    standbyReplicas: options.integer('standbyReplicas', 0) ?? 0,
    replicationFactor: options.integer('replicationFactor', 1, 32_767),
    compressionType: COMPRESSION_TYPES[options.oneOf('compression', compressions) ?? 'none'],
    maxIdleMs: options.raw('maxTaskIdle') === -1 ? -1 : (options.duration('maxTaskIdle') ?? 0),
    sessionTimeoutMs: Math.min(options.duration('sessionTimeout', 100) ?? 45_000, TIMEOUT_MAX_MS),
    rebalanceTimeoutMs: Math.min(60_000 + callsMs, TIMEOUT_MAX_MS),
    transactionTimeoutMs: Math.min(transactionTimeoutMs, TIMEOUT_MAX_MS),
    instanceId: options.name('instanceId'),
    ignoresUnusedChangelogs: options.flag('ignoreUnusedChangelogs') ?? false,
    queries: options.read('queries', querySettings),
    logger: options.read('logger', requireLogger) ?? defaultLogger(topology.applicationId),
    onStateChange: options.read('onStateChange', requireFunction),
    onRestore: options.read('onRestore', requireFunction),
  };
}

function readClientConfig(options: Options): Pick<Settings, 'consumer' | 'producer'> {
  const config = new Options('the option "clientConfig"', options.raw('clientConfig'), [
    ...['linger.ms', 'batch.size', 'buffer.memory', 'delivery.timeout.ms'],
    ...['fetch.max.wait.ms', 'fetch.max.bytes', 'max.partition.fetch.bytes'],
  ]);
  const int32 = (name: string, min: number): number | undefined =>
    config.integer(name, min, TIMEOUT_MAX_MS);
  return {
    producer: {
      lingerMs: int32('linger.ms', 0) ?? 20,
      batchBytes: int32('batch.size', 0) ?? 256 * 1024,
      bufferBytes: int32('buffer.memory', 0) ?? 16 * 1024 * 1024,
      retryMs: int32('delivery.timeout.ms', 0) ?? 30_000,
    },
    consumer: {
      isCommittedOnly: true,
      // The wait is short, because a resumed or added partition is not fetched until the fetch in flight returns.
      maxWaitMs: config.integer('fetch.max.wait.ms', 1, 2000) ?? 50,
      maxBytes: int32('fetch.max.bytes', 1) ?? 2 * 1024 * 1024,
      partitionMaxBytes: int32('max.partition.fetch.bytes', 1),
    },
  };
}

function requireFunction(what: string, value: unknown): (event: unknown) => void {
  if (typeof value === 'function') return value as (event: unknown) => void;
  throw invalid(what, 'a function', value);
}

function readGroupProtocol(options: Options): Settings['groupProtocol'] {
  const protocol = options.oneOf('groupProtocol', ['classic', 'streams']) ?? 'classic';
  for (const [name, advice] of Object.entries(CLASSIC_OPTIONS)) {
    if (protocol === 'classic' || options.raw(name) === undefined) continue;
    throw new TopologyError(`the option "${name}" needs the classic group protocol: ${advice}`);
  }
  return protocol;
}

function querySettings(what: string, value: unknown): QuerySettings {
  const options = new Options(what, value, ['host', 'port', 'token', 'bind']);
  const host = options.required('host', options.text('host'));
  return {
    host,
    port: options.required('port', options.integer('port', 0, 65_535)),
    token: options.required('token', options.text('token')),
    bind: options.text('bind') ?? host,
  };
}

function requireLogger(what: string, value: unknown): Logger {
  const logger = value as Logger | null;
  if (typeof logger?.info === 'function' && typeof logger.warn === 'function') return logger;
  throw invalid(what, 'an object with the methods info and warn', value);
}

function defaultLogger(applicationId: string): Logger {
  return {
    info: () => {},
    warn: (message) => console.warn(withoutCommands(`[${applicationId}] ${message}`)),
  };
}
