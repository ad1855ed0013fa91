/** The accepted differences that follow from the heartbeats of a consumer group's members. */
import { compileRe2 } from '../../../../src/base/text/patterns/re2.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { isMessage, valuesAt } from '../step.ts';
import { type Accepted, earlier, kafkaMessage, parent, requested, type Scene } from './entry.ts';

const LEAVE_EPOCH = -1;

/** A member after a successful heartbeat, as Kafka sees it. */
type Member = {
  readonly memberId: unknown;
  readonly epoch: unknown;
  readonly instanceId: unknown;
  readonly names: string;
  readonly pattern: unknown;
};

type Heartbeat = { readonly before: Member | undefined; readonly after: Member };

/** Returns the heartbeats that have succeeded on Kafka, in the group that the difference concerns. */
function heartbeatsOf(scene: Scene): Heartbeat[] {
  const groupId = scene.difference.parents[1]?.kafka['groupId'] ?? requested(scene, 'groupId')[0];
  const members = new Map<unknown, Member>();
  return [...scene.history, scene.exchange].flatMap(({ step: { api, request }, kafka }) => {
    const { errorCode, memberId, memberEpoch: epoch } = kafka;
    if (api !== 'ConsumerGroupHeartbeat' || errorCode !== 'NONE' || request['groupId'] !== groupId)
      return [];
    const before = members.get(memberId);
    const after = {
      memberId,
      epoch,
      instanceId: request['instanceId'] ?? before?.instanceId,
      names: String(request['subscribedTopicNames'] ?? before?.names ?? ''),
      pattern: request['subscribedTopicRegex'] ?? before?.pattern ?? '',
    };
    if (epoch === LEAVE_EPOCH) members.delete(memberId);
    else members.set(memberId, after);
    return [{ before, after }];
  });
}

/** Kafka raises no epoch for such a heartbeat. A new member may also have no pattern. */
function changesOnlyPattern({ before, after }: Heartbeat): boolean {
  if (before === undefined) return after.names === '';
  return after.names === before.names && after.pattern !== '' && after.pattern !== before.pattern;
}

/** Returns the partitions that are targets of these members. */
function targetsOf(members: unknown[]): { topic: unknown; key: string }[] {
  const topics = members.flatMap((it) => valuesAt(it, 'targetAssignment.topicPartitions'));
  return (topics as Message[]).flatMap(({ topicName: topic, partitions }) =>
    (partitions as number[]).map((partition) => ({ topic, key: `${topic}:${partition}` })),
  );
}

/**
 * Returns whether the group's latest heartbeat has brought a pattern, and only Kafka has then left a partition unassigned or
 * given that member a topic which it does not name.
 */
function hasAssignedBeforeResolving(scene: Scene): boolean {
  const latest = heartbeatsOf(scene).at(-1);
  if (latest === undefined || !changesOnlyPattern(latest)) return false;
  const consumedOn = (side: 'kafka' | 'odradek') => {
    const members = valuesAt(scene.difference.parents[1]![side], 'members') as Message[];
    const sender = members.filter(({ memberId }) => memberId === latest.after.memberId);
    const names = sender.flatMap((it) => valuesAt(it, 'subscribedTopicNames'));
    const lost = targetsOf(sender).filter(({ topic }) => !names.includes(topic));
    const keys = targetsOf(members).map(({ key }) => key);
    return { keys, isSound: lost.length === 0 && new Set(keys).size === keys.length };
  };
  const [kafka, odradek] = [consumedOn('kafka'), consumedOn('odradek')];
  return (
    odradek.isSound &&
    kafka.keys.every((key) => odradek.keys.includes(key)) &&
    (!kafka.isSound || kafka.keys.length < odradek.keys.length)
  );
}

/** Returns the heartbeats with which a member has made this change, if it still has the epoch that it got then. */
function changesInCurrentEpoch(scene: Scene, isChange: (it: Heartbeat) => boolean): Heartbeat[] {
  const heartbeats = heartbeatsOf(scene);
  const latestOf = ({ memberId }: Member): Member =>
    heartbeats.findLast(({ after }) => after.memberId === memberId)!.after;
  return heartbeats.filter((it) => isChange(it) && latestOf(it.after).epoch === it.after.epoch);
}

/** Returns whether Kafka gives nothing to a member with a new instance id, which then has nothing to wait for. */
function hasChangedInstance(scene: Scene): boolean {
  const changes = changesInCurrentEpoch(
    scene,
    ({ before, after }) => before !== undefined && before.instanceId !== after.instanceId,
  );
  const { step, kafka } = scene.exchange;
  if (step.api !== 'ConsumerGroupHeartbeat') return changes.length > 0;
  return (
    changes.some(({ after }) => after.memberId === kafka['memberId']) &&
    valuesAt(kafka, 'assignment.topicPartitions').length === 0
  );
}

function hasLostPreviousEpoch(scene: Scene): boolean {
  const changes = changesInCurrentEpoch(scene, changesOnlyPattern);
  return (
    kafkaMessage(scene).includes('has a smaller member epoch') &&
    changes.some(
      ({ before, after }) =>
        after.memberId === parent(scene).odradek['memberId'] && after.epoch === before?.epoch,
    )
  );
}

/** Returns whether a member has replaced a pattern that matches a topic with one that matches none. */
function hasChangedToEmptyPattern(scene: Scene): boolean {
  const topics = new Set<unknown>();
  for (const { step, kafka } of earlier(scene, 'CreateTopics', 'DeleteTopics')) {
    const results = [...valuesAt(kafka, 'topics'), ...valuesAt(kafka, 'responses')] as Message[];
    for (const { name } of results.filter(({ errorCode }) => errorCode === 'NONE'))
      if (step.api === 'CreateTopics') topics.add(name);
      else topics.delete(name);
  }
  const matchesAny = (text: unknown): boolean => {
    const pattern = compileRe2(String(text));
    return typeof pattern !== 'string' && [...topics].some((name) => pattern.matches(String(name)));
  };
  return heartbeatsOf(scene).some(
    (it) =>
      it.before !== undefined &&
      changesOnlyPattern(it) &&
      matchesAny(it.before.pattern) &&
      !matchesAny(it.after.pattern),
  );
}

/** Returns whether the values differ as they do if only Odradek has begun a rebalance. */
function isFurtherRebalance({ difference: { path, kafka, odradek } }: Scene): boolean {
  if (path.endsWith('Epoch')) return odradek === Number(kafka) + 1;
  if (path.endsWith('groupState')) return odradek === 'Assigning' || odradek === 'Reconciling';
  return [kafka, odradek].every((it) => it === undefined || typeof it === 'object');
}

/** Returns whether a pattern has changed while Kafka's refresh was due: after a restart, or a change that only leavers saw. */
function hasChangedPatternAtRefresh(scene: Scene): boolean {
  const latest = heartbeatsOf(scene).at(-1);
  if (latest === undefined || !changesOnlyPattern(latest)) return false;
  const between = (start = Infinity): Heartbeat[] =>
    heartbeatsOf({ ...scene, history: scene.history.filter(({ index }) => index > start) }).slice(
      0,
      -1,
    );
  const isLeave = ({ after }: Heartbeat): boolean => after.epoch === LEAVE_EPOCH;
  if (scene.restartIndex >= 0 && between(scene.restartIndex).every(isLeave)) return true;
  const others = between(
    earlier(scene, 'CreateTopics', 'CreatePartitions', 'DeleteTopics').at(-1)?.index,
  );
  return others.length > 0 && others.every(isLeave);
}

export const CONSUMER_GROUP_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'assignment-before-pattern',
    reason:
      "If the heartbeat that brings a new pattern computes an assignment, Kafka still takes all members' subscriptions to be equal. Some partitions then have no consumer.",
    manual: 'brings a new pattern while the group waits for an assignment',
    apis: ['ConsumerGroupDescribe'],
    paths: [
      'groups.members.targetAssignment.topicPartitions',
      'groups.members.targetAssignment.topicPartitions.partitions',
    ],
    values: ({ difference: { kafka, odradek } }) =>
      [kafka, odradek].every((it) => it === undefined || typeof it === 'object'),
    when: hasAssignedBeforeResolving,
    endsSequence: true,
  },
  {
    name: 'changed-instance-id',
    reason:
      'Kafka finds no target assignment for a member that joins again with a new instance id. No client changes its instance id.',
    apis: ['ConsumerGroupHeartbeat', 'ConsumerGroupDescribe', 'ListGroups'],
    paths: ['assignment', 'assignment.topicPartitions', 'groups.groupState'],
    values: ({ difference: { kafka, odradek } }) =>
      (kafka === 'Stable' && odradek === 'Reconciling') || (!kafka && isMessage(odradek)),
    when: hasChangedInstance,
    endsSequence: true,
  },
  {
    name: 'pattern-after-leave',
    reason:
      'After a restart, or a change of topics that only a leaving member has seen, Kafka raises the epoch at the heartbeat that changes a pattern. Odradek raises it when that pattern is resolved.',
    apis: ['ConsumerGroupHeartbeat', 'ConsumerGroupDescribe'],
    paths: [
      'memberEpoch',
      'groups.groupEpoch',
      'groups.assignmentEpoch',
      'groups.members.memberEpoch',
    ],
    values: ({ difference: { kafka, odradek } }) => kafka === Number(odradek) + 1,
    when: hasChangedPatternAtRefresh,
    endsSequence: true,
  },
  {
    name: 'pattern-without-topics',
    reason:
      "If a member's new pattern matches nothing and the group's topics stay the same, Kafka computes no new assignment. The member's partitions then have no consumer.",
    manual: 'changes to a pattern that matches no topic',
    apis: ['ConsumerGroupHeartbeat', 'ConsumerGroupDescribe', 'ListGroups'],
    paths: [
      'memberEpoch',
      'assignment',
      'assignment.topicPartitions',
      'assignment.topicPartitions.partitions',
      'groups.groupEpoch',
      'groups.assignmentEpoch',
      'groups.groupState',
      'groups.members.memberEpoch',
      'groups.members.targetAssignment.topicPartitions',
      'groups.members.targetAssignment.topicPartitions.partitions',
    ],
    values: isFurtherRebalance,
    when: hasChangedToEmptyPattern,
    endsSequence: true,
  },
  {
    name: 'previous-epoch-after-pattern',
    reason:
      "Kafka forgets a member's previous epoch when the member changes to a pattern that is not resolved yet. A client that has used its current epoch does not return to the previous one.",
    apis: ['ConsumerGroupHeartbeat'],
    paths: ['errorCode'],
    values: [['FENCED_MEMBER_EPOCH', 'NONE']],
    when: hasLostPreviousEpoch,
    endsSequence: true,
  },
];
