/** Provides a client for the cluster that the options name, for the duration of a command. */

import { findCause } from '../base/error-message.ts';
import { UserError } from '../base/user-error.ts';
import { Admin } from '../client/admin/admin.ts';
import { Client, EndpointType } from '../client/client.ts';
import { PropertyError } from '../client/kafka-error.ts';
import { configErrorMessage } from '../platform/config/config-sources.ts';
import { nameInClientFile } from './client-file.ts';
import { type ConnectionOptions, clientOptions } from './client-options.ts';
import { addNameSuggestion } from './name-suggestions.ts';

export async function useClient<Result>(
  options: ConnectionOptions,
  work: (client: Client) => Promise<Result>,
  endpointType: number = EndpointType.BROKER,
): Promise<Result> {
  const client = new Client(clientOptions(options, process.env), endpointType);
  try {
    return await work(client);
  } catch (error) {
    throw withConfigLocation(error, options.commandConfig);
  } finally {
    await client.close();
  }
}

/** Like `useClient`, but an error about a misspelled name suggests the right one. Kafka's tools do not do that. */
export function useSuggestingClient(
  options: ConnectionOptions,
  work: (client: Client) => Promise<void>,
): Promise<void> {
  return useClient(options, (client) =>
    work(client).catch(async (error: unknown) => {
      await addNameSuggestion(client, error);
      throw error;
    }),
  );
}

export function useSuggestingAdmin(
  options: ConnectionOptions,
  work: (admin: Admin) => Promise<void>,
): Promise<void> {
  return useSuggestingClient(options, (client) => work(new Admin(client)));
}

/** Adds the file and line to an error about a connection property, which occurs only when a connection is opened. */
function withConfigLocation(error: unknown, configFile: string | undefined): unknown {
  if (!(error instanceof UserError) || configFile === undefined) return error;
  const key = findCause(error, PropertyError)?.key;
  if (key === undefined) return error;
  const name = nameInClientFile(key, configFile);
  return new UserError(configErrorMessage(name, error.message.replace(key, name), { configFile }));
}
