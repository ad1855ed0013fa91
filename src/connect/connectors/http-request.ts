/** The HTTP requests of sink connectors, with the distinction between temporary and permanent failures. */
import { percentDecoded } from '../../base/text/percent-encoding.ts';
import type { BufferedResponse, HttpRequestOptions } from '../../http/http-request.ts';
import { describeResponse, type NewError, sendStorageRequest } from '../../http/storage-request.ts';
import { ConnectError, RetriableError } from '../data/errors.ts';

export { describeResponse, encodePath, isTemporaryStatus } from '../../http/storage-request.ts';

export const newConnectError: NewError = (message, isTemporary, options) =>
  isTemporary ? new RetriableError(message, options) : new ConnectError(message, options);

/** The advice for a truststore setting. */
export const TRUSTSTORE_HINT = 'To trust a private CA, set NODE_EXTRA_CA_CERTS.';

/**
 * Sends a request and returns any response but a temporary failure.
 *
 * @param server The server's name in messages, such as `S3`.
 * @throws {RetriableError} If there is no response, or its status is 408, 429 or 5xx.
 */
export function sendRequest(
  server: string,
  url: URL,
  question: HttpRequestOptions,
): Promise<BufferedResponse> {
  return sendStorageRequest(server, url, question, newConnectError);
}

/** Parses a JSON response. Throws `ConnectError` for any other body, which means that the URL is of another service. */
export function jsonOf<Body>(server: string, answer: BufferedResponse): Body {
  try {
    return JSON.parse(answer.body.toString()) as Body;
  } catch {
    throw new ConnectError(`expected JSON, but ${describeResponse(server, answer)}`);
  }
}

/** Checks a setting that holds the URL of a server. */
export function checkHttpUrl(url: string): string | undefined {
  return /^https?:\/\//.test(url) && URL.canParse(url)
    ? undefined
    : 'Expected a URL of the form http://host:port';
}

/** Returns the `user:password` of a URL, or null. */
export function userInfoOf({ username, password }: URL): string | null {
  return username === '' ? null : `${percentDecoded(username)}:${percentDecoded(password)}`;
}
