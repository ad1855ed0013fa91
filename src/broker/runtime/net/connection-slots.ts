/**
 * Enforces the connection limits per IP address, per listener and per broker (kafka.network.ConnectionQuotas). Brokers
 * must reach each other regardless of client load, so the inter-broker listener is exempt from the broker-wide limit if
 * there is another listener (KIP-402).
 */
import { joinedLoopback } from '../../core/config/loopback.ts';

export type ConnectionLimits = {
  /** `max.connections`, across all listeners. */
  readonly connectionsMax: number;
  /** `max.connections` of the listeners that override it. */
  readonly connectionsMaxByListener: ReadonlyMap<string, number>;
  /** Whether ::1 counts as 127.0.0.1 unless it has an override of its own. */
  readonly joinsLoopbacks: boolean;
  readonly perIpMax: number;
  /** `max.connections.per.ip.overrides`, keyed by addresses in the format of `hostAddress`. */
  readonly perIpMaxOverrides: ReadonlyMap<string, number>;
};

const NO_LIMITS: ConnectionLimits = {
  connectionsMax: Infinity,
  connectionsMaxByListener: new Map(),
  joinsLoopbacks: false,
  perIpMax: Infinity,
  perIpMaxOverrides: new Map(),
};

export class ConnectionSlots {
  limits: ConnectionLimits;
  /** The listener that is exempt from the broker-wide limit. Null if there is no separate inter-broker listener. */
  protectedListener: string | null;
  private readonly countByIp: Map<string, number> = new Map();
  private readonly countByListener: Map<string, number> = new Map();
  private count = 0;

  constructor(protectedListener: string | null) {
    this.limits = NO_LIMITS;
    this.protectedListener = protectedListener;
  }

  /** Returns the `ip` that the other methods take for a client. `host` has the format of `hostAddress`. */
  ipOf(host: string): string {
    const { joinsLoopbacks, perIpMaxOverrides } = this.limits;
    return joinsLoopbacks ? joinedLoopback(host, perIpMaxOverrides) : host;
  }

  ipMax(ip: string): number {
    return this.limits.perIpMaxOverrides.get(ip) ?? this.limits.perIpMax;
  }

  /** Counts a connection from this address. Returns false if the address has reached its limit. */
  takeIp(ip: string): boolean {
    const count = this.countByIp.get(ip) ?? 0;
    if (count >= this.ipMax(ip)) return false;
    this.countByIp.set(ip, count + 1);
    return true;
  }

  releaseIp(ip: string): void {
    const count = (this.countByIp.get(ip) ?? 1) - 1;
    if (count === 0) this.countByIp.delete(ip);
    else this.countByIp.set(ip, count);
  }

  hasFree(listenerName: string): boolean {
    const { connectionsMax, connectionsMaxByListener } = this.limits;
    const listenerMax = connectionsMaxByListener.get(listenerName) ?? Infinity;
    if ((this.countByListener.get(listenerName) ?? 0) >= listenerMax) return false;
    return listenerName === this.protectedListener || this.count < connectionsMax;
  }

  take(listenerName: string): void {
    this.count++;
    this.countByListener.set(listenerName, (this.countByListener.get(listenerName) ?? 0) + 1);
  }

  release(listenerName: string): void {
    this.count--;
    this.countByListener.set(listenerName, this.countByListener.get(listenerName)! - 1);
  }

  /** Number of connections to close, because inter-broker connections exceeded the limit or the limit was lowered. */
  get excess(): number {
    return Math.max(0, this.count - this.limits.connectionsMax);
  }
}
