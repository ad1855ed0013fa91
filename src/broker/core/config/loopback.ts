/**
 * Apache Kafka binds `localhost` to 127.0.0.1 only. Odradek also listens on ::1 there, and by default, so a client of
 * `localhost` can arrive from either address. ACLs, limits and quotas for 127.0.0.1 must then apply to ::1 too.
 */
import { IPV4_LOOPBACK_HOST, IPV6_LOOPBACK_HOST } from '../../../base/ip-address.ts';
import type { KafkaConfig } from './kafka-config.ts';

/** Returns whether this node listens on ::1 without having been told that address. */
export function joinsLoopbacks(config: KafkaConfig): boolean {
  return (
    config.boolean('odradek.ipv6.loopback') ||
    config.listeners.some(({ host }) => host.toLowerCase() === 'localhost')
  );
}

/** Returns the address under which a client counts: ::1 counts as 127.0.0.1, unless it has a limit of its own. */
export function joinedLoopback(host: string, limitByHost: ReadonlyMap<string, number>): string {
  return host === IPV6_LOOPBACK_HOST && !limitByHost.has(host) ? IPV4_LOOPBACK_HOST : host;
}
