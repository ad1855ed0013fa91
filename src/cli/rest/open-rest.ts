/** Starts a REST proxy, and lazily creates its schema registry client. */
import { UserError } from '../../base/user-error.ts';
import { listenError } from '../../platform/start-errors.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import {
  REST_CLIENT_ID,
  type RestServer,
  type RestServerOptions,
  startRestServer,
} from '../../rest/rest-server.ts';
import type { SchemaPort } from '../../rest/schema-port.ts';
import type { RegistryOptions } from '../../rest/schemas/registry-requests.ts';

export async function openRest(options: RestServerOptions): Promise<RestServer> {
  const client = { ...options.client, clientId: REST_CLIENT_ID };
  try {
    return await startRestServer({ ...options, client });
  } catch (error) {
    const told = listenError('REST proxy', hostAndPortText(options.host, options.port), error);
    throw told === error ? error : new UserError((told as Error).message);
  }
}

export async function openRegistrySchemas(options: RegistryOptions): Promise<SchemaPort> {
  const { RegistrySchemas } = await import('../../rest/schemas/registry-schemas.ts');
  return new RegistrySchemas(options);
}
