/** A schema registry in a process of its own. `schema-registry/start/embedded-registry.ts` runs one in the broker's process. */

import type { BrokerLogger } from '../../base/logger.ts';
import { type LazyServer, serviceUrl } from '../../http/lazy-server.ts';
import { errorBody, listenAsService } from '../../http/service-server.ts';
import { REGISTRY_SERVICE, type RegistrySettings } from './registry-settings.ts';

export type SchemaRegistry = {
  /** The base URL of the registry, such as `http://127.0.0.1:8081`. */
  readonly url: string;
  close(): Promise<void>;
};

/**
 * Starts a standalone registry, and resolves when it has read its schemas. Throws a `UserError` if the port is in use.
 */
export async function startSchemaRegistry(
  settings: RegistrySettings,
  logger: BrokerLogger,
): Promise<SchemaRegistry> {
  const describeFailure = (message: string): object => {
    logger.warn(`the schema registry cannot start: ${message}`);
    return errorBody(500, message);
  };
  const { title, limits } = REGISTRY_SERVICE;
  const http = { ...limits, describeFailure };
  const server: LazyServer = await listenAsService(title, settings, http, async () => {
    const { openRegistryService } = await import('./registry-service.ts');
    return openRegistryService({ ...settings, port: server.port }, logger);
  });
  try {
    await server.load();
  } catch (error) {
    await server.close();
    throw error;
  }
  const url = serviceUrl(settings.host, server.port, Boolean(settings.certificate));
  return { url, close: server.close };
}
