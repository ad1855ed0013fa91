/** The timeouts and intervals of a consumer, share or streams group. A group config overrides the broker's config. */
import type { Decision } from '../group-state.ts';
import type { ModernGroupType } from './modern-hard.ts';

/** A shortened heartbeat interval for a share or streams group member whose assignment is about to change. */
export const SHORT_HEARTBEAT_INTERVAL_MS = 250;

export type GroupTimeouts = {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly assignmentIntervalMs: number;
};

/** Returns the heartbeat interval for a member that should return within `soonMs`. Apache Kafka never shortens it. */
export function shortenedIntervalMs(
  d: Pick<Decision, 'soft'>,
  intervalMs: number,
  soonMs: number,
): number {
  return d.soft.config.isStrict ? intervalMs : Math.min(intervalMs, soonMs);
}

export function groupTimeouts(
  d: Pick<Decision, 'soft'>,
  groupId: string,
  kind: ModernGroupType,
): GroupTimeouts {
  const broker = d.soft.config[kind];
  const configured = (name: string, brokerMs: number): number =>
    d.soft.cluster.findGroupConfig(groupId, name) ?? brokerMs;
  return {
    sessionTimeoutMs: configured(`${kind}.session.timeout.ms`, broker.sessionTimeoutMs),
    heartbeatIntervalMs: configured(`${kind}.heartbeat.interval.ms`, broker.heartbeatIntervalMs),
    assignmentIntervalMs: configured(`${kind}.assignment.interval.ms`, broker.assignmentIntervalMs),
  };
}
