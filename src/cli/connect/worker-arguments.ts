/** Turns the arguments of `odradek connect`, the worker properties and the environment into a worker's options. */

import type { ConnectServerOptions } from '../../connect/start/connect-server.ts';
import { findClusterExposure } from '../../connect/start/exposure.ts';
import {
  connectProperties,
  type ModeKind,
  readWorkerBehavior,
} from '../../connect/start/worker-properties.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import { CONNECT_CALLERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import { readCors } from '../../services/settings/server-properties.ts';
import { DEFAULT_CONNECT_PORT } from '../service-ports.ts';
import {
  CONTAINER_INIT_TIMEOUT_MS,
  readLogLevel,
  resolveEndpoints,
  type ServiceArguments,
} from '../standalone-service.ts';

export type ConnectArguments = ServiceArguments & {
  readonly files: readonly string[];
  readonly worker?: string | undefined;
  /** Worker properties that override the file's. */
  readonly properties?: ReadonlyMap<string, string>;
  readonly groupId?: string | undefined;
  readonly plugin?: readonly string[] | undefined;
  /** Set by `connect-standalone` and `connect-distributed`. */
  readonly mode?: ModeKind | undefined;
  readonly logLevel?: LogLevel;
};

export type WorkerArguments = {
  readonly server: Omit<ConnectServerOptions, 'logger' | 'connectors'>;
  readonly logLevel: LogLevel;
  readonly warnings: readonly string[];
  readonly variables: readonly string[];
};

export function readWorkerArguments(
  args: ConnectArguments,
  environment: Environment,
): WorkerArguments {
  const properties = connectProperties({
    environment,
    configFile: args.worker,
    given: args.properties ?? new Map(),
  });
  // Kafka 3.0 removed these two settings, but Confluent's image still accepts them.
  const legacyHost = properties.text('rest.host.name');
  const legacyPort = properties.integer('rest.port', 0, 65_535);
  const hasListeners = properties.text('listeners') !== undefined;
  const host = args.host ?? (hasListeners ? undefined : legacyHost);
  const { client, ...endpoints } = resolveEndpoints(
    { ...args, host },
    properties,
    '',
    legacyPort ?? DEFAULT_CONNECT_PORT,
  );
  properties.acceptIf(
    'rest.advertised.listener',
    endpoints.certificate === undefined ? 'http' : 'https',
  );
  const behavior = readWorkerBehavior(properties, {
    mode: args.mode ?? (args.container ? 'distributed' : 'standalone'),
    isModeFixed: args.mode !== undefined,
    groupId: args.groupId,
    pluginFiles: args.plugin,
  });
  const worker = { ...behavior, client };
  const authenticates = client.properties?.get('security.protocol')?.startsWith('SASL_') === true;
  const logLevel = readLogLevel(properties, args.logLevel);
  return {
    server: {
      ...endpoints,
      worker,
      exposure: findClusterExposure(worker),
      advertisedHost: properties.text('rest.advertised.host.name'),
      advertisedPort: properties.integer('rest.advertised.port', 1, 65_535),
      ca: args.tlsCa === undefined ? undefined : readUserText(args.tlsCa),
      cors: readCors(properties),
      callers: { client: { ...client, clientId: CONNECT_CALLERS_CLIENT_ID }, authenticates },
      initTimeoutMs: args.container ? CONTAINER_INIT_TIMEOUT_MS : 0,
    },
    logLevel,
    warnings: properties.warnings(),
    variables: properties.appliedVariables(),
  };
}
