/** Requests to storage servers, such as S3, with the distinction between temporary and permanent failures. */
import { type BufferedResponse, type HttpRequestOptions, sendHttpRequest } from './http-request.ts';

/** Creates the caller's kind of error. `isTemporary` says whether the same request may succeed later. */
export type NewError = (message: string, isTemporary: boolean, options?: ErrorOptions) => Error;

/** A silent server is noticed by the idle timeout. This one leaves a slow link the time for a large part. */
const TIMEOUT_MS = 3_600_000;
const IDLE_TIMEOUT_MS = 30_000;
const CERTIFICATE_ERROR = /CERT|^UNABLE_TO_VERIFY/;

/**
 * Sends a request and returns any response but a temporary failure: no response, or the status 408, 429 or 5xx.
 *
 * @param server The server's name in messages, such as `S3`.
 */
export async function sendStorageRequest(
  server: string,
  url: URL,
  question: HttpRequestOptions,
  newError: NewError,
): Promise<BufferedResponse> {
  const options = { idleTimeoutMs: IDLE_TIMEOUT_MS, ...question };
  const answer = await sendHttpRequest(url, options, TIMEOUT_MS).catch(
    (cause: NodeJS.ErrnoException) => {
      const message = `no response from ${server} at ${url.origin}: ${cause.message || cause.code}`;
      const isPermanent =
        CERTIFICATE_ERROR.test(cause.code ?? '') || cause.code === 'ERR_INVALID_CHAR';
      throw newError(message, !isPermanent, { cause });
    },
  );
  if (isTemporaryStatus(answer.status)) throw newError(describeResponse(server, answer), true);
  return answer;
}

export function isTemporaryStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status !== 501);
}

export function describeResponse(server: string, { status, body }: BufferedResponse): string {
  return `${server} returned HTTP ${status}: ${body.toString('utf8', 0, 500).replace(/\s+/g, ' ')}`;
}

/** Encodes each segment of a path. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
