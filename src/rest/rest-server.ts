/**
 * A REST proxy with the API of Confluent REST Proxy. It is an ordinary Kafka client, so it works with any Kafka
 * cluster.
 */
import { listenAsService, type ServerSettings } from '../http/service-server.ts';
import type { RestAppOptions } from './rest-routes.ts';

export type RestServer = {
  readonly url: string;
  /** Stops the server and closes all consumer instances, which leave their groups. */
  close(): Promise<void>;
};

/**
 * The limits of the proxy's HTTP server. Requests have no timeout, because a streaming produce request may last for
 * days. `limitBody` sets a timeout on the other routes.
 */
export const REST_LIMITS = { requestTimeoutMs: 0, connectionsMax: 5000 } as const;

/** Starts the proxy. It listens immediately, and loads its routes at the first request. */
export function startRestServer(options: RestAppOptions & ServerSettings): Promise<RestServer> {
  return listenAsService('REST proxy', options, REST_LIMITS, async () => {
    const { openRestApp } = await import('./rest-routes.ts');
    return openRestApp(options);
  });
}
