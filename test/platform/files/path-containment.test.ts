import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { realPathOf } from '../../../src/platform/files/path-containment.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it.each([
  ['new', 'open/new'],
  ['../private/new', 'private/new'],
  ['inner/../new', 'private/new'],
  ['link', 'open/link'],
])('a write through a broken link to %s would reach %s', (target, expected) => {
  const top = realpathSync(temporaryDirectory());
  for (const it of ['open', 'private/inner']) mkdirSync(join(top, it), { recursive: true });
  symlinkSync('../private/inner', join(top, 'open/inner'));
  symlinkSync(target, join(top, 'open/link'));
  expect(realPathOf(join(top, 'open/link'))).toBe(join(top, expected));
});
