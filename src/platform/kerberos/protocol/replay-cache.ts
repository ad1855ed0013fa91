/**
 * Remembers the authenticators that a service has accepted, for as long as their time is within the tolerated clock
 * skew (RFC 4120, section 3.2.3). An authenticator is identified by its ciphertext and not by its time, so that two
 * connections of one client in the same microsecond are not taken for a replay.
 */
import { digest } from '../../../base/hash.ts';
import { KerberosError } from './kerberos-error.ts';

/** About 35 MB, and 1,400 authentications a second with the default skew of five minutes. */
const ENTRIES_MAX = 500_000;
const BUCKET_MS = 60_000;
const HASH_BYTES = 16;

export class ReplayCache {
  private readonly entriesMax: number;
  /** The hashes by the minute in which their authenticators expire. */
  private readonly buckets: Map<number, Set<string>> = new Map();

  constructor(entriesMax: number = ENTRIES_MAX) {
    this.entriesMax = entriesMax;
  }

  /**
   * Adds an authenticator that the clock check accepts until `expiresAtMs`. Throws a retriable `KerberosError` if it was
   * added before, or if the cache is full: evicting an entry would allow its replay.
   */
  add(authenticator: Buffer, expiresAtMs: number, wallMs: number): void {
    const hash = digest('sha256', authenticator).toString('latin1', 0, HASH_BYTES);
    let count = 0;
    for (const [minute, hashes] of this.buckets) {
      if (minute * BUCKET_MS < wallMs) this.buckets.delete(minute);
      else if (hashes.has(hash)) throw new KerberosError('the request is a replay', true);
      else count += hashes.size;
    }
    if (count >= this.entriesMax) {
      throw new KerberosError(`the replay cache is full with ${count} authenticators`, true);
    }
    const minute = Math.ceil(expiresAtMs / BUCKET_MS);
    this.buckets.set(minute, (this.buckets.get(minute) ?? new Set<string>()).add(hash));
  }
}
