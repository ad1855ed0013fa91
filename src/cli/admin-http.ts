/** Sends HTTP requests to the admin server of a broker. */
import { UserError } from '../base/user-error.ts';
import { realFetch } from '../http/real-fetch.ts';
import { httpUrl } from './option-values.ts';

export type AdminResponse = { readonly status: number; readonly text: string };

export class AdminUnreachableError extends UserError {}

/**
 * Sends a request to the admin server at the URL `admin`. Returns the response with its body unread, so that a large
 * body can be streamed.
 */
export async function fetchFromAdmin(
  admin: string,
  path: string,
  request: RequestInit,
): Promise<Response> {
  const base = httpUrl(admin);
  const url = URL.canParse(path, base) ? new URL(path, base) : null;
  if (url === null || !url.protocol.startsWith('http')) {
    throw new UserError(`invalid --admin "${admin}": expected a URL such as http://127.0.0.1:9644`);
  }
  return realFetch(url, request).catch((error: Error) => {
    const { message } = (error.cause ?? error) as Error;
    throw new AdminUnreachableError(`cannot reach the admin server at ${admin}: ${message}`);
  });
}

/**
 * Returns the `error` field of an admin server's response. Returns the whole body if it is not JSON, which happens when
 * a different kind of server listens at that address.
 */
export function adminErrorOf({ text }: AdminResponse): string {
  try {
    return String(JSON.parse(text).error);
  } catch {
    return text;
  }
}
