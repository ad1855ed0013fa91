import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import sqlite from 'node-sqlite3-wasm';
import { afterAll } from 'vitest';
import { describeJdbc } from './jdbc-cases.ts';

const directory = mkdtempSync(join(tmpdir(), 'odradek-sqlite-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
let count = 0;
const path = () => join(directory, `${count}.db`);

describeJdbc('SQLite', {
  kind: 'sqlite',
  async create() {
    count++;
    return { 'connection.url': `jdbc:sqlite:${path()}` };
  },
  async sql(text) {
    const database = new sqlite.Database(path());
    try {
      const rows = text.startsWith('select') ? database.all(text) : (database.exec(text) ?? []);
      const asText = ([name, value]: [string, unknown]) => [
        name,
        value === null ? null : String(value),
      ];
      return rows.map((row) => Object.fromEntries(Object.entries(row).map(asText)));
    } finally {
      database.close();
    }
  },
});
