/** What a script sees of the modes and directories of its mounts and its image. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Header } from 'tar';
import { expect, it } from 'vitest';
import type { ComposeMount } from '../../../src/containers/compose/file/service.ts';
import { MountedFiles, SharedFiles } from '../../../src/containers/compose/mounted-files.ts';
import { findImage, otherImage, workingDirectoryOf } from '../../../src/containers/image/images.ts';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import type { Machine } from '../../../src/containers/shell/machine.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { inputOf } from '../../../src/interpreter/process.ts';
import { temporaryDirectory } from '../../support/run.js';

const CONFLUENT = 'confluentinc/cp-kafka:7.6.0';

async function outputOf(script: string, files: MemoryFiles, name = CONFLUENT): Promise<string> {
  const image = findImage(name) ?? otherImage(name);
  files.directories.add(workingDirectoryOf(image));
  let output = '';
  const out = (data: Buffer | string) => (output += data);
  const machine = { files, image, user: '', tools: { kafkaToolNames: [] } } as unknown as Machine;
  await runProgram(['bash', '-c', script], {
    machine: { ...machine, system: realSystemOf(machine) },
    startup: null,
    signal: new AbortController().signal,
    directory: workingDirectoryOf(image),
    environment: new Map(),
    input: inputOf(''),
    out,
    log: out,
    err: () => {},
    depth: 0,
  });
  return output.trim().replaceAll('\n', ' ');
}

function mounted(mounts: Record<string, ComposeMount>, shared?: SharedFiles): MountedFiles {
  return new MountedFiles(new Map(Object.entries(mounts)), shared);
}

it('a mounted script has the mode that it has on the host, until a service changes it', async () => {
  const path = temporaryDirectory('scripts');
  writeFileSync(join(path, 'plain'), 'echo ran', { mode: 0o644 });
  writeFileSync(join(path, 'program'), 'echo ran', { mode: 0o755 });
  const shared = new SharedFiles();
  const run = (script: string): Promise<string> =>
    outputOf(script, mounted({ '/s': { path } }, shared));
  expect(await run('/s/program; bash /s/plain')).toBe('ran ran');
  expect(await run('[ -x /s/plain ]; echo $?; /s/plain; echo $?')).toBe(
    process.platform === 'win32' ? '0 ran 0' : '1 126',
  );
  await run('chmod +x /s/plain');
  expect(await run('/s/plain')).toBe('ran');
});

it('a config is executable only if its mode says so', async () => {
  const content = 'echo ran';
  const files = mounted({ '/a': { content }, '/b': { content, isExecutable: true } });
  expect(await outputOf('/a; echo $?; /b', files)).toBe('126 ran');
});

it('an archive brings its modes and its empty directories', async () => {
  const archive = Buffer.alloc(5 * 512);
  new Header({ path: 'a', type: 'File', mode: 0o644, size: 0 }).encode(archive);
  new Header({ path: 'b', type: 'File', mode: 0o755, size: 0 }).encode(archive, 512);
  new Header({ path: 'd/', type: 'Directory', mode: 0o755, size: 0 }).encode(archive, 1024);
  const files = new MemoryFiles();
  await files.extract('/tmp', archive);
  expect(await outputOf('cd /tmp; ./a; echo $?; ./b; echo $?; : >d/f; echo $?', files)).toBe(
    '126 0 0',
  );
});

it.each([
  [CONFLUENT, '/tmp/no/f /no/f no/f /host/no/f /volume/no/f /absent/no/f', '1'],
  [CONFLUENT, '/tmp/f f /etc/kafka/secrets/f /tmp/kafka-logs/f /volume/f /absent/f', '0'],
  [CONFLUENT, '/host/empty/f /host/node_modules/f /volume/made/f', '0'],
  ['alpine:3', '/no/f', '1'],
  ['example/tools', '/tmp/no/f /host/no/f', '1'],
  ['example/tools', '/app/f', '0'],
])('in %s, writing %s has the exit code %s', async (image, paths, status) => {
  const path = temporaryDirectory('host');
  for (const name of ['empty', 'node_modules']) mkdirSync(join(path, name));
  const mounts = {
    '/host': { path },
    '/absent': { path: join(path, 'absent') },
    '/volume': { volume: 'v' },
  };
  const shared = new SharedFiles();
  await outputOf('mkdir /volume/made', mounted(mounts, shared));
  for (const it of paths.split(' '))
    expect(await outputOf(`: >${it}; echo $?`, mounted(mounts, shared), image), it).toBe(status);
});

it("a star finds nothing in Confluent's working directory, and is refused in the root", async () => {
  const files = mounted({ '/scripts/a.sh': { content: '' } });
  expect(await outputOf('echo $PWD *', files)).toBe('/home/appuser *');
  expect(await outputOf('echo scripts/* *.json', files, 'apache/kafka')).toBe(
    'scripts/a.sh *.json',
  );
  await expect(outputOf('printf %s *', files, 'apache/kafka')).rejects.toThrow('`*`');
});

it('a banner with stars in the root only gets a warning, unless the script can read it', async () => {
  const inRoot = (script: string) => outputOf(script, mounted({}), 'apache/kafka');
  expect(await inRoot('echo *** ready')).toBe(
    'odradek: in the real image, the unquoted *** prints names of files *** ready',
  );
  for (const script of [
    'a=$(echo *)',
    'echo * | cat',
    'echo * >/tmp/a',
    '{ echo *; } >/tmp/a',
    'echo $(printf *)',
  ])
    await expect(inRoot(script)).rejects.toThrow('`*`');
});

it('the directories above a mount exist, even if its source is missing', async () => {
  const files = mounted({ '/work/out': { path: join(temporaryDirectory('host'), 'missing') } });
  expect(await outputOf('echo a >/work/b; mkdir /work/c; echo $?; cat /work/b', files)).toBe('0 a');
});

it('a script that is not UTF-8 is refused, because its bytes would change', async () => {
  const path = temporaryDirectory('scripts');
  writeFileSync(join(path, 'ansi'), '\necho Köln', 'latin1');
  writeFileSync(join(path, 'clean'), '\necho Köln');
  const run = (script: string) => outputOf(script, mounted({ '/s': { path } }));
  await expect(run('bash /s/ansi')).rejects.toThrow(
    'it reads /s/ansi, whose line 2 is not valid UTF-8',
  );
  expect(await run('bash /s/clean')).toBe('Köln');
});
