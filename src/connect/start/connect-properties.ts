/** The settings of Connect's REST API, together with those of its worker (`worker-properties.ts`). */
import type { CorsSettings } from '../../http/cors.ts';
import { isAnyHost } from '../../protocol/config/endpoints.ts';
import { DEFAULT_CONNECT_PORT } from '../../services/default-ports.ts';
import {
  type ListenerOptions,
  readCors,
  readServerProperties,
  type StandaloneSettings,
  schemeOf,
} from '../../services/settings/server-properties.ts';
import type {
  ServiceProperties,
  ServiceSources,
} from '../../services/settings/service-properties.ts';
import {
  connectProperties,
  readWorkerBehavior,
  type WorkerBehavior,
  type WorkerDefaults,
} from './worker-properties.ts';

/** The options of the REST API that apply wherever the worker runs. */
export type ApiBehavior = {
  readonly cors?: CorsSettings | undefined;
  /** The address at which other workers reach this one. Default: that of its site. */
  readonly advertisedHost?: string | undefined;
  readonly advertisedPort?: number | undefined;
};

export type ConnectBehavior = ApiBehavior & { readonly worker: WorkerBehavior };

export function readStandaloneConnect(
  sources: ServiceSources,
  defaults: WorkerDefaults,
  given: ListenerOptions = {},
): StandaloneSettings<ConnectBehavior> {
  const properties = connectProperties(sources);
  // Kafka 3.0 removed these two settings, but Confluent's image still accepts them.
  const legacyHost = properties.text('rest.host.name');
  const legacyPort = properties.integer('rest.port', 0, 65_535);
  const read = readServerProperties(properties, '', legacyPort ?? DEFAULT_CONNECT_PORT, given);
  const host = read.host ?? legacyHost;
  const isLegacyName = host !== undefined && host === legacyHost && !isAnyHost(host);
  const server = { ...read, host, advertisedHost: isLegacyName ? host : read.advertisedHost };
  properties.acceptIf('rest.advertised.listener', schemeOf(server));
  const worker = readWorkerBehavior(properties, defaults);
  return { properties, server, behavior: { ...readApiBehavior(properties), worker } };
}

export function readApiBehavior(properties: ServiceProperties): ApiBehavior {
  return {
    cors: readCors(properties),
    advertisedHost: properties.text('rest.advertised.host.name'),
    advertisedPort: properties.integer('rest.advertised.port', 1, 65_535),
  };
}
