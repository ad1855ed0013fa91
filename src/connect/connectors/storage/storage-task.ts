/**
 * The task of a sink that writes files. It uploads before it accepts the next record, so an outage of the store stops
 * the consumer. It holds at most one part and one block of each open file, in memory or in a `SpillArea`.
 */

import { getHeapStatistics } from 'node:v8';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { MissingPackageError } from '../../../platform/optional-package.ts';
import { wallMs } from '../../../platform/real-time.ts';
import type { Problem } from '../../data/config.ts';
import { ConnectConfigError, ConnectError, DataError } from '../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../data/plugin.ts';
import type { SinkRecord, TopicPartition, TopicPartitionOffset } from '../../data/record.ts';
import { PartitionWriter, type Rotation, type RotationRules } from './partition-writer.ts';
import { timeZoneOf } from './partitioner.ts';
import type { PendingFile } from './pending-file.ts';
import { type MemoryBudget, SpillArea } from './spill-buffer.ts';
import type { StorageConfig } from './storage-settings.ts';

/** The files of one Kafka partition in a store. After a `RetriableError`, a method is called again with the same arguments. */
export type PartitionStore = {
  /** The offset after the committed files, if the store records it. */
  readonly nextOffset: number | null;
  /** The timestamp of the record before `nextOffset`, if the store records it. */
  readonly lastTimestamp?: number | undefined;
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
  /** The method of the context to which a tombstone is reported. */
  readonly onTombstone: 'reject' | 'skip' | 'omit';
  /** Default: the budget that all tasks of the process share. */
  readonly budget?: MemoryBudget;
  openPartition(partition: TopicPartition): Promise<PartitionStore>;
};

type Assigned = {
  readonly writer: PartitionWriter;
  readonly store: PartitionStore;
  /** An open file that has enough records for a block. */
  fullFile: PendingFile | null;
  /** The last offset that the current `put` has taken. The worker repeats a failed `put` with all its records. */
  takenOffset: number;
};

/** An open file takes about 1 KB of heap besides its bytes. A task may fill an eighth of the heap with them. */
const OPEN_FILES_MAX = Math.floor(getHeapStatistics().heap_size_limit / 8192);

export class StorageTask implements SinkTask {
  readonly #options: StorageOptions;
  readonly #context: SinkContext;
  readonly #partitions = new Map<string, Assigned>();
  /** The files whose last part has not been uploaded. */
  readonly #incomplete = new Set<PendingFile>();
  readonly #area: SpillArea;

  constructor(options: StorageOptions, context: SinkContext) {
    this.#options = options;
    this.#context = context;
    this.#area = new SpillArea(options.budget);
  }

  async assigned(partitions: readonly TopicPartition[]): Promise<void> {
    for (const { topic, partition } of partitions) {
      const key = topicPartitionKey({ topic, partition });
      if (this.#partitions.has(key)) continue;
      const store = await this.#options.openPartition({ topic, partition });
      this.#partitions.set(key, {
        store,
        writer: new PartitionWriter(this.#options.rules, this.#area),
        fullFile: null,
        takenOffset: -1,
      });
      if (store.nextOffset !== null)
        this.#context.seek({ topic, partition, offset: store.nextOffset }, store.lastTimestamp);
    }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const nowMs = wallMs();
    for (const assigned of this.#partitions.values()) {
      assigned.writer.tick(nowMs);
      if (needsUpload(assigned)) await this.#upload(assigned);
    }
    if (this.#area.isOverBudget) await this.#area.spill();
    for (const record of records) {
      const assigned = this.#partitions.get(topicPartitionKey(record.origin));
      if (assigned === undefined)
        throw new ConnectError(
          `received a record of ${topicPartitionKey(record.origin)}, which is not assigned`,
        );
      if (record.origin.offset <= assigned.takenOffset) continue;
      if (record.value.value === null) await this.#reportTombstone(record);
      else {
        const error = this.#add(assigned, record, nowMs);
        if (error !== null) await this.#context.reject(record, error);
      }
      assigned.takenOffset = record.origin.offset;
      if (needsUpload(assigned)) await this.#upload(assigned);
      if (this.#area.isOverBudget) await this.#area.spill();
    }
    for (const assigned of this.#partitions.values()) assigned.takenOffset = -1;
    if (this.#options.onTombstone === 'omit') {
      const tombstones = records.filter(({ value }) => value.value === null);
      this.#context.omit(tombstones, 'behavior.on.null.values is ignore');
    }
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

  async close(): Promise<void> {
    await this.#discard([...this.#partitions.keys()]);
    await this.#area.close();
  }

  async #reportTombstone(record: SinkRecord): Promise<void> {
    const { onTombstone } = this.#options;
    // `put` reports these together.
    if (onTombstone === 'omit') return;
    const message =
      onTombstone === 'skip'
        ? 'Skipping null value record.'
        : 'Null valued records are not writeable with current behavior.on.null.values settings.';
    await this.#context[onTombstone](record, new DataError(message));
  }

  /** Returns the reason why the record cannot be written, or null. */
  #add(assigned: Assigned, record: SinkRecord, nowMs: number): DataError | null {
    let file: PendingFile;
    try {
      file = assigned.writer.add(record, nowMs);
    } catch (error) {
      if (error instanceof DataError) return error;
      throw error;
    }
    if (file.hasFullBlock) assigned.fullFile = file;
    if (this.#incomplete.add(file).size <= OPEN_FILES_MAX) return null;
    throw new ConnectError(
      `The task has more than ${OPEN_FILES_MAX} open files, which is the limit for this heap size. ` +
        'Lower flush.size, or partition by a field with fewer values',
    );
  }

  async #upload(assigned: Assigned): Promise<void> {
    const { writer, store, fullFile } = assigned;
    const send = async (file: PendingFile, isLast: boolean): Promise<void> => {
      await store.upload(file, await file.output.read(), isLast);
      file.output.clear();
    };
    for (const rotation of [...writer.rotations]) {
      for (const file of rotation.files) {
        if (!this.#incomplete.has(file)) continue;
        await file.end();
        await send(file, true);
        this.#incomplete.delete(file);
      }
      await store.commit(rotation);
      writer.rotations.shift();
    }
    if (fullFile !== null && this.#incomplete.has(fullFile)) {
      await fullFile.endBlock();
      if (fullFile.output.sizeBytes >= this.#options.partBytes) await send(fullFile, false);
    }
    assigned.fullFile = null;
  }

  async #discard(keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      const assigned = this.#partitions.get(key);
      this.#partitions.delete(key);
      for (const file of assigned?.writer.files ?? []) {
        file.discard();
        this.#incomplete.delete(file);
      }
      await assigned?.store.discard(assigned.writer.files).catch((error: Error) => {
        this.#context.log.warn(`cannot remove the incomplete files of ${key}: ${error.message}`);
      });
    }
  }
}

function needsUpload({ fullFile, writer }: Assigned): boolean {
  return fullFile !== null || writer.rotations.length > 0;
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
