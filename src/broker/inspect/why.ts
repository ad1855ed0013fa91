/**
 * Lists the subjects whose state `odradek why` can explain on this broker (core/why): the groups and transactions that
 * it coordinates, the clients connected to it, and the topics whose partitions it leads.
 */
import { CONSOLE_CLIENT_ID } from '../core/why/console-client.ts';
import type { Explanation, ExplanationKind } from '../core/why/explanation.ts';
import { clientName, whyClient } from '../core/why/why-client.ts';
import { whyGroup } from '../core/why/why-group.ts';
import { whyTopic } from '../core/why/why-topic.ts';
import { whyTransaction } from '../core/why/why-transaction.ts';
import type { Parts } from '../parts.ts';
import { WhyFacts } from './why-facts.ts';

export type { Explanation } from '../core/why/explanation.ts';

export type Subject = {
  readonly kind: ExplanationKind;
  readonly name: string;
  /** Builds the explanation. Returns null if the subject has disappeared since it was listed. */
  explain(): Explanation | null;
};

/** Lists the groups, then clients and transactions, then topics. Explanations are computed lazily. */
export function whySubjects(broker: Parts, nowMs: number, wallMs: number): Subject[] {
  const facts = new WhyFacts(broker, nowMs, wallMs);
  const subjects: Subject[] = [];
  const add = (kind: ExplanationKind, name: string, explain: Subject['explain']): void => {
    subjects.push({ kind, name, explain });
  };
  for (const groupId of broker.groups.groupIds().sort()) {
    add('group', groupId, () => {
      const standing = broker.groups.statusOf(groupId, nowMs, wallMs);
      return standing === undefined ? null : whyGroup(facts, standing);
    });
  }
  for (const client of facts.clients) {
    if (client.clientId === CONSOLE_CLIENT_ID) continue;
    add('client', clientName(client), () => whyClient(facts, client));
  }
  for (const transaction of facts.transactions()) {
    add('transaction', transaction.transactionalId, () => whyTransaction(facts, transaction));
  }
  for (const topic of [...broker.image.topicsByName.keys()].sort()) {
    add('topic', topic, () => whyTopic(facts, topic));
  }
  return subjects;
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
 * related ones.
 */
export function explanationsAbout(all: readonly Explanation[], name: string): Explanation[] {
  const own = all.filter((it) => it.name === name);
  const named = new Set(own.flatMap(({ kind, about }) => (kind === 'group' ? about : [])));
  const others = all.filter((it) => {
    if (it.name === name) return false;
    if (it.about.includes(name)) return true;
    return named.has(it.name) && (it.kind === 'client' || it.reasons.length > 0);
  });
  const isStuck = ({ reasons }: Explanation): boolean => reasons.length > 0;
  return [...own, ...others.filter(isStuck), ...others.filter((it) => !isStuck(it))];
}
