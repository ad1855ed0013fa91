/** The accepted difference in how the members of a share group divide the partitions. */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '../../../support/tcp-client.ts';
import type { Pair } from '../compare.ts';
import { valuesAt } from '../step.ts';
import { type Accepted, type Exchange, earlier, type Scene } from './entry.ts';
import { areStructs, groupOf, structsAt } from './share-history.ts';

type Side = keyof Pair<unknown>;

/** Returns the group's successful heartbeats, including the one that differs. */
function heartbeats(scene: Scene): Exchange[] {
  return [...scene.history, scene.exchange].filter(
    ({ step, kafka }) =>
      step.api === 'ShareGroupHeartbeat' &&
      step.request['groupId'] === groupOf(scene) &&
      kafka['errorCode'] === 'NONE',
  );
}

/** Returns whether the assignments that the response shows were computed for several members. */
function hasSeveralMembers(scene: Scene): boolean {
  const members = new Set<unknown>();
  let wereSeveral = false;
  for (const { kafka } of heartbeats(scene)) {
    if (kafka['memberEpoch'] === -1) members.delete(kafka['memberId']);
    else wereSeveral = members.add(kafka['memberId']).size > 1;
  }
  return wereSeveral;
}

/** Returns a member's partitions in the form `~a#1:0`, which starts with the name of the topic. */
function partitionsOf(member: Message | undefined): string[] {
  return structsAt(member ?? {}, 'assignment.topicPartitions')
    .flatMap((topic) => valuesAt(topic, 'partitions').map((it) => `${topic['topicId']}:${it}`))
    .sort();
}

/** Returns the partitions that a broker has last sent to a member before the differing response. */
function lastSent(scene: Scene, side: Side, memberId: unknown): string[] {
  const responses = heartbeats(scene)
    .filter((it) => it !== scene.exchange)
    .map((it) => it[side]);
  return partitionsOf(
    responses.findLast((it) => it['memberId'] === memberId && it['assignment'] !== null),
  );
}

/** Returns the topics of the member's subscription to which another member has subscribed too. */
function sharedTopics(scene: Scene, memberId: unknown): unknown[] {
  const topicsOf = ({ step }: Exchange) => valuesAt(step.request, 'subscribedTopicNames');
  const subscriptions = heartbeats(scene).filter(
    ({ step, kafka }) => step.request['subscribedTopicNames'] && kafka['memberEpoch'] !== -1,
  );
  const own = subscriptions.findLast(({ kafka }) => kafka['memberId'] === memberId);
  const others = subscriptions.filter(({ kafka }) => kafka['memberId'] !== memberId);
  return own ? topicsOf(own).filter((it) => others.flatMap(topicsOf).includes(it)) : [];
}

/** Returns whether there have been two members, and only even partition counts. Metadata can create an odd one. */
function dividesEvenly(scene: Scene): boolean {
  const counts = earlier(scene, 'CreateTopics', 'CreatePartitions').flatMap(({ step }) =>
    structsAt(step.request, 'topics').map((it) => Number(it['numPartitions'] ?? it['count'])),
  );
  const members = new Set(heartbeats(scene).map(({ kafka }) => kafka['memberId']));
  const areEven = counts.every((it) => it % 2 === 0) && earlier(scene, 'Metadata').length === 0;
  return members.size === 2 && areEven;
}

/** Returns whether the member has other partitions only of shared topics, and as many, except for a remainder of each. */
function isAnotherDivision(scene: Scene): boolean {
  const member = scene.difference.parents.findLast((it) => 'assignment' in it.kafka)!;
  const memberId = member.kafka['memberId'];
  const held = (side: Side): string[] =>
    member[side]['assignment'] === null
      ? lastSent(scene, side, memberId)
      : partitionsOf(member[side]);
  const [kafka, odradek] = [held('kafka'), held('odradek')];
  // An assignment that only one broker sends must be news.
  const isUnchanged = (side: Side) =>
    isDeepStrictEqual(held(side), lastSent(scene, side, memberId));
  if (scene.difference.path === 'assignment' && isUnchanged('kafka') && isUnchanged('odradek'))
    return false;
  const shared = sharedTopics(scene, memberId);
  const moved = [...kafka, ...odradek].filter((it) => kafka.includes(it) !== odradek.includes(it));
  return (
    new Set(odradek).size === odradek.length &&
    moved.every((it) => shared.includes(it.split('#')[0])) &&
    Math.abs(kafka.length - odradek.length) <= (dividesEvenly(scene) ? 0 : shared.length)
  );
}

export const SHARE_ASSIGNMENT_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'share-assignment-in-hash-order',
    reason:
      'Kafka divides the partitions in the hash order of member ids and topic ids, which are random.',
    manual: 'Several members of a share group',
    apis: ['ShareGroupHeartbeat', 'ShareGroupDescribe'],
    paths: ['', '.topicPartitions', '.topicPartitions.partitions'].flatMap((it) => [
      `assignment${it}`,
      `groups.members.assignment${it}`,
    ]),
    values: (scene) => areStructs(scene) && isAnotherDivision(scene),
    when: hasSeveralMembers,
  },
];
