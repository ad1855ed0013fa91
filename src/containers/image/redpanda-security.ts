/** Translates Redpanda's SASL, TLS and authorization to broker configs, and to the protection of its HTTP ports. */
import { resolve } from 'node:path/posix';
import { RefusalError } from '../../interpreter/errors.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { SCRAM_MODULE } from '../../protocol/sasl/login-modules.ts';
import type { ContainerFiles } from './container-files.ts';
import { isOn, listOf, type Table, tableOf } from './yaml-tables.ts';

/** The options of Node's TLS server. */
type Tls = {
  readonly key: string;
  readonly cert: string;
  readonly ca?: string;
  readonly requestCert: boolean;
};

export type HttpProtection = { readonly tls: Tls | undefined; readonly requiresLogin: boolean };

export type RedpandaSecurity = {
  readonly properties: ReadonlyMap<string, string>;
  readonly superusers: readonly string[];
  protectionOf(kind: keyof typeof HTTP_APIS, port: number): HttpProtection;
};

/** The cluster properties and node settings that are translated. */
export const SECURITY_SETTING: RegExp =
  /^(?:enable_sasl|kafka_enable_authorization|superusers|sasl_mechanisms|admin_api_require_auth|\w+_api_tls)$/;
const HTTP_APIS = {
  admin: ['redpanda', 'admin', 'admin_api_tls'],
  'schema-registry': ['schema_registry', 'schema_registry_api', 'schema_registry_api_tls'],
  rest: ['pandaproxy', 'pandaproxy_api', 'pandaproxy_api_tls'],
} as const;
const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];

/** `config` is redpanda.yaml, with the cluster properties in its table `redpanda`. */
export function redpandaSecurity(
  config: Table,
  listeners: readonly { readonly name: string; readonly port: number }[],
  files: ContainerFiles,
): RedpandaSecurity {
  const node = tableOf(config['redpanda']);
  const { enable_sasl: hasSasl, kafka_enable_authorization: authorizes = null } = node;
  for (const [key, usual] of [
    ['sasl_mechanisms', 'SCRAM'],
    ['http_authentication', 'BASIC'],
  ] as const)
    if (String(node[key] ?? usual) !== usual)
      throw new RefusalError(`it sets ${key} to ${node[key]}`);
  const properties = new Map<string, string>();
  const protocols = listeners.map(({ name, port }) => {
    const entry =
      listOf(node['kafka_api']).find((it) => Number(it['port'] ?? DEFAULT_PORT) === port) ?? {};
    const usesSasl = authenticates(entry, 'sasl') ?? (isOn(hasSasl) && authorizes === null);
    const tls = findTls(node['kafka_api_tls'], name, files);
    for (const [key, value] of Object.entries({
      ...(usesSasl && saslConfigs()),
      ...(tls && tlsConfigs(tls)),
    }))
      properties.set(`listener.name.${name.toLowerCase()}.${key}`, value);
    return `${name}:${usesSasl ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}`;
  });
  properties
    .set('listener.security.protocol.map', protocols.join())
    .set('sasl.mechanism.inter.broker.protocol', MECHANISMS[0]!);
  const superusers = [node['superusers'] ?? []].flat().map(String);
  if (isOn(authorizes ?? hasSasl))
    properties
      .set('authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer')
      .set('super.users', superusers.map((it) => `User:${it}`).join(';'));
  const protectionOf: RedpandaSecurity['protectionOf'] = (kind, port) => {
    const [section, api, tlsKey] = HTTP_APIS[kind];
    const table = tableOf(config[section]);
    const entries = listOf(table[api]);
    const entry = entries.find((it) => Number(it['port']) === port) ?? entries[0] ?? {};
    return {
      tls: findTls(table[tlsKey], entry['name'], files),
      requiresLogin: isOn(
        kind === 'admin' ? node['admin_api_require_auth'] : authenticates(entry, 'http_basic'),
      ),
    };
  };
  return { properties, superusers, protectionOf };
}

/** Returns undefined if the listener does not say. */
function authenticates(
  { authentication_method: method }: Table,
  supported: string,
): boolean | undefined {
  if (!method) return undefined;
  if (method !== supported && method !== 'none')
    throw new RefusalError(`it uses the authentication method ${method}`);
  return method === supported;
}

/** An entry without a name belongs to the listener without a name, which is called PLAINTEXT here. */
function findTls(entries: unknown, listener: unknown, files: ContainerFiles): Tls | undefined {
  const nameOf = (name: unknown): string => String(name ?? 'PLAINTEXT').toUpperCase();
  const entry = listOf(entries).find(
    (it) => isOn(it['enabled']) && nameOf(it['name']) === nameOf(listener),
  );
  if (entry === undefined) return undefined;
  const unknown = Object.keys(entry).find(
    (it) => !/^(?:name|enabled|require_client_auth|(?:key|cert|truststore)_file)$/.test(it),
  );
  if (unknown !== undefined) throw new RefusalError(`it has the TLS setting ${unknown}`);
  const read = (key: string): string => {
    if (!entry[key]) throw new RefusalError(`its TLS settings have no ${key}`);
    return files.readText(resolve('/', String(entry[key])));
  };
  const requestCert = isOn(entry['require_client_auth']);
  return {
    key: read('key_file'),
    cert: read('cert_file'),
    requestCert,
    ...(requestCert && { ca: read('truststore_file') }),
  };
}

function saslConfigs(): Record<string, string> {
  return {
    'sasl.enabled.mechanisms': MECHANISMS.join(),
    ...Object.fromEntries(
      MECHANISMS.map((it) => [`${it.toLowerCase()}.sasl.jaas.config`, `${SCRAM_MODULE} required;`]),
    ),
  };
}

function tlsConfigs({ key, cert, ca }: Tls): Record<string, string> {
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
    ...(ca !== undefined && {
      'ssl.client.auth': 'required',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': ca,
    }),
  };
}
