/** Asks the brokers why a group is stuck. The explanation is appended to the timeout error of a group helper. */

import { TRANSACTION_STATE_TOPIC_NAME } from '../../base/internal-topics.ts';
import { idOf, namedReasons } from '../../broker/core/hints/possible-causes.ts';
import { renderFinding } from '../../broker/core/why/finding.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import {
  type Explanation,
  explainAll,
  explanationsAbout,
  localFacts,
} from '../../broker/inspect/why.ts';
import type { Client } from '../../client/client.ts';
import { withUnreadRecords } from '../../services/unread-records.ts';
import { causesText, type FindCauses, WAIT_FINDINGS_MAX } from '../wait.ts';

/** Returns the explanations for a group and for its related clients, topics and transactions. `client` counts markers. */
export type ExplainGroup = (groupId: string, client?: Client) => Promise<readonly Explanation[]>;

/** Returns a function that asks the brokers in this process why a group is stuck. */
export function localGroupExplainer(processes: () => Iterable<ProcessView>): ExplainGroup {
  return async (groupId, client) => {
    const nodes = [...processes()].flatMap((it) =>
      it.broker === null ? [] : [...localFacts(it.broker, it)],
    );
    const hasMarkers = [...processes()].some((it) =>
      it.broker?.image.topicsByName.has(TRANSACTION_STATE_TOPIC_NAME),
    );
    const gathered = { nodes, missing: [] };
    const facts = hasMarkers && client ? await withUnreadRecords(client, gathered) : gathered;
    return explanationsAbout(explainAll(facts), groupId);
  };
}

/**
 * Returns the end of a timeout error: why the group is stuck, and the broker's possible causes. It is empty if nothing is
 * known or no broker can be reached.
 */
export async function reasonsOf(
  { why, causes }: { readonly why: ExplainGroup; readonly causes: FindCauses },
  group: string,
  client: Client,
): Promise<string> {
  const explanations = await why(group, client).catch(() => []);
  const reasons = explanations
    .filter(({ kind, name }) => kind === 'group' && name === group)
    .flatMap(namedReasons)
    // The possible causes say how to create a missing topic with this library.
    .filter(({ remedy }) => remedy?.kind !== 'createTopic')
    // One transaction blocks all its partitions.
    .filter(
      (it, at, all) => !it.transactionalId || all.findIndex((one) => idOf(one) === idOf(it)) === at,
    );
  const told = reasons.slice(0, WAIT_FINDINGS_MAX - 1).map(idOf);
  const lines = await causes({ group, told }).catch(() => []);
  const own = reasons.slice(0, WAIT_FINDINGS_MAX - lines.length).map((it) => renderFinding(it, {}));
  return `${own.length === 0 ? '' : `. Why: ${own.join('; ')}`}${causesText(lines)}`;
}
