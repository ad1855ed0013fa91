/**
 * Shortens the heartbeat interval of the newer group protocols for development and tests. Their members learn of a
 * rebalance only at the next heartbeat, so with Kafka's default of 5 s a second consumer would wait up to 10 s for its
 * partitions.
 */

const GROUP_TYPES = ['consumer', 'share', 'streams'];
const HEARTBEAT_INTERVAL_MS = '300';

/** Returns the heartbeat configs for each group type for which the user has set none. */
export function shortHeartbeatConfigs(given: ReadonlyMap<string, string>): [string, string][] {
  return GROUP_TYPES.flatMap((type): [string, string][] => {
    const interval = `group.${type}.heartbeat.interval.ms`;
    const min = `group.${type}.min.heartbeat.interval.ms`;
    const max = `group.${type}.max.heartbeat.interval.ms`;
    if ([interval, min, max].some((key) => given.has(key))) return [];
    return [
      [interval, HEARTBEAT_INTERVAL_MS],
      [min, HEARTBEAT_INTERVAL_MS],
    ];
  });
}
