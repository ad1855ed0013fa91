/** The timeouts and intervals of a consumer, share or streams group. A group config overrides the broker's config. */
import type { Decision } from './group-state.ts';

export type GroupTimeouts = {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly assignmentIntervalMs: number;
};

export function groupTimeouts(
  d: Pick<Decision, 'soft'>,
  groupId: string,
  kind: 'consumer' | 'share' | 'streams',
): GroupTimeouts {
  const broker = d.soft.config[kind];
  const own = (name: string, brokerMs: number): number =>
    d.soft.cluster.findGroupConfig(groupId, name) ?? brokerMs;
  return {
    sessionTimeoutMs: own(`${kind}.session.timeout.ms`, broker.sessionTimeoutMs),
    heartbeatIntervalMs: own(`${kind}.heartbeat.interval.ms`, broker.heartbeatIntervalMs),
    assignmentIntervalMs: own(`${kind}.assignment.interval.ms`, broker.assignmentIntervalMs),
  };
}
