/** Fetches the input partitions of the running tasks into their queues, with bounded memory. */
import { LogTruncationError, type OutOfRangeError } from '../../client/consumer/consumer-errors.ts';
import type { FetchedBatch } from '../../client/consumer/fetched-batch.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { NO_TIME } from '../core/message.ts';
import type { InputQueue } from '../core/task/input-queue.ts';
import type { Task } from '../core/task/task.ts';
import { recordsOf } from './batch-records.ts';
import { PollLoop } from './poll-loop.ts';
import { needsPreparation } from './prepare-codecs.ts';
import { TombstoneWatch } from './tombstone-watch.ts';

type Input = TopicPartition & {
  readonly queue: InputQueue;
  /** The offset after the last chunk in the queue. */
  nextOffset: number;
  /** Null unless the topic is read as a table. */
  tombstones: TombstoneWatch | null;
};

/**
 * The memory for fetched input, divided equally among the partitions. A partition is paused while its queue exceeds its
 * share.
 */
const BUFFER_BYTES = 8 * 1024 * 1024;
const PARTITION_BUFFER_BYTES_MAX = 1024 * 1024;

export class InputReader extends PollLoop {
  /** Called with every batch, before its task sees it. */
  inspect: (batch: FetchedBatch) => void = () => {};
  private readonly inputByName: Map<string, Input> = new Map();

  add({ queueByTopic, partition }: Task): void {
    for (const [topic, queue] of queueByTopic) {
      // The time of the last processed record stands for the time at which the table was complete.
      const completeAtMs = queue.timeMs === NO_TIME ? null : queue.timeMs;
      const tombstones = queue.source.isTable ? new TombstoneWatch(completeAtMs) : null;
      const input = { topic, partition, queue, nextOffset: queue.position, tombstones };
      this.inputByName.set(topicPartitionKey(input), input);
    }
    this.assign();
  }

  remove({ queueByTopic, partition }: Task): void {
    for (const topic of queueByTopic.keys())
      this.inputByName.delete(topicPartitionKey({ topic, partition }));
    this.assign();
  }

  /** Wakes the fetch loop after tasks have consumed records, so that it can resume paused partitions. */
  notify(): void {
    this.signal.raise();
  }

  protected prepare(): boolean {
    const limit = Math.min(PARTITION_BUFFER_BYTES_MAX, BUFFER_BYTES / this.inputByName.size);
    const inputs = [...this.inputByName.values()];
    const hungry = inputs.filter(({ queue }) => queue.bufferedBytes < limit);
    this.consumer.pause(inputs);
    this.consumer.resume(hungry);
    return hungry.length > 0;
  }

  protected async take(batches: readonly FetchedBatch[]): Promise<void> {
    // Copy the inputs: a task may be closed and replaced while this method awaits the loading of schemas.
    const polled = new Map(this.inputByName);
    for (const input of await this.findMissedTombstones(polled, batches)) {
      this.events.warn(
        `the table of ${topicPartitionKey(input)} is more than delete.retention.ms behind, so it may keep keys ` +
          'whose tombstones compaction has removed: reset the application to rebuild it',
      );
      input.tombstones = new TombstoneWatch(null);
    }
    for (const batch of batches) {
      const input = polled.get(topicPartitionKey(batch));
      if (input === undefined) continue;
      const { source } = input.queue;
      if (needsPreparation(source)) await this.prepareBatch(source, batch);
      this.inspect(batch);
      input.nextOffset = batch.nextOffset;
      input.queue.add({
        records: recordsOf(batch),
        nextOffset: batch.nextOffset,
        sizeBytes: batch.bytes.length,
      });
    }
    let hasChanged = batches.length > 0;
    for (const [name, input] of polled) {
      if (this.inputByName.get(name) !== input) continue;
      const { queue } = input;
      const nextOffset = this.consumer.position(input) ?? input.nextOffset;
      const endOffset = this.consumer.watermarks(input)?.lastStableOffset ?? Infinity;
      hasChanged ||= nextOffset !== input.nextOffset || endOffset !== queue.endOffset;
      // Queue an empty chunk to advance the task's position past transaction markers and aborted records.
      if (nextOffset !== input.nextOffset)
        queue.add({ records: [].values(), nextOffset, sizeBytes: 0 });
      input.nextOffset = nextOffset;
      queue.endOffset = endOffset;
      if (nextOffset >= endOffset) input.tombstones?.noteComplete();
    }
    if (hasChanged) this.events.onProgress();
  }

  protected async handleOutOfRange(error: OutOfRangeError): Promise<void> {
    const input = this.inputByName.get(topicPartitionKey(error.position));
    if (input === undefined) return;
    const { topic, partition } = input;
    const { offsetReset = 'earliest' } = input.queue.source;
    if (error instanceof LogTruncationError) {
      this.events.warn(`${error.message}; continuing from there`);
      this.consumer.seek({ topic, partition, nextOffset: error.divergentOffset });
    } else {
      this.events.warn(`${error.message}; continuing from the ${offsetReset} offset`);
      await this.consumer.seekTo(offsetReset, [input]);
    }
  }

  private assign(): void {
    const inputs = [...this.inputByName.values()];
    this.consumer.assign(
      inputs.map(({ topic, partition, nextOffset }) => ({ topic, partition, nextOffset })),
    );
    this.signal.raise();
  }
}
