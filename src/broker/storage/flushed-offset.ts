/**
 * The file `flushed-offset` in the metadata log's directory: an end offset and an epoch up to which the log is fsynced. It
 * tells a torn write, which no node has relied on, from damage to records that this node has acknowledged.
 *
 * Invariant: the position is never ahead of the fsynced log, unless that log was damaged. It is therefore raised after an
 * fsync, without one of its own, and lowered durably before a truncation. Apache Kafka ignores the file. Positions compare
 * as in Raft, so a log that Kafka has continued is not behind it.
 */
import { storedText } from '../../base/text/decode-text.ts';
import type { EpochEndOffset } from '../core/raft/raft-message.ts';
import { textChecksum } from '../log/checkpoints.ts';
import { type Disk, withFile } from '../log/disk.ts';

export const FLUSHED_OFFSET_FILE = 'flushed-offset';

/** Returns null if the file is missing or invalid, as it may be after a power loss. */
export function readFlushedEnd(disk: Disk, directory: string): EpochEndOffset | null {
  const text = storedText(disk.readFile(`${directory}/${FLUSHED_OFFSET_FILE}`));
  const [endOffset = 0, epoch = 0] = text.split(' ').map(Number);
  // Overwriting a line that had CRLF or a byte order mark leaves its last bytes behind.
  return text.startsWith(lineOf({ endOffset, epoch })) ? { endOffset, epoch } : null;
}

export function writeFlushedEnd(
  disk: Disk,
  directory: string,
  end: EpochEndOffset,
  isDurable: boolean,
): void {
  withFile(disk, `${directory}/${FLUSHED_OFFSET_FILE}`, true, (handle) => {
    disk.writeSync(handle, 0, Buffer.from(lineOf(end), 'latin1'));
    if (isDurable) disk.flushSync(handle);
  });
}

/** All lines have the same length, so that each one replaces its predecessor completely. */
function lineOf({ endOffset, epoch }: EpochEndOffset): string {
  const position = `${String(endOffset).padStart(20, '0')} ${String(epoch).padStart(10, '0')}`;
  return `${position} ${textChecksum(position)}\n`;
}
