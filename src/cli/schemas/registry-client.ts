/** Creates the schema registry client for a command. */

import { readUserPem } from '../../platform/files/user-file.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import { brokerCaFile, findServiceUrl, type Lookup } from '../broker-services.ts';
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

export function registryOf(
  { registry, user, tlsCa }: RegistryOptions & { readonly registry: string },
  timeoutMs?: number,
): RegistryClient {
  return new RegistryClient({
    url: httpUrl(registry),
    login: user === undefined ? undefined : parseUser(user, process.env),
    timeoutMs,
    loginHint: 'specify --user',
    ca: tlsCa === undefined ? undefined : readUserPem(tlsCa),
  });
}
