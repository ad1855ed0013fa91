/**
 * The task of a sink that writes files. It uploads before it accepts the next record, so an outage of the store stops
 * the consumer, and memory holds at most one part of each open file.
 */

import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { MissingPackageError } from '../../../platform/optional-package.ts';
import { wallMs } from '../../../platform/real-time.ts';
import type { Problem } from '../../data/config.ts';
import { ConnectConfigError, ConnectError, DataError } from '../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../data/plugin.ts';
import type { SinkRecord, TopicPartition, TopicPartitionOffset } from '../../data/record.ts';
import {
  PartitionWriter,
  type PendingFile,
  type Rotation,
  type RotationRules,
} from './partition-writer.ts';
import { timeZoneOf } from './partitioner.ts';
import type { StorageConfig } from './storage-settings.ts';

/** The files of one Kafka partition in a store. After a `RetriableError`, a method is called again with the same arguments. */
export type PartitionStore = {
  /** The offset after the committed files, if the store records it. */
  readonly nextOffset: number | null;
  /** Uploads the next bytes of a file. */
  upload(file: PendingFile, bytes: Buffer, isLast: boolean): Promise<void>;
  /** Makes the uploaded files of a rotation visible. */
  commit(rotation: Rotation): Promise<void>;
  /** Removes what has been uploaded of files that will not be committed. */
  discard(files: readonly PendingFile[]): Promise<void>;
};

export type StorageOptions = {
  readonly rules: RotationRules;
  /** An open file is uploaded in parts of at least this size. */
  readonly partBytes: number;
  readonly ignoresTombstones: boolean;
  openPartition(partition: TopicPartition): Promise<PartitionStore>;
};

type Assigned = {
  readonly writer: PartitionWriter;
  readonly store: PartitionStore;
  /** An open file that has enough bytes for a part. */
  fullFile: PendingFile | null;
  /** The last offset that the current `put` has taken. The worker repeats a failed `put` with all its records. */
  takenOffset: number;
};

export class StorageTask implements SinkTask {
  readonly #options: StorageOptions;
  readonly #context: SinkContext;
  readonly #partitions = new Map<string, Assigned>();
  readonly #uploaded = new WeakSet<PendingFile>();

  constructor(options: StorageOptions, context: SinkContext) {
    this.#options = options;
    this.#context = context;
  }

  async assigned(partitions: readonly TopicPartition[]): Promise<void> {
    for (const { topic, partition } of partitions) {
      const key = topicPartitionKey({ topic, partition });
      if (this.#partitions.has(key)) continue;
      const store = await this.#options.openPartition({ topic, partition });
      this.#partitions.set(key, {
        store,
        writer: new PartitionWriter(this.#options.rules),
        fullFile: null,
        takenOffset: -1,
      });
      if (store.nextOffset !== null)
        this.#context.seek({ topic, partition, offset: store.nextOffset });
    }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const nowMs = wallMs();
    for (const assigned of this.#partitions.values()) {
      assigned.writer.tick(nowMs);
      await this.#upload(assigned);
    }
    for (const record of records) {
      const assigned = this.#partitions.get(topicPartitionKey(record.origin));
      if (assigned === undefined)
        throw new ConnectError(
          `received a record of ${topicPartitionKey(record.origin)}, which is not assigned`,
        );
      if (record.origin.offset <= assigned.takenOffset) continue;
      try {
        this.#add(assigned, record, nowMs);
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        await this.#context.reject(record, error);
      }
      assigned.takenOffset = record.origin.offset;
      if (assigned.fullFile !== null || assigned.writer.rotations.length > 0)
        await this.#upload(assigned);
    }
    for (const assigned of this.#partitions.values()) assigned.takenOffset = -1;
  }

  /** Commits no offset of a record in an open file, so that another task writes that file from its start. */
  async flush(current: readonly TopicPartitionOffset[]): Promise<readonly TopicPartitionOffset[]> {
    return current.flatMap((next) => {
      const assigned = this.#partitions.get(topicPartitionKey(next));
      // While a failed `put` is being repeated, `current` may lie within a committed file.
      if (assigned === undefined || assigned.takenOffset >= next.offset) return [];
      return { ...next, offset: assigned.writer.firstUncommittedOffset ?? next.offset };
    });
  }

  revoked(partitions: readonly TopicPartition[]): Promise<void> {
    return this.#discard(partitions.map(topicPartitionKey));
  }

  close(): Promise<void> {
    return this.#discard([...this.#partitions.keys()]);
  }

  #add(assigned: Assigned, record: SinkRecord, nowMs: number): void {
    if (record.value.value === null) {
      if (this.#options.ignoresTombstones) return;
      throw new DataError(
        'Null valued records are not writeable with current behavior.on.null.values settings.',
      );
    }
    const file = assigned.writer.add(record, nowMs);
    if (
      file.sizeBytes >= this.#options.partBytes &&
      assigned.writer.rotations.at(-1)?.files.includes(file) !== true
    ) {
      assigned.fullFile = file;
    }
  }

  async #upload(assigned: Assigned): Promise<void> {
    const { writer, store } = assigned;
    const send = async (file: PendingFile, isLast: boolean): Promise<void> => {
      await store.upload(file, Buffer.concat(file.chunks), isLast);
      [file.chunks, file.sizeBytes] = [[], 0];
      if (isLast) this.#uploaded.add(file);
    };
    for (
      let rotation = writer.rotations[0];
      rotation !== undefined;
      rotation = writer.rotations[0]
    ) {
      for (const file of rotation.files) if (!this.#uploaded.has(file)) await send(file, true);
      await store.commit(rotation);
      writer.rotations.shift();
    }
    if (assigned.fullFile !== null && !this.#uploaded.has(assigned.fullFile))
      await send(assigned.fullFile, false);
    assigned.fullFile = null;
  }

  async #discard(keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      const assigned = this.#partitions.get(key);
      this.#partitions.delete(key);
      await assigned?.store.discard(assigned.writer.files).catch((error: Error) => {
        this.#context.log.warn(`cannot remove the incomplete files of ${key}: ${error.message}`);
      });
    }
  }
}

/** Returns `RotationRules.nextScheduled`. Throws `ConnectConfigError` if the schedule has no time zone. */
export function scheduleOf(config: StorageConfig): (wallMs: number) => number {
  const intervalMs = config['rotate.schedule.interval.ms'];
  if (intervalMs <= 0) return () => Infinity;
  const zone = timeZoneOf(config);
  return (nowMs) => zone.nextBoundary(nowMs, intervalMs);
}

/** Returns the start of a file name, `topic+partition+offset`, with a padded number for each offset. */
export function fileNameOf(
  config: StorageConfig,
  { topic, partition }: TopicPartition,
  ...offsets: readonly number[]
): string {
  const padded = offsets.map((offset) =>
    String(offset).padStart(config['filename.offset.zero.pad.width'], '0'),
  );
  return [topic, partition, ...padded].join(config['file.delim']);
}

/** Runs the set-up of a sink, and returns what it reports about the config or a missing library. */
export function problemsOf(setUp: () => unknown): Problem[] {
  try {
    setUp();
    return [];
  } catch (error) {
    if (error instanceof MissingPackageError)
      return [{ key: 'connector.class', message: error.message }];
    if (error instanceof ConnectConfigError)
      return [{ key: error.key ?? 'connector.class', message: error.message }];
    throw error;
  }
}
