/**
 * Maps each key in the dirty section of a log to its latest offset (Kafka's SkimpyOffsetMap). It stores hashes instead
 * of keys. The map grows on demand up to about `log.cleaner.dedupe.buffer.size`, and is split into 256 tables so that
 * each resize is short.
 *
 * Two additional bits per offset record whether a later record has the same key. The copy phase uses them to avoid
 * hashing the keys of the dirty section again.
 */
import type { KeyHash } from './key-hash.ts';

/** Size of one offset map entry: 16 bytes of key hash and 8 bytes of offset, as in Kafka. */
export const MAP_ENTRY_BYTES = 24;
const PART_COUNT = 256;
const PART_SLOTS_MIN = 16;
const LOAD_FACTOR = 0.85;
const GROWTH_FACTOR = 1.5;
/**
 * Growth factor for one of the offset map's 256 hash tables once it has reached the size that it needs for a full map.
 * The factor is small because few keys can still be added.
 */
const LAST_GROWTH_FACTOR = 1.05;

/**
 * Maximum number of offsets for which the map stores a two-bit newest/superseded flag (16 MB in total). A longer dirty
 * section gets no flags, and every key is looked up by hash.
 */
const OFFSET_STATUSES_MAX = 2 ** 26;
const OffsetStatus = { UNKNOWN: 0, NEWEST: 1, SUPERSEDED: 2 } as const;

type Part = { hashes: Int32Array; offsets: Float64Array; count: number };

export class OffsetMap {
  /** Last offset of the dirty section that the map covers, or -1 if it covers nothing yet. */
  latestOffset = -1;
  size = 0;
  private readonly entriesMax: number;
  private readonly hash: KeyHash;
  private readonly parts: Part[] = [];
  /**
   * Number of slots that each of the 256 hash tables needs when the map is full and the keys are evenly distributed.
   */
  private readonly partSlotsFull: number;
  /**
   * Two bits for each offset from `startOffset` on. They tell whether the record is the newest with its key, is
   * superseded by a later record, or was never added to the map (`OffsetStatus`).
   */
  private readonly standings: Uint8Array;
  private readonly startOffset: number;

  /** Creates a map for the keys of the records in [startOffset, endOffset). */
  constructor(entriesMax: number, hash: KeyHash, startOffset: number, endOffset: number) {
    this.entriesMax = entriesMax;
    this.hash = hash;
    this.partSlotsFull = Math.ceil(entriesMax / PART_COUNT / LOAD_FACTOR);
    for (let i = 0; i < PART_COUNT; i++) this.parts.push(newPart(PART_SLOTS_MIN));
    const offsetCount = endOffset - startOffset;
    this.standings = new Uint8Array(
      offsetCount <= OFFSET_STATUSES_MAX ? Math.ceil(offsetCount / 4) : 0,
    );
    this.startOffset = startOffset;
  }

  get isFull(): boolean {
    return this.size >= this.entriesMax;
  }

  /** Records `offset` as the latest offset of the key. Offsets must be added in ascending order. */
  put(bytes: Buffer, keyStart: number, keySizeBytes: number, offset: number): void {
    const { hash } = this;
    hash.hash(bytes, keyStart, keySizeBytes);
    const part = this.parts[hash.a & (PART_COUNT - 1)]!;
    const slot = findSlot(part, hash.a, hash.b, hash.c, hash.d);
    const before = part.offsets[slot] as number;
    part.offsets[slot] = offset;
    if (before !== -1) this.setStanding(before, OffsetStatus.SUPERSEDED);
    this.setStanding(offset, OffsetStatus.NEWEST);
    if (before !== -1) return;
    setHash(part, slot, hash.a, hash.b, hash.c, hash.d);
    part.count++;
    this.size++;
    if (part.count > part.offsets.length * LOAD_FACTOR) grow(part, this.partSlotsFull);
  }

  /** Whether the record at `offset` is the latest known record with this key. */
  isNewest(bytes: Buffer, keyStart: number, keySizeBytes: number, offset: number): boolean {
    const standing = this.standingOf(offset);
    if (standing !== OffsetStatus.UNKNOWN) return standing === OffsetStatus.NEWEST;
    return offset >= this.find(bytes, keyStart, keySizeBytes);
  }

  private standingOf(offset: number): number {
    const index = offset - this.startOffset;
    const four = index < 0 ? undefined : this.standings[Math.floor(index / 4)];
    return four === undefined ? OffsetStatus.UNKNOWN : (four >> (2 * (index % 4))) & 3;
  }

  private setStanding(offset: number, standing: number): void {
    const index = offset - this.startOffset;
    const at = Math.floor(index / 4);
    const four = this.standings[at];
    if (four === undefined) return;
    const shift = 2 * (index % 4);
    this.standings[at] = (four & ~(3 << shift)) | (standing << shift);
  }

  /** Returns the latest offset of the key, or -1 if the key is not in the map. */
  private find(bytes: Buffer, keyStart: number, keySizeBytes: number): number {
    const { hash } = this;
    hash.hash(bytes, keyStart, keySizeBytes);
    const part = this.parts[hash.a & (PART_COUNT - 1)]!;
    return part.offsets[findSlot(part, hash.a, hash.b, hash.c, hash.d)] as number;
  }

  updateLatestOffset(offset: number): void {
    if (offset > this.latestOffset) this.latestOffset = offset;
  }
}

function newPart(slotCount: number): Part {
  return {
    hashes: new Int32Array(slotCount * 4),
    offsets: new Float64Array(slotCount).fill(-1),
    count: 0,
  };
}

/** Returns the slot that holds this hash, or the empty slot where it would be inserted. */
function findSlot(part: Part, a: number, b: number, c: number, d: number): number {
  const { hashes, offsets } = part;
  let slot = (b >>> 0) % offsets.length;
  while (offsets[slot] !== -1) {
    const at = slot * 4;
    if (hashes[at] === a && hashes[at + 1] === b && hashes[at + 2] === c && hashes[at + 3] === d) {
      return slot;
    }
    slot = slot + 1 === offsets.length ? 0 : slot + 1;
  }
  return slot;
}

function setHash(part: Part, slot: number, a: number, b: number, c: number, d: number): void {
  const at = slot * 4;
  part.hashes[at] = a;
  part.hashes[at + 1] = b;
  part.hashes[at + 2] = c;
  part.hashes[at + 3] = d;
}

function grow(part: Part, slotsFull: number): void {
  const { hashes, offsets } = part;
  const slotCount = offsets.length;
  const larger = newPart(
    slotCount < slotsFull
      ? Math.min(Math.ceil(slotCount * GROWTH_FACTOR), slotsFull)
      : Math.ceil(slotCount * LAST_GROWTH_FACTOR),
  );
  part.hashes = larger.hashes;
  part.offsets = larger.offsets;
  for (let slot = 0; slot < offsets.length; slot++) {
    const offset = offsets[slot] as number;
    if (offset === -1) continue;
    const a = hashes[slot * 4] as number;
    const b = hashes[slot * 4 + 1] as number;
    const c = hashes[slot * 4 + 2] as number;
    const d = hashes[slot * 4 + 3] as number;
    const target = findSlot(part, a, b, c, d);
    part.offsets[target] = offset;
    setHash(part, target, a, b, c, d);
  }
}
