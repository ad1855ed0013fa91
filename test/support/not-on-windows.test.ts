import { readdirSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { expect, it } from 'vitest';
import { ENTRIES, PORTABLE_TITLES } from './not-on-windows.ts';
import { root } from './run.js';

const folder = join(root, 'test');
const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.test\.[jt]s$/.test(file))
  .map((file) => ({ file, text: readFileSync(join(folder, file), 'utf8') }));

// Vitest has one pattern of titles for all files, so a title that another file has too would hide a test there.
it.each(ENTRIES)('Windows leaves out tests that %s alone has', (file, ...titles) => {
  expect(sources.map((it) => it.file)).toContain(normalize(file));
  for (const title of titles) {
    const found = sources.filter(({ text }) => text.includes(title)).map((it) => it.file);
    expect(found, title).toEqual([normalize(file)]);
    expect(`a group ${title}`).not.toMatch(PORTABLE_TITLES);
  }
  expect('a group another title').toMatch(PORTABLE_TITLES);
});
