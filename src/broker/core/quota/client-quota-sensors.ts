/**
 * Holds the meters for one quota type. A meter measures the usage of one group of clients that share a quota, like a
 * sensor in Kafka's ClientQuotaManager. A meter that is unused for an hour is dropped.
 *
 * The number of meters is bounded, because every new client id can create one. The least recently looked-up meters are
 * evicted first, and start from zero if they are used again.
 *
 * The cache `found` maps a principal and client id to the meter that `quotaMetricTags` selects for them, so a request costs
 * two lookups and no allocation. The cache is cleared whenever the limits change or a meter is dropped.
 */
import {
  type ClientQuotaLimits,
  limitOf,
  NO_LIMITS,
  type QuotaMetricTags,
  quotaMetricTags,
} from './client-quota-limits.ts';

export type QuotaSensor = {
  limit: number;
  readonly lastUsedAtMs: number;
};

type Entry<M> = { readonly measured: QuotaMetricTags; readonly meter: M };

const EXPIRY_MS = 3_600_000;
const SWEEP_INTERVAL_MS = 60_000;
/** Limits on the number of meters (about 0.5 KB each) and on the total length of their keys (one can be 32 KB). */
const ENTRIES_MAX = 20_000;
const ENTRY_CHARS_MAX = 2 * 1024 * 1024;
/**
 * The maximum number of entries in the lookup cache `found`, which is cleared when it is full. Only a cache miss marks
 * a meter as recently used. At half the meter limit, the cache is cleared often enough that an active client's meter is
 * not evicted.
 */
const FOUND_MAX = ENTRIES_MAX / 2;
const FOUND_CHARS_MAX = ENTRY_CHARS_MAX / 2;

export class ClientQuotaSensors<M extends QuotaSensor> {
  /** True if a quota of this type is set for any user or client id. */
  isEnabled: boolean;
  private limits: ClientQuotaLimits;
  private readonly newMeter: (limit: number, nowMs: number) => M;
  private readonly entries: Map<string, Entry<M>>;
  private readonly found: Map<string, Map<string, M>>;
  private foundCount: number;
  private entryChars: number;
  private foundChars: number;
  private nextSweepAtMs: number;

  constructor(newMeter: (limit: number, nowMs: number) => M) {
    this.isEnabled = false;
    this.limits = NO_LIMITS;
    this.newMeter = newMeter;
    this.entries = new Map();
    this.found = new Map();
    this.foundCount = 0;
    this.entryChars = 0;
    this.foundChars = 0;
    this.nextSweepAtMs = 0;
  }

  /** Applies new limits. Usage that is already recorded counts against them. */
  update(limits: ClientQuotaLimits): void {
    this.limits = limits;
    this.isEnabled = limits.levels !== 0;
    this.forgetFound();
    for (const { measured, meter } of this.entries.values()) {
      meter.limit = limitOf(limits, measured);
    }
  }

  /**
   * Returns the meter that measures a client's usage against its quota, and creates it if necessary. `principal`
   * includes its type, as in `User:alice`. Call this method only while `isEnabled` is true.
   */
  find(principal: string, clientId: string, nowMs: number): M {
    const byClientId = this.found.get(principal);
    return byClientId?.get(clientId) ?? this.look(principal, clientId, nowMs);
  }

  private look(principal: string, clientId: string, nowMs: number): M {
    if (nowMs >= this.nextSweepAtMs) this.sweep(nowMs);
    const user = principal.slice(principal.indexOf(':') + 1);
    const measured = quotaMetricTags(this.limits, user, clientId);
    const key = JSON.stringify([measured.user, measured.clientId]);
    let entry = this.entries.get(key);
    if (entry === undefined) {
      entry = { measured, meter: this.newMeter(limitOf(this.limits, measured), nowMs) };
      this.makeRoom(key.length);
      this.entryChars += key.length;
    }
    // Reinsert the entry to mark it as most recently used.
    this.entries.delete(key);
    this.entries.set(key, entry);
    const isFull = this.foundCount === FOUND_MAX || this.foundChars > FOUND_CHARS_MAX;
    if (isFull) this.forgetFound();
    this.foundCount++;
    this.foundChars += Math.max(key.length, principal.length + clientId.length);
    const byClientId = this.found.get(principal);
    if (byClientId === undefined) this.found.set(principal, new Map([[clientId, entry.meter]]));
    else byClientId.set(clientId, entry.meter);
    return entry.meter;
  }

  private sweep(nowMs: number): void {
    this.nextSweepAtMs = nowMs + SWEEP_INTERVAL_MS;
    for (const [key, { meter }] of this.entries) {
      if (nowMs - meter.lastUsedAtMs < EXPIRY_MS) continue;
      this.drop(key);
    }
  }

  private makeRoom(keyChars: number): void {
    for (const key of this.entries.keys()) {
      const isRoom = this.entryChars + keyChars <= ENTRY_CHARS_MAX;
      if (isRoom && this.entries.size < ENTRIES_MAX) return;
      this.drop(key);
    }
  }

  private drop(key: string): void {
    this.entries.delete(key);
    this.entryChars -= key.length;
    // Clear the lookup cache, which may still refer to the dropped meter.
    this.forgetFound();
  }

  private forgetFound(): void {
    this.found.clear();
    this.foundCount = 0;
    this.foundChars = 0;
  }
}
