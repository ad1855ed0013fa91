/** Keeps the file `flushed-offset` (`storage/flushed-offset.ts`) up to date while the node runs. */
import { compareEpochOffset } from '../core/raft/log-position.ts';
import type { EpochEndOffset } from '../core/raft/raft-message.ts';
import type { Log } from '../log/log.ts';
import { FLUSHED_OFFSET_FILE, readFlushedEnd, writeFlushedEnd } from '../storage/flushed-offset.ts';
import { writeOrHalt } from './metadata-log.ts';

export class FlushedEnd {
  /** The position in the file, or null if it has none. */
  saved: EpochEndOffset | null;
  private readonly log: Log;
  private hasWarned = false;

  constructor(log: Log) {
    this.log = log;
    this.saved = readFlushedEnd(log.store.disk, log.directory);
  }

  /** Must run before the quorum learns of the fsync. */
  onFlushed(): void {
    const { log, saved } = this;
    const end = this.positionAt(log.flushedEndOffset);
    if (saved !== null && compareEpochOffset(end, saved) <= 0) return;
    try {
      writeFlushedEnd(log.store.disk, log.directory, end, false);
      this.saved = end;
    } catch (error) {
      // The former content remains a valid lower bound, so the node continues.
      if (this.hasWarned) return;
      this.hasWarned = true;
      log.store.logger.warn(
        `cannot write ${log.directory}/${FLUSHED_OFFSET_FILE}, so a restart may take damage for a torn write: ` +
          (error as Error).message,
      );
    }
  }

  /** Must run before the log loses its records from `endOffset` on. `logEnd` is where it ends now. */
  beforeTruncation(endOffset: number, logEnd: EpochEndOffset): void {
    const { log, saved } = this;
    const end = this.positionAt(endOffset);
    // A position beyond the log's end stays, because it stands for records that a damaged file has cost.
    if (saved === null || compareEpochOffset(logEnd, saved) < 0) return;
    if (compareEpochOffset(saved, end) <= 0) return;
    writeOrHalt('the flushed-offset', () => {
      writeFlushedEnd(log.store.disk, log.directory, end, true);
    });
    this.saved = end;
  }

  private positionAt(endOffset: number): EpochEndOffset {
    return { endOffset, epoch: Math.max(0, this.log.epochForOffset(endOffset - 1)) };
  }
}
