/**
 * Samples the bytes that a broker sends or writes, for comparison in a replay. Short chunks are recorded whole. For
 * long ones, both ends and a checksum of the middle are recorded. Record batches need no extra checksum, because their
 * header contains a CRC.
 */
import { crc32c } from '../../base/crc32c.ts';
import { beginsWithBatch } from '../../broker/inspect/batch-headers.ts';
import type { EventReader } from './event-reader.ts';
import type { EventWriter } from './event-writer.ts';

const WHOLE_BYTES_MAX = 1024;
const END_BYTES = 256;
const SHOWN_BYTES = 16;

export type ChunkDifference = {
  /**
   * Position of the first differing byte, counted across all chunks. For a difference in the middle of a long chunk, of
   * which only a checksum is recorded, it is the position where that middle part starts.
   */
  readonly positionBytes: number;
  /** Description of the difference, for messages. */
  readonly text: string;
};

export function writeSamples(writer: EventWriter, chunks: readonly Uint8Array[]): void {
  writer.number(chunks.length);
  for (let i = 0; i < chunks.length; i++) {
    const chunk = chunks[i]!;
    const { length } = chunk;
    writer.number(length);
    if (length <= WHOLE_BYTES_MAX) writer.copy(chunk);
    else {
      writer.copy(chunk.subarray(0, END_BYTES));
      writer.copy(chunk.subarray(length - END_BYTES));
      writer.number(middleSum(chunk));
    }
  }
}

/** Skips recorded samples without comparing them. */
export function skipSamples(reader: EventReader): void {
  for (let count = reader.number(); count > 0; count--) {
    const length = reader.number();
    const isWhole = length <= WHOLE_BYTES_MAX;
    reader.take(isWhole ? length : 2 * END_BYTES);
    if (!isWhole) reader.number();
  }
}

/** Compares chunks with their recorded samples. Returns the first difference, or null if they match. */
export function compareSamples(
  reader: EventReader,
  chunks: readonly Uint8Array[],
): ChunkDifference | null {
  const count = reader.number();
  let positionBytes = 0;
  for (let i = 0; i < count; i++) {
    const difference = compareSample(reader, chunks[i] ?? Buffer.alloc(0), positionBytes);
    if (difference !== null) return difference;
    positionBytes += chunks[i]!.length;
  }
  if (count === chunks.length) return null;
  return {
    positionBytes,
    text: `the data continues past byte ${positionBytes}, where the recorded data ends`,
  };
}

function compareSample(
  reader: EventReader,
  chunk: Uint8Array,
  startBytes: number,
): ChunkDifference | null {
  const length = reader.number();
  const isWhole = length <= WHOLE_BYTES_MAX;
  const head = reader.take(isWhole ? length : END_BYTES);
  const inHead = compareBytes(head, chunk.subarray(0, head.length), startBytes);
  if (inHead !== null) return inHead;
  if (length !== chunk.length) {
    const text = `the chunk at byte ${startBytes} has ${chunk.length} bytes, but the recording has ${length}`;
    return { positionBytes: startBytes, text };
  }
  if (isWhole) return null;
  const endStart = length - END_BYTES;
  const end = reader.take(END_BYTES);
  const inEnd = compareBytes(end, chunk.subarray(endStart), startBytes + endStart);
  const isSameMiddle = reader.number() === middleSum(chunk);
  if (isSameMiddle) return inEnd;
  const positionBytes = startBytes + END_BYTES;
  const text = `the data differs from the recording between bytes ${positionBytes} and ${startBytes + endStart}`;
  return { positionBytes, text };
}

function compareBytes(
  then: Uint8Array,
  now: Uint8Array,
  startBytes: number,
): ChunkDifference | null {
  const at = then.findIndex((byte, i) => byte !== now[i]);
  if (at < 0) return null;
  const positionBytes = startBytes + at;
  const [before, after] = [then, now].map((bytes) => {
    const shown = Buffer.from(bytes.subarray(at, at + SHOWN_BYTES));
    return shown.length === 0 ? 'nothing' : shown.toString('hex');
  });
  return {
    positionBytes,
    text: `at byte ${positionBytes} the recording has ${before}, but the replay has ${after}`,
  };
}

function middleSum(chunk: Uint8Array): number {
  return beginsWithBatch(chunk) ? 0 : crc32c(chunk, END_BYTES, chunk.length - END_BYTES);
}
