/** Helpers that call the console's HTTP API in the same way as its page. */
import type { Broker } from '../../src/index.ts';

const TOKEN = /name="odradek-token" content="([^"]+)"/;

export async function tokenOf({ adminUrl }: Pick<Broker, 'adminUrl'>): Promise<string> {
  const page = await (await fetch(adminUrl!)).text();
  return TOKEN.exec(page)![1]!;
}

export type ApiResponse<T> = { readonly status: number; readonly body: T };

export async function callApi<T>(
  { adminUrl }: Pick<Broker, 'adminUrl'>,
  method: string,
  path: string,
  headers: Record<string, string>,
  body?: object,
): Promise<ApiResponse<T>> {
  const json = body === undefined ? {} : { 'content-type': 'application/json' };
  const response = await fetch(`${adminUrl}/console/api/${path}`, {
    method,
    headers: { ...headers, ...json },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  return { status: response.status, body: (await response.json()) as T };
}
