/**
 * Caches the JWKS of a listener's token issuer (Kafka's RefreshingHttpsJwks and JwksFileVerificationKeyResolver). The
 * keys are loaded at startup, every `sasl.oauthbearer.jwks.endpoint.refresh.ms`, when their file changes, and when a
 * token names an unknown key. The old keys stay valid while loading fails.
 */
import type { KeyObject } from 'node:crypto';
import type { JWSHeaderParameters } from 'jose';
import { backoffMs } from '../../../base/backoff.ts';
import { messageOf } from '../../../base/error-message.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { clearInterval, nowMs, setInterval, setTimeout } from '../../../platform/real-time.ts';
import type { SignedTokenRules } from '../../core/authentication/bearer-config.ts';
import { type IssuerKey, parseKeySet, selectKeys } from './key-set.ts';
import { type KeySource, keySourceOf } from './key-source.ts';

/** Minimum interval between reloads for unknown keys, so that made-up key ids cannot flood the issuer with requests. */
const RELOAD_INTERVAL_MS_MIN = 10_000;

export class IssuerKeys {
  private readonly rules: SignedTokenRules;
  private readonly logger: BrokerLogger;
  private readonly source: KeySource;
  private readonly timer: NodeJS.Timeout;
  private keys: readonly IssuerKey[] | null;
  private loading: Promise<void> | null;
  private nextLookAtMs: number;

  constructor(rules: SignedTokenRules, logger: BrokerLogger) {
    this.rules = rules;
    this.logger = logger;
    this.source = keySourceOf(rules.jwksUrl);
    this.keys = null;
    this.loading = null;
    this.nextLookAtMs = -Infinity;
    this.timer = setInterval(() => void this.load().catch(() => {}), rules.refreshMs);
    this.timer.unref();
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** Resolves to the keys that may have signed a token with this header. The list is empty if the issuer has none. */
  async find(header: JWSHeaderParameters): Promise<KeyObject[]> {
    if (this.keys === null || (await this.source.hasChanged())) await this.load();
    const known = selectKeys(this.keys!, header);
    if (known.length > 0 || nowMs() < this.nextLookAtMs) return known;
    this.nextLookAtMs = nowMs() + RELOAD_INTERVAL_MS_MIN;
    await this.load();
    const reloaded = selectKeys(this.keys!, header);
    if (reloaded.length > 0) this.nextLookAtMs = -Infinity;
    return reloaded;
  }

  /** Reloads the keys. Rejects only if loading fails and no keys were loaded before. */
  async load(): Promise<void> {
    this.loading ??= this.loadWithRetries().finally(() => {
      this.loading = null;
    });
    await this.loading;
  }

  private async loadWithRetries(): Promise<void> {
    const { retryBackoffMs, retryBackoffMaxMs, jwksUrlKey } = this.rules;
    const endMs = nowMs() + retryBackoffMaxMs;
    for (let attempts = 1; ; attempts++) {
      try {
        this.keys = parseKeySet(await this.source.read());
        return;
      } catch (error) {
        const leftMs = endMs - nowMs();
        const isFile = this.rules.jwksUrl.protocol === 'file:';
        if (!isFile && leftMs > 0) {
          const waitMs = backoffMs({ initialMs: retryBackoffMs, maxMs: leftMs }, attempts);
          await new Promise<void>((resolve) => {
            setTimeout(resolve, waitMs).unref();
          });
          continue;
        }
        this.logger.warn(`${jwksUrlKey}: cannot load the JWKS: ${messageOf(error)}`);
        if (this.keys === null) throw new Error('cannot load the JWKS of the issuer');
        return;
      }
    }
  }
}
