/**
 * The source offsets of a standalone worker: a JSON array of `{"key":…,"value":…}`, with the keys and values of the
 * offsets topic. A default file begins with `{"cluster":ID}` (`default-offset-store.ts`). Java's worker uses Java
 * serialization instead, so neither reads the other's file.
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

type FileContent = { readonly clusterId: string | null; readonly entries: readonly OffsetEntry[] };
/** The cluster that a default file belongs to, and the table that receives its offsets. */
type Owner = { readonly clusterId: string | null; readonly table: OffsetTable };

export class FileOffsetStore implements OffsetStore {
  readonly table: OffsetTable;
  private readonly path: string;
  private readonly clusterId: string | null;
  private readonly writes: SerialQueue = new SerialQueue();

  private constructor(path: string, { clusterId, table }: Owner) {
    this.path = path;
    this.clusterId = clusterId;
    this.table = table;
  }

  /** @throws {UserError} If the file exists and is not an offsets file of Odradek, or if it cannot be written. */
  static async open(
    path: string,
    owner: Owner = { clusterId: null, table: new OffsetTable() },
  ): Promise<FileOffsetStore> {
    const store = new FileOffsetStore(path, owner);
    try {
      await mkdir(dirname(path), { recursive: true });
      await store.write((await readContent(path)).entries);
    } catch (cause) {
      throw unusableFile(path, cause);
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
      if (this.clusterId !== null)
        lines.unshift(`\n${JSON.stringify({ cluster: this.clusterId })}`);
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

/** Returns the cluster that a file belongs to, or null if it names none or does not exist. Throws a `UserError`. */
export async function readClusterId(path: string): Promise<string | null> {
  try {
    return (await readContent(path)).clusterId;
  } catch (cause) {
    throw unusableFile(path, cause);
  }
}

export function unusableFile(path: string, cause: unknown): UserError {
  return new UserError(`cannot use the offsets file ${path}: ${(cause as Error).message}`, {
    cause,
  });
}

async function readContent(path: string): Promise<FileContent> {
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  });
  if (bytes.length >= 2 && bytes.readUInt16BE() === JAVA_SERIALIZATION_MAGIC) {
    throw new Error('a Java worker wrote it: set offset.storage.file.filename to another file');
  }
  const text = storedText(bytes).trim() || '[]';
  const parsed: unknown = JSON.parse(text);
  const cluster: unknown = Array.isArray(parsed) ? parsed[0]?.cluster : null;
  const clusterId = typeof cluster === 'string' ? cluster : null;
  const start = clusterId === null ? 0 : 1;
  if (!Array.isArray(parsed) || !parsed.slice(start).every((entry) => entry?.key && entry.value)) {
    throw new Error('expected an array of {"key":…,"value":…}');
  }
  const entries = jsonMembers(compactJson(text))
    .slice(start)
    .map((entry) => {
      const members = new Map(jsonMembers(entry.text).map((member) => [member.name, member.text]));
      return { key: members.get('key')!, value: members.get('value')! };
    });
  return { clusterId, entries };
}
