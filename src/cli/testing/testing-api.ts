/** Calls the routes under `/testing` of the admin server at the URL `admin`. Every failure is a `UserError`. */
import { UserError } from '../../base/user-error.ts';
import {
  type AdminResponse,
  adminErrorOf,
  describeForeignResponse,
  fetchFromAdmin,
  parseAdminBody,
} from '../admin-http.ts';

type Call = {
  /** Default: GET. */
  readonly method?: string;
  readonly path: string;
  readonly body?: object;
  /** Replaces the default timeout. With null, only the limit of `fetch` applies: 5 minutes of silence. */
  readonly signal?: AbortSignal | null;
};

/** The admin server loads its routes at the first request, which can take seconds on a busy machine. */
const TIMEOUT_MS = 30_000;

export async function requestItems<T>(admin: string, path: string): Promise<T[]> {
  return (await requestJson<{ items: T[] }>(admin, { path }, 'items')).items;
}

/** Calls a route that returns a JSON object with `field`. */
export async function requestJson<T>(
  admin: string,
  call: Call,
  field: keyof T & string,
): Promise<T> {
  const response = await request(admin, call);
  const body = parseAdminBody<T>(await response.text(), field);
  if (body === null) throw new UserError(describeForeignResponse(admin, response.status));
  return body;
}

/** Calls a route that returns 204 No Content. */
export async function requestAction(admin: string, call: Call): Promise<void> {
  const { status } = await request(admin, call);
  if (status !== 204) throw new UserError(describeForeignResponse(admin, status));
}

/** Returns a successful response. Throws the broker's message for an error response. */
export async function request(admin: string, call: Call): Promise<AdminResponse> {
  const { method = 'GET', path, body, signal = AbortSignal.timeout(TIMEOUT_MS) } = call;
  const response = await fetchFromAdmin(admin, `/testing/${path}`, {
    method,
    signal,
    ...(body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  const { status } = response;
  if (status < 300) return response;
  const message = adminErrorOf(await response.text());
  if (status === 404 && message?.startsWith('there is nothing at')) {
    throw new UserError(`the broker at ${admin} was not started with --testing`);
  }
  throw new UserError(message ?? describeForeignResponse(admin, status));
}
