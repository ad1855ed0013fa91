/**
 * Keeps one token for many connections, and refreshes it when Java's `ExpiringCredentialRefreshingLogin` would. It has no
 * timer: only authentication needs a token, so the first one after that time starts the refresh.
 */
import { messageOf } from '../../base/error-message.ts';
import { wallMs } from '../../platform/real-time.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { KafkaError } from '../kafka-error.ts';
import type { LoginSettings } from './login-settings.ts';
import type { IssuedToken } from './token-endpoint.ts';

export type RefreshRules = {
  readonly windowFactor: number;
  readonly windowJitter: number;
  readonly minPeriodMs: number;
  readonly bufferMs: number;
};

type FetchToken = (signal: AbortSignal) => Promise<IssuedToken>;

/** How long a connection waits for a refresh before it uses the token that is still valid. */
const REFRESH_WAIT_MS = 1000;
/** The pause after a failed refresh, as in Java. */
const REFRESH_PAUSE_MS = 10_000;
/** How long a failure is remembered, so that a client does not repeat all attempts for each of its bootstrap servers. */
const FAILURE_MS = 1000;

export function readRefreshRules(settings: LoginSettings): RefreshRules {
  return {
    windowFactor: settings.between('sasl.login.refresh.window.factor', 0.5, 1),
    windowJitter: settings.between('sasl.login.refresh.window.jitter', 0, 0.25),
    minPeriodMs: settings.between('sasl.login.refresh.min.period.seconds', 0, 900) * 1000,
    bufferMs: settings.between('sasl.login.refresh.buffer.seconds', 0, 3600) * 1000,
  };
}

/** Returns when to refresh a token that has arrived at `nowMs`. `random` is between 0 and 1. */
export function refreshTimeOf(
  { issuedAtMs, expiresAtMs }: IssuedToken,
  { windowFactor, windowJitter, minPeriodMs, bufferMs }: RefreshRules,
  nowMs: number,
  random: number,
): number {
  const fraction = Math.min(windowFactor + windowJitter * random, 1);
  const [earliestMs, latestMs] = [nowMs + minPeriodMs, expiresAtMs - bufferMs];
  if (earliestMs > latestMs) return nowMs + (expiresAtMs - nowMs) * fraction;
  const proposedMs = issuedAtMs + (expiresAtMs - issuedAtMs) * fraction;
  return Math.max(earliestMs, Math.min(proposedMs, latestMs));
}

export class TokenCache {
  private readonly fetchToken: FetchToken;
  private readonly rules: RefreshRules;
  private readonly warn: (message: string) => void;
  private readonly closing: AbortController = new AbortController();
  private token: IssuedToken | null = null;
  private refreshAtMs = 0;
  private refreshing: Promise<string> | null = null;
  private failure: { readonly error: KafkaError; readonly endMs: number } | null = null;
  private hasHadToken = false;

  constructor(fetchToken: FetchToken, rules: RefreshRules, warn: (message: string) => void) {
    this.fetchToken = fetchToken;
    this.rules = rules;
    this.warn = warn;
  }

  /** The token that has not expired yet, if any. */
  get current(): string | null {
    return this.token !== null && wallMs() < this.token.expiresAtMs ? this.token.value : null;
  }

  /**
   * Returns a token, or throws a `KafkaError`. As in Java, the failure of the first login is final, whereas a running
   * client outlasts an outage of the issuer.
   */
  async get(): Promise<string> {
    if (this.current !== null && wallMs() >= this.refreshAtMs) {
      await waitAtMost(
        this.refresh().catch(() => {}),
        REFRESH_WAIT_MS,
      );
    }
    const { current, failure } = this;
    if (current !== null) return current;
    if (failure !== null && wallMs() < failure.endMs) throw failure.error;
    return this.refresh();
  }

  /** Forgets a token that a broker has refused, unless it has been replaced meanwhile. */
  discard(value: string): void {
    if (this.token?.value === value) this.token = null;
  }

  /** Cancels the request in flight. */
  close(): void {
    this.closing.abort();
  }

  private refresh(): Promise<string> {
    this.refreshing ??= this.replaceToken().finally(() => {
      this.refreshing = null;
    });
    return this.refreshing;
  }

  private async replaceToken(): Promise<string> {
    const { signal } = this.closing;
    try {
      const token = await this.fetchToken(signal);
      this.token = token;
      this.refreshAtMs = refreshTimeOf(token, this.rules, wallMs(), Math.random());
      this.hasHadToken = true;
      return token.value;
    } catch (cause) {
      const retriable = this.hasHadToken && cause instanceof KafkaError && cause.retriable;
      const error = new KafkaError(messageOf(cause), { retriable, cause });
      this.failure = { error, endMs: wallMs() + FAILURE_MS };
      this.refreshAtMs = wallMs() + REFRESH_PAUSE_MS;
      if (this.current !== null && !signal.aborted)
        this.warn(`${error.message}. The client keeps its token until it expires`);
      throw error;
    }
  }
}
