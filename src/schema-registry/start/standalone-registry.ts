/** A schema registry in a process of its own. `schema-registry/start/embedded-registry.ts` runs one in the broker's process. */
import type { FastifyInstance } from 'fastify';
import { UserError } from '../../base/user-error.ts';
import { type LazyServer, listenLazily, serviceUrl } from '../../http/lazy-server.ts';
import { listenError } from '../../platform/start-errors.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import type { RegistryOptions } from './registry-service.ts';

export type SchemaRegistryOptions = RegistryOptions & {
  /** The port to listen on. Use 0 for any free port. */
  readonly port: number;
};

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
  const server: LazyServer = await listen(options, async () => {
    const { openRegistryApp } = await import('./registry-service.ts');
    return openRegistryApp(options, server.port);
  });
  try {
    await server.load();
  } catch (error) {
    await server.close();
    throw error;
  }
  const url = serviceUrl(options.host, server.port, options.certificate !== undefined);
  return { url, close: server.close };
}

async function listen(
  { host, port, certificate, logger }: SchemaRegistryOptions,
  load: () => Promise<FastifyInstance>,
): Promise<LazyServer> {
  try {
    return await listenLazily(host, port, load, {
      certificate,
      ...REGISTRY_LIMITS,
      describeFailure: (message) => {
        logger.warn(`the schema registry cannot start: ${message}`);
        return { error_code: 500, message };
      },
    });
  } catch (error) {
    const why = listenError('schema registry', hostAndPortText(host, port), error);
    throw why === error ? error : new UserError((why as Error).message);
  }
}
