import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readProject } from '../../../src/containers/compose/file/project.ts';
import { SetUpStamps } from '../../../src/containers/compose/set-up-stamps.ts';

/** A project with a formatted broker, and a path outside its data directory. */
function newProject() {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'compose.yaml');
  writeFileSync(
    file,
    'services: { kafka: { image: apache/kafka }, init: { image: apache/kafka } }',
  );
  const dataDir = join(directory, 'data');
  mkdirSync(join(dataDir, 'kafka'), { recursive: true });
  writeFileSync(join(dataDir, 'kafka/meta.properties'), 'directory.id=q6cS0CJwQpqbPGLwTjqUdg\n');
  const project = readProject({ files: [file], profiles: [], directory, environment: {} });
  return {
    stamps: new SetUpStamps(dataDir, project),
    init: project.services.find(({ name }) => name === 'init')!,
    stamp: join(dataDir, 'init.set-up'),
    outside: join(directory, 'outside'),
  };
}

it.each(['', '.tmp'])('a link at init.set-up%s does not lead a stamp to another file', (suffix) => {
  const { stamps, init, stamp, outside } = newProject();
  writeFileSync(outside, 'mine');
  symlinkSync(outside, stamp + suffix);
  stamps.add(init, []);
  expect(readFileSync(outside, 'utf8')).toBe('mine');
  expect(stamps.has(init)).toBe(true);
});

it.each(['', '.tmp'])('a dangling link at init.set-up%s creates no file', (suffix) => {
  const { stamps, init, stamp, outside } = newProject();
  symlinkSync(outside, stamp + suffix);
  stamps.add(init, []);
  expect(existsSync(outside)).toBe(false);
  expect(stamps.has(init)).toBe(true);
});

it('a stamp is not read through a link', () => {
  const { stamps, init, stamp, outside } = newProject();
  stamps.add(init, []);
  renameSync(stamp, outside);
  symlinkSync(outside, stamp);
  expect(stamps.has(init)).toBe(false);
});
