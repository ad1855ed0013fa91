/**
 * The schema registry, the REST proxy and Connect each run beside a broker, as a command, and in a replaced container. A way of
 * starting supplies only a `ServiceSite`. The product's `start` folder reads the settings and combines them with the site, so
 * that a setting is wired once.
 */
import type { CallerAccess } from '../client/caller-authorization.ts';
import type { ClientOptions } from '../client/client.ts';
import type { LazyServerOptions } from '../http/lazy-server.ts';
import type { ServerSettings } from '../http/service-server.ts';
import type { ServiceName } from './worker/messages.ts';

/** Where a service runs: its HTTP listener, and how it reaches the brokers. */
export type ServiceSite = ServerSettings & {
  /** How the service connects under its own identity. */
  readonly client: ClientOptions;
  /** The Kafka listener that verifies the credentials of HTTP callers. */
  readonly callers: CallerAccess;
  /** How long the service waits for unavailable brokers, unless one of its settings decides that. */
  readonly initTimeoutMs: number;
};

/** What is the same for a service's HTTP server at every site. */
export type HttpService = {
  readonly name: ServiceName;
  /** The name in messages, such as `REST proxy`. */
  readonly title: string;
  readonly limits: Pick<LazyServerOptions, 'connectionsMax' | 'requestTimeoutMs'>;
};

/** Returns the access of callers who use the service's own listener. They authenticate if that listener uses SASL. */
export function callersOf(client: ClientOptions): CallerAccess {
  const authenticates = client.properties?.get('security.protocol')?.startsWith('SASL_') === true;
  return { client, authenticates };
}
