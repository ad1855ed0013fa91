/** `odradek console`: the web console for any cluster. */
import { UserError } from '../../base/user-error.ts';
import { parseBootstrapServers } from '../../client/client.ts';
import { parseServiceUrl } from '../../http/service-client.ts';
import { readUserPem } from '../../platform/files/user-file.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import { CONSOLE_CLIENT_ID } from '../../protocol/client-kind.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { clientOptions } from '../client-options.ts';
import { printLine } from '../output.ts';
import {
  readCertificate,
  type ServiceArguments,
  serveUntilSignal,
  withLogger,
} from '../standalone-service.ts';

type ConsoleArguments = ServiceArguments & {
  readonly host: string;
  readonly port: number;
  readonly advertisedHost?: string;
  readonly login?: boolean;
  readonly schemaRegistryUrl?: string;
  readonly connectUrl?: string;
  readonly logLevel: LogLevel;
};

export async function serveConsole(args: ConsoleArguments): Promise<void> {
  const {
    host,
    port,
    advertisedHost,
    login = false,
    schemaRegistryUrl = '',
    connectUrl = '',
    tlsCa,
  } = args;
  if (login && args.user !== undefined) {
    throw new UserError(
      '--user cannot be combined with --login, which uses the credentials of each user',
    );
  }
  const given = { ...clientOptions(args, process.env), clientId: CONSOLE_CLIENT_ID };
  parseBootstrapServers(given.bootstrapServers);
  if (schemaRegistryUrl !== '') parseServiceUrl('schema registry', schemaRegistryUrl);
  if (connectUrl !== '') parseServiceUrl('Connect', connectUrl);
  const ca = tlsCa === undefined ? undefined : readUserPem(tlsCa);
  const options = {
    host,
    port,
    advertisedHost,
    certificate: readCertificate(args),
    client: given,
    asksForLogin: login,
    services: { 'schema-registry': schemaRegistryUrl, connect: connectUrl, ca },
  };
  const isOpen = !login && !isLoopback(host);
  const warnings = isOpen
    ? [`every browser that reaches ${host} gets the console's own Kafka rights: consider --login`]
    : [];
  await withLogger(args.logLevel, warnings, (logger) =>
    serveUntilSignal(args, async () => {
      // Imported lazily, so that the console stays out of the chunk that every client command loads.
      const { startStandaloneConsole } = await import('../../console/start/standalone-console.ts');
      const server = await startStandaloneConsole({ ...options, logger });
      printLine(`odradek: console on ${server.url}, for ${given.bootstrapServers}`);
      return server;
    }),
  );
}
