/**
 * The metadata of a committed offset, in Java's format: base64 of `02`, the partition's time, and named
 * times. It carries stream time and the progress of emitted windows across restarts.
 */
import {
  ByteStringReader,
  fromByteString,
  int32Bytes,
  int64Bytes,
  sized,
  toByteString,
  utf8Bytes,
  utf8Text,
} from '../byte-string.ts';
import { NO_TIME } from '../message.ts';

export type OffsetMetadata = {
  readonly partitionTimeMs: number;
  readonly timeByName: ReadonlyMap<string, number>;
};

export function encodeOffsetMetadata({ partitionTimeMs, timeByName }: OffsetMetadata): string {
  const entries = [...timeByName].map(([name, ms]) => sized(utf8Bytes(name)) + int64Bytes(ms));
  const times = entries.length === 0 ? '' : int32Bytes(entries.length) + entries.join('');
  return fromByteString(`\x02${int64Bytes(partitionTimeMs)}${times}`).toString('base64');
}

/**
 * Decodes the stream times in the metadata of a committed offset. Metadata that another client wrote, for example a
 * tool that reset the offsets, has no times.
 */
export function decodeOffsetMetadata(text: string): OffsetMetadata {
  const timeByName = new Map<string, number>();
  try {
    const reader = new ByteStringReader(toByteString(Buffer.from(text, 'base64')));
    const version = reader.byte();
    if (version === 1 || version === 2) {
      const partitionTimeMs = reader.int64();
      for (let left = reader.remaining > 0 ? reader.int32() : 0; left > 0; left--) {
        timeByName.set(utf8Text(reader.sized() ?? ''), reader.int64());
      }
      return { partitionTimeMs, timeByName };
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return { partitionTimeMs: NO_TIME, timeByName: new Map() };
}
