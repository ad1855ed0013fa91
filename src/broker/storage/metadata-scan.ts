/**
 * Splits the segments of the metadata log into runs of batches that can be trusted. `log/scan` finds the intact
 * batches. The metadata log is stricter than a partition: it has no offset gaps, and only a control batch begins an epoch.
 * That reveals any damage to the two header fields that the CRC does not cover.
 */
import {
  baseOffset,
  batchSizeBytes,
  isControlBatch,
  lastOffset,
  partitionLeaderEpoch,
} from '../../protocol/records/record-batch.ts';
import type { EpochEndOffset } from '../core/raft/raft-message.ts';
import type { EpochEntry } from '../log/checkpoints.ts';
import type { Disk } from '../log/disk.ts';
import { LogFile } from '../log/file-pool.ts';
import { plainBounds } from '../log/scan/batch-order.ts';
import { describeDamage, type Hole } from '../log/scan/hole.ts';
import { type BatchVisitor, SegmentScan } from '../log/scan/segment-scan.ts';
import { runBlocking } from '../log/tasks/task.ts';

export type SegmentFile = {
  readonly path: string;
  readonly baseOffset: number;
  readonly sizeBytes: number;
};

export type FilePosition = { readonly file: SegmentFile; readonly positionBytes: number };

/** The end of a run: the offset after its last batch, that batch's epoch (-1 without one), and the next byte. */
type RunEnd = EpochEndOffset & FilePosition;

export type Fault = {
  readonly path: string;
  readonly problem: string;
  /** Whether a power loss could have caused it. */
  readonly mayBeTorn: boolean;
};

export type Run = {
  readonly startOffset: number;
  end: RunEnd;
  /** The end without the last batch, if no later batch has confirmed that batch's epoch. */
  confirmedEnd: RunEnd | null;
  readonly epochs: EpochEntry[];
  /** Where the run reaches the offset that the scan looks for. */
  wanted: FilePosition | null;
  /** What ends the run. Null at the end of the log. */
  fault: Fault | null;
};

export class MetadataScan {
  readonly runs: Run[] = [];
  private readonly disk: Disk;
  private readonly wantedOffset: number;
  private readonly restartOffsets: readonly number[];
  private open: Run | null = null;

  /** The log may restart at `restartOffsets`: a power loss can bring back the segments that a snapshot has replaced. */
  constructor(disk: Disk, wantedOffset: number, restartOffsets: readonly number[]) {
    this.disk = disk;
    this.wantedOffset = wantedOffset;
    this.restartOffsets = restartOffsets;
  }

  /** Scans the next segment from a batch on. Throws on an I/O error. */
  add(file: SegmentFile, startBytes: number, onBatch: BatchVisitor): void {
    if (startBytes === 0) this.enter(file);
    const { disk } = this;
    const bounds = plainBounds(file.baseOffset, file.sizeBytes, Infinity);
    const handle = disk.open(file.path, false);
    let seenCount = 0;
    const noteDamage = (): void => {
      if (seenCount === scan.holes.length) return;
      this.close(faultOf(file, scan.holes[seenCount++]!));
    };
    const scan: SegmentScan = new SegmentScan(
      new LogFile(file.path),
      bounds,
      (buffer, at, positionBytes) => {
        noteDamage();
        this.see(buffer, at, { file, positionBytes });
        onBatch(buffer, at, positionBytes);
      },
    );
    scan.positionBytes = startBytes;
    try {
      runBlocking({ disk, files: { use: () => handle } }, scan.run());
      noteDamage();
    } finally {
      disk.close(handle);
    }
  }

  /** Checks the epoch of the log's last batch, which no other batch can confirm, against the end of the last fsync. */
  confirmEnd(flushedEnd: EpochEndOffset): void {
    const { open } = this;
    if (open?.confirmedEnd == null || open.end.endOffset !== flushedEnd.endOffset) return;
    if (open.end.epoch !== flushedEnd.epoch) this.reject(open, 'leader epoch');
  }

  private enter(file: SegmentFile): void {
    const { open } = this;
    const endOffset = file.baseOffset;
    const start = { file, positionBytes: 0 };
    if (open !== null && open.end.endOffset !== endOffset) {
      const { file: before, endOffset: from } = open.end;
      if (from < endOffset && this.restartOffsets.includes(endOffset)) {
        open.end = { endOffset, epoch: -1, ...start };
        open.confirmedEnd = null;
      } else {
        const problem =
          from < endOffset
            ? `offsets ${from} to ${endOffset - 1} are missing after it`
            : `it overlaps the segment at offset ${endOffset}`;
        this.close({ path: before.path, problem, mayBeTorn: from < endOffset });
      }
    }
    const run = this.open ?? this.begin(endOffset, start);
    run.end = { ...run.end, ...start };
    if (endOffset === this.wantedOffset) run.wanted = start;
  }

  private see(buffer: Buffer, at: number, position: FilePosition): void {
    const [offset, epoch] = [baseOffset(buffer, at), partitionLeaderEpoch(buffer, at)];
    const isControl = isControlBatch(buffer, at);
    const { open } = this;
    if (open !== null && offset !== open.end.endOffset) {
      open.confirmedEnd = null;
      this.reject(open, 'base offset');
      return;
    }
    if (open !== null && open.end.epoch >= 0 && epoch !== open.end.epoch) {
      if (!isControl || epoch < open.end.epoch) this.reject(open, 'leader epoch');
    }
    const run = this.open ?? this.begin(offset, position);
    const { end } = run;
    if (offset === this.wantedOffset) run.wanted = position;
    if (epoch !== run.epochs.at(-1)?.leaderEpoch)
      run.epochs.push({ leaderEpoch: epoch, startOffset: offset });
    run.confirmedEnd = isControl || end.epoch < 0 ? end : null;
    const positionBytes = position.positionBytes + batchSizeBytes(buffer, at);
    run.end = { endOffset: lastOffset(buffer, at) + 1, epoch, file: position.file, positionBytes };
  }

  private begin(offset: number, position: FilePosition): Run {
    const end = { endOffset: offset, epoch: -1, ...position };
    this.open = {
      startOffset: offset,
      end,
      confirmedEnd: null,
      epochs: [],
      wanted: null,
      fault: null,
    };
    this.runs.push(this.open);
    return this.open;
  }

  /** Of two batches that disagree, the earlier one is dropped too unless it is confirmed. */
  private reject(run: Run, field: string): void {
    run.end = run.confirmedEnd ?? run.end;
    const { file, endOffset, positionBytes } = run.end;
    const problem = `offset ${endOffset} (the batch at byte ${positionBytes} or the next one has a wrong ${field})`;
    this.close({ path: file.path, problem, mayBeTorn: false });
  }

  private close(fault: Fault): void {
    if (this.open !== null) this.open.fault = fault;
    this.open = null;
  }
}

/** Bytes at the end of the file that are not recognizable as a batch can be what the disk held before a lost write. */
function faultOf({ path }: SegmentFile, hole: Hole): Fault {
  return {
    path,
    problem: describeDamage(hole),
    mayBeTorn: hole.bytes === 'torn' || hole.endOffset === Infinity,
  };
}
