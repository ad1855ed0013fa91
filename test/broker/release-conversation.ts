/** The exchange of release-conformance.test.ts. It runs against this broker and against Apache Kafka. */
import { ErrorCode, errorName, isRetriable } from '../../src/protocol/error-codes.ts';
import { createTopicsRequest } from '../simulator/topics.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { untilSucceeds } from '../support/until.js';

const SOFTWARE = { clientSoftwareName: 'conformance', clientSoftwareVersion: '1' };
const TOPIC = 'release-topic';
const GROUP = 'release-group';
const UNKNOWN_ID = 'AAAAAAAAAAAAAAAAAAAAZA';
const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

/** Throws while a coordinator or a topic is not ready. */
function checkReady(errorCode: number): void {
  if (isRetriable(errorCode) || errorCode === ErrorCode.CONCURRENT_TRANSACTIONS) {
    throw new Error(errorName(errorCode));
  }
}

function whenReady<T>(attempt: () => Promise<T>): Promise<T> {
  return untilSucceeds('a response without a retriable error', 30_000, attempt);
}

export class ReleaseConversation {
  readonly lines: string[] = [];
  private readonly client: TcpClient;

  private constructor(client: TcpClient) {
    this.client = client;
  }

  static async hold(port: number): Promise<readonly string[]> {
    const client = await TcpClient.open(port);
    const conversation = new ReleaseConversation(client);
    await conversation.features();
    await conversation.destinations();
    await conversation.transactionalOffsets();
    await conversation.deleteGroups();
    await conversation.unregisterControllers();
    await client.close();
    return conversation.lines;
  }

  private async features(): Promise<void> {
    for (const v of [3, 4, 5]) {
      const found = await this.client.request('ApiVersions', v, SOFTWARE);
      const ranges = found.supportedFeatures.map(
        (it) => `${it.name}=${it.minVersion}-${it.maxVersion}`,
      );
      const levels = found.finalizedFeatures.map(
        (it) => `${it.name}=${it.minVersionLevel}-${it.maxVersionLevel}`,
      );
      this.lines.push(`v${v} supported ${ranges.sort().join(' ')}`);
      this.lines.push(`v${v} finalized ${levels.sort().join(' ')}`);
    }
  }

  private async destinations(): Promise<void> {
    const own = (await this.client.request('Metadata', 12, { topics: [] })).clusterId;
    for (const [name, clusterId] of Object.entries({ none: null, own, other: 'other' })) {
      for (const nodeId of [-1, 1, 2, -2]) {
        const request = { ...SOFTWARE, clusterId, nodeId };
        const { errorCode, apiKeys } = await this.client.request('ApiVersions', 5, request);
        const outcome = `${errorName(errorCode)}, ${apiKeys.length > 0 ? 'with' : 'no'} APIs`;
        this.lines.push(`ApiVersions for cluster ${name}, node ${nodeId}: ${outcome}`);
      }
    }
  }

  private async transactionalOffsets(): Promise<void> {
    const { client } = this;
    const created = await client.request('CreateTopics', 7, createTopicsRequest([TOPIC], 1));
    const { topicId } = created.topics[0]!;
    const transactionalId = 'release';
    const { producerId, producerEpoch } = await whenReady(async () => {
      await client.request('FindCoordinator', 4, { keyType: 1, coordinatorKeys: ['x'] });
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      const response = await client.request('InitProducerId', 5, request);
      checkReady(response.errorCode);
      return response;
    });
    const member = { groupId: GROUP, memberId: 'm' };
    const { memberEpoch } = await whenReady(async () => {
      await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: [GROUP] });
      const join = {
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: [TOPIC],
        topicPartitions: [],
      };
      const response = await client.request('ConsumerGroupHeartbeat', 1, { ...member, ...join });
      checkReady(response.errorCode);
      return response;
    });
    const producer = { transactionalId, producerId, producerEpoch };
    const current = { ...producer, ...member, generationIdOrMemberEpoch: memberEpoch };
    for (const v of [5, 6]) {
      const commit = (what: string, change: object): Promise<void> =>
        this.commit(what, v, topicId, { ...current, ...change });
      await commit('current epoch', {});
      await commit('later epoch', { generationIdOrMemberEpoch: memberEpoch + 1 });
      await commit('unknown member', { memberId: 'other' });
      await commit('unknown group', { groupId: 'release-nobody' });
      await commit('no member', { memberId: '', generationIdOrMemberEpoch: -1 });
      await commit('empty group id', { groupId: '' });
    }
    await client.request('EndTxn', 5, { ...producer, committed: true });
    const groups = [{ groupId: GROUP, topics: [{ topicId, partitionIndexes: [0] }] }];
    const committedOffset = await whenReady(async () => {
      const response = await client.request('OffsetFetch', 10, { groups, requireStable: true });
      const partition = response.groups[0]!.topics[0]!.partitions[0]!;
      checkReady(partition.errorCode);
      return partition.committedOffset;
    });
    this.lines.push(`committed offset ${committedOffset}`);
  }

  /** Commits the offset `v` for a partition that exists, one that does not, and two topics that do not. */
  private async commit(what: string, v: number, topicId: string, request: object): Promise<void> {
    const partitions = [0, 7].map((partitionIndex) => ({ partitionIndex, committedOffset: v }));
    const topics = [
      { name: TOPIC, topicId, partitions },
      { name: 'release-unknown', topicId: UNKNOWN_ID, partitions },
      { name: 'release-zero', topicId: NO_ID, partitions },
    ];
    const errors = await whenReady(async () => {
      const response = await this.client.request('TxnOffsetCommit', v, { ...request, topics });
      return topics.flatMap((asked) => {
        const found = response.topics.find((it) =>
          v < 6 ? it.name === asked.name : it.topicId === asked.topicId,
        )!;
        const sorted = found.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);
        if (asked.name === TOPIC) checkReady(sorted[0]!.errorCode);
        return sorted.map(({ errorCode }) => errorName(errorCode));
      });
    });
    this.lines.push(`TxnOffsetCommit v${v}, ${what}: ${errors.join(' ')}`);
  }

  private async deleteGroups(): Promise<void> {
    const remove = async (groupId: string): Promise<void> => {
      const { results } = await this.client.request('DeleteGroups', 3, { groupsNames: [groupId] });
      const { errorCode, errorMessage } = results[0]!;
      this.lines.push(`DeleteGroups "${groupId}": ${errorName(errorCode)} ${errorMessage}`);
    };
    for (const groupId of [GROUP, 'release-nobody', '']) await remove(groupId);
    const leave = { groupId: GROUP, memberId: 'm', memberEpoch: -1 };
    await this.client.request('ConsumerGroupHeartbeat', 1, leave);
    await remove(GROUP);
  }

  private async unregisterControllers(): Promise<void> {
    for (const controllerId of [1, 2, -1]) {
      const response = await this.client.request('UnregisterController', 0, { controllerId });
      const { errorCode, errorMessage } = response;
      this.lines.push(
        `UnregisterController ${controllerId}: ${errorName(errorCode)} ${errorMessage}`,
      );
    }
  }
}
