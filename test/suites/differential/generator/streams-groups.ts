/** The members X0 and X1 of a streams group (KIP-1071). */
import { LONG_TIMEOUT_MS } from '../setups.ts';
import { anyGroup, groupOf, instanceId, isStatic, memberEpoch, memberId } from './members.ts';
import type { Operation, Script } from './script.ts';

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
  const repartitions = !s.isCluster && s.chance(0.3);
  const isStateful = !s.isCluster && s.chance(0.25);
  const sourceTopics = s.sometimes(['~a'], ['~a', '~b'], ['~missing'], ['~c']);
  const changelog = s.mostly('~log', '~bad name', '__log');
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
  const topology = s.habit('topology', () => newTopology(s));
  const request = {
    groupId: groupOf(s, x),
    memberId: s.mostly(`~${x}`, ''),
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    instanceId: instanceId(s, x),
    rebalanceTimeoutMs: s.mostly(LONG_TIMEOUT_MS, -1),
    topology: s.mostly(topology, newTopology(s), newTopology(s), null),
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: `process-${x}`,
    userEndpoint: s.sometimes(null, { host: 'app', port: 80 + Number(x[1]) }),
    clientTags: s.sometimes([], [{ key: 'zone', value: x }]),
  };
  s.add('StreamsGroupHeartbeat', request, { actor: x });
}

function heartbeat(s: Script): void {
  const x = s.pick('X0', 'X0', 'X1');
  const leaveEpoch = isStatic(s, x) ? -2 : -1;
  const tasks = {
    activeTasks: `$${x}.activeTasks`,
    standbyTasks: `$${x}.standbyTasks`,
    warmupTasks: s.mostly([], null),
  };
  const request = {
    groupId: groupOf(s, x),
    memberId: memberId(s, x),
    memberEpoch: s.chance(0.12) ? leaveEpoch : memberEpoch(s, x),
    instanceId: instanceId(s, x),
    endpointInformationEpoch: `$${x}.endpointEpoch`,
    shutdownApplication: s.chance(0.03),
    ...(s.chance(0.7) && tasks),
  };
  s.add('StreamsGroupHeartbeat', request, { actor: x });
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
