/** Turns the arguments of `odradek connect`, the worker properties and the environment into a worker's options. */

import { readStandaloneConnect } from '../../connect/start/connect-properties.ts';
import { type ConnectServerOptions, connectOptions } from '../../connect/start/connect-server.ts';
import { findClusterExposure } from '../../connect/start/exposure.ts';
import type { ModeKind } from '../../connect/start/worker-properties.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import {
  commandSite,
  listenerOptions,
  readLogLevel,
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
  const { properties, server, behavior } = readStandaloneConnect(
    { environment, configFile: args.worker, given: args.properties ?? new Map() },
    {
      mode: args.mode ?? (args.container ? 'distributed' : 'standalone'),
      isModeFixed: args.mode !== undefined,
      groupId: args.groupId,
      pluginFiles: args.plugin,
    },
    listenerOptions(args),
  );
  const options = connectOptions(behavior, commandSite(args, server));
  const logLevel = readLogLevel(properties, args.logLevel);
  return {
    server: { ...options, exposure: findClusterExposure(options.worker) },
    logLevel,
    warnings: properties.warnings(),
    variables: properties.appliedVariables(),
  };
}
