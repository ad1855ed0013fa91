/**
 * Node's `fetch`, for requests to a broker's admin server. Unlike `sendHttpRequest`, it streams the response, and a test
 * that mocks `node:http` does not intercept it.
 */
import type * as Diagnostics from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { loadPackage } from '../base/load-package.ts';

type Connection = { readonly socket: Socket; readonly connectParams: { readonly host: string } };

/** The real `fetch`, captured at load time because a test may mock the global one. */
const { fetch } = globalThis;
const CONNECTED_CHANNEL = 'undici:client:connected';

/**
 * Calls `fetch`, and also rejects if the server has closed the connection before `fetch` began to use it. Node 20 and 22
 * compile their HTTP parser during the first request, and miss a close in that time: the request would never settle.
 */
export function realFetch(url: string | URL, request: RequestInit): Promise<Response> {
  const { subscribe, unsubscribe } = loadPackage('node:diagnostics_channel') as typeof Diagnostics;
  let onConnected: (message: unknown) => void;
  return new Promise<Response>((resolve, reject) => {
    onConnected = (message: unknown): void => {
      const { socket, connectParams } = message as Connection;
      if (!socket.destroyed || connectParams.host !== URL.parse(String(url))?.host) return;
      const cause = socket.errored ?? new Error('other side closed');
      reject(new TypeError('fetch failed', { cause }));
    };
    subscribe(CONNECTED_CHANNEL, onConnected);
    fetch(url, request).then(resolve, reject);
  }).finally(() => unsubscribe(CONNECTED_CHANNEL, onConnected));
}

/** Returns the cause of a failed request. If a host has several addresses, the cause has a code but no message. */
export function describeFetchError(error: unknown): string {
  const { name, message, code } = ((error as Error).cause ?? error) as NodeJS.ErrnoException;
  return name === 'TimeoutError' ? 'the request timed out' : message || code || name;
}
