/** Reads the entries of sorted runs, in the format that `run.ts` describes. */
import { crc32c } from '../../../base/crc32c.ts';
import type { ByteString } from '../byte-string.ts';
import { DamagedStateError } from '../errors.ts';
import { findKey } from '../stores/sorted-map.ts';
import type { Section } from './run.ts';

/** The room for one block of ordinary entries. A larger block gets a buffer of its own. */
const ROOM_BYTES = 4096;
const NO_BLOCK: Buffer = Buffer.alloc(0);

/** A position in one section. It keeps the block that it read last. */
export class Cursor {
  readonly section: Section;
  /** The key at the position, or null beyond either end of the section. */
  key: ByteString | null = null;
  private readonly onDamage: (error: DamagedStateError) => void;
  private room: Buffer | undefined;
  private block: Buffer = NO_BLOCK;
  private blockIndex = -1;
  private count = 0;
  /** Where the block's list of entry positions begins. */
  private listStart = 0;
  private index = 0;
  private keyStart = 0;
  private keyEnd = 0;
  private isTombstone = false;

  constructor(section: Section, onDamage: (error: DamagedStateError) => void) {
    this.section = section;
    this.onDamage = onDamage;
  }

  /** The value at the position, or null for a tombstone. */
  get value(): ByteString | null {
    if (this.isTombstone) return null;
    const end = this.index + 1 < this.count ? this.entryStart(this.index + 1) : this.listStart;
    return this.block.toString('latin1', this.keyEnd, end);
  }

  /** Returns the value of a key, null for a tombstone, or undefined if the section lacks the key. */
  get(key: ByteString): ByteString | null | undefined {
    return this.find(key) && this.compareTo(key) === 0 ? this.value : undefined;
  }

  /** Moves to the first key that is not below `key`. */
  seek(key: ByteString): void {
    this.key = this.find(key) ? this.readKey() : null;
  }

  /** Moves to the last key that is below `key`, or to the last of all if `key` is null. */
  seekBefore(key: ByteString | null): void {
    if (key === null || !this.find(key)) {
      this.load(this.section.lastKeys.length - 1);
      this.index = this.count;
    }
    this.move(-1);
  }

  move(step: 1 | -1): void {
    let index = this.index + step;
    if (index < 0 || index === this.count) {
      const blockIndex = this.blockIndex + step;
      if (blockIndex < 0 || blockIndex === this.section.lastKeys.length) {
        this.key = null;
        return;
      }
      this.load(blockIndex);
      index = step === 1 ? 0 : this.count - 1;
    }
    this.select(index);
    this.key = this.readKey();
  }

  /** Selects the first entry whose key is not below `key`. Returns false if there is none. */
  private find(key: ByteString): boolean {
    const { lastKeys } = this.section;
    const blockIndex = findKey(lastKeys, key);
    if (blockIndex === lastKeys.length) return false;
    this.load(blockIndex);
    let low = 0;
    for (let high = this.count - 1; low < high; ) {
      const middle = (low + high) >>> 1;
      this.select(middle);
      if (this.compareTo(key) < 0) low = middle + 1;
      else high = middle;
    }
    this.select(low);
    return true;
  }

  private load(blockIndex: number): void {
    if (blockIndex === this.blockIndex) return;
    const { file, positions, checksums } = this.section;
    const position = positions[blockIndex]!;
    const length = positions[blockIndex + 1]! - position;
    const isDurable = checksums.length > 0;
    if (isDurable) this.room ??= Buffer.allocUnsafeSlow(ROOM_BYTES);
    this.blockIndex = -1;
    const block = file.read(position, length, this.room);
    if (isDurable && crc32c(block, 0, length) !== checksums[blockIndex]) {
      const error = new DamagedStateError(
        `a block of table "${this.section.table}" does not match its checksum`,
      );
      this.onDamage(error);
      throw error;
    }
    this.block = block;
    this.blockIndex = blockIndex;
    this.count = (block[length - 2]! << 8) | block[length - 1]!;
    this.listStart = length - 2 - 2 * this.count;
  }

  private entryStart(index: number): number {
    const at = this.listStart + 2 * index;
    return (this.block[at]! << 8) | this.block[at + 1]!;
  }

  private select(index: number): void {
    const { block } = this;
    let position = this.entryStart(index);
    let head = 0;
    for (let shift = 0, byte = 128; byte >= 128; shift += 7) {
      byte = block[position++]!;
      head |= (byte & 127) << shift;
    }
    this.index = index;
    this.keyStart = position;
    this.keyEnd = position + (head >>> 1);
    this.isTombstone = (head & 1) === 1;
  }

  private compareTo(key: ByteString): number {
    const { block, keyStart } = this;
    const length = this.keyEnd - keyStart;
    const shared = Math.min(length, key.length);
    for (let at = 0; at < shared; at++) {
      const difference = block[keyStart + at]! - key.charCodeAt(at);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  private readKey(): ByteString {
    return this.block.toString('latin1', this.keyStart, this.keyEnd);
  }
}

/** Returns the cursor whose key comes next, or undefined at the end. Of equal keys, the first cursor's wins. */
export function leadingCursor(cursors: readonly Cursor[], isReverse: boolean): Cursor | undefined {
  let leader: Cursor | undefined;
  for (const cursor of cursors) {
    const { key } = cursor;
    if (key === null) continue;
    if (leader === undefined || (isReverse ? key > leader.key! : key < leader.key!))
      leader = cursor;
  }
  return leader;
}

/** Moves all cursors that are at `key` to their next entry. */
export function movePast(cursors: readonly Cursor[], key: ByteString, isReverse: boolean): void {
  for (const cursor of cursors) if (cursor.key === key) cursor.move(isReverse ? -1 : 1);
}
