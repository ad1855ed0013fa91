/** Sends HTTP requests to the admin server of a broker. */
import { isObject } from '../base/json/is-object.ts';
import { UserError } from '../base/user-error.ts';
import { realFetch } from '../http/real-fetch.ts';
import { httpUrl } from './option-values.ts';

export const NOT_AN_ADMIN_SERVER = "the response is not that of a broker's admin server";

export class AdminUnreachableError extends UserError {}

/** A response whose body is unread. Reading it throws an `AdminUnreachableError` if the connection fails. */
export type AdminResponse = {
  readonly status: number;
  text(): Promise<string>;
  chunks(): AsyncIterable<Uint8Array>;
};

/** Sends a request to the admin server at the URL `admin`. */
export async function fetchFromAdmin(
  admin: string,
  path: string,
  request: RequestInit,
): Promise<AdminResponse> {
  const base = httpUrl(admin);
  const url = URL.canParse(path, base) ? new URL(path, base) : null;
  if (url === null || !url.protocol.startsWith('http')) {
    throw new UserError(`invalid --admin "${admin}": expected a URL such as http://127.0.0.1:9644`);
  }
  const fail = (error: Error): never => {
    const { message } = (error.cause ?? error) as Error;
    throw new AdminUnreachableError(`cannot reach the admin server at ${admin}: ${message}`);
  };
  const response = await realFetch(url, request).catch(fail);
  return {
    status: response.status,
    text: () => response.text().catch(fail),
    async *chunks(): AsyncIterable<Uint8Array> {
      try {
        yield* response.body ?? [];
      } catch (error) {
        fail(error as Error);
      }
    },
  };
}

/**
 * Parses a body that must be a JSON object with `field`. Returns null for any other body, which means that a different
 * kind of server listens at that address.
 */
export function parseAdminBody<T>(text: string, field: keyof T & string): T | null {
  try {
    const body: unknown = JSON.parse(text);
    return isObject(body) && field in body ? (body as T) : null;
  } catch {
    return null;
  }
}

/** Returns the `error` field of an error response, or else its status and body. */
export function adminErrorOf(status: number, text: string): string {
  const error = parseAdminBody<{ error: unknown }>(text, 'error')?.error;
  return typeof error === 'string' ? error : `HTTP status ${status} ${text}`.trimEnd();
}
