/**
 * Remembers the authenticators that a service has accepted, for as long as their time is within the tolerated clock
 * skew (RFC 4120, section 3.2.3). An authenticator is identified by its ciphertext and not by its time, so that two
 * connections of one client in the same microsecond are not taken for a replay.
 */
import { digest } from '../../../base/hash.ts';
import { KerberosError } from './kerberos-error.ts';

/** About 35 MB. With the default skew of five minutes, one client may authenticate 700 times a second. */
const ENTRIES_MAX = 500_000;
const BUCKET_MS = 60_000;
const HASH_BYTES = 16;

type Bucket = { readonly hashes: Set<string>; readonly countByClient: Map<string, number> };

export class ReplayCache {
  private readonly entriesMax: number;
  /** The authenticators by the minute in which they expire. */
  private readonly buckets: Map<number, Bucket> = new Map();

  constructor(entriesMax: number = ENTRIES_MAX) {
    this.entriesMax = entriesMax;
  }

  /**
   * Adds an authenticator that the clock check accepts until `expiresAtMs`. Throws a retriable `KerberosError` if it was
   * added before, or if the client has as many entries as are free: evicting an entry would allow its replay. A client
   * therefore always leaves as much room for the others as it takes.
   */
  add(client: string, authenticator: Buffer, expiresAtMs: number, wallMs: number): void {
    const hash = digest('sha256', authenticator).toString('latin1', 0, HASH_BYTES);
    let [freeCount, ownCount] = [this.entriesMax, 0];
    for (const [minute, { hashes, countByClient }] of this.buckets) {
      if (minute * BUCKET_MS < wallMs) {
        this.buckets.delete(minute);
        continue;
      }
      if (hashes.has(hash)) throw new KerberosError('the request is a replay', true);
      freeCount -= hashes.size;
      ownCount += countByClient.get(client) ?? 0;
    }
    if (ownCount >= freeCount) {
      const why = `its share of the replay cache is full with ${ownCount} authenticators`;
      throw new KerberosError(`${client}: ${why}`, true);
    }
    const minute = Math.ceil(expiresAtMs / BUCKET_MS);
    const bucket: Bucket = this.buckets.get(minute) ?? {
      hashes: new Set(),
      countByClient: new Map(),
    };
    bucket.hashes.add(hash);
    bucket.countByClient.set(client, (bucket.countByClient.get(client) ?? 0) + 1);
    this.buckets.set(minute, bucket);
  }
}
