/** In each set-up of a private registry, Odradek succeeds or fails as `npm install` does. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'rolldown';
import { beforeAll, expect, it } from 'vitest';
import { findLazyPackages } from '../../../config/build/lazy-packages.js';
import { installPackages } from '../../../src/install/install-packages.ts';
import { loadNpmOptions } from '../../../src/install/npm-config.ts';
import { PackageRegistry } from '../../../src/install/package-registry.ts';
import { root } from '../../support/run.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram } from '../program-process.ts';
import {
  addNpm,
  failureOf,
  locked,
  npmInstall,
  type Place,
  prepare,
  SETUPS,
  TOKEN,
} from './npm-setups.ts';

const bundle = temporaryDirectory();
const script = join(bundle, 'download.mjs');

// Like the CLI, the script uses the bundled copies of npm's libraries, which load much faster than their own files.
beforeAll(async () => {
  buildProgram();
  const input = join(import.meta.dirname, 'download.js');
  await build({ input, platform: 'node', plugins: [findLazyPackages], output: { file: script } });
  cpSync(join(root, 'dist/bundle/packages'), join(bundle, 'packages'), { recursive: true });
});

function download({ home, env, cwd }: Place): Promise<unknown> {
  const args = [script, JSON.stringify(locked), join(home, 'out')];
  return promisify(execFile)(process.execPath, args, { env, cwd });
}

const cases = Object.entries(SETUPS);

it.each(cases.filter(([, it]) => !it.needsProcess))('without npm: %s', async (_, setup) => {
  const { home, env, cwd } = await prepare(setup);
  const registry = new PackageRegistry(await loadNpmOptions(env, cwd));
  const failure = await failureOf(installPackages([locked], join(home, 'out'), registry));
  expect(failure).toEqual(setup.fails ? expect.stringContaining('cannot download') : null);
  expect(existsSync(join(home, 'out', locked.path, 'package.json'))).toBe(!setup.fails);
});

it.each(cases)('as npm install: %s', async (_, setup) => {
  const own = await prepare(setup);
  if (setup.needsProcess || setup.cwd !== undefined) addNpm(own.home);
  expect(await failureOf(download(own))).toEqual(
    setup.fails ? expect.stringContaining('cannot download') : null,
  );
});

it("installs offline from npm's cache", async () => {
  const place = await prepare({ npmrc: TOKEN });
  const offline = { ...place, env: { ...place.env, NPM_CONFIG_OFFLINE: 'true' } };
  await expect(download(offline)).rejects.toThrow('no cached response');
  await npmInstall(place);
  await download(offline);
  expect(existsSync(join(place.home, 'out', locked.path, 'package.json'))).toBe(true);
});
