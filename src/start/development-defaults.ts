/** The defaults that make a local broker react sooner than Apache Kafka's do. Strict mode uses none of them. */

export const STRICT_CONFIG = 'odradek.strict';

export function isStrict(given: ReadonlyMap<string, string>): boolean {
  return given.get(STRICT_CONFIG)?.trim().toLowerCase() === 'true';
}

/** A new group rebalances at once, instead of waiting 3 s for more members. */
export const NO_REBALANCE_DELAY: readonly (readonly [string, string])[] = [
  ['group.initial.rebalance.delay.ms', '0'],
  ['group.streams.initial.rebalance.delay.ms', '0'],
];

/** A consumer that waits for its pending Fetch closes after 50 ms, instead of up to 10 s. */
export const EARLY_FETCH_RESPONSE: readonly [string, string] = [
  'odradek.fetch.early.response',
  'auto',
];

/**
 * Returns whether `EARLY_FETCH_RESPONSE` is a default. A deployment has Kafka's timing, and in a recording with a size
 * limit the additional fetches would displace older requests.
 */
export function wantsEarlyFetchResponse({
  configFile,
  isContainer,
  recordMegabytes = Infinity,
}: {
  readonly configFile?: string | undefined;
  readonly isContainer?: boolean | undefined;
  readonly recordMegabytes?: number | undefined;
}): boolean {
  return configFile === undefined && isContainer !== true && recordMegabytes === Infinity;
}

/** Nodes on one host have no network delays, so they can detect failures quickly. */
export const SHORT_CLUSTER_TIMEOUTS: readonly (readonly [string, string])[] = [
  ['controller.quorum.election.timeout.ms', '300'],
  ['controller.quorum.election.backoff.max.ms', '300'],
  ['controller.quorum.fetch.timeout.ms', '1000'],
  ['broker.heartbeat.interval.ms', '500'],
  ['broker.session.timeout.ms', '3000'],
];

const GROUP_TYPES = ['consumer', 'share', 'streams'];
const HEARTBEAT_INTERVAL_MS = '300';

/**
 * Returns a short heartbeat interval for each of the newer group protocols for which the user has set none. Members
 * learn of a rebalance only at the next heartbeat, so with Kafka's default of 5 s a second consumer would wait up to
 * 10 s for its partitions.
 */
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

export const QUICK_RESTART_CONFIG = 'odradek.group.quick.restart';

/**
 * Returns whether `odradek start` with these flags turns on `QUICK_RESTART_CONFIG` by default. It does so only on a
 * developer's machine, because tests and deployments must see Apache Kafka's session timeouts.
 */
export function wantsQuickRestart(
  flags: { readonly [flag: string]: unknown },
  environment: { readonly [name: string]: string | undefined },
): boolean {
  const isLocal = ['strict', 'testing', 'config', 'container'].every((flag) => !flags[flag]);
  return isLocal && !environment['CI'] && !environment['GITHUB_ACTIONS'];
}
