/** A schema registry in a process of its own. `schema-registry/start/embedded-registry.ts` runs one in the broker's process. */

import { type LazyServer, serviceUrl } from '../../http/lazy-server.ts';
import { errorBody, listenAsService, type ServerSettings } from '../../http/service-server.ts';
import type { RegistryOptions } from './registry-service.ts';

export type SchemaRegistryOptions = RegistryOptions & ServerSettings;

export type SchemaRegistry = {
  /** The base URL of the registry, such as `http://127.0.0.1:8081`. */
  readonly url: string;
  close(): Promise<void>;
};

export const REGISTRY_LIMITS = { connectionsMax: 2000 } as const;

/**
 * Starts a standalone registry, and resolves when it has read its schemas. Throws a `UserError` if the port is in use.
 */
export async function startSchemaRegistry(options: SchemaRegistryOptions): Promise<SchemaRegistry> {
  const describeFailure = (message: string): object => {
    options.logger.warn(`the schema registry cannot start: ${message}`);
    return errorBody(500, message);
  };
  const http = { ...REGISTRY_LIMITS, describeFailure };
  const server: LazyServer = await listenAsService('schema registry', options, http, async () => {
    const { openRegistryApp } = await import('./registry-service.ts');
    return openRegistryApp(options, server.port);
  });
  try {
    await server.load();
  } catch (error) {
    await server.close();
    throw error;
  }
  const url = serviceUrl(options.host, server.port, Boolean(options.certificate));
  return { url, close: server.close };
}
