/**
 * The source offsets of a standalone worker: a JSON array of `{"key":…,"value":…}`, with the keys and values of the
 * offsets topic. Java's worker uses Java serialization instead, so neither reads the other's file.
 */

import { mkdir, open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { compactJson, jsonMembers } from '../../../base/json/json-members.ts';
import { storedText } from '../../../base/text/decode-text.ts';
import { UserError } from '../../../base/user-error.ts';
import { withoutLink } from '../../../platform/files/symbolic-links.ts';
import { SerialQueue } from '../../../platform/serial-queue.ts';
import { type OffsetEntry, type OffsetStore, OffsetTable } from './offset-store.ts';

const JAVA_SERIALIZATION_MAGIC = 0xaced;

export class FileOffsetStore implements OffsetStore {
  readonly table: OffsetTable = new OffsetTable();
  private readonly path: string;
  private readonly writes: SerialQueue = new SerialQueue();

  private constructor(path: string) {
    this.path = path;
  }

  /** @throws {UserError} If the file exists and is not an offsets file of Odradek, or if it cannot be written. */
  static async open(path: string): Promise<FileOffsetStore> {
    const store = new FileOffsetStore(path);
    try {
      await mkdir(dirname(path), { recursive: true });
      for (const entry of await readEntries(path)) store.table.apply(entry);
      await store.write([]);
    } catch (cause) {
      throw new UserError(`cannot use the offsets file ${path}: ${(cause as Error).message}`, {
        cause,
      });
    }
    return store;
  }

  async refresh(): Promise<void> {}

  /** Replaces the file atomically, so that a crash leaves either the old or the new offsets. */
  write(entries: readonly OffsetEntry[]): Promise<void> {
    return this.writes.run(async () => {
      for (const entry of entries) this.table.apply(entry);
      const lines = this.table
        .allEntries()
        .map(({ key, value }) => `\n{"key":${key},"value":${value}}`);
      const temporary = withoutLink(`${this.path}.tmp`);
      const file = await open(temporary, 'w');
      try {
        await file.writeFile(`[${lines.join(',')}\n]\n`);
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(temporary, this.path);
    });
  }

  close(): Promise<void> {
    return this.writes.run(async () => {});
  }
}

async function readEntries(path: string): Promise<OffsetEntry[]> {
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  });
  if (bytes.length >= 2 && bytes.readUInt16BE() === JAVA_SERIALIZATION_MAGIC) {
    throw new Error('a Java worker wrote it: set offset.storage.file.filename to another file');
  }
  const text = storedText(bytes).trim() || '[]';
  const parsed: unknown = JSON.parse(text);
  if (!Array.isArray(parsed) || !parsed.every((entry) => entry?.key && entry.value)) {
    throw new Error('expected an array of {"key":…,"value":…}');
  }
  return jsonMembers(compactJson(text)).map((entry) => {
    const members = new Map(jsonMembers(entry.text).map((member) => [member.name, member.text]));
    return { key: members.get('key')!, value: members.get('value')! };
  });
}
