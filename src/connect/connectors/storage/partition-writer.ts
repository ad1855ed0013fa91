/**
 * Splits the records of one Kafka partition into files, without I/O. All open files are rotated together, so the files
 * of a rotation hold a contiguous range of offsets. Unless a rule reads the wall clock, the files depend only on the
 * records: a task that resumes at the start of a rotation writes the same files again.
 */
import { hasLoneSurrogate } from '../../../base/text/lone-surrogate.ts';
import { DataError } from '../../data/errors.ts';
import type { SinkRecord } from '../../data/record.ts';
import type { FileFormat } from './file-format.ts';
import type { Partitioner } from './partitioner.ts';
import { PendingFile } from './pending-file.ts';
import { type Compatibility, needsNewFile, project } from './schema-compatibility.ts';
import type { SpillArea } from './spill-buffer.ts';

export type RotationRules = {
  readonly format: FileFormat;
  readonly partitioner: Partitioner;
  readonly compatibility: Compatibility;
  readonly flushSize: number;
  /** `rotate.interval.ms`, or `Infinity`. It is measured in the partitioner's time, or else in wall-clock time. */
  readonly intervalMs: number;
  /** Whether the interval also elapses without records. */
  readonly rotatesWhenIdle: boolean;
  /** A record for a new directory rotates the open files if there are this many. */
  readonly openFilesMax: number;
  /** Returns the time of the next scheduled rotation, or `Infinity`. */
  nextScheduled(wallMs: number): number;
  /** Throws `DataError` for a directory that the store cannot hold. */
  checkDirectory(directory: string): void;
};

/** Files that take no more records, and must be committed together. */
export type Rotation = {
  readonly files: readonly PendingFile[];
  readonly firstOffset: number;
  readonly nextOffset: number;
  /** The timestamp of the record before `nextOffset`. */
  readonly lastTimestamp: number | null;
};

export class PartitionWriter {
  /** The rotations that wait for their commit, oldest first. The caller removes each after it. */
  readonly rotations: Rotation[] = [];
  readonly #rules: RotationRules;
  readonly #area: SpillArea;
  readonly #open = new Map<string, PendingFile>();
  #recordCount = 0;
  #firstOffset = 0;
  #nextOffset = 0;
  #firstTimestamp = 0;
  #lastTimestamp: number | null = null;
  #scheduledAtMs = Infinity;

  constructor(rules: RotationRules, area: SpillArea) {
    this.#rules = rules;
    this.#area = area;
  }

  /** The offset of the first record that is in no committed file, or null if there is none. */
  get firstUncommittedOffset(): number | null {
    return this.rotations[0]?.firstOffset ?? (this.#recordCount > 0 ? this.#firstOffset : null);
  }

  /** The files that have not been committed. */
  get files(): readonly PendingFile[] {
    return [...this.rotations.flatMap((rotation) => rotation.files), ...this.#open.values()];
  }

  /** Adds a record and returns its file. Throws `DataError` for a record that cannot be written. */
  add(record: SinkRecord, wallMs: number): PendingFile {
    const rules = this.#rules;
    const timestamp = rules.partitioner.timestampOf?.(record, wallMs) ?? wallMs;
    const directory = `${record.topic}/${rules.partitioner.directoryOf(record, timestamp)}`;
    let file = this.#open.get(directory);
    const isDue =
      // The offsets go back if the topic was recreated or truncated.
      record.origin.offset < this.#nextOffset ||
      timestamp - this.#firstTimestamp >= rules.intervalMs ||
      wallMs >= this.#scheduledAtMs ||
      (file === undefined
        ? this.#open.size >= rules.openFilesMax
        : needsNewFile(rules.compatibility, file.schema, record.value.schema));
    if (file === undefined || isDue) {
      // The file is started before the rotation, so that a rejected record does not change where files end.
      file = this.#start(directory, record);
      if (isDue) this.#rotate();
      this.#open.set(directory, file);
    } else {
      file.write(project(record.value, file.schema));
    }
    file.lastOffset = record.origin.offset;
    this.#nextOffset = record.origin.offset + 1;
    this.#lastTimestamp = record.timestamp;
    if (this.#recordCount++ === 0) {
      this.#firstOffset = record.origin.offset;
      this.#firstTimestamp = timestamp;
      this.#scheduledAtMs = rules.nextScheduled(wallMs);
    }
    if (this.#recordCount >= rules.flushSize) this.#rotate();
    return file;
  }

  /** Rotates the open files if a rule of the wall clock is due. */
  tick(wallMs: number): void {
    const hasElapsed =
      this.#rules.rotatesWhenIdle && wallMs - this.#firstTimestamp >= this.#rules.intervalMs;
    if (hasElapsed || wallMs >= this.#scheduledAtMs) this.#rotate();
  }

  #start(directory: string, record: SinkRecord): PendingFile {
    const data = record.value;
    // A record's field or topic must not lead out of the topic's directory.
    if (/(^|\/)\.\.?(\/|$)/.test(directory) || hasLoneSurrogate(directory)) {
      throw new DataError(`${JSON.stringify(directory)} is not a valid directory`);
    }
    this.#rules.checkDirectory(directory);
    const encoder = this.#rules.format.open(data.schema);
    const file = new PendingFile(directory, data.schema, record, encoder, this.#area);
    file.write(data);
    return file;
  }

  #rotate(): void {
    if (this.#recordCount === 0) return;
    const files = [...this.#open.values()];
    this.rotations.push({
      files,
      firstOffset: this.#firstOffset,
      nextOffset: this.#nextOffset,
      lastTimestamp: this.#lastTimestamp,
    });
    this.#open.clear();
    this.#recordCount = 0;
  }
}
