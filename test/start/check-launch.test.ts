/** The mistakes that `--fresh` and `restart` must find before their irreversible step. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkLaunch } from '../../src/start/check-launch.ts';
import type { LaunchPlan } from '../../src/start/launch.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** These ports count as free, so the check does not bind them. */
const freedPorts = [19_092, 19_093];
const check = (plan: Partial<LaunchPlan>) =>
  checkLaunch(
    { port: 19_092, memory: true, logLevel: 'silent', ...plan },
    { isFresh: true, freedPorts },
  );

it.each<Partial<LaunchPlan>>([
  { services: [{ kind: 'schemaRegistry', port: 19_092 }] },
  { adminPort: 19_093, services: [{ kind: 'rest', host: '0.0.0.0', port: 19_093 }] },
  { host: 'localhost', services: [{ kind: 'connect', port: 19_092 }] },
])('the check refuses two servers on one port: %j', async (plan) => {
  await expect(check(plan)).rejects.toThrow(/both use the port 1909\d/);
});

it.each<Partial<LaunchPlan>>([
  { port: 0, services: [{ kind: 'rest', port: 0 }] },
  { services: [{ kind: 'rest', host: '127.0.0.2', port: 19_092 }] },
])('the check accepts servers whose addresses differ: %j', async (plan) => {
  await expect(check(plan)).resolves.toBeUndefined();
});

it('the check refuses a size limit without a recording', async () => {
  await expect(check({ recordMegabytes: 5 })).rejects.toThrow('no file to record to');
});

it('the check refuses a recording that cannot be written, and creates none', async () => {
  const directory = temporaryDirectory();
  await expect(check({ record: join(directory, 'absent', 'tape') })).rejects.toThrow(
    'the recording cannot be written',
  );
  await check({ record: join(directory, 'tape') });
  expect(readdirSync(directory)).toEqual([]);
});
