/**
 * A scripted exchange about streams groups (KIP-1071) that runs against this broker and against Apache Kafka. It covers
 * invalid requests, internal topics, each step of a task move, standby tasks, endpoints, offsets, protocol changes,
 * static members, task offsets, group configs, and topology descriptions.
 */
import type { StreamsGroupHeartbeatRequestTopology } from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import { createTopicsRequest } from '../../../simulator/topics.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';
import { subscription } from '../../core/group/subscription-bytes.ts';
import { GroupConversationBase } from './group-conversation-base.ts';

const GROUP_CONFIG = 32;
const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';
const GROUPS = ['sg', 'sb', 'sm', 'ss', 'so', 'sr'];
const INTERNAL_TOPICS = ['sg-by-key', 'sg-counts'];

export class StreamsConversation extends GroupConversationBase {
  static async hold(port: number): Promise<readonly string[]> {
    const conversation = new StreamsConversation(await TcpClient.open(port));
    await conversation.prepare();
    await conversation.refusals();
    await conversation.topicsAndTasks();
    await conversation.twoMembers();
    await conversation.offsets();
    await conversation.standbyTasks();
    await conversation.missingTopics();
    await conversation.otherProtocols();
    await conversation.staticMembers();
    await conversation.roleChanges();
    await conversation.taskOffsets();
    await conversation.groupConfigs();
    await conversation.descriptions();
    await conversation.client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    await this.client.requestAny('CreateTopics', 7, createTopicsRequest(['sg-in'], 4));
    // Without these settings the first assignment takes seconds, and later ones come at most once a second.
    const common = {
      'streams.assignment.interval.ms': '0',
      'streams.initial.rebalance.delay.ms': '0',
    };
    const resources = GROUPS.map((resourceName) => {
      const values = {
        ...common,
        'streams.num.standby.replicas': ['sb', 'sr'].includes(resourceName) ? '1' : '0',
      };
      const configs = Object.entries(values).map(([name, value]) => {
        return { name, configOperation: 0, value };
      });
      return { resourceType: GROUP_CONFIG, resourceName, configs };
    });
    await this.client.requestAny('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
    const keys = { key: '', keyType: 0, coordinatorKeys: ['sg'] };
    const probe = { groups: ['sg'], includeAuthorizedOperations: false };
    for (;;) {
      const found = await this.client.requestAny('FindCoordinator', 4, keys);
      const described = await this.client.requestAny('DescribeGroups', 5, probe);
      const [coordinator] = found['coordinators'] as { errorCode: number }[];
      const [group] = described['groups'] as { errorCode: number }[];
      if (coordinator?.errorCode === 0 && group?.errorCode === 0) return;
    }
  }

  private async refusals(): Promise<void> {
    const [first, second] = countTopology().subtopologies;
    const withTopics = (sourceTopics: string[]): Message => {
      return { topology: { epoch: 0, subtopologies: [{ ...first!, sourceTopics }, second!] } };
    };
    const tasks = [{ subtopologyId: '0', partitions: [0] }];
    for (const changes of [
      { groupId: '' },
      { memberId: ' ' },
      { rackId: '' },
      { instanceId: ' ' },
      { warmupTasks: tasks },
      { activeTasks: tasks },
      { standbyTasks: null },
      { rebalanceTimeoutMs: -1 },
      { topology: null },
      withTopics(['__consumer_offsets']),
      withTopics(['a b']),
      { memberEpoch: -3 },
      { memberEpoch: -2 },
      { memberEpoch: -1 },
      { memberEpoch: -1, topology: null },
      { memberEpoch: 3 },
      { memberEpoch: 3, topology: null },
      { memberEpoch: 3, topology: null, activeTasks: null },
    ]) {
      await this.beat(changes);
    }
    await this.describe('sg');
  }

  private async topicsAndTasks(): Promise<void> {
    await this.beat({});
    await this.describe('sg');
    // The coordinator learns of the new topics shortly after they are created.
    while (((await this.beat(steady(2)))['status'] as unknown[]).length > 0) this.lines.pop();
    await this.beat(steady(3));
    await this.describe('sg');
    await this.say('ListGroups', 5, { statesFilter: ['Stable'], typesFilter: ['streams'] });
    await this.say('DescribeGroups', 6, { groups: ['sg'], includeAuthorizedOperations: false });
    await this.say('DeleteGroups', 2, { groupsNames: ['sg'] });
  }

  private async twoMembers(): Promise<void> {
    await this.beat({ memberId: 'm2', processId: 'p2' });
    await this.beat({ ...steady(3) });
    const half = [
      { subtopologyId: '0', partitions: [0, 2] },
      { subtopologyId: '1', partitions: [0, 2] },
    ];
    await this.beat({ ...steady(4), memberId: 'm2' });
    await this.beat({ ...steady(3), ...owned(half) });
    await this.beat({ ...steady(4), memberId: 'm2' });
    await this.describe('sg');
    await this.beat({ ...steady(3), ...owned(half) });
    await this.beat({ ...steady(2), ...owned(half) });
    await this.beat({ ...steady(9), ...owned(half) });
    await this.beat({ ...steady(4), ...owned([{ subtopologyId: '7', partitions: [0] }]) });
    await this.beat({ ...steady(4), ...owned([{ subtopologyId: '0', partitions: [4] }]) });
    await this.beat({ memberId: 'm3', topology: { ...countTopology(), epoch: 1 } });
    await this.beat({ ...steady(4), memberId: 'm9' });
  }

  private async offsets(): Promise<void> {
    for (const [memberId, epoch] of [
      ['m1', 4],
      ['m1', 3],
      ['m1', 9],
      ['m9', 4],
      ['', -1],
    ] as const) {
      for (const version of [8, 9]) await this.commit(version, memberId, epoch);
      const topics = [{ name: 'sg-in', topicId: NO_ID, partitionIndexes: [0] }];
      const groups = [{ groupId: 'sg', memberId, memberEpoch: epoch, topics }];
      await this.say('OffsetFetch', 9, { groupId: '', topics: null, groups, requireStable: false });
    }
    const topics = [{ name: 'sg-in', partitions: [{ partitionIndex: 0 }] }];
    await this.say('OffsetDelete', 0, { groupId: 'sg', topics });
  }

  private async standbyTasks(): Promise<void> {
    const own = { groupId: 'sb', userEndpoint: { host: 'a.example', port: 80 } };
    await this.beat(own);
    await this.beat({ ...own, memberId: 'm2', processId: 'p2' });
    await this.beat({ ...steady(2), groupId: 'sb' });
    await this.describe('sb');
    await this.beat({ ...steady(2), groupId: 'sb', shutdownApplication: true });
    await this.beat({ ...steady(-1), groupId: 'sb' });
    await this.beat({ ...steady(-1), groupId: 'sb', memberId: 'm2' });
    await this.describe('sb');
  }

  private async missingTopics(): Promise<void> {
    const [first, second] = countTopology().subtopologies;
    const subtopologies = [{ ...first!, sourceTopics: ['sg-none'] }, second!];
    await this.beat({ groupId: 'sm', topology: { epoch: 0, subtopologies } });
    await this.describe('sm');
    await this.beat({ ...steady(2), groupId: 'sm' });
    await this.beat({ ...steady(-1), groupId: 'sm' });
  }

  private async otherProtocols(): Promise<void> {
    const join = {
      groupId: 'sg',
      sessionTimeoutMs: 45_000,
      rebalanceTimeoutMs: 30_000,
      memberId: '',
      groupInstanceId: null,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription(['sg-in']) }],
      reason: null,
    };
    await this.say('JoinGroup', 9, join);
    // An empty group accepts either protocol.
    const joined = await this.say('JoinGroup', 3, { ...join, groupId: 'sm' });
    await this.beat({ groupId: 'sm' });
    await this.describe('sm');
    const members = [{ memberId: joined['memberId'], groupInstanceId: null, reason: null }];
    await this.say('LeaveGroup', 5, { groupId: 'sm', memberId: '', members });
    await this.beat({ groupId: 'sm' });
  }

  private async staticMembers(): Promise<void> {
    const of = (memberId: string, instanceId: string): Message => {
      return {
        groupId: 'ss',
        memberId,
        instanceId,
        processId: instanceId,
        topology: mapTopology(),
      };
    };
    const next = (memberId: string, instanceId: string | null, epoch: number): Message => {
      return { ...steady(epoch), groupId: 'ss', memberId, instanceId };
    };
    for (const changes of [
      { ...of('m1', 'i1'), userEndpoint: { host: 'a.example', port: 1 } },
      of('m1', 'i1'),
      of('m2', 'i1'),
      next('m2', 'i1', 2),
      next('m2', 'i1', -2),
      next('m1', 'i9', 2),
      next('m1', 'i9', -1),
      next('m1', 'i1', 7),
      next('m1', null, 2),
      next('m1', 'i1', -2),
      next('m1', 'i1', 2),
    ])
      await this.beat(changes, 1);
    await this.describe('ss', 1);
    for (const changes of [
      // A restart on another port, and one without an endpoint, keep the group epoch.
      { ...of('m2', 'i1'), userEndpoint: { host: 'a.example', port: 2 } },
      next('m2', 'i1', -2),
      of('m6', 'i1'),
      // The member leaves while it is revoking tasks, which frees them.
      of('m3', 'i2'),
      next('m6', 'i1', 2),
      next('m6', 'i1', -2),
      next('m3', 'i2', 3),
      of('m4', 'i1'),
      next('m4', 'i1', -2),
      { ...of('m5', 'i1'), processId: 'another' },
      next('m3', 'i2', -1),
    ])
      await this.beat(changes, 1);
    await this.describe('ss', 1);
  }

  /** Two members each apply what they are told, while tasks change between active and standby. */
  private async roleChanges(): Promise<void> {
    const reportById: Map<string, Message> = new Map();
    const step = async (memberId: string): Promise<void> => {
      const before = reportById.get(memberId);
      const response = await this.beat(
        { groupId: 'sr', memberId, processId: memberId, ...before },
        1,
      );
      const { memberEpoch, activeTasks, standbyTasks, warmupTasks } = response;
      const tasks = activeTasks === null ? {} : { activeTasks, standbyTasks, warmupTasks };
      reportById.set(memberId, { ...steady(0), ...before, ...tasks, memberEpoch });
    };
    for (const memberId of ['a', 'a', 'b', 'a', 'b', 'a', 'b', 'a', 'b']) await step(memberId);
    await this.beat({ ...steady(-1), groupId: 'sr', memberId: 'a' }, 1);
    await step('b');
    await this.describe('sr', 1);
  }

  /** A new member gets the tasks whose state it reports. */
  private async taskOffsets(): Promise<void> {
    const offsets = (...tasks: number[]): Message[] =>
      tasks.map((partition) => ({ subtopologyId: '0', partition, offset: 10 * partition }));
    const join = { groupId: 'so', topology: mapTopology() };
    await this.beat(join, 1);
    await this.beat({ ...join, memberId: 'm2', processId: 'p2', taskOffsets: offsets(3, 9) }, 1);
    await this.beat({ ...join, memberId: 'm3', processId: 'p3', taskOffsets: offsets(2) }, 1);
    const next = { ...steady(4), groupId: 'so', memberId: 'm3' };
    await this.beat({ ...next, taskEndOffsets: offsets(2, 1) }, 1);
    await this.beat({ ...next, taskOffsets: offsets(1, 1) }, 1);
    await this.describe('so', 1);
  }

  private async groupConfigs(): Promise<void> {
    for (const [name, value] of [
      ['assignor.name', 'range'],
      ['assignor.name', ''],
      ['assignor.name', ' sticky'],
      ['rack.aware.assignment.tags', 'zone, zone'],
      ['rack.aware.assignment.tags', 'zone,,rack'],
      ['rack.aware.assignment.tags', 'zone, rack,cell'],
      ['acceptable.recovery.lag', '9223372036854775807'],
      ['task.offset.interval.ms', '20000'],
    ]) {
      const configs = [{ name: `streams.${name}`, configOperation: 0, value }];
      const resources = [{ resourceType: GROUP_CONFIG, resourceName: 'so', configs }];
      await this.say('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
    }
    // The broker applies the configs shortly after the controller has accepted them.
    const configurationKeys = ['streams.task.offset.interval.ms'];
    const resources = [{ resourceType: GROUP_CONFIG, resourceName: 'so', configurationKeys }];
    for (let text = ''; !text.includes('20000'); )
      text = JSON.stringify(await this.client.requestAny('DescribeConfigs', 4, { resources }));
    const join = {
      groupId: 'so',
      memberId: 'm4',
      topology: mapTopology(),
      clientTags: [{ key: 'rack', value: 'r' }],
    };
    await this.beat(join, 1);
    await this.beat(join, 0);
  }

  private async descriptions(): Promise<void> {
    const none = { sourceTopics: [], sinkTopic: null, stores: [], successors: [] };
    const source = {
      ...none,
      name: 'in',
      nodeType: 1,
      sourceTopics: ['sg-in'],
      successors: ['map'],
    };
    const processor = { ...none, name: 'map', nodeType: 2, stores: ['s'], successors: ['out'] };
    const sink = { ...none, name: 'out', nodeType: 3, sinkTopic: 'sg-out' };
    const describing = (nodes: Message[], globalStores: Message[]): Message => {
      return {
        topologyDescription: { subtopologies: [{ subtopologyId: '0', nodes }], globalStores },
      };
    };
    const valid = describing([source, processor, sink], [{ source, processor }]);
    for (const changes of [
      { groupId: '' },
      { memberId: '' },
      { groupId: 'none' },
      { memberId: 'm9' },
      { topologyEpoch: 1 },
      describing([{ ...sink, nodeType: 4 }], []),
      describing([], [{ source, processor: sink }]),
      {},
    ]) {
      const request = { groupId: 'so', memberId: 'm1', topologyEpoch: 0, ...valid, ...changes };
      await this.say('StreamsGroupTopologyDescriptionUpdate', 0, request);
    }
    await this.describe('so', 1);
  }

  /** Sends a heartbeat. Its interval is not recorded, because Odradek shortens it while a change is pending. */
  private async beat(changes: Message, version: number = 0): Promise<Message> {
    const response = await this.say('StreamsGroupHeartbeat', version, { ...full(), ...changes });
    const last = this.lines.length - 1;
    const interval = `"heartbeatIntervalMs":${response['heartbeatIntervalMs']},`;
    this.lines[last] = this.lines[last]!.replace(interval, '');
    return response;
  }

  private async describe(groupId: string, version: number = 0): Promise<void> {
    const request = { groupIds: [groupId], includeTopologyDescription: version > 0 };
    await this.say('StreamsGroupDescribe', version, request);
  }

  private async commit(version: number, memberId: string, epoch: number): Promise<void> {
    const partition = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1 };
    await this.say('OffsetCommit', version, {
      groupId: 'sg',
      generationIdOrMemberEpoch: epoch,
      memberId,
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: [
        { name: 'sg-in', topicId: NO_ID, partitions: [{ ...partition, committedMetadata: '' }] },
      ],
    });
  }
}

/** Builds a topology that counts by another key, with a repartition topic and a changelog topic. */
function countTopology(): StreamsGroupHeartbeatRequestTopology {
  const none = {
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  const [between = '', counts = ''] = INTERNAL_TOPICS;
  const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }];
  const topic = { partitions: 0, replicationFactor: 1 };
  return {
    epoch: 0,
    subtopologies: [
      { ...none, subtopologyId: '0', sourceTopics: ['sg-in'], repartitionSinkTopics: [between] },
      {
        ...none,
        subtopologyId: '1',
        repartitionSourceTopics: [{ ...topic, name: between, topicConfigs: [] }],
        stateChangelogTopics: [{ ...topic, name: counts, topicConfigs }],
      },
    ],
  };
}

/** Builds a topology without state or internal topics. */
function mapTopology(): StreamsGroupHeartbeatRequestTopology {
  const [first] = countTopology().subtopologies;
  return { epoch: 0, subtopologies: [{ ...first!, repartitionSinkTopics: [] }] };
}

function full(): Message {
  return {
    groupId: 'sg',
    memberId: 'm1',
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    rebalanceTimeoutMs: 30_000,
    topology: countTopology(),
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: 'p1',
  };
}

/** Builds a heartbeat without changes. */
function steady(memberEpoch: number): Message {
  return {
    memberEpoch,
    endpointInformationEpoch: 0,
    rebalanceTimeoutMs: -1,
    topology: null,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
    processId: null,
  };
}

function owned(activeTasks: readonly Message[]): Message {
  return { activeTasks, standbyTasks: [], warmupTasks: [] };
}
