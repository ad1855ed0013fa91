/**
 * A scripted exchange about streams groups (KIP-1071) that runs against this broker and against Apache Kafka. It covers
 * invalid requests, internal topics, each step of a task move, standby tasks, endpoints, offsets, and protocol changes.
 */
import type { StreamsGroupHeartbeatRequestTopology } from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import { createTopicsRequest } from '../../../simulator/topics.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';
import { subscription } from '../../core/group/subscription-bytes.ts';
import { GroupConversationBase } from './group-conversation-base.ts';

const GROUP_CONFIG = 32;
const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';
const GROUPS = ['sg', 'sb', 'sm'];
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
        'streams.num.standby.replicas': resourceName === 'sb' ? '1' : '0',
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
    const offsets = [{ subtopologyId: '0', partition: 0, offset: 1 }];
    for (const changes of [
      { groupId: '' },
      { memberId: ' ' },
      { rackId: '' },
      { instanceId: 'i' },
      { taskOffsets: offsets },
      { taskEndOffsets: offsets },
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

  /** Sends a heartbeat. Its interval is not recorded, because Odradek shortens it while a change is pending. */
  private async beat(changes: Message): Promise<Message> {
    const response = await this.say('StreamsGroupHeartbeat', 0, { ...full(), ...changes });
    const last = this.lines.length - 1;
    const interval = `"heartbeatIntervalMs":${response['heartbeatIntervalMs']},`;
    this.lines[last] = this.lines[last]!.replace(interval, '');
    return response;
  }

  private async describe(groupId: string): Promise<void> {
    const request = { groupIds: [groupId], includeAuthorizedOperations: false };
    await this.say('StreamsGroupDescribe', 0, request);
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
