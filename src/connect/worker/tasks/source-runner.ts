/** Runs a source task: polls the plug-in, passes its records through the pipeline, produces them, and stores offsets. */

import { nowMs, wallMs } from '../../../platform/real-time.ts';
import { waitAtMost, yieldToEventLoop } from '../../../platform/timers.ts';
import {
  HostError,
  type HostedSourceContext,
  type HostedSourceTask,
} from '../../data/hosted-plugin.ts';
import type { SourcePlugin } from '../../data/plugin.ts';
import { flatToJson } from '../../data/positions.ts';
import type { SourceRecord } from '../../data/record.ts';
import { isExactlyOnce, type SourceOffsets } from '../offsets/source-offsets.ts';
import { topicCreationRules } from '../settings/topic-creation.ts';
import type { StorageTopic } from '../settings/worker-settings.ts';
import { ErrorPolicy } from './error-policy.ts';
import type { OutgoingRecord, Stage } from './pipeline.ts';
import {
  AtLeastOnceDelivery,
  ExactlyOnceDelivery,
  PendingPositions,
  type SourceDelivery,
} from './source-delivery.ts';
import type { TaskControl } from './task-control.ts';
import type { TaskDependencies } from './task-dependencies.ts';

/** The shortest interval between polls that return nothing. */
const IDLE_MS = 50;
/** How long a pending `poll` can delay a commit, or the closing of the plug-in's task. */
const PENDING_POLL_MS = 1000;
/** How often a task whose `poll` is waiting checks whether its producer has failed. */
const HEALTH_INTERVAL_MS = 1000;
const PRODUCE_STAGE: Stage = {
  name: 'KAFKA_PRODUCE',
  className: 'org.apache.kafka.clients.producer.KafkaProducer',
};

export class SourceRunner {
  private readonly parts: TaskDependencies<SourcePlugin>;
  private readonly control: TaskControl;
  private readonly offsets: SourceOffsets;
  private readonly delivery: SourceDelivery;
  private readonly errors: ErrorPolicy;
  private readonly creationOf: ((name: string) => StorageTopic) | null;
  /** Whether a record that the broker rejects is skipped (KIP-779). A transaction cannot skip one. */
  private readonly skipsRejected: boolean;
  private lastPoll: Promise<unknown> = Promise.resolve();
  /** Whether the plug-in has returned records that have not been passed to the producer. */
  private hasUnwritten = false;
  private isPolling = false;
  /** How many polls have returned records. */
  private batchCount = 0;
  /** The last poll, and the writing of its records. */
  private lastStep: Promise<boolean> = Promise.resolve(false);
  /** The commit for which the next poll waits, or null. */
  private pausingCommit: Promise<void> | null = null;
  /** Lengthens the pause after one that was too short, so that the plug-in's acknowledgements continue. */
  private pauseFactor = 1;
  /** When the task last had records. */
  private busyAtMs = nowMs();

  constructor(parts: TaskDependencies<SourcePlugin>, offsets: SourceOffsets) {
    const { control, worker, settings, spec } = parts;
    this.parts = parts;
    this.control = control;
    this.offsets = offsets;
    this.delivery = new (isExactlyOnce(worker) ? ExactlyOnceDelivery : AtLeastOnceDelivery)(
      parts,
      offsets,
    );
    this.errors = new ErrorPolicy(settings.errors, control, null);
    this.creationOf = worker.createsTopics ? topicCreationRules(spec.connector.config) : null;
    this.skipsRejected = settings.errors.isTolerant && !isExactlyOnce(worker);
  }

  async run(): Promise<void> {
    const { control, parts } = this;
    await this.delivery.prepare();
    const context: HostedSourceContext = {
      ...control.pluginContext(control.stopSignal),
      offset: async (it) => this.offsets.offset(it),
      isExactlyOnce: isExactlyOnce(parts.worker),
      readOffsets: async (partitions) => {
        await control.retry('reading offsets', () => this.offsets.refresh());
        return partitions.map((it) => this.offsets.offset(it));
      },
    };
    const task: HostedSourceTask = await control.retry('starting the task', () =>
      parts.plugin.create(parts.pluginConfig, context),
    );
    control.markRunning();
    const fail = (error: unknown): void => control.fail(error);
    await Promise.all([this.pollLoop(task).catch(fail), this.commitLoop(task).catch(fail)]);
    const committing = control.attempt('committing the last offsets', () => this.commit(task));
    await waitAtMost(committing, parts.worker.offsetFlushTimeoutMs);
    await waitAtMost(this.lastPoll.catch(fail), PENDING_POLL_MS);
    if (this.hasUnwritten && this.finishesPolls(task))
      control.log.warn('the task has stopped before it could write the records of its last poll');
    await control.attempt('closing the task', () => task.close());
  }

  private async pollLoop(task: HostedSourceTask): Promise<void> {
    const { control, delivery } = this;
    while (!control.isStopping) {
      const startedAtMs = nowMs();
      this.lastStep = this.pollAndWrite(task);
      if (await this.lastStep) {
        await (delivery.commitIntervalMs === null ? this.commit(task) : yieldToEventLoop());
      } else {
        await control.sleep(
          nowMs() - startedAtMs < IDLE_MS ? this.parts.pace.delayMs(this.busyAtMs, IDLE_MS) : 0,
        );
      }
      do {
        await this.pausingCommit;
        await control.untilResumed();
      } while (this.pausingCommit !== null);
    }
  }

  /** Returns whether it has written records. */
  private async pollAndWrite(task: HostedSourceTask): Promise<boolean> {
    const { control } = this;
    const records = await control.retry('polling', () => this.poll(task));
    if (!this.finishesPolls(task)) {
      await control.untilResumed();
      if (control.isStopping) return false;
    }
    if (records.length === 0) return false;
    this.busyAtMs = nowMs();
    await this.delivery.write((onWritten) => this.writePoll(task, records, onWritten));
    this.hasUnwritten = false;
    return true;
  }

  private finishesPolls(task: HostedSourceTask): boolean {
    return task.needsEveryPoll === true && !this.control.hasFailed;
  }

  /** Polls, but returns no records if the task is stopping and cannot wait, even if the plug-in ignores the signal. */
  private poll(task: HostedSourceTask): Promise<readonly SourceRecord[]> {
    const { stopSignal } = this.control;
    return new Promise((resolve, reject) => {
      const onStop = (): void => {
        if (!this.finishesPolls(task)) resolve([]);
        else
          void waitAtMost(this.lastPoll, this.parts.worker.taskShutdownTimeoutMs / 2).then(() =>
            resolve([]),
          );
      };
      this.isPolling = true;
      const polled = Promise.resolve(task.poll());
      stopSignal.addEventListener('abort', onStop);
      this.lastPoll = polled
        .then((records) => {
          this.isPolling = false;
          this.hasUnwritten = records.length > 0;
          if (this.hasUnwritten) this.batchCount++;
          resolve(records);
        })
        .catch(reject)
        .finally(() => stopSignal.removeEventListener('abort', onStop));
    });
  }

  private async commitLoop(task: HostedSourceTask): Promise<void> {
    const { control } = this;
    const { commitIntervalMs, writer } = this.delivery;
    if (commitIntervalMs === null) return;
    let dueAtMs = nowMs() + commitIntervalMs;
    while (!control.isStopping) {
      const waitMs = Math.max(0, Math.min(dueAtMs - nowMs(), HEALTH_INTERVAL_MS));
      await control.sleep(this.parts.pace.delayMs(this.busyAtMs, waitMs));
      if (writer.producer.isFull) await writer.waitForBufferSpace();
      if (control.isStopping || nowMs() < dueAtMs) continue;
      await (task.acknowledgesOnCommit ? this.commitBetweenPolls(task) : this.commit(task));
      dueAtMs = nowMs() + commitIntervalMs;
    }
  }

  /** Commits while no record is in flight, because the plug-in may then acknowledge all that it has returned. */
  private async commitBetweenPolls(task: HostedSourceTask): Promise<void> {
    let committing = Promise.resolve();
    const pause = async (): Promise<void> => {
      // An idle `poll` may block, even until that acknowledgement.
      await waitAtMost(this.lastStep, PENDING_POLL_MS);
      if (this.hasUnwritten) await this.lastStep;
      if (!this.control.isStopping) committing = this.commit(task);
      // One unavailable partition must not stop the records of the others.
      const pauseMs = Math.max(1, this.parts.worker.offsetFlushTimeoutMs) * this.pauseFactor;
      const isInTime = await waitAtMost(committing, pauseMs);
      this.pausingCommit = null;
      this.pauseFactor = isInTime ? 1 : 2 * this.pauseFactor;
      if (!isInTime)
        this.control.log.warn(
          `the commit takes over ${pauseMs} ms, so the connector may be notified only of a later one`,
        );
    };
    this.pausingCommit = pause();
    await this.pausingCommit;
    await committing;
  }

  private async commit(task: HostedSourceTask): Promise<void> {
    const { control, hasUnwritten, batchCount } = this;
    const positions = await this.delivery.commit();
    if (positions === null) return;
    const holdsRecords =
      hasUnwritten || this.batchCount > batchCount || (control.isStopping && this.isPolling);
    // As in Java, a failure of these hooks does not fail the task: the offsets are already stored.
    await control.attempt('notifying the connector of stored offsets', async () => {
      await task.afterCommit?.(holdsRecords).catch((error: unknown) => {
        if (!(error instanceof HostError)) throw error;
        control.fail(error);
      });
      if (positions.length > 0) await task.committed?.(positions);
    });
  }

  /** Writes the records of a poll. A large one arrives in parts, whose records may share an offset, so it counts only whole. */
  private async writePoll(
    task: HostedSourceTask,
    first: readonly SourceRecord[],
    onWritten: (written: PendingPositions) => void,
  ): Promise<void> {
    const written = new PendingPositions();
    let mayStore = task.isBatchIncomplete !== true;
    try {
      await this.writeBatch(task, first, written);
      while (task.isBatchIncomplete) await this.writeBatch(task, await task.poll(), written);
      mayStore = true;
    } finally {
      if (mayStore) onWritten(written);
    }
  }

  private async writeBatch(
    task: HostedSourceTask,
    records: readonly SourceRecord[],
    written: PendingPositions,
  ): Promise<void> {
    const { pipeline } = this.parts;
    const { writer } = this.delivery;
    const timestampMs = wallMs();
    let lastTopic: string | null = null;
    let count = 0;
    const tracksRecords = this.skipsRejected || (task.acknowledged ?? task.settled) !== undefined;
    this.control.metrics.records += records.length;
    await pipeline.prepareEncoding?.(records);
    try {
      for (; count < records.length; count++) {
        const source = records[count]!;
        let record: OutgoingRecord | null;
        try {
          const encoded = pipeline.encode(source, timestampMs, count);
          record = encoded instanceof Promise ? await encoded : encoded;
        } catch (error) {
          record = await this.errors.recover(error, pipeline, { source }, () =>
            pipeline.encode(source, timestampMs, count),
          );
        }
        if (record === null) {
          task.settled?.(source, null);
          continue;
        }
        const { topic } = record;
        if (topic !== lastTopic) {
          if (!writer.isOpen(topic)) await writer.open(topic, this.creationOf?.(topic) ?? null);
          this.control.recordActiveTopic(topic);
          lastTopic = topic;
        }
        if (tracksRecords) this.send(task, record, source);
        else writer.producer.append(topic, record);
        if (writer.producer.isFull) await writer.waitForBufferSpace();
      }
    } finally {
      written.add(records, resumableCount(records, count));
    }
  }

  /** Sends a record whose outcome matters by itself, which costs a promise. */
  private send(task: HostedSourceTask, record: OutgoingRecord, source: SourceRecord): void {
    const { topic } = record;
    const keyBytes = record.key?.length ?? -1;
    const valueBytes = record.value?.length ?? -1;
    const onRejected = (error: unknown): void => {
      this.errors.noteSkipped(error, PRODUCE_STAGE, { source });
      task.settled?.(source, null);
    };
    this.delivery.writer.send(topic, record, {
      onAcknowledged: ({ partition, offset, timestampMs }) => {
        task.acknowledged?.(source, offset);
        task.settled?.(source, { topic, partition, offset, timestampMs, keyBytes, valueBytes });
      },
      onRejected: this.skipsRejected ? onRejected : null,
    });
  }
}

/**
 * Returns how many of the first `count` records a restart may skip. Several records can share an offset, and storing
 * the offset of an unwritten record would lose that record.
 */
function resumableCount(records: readonly SourceRecord[], count: number): number {
  if (count === records.length) return count;
  const textAt = (at: number): string => flatToJson(records[at]!.position.offset ?? {});
  let resumable = count;
  while (resumable > 0 && textAt(resumable - 1) === textAt(count)) resumable--;
  return resumable;
}
