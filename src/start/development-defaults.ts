/** The defaults that make a local broker detect failures sooner than Apache Kafka does. Strict mode uses none of them. */

/** Nodes on one host have no network delays, so they can detect failures quickly. */
export const SHORT_CLUSTER_TIMEOUTS: readonly (readonly [string, string])[] = [
  ['controller.quorum.election.timeout.ms', '300'],
  ['controller.quorum.election.backoff.max.ms', '300'],
  ['controller.quorum.fetch.timeout.ms', '1000'],
  ['broker.heartbeat.interval.ms', '500'],
  ['broker.session.timeout.ms', '3000'],
];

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
