/** Requests tokens from an issuer, with the timeouts and retries of Java's `HttpJwtRetriever`. */
import type * as Https from 'node:https';
import { type Backoff, backoffMs } from '../../base/backoff.ts';
import { messageOf } from '../../base/error-message.ts';
import { tryParseObject } from '../../base/json/try-parse.ts';
import { loadPackage } from '../../base/load-package.ts';
import { type BufferedResponse, sendHttpRequest } from '../../http/http-request.ts';
import { isTemporaryStatus } from '../../http/storage-request.ts';
import { nowMs, wallMs } from '../../platform/real-time.ts';
import { sleep, TIMER_MAX_MS } from '../../platform/timers.ts';
import { clientTlsOf, tlsProblemOf } from '../../platform/tls/client-tls.ts';
import { KafkaError, propertyError } from '../kafka-error.ts';
import { claimsOf } from './jwt.ts';
import type { LoginSettings } from './login-settings.ts';
import type { TokenRequest } from './token-request.ts';

export type IssuedToken = {
  readonly value: string;
  readonly issuedAtMs: number;
  /** A token that states no lifetime expires at once, so that it is not cached. */
  readonly expiresAtMs: number;
};

export const URL_KEY = 'sasl.oauthbearer.token.endpoint.url';
/** Java has no default, and so waits forever for a silent issuer. */
const TIMEOUT_MS = 10_000;

export class TokenEndpoint {
  private readonly url: URL;
  private readonly newRequest: () => TokenRequest;
  /** `maxMs` limits the time of all attempts together, as in Java. */
  private readonly backoff: Backoff;
  private readonly connectTimeoutMs: number;
  private readonly idleTimeoutMs: number;
  private readonly agent: Https.Agent | undefined;

  constructor(url: URL, newRequest: () => TokenRequest, settings: LoginSettings) {
    this.url = url;
    this.newRequest = newRequest;
    this.backoff = {
      initialMs: settings.between('sasl.login.retry.backoff.ms', 0, Infinity),
      maxMs: settings.between('sasl.login.retry.backoff.max.ms', 0, Infinity),
    };
    const timeoutOf = (key: string): number =>
      settings.has(key) ? settings.between(key, 0, Infinity) || TIMER_MAX_MS : TIMEOUT_MS;
    this.connectTimeoutMs = timeoutOf('sasl.login.connect.timeout.ms');
    this.idleTimeoutMs = timeoutOf('sasl.login.read.timeout.ms');
    // The issuer's TLS settings are JAAS options. The properties with the same names are for the brokers.
    const tls = url.protocol === 'https:' ? settings.optionsWithPrefix('ssl.') : [];
    const properties = new Map(tls.map(([name, value]) => [`ssl.${name}`, value]));
    if (tls.length === 0) return;
    const { Agent } = loadPackage('node:https') as typeof Https;
    this.agent = new Agent(clientTlsOf(properties));
  }

  /** Throws a `KafkaError`, which is retriable if the issuer was unavailable. */
  async fetchToken(signal: AbortSignal): Promise<IssuedToken> {
    const endMs = nowMs() + this.backoff.maxMs;
    for (let failures = 1; ; failures++) {
      try {
        return this.tokenOf(await this.send(this.newRequest(), signal));
      } catch (error) {
        const leftMs = endMs - nowMs();
        if (!(error instanceof KafkaError && error.retriable) || leftMs <= 0) throw error;
        await sleep(Math.min(backoffMs(this.backoff, failures), leftMs), signal);
        if (signal.aborted) throw error;
      }
    }
  }

  /** Follows no redirect, which would send the credentials to another host. */
  private async send(
    { authorization, form }: TokenRequest,
    signal: AbortSignal,
  ): Promise<BufferedResponse> {
    const { url, agent, connectTimeoutMs, idleTimeoutMs } = this;
    const headers = {
      accept: 'application/json',
      'cache-control': 'no-cache',
      'content-type': 'application/x-www-form-urlencoded',
      'user-agent': 'odradek',
      ...(authorization !== null && { authorization }),
    };
    const request = { method: 'POST', headers, body: Buffer.from(form), agent, signal };
    const totalMs = Math.min(connectTimeoutMs + 2 * idleTimeoutMs, TIMER_MAX_MS);
    try {
      return await sendHttpRequest(url, { ...request, connectTimeoutMs, idleTimeoutMs }, totalMs);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const tlsProblem = code === undefined ? null : tlsProblemOf(error as Error);
      throw this.failure(tlsProblem ?? (messageOf(error) || String(code)), tlsProblem === null);
    }
  }

  private tokenOf({ status, body }: BufferedResponse): IssuedToken {
    const fields = tryParseObject(body.toString().trim()) ?? {};
    const textsOf = (...names: string[]): string[] =>
      names
        .map((name) => fields[name])
        .flatMap((it) => (typeof it === 'string' && it.trim()) || []);
    if (status >= 300) {
      const details = textsOf('error', 'error_description', 'errorCode', 'errorSummary');
      const reason = [`the token endpoint returned HTTP ${status}`, ...details].join(': ');
      throw this.failure(reason.slice(0, 500), isTemporaryStatus(status));
    }
    const [value] = textsOf('access_token', 'id_token');
    if (value === undefined)
      throw this.failure('the response has no access_token', body.length === 0);
    const { iat, exp } = claimsOf(value);
    const receivedAtMs = wallMs();
    // `expires_in` also covers an opaque token, and a clock that is behind the issuer's.
    const ends = [Number(exp) * 1000, receivedAtMs + Number(fields['expires_in']) * 1000].filter(
      Number.isFinite,
    );
    return {
      value,
      issuedAtMs: typeof iat === 'number' ? Math.min(iat * 1000, receivedAtMs) : receivedAtMs,
      expiresAtMs: ends.length === 0 ? receivedAtMs : Math.min(...ends),
    };
  }

  private failure(reason: string, retriable: boolean): KafkaError {
    const { origin, pathname } = this.url;
    const why = `cannot get a token from ${origin}${pathname}: ${reason}`;
    return propertyError(URL_KEY, why, { retriable });
  }
}
