/** Translates the options of the library's functions into the launcher's description. */
import { inspect } from 'node:util';
import { LOG_LEVELS } from '../../platform/process/pino-logger.ts';
import { DEFAULT_HOST } from '../../protocol/config/endpoints.ts';
import { BROKERS_MAX, findPortsError } from '../cluster-size.ts';
import type { LaunchSpec } from '../launch-spec.ts';
import { overridesFrom } from '../node-properties.ts';
import { checkOptions, type OptionTypes } from '../option-validation.ts';
import type { ConnectSpec, ServiceSpec } from '../services/service-spec.ts';
import type { StartBrokerOptions } from './broker-options.ts';
import type { StartClusterOptions } from './cluster-options.ts';
import type { ConnectOptions, ServiceOptions } from './service-options.ts';

/** The translation validates the options of type `any`. */
const COMMON_OPTION_TYPES = {
  adminPort: 'number',
  console: 'boolean',
  schemaRegistry: 'any',
  rest: 'any',
  connect: 'any',
  config: 'object',
  strict: 'boolean',
  shortWaits: 'boolean',
  kafkaVersion: 'string',
  users: 'object',
  tls: 'boolean',
  logLevel: LOG_LEVELS,
  unref: 'boolean',
  record: 'string',
} as const;

export const BROKER_OPTION_TYPES: OptionTypes<StartBrokerOptions> = {
  port: 'number',
  host: 'string',
  dataDir: 'string',
  memory: 'boolean',
  ...COMMON_OPTION_TYPES,
  recordMegabytes: 'number',
};

export const CLUSTER_OPTION_TYPES: OptionTypes<StartClusterOptions> = {
  brokers: 'number',
  ports: 'any',
  host: 'string',
  dataDir: 'string',
  ...COMMON_OPTION_TYPES,
};

const CONNECT_OPTION_TYPES: OptionTypes<ConnectOptions> = {
  connectors: 'any',
  worker: 'object',
  plugins: 'any',
  port: 'number',
};
/** Short, so that `group(id).caughtUp()` soon sees a sink's progress. */
const OFFSET_FLUSH_INTERVAL_MS = 100;

export function brokerSpec(options: StartBrokerOptions): LaunchSpec {
  const { port, dataDir, memory = dataDir === undefined, recordMegabytes } = options;
  if (memory && dataDir !== undefined)
    throw new TypeError(
      'dataDir cannot be combined with memory: true, which writes nothing to disk',
    );
  return { ...commonSpec('startBroker', options), port, memory, recordMegabytes };
}

export function clusterSpec(options: StartClusterOptions): LaunchSpec {
  const { ports, brokers = ports?.length ?? 3, dataDir } = options;
  if (ports !== undefined && !Array.isArray(ports)) {
    throw new TypeError(`ports must be an array of numbers, got ${inspect(ports)}`);
  }
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > BROKERS_MAX) {
    const valid = `a whole number from 1 to ${BROKERS_MAX}`;
    throw new RangeError(`brokers must be ${valid}, got ${inspect(brokers)}`);
  }
  const error = ports === undefined ? null : findPortsError(ports, brokers);
  if (error !== null) throw new RangeError(`ports ${error}`);
  return {
    ...commonSpec('startCluster', options),
    cluster: { brokers, ports },
    defaultPort: 0,
    adminPort: options.adminPort ?? (options.console === true ? 0 : undefined),
    memory: dataDir === undefined,
  };
}

function commonSpec(
  functionName: string,
  options: StartBrokerOptions | StartClusterOptions,
): LaunchSpec {
  const { host, dataDir, adminPort, console, strict, kafkaVersion, unref, record, users } = options;
  return {
    ...{ host, dataDir, adminPort, console, strict, kafkaVersion, unref, record },
    shortWaits: options.shortWaits,
    overrides: overridesFrom(options.config ?? {}),
    users: users && new Map(Object.entries(users)),
    tls: options.tls === true ? 'temporary' : undefined,
    services: servicesOf(functionName, options),
    logLevel: options.logLevel ?? 'silent',
    onWarning: emitWarning,
  };
}

/** The library does not log warnings, because its log is silent by default. */
function emitWarning(text: string): void {
  process.emitWarning(text, 'OdradekWarning');
}

function servicesOf(functionName: string, options: ServiceOptions): ServiceSpec[] {
  const services: ServiceSpec[] = [];
  for (const kind of ['schemaRegistry', 'rest'] as const) {
    const { [kind]: port = false } = options;
    if (port === false) continue;
    if (port !== true && typeof port !== 'number') {
      throw new TypeError(`${functionName}: ${kind} must be a port number or a boolean`);
    }
    services.push({ kind, host: DEFAULT_HOST, port: port === true ? 0 : port });
  }
  const { connect = false } = options;
  if (connect !== false) services.push(connectSpec(connect === true ? {} : connect));
  return services;
}

export function connectSpec(options: ConnectOptions): ConnectSpec {
  checkOptions('connect', options, CONNECT_OPTION_TYPES);
  const { connectors = [], worker = {}, plugins = [], port } = options;
  if (!Array.isArray(connectors)) throw new TypeError('connect: connectors must be an array');
  if (!Array.isArray(plugins) || !plugins.every((path) => typeof path === 'string')) {
    throw new TypeError(
      'connect: plugins must be an array of paths, because plug-ins run in a child process',
    );
  }
  return {
    kind: 'connect',
    port,
    connectors,
    worker: new Map(Object.entries(worker).map(([name, value]) => [name, String(value)])),
    pluginFiles: plugins,
    offsetFlushIntervalMs: OFFSET_FLUSH_INTERVAL_MS,
  };
}
