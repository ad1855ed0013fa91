/** The checks of a StreamsGroupHeartbeat that need no group, with Apache Kafka's messages. */
import { expect, it } from 'vitest';
import { isSameAssignment } from '../../../../../src/broker/core/group/streams/streams-reconcile.ts';
import { findInvalidHeartbeat } from '../../../../../src/broker/core/group/streams/streams-validation.ts';
import { EMPTY_HEARTBEAT, topologyOf } from '../streams-transcript-requests.ts';

const topology = topologyOf(['t'], []);
const [subtopology] = topology.subtopologies;
const TASKS = [{ subtopologyId: '0', partitions: [0] }];
const OFFSET = { subtopologyId: '0', partition: 0, offset: 1 };
const NO_TASKS = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const BEAT = { ...EMPTY_HEARTBEAT, groupId: 'g', memberId: 'm', memberEpoch: 1 };
const JOIN = { ...BEAT, ...NO_TASKS, memberEpoch: 0, rebalanceTimeoutMs: 1, topology };

function joinWith(...changes: object[]): object {
  const subtopologies = changes.map((it) => ({ ...subtopology, ...it }));
  return { ...JOIN, topology: { epoch: 0, subtopologies } };
}

function copartitioning(sourceTopics: number[], repartitionSourceTopics: number[] = []): object {
  const group = { sourceTopics, repartitionSourceTopics, sourceTopicRegex: [] };
  return joinWith({ copartitionGroups: [group] });
}

const tags = (...keys: string[]) => keys.map((key) => ({ key, value: 'v' }));

it.each<[string, object]>([
  ['', JOIN],
  ['', BEAT],
  ['', { ...BEAT, ...NO_TASKS, rackId: 'r', clientTags: tags('a', 'b') }],
  ['', { ...BEAT, memberEpoch: -1 }],
  ['', copartitioning([0])],
  [
    '',
    { ...BEAT, ...NO_TASKS, warmupTasks: TASKS, taskOffsets: [OFFSET], taskEndOffsets: [OFFSET] },
  ],
  ['', { ...BEAT, memberEpoch: -2, instanceId: 'i' }],
  ['Task offsets contain a duplicate', { ...BEAT, taskEndOffsets: [OFFSET, OFFSET] }],
  ["InstanceId can't be empty", { ...BEAT, instanceId: ' ' }],
  ["MemberId can't be empty", { ...BEAT, memberId: ' ' }],
  ["GroupId can't be empty", { ...BEAT, groupId: '' }],
  ["RackId can't be empty", { ...BEAT, rackId: '' }],
  ['ActiveTasks must be empty', { ...JOIN, activeTasks: null }],
  ['StandbyTasks must be empty', { ...JOIN, standbyTasks: TASKS }],
  ['WarmupTasks must be empty', { ...JOIN, warmupTasks: null }],
  ['Topology must be non-null', { ...JOIN, topology: null }],
  ["InstanceId can't be null", { ...BEAT, memberEpoch: -2 }],
  ['MemberEpoch is -3', { ...BEAT, memberEpoch: -3 }],
  ['If one task-type is non-null', { ...BEAT, activeTasks: [] }],
  ['If one task-type is non-null', { ...BEAT, activeTasks: [], standbyTasks: [] }],
  ['Topology can only be provided', { ...BEAT, topology }],
  ['ClientTags must have different keys', { ...BEAT, clientTags: tags('a', 'a') }],
  ['Topology epoch must be non-negative', { ...JOIN, topology: { ...topology, epoch: -1 } }],
  ['Subtopologies must have different ids', joinWith({}, {})],
  ['Subtopology 0 co-partitions topics', copartitioning([0, 1])],
  ['Subtopology 0 co-partitions topics', copartitioning([-1])],
  ['Subtopology 0 co-partitions topics', copartitioning([0], [0])],
])('heartbeat %# is refused with %j', (message, request) => {
  const refusal = findInvalidHeartbeat(request as Parameters<typeof findInvalidHeartbeat>[0]);
  if (message === '') expect(refusal).toBeNull();
  else expect(JSON.stringify(refusal)).toContain(message);
});

it.each(['active', 'standby', 'warmup'])('an assignment differs in any of its %s tasks', (role) => {
  const of = (tasks: Record<string, number[]>) => {
    const none = new Map<string, number[]>();
    return { active: none, standby: none, warmup: none, [role]: new Map(Object.entries(tasks)) };
  };
  expect(isSameAssignment(of({ a: [0, 1] }), of({ a: [0, 1] }))).toBe(true);
  for (const other of [{ a: [0, 2] }, { a: [0, 1, 2] }, { b: [0, 1] }, { a: [0, 1], b: [0] }])
    expect(isSameAssignment(of({ a: [0, 1] }), of(other))).toBe(false);
});
