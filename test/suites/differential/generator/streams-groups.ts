/** The members X0 and X1 of a streams group (KIP-1071). */
import { LONG_TIMEOUT_MS } from '../setups.ts';
import { anyGroup, groupOf, instanceId, isStatic, memberEpoch, memberId } from './members.ts';
import type { Operation, Script } from './script.ts';

const GROUP_RESOURCE = 32;

/** Kafka fails a heartbeat that lists endpoints while a source topic is missing, or a topic has the wrong size. */
function hasEndpoints(s: Script): boolean {
  return s.habit('has endpoints', () => s.chance(0.15));
}

/** In Kafka, a refused heartbeat with the instance id of another member takes that member's tasks. */
function ownInstanceId(s: Script, x: string): string | null {
  const id = instanceId(s, x);
  return id === null || s.chance(0.03) ? id : `~i${x[1]}`;
}

/** The members that have probably joined the group. */
function joined(s: Script): Set<string> {
  return s.habit('streams members', () => new Set());
}

function configureStreamsGroup(s: Script): void {
  const configs = [
    { name: 'streams.num.standby.replicas', value: s.pick('0', '1', '1') },
    ...s.sometimes([], [{ name: 'streams.rack.aware.assignment.tags', value: 'zone' }]),
  ];
  s.add('IncrementalAlterConfigs', {
    resources: [{ resourceType: GROUP_RESOURCE, resourceName: '~g', configs }],
  });
}

function internalTopic(s: Script, name: string) {
  return {
    name,
    partitions: s.mostly(0, 3),
    replicationFactor: s.mostly(s.pick(0, 1), -1, 3),
    topicConfigs: s.mostly(
      [],
      [{ key: 'cleanup.policy', value: 'compact' }],
      [{ key: 'no.such', value: '1' }],
    ),
  };
}

function newTopology(s: Script) {
  // A cluster would place the replicas of internal topics at random.
  const repartitions = !s.isCluster && s.chance(hasEndpoints(s) ? 0.1 : 0.3);
  const isStateful = !s.isCluster && s.chance(hasEndpoints(s) ? 0.2 : 0.4);
  const missing = hasEndpoints(s) && s.chance(0.8) ? [] : [['~missing'], ['~c']];
  const sourceTopics = s.sometimes(['~a'], ['~a', '~b'], ...missing);
  const changelog = s.mostly('~log', '~bad name', '__consumer_offsets');
  const first = {
    subtopologyId: '0',
    sourceTopics,
    stateChangelogTopics: isStateful ? [internalTopic(s, changelog)] : [],
    repartitionSinkTopics: repartitions ? ['~rep'] : [],
    copartitionGroups: sourceTopics.length === 2 && s.chance(0.6) ? [{ sourceTopics: [0, 1] }] : [],
  };
  const second = { subtopologyId: '1', repartitionSourceTopics: [internalTopic(s, '~rep')] };
  return { epoch: s.mostly(0, 1), subtopologies: repartitions ? [first, second] : [first] };
}

export function joinStreamsGroup(s: Script, x: string): void {
  if (s.profile === 'streams' && s.chance(0.2)) configureStreamsGroup(s);
  const topology = s.habit('topology', () => newTopology(s));
  const request = {
    groupId: groupOf(s, x),
    memberId: s.mostly(`~${x}`, ''),
    memberEpoch: 0,
    endpointInformationEpoch: s.sometimes(-1, 0),
    instanceId: ownInstanceId(s, x),
    rebalanceTimeoutMs: s.mostly(LONG_TIMEOUT_MS, -1),
    topology: s.mostly(topology, newTopology(s), newTopology(s), null),
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: `process-${x}`,
    userEndpoint: hasEndpoints(s)
      ? s.sometimes({ host: 'app', port: 80 + Number(x[1]) }, null)
      : null,
    clientTags: s.sometimes([], [{ key: 'zone', value: x }]),
  };
  if (request.groupId === '~g' && request.topology === topology) joined(s).add(x);
  // A member does not take its tasks from one group to another.
  s.add('StreamsGroupHeartbeat', request, { actor: request.groupId === '~g' ? x : 'X2' });
}

function heartbeat(s: Script): void {
  const x = s.pick('X0', 'X0', 'X1');
  if (!joined(s).has(x) && s.chance(0.8)) joinStreamsGroup(s, x);
  const isLeaving = s.chance(0.12);
  if (isLeaving) joined(s).delete(x);
  const leaveEpoch = isStatic(s, x) ? -2 : -1;
  const tasks = {
    activeTasks: `$${x}.activeTasks`,
    standbyTasks: `$${x}.standbyTasks`,
    warmupTasks: s.mostly([], null),
  };
  const request = {
    groupId: groupOf(s, x),
    memberId: memberId(s, x),
    memberEpoch: isLeaving ? leaveEpoch : memberEpoch(s, x),
    instanceId: ownInstanceId(s, x),
    endpointInformationEpoch: `$${x}.endpointEpoch`,
    shutdownApplication: s.chance(0.03),
    ...(s.chance(0.7) && tasks),
  };
  s.add('StreamsGroupHeartbeat', request, { actor: request.groupId === '~g' ? x : 'X2' });
}

export const STREAMS_OPERATIONS: Record<string, Operation> = {
  JoinStreamsGroup: (s) => joinStreamsGroup(s, s.pick('X0', 'X1')),
  StreamsGroupHeartbeat: heartbeat,
  StreamsGroupDescribe: (s) =>
    s.add('StreamsGroupDescribe', {
      groupIds: s.some(() => anyGroup(s)),
      includeAuthorizedOperations: s.chance(0.3),
      includeTopologyDescription: s.chance(0.3),
    }),
};
