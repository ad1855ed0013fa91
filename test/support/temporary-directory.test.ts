import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { removeTemporaryDirectories, temporaryDirectory } from './temporary-directory.js';

it('temporary directories start empty, and are removed with their contents', () => {
  const directories = [temporaryDirectory('a name'), temporaryDirectory('a name')];
  for (const directory of directories) {
    expect(basename(directory)).toContain('a name');
    expect(readdirSync(directory)).toEqual([]);
    writeFileSync(join(directory, 'file'), '');
  }
  removeTemporaryDirectories();
  expect(directories.filter(existsSync)).toEqual([]);
});
