/**
 * A scripted exchange about share groups that runs against this broker and against Apache Kafka. It covers dead-letter
 * queues (KIP-1191), the validation of group configs, and a partition that is added to a subscribed topic.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode, errorName } from '../../../../src/protocol/error-codes.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import {
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  recordsOf,
} from '../../../simulator/topics.ts';
import { createTopicOverTcp } from '../../../support/create-topic.ts';
import { TcpClient } from '../../../support/tcp-client.ts';
import { GroupConversationBase } from './group-conversation-base.ts';

const { GAP, ACCEPT, RELEASE, REJECT } = AcknowledgeType;
const { BROKER, GROUP, TOPIC } = ConfigResourceType;
const NAME = 'errors.deadletterqueue.topic.name';
const COPY = 'errors.deadletterqueue.copy.record.enable';
const ENABLE = 'errors.deadletterqueue.group.enable';
const SOURCE = 'jobs';
const RECORDS = 6;

type Member = { readonly groupId: string; memberEpoch: number; sessionEpoch: number };

export class ShareConversation extends GroupConversationBase {
  private topicId = '';

  static async hold(port: number): Promise<readonly string[]> {
    const conversation = new ShareConversation(await TcpClient.open(port));
    await conversation.prepare();
    await conversation.validation();
    await conversation.deadLetters('plain', 'dlq.plain', false);
    await conversation.deadLetters('copying', 'dlq.copies', true);
    await conversation.autoCreation();
    await conversation.addedPartition();
    await conversation.client.close();
    return conversation.lines;
  }

  private async prepare(): Promise<void> {
    const { client } = this;
    this.topicId = await createTopicOverTcp(client, SOURCE, { numPartitions: 4 });
    for (const name of ['dlq.plain', 'dlq.copies'])
      await createTopicOverTcp(client, name, { numPartitions: 2, configs: { [ENABLE]: 'true' } });
    await this.produce(3);
    await client.request('FindCoordinator', 6, { keyType: 0, coordinatorKeys: ['plain'] });
  }

  private async validation(): Promise<void> {
    for (const value of ['__x', ' __x', 'a b', 'no-prefix', '', 'dlq.absent'])
      await this.alter(GROUP, 'checked', { [NAME]: value });
    await this.alter(GROUP, 'checked', { [COPY]: 'maybe' });
    await this.alter(TOPIC, SOURCE, { [ENABLE]: 'maybe' });
    for (const [name, values] of Object.entries({
      'share.delivery.count.limit': ['1', '11'],
      'share.heartbeat.interval.ms': ['1', '50000'],
      'share.assignment.interval.ms': ['-1', '15001'],
      'streams.num.standby.replicas': ['3'],
      'streams.num.warmup.replicas': ['-1', '21', '20'],
      'streams.acceptable.recovery.lag': ['-1', '5000000000'],
      'streams.task.offset.interval.ms': ['14999', '15000'],
    })) {
      for (const value of values) await this.alter(GROUP, 'checked', { [name]: value });
    }
  }

  /** Ends the deliveries of partition 3 in every possible way, and reads the dead letters. */
  private async deadLetters(groupId: string, topic: string, isCopied: boolean): Promise<void> {
    await this.alter(GROUP, groupId, {
      [NAME]: topic,
      [COPY]: String(isCopied),
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': '2',
    });
    const member = await this.join(groupId);
    await this.acquire(member, 3);
    await this.acknowledge(member, 0, [ACCEPT, REJECT, RELEASE, GAP, REJECT, RELEASE]);
    await this.readLetters(topic, 2);
    await this.acquire(member, 3);
    await this.acknowledge(member, 2, [RELEASE]);
    await this.readLetters(topic, 3);
    // Closing the session releases the last record, which has reached the limit too.
    const closing = { groupId, memberId: 'm', shareSessionEpoch: -1, topics: [] };
    await this.client.request('ShareAcknowledge', 2, closing);
    this.lines.push(...(await this.readLetters(topic, 4)));
    await until(async () => {
      const groups = [{ groupId, topics: [{ topicName: SOURCE, partitions: [3] }] }];
      const response = await this.client.request('DescribeShareGroupOffsets', 1, { groups });
      return response.groups[0]!.topics[0]?.partitions[0]?.lag === 0;
    });
  }

  private async autoCreation(): Promise<void> {
    await this.alter(BROKER, '', {
      'errors.deadletterqueue.auto.create.topics.enable': 'true',
      'errors.deadletterqueue.topic.name.prefix': '',
    });
    await this.deadLetters('creating', 'failed-jobs', true);
    const resources = [
      { resourceType: TOPIC, resourceName: 'failed-jobs', configurationKeys: [ENABLE] },
    ];
    await this.say('DescribeConfigs', 4, { resources });
  }

  /** The group starts at the latest offsets, but not in a partition that is added later. */
  private async addedPartition(): Promise<void> {
    await this.alter(GROUP, 'growing', { 'share.assignment.interval.ms': '0' });
    const member = await this.join('growing');
    const topics = [{ name: SOURCE, count: 5, assignments: null }];
    await this.client.request('CreatePartitions', 3, { topics, timeoutMs: 30_000 });
    await this.produce(4);
    await this.beatUntilAssigned(member, 5);
    await this.acquire(member, 4);
  }

  private async produce(partition: number): Promise<void> {
    const builder = new RecordBatchBuilder({ compressionType: CompressionType.GZIP });
    for (let i = 0; i < RECORDS; i++) {
      const [key, value] = [
        i === 1 ? null : Buffer.from(`k${i}`),
        i === 2 ? null : Buffer.from(`v${i}`),
      ];
      builder.append(Date.now() - 60_000, key, value, [{ key: 'own', value: Buffer.from('h') }]);
    }
    const request = produceRequest(SOURCE, partition, builder.build());
    await until(async () => {
      const { responses } = await this.client.request('Produce', PRODUCE_BY_NAME, request);
      return responses[0]!.partitionResponses[0]!.errorCode === ErrorCode.NONE;
    });
  }

  private async alter(
    resourceType: number,
    resourceName: string,
    values: Record<string, string>,
  ): Promise<void> {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
    const request = { resources: [{ resourceType, resourceName, configs }] };
    const { responses } = await this.client.request('IncrementalAlterConfigs', 1, request);
    const { errorCode, errorMessage } = responses[0]!;
    this.lines.push(`alter ${JSON.stringify(values)} ${errorName(errorCode)} ${errorMessage}`);
  }

  private async join(groupId: string): Promise<Member> {
    const member = { groupId, memberEpoch: 0, sessionEpoch: 0 };
    await this.beatUntilAssigned(member, 4);
    return member;
  }

  private beatUntilAssigned(member: Member, partitionCount: number): Promise<void> {
    return until(async () => {
      const { groupId, memberEpoch } = member;
      const request = { groupId, memberId: 'm', memberEpoch, subscribedTopicNames: [SOURCE] };
      const response = await this.client.request('ShareGroupHeartbeat', 1, request);
      if (response.errorCode === ErrorCode.NONE) member.memberEpoch = response.memberEpoch;
      return response.assignment?.topicPartitions[0]?.partitions.length === partitionCount;
    });
  }

  private acquire(member: Member, partitionIndex: number): Promise<void> {
    const limits = {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 100_000,
      maxRecords: 10,
      batchSize: 10,
    };
    return until(async () => {
      const topics = [{ topicId: this.topicId, partitions: [{ partitionIndex }] }];
      const request = { ...this.nextRequestOf(member), ...limits, topics };
      const { responses } = await this.client.request('ShareFetch', 2, request);
      const ranges = responses[0]?.partitions[0]?.acquiredRecords ?? [];
      if (ranges.length > 0) this.lines.push(`acquired ${JSON.stringify(ranges)}`);
      return ranges.length > 0;
    });
  }

  private async acknowledge(
    member: Member,
    firstOffset: number,
    acknowledgeTypes: number[],
  ): Promise<void> {
    const lastOffset = firstOffset + acknowledgeTypes.length - 1;
    const acknowledgementBatches = [{ firstOffset, lastOffset, acknowledgeTypes }];
    const topics = [
      { topicId: this.topicId, partitions: [{ partitionIndex: 3, acknowledgementBatches }] },
    ];
    const request = { ...this.nextRequestOf(member), topics };
    const { responses } = await this.client.request('ShareAcknowledge', 2, request);
    this.lines.push(`acknowledged ${errorName(responses[0]!.partitions[0]!.errorCode)}`);
  }

  private nextRequestOf(member: Member): {
    groupId: string;
    memberId: string;
    shareSessionEpoch: number;
  } {
    return { groupId: member.groupId, memberId: 'm', shareSessionEpoch: member.sessionEpoch++ };
  }

  /** Waits for this many dead letters, and returns them sorted: Apache Kafka writes them in no particular order. */
  private async readLetters(topic: string, count: number): Promise<string[]> {
    let letters: string[] = [];
    await until(async () => {
      const request = fetchRequest(topic, topic.startsWith('dlq.') ? 1 : 0, 0);
      const { responses } = await this.client.request('Fetch', FETCH_BY_NAME, request);
      letters = recordsOf(responses[0]!.partitions[0]!).map(
        ({ key, value, headers, timestamp }) => {
          const texts = headers.map((it) => `${it.key}=${it.value}`);
          const time = Math.abs(Date.now() - timestamp) < 50_000 ? 'now' : 'another time';
          return `dead letter ${texts.join(' ')} | ${key} | ${value} | ${time}`;
        },
      );
      return letters.length >= count;
    });
    return letters.sort();
  }
}

/** Repeats a request until it has the awaited result. The test's timeout ends the wait. */
async function until(isDone: () => Promise<boolean>): Promise<void> {
  while (!(await isDone())) await sleep(10);
}
