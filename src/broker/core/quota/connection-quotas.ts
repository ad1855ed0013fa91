/**
 * Connection creation rate limits (kafka.network.ConnectionQuotas, KIP-402, KIP-612). Above the node's limit, new
 * connections wait to be accepted. Above the limit for an IP address, they are not served and are closed after a delay.
 */
import { joinedLoopback } from '../config/loopback.ts';
import type { ClientQuotaView } from '../metadata/image.ts';
import { type QuotaWindows, WindowedRate } from './windowed-rate.ts';

/**
 * The maximum number of IP addresses whose connection rate is tracked (about 0.5 KB each). It bounds memory, because a
 * client with an IPv6 network can use any number of addresses.
 */
const REMEMBERED_MAX = 20_000;
/** An address is no longer tracked after this long without a connection. */
const EXPIRY_MS = 3_600_000;
const SWEEP_INTERVAL_MS = 60_000;

export class ConnectionQuotas {
  /** Whether ::1 counts as 127.0.0.1 unless it has a quota of its own. */
  joinsLoopbacks = false;
  private readonly windows: QuotaWindows;
  private readonly normalizeIp: (ip: string) => string;
  private readonly rate: WindowedRate;
  private readonly limitByIp: Map<string, number>;
  private readonly rateByIp: Map<string, WindowedRate>;
  private defaultIpLimit: number;
  private nextSweepAtMs: number;

  constructor(windows: QuotaWindows, normalizeIp: (ip: string) => string, nowMs: number) {
    this.windows = windows;
    this.normalizeIp = normalizeIp;
    this.rate = new WindowedRate(windows, Infinity, nowMs);
    this.limitByIp = new Map();
    this.rateByIp = new Map();
    this.defaultIpLimit = Infinity;
    this.nextSweepAtMs = nowMs;
  }

  get isEnabled(): boolean {
    return (
      this.rate.limit !== Infinity || this.defaultIpLimit !== Infinity || this.limitByIp.size > 0
    );
  }

  /** Sets the node-wide limit on new connections per second (`max.connection.creation.rate`). */
  set creationRateMax(limit: number) {
    this.rate.limit = limit;
  }

  update(quotas: Iterable<ClientQuotaView>): void {
    this.limitByIp.clear();
    this.defaultIpLimit = Infinity;
    for (const { entity, values } of quotas) {
      const limit = values.get('connection_creation_rate');
      const part = entity.find(({ entityType }) => entityType === 'ip');
      if (limit === undefined || Number.isNaN(limit) || part === undefined) continue;
      if (part.entityName === null) this.defaultIpLimit = limit;
      else this.limitByIp.set(this.normalizeIp(part.entityName), limit);
    }
    for (const [ip, rate] of this.rateByIp) rate.limit = this.limitOf(ip);
  }

  /**
   * Records a new connection against the node-wide creation rate. Returns how long to delay accepting this and later
   * connections.
   */
  recordAccepted(nowMs: number): number {
    return this.recordIn(this.rate, nowMs);
  }

  /** Records a connection against `rate`, such as that of one listener, and returns the throttle time. */
  recordIn(rate: WindowedRate, nowMs: number): number {
    if (rate.limit === Infinity) return 0;
    rate.record(1, nowMs);
    return this.bounded(rate.throttleTimeMs(nowMs));
  }

  /**
   * Subtracts a connection that its IP quota rejected from the listener's connection rate, `rate`. If `isRated` is
   * true, the connection was also counted in the node-wide rate, and is subtracted there as well.
   */
  undoConnection(rate: WindowedRate, isRated: boolean, nowMs: number): void {
    for (const it of isRated ? [rate, this.rate] : [rate]) {
      if (it.limit !== Infinity) it.record(-1, nowMs);
    }
  }

  newListenerRate(nowMs: number): WindowedRate {
    return new WindowedRate(this.windows, Infinity, nowMs);
  }

  /**
   * Records a connection against the quota of its IP address and returns the throttle time. If the time is positive,
   * the connection is not counted or served, and is closed after that time.
   */
  recordAddress(address: string, nowMs: number): number {
    const host = this.normalizeIp(address);
    const ip = this.joinsLoopbacks ? joinedLoopback(host, this.limitByIp) : host;
    const limit = this.limitOf(ip);
    if (limit === Infinity) return 0;
    if (nowMs >= this.nextSweepAtMs) this.sweep(nowMs);
    let rate = this.rateByIp.get(ip);
    if (rate === undefined) {
      rate = new WindowedRate(this.windows, limit, nowMs);
      if (this.rateByIp.size === REMEMBERED_MAX) this.forgetOldest();
    }
    // Reinsert the entry to mark it as most recently used.
    this.rateByIp.delete(ip);
    this.rateByIp.set(ip, rate);
    rate.record(1, nowMs);
    const throttleTimeMs = this.bounded(rate.throttleTimeMs(nowMs));
    if (throttleTimeMs > 0) rate.record(-1, nowMs);
    return throttleTimeMs;
  }

  private limitOf(ip: string): number {
    return this.limitByIp.get(ip) ?? this.defaultIpLimit;
  }

  private bounded(throttleTimeMs: number): number {
    return Math.min(throttleTimeMs, this.windows.sizeMs);
  }

  private forgetOldest(): void {
    for (const ip of this.rateByIp.keys()) {
      this.rateByIp.delete(ip);
      return;
    }
  }

  private sweep(nowMs: number): void {
    this.nextSweepAtMs = nowMs + SWEEP_INTERVAL_MS;
    for (const [ip, rate] of this.rateByIp) {
      if (nowMs - rate.lastUsedAtMs >= EXPIRY_MS) this.rateByIp.delete(ip);
    }
  }
}
