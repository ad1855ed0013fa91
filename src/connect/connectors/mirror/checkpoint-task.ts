/** `MirrorCheckpointConnector`: translates the offsets of this task's groups, and can commit them in the target. */
import { messageOf } from '../../../base/error-message.ts';
import { Admin } from '../../../client/admin/admin.ts';
import { Client } from '../../../client/client.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { TopicLog } from '../../../client/topic-log.ts';
import type { TopicSpec } from '../../../client/topic-setup.ts';
import { wallMs } from '../../../platform/real-time.ts';
import { sleep } from '../../../platform/timers.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { SourceTask, TaskContext } from '../../data/plugin.ts';
import type { SourceRecord } from '../../data/record.ts';
import { clientOptionsOf, internalTopic, type Side } from './clusters.ts';
import { filterOf, intervalMsOf, type MirrorConfig, ownershipOf } from './mirror-config.ts';
import {
  type Checkpoint,
  decodeCheckpoint,
  decodeOffsetSync,
  type Entry,
  encodeCheckpoint,
  internalRecord,
} from './mirror-records.ts';
import { OffsetSyncStore } from './offset-translation.ts';
import { ReplicationPolicy } from './replication-policy.ts';
import { Schedule } from './schedule.ts';

export class CheckpointTask implements SourceTask {
  private readonly config: MirrorConfig;
  private readonly context: TaskContext;
  private readonly policy: ReplicationPolicy;
  private readonly clients: Record<Side, Client>;
  private readonly syncs: OffsetSyncStore = new OffsetSyncStore();
  private readonly syncLog: TopicLog;
  /** The last checkpoints of each group, by `topicPartitionKey`. */
  private readonly checkpoints: Map<string, Map<string, Checkpoint>> = new Map();
  private readonly schedules: Record<'groups' | 'checkpoints' | 'commits', Schedule>;
  private groups: readonly string[] = [];

  private constructor(config: MirrorConfig, context: TaskContext) {
    this.config = config;
    this.context = context;
    this.policy = new ReplicationPolicy(config);
    this.clients = {
      source: new Client(clientOptionsOf(config, 'source', 'admin')),
      target: new Client(clientOptionsOf(config, 'target', 'admin')),
    };
    const topic = internalTopic(
      this.policy.offsetSyncsTopic,
      config['offset-syncs.topic.replication.factor'],
    );
    const onSync = (entry: Entry): void => this.syncs.add(decodeOffsetSync(entry));
    this.syncLog = this.newLog(config['offset-syncs.topic.location'], topic, onSync, () =>
      this.syncs.clear(),
    );
    this.schedules = {
      groups: new Schedule(intervalMsOf(config, 'refresh.groups'), true),
      checkpoints: new Schedule(intervalMsOf(config, 'emit.checkpoints')),
      commits: new Schedule(intervalMsOf(config, 'sync.group.offsets')),
    };
  }

  /** Reads the earlier checkpoints first, so that none of them is replaced with a less exact one. */
  static async open(config: MirrorConfig, context: TaskContext): Promise<CheckpointTask> {
    const task = new CheckpointTask(config, context);
    const topic = internalTopic(
      task.policy.checkpointsTopic,
      config['checkpoints.topic.replication.factor'],
    );
    const log = task.newLog(
      'target',
      topic,
      (entry) => task.remember(decodeCheckpoint(entry)),
      () => task.checkpoints.clear(),
    );
    try {
      await log.open().finally(() => log.close());
      await task.syncLog.open();
      return task;
    } catch (error) {
      await task.close();
      throw error;
    }
  }

  async poll(): Promise<readonly SourceRecord[]> {
    const { schedules, context } = this;
    await sleep(Math.min(...Object.values(schedules).map((it) => it.remainingMs)), context.signal);
    if (context.signal.aborted) return [];
    await schedules.groups.runIfDue(() => this.refreshGroups());
    const records: SourceRecord[] = [];
    await schedules.checkpoints.runIfDue(() =>
      this.forEachGroup('reading the offsets', async (group) => {
        for (const checkpoint of await this.newCheckpoints(group))
          records.push(this.recordOf(checkpoint));
      }),
    );
    await schedules.commits.runIfDue(() =>
      this.forEachGroup('committing the translated offsets', (group) => this.commit(group)),
    );
    return records;
  }

  async close(): Promise<void> {
    await Promise.all([
      this.syncLog.close(),
      this.clients.source.close(),
      this.clients.target.close(),
    ]);
  }

  private newLog(
    side: Side,
    topic: TopicSpec,
    onEntry: (entry: Entry) => void,
    onReset: () => void,
  ): TopicLog {
    return new TopicLog({
      client: clientOptionsOf(this.config, side, 'consumer'),
      topic,
      logger: this.context.log,
      contents: 'offset translations',
      fetch: {},
      onRecord: ({ key, value }) => key !== null && value !== null && onEntry({ key, value }),
      onReset,
    });
  }

  private async refreshGroups(): Promise<void> {
    const [isSelected, isOwn] = [filterOf(this.config, 'groups'), ownershipOf(this.config)];
    const listed = await new Admin(this.clients.source).groups.list();
    this.groups = listed
      .filter(
        ({ groupId, protocolType }) =>
          ['consumer', ''].includes(protocolType) && isSelected(groupId) && isOwn(groupId),
      )
      .map(({ groupId }) => groupId);
  }

  /** The next round repeats the work, so one group's failure does not hold up the others. */
  private async forEachGroup(what: string, work: (group: string) => Promise<void>): Promise<void> {
    for (const group of this.groups) {
      if (this.context.signal.aborted) return;
      await work(group).catch((error: unknown) =>
        this.context.log.warn(`${what} of group ${group} failed: ${messageOf(error)}`),
      );
    }
  }

  private async newCheckpoints(group: string): Promise<Checkpoint[]> {
    const committed = await new Admin(this.clients.source).groups.offsets(group);
    return committed.flatMap(({ topic, partition, offset: upstream, metadata }) => {
      const downstream = this.policy.isCheckpointed(topic)
        ? this.syncs.translate({ topic, partition }, upstream)
        : null;
      if (downstream === null) return [];
      const checkpoint = {
        group,
        topic: this.policy.checkpointName(topic),
        partition,
        upstream,
        downstream,
        metadata,
      };
      const last = this.checkpoints.get(group)?.get(topicPartitionKey(checkpoint));
      // A checkpoint moves back only with its group. Otherwise a lower offset means that a sync has been thinned out.
      if (last !== undefined && upstream >= last.upstream && downstream <= last.downstream)
        return [];
      this.remember(checkpoint);
      return [checkpoint];
    });
  }

  private remember(checkpoint: Checkpoint): void {
    const ofGroup = this.checkpoints.get(checkpoint.group) ?? new Map();
    this.checkpoints.set(checkpoint.group, ofGroup.set(topicPartitionKey(checkpoint), checkpoint));
  }

  private recordOf(checkpoint: Checkpoint): SourceRecord {
    const { group, topic, partition } = checkpoint;
    return internalRecord(
      this.policy.checkpointsTopic,
      encodeCheckpoint(checkpoint),
      { group, partition, topic },
      wallMs(),
    );
  }

  /** Moves the group's offsets in the target forward. The coordinator refuses that while the group has members there. */
  private async commit(group: string): Promise<void> {
    const checkpoints = [...(this.checkpoints.get(group)?.values() ?? [])];
    if (checkpoints.length === 0) return;
    const { groups } = new Admin(this.clients.target);
    const current = await groups.offsetsByTopic(group);
    const offsets = checkpoints
      .filter(
        ({ topic, partition, downstream }) =>
          downstream > (current.get(topic)?.get(partition) ?? -1),
      )
      .map(({ topic, partition, downstream, metadata }) => ({
        topic,
        partition,
        offset: downstream,
        metadata,
      }));
    if (offsets.length === 0) return;
    await groups.alterOffsets(group, offsets).catch((error: unknown) => {
      if (!(error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_MEMBER_ID)) throw error;
    });
  }
}
