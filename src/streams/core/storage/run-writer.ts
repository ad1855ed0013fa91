/** Writes a sorted run, in the format that `run.ts` describes. */
import { crc32c } from '../../../base/crc32c.ts';
import { type ByteString, writeByteString } from '../byte-string.ts';
import { addToFilter, hashKey, newFilter } from './key-filter.ts';
import type { StoredFile } from './medium.ts';
import { encodeFooter, type Run, type Section } from './run.ts';

/** A block ends with the entry that makes it this large, so the position of every entry fits in 16 bits. */
const BLOCK_BYTES = 2048;
/** Blocks are appended to the file in chunks of about this size. */
const CHUNK_BYTES = 256 * 1024;

export class RunWriter {
  readonly file: StoredFile;
  private readonly id: number;
  private readonly isDurable: boolean;
  private readonly sections: Section[] = [];
  private table = '';
  private countMax = 0;
  private section: Section | null = null;
  private chunk: Buffer = Buffer.allocUnsafe(1024);
  private position = 0;
  private blockStart = 0;
  private entryStarts: number[] = [];
  private lastKey: ByteString = '';

  constructor(id: number, file: StoredFile, isDurable: boolean) {
    this.id = id;
    this.file = file;
    this.isDurable = isDurable;
  }

  /** Begins the section of a table, which will get at most `countMax` entries. */
  beginTable(table: string, countMax: number): void {
    this.endBlock();
    this.section = null;
    this.table = table;
    this.countMax = countMax;
  }

  /** Adds an entry whose key is greater than the section's others. A null value is a tombstone. */
  add(key: ByteString, value: ByteString | null): void {
    this.section ??= this.beginSection(key);
    this.section.count++;
    addToFilter(this.section.filter, hashKey(key));
    this.reserve(5 + key.length + (value?.length ?? 0));
    this.entryStarts.push(this.position - this.blockStart);
    let rest = 2 * key.length + (value === null ? 1 : 0);
    for (; rest >= 128; rest >>>= 7) this.chunk[this.position++] = (rest & 127) | 128;
    this.chunk[this.position++] = rest;
    this.write(key);
    if (value !== null) this.write(value);
    this.lastKey = key;
    if (this.position - this.blockStart >= BLOCK_BYTES) this.endBlock();
  }

  /** Completes the file. Returns null, and removes the file, if it has no entry. */
  finish(): Run | null {
    const { id, file, sections } = this;
    this.endBlock();
    this.appendChunk();
    if (sections.length === 0) {
      file.remove();
      return null;
    }
    const footerPosition = file.sizeBytes;
    let footerChecksum = 0;
    if (this.isDurable) {
      const footer = encodeFooter(sections);
      footerChecksum = crc32c(footer, 0, footer.length);
      file.append(footer);
      file.sync();
    }
    return {
      info: { id, sizeBytes: file.sizeBytes, footerPosition, footerChecksum },
      file,
      sections,
    };
  }

  private beginSection(firstKey: ByteString): Section {
    const { table, file } = this;
    const positions = [file.sizeBytes + this.position];
    const filter = newFilter(this.countMax);
    const section = {
      table,
      firstKey,
      lastKeys: [],
      positions,
      checksums: [],
      count: 0,
      filter,
      file,
    };
    this.sections.push(section);
    return section;
  }

  private write(bytes: ByteString): void {
    writeByteString(this.chunk, this.position, bytes);
    this.position += bytes.length;
  }

  private endBlock(): void {
    const { section, entryStarts } = this;
    if (section === null || entryStarts.length === 0) return;
    entryStarts.push(entryStarts.length);
    this.reserve(2 * entryStarts.length);
    const { chunk } = this;
    for (const number of entryStarts) {
      chunk[this.position++] = number >>> 8;
      chunk[this.position++] = number;
    }
    section.lastKeys.push(this.lastKey);
    section.positions.push(this.file.sizeBytes + this.position);
    if (this.isDurable) section.checksums.push(crc32c(chunk, this.blockStart, this.position));
    this.entryStarts = [];
    if (this.position >= CHUNK_BYTES) this.appendChunk();
    this.blockStart = this.position;
  }

  private appendChunk(): void {
    if (this.position > 0) this.file.append(this.chunk.subarray(0, this.position));
    this.position = 0;
  }

  private reserve(sizeBytes: number): void {
    const neededBytes = this.position + sizeBytes;
    if (neededBytes <= this.chunk.length) return;
    const chunk = Buffer.allocUnsafe(
      Math.max(neededBytes, Math.min(8 * this.chunk.length, 2 * CHUNK_BYTES)),
    );
    this.chunk.copy(chunk, 0, 0, this.position);
    this.chunk = chunk;
  }
}
