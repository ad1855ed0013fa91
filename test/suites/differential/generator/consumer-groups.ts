/** The members C0, C1 and C2 of a consumer group (KIP-848). */
import { LONG_TIMEOUT_MS } from '../setups.ts';
import { type SymbolicRequest, valuesAt } from '../step.ts';
import {
  anyGroup,
  changedTopics,
  groupOf,
  instanceId,
  isStatic,
  memberEpoch,
  memberId,
} from './members.ts';
import type { Operation, Script } from './script.ts';

const LEAVE_EPOCH = -1;
const STATIC_LEAVE_EPOCH = -2;

function validPattern(s: Script): string {
  return s.pick('~a', '~a.*', '~[ab]', '~(a|c)', '~.*', '^~b$', '~missing', '(?i)~A', '~\\w');
}

function subscription(s: Script) {
  const topics = s.sometimes(
    s.habit('topics', () => s.pick(['~a'], ['~a'], ['~a', '~b'])),
    ['~a'],
    ['~b'],
    ['~a', '~b'],
    ['~a', '~missing'],
  );
  if (s.profile === 'patterns' && s.chance(0.8)) {
    // The instances of one application share their pattern.
    const pattern = s.sometimes(
      s.habit('pattern', () => validPattern(s)),
      validPattern(s),
    );
    return { subscribedTopicNames: s.sometimes([], null, topics), subscribedTopicRegex: pattern };
  }
  return {
    subscribedTopicNames: s.mostly(topics, null, [], ['~bad name'], ['~a', '~a']),
    subscribedTopicRegex: s.chance(0.03) ? s.pick('[', '*', '(?=a)', '') : null,
  };
}

/** Kafka's random ids decide most results of `uniform`, the default, so most groups ask for `range`. */
function serverAssignor(s: Script): string | null {
  const usual = s.habit('server assignor', () =>
    s.pick('range', 'range', 'range', 'uniform', null),
  );
  return s.mostly(s.sometimes(usual, null), 'uniform', 'range', 'sticky', '');
}

function member(s: Script): string {
  return s.pick(
    'C0',
    'C0',
    'C1',
    s.habit('last member', () => s.sometimes('C1', 'C2')),
  );
}

/** Patterns need version 1. Kafka can assign wrongly after a pattern or a join without topics, as only the targets show at once. */
function addHeartbeat(
  s: Script,
  c: string,
  request: SymbolicRequest<'ConsumerGroupHeartbeat'>,
): void {
  const hasPatterns = s.profile === 'patterns';
  const v = s.version('ConsumerGroupHeartbeat', hasPatterns ? 1 : 0);
  s.add('ConsumerGroupHeartbeat', request, { actor: c, v });
  const lacksTopics =
    request.memberEpoch === 0 &&
    valuesAt(request, 'subscribedTopicNames').every((it) => it === null);
  if (!s.isOlderRelease && (lacksTopics || (hasPatterns && request.subscribedTopicRegex)))
    s.steps.push({ api: 'ConsumerGroupDescribe', v: 1, request: { groupIds: [request.groupId] } });
}

export function joinConsumerGroup(s: Script, c: string): void {
  const request = {
    groupId: groupOf(s, c),
    memberId: s.mostly(`~${c}`, '', `~${c}b`),
    memberEpoch: 0,
    instanceId: s.mostly(instanceId(s, c), ''),
    rackId: s.mostly(null, 'r1', ''),
    rebalanceTimeoutMs: s.mostly(LONG_TIMEOUT_MS, -1),
    ...subscription(s),
    serverAssignor: serverAssignor(s),
    topicPartitions: s.mostly([], null),
  };
  addHeartbeat(s, c, request);
}

function heartbeat(s: Script): void {
  const c = member(s);
  const usualLeave = isStatic(s, c) ? STATIC_LEAVE_EPOCH : LEAVE_EPOCH;
  const leave = s.pick(LEAVE_EPOCH, usualLeave, s.mostly(LEAVE_EPOCH, STATIC_LEAVE_EPOCH, -3));
  const request = {
    groupId: groupOf(s, c),
    memberId: memberId(s, c),
    memberEpoch: s.chance(0.12) ? leave : memberEpoch(s, c),
    instanceId: instanceId(s, c),
    rebalanceTimeoutMs: s.sometimes(-1, LONG_TIMEOUT_MS),
    subscribedTopicNames: changedTopics(s),
    subscribedTopicRegex:
      s.profile === 'patterns' && s.chance(0.1) ? s.pick(validPattern(s), '') : null,
    serverAssignor: s.mostly(null, 'range', 'uniform'),
    rackId: s.mostly(null, 'r2'),
    topicPartitions: s.sometimes(`$${c}.assignment`, null, null, []),
  };
  addHeartbeat(s, c, request);
}

export const CONSUMER_OPERATIONS: Record<string, Operation> = {
  JoinConsumerGroup: (s) => joinConsumerGroup(s, s.pick(member(s), 'C1')),
  ConsumerGroupHeartbeat: heartbeat,
  ConsumerGroupDescribe: (s) =>
    s.add('ConsumerGroupDescribe', {
      groupIds: s.some(() => anyGroup(s)),
      includeAuthorizedOperations: s.chance(0.3),
    }),
};
