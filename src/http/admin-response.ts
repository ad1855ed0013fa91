/** Reads the responses of a broker's admin server, and recognizes those of other servers. */
import { isObject } from '../base/json/is-object.ts';
import { orElse } from '../base/or-else.ts';
import { UserError } from '../base/user-error.ts';

export class AdminUnreachableError extends UserError {}

/** A response whose body is unread. Reading it throws an `AdminUnreachableError` if the connection fails. */
export type AdminResponse = {
  readonly status: number;
  text(): Promise<string>;
  chunks(): AsyncIterable<Uint8Array>;
};

/**
 * Parses a body that must be a JSON object with `field`. Returns null for any other body, which means that a different
 * kind of server listens at that address.
 */
export function parseAdminBody<T>(
  text: string,
  field: keyof T & string,
  parse: (text: string) => unknown = JSON.parse,
): T | null {
  const body = orElse(() => parse(text), null);
  return isObject(body) && (body[field] ?? null) !== null ? (body as T) : null;
}

/** Returns the message of an admin server's error response, or null if the response is another server's. */
export function adminErrorOf(text: string): string | null {
  const error = parseAdminBody<{ error: unknown }>(text, 'error')?.error;
  // Many web frameworks have this field too, but an admin server names what it has not found.
  return typeof error === 'string' && error !== 'Not Found' ? error : null;
}

/** Describes a response that is not an admin server's. A status such as 502 can be that of a proxy in front of one. */
export function describeForeignResponse(admin: string, status: number): string {
  if (status >= 300 && status !== 404) return `${admin}: HTTP status ${status}`;
  return `${admin}: the response is not that of a broker's admin server`;
}
