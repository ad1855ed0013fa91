/** Sends one request to another HTTP server and buffers the whole response. */
import type * as Http from 'node:http';
import { loadPackage } from '../base/load-package.ts';
import { clearTimeout, setTimeout } from '../platform/real-time.ts';

export type HttpRequestOptions = {
  readonly method: string;
  readonly headers: { readonly [name: string]: string };
  readonly body: Buffer | null;
  /** The CA to trust for HTTPS, in PEM format. Default: Node's root certificates. */
  readonly ca?: string | undefined;
  /** An agent with TLS options of its own. Default: Node's global agent. */
  readonly agent?: Http.Agent | undefined;
  /** The request fails if no byte is sent or received for this long. */
  readonly idleTimeoutMs?: number | undefined;
  /** The request fails if it has no connection after this long. Default: `idleTimeoutMs`. */
  readonly connectTimeoutMs?: number | undefined;
  /** Cancels the request. */
  readonly signal?: AbortSignal | undefined;
};

export type BufferedResponse = {
  readonly status: number;
  readonly type: string;
  readonly headers: Http.IncomingHttpHeaders;
  readonly body: Buffer;
};

/** The default timeout for the complete response. */
const TIMEOUT_MS = 60_000;
const BODY_BYTES_MAX = 64 * 1024 * 1024;

/** Sends a request. Rejects with the cause if no complete response arrives. */
export function sendHttpRequest(
  url: URL,
  question: HttpRequestOptions,
  timeoutMs: number = TIMEOUT_MS,
): Promise<BufferedResponse> {
  const { method, headers, body, ca, agent, idleTimeoutMs, signal: cancellation } = question;
  const { connectTimeoutMs = idleTimeoutMs } = question;
  const options = {
    method,
    headers: { ...headers, ...(body !== null && { 'content-length': body.length }) },
    agent,
    timeout: connectTimeoutMs,
    // As for Kafka connections, every given certificate is a trust anchor, even if it is not a root.
    ...(ca !== undefined && { ca, allowPartialTrustChain: true }),
  };
  // The HTTP module is loaded lazily, because few processes send requests and `node:https` loads all of TLS.
  const builtin = url.protocol === 'https:' ? 'node:https' : 'node:http';
  const { request } = loadPackage(builtin) as typeof Http;
  return new Promise((resolve, reject) => {
    const asked = request(url, options, (answer) => {
      const chunks: Buffer[] = [];
      let sizeBytes = 0;
      answer.on('data', (chunk: Buffer) => {
        sizeBytes += chunk.length;
        if (sizeBytes > BODY_BYTES_MAX) answer.destroy(new Error('the response is too large'));
        else chunks.push(chunk);
      });
      answer.on('error', reject);
      answer.on('end', () => {
        const type = answer.headers['content-type'] ?? 'application/octet-stream';
        resolve({
          status: answer.statusCode ?? 502,
          type,
          headers: answer.headers,
          body: Buffer.concat(chunks),
        });
      });
    });
    asked.on('error', (error) => reject(withAdvice(error)));
    const fail = (message: string): void => {
      const error = new Error(message);
      reject(error);
      asked.destroy(error);
    };
    const timer = setTimeout(
      fail,
      timeoutMs,
      `no complete response within ${timeoutMs / 1000} s`,
    ).unref();
    // This timeout replaces that of the options when the socket has connected.
    if (connectTimeoutMs !== undefined) {
      asked.setTimeout(idleTimeoutMs ?? 0, () => {
        if (asked.socket?.connecting) fail(`no connection within ${connectTimeoutMs / 1000} s`);
        else fail(`the connection was silent for ${idleTimeoutMs! / 1000} s`);
      });
    }
    const cancel = (): void => fail('the request was cancelled');
    if (cancellation?.aborted) cancel();
    cancellation?.addEventListener('abort', cancel);
    asked.on('close', () => {
      clearTimeout(timer);
      cancellation?.removeEventListener('abort', cancel);
    });
    asked.end(body ?? undefined);
  });
}

/** OpenSSL also reports a certificate as self-signed if it has the subject of its CA. */
function withAdvice(error: NodeJS.ErrnoException): Error {
  if (error.code === 'DEPTH_ZERO_SELF_SIGNED_CERT')
    error.message += " (if a CA has signed it, it needs a subject that differs from the CA's)";
  return error;
}
