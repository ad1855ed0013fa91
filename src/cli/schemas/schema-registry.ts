/** `odradek schema-registry`: a standalone registry. */
import { withRetries } from '../../client/retries.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { readUserText } from '../../platform/files/user-file.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import { LazyPinoLogger, type LogLevel } from '../../platform/process/pino-logger.ts';
import {
  readRegistryBehavior,
  registryProperties,
} from '../../schema-registry/start/registry-properties.ts';
import { startSchemaRegistry } from '../../schema-registry/start/standalone-registry.ts';
import { rootLogLevel } from '../../start/container/root-log-level.ts';
import { DEFAULT_REGISTRY_PORT } from '../service-ports.ts';
import {
  resolveEndpoints,
  type ServiceArguments,
  serveUntilSignal,
} from '../standalone-service.ts';

export type SchemaRegistryArguments = ServiceArguments & {
  readonly advertisedHost?: string | undefined;
  readonly logLevel: LogLevel;
};

/** How long a registry in a container waits for its brokers by default. Docker Compose starts them at the same time. */
const CONTAINER_INIT_TIMEOUT_MS = 60_000;

export async function runSchemaRegistry(
  args: SchemaRegistryArguments,
  environment: Environment,
): Promise<void> {
  const properties = registryProperties({ environment, configFile: args.config });
  const endpoints = resolveEndpoints(args, properties, 'kafkastore.', DEFAULT_REGISTRY_PORT);
  const behavior = readRegistryBehavior(properties);
  const scheme = endpoints.certificate === undefined ? 'http' : 'https';
  for (const prefix of ['', 'schema.registry.'])
    properties.acceptIf(`${prefix}inter.instance.protocol`, scheme);
  const initTimeoutMs =
    properties.integer('kafkastore.init.timeout.ms', 0) ??
    (args.container ? CONTAINER_INIT_TIMEOUT_MS : 0);
  const level = properties.parsed(['log4j.root.loglevel'], (text, origin) => {
    return rootLogLevel(text, (message) => properties.warn(message), origin);
  });
  const pretty = process.stderr.isTTY === true;
  const logLevel = args.logLevel === 'info' ? (level ?? 'info') : args.logLevel;
  const logger = new LazyPinoLogger({ level: logLevel, fd: 2, pretty });
  for (const warning of properties.warnings()) logger.warn(warning);
  const options = {
    ...endpoints,
    ...behavior,
    advertisedHost: args.advertisedHost ?? endpoints.advertisedHost,
    logger,
    ca: args.tlsCa === undefined ? undefined : readUserText(args.tlsCa),
    joinsElectionAtStartup: true,
  };
  try {
    await serveUntilSignal(args, async () => {
      const registry = await withRetries(
        { isOpen: true },
        () => startSchemaRegistry(options),
        initTimeoutMs,
      );
      new NonBlockingOutput(1).write(`odradek: schema registry on ${registry.url}\n`);
      return registry;
    });
  } finally {
    logger.flush();
  }
}
