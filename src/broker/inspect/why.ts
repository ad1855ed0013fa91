/** Gives the admin server and the test library, which run beside the broker, its facts and their explanations. */

import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import type { DiagnosticsRequest } from '../../protocol/describe-diagnostics.ts';
import {
  type FactsPage,
  FINDINGS_PAGE,
  FIRST_PAGE,
  type MissingBroker,
} from '../core/why/node-facts.ts';
import type { Parts } from '../parts.ts';
import { factsPage } from '../server/diagnostics/node-facts.ts';
import type { ProcessView } from './process-view.ts';

export type { Explanation } from '../core/why/explanation.ts';
export { currentFindings } from '../core/why/findings.ts';
export type { ClusterFacts, FactsScope, MissingBroker, NodeFacts } from '../core/why/node-facts.ts';
export {
  explainAll,
  explanationsAbout,
  relatedSubjects,
  type Subject,
  whySubjects,
} from '../core/why/subjects.ts';
export { unaskedBroker } from '../core/why/why-broker.ts';

/** Yields the pages of this broker's facts. The caller may let the broker run between them. */
export function* localFacts(
  broker: Parts,
  clock: Pick<ProcessView, 'nowMs' | 'wallMs'>,
): Generator<FactsPage> {
  for (let next: DiagnosticsRequest | null = FIRST_PAGE; next !== null; ) {
    const page: FactsPage = factsPage(broker, next, clock.nowMs(), clock.wallMs());
    next = page.next;
    yield page;
  }
}

/** Returns the first page of this node's own problems. */
export function localFindings(
  broker: Parts,
  clock: Pick<ProcessView, 'nowMs' | 'wallMs'>,
): FactsPage {
  return factsPage(broker, FINDINGS_PAGE, clock.nowMs(), clock.wallMs());
}

export function hasOtherNodes({ image, quorum, nodeId }: Parts): boolean {
  return [...image.brokers.keys(), ...quorum.voterIds].some((it) => it !== nodeId);
}

/** Lists this broker as down if the controller has fenced it. */
export function ownAbsence({ image, nodeId }: Parts): MissingBroker[] {
  return image.brokers.get(nodeId)?.fenced
    ? [{ nodeId, address: '', state: 'down', error: '' }]
    : [];
}

/** Lists all other registered brokers as missing: the fenced ones as down, and the others with `failure`. */
export function otherBrokers(
  { image, nodeId }: Parts,
  failure: Pick<MissingBroker, 'state' | 'error'>,
): MissingBroker[] {
  const others = [...image.brokers.values()].filter(({ brokerId }) => brokerId !== nodeId);
  return others.map(({ brokerId, fenced, endPoints: [first] }) => ({
    nodeId: brokerId,
    address: first === undefined ? '' : hostAndPortText(first.host, first.port),
    ...(fenced ? { state: 'down', error: '' } : failure),
  }));
}
