/** `odradek install`, against a registry on this machine that serves the output of `npm pack`. */
import { execFileSync, execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { LIBRARY_LOCK } from '../../../src/cli/install/generated/library-lock.ts';
import { installPackages } from '../../../src/cli/install/install-library.ts';
import { PackageRegistry } from '../../../src/cli/install/package-registry.ts';
import {
  libraryDirectory,
  loadOptionalPackage,
  TESTED_VERSIONS,
} from '../../../src/platform/optional-package.ts';

const root = mkdtempSync(join(tmpdir(), 'odradek-'));
afterAll(() => rmSync(root, { recursive: true }));

/** The long paths need the prefix field of a tar header, and a pax header. */
const FILES = {
  'package.json': '{"name": "@test/library", "version": "1.0.0"}',
  [`${'a'.repeat(60)}/${'b'.repeat(60)}.js`]: 'x'.repeat(512),
  [`${'c'.repeat(110)}.js`]: 'long',
  'empty.js': '',
};
for (const [path, content] of Object.entries(FILES)) {
  mkdirSync(dirname(join(root, 'source', path)), { recursive: true });
  writeFileSync(join(root, 'source', path), content);
}
execSync('npm pack --offline --silent --no-update-notifier', { cwd: join(root, 'source') });
const TARBALL = readFileSync(join(root, 'source/test-library-1.0.0.tgz'));
const LOCKED = {
  path: 'node_modules/@test/library',
  name: '@test/library',
  version: '1.0.0',
  integrity: `sha512-${createHash('sha512').update(TARBALL).digest('base64')}`,
};

/** Starts a registry that the user's `.npmrc` names. `HOST` in `npmrc` is its address. */
async function setUp(
  respond: RequestListener,
  npmrc = 'registry=http://HOST/',
  silenceMs = 60_000,
) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(`${request.url} ${request.headers.authorization}`);
    respond(request, response);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  const home = mkdtempSync(join(root, 'home-'));
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  writeFileSync(join(home, 'npmrc'), npmrc.replaceAll('HOST', host));
  const environment = { NPM_CONFIG_USERCONFIG: join(home, 'npmrc'), TOKEN: 'secret' };
  const registry = new PackageRegistry(environment, home, silenceMs);
  const directory = join(home, 'cache', 'library');
  const forOtherPlatform = { ...LOCKED, path: 'node_modules/other', name: 'other', os: ['none'] };
  const install = (target = directory) =>
    installPackages([LOCKED, forOtherPlatform], target, registry);
  return { requests, directory, install };
}

it('unpacks the packages for this platform once, and repairs a damaged cache', async () => {
  const { requests, directory, install } = await setUp((_, response) => response.end(TARBALL));
  await install();
  await install();
  expect(requests).toEqual(['/@test/library/-/library-1.0.0.tgz undefined']);
  rmSync(join(directory, LOCKED.path, 'package.json'));
  await Promise.all([install(), install()]);
  for (const [path, content] of Object.entries(FILES))
    expect(readFileSync(join(directory, LOCKED.path, path), 'utf8')).toBe(content);
  expect(readdirSync(dirname(directory))).toEqual(['library']);
});

it.each([
  [`//HOST/npm/:_authToken=\${TOKEN}`, 'Bearer secret'],
  ['//HOST/:_auth = "YTpi"', 'Basic YTpi'],
  ['//HOST/npm/:username=a\r\n//HOST/npm/:_password=Yg==', 'Basic YTpi'],
  ['//HOST/other/:_authToken=secret\r\n; //HOST/:_authToken=secret', 'undefined'],
])("uses the scope's registry, and for %j sends %s", async (login, authorization) => {
  const npmrc = `\ufeffregistry=http://HOST/\r\n@test:registry=http://HOST/npm/\r\n${login}\r\n`;
  const { requests, install } = await setUp((_, response) => response.end(TARBALL), npmrc);
  await install();
  expect(requests).toEqual([`/npm/@test/library/-/library-1.0.0.tgz ${authorization}`]);
});

it.each<[string, RequestListener, string, number?]>([
  ['other content', (_, it) => it.end('other'), 'does not have the expected checksum'],
  ['an error', (_, it) => it.writeHead(401).end(), 'library-1.0.0.tgz: HTTP 401 Unauthorized'],
  ['half a response', (_, it) => it.write('x', () => it.destroy()), 'cannot download'],
  ['nothing more', (_, it) => it.write('x'), 'no data for 0.05 s', 50],
])('installs nothing if the registry sends %s', async (_, respond, message, silenceMs) => {
  const { directory, install } = await setUp(respond, undefined, silenceMs);
  await expect(install()).rejects.toThrow(message);
  expect(readdirSync(dirname(directory))).toEqual([]);
});

it('names the command for a missing library, and then loads it from the cache', async () => {
  const versions = TESTED_VERSIONS as Map<string, string>;
  versions.set(LOCKED.name, LOCKED.version);
  vi.stubEnv('ODRADEK_CACHE', join(root, 'own-cache'));
  onTestFinished(() => {
    versions.delete(LOCKED.name);
    vi.unstubAllEnvs();
  });
  const load = () => loadOptionalPackage('@test/library/package.json', 'the test');
  expect(load).toThrow('run "odradek install @test/library" or "npm install @test/library"');
  const { install } = await setUp((_, response) => response.end(TARBALL));
  await install(libraryDirectory(LOCKED.name, process.env));
  expect(load()).toMatchObject({ version: '1.0.0' });
});

it('names ODRADEK_CACHE if the cache cannot be written', async () => {
  const { install } = await setUp((_, response) => response.end(TARBALL));
  await expect(install(join(root, 'source/empty.js/a/b'))).rejects.toThrow('set ODRADEK_CACHE');
});

it('installs the versions of package-lock.json: run "npm run generate" if this fails', () => {
  const read = (path: string) => new URL(`../../../${path}`, import.meta.url);
  expect(readFileSync(read('src/cli/install/generated/library-lock.ts'), 'utf8')).toBe(
    execFileSync(process.execPath, ['config/build/library-lock.js', '--print'], {
      cwd: read(''),
    }).toString(),
  );
  const locked = Object.entries(LIBRARY_LOCK).map(([name, [own]]) => [name, own!.version]);
  expect([...TESTED_VERSIONS]).toEqual(locked);
});
