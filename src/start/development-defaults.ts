/** The defaults that make a local broker more convenient than Apache Kafka. Strict mode uses none of them. */
import { differsIn, modeOf, STRICT_CONFIG } from '../protocol/config/strict-mode.ts';

/** Nodes on one host have no network delays, so they can detect failures quickly. */
export const SHORT_CLUSTER_TIMEOUTS: readonly (readonly [string, string])[] = [
  ['controller.quorum.election.timeout.ms', '300'],
  ['controller.quorum.election.backoff.max.ms', '300'],
  ['controller.quorum.fetch.timeout.ms', '1000'],
  ['broker.heartbeat.interval.ms', '500'],
  ['broker.session.timeout.ms', '3000'],
];

/** Azure Pipelines, TeamCity and AWS CodeBuild do not set `CI`. */
const CI_VARIABLES = ['CI', 'GITHUB_ACTIONS', 'TF_BUILD', 'TEAMCITY_VERSION', 'CODEBUILD_BUILD_ID'];

/** Returns the defaults of a developer's own broker: quick restarts of consumers, and immediate auto-creation of topics. */
export function developerDefaults(given: ReadonlyMap<string, string>): Map<string, string> {
  if (!differsIn(modeOf(given), 'quickRestart')) return new Map();
  return new Map([
    ['odradek.group.quick.restart', 'true'],
    [STRICT_CONFIG, 'false'],
  ]);
}

/**
 * Returns whether `odradek start` with these flags gets the `developerDefaults`. It does so only on a developer's
 * machine, because tests and deployments must see Apache Kafka's responses and session timeouts.
 */
export function wantsQuickRestart(
  flags: { readonly [flag: string]: unknown },
  environment: { readonly [name: string]: string | undefined },
): boolean {
  const isLocal = ['strict', 'testing', 'config', 'container'].every((flag) => !flags[flag]);
  return isLocal && !CI_VARIABLES.some((name) => environment[name]);
}
