/** With `log.dir`, earlier releases stored the certificate of `--tls` in the working directory. */
import * as fs from 'node:fs';
import { rootCertificates } from 'node:tls';
import { beforeEach, expect, it } from 'vitest';
import { planStart } from '../../src/cli/start/plan-start.ts';
import { openSecurity } from '../../src/start/security/security.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const FILES = ['ca.pem', 'broker-certificate.pem', 'broker-key.pem'];
const textOf = (path: string): string => fs.readFileSync(path, 'utf8');

async function caWith(override: string): Promise<string> {
  const plan = await planStart({ override: [override], user: [], connectPlugin: [], tls: true });
  const { tls } = await openSecurity(plan);
  expect(textOf(tls!.caFile)).toBe(tls!.ca);
  return tls!.ca;
}

let earlier: string;

beforeEach(async () => {
  const origin = process.cwd();
  process.chdir(temporaryDirectory());
  earlier = await caWith('log.dirs=.');
  return () => process.chdir(origin);
});

it('--tls with log.dir copies the CA of an earlier release from the working directory', async () => {
  expect(await caWith('log.dir=data')).toBe(earlier);
  expect(FILES.map((it) => textOf(`data/${it}`))).toEqual(FILES.map(textOf));
});

it("--tls keeps the earlier CA in the working directory if log.dir has a user's ca.pem", async () => {
  fs.mkdirSync('data');
  fs.writeFileSync('data/ca.pem', rootCertificates[0]!);
  expect(await caWith('log.dir=data')).toBe(earlier);
  expect(textOf('data/ca.pem')).toBe(rootCertificates[0]);
});

it('a CA that was generated in log.dir wins over the one in the working directory', async () => {
  const generated = await caWith('log.dirs=data');
  expect(generated).not.toBe(earlier);
  expect(await caWith('log.dir=data')).toBe(generated);
});

it.each(FILES)("--tls with log.dir ignores a working directory with a user's %s", async (name) => {
  fs.writeFileSync(name, rootCertificates[0]!);
  const before = FILES.map(textOf);
  expect(before).not.toContain(await caWith('log.dir=data'));
  expect(FILES.map(textOf)).toEqual(before);
});
