/** Removes from a broker's facts every topic, group and transactional id that the caller may not describe. */
import { AclOperation } from '../../../protocol/acl.ts';
import type { Requester } from '../../connections/request-context.ts';
import type { GroupStatus } from '../../core/group/group-status.ts';
import type { FactsPage, GroupFacts } from '../../core/why/node-facts.ts';
import type { ClientFacts, DenialFacts } from '../../core/why/why-view.ts';
import type { Access } from '../../security/authorization/access.ts';

type IsVisible = (name: string) => boolean;

export type Visibility = {
  readonly topic: IsVisible;
  readonly group: IsVisible;
  readonly transaction: IsVisible;
};

export const EVERYTHING: Visibility = {
  topic: () => true,
  group: () => true,
  transaction: () => true,
};

export function visibilityOf(access: Access, requester: Requester): Visibility {
  if (!access.isEnabled) return EVERYTHING;
  const { DESCRIBE } = AclOperation;
  return {
    topic: (name) => access.isQuietlyAllowedOnTopic(requester, DESCRIBE, name),
    group: (name) => access.isQuietlyAllowedOnGroup(requester, DESCRIBE, name),
    transaction: (name) => access.isQuietlyAllowedOnTransactionalId(requester, DESCRIBE, name),
  };
}

/** Removes the hidden names that a page's entries refer to. Its groups, transactions and topics must be visible. */
export function withoutHiddenNames(page: FactsPage, visibility: Visibility): FactsPage {
  return {
    ...page,
    clients: page.clients.map((it) => visibleClient(it, visibility)),
    deliveries: inVisibleTopics(page.deliveries, visibility).filter((it) =>
      visibility.group(it.groupId),
    ),
    groups: page.groups.map((it) => visibleGroup(it, visibility)),
    transactions: page.transactions.map((it) => {
      return { ...it, partitions: inVisibleTopics(it.partitions, visibility) };
    }),
  };
}

function inVisibleTopics<Item extends { readonly topic: string }>(
  items: readonly Item[],
  visibility: Visibility,
): Item[] {
  return items.filter(({ topic }) => visibility.topic(topic));
}

function visibleGroup(group: GroupStatus, visibility: Visibility): GroupFacts {
  const topics = new Set([
    ...group.members.flatMap(({ subscribedTopics }) => subscribedTopics),
    ...[...group.members.flatMap((it) => it.assignment), ...group.offsets].map((it) => it.topic),
  ]);
  // The status message of a streams group names topics of its topology, which are known here only through its members.
  if ([...topics].every(visibility.topic))
    return group.members.length > 0 ? group : { ...group, problem: null };
  return {
    ...group,
    hasHiddenTopics: true,
    problem: null,
    offsets: inVisibleTopics(group.offsets, visibility),
    members: group.members.map((member) => ({
      ...member,
      subscribedTopics: member.subscribedTopics.filter(visibility.topic),
      assignment: inVisibleTopics(member.assignment, visibility),
    })),
  };
}

function visibleClient(client: ClientFacts, visibility: Visibility): ClientFacts {
  return {
    ...client,
    fetches: client.fetches.map((fetch) => ({
      ...fetch,
      partitions: inVisibleTopics(fetch.partitions, visibility),
      leftOut: inVisibleTopics(fetch.leftOut, visibility),
    })),
    produces: client.produces.map((it) => {
      return { ...it, partitions: inVisibleTopics(it.partitions, visibility) };
    }),
    // An error message can name any resource, or quote a record.
    refusals: client.refusals
      .filter(({ topic }) => topic === null || visibility.topic(topic))
      .map((it) => ({ ...it, message: null })),
    denials: client.denials.filter((it) => isDenialVisible(it, visibility)),
  };
}

function isDenialVisible(
  { resourceType, resourceName }: DenialFacts,
  visibility: Visibility,
): boolean {
  if (resourceType === 'TOPIC') return visibility.topic(resourceName);
  if (resourceType === 'GROUP') return visibility.group(resourceName);
  if (resourceType === 'TRANSACTIONAL_ID') return visibility.transaction(resourceName);
  return resourceType === 'CLUSTER';
}
