/**
 * Sends requests to the schema registry and the Connect worker in the broker's process. A request carries the console
 * user's own credentials, so the service authorizes it like any other of that user.
 */

import type { Login } from '../client/caller-authorization.ts';
import { BadRequestError, ForbiddenError, NotFoundError } from '../http/query.ts';
import { sendJsonRequest } from '../http/service-client.ts';
import type { ConsoleHost, LocalService } from './console-host.ts';

const TIMEOUT_MS = 30_000;
const SERVICES: { readonly [name in LocalService]: readonly [title: string, option: string] } = {
  'schema-registry': ['the schema registry', '--schema-registry'],
  connect: ['Kafka Connect', '--connect'],
};

/** Sends a request and returns the text of the response. Rejects with the service's own message if it is refused. */
export type ServiceCall = (method: string, path: string, body?: object) => Promise<string>;

/** @throws NotFoundError If the service does not run in the broker's process. */
export async function localService(
  host: ConsoleHost,
  name: LocalService,
  login: Login | null,
): Promise<ServiceCall> {
  const [title, option] = SERVICES[name];
  const address = await host.findService(name);
  if (address === null) {
    throw new NotFoundError(`${title} does not run in this broker: start it with ${option}`);
  }
  const service = { ...address, login, timeoutMs: TIMEOUT_MS };
  return async (method, path, json) => {
    const response = await sendJsonRequest(service, method, path, json).catch((error: Error) => {
      throw new BadRequestError(`no response from ${title}: ${error.message}`);
    });
    const text = response.body.toString();
    if (response.status < 300) return text;
    const message = messageIn(text) ?? `${title} returned HTTP ${response.status}`;
    if (response.status === 404) throw new NotFoundError(message);
    if (response.status === 401 || response.status === 403) throw new ForbiddenError(message);
    throw new BadRequestError(message);
  };
}

/**
 * Escapes a subject or connector name for a URL path.
 * @throws BadRequestError If URL normalization would remove the name, and so change the request's target.
 */
export function pathSegment(name: string): string {
  if (/^\.{0,2}$/.test(name)) throw new BadRequestError(`"${name}" is not a valid name`);
  return encodeURIComponent(name);
}

function messageIn(text: string): string | null {
  try {
    const { message } = JSON.parse(text) as { readonly message?: unknown };
    return typeof message === 'string' ? message : null;
  } catch {
    return null;
  }
}
