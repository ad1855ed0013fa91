/** `odradek schema-registry`: a standalone registry. */

import type { Environment } from '../../platform/config/config-sources.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import { readStandaloneRegistry } from '../../schema-registry/start/registry-properties.ts';
import { registrySettings } from '../../schema-registry/start/registry-settings.ts';
import { startSchemaRegistry } from '../../schema-registry/start/standalone-registry.ts';
import {
  commandSite,
  listenerOptions,
  noteVariables,
  readLogLevel,
  type ServiceArguments,
  serveUntilSignal,
  withLogger,
} from '../standalone-service.ts';

export type SchemaRegistryArguments = ServiceArguments & {
  readonly advertisedHost?: string | undefined;
  readonly acls?: boolean | undefined;
  readonly logLevel: LogLevel;
};

export async function runSchemaRegistry(
  args: SchemaRegistryArguments,
  environment: Environment,
): Promise<void> {
  const { properties, server, behavior } = readStandaloneRegistry(
    { environment, configFile: args.config },
    listenerOptions(args),
  );
  const settings = registrySettings(behavior, {
    ...commandSite(args, server),
    advertisedHost: args.advertisedHost ?? server.advertisedHost,
    authorizes: args.acls,
    joinsElectionAtStartup: true,
  });
  const logLevel = readLogLevel(properties, args.logLevel);
  noteVariables(properties.appliedVariables(), args);
  await withLogger(logLevel, properties.warnings(), async (logger) => {
    await serveUntilSignal({ ...args, image: 'schema-registry' }, async () => {
      const registry = await startSchemaRegistry(settings, logger);
      new NonBlockingOutput(1).write(`odradek: schema registry on ${registry.url}\n`);
      return registry;
    });
  });
}
