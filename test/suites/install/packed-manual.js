// The manual inside the npm package must be readable without the repository.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryDirectory } from '../../support/run.js';
import { packedFile, run } from './project.js';

async function checkLinks() {
  const cwd = temporaryDirectory('package');
  await run('tar', ['xzf', await packedFile(), '--strip-components=1'], { cwd });
  const links = readdirSync(cwd, { recursive: true })
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => {
      const text = readFileSync(join(cwd, page), 'utf8').replace(/`[^`\n]*`/g, '');
      const targets = text.match(/(?<=\]\()(?!https?:)[^)#\s]+/g) ?? [];
      return targets.map((target) => ({ page, path: join(dirname(page), target) }));
    });
  assert.ok(links.some(({ path }) => path.startsWith('docs/examples/')));
  assert.deepEqual(
    links.filter(({ path }) => !existsSync(join(cwd, path))),
    [],
  );
}

export const packedManualCases = [
  { table: 'The package', row: 'the manual', column: 'links', isQuick: true, run: checkLinks },
];
