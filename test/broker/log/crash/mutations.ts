/** Deliberate bugs that the explorer must find: a disk that misbehaves, or a store method that does nothing. */
import { vi } from 'vitest';
import { formatWithChecksum, parseLines } from '../../../../src/broker/log/checkpoints.ts';
import type { DiskCompletion, FileHandle } from '../../../../src/broker/log/disk.ts';
import { RECOVERY_POINT_FILE } from '../../../../src/broker/log/file-names.ts';
import { OffsetIndex } from '../../../../src/broker/log/segments/offset-index.ts';
import type { NewDisk } from './explorer.ts';
import type { OperationName } from './operations.ts';
import { RecordingDisk } from './recording-disk.ts';

export type Mutation = {
  readonly name: string;
  /** A workload that is known to reveal the bug. The search begins with it, which keeps the test short. */
  readonly workload: readonly OperationName[];
  readonly newDisk?: NewDisk;
  /** Changes the product; `vi.restoreAllMocks` undoes it. */
  readonly patch?: () => void;
};

class DirectoriesUnflushed extends RecordingDisk {
  override requestFlushDirectory(_path: string, flushId: number): void {
    this.later(() => ({ kind: 'flushed', flushId, error: null }));
  }
}

class WritesLate extends RecordingDisk {
  private late: (() => void)[] = [];

  override write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    _writeId: number,
  ): boolean {
    const bytes = Buffer.concat(buffers);
    this.late.push(() => super.writeSync(file, positionBytes, bytes));
    return true;
  }

  override takeCompletions(): readonly DiskCompletion[] {
    for (const write of this.late.splice(0)) write();
    return super.takeCompletions();
  }
}

class TruncatesTooLittle extends RecordingDisk {
  override truncate(file: FileHandle, sizeBytes: number): void {
    const tooMuchBytes = sizeBytes === 0 ? 0 : 10;
    super.truncate(file, Math.min(sizeBytes + tooMuchBytes, this.sizeBytes(file)));
  }
}

class CheckpointsEarly extends RecordingDisk {
  /** Writes a recovery point past the log end, which the loader clamps to the end. */
  override writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    const lines = path.endsWith(RECOVERY_POINT_FILE) ? parseLines(Buffer.from(content)) : null;
    const early = lines?.map((line) => line.replace(/(topic 0) \d+/, '$1 1000'));
    // The loader would ignore a file with a wrong checksum.
    super.writeFileAtomic(path, early ? formatWithChecksum(early) : content, durable);
  }
}

export const MUTATIONS: readonly Mutation[] = [
  {
    name: 'drop a directory flush',
    workload: ['roll', 'append', 'flush'],
    newDisk: (image, options) => new DirectoriesUnflushed(image, options),
  },
  {
    name: 'acknowledge before the write',
    workload: ['append'],
    newDisk: (image, options) => new WritesLate(image, options),
  },
  {
    name: 'skip the index trim of a truncation',
    workload: ['truncate'],
    patch: () => {
      vi.spyOn(OffsetIndex.prototype, 'truncateTo').mockImplementation(() => {});
    },
  },
  {
    name: 'truncate at the wrong point',
    workload: ['truncate'],
    newDisk: (image, options) => new TruncatesTooLittle(image, options),
  },
  {
    name: 'write the recovery point before the flush',
    workload: ['append', 'kill'],
    newDisk: (image, options) => new CheckpointsEarly(image, options),
  },
];
