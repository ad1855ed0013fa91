/** The accepted differences that concern streams groups. */
import { isDeepStrictEqual } from 'node:util';
import type { Message } from '../../../support/tcp-client.ts';
import { valuesAt } from '../step.ts';
import { type Accepted, type Exchange, earlier, requested, type Scene } from './entry.ts';

const [SHUTDOWN_APPLICATION, STATIC_LEAVE_EPOCH] = [4, -2];
/** A source topic is missing, or a topic has the wrong number of partitions. */
const UNUSABLE_TOPICS: readonly unknown[] = [1, 2];
const TASK_KINDS = ['activeTasks', 'standbyTasks', 'warmupTasks'];
const DERIVED_COUNT_PATHS = [
  'groups.topology.subtopologies.stateChangelogTopics.partitions',
  'groups.topology.subtopologies.repartitionSourceTopics.partitions',
];
const DERIVED_COUNTS = [1, 2, 3, 4].map((count) => [0, count] as const);

function groupOf(scene: Scene): unknown {
  return scene.difference.parents[1]?.kafka['groupId'] ?? requested(scene, 'groupId')[0];
}

/** Returns the group's earlier heartbeats to which Kafka has responded with one of these codes. */
function heartbeats(scene: Scene, ...codes: string[]): Exchange[] {
  return earlier(scene, 'StreamsGroupHeartbeat').filter(
    ({ step, kafka }) =>
      step.request['groupId'] === groupOf(scene) && codes.includes(String(kafka['errorCode'])),
  );
}

/** Returns whether members have sent heartbeats since a restart, and all have kept the epochs that they had before it. */
function hasKeptEpochsSinceRestart(scene: Scene): boolean {
  const all = presentHeartbeats(scene);
  const before = all.filter(({ index }) => index < scene.restartIndex);
  const hasKeptEpoch = ({ kafka }: Exchange): boolean =>
    before.findLast((it) => it.kafka['memberId'] === kafka['memberId'])?.kafka['memberEpoch'] ===
    kafka['memberEpoch'];
  return all.length > before.length && all.slice(before.length).every(hasKeptEpoch);
}

/** Returns the successful heartbeats since the group was last deleted. */
function presentHeartbeats(scene: Scene): Exchange[] {
  const deletion = earlier(scene, 'DeleteGroups').findLast(({ kafka }) =>
    (valuesAt(kafka, 'results') as Message[]).some(
      ({ groupId, errorCode }) => groupId === groupOf(scene) && errorCode === 'NONE',
    ),
  );
  return heartbeats(scene, 'NONE').filter(({ index }) => index > (deletion?.index ?? -1));
}

/** Returns the tasks of these kinds, each in the form `activeTasks 0_1`. */
function tasksIn(message: Message | undefined, kinds: readonly string[] = TASK_KINDS): string[] {
  return kinds
    .flatMap((kind) =>
      (valuesAt(message, kind) as Message[]).flatMap((it) =>
        valuesAt(it, 'partitions').map((index) => `${kind} ${it?.['subtopologyId']}_${index}`),
      ),
    )
    .sort();
}

/** Returns whether Odradek repeats Kafka's last assignment to a member that has reported other tasks. */
function isResent(scene: Scene): boolean {
  const { step, kafka, odradek } = scene.exchange;
  const assignments = heartbeats(scene, 'NONE').filter((it) => it.kafka['activeTasks'] !== null);
  const ofMember = assignments.findLast((it) => it.kafka['memberId'] === kafka['memberId']);
  const ofClient = assignments.findLast((it) => it.step.actor === step.actor);
  // A reference stands for the tasks that the client has last received.
  const reported = TASK_KINDS.flatMap((kind) =>
    tasksIn(typeof step.request[kind] === 'string' ? ofClient?.kafka : step.request, [kind]),
  );
  return (
    TASK_KINDS.every((kind) => step.request[kind]) &&
    isDeepStrictEqual(tasksIn(odradek), tasksIn(ofMember?.kafka)) &&
    !isDeepStrictEqual(tasksIn(odradek), reported.sort())
  );
}

function isListOrNothing(value: unknown): boolean {
  return value === undefined || typeof value === 'object';
}

export const STREAMS_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'streams-endpoints-without-topics',
    reason: 'Kafka crashes when it lists the endpoints of a group whose topics are unusable.',
    manual: 'A streams group with `application.server`',
    apis: ['StreamsGroupHeartbeat'],
    paths: ['errorCode'],
    values: [['UNKNOWN_SERVER_ERROR', 'NONE']],
    when: ({ exchange: { odradek } }) =>
      valuesAt(odradek, 'partitionsByUserEndpoint.userEndpoint').length > 0 &&
      valuesAt(odradek, 'status.statusCode').some((code) => UNUSABLE_TOPICS.includes(code)),
    endsSequence: true,
  },
  {
    name: 'streams-endpoint-epoch-of-replaced-group',
    reason:
      'When a streams group replaces a classic one, Kafka returns an endpoint epoch that it does not keep, so the member can miss the next change.',
    apis: ['StreamsGroupHeartbeat'],
    paths: ['endpointInformationEpoch'],
    values: [[1, 0]],
    when: (scene) =>
      valuesAt(scene.exchange.step.request, 'userEndpoint.host').length > 0 &&
      presentHeartbeats(scene).every(({ index }) =>
        earlier(scene, 'JoinGroup').some((join) => join.index > index),
      ),
    endsSequence: true,
  },
  {
    name: 'streams-described-before-heartbeat',
    reason:
      "Kafka forgets the partition counts that it has derived for a new group's internal topics until the next heartbeat.",
    manual: 'A streams group is described before its second heartbeat',
    apis: ['StreamsGroupDescribe'],
    paths: DERIVED_COUNT_PATHS,
    values: DERIVED_COUNTS,
    when: (scene) =>
      presentHeartbeats(scene)
        .slice(1)
        .every(
          ({ index, kafka }) => index < scene.restartIndex || Number(kafka['memberEpoch']) < 0,
        ),
  },
  {
    name: 'streams-described-after-restart',
    reason:
      'A new coordinator of Kafka shows the partition counts that it has derived only after its next write.',
    manual: 'A streams group is described before its second heartbeat',
    apis: ['StreamsGroupDescribe'],
    paths: DERIVED_COUNT_PATHS,
    values: DERIVED_COUNTS,
    when: hasKeptEpochsSinceRestart,
  },
  {
    name: 'streams-not-ready-filter',
    reason: 'Kafka reports the state NotReady, but does not find it by that name.',
    manual: 'ListGroups asks for the state `NotReady`',
    apis: ['ListGroups'],
    paths: ['groups'],
    values: ({ difference }) =>
      difference.kafka === undefined &&
      valuesAt(difference.odradek, 'groupState').includes('NotReady'),
    when: (scene) => requested(scene, 'statesFilter').includes('NotReady'),
  },
  {
    name: 'streams-shutdown-after-static-leave',
    reason: 'Odradek drops a shutdown request when the last running member has left.',
    manual: 'All static members of a streams group leave after a shutdown request',
    apis: ['StreamsGroupHeartbeat'],
    paths: ['status'],
    values: ({ difference }) =>
      valuesAt(difference.kafka, 'statusCode').includes(SHUTDOWN_APPLICATION) &&
      difference.odradek === undefined,
    when: (scene) =>
      heartbeats(scene, 'NONE').some(({ kafka }) => kafka['memberEpoch'] === STATIC_LEAVE_EPOCH),
  },
  {
    name: 'streams-tasks-resent',
    reason: 'Odradek resends the tasks of a member that reports other ones.',
    manual: 'The response that assigned tasks to a streams group member is lost',
    apis: ['StreamsGroupHeartbeat'],
    paths: TASK_KINDS,
    values: ({ difference }) => difference.kafka === null && Array.isArray(difference.odradek),
    when: (scene) =>
      isResent(scene) &&
      scene.exchange.kafka['memberEpoch'] === scene.exchange.odradek['memberEpoch'],
    endsSequence: true,
  },
  {
    name: 'streams-refused-instance-takes-tasks',
    reason:
      "When Kafka refuses a heartbeat with another member's instance id, it has already moved that member's tasks to the sender.",
    manual: 'the instance id of a running member',
    apis: ['StreamsGroupHeartbeat'],
    paths: [
      ...TASK_KINDS,
      'memberEpoch',
      'endpointInformationEpoch',
      ...['', '.activePartitions', '.standbyPartitions'].map(
        (it) => `partitionsByUserEndpoint${it}`,
      ),
    ],
    values: (scene) => {
      const { kafka, odradek } = scene.difference;
      // The member that must give up its tasks stays at an earlier epoch.
      const distanceMax = heartbeats(scene, 'NONE').length;
      return (
        [kafka, odradek].every(isListOrNothing) ||
        Math.abs(Number(kafka) - Number(odradek)) <= distanceMax
      );
    },
    when: (scene) => heartbeats(scene, 'FENCED_INSTANCE_ID', 'UNRELEASED_INSTANCE_ID').length > 0,
    endsSequence: true,
  },
];
