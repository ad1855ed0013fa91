/** Reads a segment batch by batch from a given position. It reads in chunks, which may complete in later ticks. */
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { batchSizeBytes, HEADER_SIZE_BYTES } from '../../../protocol/records/record-batch.ts';
import { findHeaderFault } from '../scan/batch-frame.ts';
import { FileWindow } from '../scan/file-window.ts';
import type { Segment } from '../segments/segment.ts';
import type { Task } from '../tasks/task.ts';

const PAST_END = 'a batch extends past the end of the segment';

export class SegmentReader {
  buffer: Buffer;
  /** Position of the current batch in `buffer`. Valid until the next `load`. */
  at = 0;
  batchBytes = 0;
  private readonly path: string;
  private readonly window: FileWindow;

  constructor(segment: Segment, buffer: Buffer) {
    this.buffer = buffer;
    this.path = segment.file.path;
    this.window = new FileWindow(segment.file, segment.writtenBytes, buffer);
  }

  /** Loads the batch at `positionBytes`. Throws if there is no complete batch. */
  *load(positionBytes: number): Task {
    const { window } = this;
    if (!(yield* window.load(positionBytes, HEADER_SIZE_BYTES))) this.fail(positionBytes, PAST_END);
    const at = window.at(positionBytes);
    if (findHeaderFault(window.buffer, at, Infinity) !== null)
      this.fail(positionBytes, 'invalid batch header');
    this.batchBytes = batchSizeBytes(window.buffer, at);
    if (!(yield* window.load(positionBytes, this.batchBytes))) this.fail(positionBytes, PAST_END);
    this.buffer = window.buffer;
    this.at = window.at(positionBytes);
  }

  private fail(positionBytes: number, what: string): never {
    throw new ProtocolError(`${what} at byte ${positionBytes} of ${this.path}`);
  }
}
