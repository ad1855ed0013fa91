/** `/health/cluster`: the problems of the whole cluster that threaten stored records or their availability. */
import {
  type ClusterFindings,
  clusterFindings,
  isAdvice,
} from '../../broker/inspect/cluster-health.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import {
  type ClusterFacts,
  hasOtherNodes,
  localFindings,
  ownAbsence,
} from '../../broker/inspect/why.ts';
import type { Credentials } from '../../http/basic-authentication.ts';
import type { OtherBrokers } from './other-brokers.ts';

export type ClusterHealth = ClusterFindings & {
  /** `partial` means that nothing was found, but `unchecked` is not empty. */
  readonly status: 'healthy' | 'partial' | 'unhealthy';
  /** A sentence for each source of findings that could not be read. */
  readonly unchecked: readonly string[];
  /** What does not affect `status`. Absent if there is none. */
  readonly advice?: ClusterFindings['findings'];
};

export async function clusterHealth(
  view: ProcessView,
  others: OtherBrokers,
  login: Credentials | null,
): Promise<ClusterHealth> {
  const { broker } = view;
  const starting = { cause: 'brokerDown', sentence: 'this node is starting or stopping' } as const;
  if (broker === null) {
    return { status: 'unhealthy', findings: [starting], omittedCount: 0, unchecked: [] };
  }
  const asked: ClusterFacts = hasOtherNodes(broker)
    ? await others.facts(login, 'findings')
    : { nodes: [], missing: [] };
  const quorum =
    broker.quorum.leadingEpoch >= 0 ? broker.quorum.describe().partition : asked.quorum;
  const { findings: all, omittedCount } = clusterFindings(broker, {
    ...asked,
    nodes: [localFindings(broker, view), ...asked.nodes],
    missing: [...ownAbsence(broker), ...asked.missing],
    quorum,
  });
  const advice = all.filter(({ cause }) => isAdvice(cause));
  const findings = all.filter(({ cause }) => !isAdvice(cause));
  if (!view.isServing) findings.unshift(starting);
  const unchecked = asked.missing
    .filter(({ state }) => state === 'refused')
    .map(({ nodeId, error }) => `broker ${nodeId} could not be asked for its findings: ${error}`);
  if (quorum === undefined) {
    unchecked.push('the active controller could not be asked about the voters');
  }
  const status = findings.length > 0 ? 'unhealthy' : unchecked.length > 0 ? 'partial' : 'healthy';
  return { status, findings, omittedCount, unchecked, ...(advice.length > 0 && { advice }) };
}
