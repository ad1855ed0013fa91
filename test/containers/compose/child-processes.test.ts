import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { runtimeVariables } from '../../../src/containers/runtime-variables.ts';
import { buildProgram } from '../../cli/program-process.ts';
import { checkSeededStack } from '../../support/seeded-stack.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const LAUNCHER = join(import.meta.dirname, '../../../bin/odradek.js');

beforeAll(buildProgram);

it.each([
  ['an option of Node', ['--env-file=.env'], {}],
  ['TMPDIR', [], { TMPDIR: 't' }],
])(
  "a stack's tools run although %s has a relative path",
  async (_, options, variables) => {
    const cwd = temporaryDirectory();
    writeFileSync(join(cwd, '.env'), 'SHOP=1\n');
    mkdirSync(join(cwd, 't'));
    const env = { ...process.env, ...variables };
    const odradek = async (args: string[]) =>
      (await promisify(execFile)(process.execPath, [...options, LAUNCHER, ...args], { cwd, env }))
        .stdout;
    await checkSeededStack(cwd, odradek, [process.execPath, LAUNCHER]);
  },
  120_000,
);

it("a stack's child process gets the paths of libraries, and no other variable of the host", () => {
  const cache = join(tmpdir(), 'cache');
  const host = {
    LD_LIBRARY_PATH: '/opt/lib',
    ODRADEK_CACHE: cache,
    NODE_OPTIONS: '--inspect',
    AWS_SECRET_ACCESS_KEY: 'secret',
  };
  expect(runtimeVariables(host)).toEqual({
    LD_LIBRARY_PATH: '/opt/lib',
    ODRADEK_CACHE: cache,
  });
});
