/** Helpers that start a schema registry and call it over HTTP. */
import type { BrokerLogger } from '../../src/base/logger.ts';
import { LazyPinoLogger } from '../../src/platform/process/pino-logger.ts';
import type { RegistrySettings } from '../../src/schema-registry/start/registry-settings.ts';
import {
  type SchemaRegistry,
  startSchemaRegistry,
} from '../../src/schema-registry/start/standalone-registry.ts';
import { callersOf } from '../../src/services/service-site.ts';

export const JSON_TYPE = 'application/vnd.schemaregistry.v1+json';

export type RegistryResponse = {
  readonly status: number;
  readonly type: string | null;
  readonly body: unknown;
};

export const silentLogger: LazyPinoLogger = new LazyPinoLogger({
  level: 'silent',
  fd: 2,
  pretty: false,
});

export function startRegistry(
  bootstrapServers: string,
  options: Partial<RegistrySettings & { logger: BrokerLogger }> = {},
): Promise<SchemaRegistry> {
  const { client = { bootstrapServers }, logger = silentLogger, ...others } = options;
  const site = { host: '127.0.0.1', port: 0, client, callers: callersOf(client), initTimeoutMs: 0 };
  return startSchemaRegistry({ ...site, joinsElectionAtStartup: false, ...others }, logger);
}

export async function sendRequest(
  { url }: { readonly url: string },
  methodAndPath: string,
  body?: unknown,
  headers: { readonly [name: string]: string } = {},
): Promise<RegistryResponse> {
  const [method = '', path = ''] = methodAndPath.split(' ');
  const sent =
    body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) };
  const type = body === undefined ? {} : { 'content-type': JSON_TYPE };
  const response = await fetch(`${url}${path}`, {
    method,
    headers: { ...type, ...headers },
    ...sent,
  });
  const text = await response.text();
  return {
    status: response.status,
    type: response.headers.get('content-type'),
    body: text === '' ? null : JSON.parse(text),
  };
}
