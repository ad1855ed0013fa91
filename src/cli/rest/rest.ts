/** `odradek rest`: a standalone REST proxy for any cluster. */

import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { startRestServer } from '../../rest/rest-server.ts';
import { restPorts } from '../../rest/start/rest-ports.ts';
import { readStandaloneRest } from '../../rest/start/rest-properties.ts';
import { restSettings } from '../../rest/start/rest-settings.ts';
import { httpUrl } from '../option-values.ts';
import { printLine, printNote } from '../output.ts';
import {
  commandSite,
  listenerOptions,
  noteVariables,
  type ServiceArguments,
  serveUntilSignal,
} from '../standalone-service.ts';

export type RestCommandOptions = ServiceArguments & {
  readonly schemaRegistryUrl?: string | undefined;
  readonly basicAuth?: boolean | undefined;
};

const NOTES: Pick<BrokerLogger, 'warn' | 'error'> = {
  warn: (message) => printNote(`odradek: ${message}`),
  error: (message, fields: { stack?: string } = {}) => printNote(fields.stack ?? message),
};

export async function serveRest(args: RestCommandOptions, environment: Environment): Promise<void> {
  const { user, basicAuth = false, schemaRegistryUrl } = args;
  if (basicAuth && user !== undefined) {
    throw new UserError(
      '--user cannot be combined with --basic-auth, which uses the credentials of each caller',
    );
  }
  const registryUrl = schemaRegistryUrl === undefined ? undefined : httpUrl(schemaRegistryUrl);
  const { properties, server, behavior, registry } = readStandaloneRest(
    { environment, configFile: args.config },
    { ...listenerOptions(args), registryUrl },
  );
  if (registry !== null && !(/^https?:/i.test(registry.url) && URL.canParse(registry.url))) {
    const origin = registryUrl === undefined ? 'schema.registry.url' : '--schema-registry-url';
    throw new UserError(`${origin}: invalid URL ${registry.url}: expected http://host:port`);
  }
  const site = commandSite(args, server);
  const callers = { client: site.client, authenticates: basicAuth };
  const settings = restSettings(behavior, { ...site, callers, registry });
  noteVariables(properties.appliedVariables(), args);
  for (const warning of properties.warnings()) NOTES.warn(warning);
  await serveUntilSignal({ ...args, image: 'rest' }, async () => {
    const proxy = await startRestServer({ ...settings, ...restPorts(settings.registry, NOTES) });
    printLine(`odradek: REST proxy on ${proxy.url}, for ${site.client.bootstrapServers}`);
    return proxy;
  });
}
