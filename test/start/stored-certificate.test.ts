/** `--tls` keeps its certificate in the data directory, whether `log.dirs` or `log.dir` names it. */
import * as fs from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { planStart } from '../../src/cli/start/plan-start.ts';
import { openSecurity } from '../../src/start/security/security.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const textOf = (path: string): string => fs.readFileSync(path, 'utf8');

async function caWith(override: string): Promise<string> {
  const plan = await planStart({ override: [override], user: [], connectPlugin: [], tls: true });
  const { tls } = await openSecurity(plan);
  expect(textOf(tls!.caFile)).toBe(tls!.ca);
  return tls!.ca;
}

beforeEach(() => {
  const origin = process.cwd();
  process.chdir(temporaryDirectory());
  return () => process.chdir(origin);
});

it('--tls with log.dir uses the CA of that directory, and never that of the working directory', async () => {
  const other = await caWith('log.dirs=.');
  const generated = await caWith('log.dir=data');
  expect(generated).not.toBe(other);
  expect(await caWith('log.dir=data')).toBe(generated);
  expect(await caWith('log.dirs=data')).toBe(generated);
});
