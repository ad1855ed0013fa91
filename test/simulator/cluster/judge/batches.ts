/** Reads uncompressed record batches, from the format's specification. */

export type StoredRecord = {
  readonly offset: number;
  /** The key, as Latin-1 text. */
  readonly key: string;
  /** The value, as Latin-1 text. Null for a tombstone. */
  readonly value: string | null;
  /** The value of the last header. The simulated clients give each record a unique one. */
  readonly id: string;
};

export type Batch = {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  readonly producerId: number;
  readonly isTransactional: boolean;
  readonly marker: 'commit' | 'abort' | null;
  /** The time from which compaction may remove the batch's tombstones. Infinity until a compaction has kept one. */
  readonly deleteHorizonMs: number;
  /** Empty for a control batch. */
  readonly records: readonly StoredRecord[];
};

const LENGTH_END = 12;
const MAGIC_AT = 16;
const CRC_END = 21;
const HEADER_BYTES = 61;
const TRANSACTIONAL = 0x10;
const CONTROL = 0x20;
const DELETE_HORIZON = 0x40;

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  return crc;
});

function crc32c(bytes: Buffer, from: number, to: number): number {
  let crc = -1;
  for (let at = from; at < to; at++) crc = CRC_TABLE[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8);
  return ~crc;
}

/** Returns the batches before the first one that is incomplete or damaged, and the position at which they end. */
export function readBatches(bytes: Buffer): { batches: Batch[]; endPosition: number } {
  const batches: Batch[] = [];
  let at = 0;
  while (at + HEADER_BYTES <= bytes.length) {
    const end = at + LENGTH_END + bytes.readUInt32BE(at + 8);
    if (end > bytes.length || end < at + HEADER_BYTES || bytes[at + MAGIC_AT] !== 2) break;
    if (crc32c(bytes, at + CRC_END, end) !== bytes.readInt32BE(at + CRC_END - 4)) break;
    batches.push(readBatch(bytes, at));
    at = end;
  }
  return { batches, endPosition: at };
}

/** Returns the batches of a file, and passes over damage that lies before `damagedEnd`. */
export function readAround(bytes: Buffer, damagedEnd: number): Batch[] {
  const all: Batch[] = [];
  for (let at = 0; at <= damagedEnd; at++) {
    const { batches, endPosition } = readBatches(bytes.subarray(at));
    all.push(...batches);
    at += endPosition;
  }
  // No CRC covers the base offset. Of batches at 4, 900 and 6, the second is damaged.
  return all.filter(({ lastOffset }, i) => {
    const [before, after] = [all[i - 1]?.lastOffset ?? -1, all[i + 1]?.baseOffset ?? Infinity];
    return damagedEnd === 0 || lastOffset < after || after <= before;
  });
}

/** Returns whether the bytes from `position` on are the beginning of a batch, with which a fetch response may end. */
export function isPartialBatch(bytes: Buffer, position: number): boolean {
  const left = bytes.length - position;
  return left < LENGTH_END || left < LENGTH_END + bytes.readUInt32BE(position + 8);
}

function readBatch(bytes: Buffer, start: number): Batch {
  const baseOffset = Number(bytes.readBigInt64BE(start));
  const attributes = bytes.readInt16BE(start + CRC_END);
  const records = readRecords(bytes, start, baseOffset);
  const isControl = (attributes & CONTROL) !== 0;
  const type = isControl ? records[0]?.key.charCodeAt(3) : undefined;
  return {
    baseOffset,
    lastOffset: baseOffset + bytes.readInt32BE(start + 23),
    leaderEpoch: bytes.readInt32BE(start + LENGTH_END),
    producerId: Number(bytes.readBigInt64BE(start + 43)),
    isTransactional: (attributes & TRANSACTIONAL) !== 0,
    marker: type === undefined ? null : type === 1 ? 'commit' : 'abort',
    deleteHorizonMs:
      attributes & DELETE_HORIZON ? Number(bytes.readBigInt64BE(start + 27)) : Infinity,
    records: isControl ? [] : records,
  };
}

function readRecords(bytes: Buffer, start: number, baseOffset: number): StoredRecord[] {
  let at = start + HEADER_BYTES;
  const varint = (): number => {
    let zigzag = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[at++]!;
      zigzag += (byte & 0x7f) * factor;
      if (byte < 0x80) return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    }
  };
  const text = (): string | null => {
    const length = varint();
    if (length < 0) return null;
    at += length;
    return bytes.toString('latin1', at - length, at);
  };
  return Array.from({ length: bytes.readInt32BE(start + 57) }, () => {
    varint(); // The length.
    at++; // The attributes.
    varint(); // The timestamp delta.
    const offset = baseOffset + varint();
    const [key, value] = [text() ?? '', text()];
    let id = '';
    for (let count = 2 * varint(); count > 0; count--) id = text() ?? '';
    return { offset, key, value, id };
  });
}

/** Returns the records that are not transactional, or that a commit marker among these batches decides. */
export function committedRecords(batches: readonly Batch[]): StoredRecord[] {
  const nextMarkers = new Map<number, Batch['marker']>();
  const committed: Batch[] = [];
  for (const batch of batches.toReversed()) {
    if (batch.marker !== null) nextMarkers.set(batch.producerId, batch.marker);
    else if (!batch.isTransactional || nextMarkers.get(batch.producerId) === 'commit')
      committed.push(batch);
  }
  return committed.reverse().flatMap(({ records }) => records);
}
