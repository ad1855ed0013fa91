/**
 * A sorted run: an immutable file with the entries that one commit or one merge wrote to a task's tables.
 *
 * Each table has a section of blocks in key order. A block holds entries, then the 16-bit position of each entry, then
 * their 16-bit count. An entry is a varint of twice the key's size, plus 1 for a tombstone, then the key and the value.
 * The indexes and filters of the sections stay in memory. A durable file repeats them in a footer: the size of a JSON
 * text, that text, and the filters in the machine's byte order.
 */
import { crc32c } from '../../../base/crc32c.ts';
import type { ByteString } from '../byte-string.ts';
import { DamagedStateError } from '../errors.ts';
import type { StoredFile } from './medium.ts';

export type SectionIndex = {
  readonly table: string;
  readonly firstKey: ByteString;
  /** The last key of each block. */
  readonly lastKeys: ByteString[];
  /** The position of each block in the file, and the end of the last one. */
  readonly positions: number[];
  /** The CRC-32C of each block. Empty if the file is not durable. */
  readonly checksums: number[];
  /** The number of entries, including tombstones. */
  count: number;
};

export type Section = SectionIndex & { readonly filter: Int32Array; readonly file: StoredFile };

/** What the manifest records about a run. */
export type RunInfo = {
  readonly id: number;
  readonly sizeBytes: number;
  readonly footerPosition: number;
  readonly footerChecksum: number;
};

export type Run = {
  readonly info: RunInfo;
  readonly file: StoredFile;
  readonly sections: readonly Section[];
};

export function sectionsOf(runs: readonly Run[], table: string): Section[] {
  return runs.flatMap((run) => run.sections.filter((it) => it.table === table));
}

export function bytesOf({ positions }: Section): number {
  return positions.at(-1)! - positions[0]!;
}

export function encodeFooter(sections: readonly Section[]): Buffer {
  const indexes = sections.map(({ filter, file: _, ...index }) => ({
    ...index,
    words: filter.length,
  }));
  const text = Buffer.from(JSON.stringify(indexes), 'latin1');
  const size = Buffer.alloc(4);
  size.writeUInt32BE(text.length);
  return Buffer.concat([size, text, ...sections.map(({ filter }) => Buffer.from(filter.buffer))]);
}

/** @throws {DamagedStateError} If the file is missing, or does not match the manifest. */
export function openRun(info: RunInfo, file: StoredFile | undefined): Run {
  const { id, sizeBytes, footerPosition } = info;
  if (file?.sizeBytes !== sizeBytes) {
    throw new DamagedStateError(`file ${id} has ${file?.sizeBytes ?? 0} of its ${sizeBytes} bytes`);
  }
  const footer = file.read(footerPosition, sizeBytes - footerPosition);
  if (crc32c(footer, 0, footer.length) !== info.footerChecksum) {
    throw new DamagedStateError(`the index of file ${id} does not match its checksum`);
  }
  let position = 4 + footer.readUInt32BE();
  const indexes: (SectionIndex & { words: number })[] = JSON.parse(
    footer.toString('latin1', 4, position),
  );
  const sections = indexes.map(({ words, ...index }) => {
    const filter = new Int32Array(words);
    position += footer.copy(Buffer.from(filter.buffer), 0, position);
    return { ...index, filter, file };
  });
  return { info, file, sections };
}
