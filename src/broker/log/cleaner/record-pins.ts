/** Lets the owner of a compacted topic keep records that a later record with the same key supersedes. */
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import type { Segment } from '../segments/segment.ts';
import type { Task } from '../tasks/task.ts';
import { SegmentReader } from './segment-reader.ts';
import type { SlicePacer } from './slice-pacer.ts';

/** Sees the records of one compaction round in their order. It must not pin a record that a tombstone follows. */
export interface RecordPins {
  add(offset: number, key: Buffer, value: Buffer | null): void;
  offsets(): ReadonlySet<number>;
}

export type PinScan = {
  readonly segments: readonly Segment[];
  /** The round keeps all records from this offset on, and relies on none of them. */
  readonly endOffset: number;
  readonly input: Buffer;
  readonly pacer: SlicePacer;
  readonly decompressedBytesMax: number;
};

export function* findPinnedOffsets(pins: RecordPins, scan: PinScan): Task<ReadonlySet<number>> {
  const { pacer } = scan;
  const cursor = new RecordCursor();
  for (const segment of scan.segments) {
    const reader = new SegmentReader(segment, scan.input);
    for (let position = 0; position < segment.sizeBytes; position += reader.batchBytes) {
      yield* reader.load(position);
      pacer.movedBytes += reader.batchBytes;
      yield* pacer.open(cursor, reader.buffer, reader.at, scan.decompressedBytesMax);
      while (cursor.next() && cursor.offset < scan.endOffset) {
        const key = cursor.key();
        if (key !== null) pins.add(cursor.offset, key, cursor.value());
        if (pacer.isSpentAfter(cursor.recordEnd - cursor.recordStart)) yield 'slice';
      }
      cursor.clear();
    }
  }
  return pins.offsets();
}
