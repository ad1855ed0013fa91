/** Lists the subjects that `odradek why` can explain, and selects those that concern a name. */
import {
  GROUP_METADATA_TOPIC_NAME,
  TRANSACTION_STATE_TOPIC_NAME,
} from '../../../base/internal-topics.ts';
import { clientKindOf } from '../../../protocol/client-kind.ts';
import { ClusterView } from './cluster-view.ts';
import type { Explanation, ExplanationKind, Reason } from './explanation.ts';
import { filterReasons } from './findings.ts';
import type { ClusterFacts } from './node-facts.ts';
import { nodeProblems, whyBrokers } from './why-broker.ts';
import { clientName, whyClient } from './why-client.ts';
import { whyGroup } from './why-group.ts';
import { whyTopic } from './why-topic.ts';
import { whyTransaction } from './why-transaction.ts';

export type Subject = {
  readonly kind: ExplanationKind;
  readonly name: string;
  explain(): Explanation;
};

/**
 * Lists the brokers that have a problem, then the groups, clients, transactions and topics. Explanations are computed
 * lazily.
 */
export function whySubjects(facts: ClusterFacts): Subject[] {
  const view = new ClusterView(facts.nodes);
  const subjects: Subject[] = [];
  const add = (kind: ExplanationKind, name: string, explain: Subject['explain']): void => {
    subjects.push({ kind, name, explain });
  };
  // A finding about a topic belongs to that topic's explanation, unless the topic has been deleted.
  const problems = nodeProblems(facts).filter(
    ({ topic }) => topic === undefined || view.partitionCountOf(topic) === null,
  );
  for (const broker of whyBrokers(problems)) add('broker', broker.name, () => broker);
  for (const group of view.groups)
    add('group', group.groupId, () => whyGroup(view, group, view.findingsOfGroup(group.groupId)));
  for (const client of view.clients) {
    const kind = clientKindOf(client.clientId);
    // Observers show their own errors, and the test helpers fetch only when a test asks for records.
    if (kind !== 'observer' && kind !== 'testHelper')
      add('client', clientName(client), () => whyClient(view, client));
  }
  for (const transaction of view.transactions) {
    add('transaction', transaction.transactionalId, () => whyTransaction(view, transaction));
  }
  for (const topic of view.topicNames())
    add('topic', topic, () => whyTopic(view, topic, view.findingsOf(topic), view.auditOf(topic)));
  return subjects;
}

export function explainAll(facts: ClusterFacts): Explanation[] {
  return whySubjects(facts).map((it) => it.explain());
}

/**
 * Returns the subjects that may be related to the subject called `name`, and so must be explained as well. `own` holds
 * the explanations of `name` itself. If `name` is a group, the result has only the clients, and the topics and
 * transactions that the group's explanation mentions. Otherwise it has all other subjects.
 */
export function relatedSubjects(
  subjects: readonly Subject[],
  own: readonly Explanation[],
  name: string,
): Subject[] {
  const isGroup = own.length > 0 && own.every(({ kind }) => kind === 'group');
  const named = new Set(own.flatMap(({ about }) => about));
  return subjects.filter((it) => {
    if (it.name === name) return false;
    if (!isGroup || it.kind === 'client') return true;
    return it.kind !== 'group' && named.has(it.name);
  });
}

/**
 * Returns the explanations for `name`: its own first, then related subjects that report a problem, then the other
 * related ones. An unknown name may belong to a coordinator that cannot load its state, so it gets the reasons for that.
 */
export function explanationsAbout(all: readonly Explanation[], name: string): Explanation[] {
  const own = all.filter((it) => it.name === name);
  const named = new Set(own.flatMap(({ kind, about }) => (kind === 'group' ? about : [])));
  const related = all.filter((it) => {
    if (it.name === name) return false;
    if (it.about.includes(name)) return true;
    return named.has(it.name) && (it.kind === 'client' || it.reasons.length > 0);
  });
  // A program that has finished may share only its client id with the client that is related to `name`.
  const isRelevant = ({ hasLeft, resource }: Reason): boolean =>
    !hasLeft || resource === undefined || resource === name || named.has(resource);
  const others = related.flatMap((it) =>
    it.kind === 'client' && it.reasons.length > 0 ? filterReasons(it, isRelevant) : [it],
  );
  if (own.length + others.length === 0) return all.filter(isUnreadableState);
  const isStuck = ({ reasons }: Explanation): boolean => reasons.some((it) => !it.hasLeft);
  return [...own, ...others.filter(isStuck), ...others.filter((it) => !isStuck(it))];
}

function isUnreadableState({ name, reasons }: Explanation): boolean {
  return (
    (name === GROUP_METADATA_TOPIC_NAME || name === TRANSACTION_STATE_TOPIC_NAME) &&
    reasons.some(({ cause }) => cause === 'recordsDamaged' || cause === 'noLeader')
  );
}
