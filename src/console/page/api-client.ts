/** Sends API requests to the server that served this page. */
import { dispatchSessionEvent, findSession } from './session.ts';

/** A failed request. Its message is meant to be shown to the user. */
export class ApiError extends Error {}

/** What the request names does not exist. */
export class MissingError extends ApiError {}

/** No response has arrived, so the server may or may not have received the request. */
class UnreachableError extends ApiError {}

/** No response to a change has arrived, so the server may have made it. */
export class LostResponseError extends ApiError {}

const UNREACHABLE = "cannot reach the console's server: check that it is still running";
/** The statuses with which a proxy reports that the server has not responded. */
const GATEWAY_STATUSES = [502, 504];

/** Sends a request that changes something. */
export function callApi<Answer>(method: string, path: string, body?: object): Promise<Answer> {
  return exchange<Answer>(method, path, body).catch((error: Error) => {
    throw error instanceof UnreachableError ? new LostResponseError(error.message) : error;
  });
}

/** Posts a request that changes nothing, such as a dry run. */
export function ask<Answer>(path: string, body: object): Promise<Answer> {
  return exchange('POST', path, body);
}

async function exchange<Answer>(method: string, path: string, body?: object): Promise<Answer> {
  const text = await (await send(method, path, body, null)).text().catch(() => {
    throw new UnreachableError(UNREACHABLE);
  });
  return JSON.parse(text === '' ? '{}' : text) as Answer;
}

/** Posts a request whose response is a stream of JSON lines, and yields each line. A line with an `error` is thrown. */
export async function* streamJsonLines<Line extends object>(
  path: string,
  body: object,
  signal: AbortSignal,
): AsyncGenerator<Line> {
  const response = await send('POST', path, body, signal);
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  for (let partial = ''; ; ) {
    const { done, value } = await reader.read().catch(() => {
      throw new ApiError(UNREACHABLE);
    });
    if (done) return;
    const lines = value.split('\n');
    lines[0] = partial + lines[0];
    partial = lines.pop()!;
    for (const text of lines) {
      const line = JSON.parse(text) as Line & { readonly error?: string };
      if (line.error !== undefined) throw new ApiError(line.error);
      yield line as Line;
    }
  }
}

/** Sends a request, and throws a `ApiError` unless it succeeds. */
async function send(
  method: string,
  path: string,
  json: object | undefined,
  signal: AbortSignal | null,
): Promise<Response> {
  const token = document.querySelector<HTMLMetaElement>('meta[name=odradek-token]')!.content;
  const headers: Record<string, string> = { 'x-odradek-token': token };
  const session = findSession();
  if (session !== null) headers['x-odradek-session'] = session;
  if (json !== undefined) headers['content-type'] = 'application/json';
  const body = json === undefined ? null : JSON.stringify(json);
  const response = await fetch(path, { method, headers, body, signal }).catch(() => {
    throw new UnreachableError(UNREACHABLE);
  });
  if (response.ok) return response;
  if (GATEWAY_STATUSES.includes(response.status)) throw new UnreachableError(UNREACHABLE);
  // A request from before the login can be refused after it, which says nothing about the new session.
  if (response.status === 401 && findSession() === session) dispatchSessionEvent(true);
  const { error } = (await response.json().catch(() => ({}))) as { readonly error?: string };
  throw new (response.status === 404 ? MissingError : ApiError)(error ?? response.statusText);
}

export function get<Answer>(
  path: string,
  query: Readonly<Record<string, string | number>> = {},
): Promise<Answer> {
  const text = new URLSearchParams(
    Object.entries(query).map(([name, value]) => [name, String(value)]),
  );
  return exchange('GET', text.size === 0 ? path : `${path}?${text}`);
}

/** Like `get`, but fails if the server accepts the request and never responds, as a frozen process does. */
export async function getInTime<Answer>(path: string, timeoutMs: number): Promise<Answer> {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), timeoutMs);
  try {
    return (await (await send('GET', path, undefined, controller.signal)).json()) as Answer;
  } catch (error) {
    throw controller.signal.aborted ? new ApiError("the console's server does not respond") : error;
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the API URL of a named resource, with the name and further parameters escaped: `pathOf('topic', 'orders')`. */
export function pathOf(
  what: string,
  name: string,
  query: Readonly<Record<string, string>> = {},
): string {
  return `/console/api/${what}?${new URLSearchParams({ name, ...query })}`;
}
