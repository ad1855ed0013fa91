/**
 * Waits for the work that a broker does after its response, so that the next request of a sequence does not race with it.
 * Both kinds of broker get the same probes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { GROUP_METADATA_TOPIC_NAME } from '../../../../src/base/internal-topics.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../../../src/protocol/generated/metadata.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { isRead, type RequestStep, valuesAt } from '../step.ts';
import { type Deployment, POLL_MS, PROBE } from './deployment.ts';
import type { Names } from './names.ts';

const CHANGES_METADATA =
  /^(CreateTopics|CreatePartitions|DeleteTopics|\w*AlterConfigs|(Create|Delete)Acls|AlterClientQuotas|AlterUserScramCredentials|AlterPartitionReassignments|ElectLeaders)$/;
const MOVES_CONSUMERS = /^(ConsumerGroupHeartbeat|JoinGroup|LeaveGroup)$/;
/** These requests change no partition of the sequence's topics. */
const CHANGES_ONLY_GROUPS =
  /Group|Heartbeat|Offset(Commit|Delete)$|^Share|ToTxn$|Acls$|Quotas$|Credentials$/;
/** The topics that a streams group can create. */
const INTERNAL_TOPICS = ['~log', '~rep'];
const MISSING_INTERNAL_TOPICS = 3;
const CLOSING_EPOCH = -1;
/** ListOffsets returns the log end offset to this replica id, instead of the high watermark. */
const DEBUGGING_REPLICA_ID = -2;
/** The longest wait for work that a broker may also have left undone, and the pause for work that nothing shows. */
const OPTIONAL_WORK_MS = 1000;
const INVISIBLE_WORK_MS = 100;

export class Settler {
  private readonly deployment: Deployment;
  private readonly names: Names;
  /** The names that the sequence has asked the broker to create. */
  private readonly requestedTopics = new Set<string>();
  /** The resolved patterns of each group that has had a pattern. */
  private readonly patternsByGroup = new Map<string, readonly string[]>();
  private readonly shareGroupIds = new Set<string>();

  constructor(deployment: Deployment, names: Names) {
    this.deployment = deployment;
    this.names = names;
  }

  /** `request` and `response` are as they were on the wire. */
  async settle(step: RequestStep, request: Message, response: Message): Promise<void> {
    if (isRead(step) || step.api === 'Fetch') return;
    const { api } = step;
    if (api === 'ShareFetch' && response['errorCode'] === ErrorCode.NONE)
      this.shareGroupIds.add(String(request['groupId']));
    const creates = this.noteCreations(step, request, response);
    if (api === 'AlterPartitionReassignments') await this.reassignmentsEnded();
    if (creates || (CHANGES_METADATA.test(api) && /rrorCode":0/.test(JSON.stringify(response))))
      await this.deployment.metadataArrived();
    if (creates)
      for (const { name, topicId } of await this.topics()) this.names.noteTopic(name!, topicId);
    if (api === 'EndTxn' || api === 'InitProducerId')
      await this.markersWritten(request['transactionalId']);
    const isMember =
      response['errorCode'] === ErrorCode.NONE && Number(response['memberEpoch']) > 0;
    if (isMember && api === 'ShareGroupHeartbeat')
      await this.sharePartitionsInitialized(String(request['groupId']));
    if (MOVES_CONSUMERS.test(api)) await this.patternsResolved(request, response);
    if (api === 'JoinGroup' && response['errorCode'] === ErrorCode.UNKNOWN_MEMBER_ID)
      await this.coordinatorHasWritten();
    if (request['shareSessionEpoch'] === CLOSING_EPOCH && response['errorCode'] === ErrorCode.NONE)
      await this.shareSessionReleased(String(request['groupId']));
    if (this.deployment.setup.nodeCount > 1) await this.replicated(!CHANGES_ONLY_GROUPS.test(api));
  }

  /** The closed connections have ended their share sessions, whose last writes must not race with the shutdown. */
  async settleBeforeRestart(): Promise<void> {
    for (const groupId of this.shareGroupIds) await this.shareSessionReleased(groupId);
    // After a restart, the next request of a member has its group's patterns resolved again.
    for (const groupId of this.patternsByGroup.keys()) this.patternsByGroup.set(groupId, []);
  }

  /** Returns the sequence's existing topics. */
  async topics(...others: string[]): Promise<MetadataResponseTopic[]> {
    const topics = [...this.requestedTopics, ...others].map((name) => ({ name }));
    const response = await this.deployment.probes.request(1, 'Metadata', 12, {
      topics,
      allowAutoTopicCreation: false,
    });
    return response.topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
  }

  /** Returns whether the request may have created a topic. */
  private noteCreations({ api, v }: RequestStep, request: Message, response: Message): boolean {
    const topicsWith = (...codes: number[]): string[] =>
      (valuesAt(response, 'topics') as Message[])
        .filter(({ errorCode }) => codes.includes(Number(errorCode)))
        .map(({ name }) => String(name));
    let names: string[] = [];
    if (api === 'CreateTopics') names = topicsWith(ErrorCode.NONE);
    if (api === 'Metadata' && (v < 4 || request['allowAutoTopicCreation'] !== false))
      names = topicsWith(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.LEADER_NOT_AVAILABLE);
    if (valuesAt(response, 'status.statusCode').includes(MISSING_INTERNAL_TOPICS))
      names = INTERNAL_TOPICS.map((name) => this.names.expand(name));
    for (const name of names) this.requestedTopics.add(name);
    return names.length > 0;
  }

  private async reassignmentsEnded(): Promise<void> {
    await this.deployment.until(
      'the end of the reassignments',
      async () => {
        const { topics } = await this.deployment.probes.request(
          1,
          'ListPartitionReassignments',
          0,
          { topics: null },
        );
        return !topics.some(({ name }) => this.requestedTopics.has(name));
      },
      25,
    );
  }

  /** A marker can be refused for ever, after a batch with a forged epoch. */
  private async markersWritten(transactionalId: unknown): Promise<void> {
    if (typeof transactionalId !== 'string') return;
    const nodeId = this.deployment.coordinatorOf('transaction');
    await within(5 * OPTIONAL_WORK_MS, async () => {
      const request = { transactionalIds: [transactionalId] };
      const { transactionStates } = await this.deployment.probes.request(
        nodeId,
        'DescribeTransactions',
        0,
        request,
      );
      return !transactionStates[0]?.transactionState.startsWith('Prepare');
    });
  }

  /** A share group lists the offsets of a partition once it has initialized that partition's state. */
  private async sharePartitionsInitialized(groupId: string): Promise<void> {
    const { probes } = this.deployment;
    const nodeId = this.deployment.coordinatorOf('group');
    const { groups } = await probes.request(nodeId, 'ShareGroupDescribe', 1, {
      groupIds: [groupId],
    });
    const subscribed = valuesAt({ groups }, 'groups.members.subscribedTopicNames');
    const topics = (await this.topics()).filter(({ name }) => subscribed.includes(name));
    await within(OPTIONAL_WORK_MS, async () => {
      const listed = await probes.request(nodeId, 'DescribeShareGroupOffsets', 0, {
        groups: [{ groupId, topics: null }],
      });
      const countOf = (id: string) =>
        listed.groups[0]?.topics.find(({ topicId }) => topicId === id)?.partitions.length;
      return topics.every(({ topicId, partitions }) => countOf(topicId) === partitions.length);
    });
  }

  /** Kafka releases a closed session's records after its response. Listing the offsets takes the same way as that write. */
  private async shareSessionReleased(groupId: string): Promise<void> {
    const nodeId = this.deployment.coordinatorOf('group');
    const request = { groups: [{ groupId, topics: null }] };
    await this.deployment.probes.request(nodeId, 'DescribeShareGroupOffsets', 0, request);
    await sleep(INVISIBLE_WORK_MS);
    await this.deployment.probes.request(nodeId, 'DescribeShareGroupOffsets', 0, request);
  }

  /**
   * A member's request has the group's patterns resolved, unless one of them had been resolved before it. The group's epoch
   * then rises, if a pattern matches a topic.
   */
  private async patternsResolved(request: Message, response: Message): Promise<void> {
    const groupId = String(request['groupId']);
    const resolved = this.patternsByGroup.get(groupId);
    if (response['errorCode'] !== ErrorCode.NONE) return;
    if (resolved === undefined && !request['subscribedTopicRegex']) return;
    const { probes } = this.deployment;
    const nodeId = this.deployment.coordinatorOf('group');
    const describe = async () =>
      (await probes.request(nodeId, 'ConsumerGroupDescribe', 0, { groupIds: [groupId] }))
        .groups[0]!;
    const inUse = (await describe()).members.flatMap((it) => it.subscribedTopicRegex || []);
    const isLeave = Number(response['memberEpoch'] ?? response['generationId'] ?? -1) < 0;
    const resolves = !isLeave && !resolved?.length && inUse.length > 0;
    this.patternsByGroup.set(
      groupId,
      inUse.filter((it) => resolves || resolved?.includes(it)),
    );
    const hasRisen = async (): Promise<boolean> => {
      const { groupEpoch, assignmentEpoch } = await describe();
      return groupEpoch > assignmentEpoch;
    };
    if (resolves) await within(OPTIONAL_WORK_MS, hasRisen, 25);
  }

  /** Kafka removes an empty group for a stale JoinGroup without a record, so reads see that only after another write. */
  private async coordinatorHasWritten(): Promise<void> {
    const partitions = [{ partitionIndex: 0, committedOffset: 0 }];
    const request = { groupId: PROBE, topics: [{ name: GROUP_METADATA_TOPIC_NAME, partitions }] };
    const nodeId = this.deployment.coordinatorOf('group');
    await this.deployment.probes.request(nodeId, 'OffsetCommit', 8, request);
  }

  /** Waits until every replica has its leader's high watermark and start offset. */
  private async replicated(includesOwnTopics: boolean): Promise<void> {
    const all = await this.topics(GROUP_METADATA_TOPIC_NAME);
    const topics = all.filter(
      ({ name }) => includesOwnTopics || name === GROUP_METADATA_TOPIC_NAME,
    );
    const { nodeIds } = this.deployment;
    const involved = includesOwnTopics ? nodeIds : [this.deployment.coordinatorOf('group')];
    const ends = await Promise.all(involved.map((id) => this.endOffsetsLedBy(id, topics)));
    await this.deployment.until(
      'the followers',
      async () => {
        const views = await Promise.all(involved.map((id) => this.replicasOn(id, ends.flat())));
        const replicas = views.flat();
        const startsOf = (key: string) =>
          new Set(replicas.filter((it) => it.key === key).map((it) => it.startOffset));
        return replicas.every(({ key, isCaughtUp }) => isCaughtUp && startsOf(key).size === 1);
      },
      25,
    );
  }

  private async endOffsetsLedBy(
    nodeId: number,
    topics: readonly MetadataResponseTopic[],
  ): Promise<LogEnd[]> {
    const led = topics.map(({ name, partitions }) => ({
      name: name!,
      partitions: partitions
        .filter(({ leaderId }) => leaderId === nodeId)
        .map((it) => ({ ...it, timestamp: -1 })),
    }));
    const request = { replicaId: DEBUGGING_REPLICA_ID, topics: led };
    const response = await this.deployment.probes.request(nodeId, 'ListOffsets', 7, request);
    return response.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, offset }) => {
        const own = led
          .find((it) => it.name === name)!
          .partitions.find((it) => it.partitionIndex === partitionIndex)!;
        // The coordinator waits only for the leader's high watermark.
        const replicas = name === GROUP_METADATA_TOPIC_NAME ? [nodeId] : own.replicaNodes;
        return { topic: name, partition: partitionIndex, offset, replicas };
      }),
    );
  }

  private async replicasOn(nodeId: number, ends: readonly LogEnd[]) {
    const held = ends.filter(({ replicas }) => replicas.includes(nodeId));
    const topics = held.map(({ topic, partition, offset }) => ({
      topic,
      partitions: [{ partition, fetchOffset: offset }],
    }));
    const { responses } = await this.deployment.probes.request(nodeId, 'Fetch', 12, { topics });
    return responses.flatMap(({ topic, partitions }) =>
      partitions.map(({ partitionIndex, errorCode, highWatermark, logStartOffset }) => {
        const { offset } = held.find(
          (it) => it.topic === topic && it.partition === partitionIndex,
        )!;
        const isCaughtUp = errorCode === ErrorCode.NONE && highWatermark >= offset;
        return { key: `${topic}:${partitionIndex}`, isCaughtUp, startOffset: logStartOffset };
      }),
    );
  }
}

type LogEnd = { topic: string; partition: number; offset: number; replicas: readonly number[] };

/** Waits until the condition holds, or the time has passed. */
async function within(
  timeMs: number,
  condition: () => Promise<boolean>,
  intervalMs = POLL_MS,
): Promise<void> {
  const deadlineMs = performance.now() + timeMs;
  while (!(await condition()) && performance.now() < deadlineMs) await sleep(intervalMs);
}
