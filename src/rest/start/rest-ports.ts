/** Connects a REST proxy to its schema registry and its log. */
import type { BrokerLogger } from '../../base/logger.ts';
import type { RegisteredSchema } from '../../schema/core/registered-schema.ts';
import { SchemaCache } from '../../schema/schema-cache.ts';
import { SchemaChecks } from '../../schema/schema-checks.ts';
import type { RestAppOptions } from '../rest-routes.ts';
import { lazySchemas, type OpenSchemas, SCHEMA_CHECK_INTERVAL_MS } from '../schema-port.ts';
import type { RegistryAccess } from './rest-settings.ts';

export type RestPorts = Pick<RestAppOptions, 'openSchemas' | 'onFailure'> & {
  /** Forgets the schemas. After a restore, the registry assigns its ids again. */
  forgetCached(): void;
};

export function restPorts(
  registry: RegistryAccess | null,
  logger: Pick<BrokerLogger, 'warn' | 'error'>,
): RestPorts {
  // Every authenticated user may read every schema, so the callers share one cache.
  let cache = newCache();
  const warn = (message: string): void => logger.warn(message);
  const schemasOf =
    ({ sharesUsers = false, ...options }: RegistryAccess): OpenSchemas =>
    async (caller) => {
      const { RegistrySchemas } = await import('../schemas/registry-schemas.ts');
      const login = sharesUsers && caller !== null ? caller : options.login;
      return lazySchemas(
        async () => new RegistrySchemas({ ...options, login, warn }, cache),
        () => cache,
      );
    };
  return {
    openSchemas: registry && schemasOf(registry),
    onFailure: (error) => logger.error('the REST proxy failed', { stack: (error as Error).stack }),
    forgetCached() {
      cache = newCache();
    },
  };
}

function newCache(): SchemaCache<RegisteredSchema> {
  return new SchemaCache({ checks: new SchemaChecks({ intervalMsMax: SCHEMA_CHECK_INTERVAL_MS }) });
}
