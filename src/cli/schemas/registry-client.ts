/** Creates the schema registry client for a command. */

import { readUserPem } from '../../platform/files/user-file.ts';
import { COMMAND_CLIENT_ID } from '../../protocol/client-kind.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import {
  askForServices,
  brokerCaFile,
  chooseUrl,
  findServiceUrl,
  type Lookup,
} from '../broker-services.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { httpUrl } from '../option-values.ts';
import { parseUser } from '../user-argument.ts';

export type RegistryOptions = ConnectionOptions & { readonly registry?: string | undefined };

/**
 * Returns a client for `--registry`, `$SCHEMA_REGISTRY_URL` or the registry of the addressed broker. Throws a `UserError`
 * for invalid options.
 */
export async function findRegistry(
  options: RegistryOptions,
  lookup: Lookup = {},
): Promise<RegistryClient> {
  const named = options.registry ?? process.env['SCHEMA_REGISTRY_URL']?.trim();
  const registry = named || (await findServiceUrl('schemaRegistryUrl', options, lookup));
  const tlsCa = named ? options.tlsCa : brokerCaFile(options);
  return registryOf({ ...options, registry, tlsCa }, lookup.timeoutMs);
}

export function namesRegistry(options: RegistryOptions): boolean {
  return Boolean(options.registry || process.env['SCHEMA_REGISTRY_URL']?.trim());
}

/** Like `findRegistry`, but returns null instead of guessing an address. */
export async function findKnownRegistry(options: RegistryOptions): Promise<RegistryClient | null> {
  if (namesRegistry(options)) return findRegistry(options);
  const services = await askForServices(options);
  const { url, doubt } = chooseUrl('schemaRegistryUrl', services, options.user !== undefined);
  if (url === null || doubt !== null) return null;
  return registryOf({ ...options, registry: url, tlsCa: brokerCaFile(options) });
}

export function registryOf(
  { registry, user, tlsCa }: RegistryOptions & { readonly registry: string },
  timeoutMs?: number,
): RegistryClient {
  return new RegistryClient({
    url: httpUrl(registry),
    login: user === undefined ? undefined : parseUser(user, process.env),
    timeoutMs,
    userAgent: COMMAND_CLIENT_ID,
    loginHint: 'specify --user',
    ca: tlsCa === undefined ? undefined : readUserPem(tlsCa),
  });
}
