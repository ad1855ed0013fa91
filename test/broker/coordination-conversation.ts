/**
 * A scripted exchange about cluster coordination that runs against this broker and against Apache Kafka. It covers
 * which brokers may host replicas, which offset commits are accepted, who may join a group, and deleted topics.
 */
import { errorName } from '../../src/protocol/error-codes.ts';
import type { ApiName } from '../simulator/messages.ts';
import { createTopicsRequest } from '../simulator/topics.ts';
import { type Message, TcpClient } from '../support/tcp-client.ts';
import { untilSucceeds } from '../support/until.js';
import { subscription } from './core/group/subscription-bytes.ts';

/** How long to wait for a condition before failing. */
const PATIENCE_MS = 60_000;
const BROKER = 4;
const GROUP_CONFIG = 32;
const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';
const UUID = /^[A-Za-z0-9_-]{22}$/;
const VOTERS = /\[ReplicaKey.*\]$/;
/** Kafka returns these lists in hash order. */
const UNORDERED = new Set(['topics', 'partitions', 'topicPartitions', 'members']);
/** The fields that vary between runs or brokers. */
const LEFT_OUT = new Set([
  'throttleTimeMs',
  'transactionStartTimeMs',
  'producerId',
  'totalBytes',
  'usableBytes',
  'leaderEpoch',
  'configs',
]);

export class CoordinationConversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;
  /** Stable names for topic ids. */
  private readonly aliases = new Map<string, string>();

  private constructor(client: TcpClient) {
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const client = await TcpClient.open(port);
    const conversation = new CoordinationConversation(client);
    await conversation.prepare();
    await conversation.withoutLogin();
    await conversation.cursors();
    await conversation.deletedTopics();
    await conversation.olderEpochs();
    await conversation.regexes();
    await conversation.classicMembers();
    await conversation.staticMember(false);
    await conversation.staticMember(true);
    await conversation.voters();
    await conversation.cordoned();
    await client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    await this.create(['co-a', 'co-b'], 3);
    // Without this Kafka computes an assignment once a second at most.
    const configs = [{ name: 'consumer.assignment.interval.ms', configOperation: 0, value: '0' }];
    const resources = ['co-old', 'co-static', 'co-behind', 'co-joined'].map((resourceName) => ({
      resourceType: GROUP_CONFIG,
      resourceName,
      configs,
    }));
    await this.client.requestAny('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
    for (const keyType of [0, 1]) {
      await this.requestUntil(
        'FindCoordinator',
        4,
        { key: '', keyType, coordinatorKeys: ['x'] },
        (found) => {
          const [coordinator] = found['coordinators'] as Message[];
          return coordinator?.['errorCode'] === 0;
        },
      );
    }
  }

  /** Sends SASL requests to a listener without SASL. */
  private async withoutLogin(): Promise<void> {
    for (const v of [0, 1]) {
      await this.say('SaslHandshake', v, { mechanism: 'PLAIN' });
    }
    for (const v of [0, 1, 2]) {
      await this.say('SaslAuthenticate', v, { authBytes: Buffer.from('\0a\0b') });
    }
  }

  private async cursors(): Promise<void> {
    for (const [topics, topicName, partitionIndex] of [
      [['co-a', 'co-b'], 'co-a', 2],
      [['co-a', 'co-b'], 'co-a', 3],
      [['co-a', 'co-b'], 'co-a', 70],
      [['co-a', 'co-b'], 'co-b', 3],
      [['co-a', 'co-b'], 'co-a', -1],
      [['co-a', 'co-b'], 'co-aa', 0],
      [['co-a', 'nope'], 'nope', 5],
      [[], 'co-b', 3],
      [[], 'co-aa', 5],
      [[], 'zz', 0],
    ] as const) {
      await this.say('DescribeTopicPartitions', 0, {
        topics: topics.map((name) => ({ name })),
        responsePartitionLimit: 3,
        cursor: { topicName, partitionIndex },
      });
    }
  }

  private async deletedTopics(): Promise<void> {
    await this.create(['co-gone', 'co-left'], 2);
    const init = {
      transactionalId: 'co-txn',
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1,
      enable2Pc: false,
      keepPreparedTxn: false,
    };
    const { producerId, producerEpoch } = await this.untilCalm('InitProducerId', 4, init);
    const topics = ['co-gone', 'co-left'].map((name) => ({ name, partitions: [0, 1] }));
    const producer = { producerId, producerEpoch };
    const added = { v3AndBelowTransactionalId: 'co-txn', v3AndBelowProducerId: producerId };
    await this.untilCalm('AddPartitionsToTxn', 3, {
      ...added,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics,
      transactions: [],
    });
    await this.delete('co-gone');
    await this.say('DescribeTransactions', 0, { transactionalIds: ['co-txn', 'nobody', ''] });
    await this.untilCalm('EndTxn', 3, { transactionalId: 'co-txn', ...producer, committed: true });
    await this.requestUntil(
      'DescribeTransactions',
      0,
      { transactionalIds: ['co-txn'] },
      (described) => {
        const [state] = described['transactionStates'] as Message[];
        return state?.['transactionState'] === 'CompleteCommit';
      },
    );
    await this.say('DescribeTransactions', 0, { transactionalIds: ['co-txn'] });
  }

  /** KIP-1251: a member may commit with an older epoch for partitions that it was assigned in or before that epoch. */
  private async olderEpochs(): Promise<void> {
    const member = { groupId: 'co-old', memberId: 'm1' };
    await this.beat({ ...member, subscribedTopicNames: ['co-a'] });
    // A new subscription bumps the epoch.
    await this.beat({ ...member, memberEpoch: 2, subscribedTopicNames: ['co-a', 'co-b'] });
    await this.beat({ ...steady(3), ...member });
    for (const version of [9, 10]) {
      for (const memberEpoch of [1, 2, 3, 4]) {
        for (const others of [[], ['nope'], ['co-b']]) {
          await this.commit(version, memberEpoch, ['co-a', ...others], 0);
        }
        await this.commit(version, memberEpoch, ['co-a'], 77);
      }
    }
    const long = 'x'.repeat(5000);
    await this.commit(9, 2, ['co-a', 'co-b'], 0, long);
    const groups = [{ groupId: 'co-old', memberId: null, memberEpoch: -1, topics: null }];
    await this.say('OffsetFetch', 9, { groupId: '', topics: null, groups, requireStable: false });
  }

  private async regexes(): Promise<void> {
    const bad = { subscribedTopicNames: null, subscribedTopicRegex: '(' };
    await this.beat({ ...bad, groupId: 'co-none', memberEpoch: 5 });
    await this.beat({ ...bad, groupId: 'co-none' });
    await this.beat({ ...bad, groupId: 'co-old', memberId: 'm9', memberEpoch: 5 });
    await this.beat({ ...bad, groupId: 'co-old', memberId: 'm1', memberEpoch: 9 });
    await this.beat({ ...bad, groupId: 'co-old', memberId: 'm1', memberEpoch: 3 });
    await this.beat({ ...steady(3), groupId: 'co-old', memberId: 'm1' });
  }

  private async classicMembers(): Promise<void> {
    const join = classicJoin('co-old', 'co-a');
    const broken = { ...join, protocols: [{ name: 'range', metadata: Buffer.from([0]) }] };
    await this.say('JoinGroup', 9, broken);
    await this.say('JoinGroup', 9, { ...broken, protocols: [] });
    await this.say('JoinGroup', 9, { ...broken, protocolType: 'connect' });
  }

  /** A static member rejoins with the classic protocol, and no member of the consumer protocol remains. */
  private async staticMember(isBehind: boolean): Promise<void> {
    const groupId = isBehind ? 'co-behind' : 'co-static';
    const own = { groupId, memberId: 's1', instanceId: 'one' };
    await this.beat(own);
    await this.beat({ ...steady(-2), ...own });
    const topic = isBehind ? 'co-b' : 'co-a';
    const join = { ...classicJoin(groupId, topic), groupInstanceId: 'one' };
    const joined = await this.say('JoinGroup', 9, join);
    const generationId = joined['generationId'] as number;
    const memberId = joined['memberId'] as string;
    const groups = { groups: [groupId], includeAuthorizedOperations: false };
    await this.say('DescribeGroups', 6, groups);
    const beat = { groupId, generationId, memberId, groupInstanceId: 'one' };
    await this.say('Heartbeat', 4, beat);
    const sync = { ...beat, protocolType: 'consumer', protocolName: 'range', assignments: [] };
    await this.say('SyncGroup', 5, sync);
  }

  private async voters(): Promise<void> {
    for (const [voterId, voterDirectoryId] of [
      [1, NO_ID],
      [-1, 'AAAAAAAAAAAAAAAAAAAAZQ'],
      [9, 'AAAAAAAAAAAAAAAAAAAAZQ'],
    ] as const) {
      const request = { clusterId: null, voterId, voterDirectoryId };
      await this.say('RemoveRaftVoter', 0, request);
      const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 1 }];
      if (voterId === 9) continue;
      const added = { ...request, timeoutMs: 1000, listeners, ackWhenCommitted: true };
      await this.say('AddRaftVoter', 0, added);
    }
  }

  /** KIP-1066: a cordoned directory keeps its replicas, but gets no new ones. */
  private async cordoned(): Promise<void> {
    await this.cordon('nowhere');
    await this.cordon('*');
    const wanted = { topics: [{ topic: 'co-a', partitions: [0] }] };
    await this.requestUntil('CreateTopics', 7, probe(), ({ topics }) => {
      return (topics as Message[])[0]?.['errorCode'] !== 0;
    });
    await this.say('CreateTopics', 7, createTopicsRequest(['co-late'], 1));
    const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
    const manual = { name: 'co-late', numPartitions: -1, replicationFactor: -1, assignments };
    await this.say('CreateTopics', 7, {
      topics: [{ ...manual, configs: [] }],
      timeoutMs: 5000,
      validateOnly: true,
    });
    const grown = { name: 'co-a', count: 4, assignments: null };
    const growth = { topics: [grown], timeoutMs: 5000, validateOnly: true };
    await this.say('CreatePartitions', 3, growth);
    const placed = { ...grown, assignments: [{ brokerIds: [1] }] };
    await this.say('CreatePartitions', 3, { ...growth, topics: [placed] });
    const moved = { partitionIndex: 0, replicas: [1] };
    const request = { timeoutMs: 5000, topics: [{ name: 'co-a', partitions: [moved] }] };
    await this.say('AlterPartitionReassignments', 1, {
      ...request,
      allowReplicationFactorChange: true,
    });
    await this.describeDirectories(wanted);
    const { results } = await this.client.requestAny('DescribeLogDirs', 5, wanted);
    const [{ logDir }] = results as [{ logDir: string }];
    for (const [path, topic] of [
      [logDir, 'co-a'],
      [logDir, 'nope'],
      ['/nowhere', 'co-a'],
    ]) {
      const topics = [{ name: topic, partitions: [0] }];
      await this.say('AlterReplicaLogDirs', 2, { dirs: [{ path, topics }] });
    }
    await this.cordon('');
    await this.requestUntil('CreateTopics', 7, probe(), ({ topics }) => {
      return (topics as Message[])[0]?.['errorCode'] === 0;
    });
    await this.describeDirectories(wanted);
  }

  private async describeDirectories(request: Message): Promise<void> {
    const { results } = await this.client.requestAny('DescribeLogDirs', 5, request);
    const told = (results as Message[]).map(({ errorCode, isCordoned, topics }) => {
      return { errorCode, isCordoned, topicCount: (topics as Message[]).length };
    });
    this.lines.push(`DescribeLogDirs v5 ${JSON.stringify(told)}`);
  }

  private async cordon(value: string): Promise<void> {
    const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value }];
    const resources = [{ resourceType: BROKER, resourceName: '1', configs }];
    const request = { resources, validateOnly: false };
    const { responses } = await this.client.requestAny('IncrementalAlterConfigs', 1, request);
    const [{ errorCode }] = responses as [Message];
    this.lines.push(`cordoned.log.dirs=${value} ${errorName(errorCode as number)}`);
  }

  private async create(names: readonly string[], partitions: number): Promise<void> {
    const created = await this.client.requestAny(
      'CreateTopics',
      7,
      createTopicsRequest(names, partitions),
    );
    for (const { name, topicId } of created['topics'] as Message[]) {
      this.aliases.set(topicId as string, `ID-OF-${name}`);
    }
    const topics = names.map((name) => ({ name, topicId: NO_ID }));
    const request = {
      topics,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: false,
    };
    await this.requestUntil('Metadata', 12, request, ({ topics: known }) => {
      return (known as Message[]).every(({ errorCode }) => errorCode === 0);
    });
  }

  private async delete(name: string): Promise<void> {
    const topics = [{ name, topicId: NO_ID }];
    await this.client.requestAny('DeleteTopics', 6, { topics, topicNames: [], timeoutMs: 5000 });
    const request = {
      topics,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: false,
    };
    await this.requestUntil('Metadata', 12, request, ({ topics: known }) => {
      return (known as Message[])[0]?.['errorCode'] !== 0;
    });
  }

  private async beat(changes: Message): Promise<Message> {
    return await this.say('ConsumerGroupHeartbeat', 1, { ...full(), ...changes });
  }

  private async commit(
    version: number,
    generationIdOrMemberEpoch: number,
    names: readonly string[],
    partitionIndex: number,
    committedMetadata = '',
  ): Promise<void> {
    const partition = { committedOffset: 5, committedLeaderEpoch: -1, committedMetadata };
    this.lines.push(`epoch ${generationIdOrMemberEpoch}: ${names}-${partitionIndex}`);
    await this.say('OffsetCommit', version, {
      groupId: 'co-old',
      generationIdOrMemberEpoch,
      memberId: 'm1',
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: names.map((name) => ({
        name,
        topicId: this.idOf(name),
        partitions: [{ ...partition, partitionIndex }],
      })),
    });
  }

  private idOf(topic: string): string {
    const found = [...this.aliases].find(([, alias]) => alias === `ID-OF-${topic}`);
    return found === undefined ? 'AAAAAAAAAAAAAAAAAAAAZQ' : found[0];
  }

  /** Retries a request while the coordinator is loading or busy with a transaction. */
  private async untilCalm(api: ApiName, version: number, body: Message): Promise<Message> {
    const busy = /CONCURRENT_TRANSACTIONS|COORDINATOR/;
    return await this.requestUntil(api, version, body, (response) => {
      return !busy.test(JSON.stringify(this.normalize('', response)));
    });
  }

  private requestUntil(
    api: ApiName,
    version: number,
    body: Message,
    isDone: (response: Message) => boolean,
  ): Promise<Message> {
    return untilSucceeds(`the expected ${api} response`, PATIENCE_MS, async () => {
      const response = await this.client.requestAny(api, version, body);
      if (isDone(response)) return response;
      throw new Error(JSON.stringify(this.normalize('', response)));
    });
  }

  private async say(api: ApiName, version: number, body: Message): Promise<Message> {
    const response = await this.client.requestAny(api, version, body);
    this.lines.push(`${api} v${version} ${JSON.stringify(this.normalize('', response))}`);
    return response;
  }

  private normalize(key: string, value: unknown): unknown {
    if (key === 'errorCode') return errorName(value as number);
    // For messages that come from Java or a library, only the error code is compared.
    if (key === 'errorMessage' && /regular expression/.test(String(value))) return 'REGEX';
    if (Buffer.isBuffer(value)) return value.toString('hex');
    if (typeof value === 'string') return this.named(value);
    if (Array.isArray(value)) {
      const items = value.map((item) => this.normalize('', item));
      return UNORDERED.has(key)
        ? items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
        : items;
    }
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value).filter(([name]) => !LEFT_OUT.has(name));
    return Object.fromEntries(entries.map(([name, field]) => [name, this.normalize(name, field)]));
  }

  private named(text: string): string {
    const alias = this.aliases.get(text);
    if (alias !== undefined) return alias;
    if (text !== NO_ID && UUID.test(text)) return 'UUID';
    return text.replace(VOTERS, 'VOTERS');
  }
}

function full(): Message {
  return {
    groupId: 'co-old',
    memberId: 'm1',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['co-a'],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  };
}

/** Builds a heartbeat without changes. */
function steady(memberEpoch: number): Message {
  const nothing = { rebalanceTimeoutMs: -1, subscribedTopicNames: null, topicPartitions: null };
  return { ...full(), ...nothing, memberEpoch };
}

function classicJoin(groupId: string, topic: string): Message {
  return {
    groupId,
    sessionTimeoutMs: 45_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: subscription([topic]) }],
    reason: null,
  };
}

function probe(): Message {
  return { ...createTopicsRequest(['co-probe'], 1), validateOnly: true };
}
