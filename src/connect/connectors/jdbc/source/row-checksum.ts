/** The checksum of a row's values, with which a stored offset tells its row from another one with the same id. */
import { crc32c } from '../../../../base/crc32c.ts';
import { toBuffer } from '../../../../base/to-buffer.ts';
import type { Row } from '../databases/database.ts';

const PART_LENGTH = 32 * 1024;

/** Returns the CRC-32C of a JSON array of the cells' texts. It reads a cell in parts, because a copy may not fit in memory. */
export function checksumOf(row: Row): number {
  let crc = 0;
  const add = (text: string): void => {
    const bytes = Buffer.from(text);
    crc = crc32c(bytes, 0, bytes.length, crc);
  };
  add('[');
  for (const [index, cell] of row.entries()) {
    if (index > 0) add(',');
    add(cell === null ? 'null' : '"');
    if (cell === null) continue;
    for (const part of cell instanceof Uint8Array ? hexParts(cell) : jsonParts(cell.toString()))
      add(part);
    add('"');
  }
  add(']');
  return crc;
}

function* hexParts(bytes: Uint8Array): Generator<string> {
  for (let at = 0; at < bytes.length; at += PART_LENGTH)
    yield toBuffer(bytes).toString('hex', at, at + PART_LENGTH);
}

function* jsonParts(text: string): Generator<string> {
  for (let at = 0; at < text.length; ) {
    const splitsPair = (text.codePointAt(at + PART_LENGTH - 1) ?? 0) > 0xffff;
    const end = at + PART_LENGTH + (splitsPair ? 1 : 0);
    yield JSON.stringify(text.slice(at, end)).slice(1, -1);
    at = end;
  }
}
