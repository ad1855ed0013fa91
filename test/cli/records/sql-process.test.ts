import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const ODRADEK = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const directory = temporaryDirectory();
let bootstrap: string[];

function newTemporaryDirectory() {
  const path = temporaryDirectory('tmp');
  // Newer versions of Node keep their compile cache in the same directory.
  return {
    path,
    env: { ...process.env, TMPDIR: path, TEMP: path, NODE_DISABLE_COMPILE_CACHE: '1' },
  };
}

beforeAll(async () => {
  buildProgram();
  const broker = new Odradek(['start', '--memory', '--port', '0']);
  bootstrap = ['-b', (await broker.serving())[0]!];
  const values = Array.from({ length: 3 }, () => 'x'.repeat(10_000));
  expect(await new Odradek(['produce', 'pages', ...values, ...bootstrap]).ended).toBe(0);
});

afterAll(killAll);

it('stops a running query on SIGINT and leaves no file behind', async () => {
  const { path, env } = newTemporaryDirectory();
  const output = join(directory, 'endless.csv');
  const endless = 'from range(1000000000000000) where range < 100000 or hash(range) = 1';
  const query = `from pages; copy (${endless}) to '${output}'`;
  const program = new Odradek(['sql', query, ...bootstrap], { env });
  await waitUntil(
    () => existsSync(output),
    () => `the query to start: ${program.output}`,
  );
  expect(await program.stop('SIGINT')).toBe(130);
  expect(program.output).not.toMatch(/^ +at /m);
  expect(readdirSync(path), program.output).toEqual([]);
});

it('reports that the copy of a topic does not fit, and leaves no file behind', async () => {
  const { path, env } = newTemporaryDirectory();
  // The limit is in blocks of 512 bytes. It leaves room for DuckDB's empty database.
  const limited = ['-c', 'ulimit -f 28; exec "$@"', 'sh', process.execPath, ODRADEK];
  const run = promisify(execFile)('sh', [...limited, 'sql', 'from pages', ...bootstrap], { env });
  await expect(run).rejects.toMatchObject({
    stdout: '',
    stderr: expect.stringContaining('set TMPDIR to one with enough space'),
  });
  expect(readdirSync(path)).toEqual([]);
});
