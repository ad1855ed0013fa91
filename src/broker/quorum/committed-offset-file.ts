/**
 * The file `committed-offset` in the metadata log's directory: the offset, the epoch and the fingerprint of the last record
 * that this node has applied. After a restart, it tells the node which records no leader of its history can lack.
 *
 * The file is overwritten in place and never fsynced. It counts only if the log has that very record, so a stale, torn or
 * missing file is harmless, and so is a log that has lost its end. Apache Kafka ignores the file.
 */

import type { BrokerLogger } from '../../base/logger.ts';
import { storedText } from '../../base/text/decode-text.ts';
import type { Disk } from '../log/disk.ts';
import type { RecordMarks } from './record-marks.ts';

export const COMMITTED_OFFSET_FILE = 'committed-offset';

export class CommittedOffsetFile {
  private readonly disk: Disk;
  private readonly path: string;
  private readonly marks: RecordMarks;
  private readonly logger: BrokerLogger;
  private hasWarned = false;

  constructor(disk: Disk, directory: string, marks: RecordMarks, logger: BrokerLogger) {
    this.logger = logger;
    this.disk = disk;
    this.path = `${directory}/${COMMITTED_OFFSET_FILE}`;
    this.marks = marks;
  }

  /** Returns the offset below which the file proves the log to be committed, or 0. */
  readEndOffset(): number {
    const text = storedText(this.disk.readFile(this.path));
    const offset = Number(/^\d{20}/.exec(text)?.[0] ?? -1);
    const line = this.lineOf(offset);
    // Overwriting a line that had CRLF or a byte order mark leaves its last bytes behind.
    return line !== null && text.startsWith(line) ? offset + 1 : 0;
  }

  /** Records that the record at `offset` is committed. */
  write(offset: number): void {
    const line = this.lineOf(offset);
    if (line === null) return;
    try {
      const handle = this.disk.open(this.path, true);
      try {
        this.disk.writeSync(handle, 0, Buffer.from(line, 'latin1'));
      } finally {
        this.disk.close(handle);
      }
    } catch (error) {
      // The former content remains a valid lower bound, so the node continues.
      if (this.hasWarned) return;
      this.hasWarned = true;
      this.logger.warn(
        `cannot write ${this.path}, so a restart may miss voters that were rolled back: ${(error as Error).message}`,
      );
    }
  }

  /** All lines have the same length, so that each one replaces its predecessor completely. */
  private lineOf(offset: number): string | null {
    const mark = this.marks.at(offset);
    if (mark === null) return null;
    const pad = (value: number | null, width: number): string => String(value).padStart(width, '0');
    return `${pad(offset, 20)} ${pad(mark.epoch, 10)} ${pad(mark.fingerprint, 10)}\n`;
  }
}
