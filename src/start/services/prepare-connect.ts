import { UserError } from '../../base/user-error.ts';
import { checkConnectors } from '../../connect/start/check-connectors.ts';
import { readApiBehavior } from '../../connect/start/connect-properties.ts';
import {
  checkNames,
  parseConnectors,
  readConnectorFile,
} from '../../connect/start/connector-files.ts';
import {
  type EmbeddedConnectSettings,
  startEmbeddedConnect,
} from '../../connect/start/embedded-connect.ts';
import {
  connectProperties,
  NO_CLIENT,
  readWorkerBehavior,
} from '../../connect/start/worker-properties.ts';
import { parseHttpListeners } from '../../services/settings/http-listeners.ts';
import type { ConnectSpec, PreparedService } from './service-spec.ts';

/** A commit is cheap beside the broker, and a short interval keeps consumer lag and `caughtUp` current. */
const OFFSET_FLUSH_INTERVAL_MS = 1000;

export function prepareConnect(spec: ConnectSpec): PreparedService {
  const {
    kind,
    environment = {},
    worker,
    pluginFiles,
    offsetFlushIntervalMs = OFFSET_FLUSH_INTERVAL_MS,
  } = spec;
  const properties = connectProperties({
    environment,
    configFile: spec.workerFile,
    ...(worker && { given: worker }),
  });
  const server = worker === undefined ? properties : undefined;
  const [listener] =
    server?.parsed(['listeners'], (value, origin) => parseHttpListeners(origin, value)) ?? [];
  const { host = listener?.host, port = listener?.port ?? spec.defaultPort ?? 0 } = spec;
  const workerBehavior = readWorkerBehavior(properties, {
    mode: 'distributed',
    offsetFlushIntervalMs,
    pluginFiles,
  });
  const sources = (spec.connectors ?? []).flatMap((connector, at) =>
    typeof connector === 'string'
      ? readConnectorFile(connector)
      : parseConnectors(JSON.stringify(connector), `connect.connectors[${at}]`),
  );
  const settings = {
    behavior: { ...(server && readApiBehavior(server)), worker: workerBehavior },
    environment: spec.workerEnvironment,
    connectors: checkNames(sources).map(({ config }) => config),
  };
  return {
    kind,
    host,
    port,
    variables: properties.appliedVariables(),
    check: () => checkSettings(settings),
    async start({ embedding, login, warn }) {
      for (const warning of properties.embeddedWarnings(server !== undefined)) warn(warning);
      const connect = await startEmbeddedConnect({ ...embedding, host, port }, login, settings);
      const { url, unref, close } = connect;
      return { kind, url, connect, unref, close };
    },
  };
}

async function checkSettings({ behavior, connectors }: EmbeddedConnectSettings): Promise<void> {
  const results = await checkConnectors({
    worker: { ...behavior.worker, client: NO_CLIENT },
    connectors,
  });
  const lines = results.flatMap(({ errors }, at) =>
    errors.map((it) => `connector ${connectors[at]!.get('name')}: ${it}`),
  );
  if (lines.length > 0) throw new UserError(lines.join('\n'));
}
