/** `MirrorSourceConnector`: copies the records of this task's partitions, and writes offset syncs for them. */
import { messageOf } from '../../../base/error-message.ts';
import { Client } from '../../../client/client.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import { gapWarning } from '../../../client/consumer/consumer-errors.ts';
import type { LogEnd } from '../../../client/consumer/consumer-options.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { fetchRecordsAt } from '../../../client/consumer/records-at.ts';
import { isMissingTopic } from '../../../client/kafka-error.ts';
import {
  type Position,
  type TopicPartition,
  topicPartitionKey,
} from '../../../client/partition-offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { logRecord } from '../../../client/topic-log.ts';
import { createMissingTopic } from '../../../client/topic-setup.ts';
import { sleep } from '../../../platform/timers.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { RetriableError } from '../../data/errors.ts';
import type { SourceContext, SourceTask } from '../../data/plugin.ts';
import type { Flat, SourceRecord } from '../../data/record.ts';
import { clientOptionsOf, clientPropertiesOf, internalTopic } from './clusters.ts';
import { intervalMsOf, type MirrorConfig, ownershipOf } from './mirror-config.ts';
import { bytesData, encodeOffsetSync } from './mirror-records.ts';
import { OffsetSyncQueue } from './offset-translation.ts';
import { RemoteTopics } from './remote-topics.ts';
import { ReplicationPolicy } from './replication-policy.ts';
import { Schedule } from './schedule.ts';

const FETCH_BYTES_MAX = 4 * 1024 * 1024;
/** How long a task without partitions waits between its checks for due jobs. */
const IDLE_MS = 500;

export function readsCommittedOnly(config: MirrorConfig): boolean {
  return (
    clientPropertiesOf(config, 'source', 'consumer').get('isolation.level')?.toLowerCase() ===
    'read_committed'
  );
}

export class ReplicationTask implements SourceTask {
  private readonly config: MirrorConfig;
  private readonly context: SourceContext;
  private readonly policy: ReplicationPolicy;
  private readonly clients: Record<'consumer' | 'source' | 'target' | 'syncs', Client>;
  private readonly consumer: Consumer;
  private readonly syncProducer: Producer;
  private readonly syncs: OffsetSyncQueue;
  private readonly remoteTopics: RemoteTopics;
  private readonly schedules: Record<'setUp' | 'topics' | 'configs' | 'acls', Schedule>;

  constructor(config: MirrorConfig, context: SourceContext) {
    this.config = config;
    this.context = context;
    this.policy = new ReplicationPolicy(config);
    this.clients = {
      consumer: new Client(clientOptionsOf(config, 'source', 'consumer')),
      source: new Client(clientOptionsOf(config, 'source', 'admin')),
      target: new Client(clientOptionsOf(config, 'target', 'admin')),
      syncs: new Client(clientOptionsOf(config, config['offset-syncs.topic.location'], 'producer')),
    };
    const reset = clientPropertiesOf(config, 'source', 'consumer')
      .get('auto.offset.reset')
      ?.toLowerCase();
    this.consumer = new Consumer(this.clients.consumer, {
      isCommittedOnly: readsCommittedOnly(config),
      maxBytes: FETCH_BYTES_MAX,
      offsetReset: (reset ?? 'earliest') as LogEnd | 'none',
      onOffsetReset: ({ message }) =>
        context.log.warn(`records of the source may be skipped or repeated: ${message}`),
      onGap: (partition) => context.log.warn(gapWarning(partition)),
    });
    this.syncProducer = new Producer(this.clients.syncs);
    this.syncs = new OffsetSyncQueue(config['offset.lag.max']);
    this.remoteTopics = new RemoteTopics(
      config,
      this.policy,
      this.clients.source,
      this.clients.target,
    );
    this.schedules = {
      setUp: new Schedule(Infinity, config['emit.offset-syncs.enabled']),
      topics: new Schedule(intervalMsOf(config, 'refresh.topics'), true),
      configs: new Schedule(intervalMsOf(config, 'sync.topic.configs')),
      acls: new Schedule(context.taskId === 0 ? intervalMsOf(config, 'sync.topic.acls') : Infinity),
    };
  }

  async poll(): Promise<readonly SourceRecord[]> {
    const { config, schedules, consumer } = this;
    await schedules.setUp.runIfDue(async () => {
      const topic = internalTopic(
        this.policy.offsetSyncsTopic,
        config['offset-syncs.topic.replication.factor'],
      );
      await createMissingTopic(this.clients[config['offset-syncs.topic.location']], topic);
    });
    await schedules.topics.runIfDue(() => this.refreshTopics());
    await schedules.configs.runIfDue(async () => {
      // The task that has a topic's first partition is responsible for its configs.
      for (const { topic, partition } of consumer.assignment) {
        if (partition === 0)
          await this.attempt('replicating topic configs', this.remoteTopics.syncConfigs(topic));
      }
    });
    await schedules.acls.runIfDue(() =>
      this.attempt('replicating ACLs', this.remoteTopics.syncAcls()),
    );
    await this.writeSyncs();
    try {
      if (consumer.assignment.length > 0)
        return (await consumer.pollRecords()).map((it) => this.replicaOf(it));
    } catch (error) {
      if (!isMissingTopic(error)) throw error;
      this.context.log.warn(`replication continues with the other topics: ${messageOf(error)}`);
      schedules.topics.makeDue();
    }
    await sleep(IDLE_MS, this.context.signal);
    return [];
  }

  acknowledged({ position }: SourceRecord, downstream: number): void {
    if (!this.config['emit.offset-syncs.enabled']) return;
    const { topic, partition } = position.partition as TopicPartition;
    this.syncs.add({
      topic,
      partition,
      upstream: position.offset!['offset'] as number,
      downstream,
    });
  }

  committed(): Promise<void> {
    this.syncs.addLatest();
    return this.writeSyncs();
  }

  async close(): Promise<void> {
    await Promise.all(Object.values(this.clients).map((client) => client.close()));
    await Promise.all([this.consumer.close(), this.syncProducer.close()]);
  }

  private async refreshTopics(): Promise<void> {
    const isOwn = ownershipOf(this.config);
    const assigned = new Set(this.consumer.assignment.map(topicPartitionKey));
    const next: TopicPartition[] = [];
    for (const { name, errorCode, partitions } of (await this.clients.source.fetchMetadata(null))
      .topics) {
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || !this.policy.isReplicated(name!))
        continue;
      const own = partitions
        .map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex }))
        .filter(({ topic, partition }) => isOwn(topic, partition));
      if (own.length > 0)
        await this.remoteTopics.create(name!, this.policy.remoteName(name!), partitions.length);
      for (const it of own) next.push(it);
    }
    const starts = await this.findStarts(next.filter((it) => !assigned.has(topicPartitionKey(it))));
    this.consumer.assign(next.map((it) => starts.get(topicPartitionKey(it)) ?? it));
  }

  /** Returns the position after the stored offset of each partition that has one, unless its log has been replaced. */
  private async findStarts(partitions: readonly TopicPartition[]): Promise<Map<string, Position>> {
    const stored = [];
    for (const it of partitions) {
      const fields = await this.context.offset(this.sourcePartitionOf(it));
      const offset = Number(fields?.['offset'] ?? -1);
      const topicId = fields?.['topic_id']?.toString();
      if (offset >= 0) stored.push({ ...it, offset, topicId, timestamp: fields?.['timestamp'] });
    }
    const checked = stored.filter(({ timestamp }) => timestamp !== undefined);
    const records = await fetchRecordsAt(this.clients.consumer, checked).catch((error: unknown) => {
      throw isMissingTopic(error) ? new RetriableError(messageOf(error)) : error;
    });
    const starts = new Map<string, Position>();
    for (const { topic, partition, offset, topicId, timestamp } of stored) {
      const name = topicPartitionKey({ topic, partition });
      const record = records.get(name);
      // The consumer itself notices another topic id.
      if (
        record === undefined ||
        record.timestamp === timestamp ||
        record.batch!.topicId !== topicId
      )
        starts.set(name, { topic, partition, nextOffset: offset + 1, topicId });
      else {
        this.context.log.warn(
          `${name} has another record at offset ${offset} than was replicated, so its log was restored or truncated: ` +
            'replication starts again by auto.offset.reset',
        );
      }
    }
    return starts;
  }

  private sourcePartitionOf({ topic, partition }: TopicPartition): Flat {
    return { cluster: this.config['source.cluster.alias'], partition, topic };
  }

  private replicaOf(record: FetchedRecord): SourceRecord {
    return {
      topic: this.policy.remoteName(record.topic),
      partition: record.partition,
      timestamp: record.timestamp < 0 ? null : record.timestamp,
      key: bytesData(record.key),
      value: bytesData(record.value),
      headers: record.headers.map(({ key, value }) => [key, bytesData(value)]),
      // Java's connector reads only `offset`, and ignores the other fields.
      position: {
        partition: this.sourcePartitionOf(record),
        offset: {
          offset: record.offset,
          topic_id: record.batch!.topicId,
          timestamp: record.timestamp,
        },
      },
    };
  }

  /** A lost sync only makes a group repeat more records, so a failure does not stop replication. */
  private async writeSyncs(): Promise<void> {
    const syncs = this.syncs.take();
    if (syncs.length === 0) return;
    const write = async (topic: string): Promise<void> => {
      await this.syncProducer.loadTopic(topic);
      for (const sync of syncs)
        this.syncProducer.append(topic, logRecord(encodeOffsetSync(sync), 0));
      await this.syncProducer.flush();
    };
    await this.attempt('writing offset syncs', write(this.policy.offsetSyncsTopic));
  }

  private attempt(what: string, work: Promise<void>): Promise<void> {
    return work.catch((error: unknown) =>
      this.context.log.warn(`${what} failed: ${messageOf(error)}`),
    );
  }
}
