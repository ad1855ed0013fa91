/** Runs the embedded Connect worker of `odradek start --connect`. */

import { readConnectorFiles } from '../../connect/start/connector-files.ts';
import { startEmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import { connectProperties, readWorkerBehavior } from '../../connect/start/worker-properties.ts';
import { parseHttpListeners } from '../../services/settings/http-listeners.ts';
import { readCors } from '../../services/settings/server-properties.ts';
import { parseUser } from '../access/user-argument.ts';
import { DEFAULT_CONNECT_PORT } from '../service-ports.ts';
import type { ServiceStarter, ServiceStartOptions } from './service-group.ts';

export type ConnectStartOptions = Pick<ServiceStartOptions, 'secured' | 'environment'> & {
  readonly files: readonly string[];
  /** Overrides the port of the `listeners` setting. */
  readonly port?: number | undefined;
  readonly workerFile?: string | undefined;
  readonly pluginFiles?: readonly string[] | undefined;
};

/** A commit is cheap beside the broker, and a short interval keeps consumer lag and `caughtUp` current. */
const OFFSET_FLUSH_INTERVAL_MS = 1000;

/** Reads the files at once, so that a mistake in them fails startup before the broker has formatted a directory. */
export function connectService(options: ConnectStartOptions): ServiceStarter {
  const { secured, pluginFiles, environment = process.env } = options;
  const properties = connectProperties({ environment, configFile: options.workerFile });
  const [listener] =
    properties.parsed(['listeners'], (value, origin) => parseHttpListeners(origin, value)) ?? [];
  const port = options.port ?? listener?.port ?? DEFAULT_CONNECT_PORT;
  const settings = {
    behavior: readWorkerBehavior(properties, {
      mode: 'distributed',
      offsetFlushIntervalMs: OFFSET_FLUSH_INTERVAL_MS,
      pluginFiles,
    }),
    connectors: readConnectorFiles(options.files).map(({ config }) => config),
    cors: readCors(properties),
    advertisedHost: properties.text('rest.advertised.host.name'),
  };
  return async ({ broker, logger }) => {
    for (const warning of properties.embeddedWarnings(true)) logger.warn(warning);
    const user = secured?.connection.user;
    const connect = await startEmbeddedConnect(
      { broker, logger, host: listener?.host, port, certificate: secured?.certificate },
      user === undefined ? null : parseUser(user, process.env),
      settings,
    );
    const { url, close } = connect;
    return { line: `odradek: Connect on ${url}`, urls: { connectUrl: url }, connect, close };
  };
}
