/** What chaos needs to know about the assignors of classic groups. */

/** Whether the assignor accepts a subscription without user data. That of Kafka Streams, for one, does not. */
export function isPlainAssignor(name: string): boolean {
  return /^(?:range|roundrobin|RoundRobinAssigner|(?:cooperative-)?sticky)$/.test(name);
}

/** Whether a member gives up all its partitions in each rebalance. */
export function isEagerAssignor(name: string): boolean {
  return !/cooperative|stream/.test(name);
}
