/** Helpers that start a schema registry and call it over HTTP. */
import { LazyPinoLogger } from '../../src/platform/process/pino-logger.ts';
import {
  type SchemaRegistry,
  type SchemaRegistryOptions,
  startSchemaRegistry,
} from '../../src/schema-registry/start/standalone-registry.ts';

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
  options: Partial<SchemaRegistryOptions> = {},
): Promise<SchemaRegistry> {
  return startSchemaRegistry({
    client: { bootstrapServers },
    host: '127.0.0.1',
    port: 0,
    logger: silentLogger,
    joinsElectionAtStartup: false,
    ...options,
  });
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
