/** Explains the problems of a topic's partitions that affect all of its consumers and producers. */
import { GROUP_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { type Explanation, explanation, type Reason } from './explanation.ts';
import { formatCount, formatName } from './formatting.ts';
import type { AuditFact } from './node-facts.ts';
import { offlineReason, replicationReason, transactionReason } from './partition-reasons.ts';
import type { WhyView } from './why-view.ts';

export function whyTopic(
  view: WhyView,
  topic: string,
  findings: readonly Reason[],
  audit: readonly AuditFact[],
): Explanation {
  const audited = audit.map(({ cause, sentence }) => ({ cause, sentence }));
  const about = audit.flatMap(({ clientId, group }) => [clientId || [], group ?? []].flat());
  const count = view.partitionCountOf(topic);
  if (count === null)
    return explanation('topic', topic, audited, `topic ${formatName(topic)} does not exist`, about);
  const reasons = Array.from({ length: count }, (_, partition) => {
    const facts = view.findPartition(topic, partition);
    if (facts === undefined) return null;
    const problem = offlineReason(facts) ?? replicationReason(facts);
    // No application reads the offsets topic, and the transaction has an explanation of its own.
    const isExplained =
      topic === GROUP_METADATA_TOPIC_NAME &&
      view.findOpenTransaction(topic, partition)?.transactionalId != null;
    return problem ?? (isExplained ? null : transactionReason(view, facts));
  });
  const offline = reasons.filter((it) => it?.cause === 'noLeader');
  const standing = `${formatName(topic)} is not blocked: ${formatCount(count, 'partition')} with a leader`;
  return explanation(
    'topic',
    topic,
    [...offline, ...findings, ...reasons, ...audited],
    standing,
    about,
  );
}
