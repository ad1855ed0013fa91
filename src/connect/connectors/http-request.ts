/** The HTTP requests of sink connectors, with the distinction between temporary and permanent failures. */
import { percentDecoded } from '../../base/text/percent-encoding.ts';
import {
  type BufferedResponse,
  type HttpRequestOptions,
  sendHttpRequest,
} from '../../http/http-request.ts';
import { ConnectError, RetriableError } from '../data/errors.ts';

/** A silent server is noticed by the idle timeout. This one leaves a slow link the time for a large part. */
const TIMEOUT_MS = 3_600_000;
const IDLE_TIMEOUT_MS = 30_000;
const CERTIFICATE_ERROR = /CERT|^UNABLE_TO_VERIFY/;

/** The advice for a truststore setting. */
export const TRUSTSTORE_HINT = 'To trust a private CA, set NODE_EXTRA_CA_CERTS.';

/**
 * Sends a request and returns any response but a temporary failure.
 *
 * @param server The server's name in messages, such as `S3`.
 * @throws {RetriableError} If there is no response, or its status is 408, 429 or 5xx.
 */
export async function sendRequest(
  server: string,
  url: URL,
  question: HttpRequestOptions,
): Promise<BufferedResponse> {
  const options = { idleTimeoutMs: IDLE_TIMEOUT_MS, ...question };
  const answer = await sendHttpRequest(url, options, TIMEOUT_MS).catch(
    (cause: NodeJS.ErrnoException) => {
      const message = `no response from ${server} at ${url.origin}: ${cause.message || cause.code}`;
      const isPermanent =
        CERTIFICATE_ERROR.test(cause.code ?? '') || cause.code === 'ERR_INVALID_CHAR';
      throw isPermanent
        ? new ConnectError(message, { cause })
        : new RetriableError(message, { cause });
    },
  );
  if (isTemporaryStatus(answer.status)) throw new RetriableError(describeResponse(server, answer));
  return answer;
}

export function isTemporaryStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

export function describeResponse(server: string, { status, body }: BufferedResponse): string {
  return `${server} returned HTTP ${status}: ${body.toString('utf8', 0, 500).replace(/\s+/g, ' ')}`;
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

/** Encodes each segment of a path. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}

/** Returns the `user:password` of a URL, or null. */
export function userInfoOf({ username, password }: URL): string | null {
  return username === '' ? null : `${percentDecoded(username)}:${percentDecoded(password)}`;
}
