/** The transcript commands for streams groups. */
import type { GroupCommand } from '../../../../src/broker/core/group/group-command.ts';
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatRequestTaskIds,
  StreamsGroupHeartbeatRequestTopology,
} from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import type { TranscriptLine } from './transcript-requests.ts';

export const STREAMS_TRANSCRIPT_REQUESTS: Readonly<
  Record<string, (line: TranscriptLine) => GroupCommand>
> = {
  /** A joining heartbeat sends the topology. A later one reports its tasks if the line has `active` or `standby`. */
  'streams-beat': (line) => {
    const memberEpoch = line.number('epoch', 0);
    const isJoining = memberEpoch === 0;
    const says = isJoining || line.has('active') || line.has('standby');
    return {
      ...EMPTY_HEARTBEAT,
      kind: 'streamsHeartbeat',
      ticket: line.ticket,
      clientId: line.text('client', 'c'),
      clientHost: '/127.0.0.1',
      groupId: line.groupId,
      memberId: line.memberId(),
      memberEpoch,
      endpointInformationEpoch: line.number('endpoints', isJoining ? -1 : 0),
      instanceId: line.find('instance'),
      rebalanceTimeoutMs: isJoining ? line.number('rebalance', 60_000) : -1,
      topology: isJoining ? storyTopology(line) : null,
      activeTasks: says ? tasks(line, 'active') : null,
      standbyTasks: says ? tasks(line, 'standby') : null,
      warmupTasks: says ? tasks(line, 'warmup') : null,
      processId: isJoining ? line.text('process', line.memberId()) : null,
      userEndpoint: line.has('host') ? { host: line.text('host', ''), port: 80 } : null,
      shutdownApplication: line.has('shutdown'),
    };
  },

  'describe-streams': (line) => ({
    kind: 'streamsDescribe',
    ticket: line.ticket,
    groupId: line.groupId,
    authorizedOperations: 0,
    includeTopologyDescription: false,
  }),
};

export const EMPTY_HEARTBEAT: StreamsGroupHeartbeatRequest & { readonly apiVersion: number } = {
  apiVersion: 1,
  groupId: '',
  memberId: '',
  memberEpoch: 0,
  endpointInformationEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: -1,
  topology: null,
  activeTasks: null,
  standbyTasks: null,
  warmupTasks: null,
  processId: null,
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
};

/**
 * Builds a topology that reads `topics`. `store` adds changelogs, and `via` a repartition topic and a second
 * subtopology.
 */
function storyTopology(line: TranscriptLine): StreamsGroupHeartbeatRequestTopology {
  const topology = topologyOf(line.list('topics', 't'), line.list('store'), line.list('via'));
  for (const subtopology of topology.subtopologies) {
    subtopology.sourceTopicRegex = line.list('regex');
    for (const topic of subtopology.stateChangelogTopics) {
      topic.partitions = line.number('changelog', 0);
    }
  }
  return { ...topology, epoch: line.number('topology', 0) };
}

export function topologyOf(
  topics: string[],
  changelogs: readonly string[],
  repartition: string[] = [],
): StreamsGroupHeartbeatRequestTopology {
  const topic = (name: string): Topic => {
    return { name, partitions: 0, replicationFactor: 0, topicConfigs: [] };
  };
  const first = {
    subtopologyId: '0',
    sourceTopics: topics,
    sourceTopicRegex: [],
    stateChangelogTopics: repartition.length > 0 ? [] : changelogs.map(topic),
    repartitionSinkTopics: repartition,
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  const second = {
    ...first,
    subtopologyId: '1',
    sourceTopics: [],
    stateChangelogTopics: changelogs.map(topic),
    repartitionSinkTopics: [],
    repartitionSourceTopics: repartition.map(topic),
  };
  return { epoch: 0, subtopologies: repartition.length > 0 ? [first, second] : [first] };
}

type Topic = {
  name: string;
  partitions: number;
  replicationFactor: number;
  topicConfigs: { key: string; value: string }[];
};

/** Parses tasks by subtopology, as in `0:0+1,1:0`. */
function tasks(line: TranscriptLine, role: string): StreamsGroupHeartbeatRequestTaskIds[] {
  return line.list(role).map((part) => {
    const [subtopologyId = '', partitions = ''] = part.split(':');
    return { subtopologyId, partitions: partitions.split('+').map(Number) };
  });
}
