/**
 * HTTP/1.0 requests to a host and its brokers, on a plain socket. Every test file runs this code in a new process, where
 * the first request of `fetch` or `node:http` takes longer than a broker's startup. Tests also mock both of these.
 */
import { connect, type Socket } from 'node:net';
import { types } from 'node:util';
import { parseExactly, stringifyExactly } from '../../base/json/exact-json.ts';
import { WaitError } from '../wait.ts';

/** The broker ends every wait within 60 s. This limit only detects a host that hangs. */
const SILENCE_MS_MAX = 120_000;
const LOG_CHARS_MAX = 8 * 1024;
const HEAD_END = '\r\n\r\n';

/** Resolves to the parsed body, or to undefined if it is empty. Rejects with the server's message. */
export function exchange<Result>(method: string, url: string, body?: unknown): Promise<Result> {
  return new Promise<string>((resolve, reject) => {
    let text = '';
    send(method, url, body, reject)
      .on('data', (more: string) => (text += more))
      .on('end', () => resolve(text));
  }).then(resultOf<Result>);
}

/** The open response that has created a broker. The broker ends when it is closed. */
export type Creation<Addresses> = {
  readonly addresses: Addresses;
  /** Returns the end of the broker's log. */
  log(): string;
  close(): void;
};

export async function requestBroker<Addresses>(
  hostUrl: string,
  args: readonly string[],
): Promise<Creation<Addresses>> {
  let log: string | null = null;
  let socket!: Socket;
  const first = await new Promise<string>((resolve, reject) => {
    let text = '';
    socket = send('POST', `${hostUrl}/brokers`, { args }, reject).on('end', () => resolve(text));
    socket.on('data', (more: string) => {
      if (log !== null) {
        log = (log + more).slice(-LOG_CHARS_MAX);
        return;
      }
      text += more;
      const headEnd = text.indexOf(HEAD_END);
      const lineEnd = headEnd < 0 ? -1 : text.indexOf('\n', headEnd + HEAD_END.length);
      if (lineEnd < 0) return;
      log = text.slice(lineEnd + 1);
      resolve(text.slice(0, lineEnd));
    });
  });
  socket.setTimeout(0).unref();
  return { addresses: resultOf(first), log: () => log!.trim(), close: () => socket.destroy() };
}

function send(method: string, url: string, body: unknown, fail: (error: Error) => void): Socket {
  const { hostname, host, port, origin } = new URL(url);
  // `pathname` would resolve a group that is named `..`.
  const target = url.slice(origin.length);
  JSON.stringify(body, refuseLoss);
  const content = body === undefined ? '' : stringifyExactly(body as object);
  const type = body === undefined ? '' : 'content-type: application/json\r\n';
  const headers = `host: ${host}\r\n${type}content-length: ${Buffer.byteLength(content)}`;
  const socket = connect(Number(port), hostname).setEncoding('utf8');
  socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy(new Error('the request timed out')));
  socket.on('error', (cause) => fail(new UnreachableError(cause.message)));
  socket.write(`${method} ${target} HTTP/1.0\r\n${headers}${HEAD_END}${content}`);
  return socket;
}

/** A replacer that throws for what JSON would silently omit, or turn into `null` or `{}`. */
function refuseLoss(name: string, value: unknown): unknown {
  const { isMap, isSet, isPromise, isAnyArrayBuffer, isArrayBufferView } = types;
  const isLost =
    ['function', 'symbol'].includes(typeof value) ||
    (typeof value === 'number' && !Number.isFinite(value)) ||
    [isMap, isSet, isPromise, isAnyArrayBuffer, isArrayBufferView].some((is) => is(value));
  if (!isLost) return typeof value === 'bigint' ? null : value;
  const what = typeof value === 'number' ? value : (value as object).constructor.name;
  throw new TypeError(`a hosted broker receives JSON, which has no ${what} (in ${name})`);
}

export class UnreachableError extends Error {
  constructor(reason: string) {
    super(`the broker or its host does not respond: ${reason}`);
  }
}

function resultOf<Result>(response: string): Result {
  const headEnd = response.indexOf(HEAD_END);
  if (headEnd < 0) throw new UnreachableError('it has closed the connection');
  const status = Number(response.split(' ', 2)[1]);
  const body = response.slice(headEnd + HEAD_END.length);
  const result = body === '' ? undefined : parseExactly(body);
  if (status < 400) return result as Result;
  const { error = `the broker returned status ${status}` } = (result ?? {}) as { error?: string };
  throw status === 408 ? new WaitError(error) : new Error(error);
}
