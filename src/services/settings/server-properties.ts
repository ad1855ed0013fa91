/** The settings that Confluent's Schema Registry and REST Proxy share: listeners, TLS, CORS, the Kafka client. */

import { UserError } from '../../base/user-error.ts';
import { SECURITY_PROPERTY } from '../../client/client-properties.ts';
import type { CorsSettings } from '../../http/cors.ts';
import type { ServerCertificate } from '../../http/fastify.ts';
import { loadTlsOptions } from '../../platform/tls/tls-options.ts';
import { ClientProperties } from '../../protocol/config/client-properties.ts';
import { readClientTlsConfig } from '../../protocol/config/tls-config.ts';
import { parseHttpListener } from './http-listeners.ts';
import type { ServiceProperties } from './service-properties.ts';

/** The listener and Kafka client settings of a Confluent service. A field is undefined if nothing determines it. */
export type ServerProperties = {
  readonly host: string | undefined;
  readonly port: number;
  readonly advertisedHost: string | undefined;
  readonly certificate: ServerCertificate | undefined;
  /** Properties of a Java client: `bootstrap.servers`, `security.protocol`, `ssl.*`, `sasl.*`. */
  readonly client: ReadonlyMap<string, string>;
};

/** The options of a command that override the listener's settings. With `certificate`, no key store is needed. */
export type ListenerOptions = {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly certificate?: ServerCertificate | null;
};

/** All settings of a service that has no broker in its process. */
export type StandaloneSettings<Behavior> = {
  readonly properties: ServiceProperties;
  readonly server: ServerProperties;
  readonly behavior: Behavior;
};

/** The settings that install Confluent's security plug-ins, among other extensions. */
const PLUGIN_SETTINGS = [
  'resource.extension.class',
  'schema.registry.resource.extension.class',
  'kafka.rest.resource.extension.class',
  'rest.servlet.initializor.classes',
];
const KEY_STORE = /^ssl\.(?:keystore\.|key\.password$)/;

/**
 * Reads the listener, TLS and Kafka client settings of a Confluent service.
 *
 * @param clientPrefix The prefix of the Kafka client's settings: `kafkastore.` or `client.`.
 */
export function readServerProperties(
  properties: ServiceProperties,
  clientPrefix: string,
  defaultPort: number,
  given: ListenerOptions = {},
): ServerProperties {
  const listener = properties.parsed(['listeners'], (value, origin) => {
    const [first = '', ...others] = value.split(',').map((entry) => entry.trim());
    if (others.some(Boolean)) properties.warn(`${origin}: only the first listener is opened`);
    return parseHttpListener(origin, first);
  });
  const port = properties.integer('port', 0, 65_535);
  return {
    host: given.host ?? listener?.host,
    port: given.port ?? listener?.port ?? port ?? defaultPort,
    advertisedHost: properties.text('host.name'),
    certificate:
      given.certificate ?? (listener?.isEncrypted ? readCertificate(properties) : undefined),
    client: readClientProperties(properties, clientPrefix),
  };
}

export function schemeOf({ certificate }: ServerProperties): string {
  return certificate === undefined ? 'http' : 'https';
}

function readCertificate(properties: ServiceProperties): ServerCertificate {
  // Connect has a prefix for its listener's key store, because the names without it also configure its Kafka client.
  const prefixed = properties.withPrefix('listeners.https.', KEY_STORE);
  const keyStore = prefixed.size > 0 ? prefixed : properties.withPrefix('', KEY_STORE);
  const config = readClientTlsConfig(new ClientProperties(keyStore));
  const { key, cert } = loadTlsOptions(config, true).context;
  return { key: String([key].flat()[0]), cert: String([cert].flat()[0]) };
}

function readClientProperties(properties: ServiceProperties, prefix: string): Map<string, string> {
  const client = properties.withPrefix(prefix, SECURITY_PROPERTY);
  const servers = properties.text(`${prefix}bootstrap.servers`, 'bootstrap.servers');
  if (servers !== undefined) {
    // Strip prefixes such as `PLAINTEXT://`, which Confluent allows. Only `security.protocol` selects the protocol.
    client.set('bootstrap.servers', servers.replace(/\w+:\/\//g, ''));
    return client;
  }
  properties.parsed(['kafkastore.connection.url', 'zookeeper.connect'], (_, origin) => {
    throw new UserError(`${origin}: ZooKeeper is not supported: set ${prefix}bootstrap.servers`);
  });
  return client;
}

/** Throws for unsupported settings that restrict access to the service, because ignoring them would leave it open. */
export function rejectUnsupportedSecurity(properties: ServiceProperties): void {
  const users = "clients authenticate with the credentials of the brokers' SASL users";
  properties.rejectUnless('authentication.method', 'none', users);
  properties.rejectUnless('ssl.client.authentication', 'none', users);
  properties.rejectUnless('ssl.client.auth', 'false', users);
  for (const name of PLUGIN_SETTINGS) {
    properties.rejectIf(name, /secur|auth/i, users);
  }
}

/** Throws if a service in the broker's process would serve plain HTTP although its settings ask for HTTPS. */
export function rejectIgnoredHttps(properties: ServiceProperties): void {
  properties.rejectIf('listeners', /^https:/i, "in the broker's process, HTTPS needs --tls");
}

/** Returns the CORS settings. Returns undefined, which disables CORS, unless `access.control.allow.origin` is set. */
export function readCors(properties: ServiceProperties): CorsSettings | undefined {
  const origins = properties.list('access.control.allow.origin');
  const methods = properties.list('access.control.allow.methods');
  const headers = properties.list('access.control.allow.headers');
  return origins === undefined ? undefined : { origins, methods, headers };
}
