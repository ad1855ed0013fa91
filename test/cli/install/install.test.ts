/** `odradek install`, against a registry on this machine that serves the output of `npm pack`. */
import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LIBRARY_LOCK } from '../../../src/install/generated/library-lock.ts';
import { installPackages } from '../../../src/install/install-packages.ts';
import { loadNpmOptions } from '../../../src/install/npm-config.ts';
import { PackageRegistry } from '../../../src/install/package-registry.ts';
import {
  libraryDirectory,
  loadOptionalPackage,
  OLDEST_VERSIONS,
  TESTED_VERSIONS,
} from '../../../src/platform/optional-package.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { FILES, isolatedEnvironment, packLibrary } from './test-library.ts';

const root = temporaryDirectory();
const { tarball: TARBALL, locked: LOCKED } = packLibrary(join(root, 'source'));

/** Starts a registry that the user's `.npmrc` names. `HOST` in `npmrc` is its address. */
async function setUp(respond: RequestListener, npmrc = '') {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(`${request.url} ${request.headers.authorization}`);
    respond(request, response);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  const home = temporaryDirectory('home');
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  // Without a package.json, npm would look for the project, and its .npmrc, in the folders above.
  writeFileSync(join(home, 'package.json'), '{}');
  writeFileSync(join(home, '.npmrc'), npmrc.replaceAll('HOST', host));
  writeFileSync(join(home, 'user'), `registry=http://${host}/\nnoproxy=127.0.0.1\nfetch-retries=0`);
  const environment = { ...isolatedEnvironment(home), TOKEN: 'secret' };
  const registry = new PackageRegistry(await loadNpmOptions(environment, home));
  const directory = join(home, 'cache', 'library');
  const forOtherPlatform = { ...LOCKED, path: 'node_modules/other', name: 'other', os: ['none'] };
  const install = (target = directory) =>
    installPackages([LOCKED, forOtherPlatform], target, registry);
  return { requests, directory, install, home, environment };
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

it.each<[string, RequestListener, string | RegExp, string?]>([
  ['other content', (_, it) => it.end('other'), 'does not have the expected checksum'],
  ['an error', (_, it) => it.writeHead(401).end(), 'library-1.0.0.tgz: HTTP 401 Unauthorized'],
  ['half a response', (_, it) => it.write('x', () => it.destroy()), 'cannot download'],
  ['nothing more', (_, it) => it.write('x'), /timeout|no response within/i, 'fetch-timeout=200'],
  ['a failure', (_, it) => it.writeHead(503).end(), /^[^\n]*HTTP 503[^\n]*\n\.npmrc/],
  ['metadata without the version', (_, it) => it.end('{}'), 'names no tarball for version 1.0.0'],
])('installs nothing if the registry sends %s', async (_, respond, message, npmrc) => {
  const { directory, install } = await setUp(respond, npmrc);
  await expect(install()).rejects.toThrow(message);
  expect(readdirSync(dirname(directory))).toEqual([]);
});

it("verifies the locked checksum of a tarball from the metadata, whatever the registry's own says", async () => {
  const { directory, install } = await setUp(({ url, headers }, response) => {
    const dist = { tarball: `http://${headers.host}/blob`, integrity: 'sha512-other' };
    if (url === '/@test%2flibrary')
      response.end(JSON.stringify({ versions: { '1.0.0': { dist } } }));
    else response.writeHead(url === '/blob' ? 200 : 404).end(TARBALL.subarray(1));
  });
  await expect(install()).rejects.toThrow('/blob: it does not have the expected checksum');
  expect(readdirSync(dirname(directory))).toEqual([]);
});

it('the bundled command reads .npmrc, reports a retry, and shows no password', async () => {
  const npmrc = 'registry=http://a:hidden@HOST/\nfetch-retries=1\nfetch-retry-mintimeout=1';
  const { requests, home, environment } = await setUp(
    (_, it) => it.writeHead(requests.length === 1 ? 503 : 200).end('other'),
    npmrc,
  );
  const args = [join(import.meta.dirname, '../../../bin/odradek.js'), 'install', 'aws4fetch'];
  const command = promisify(execFile)(process.execPath, args, { cwd: home, env: environment });
  const { code, stderr: output } = await command.catch((error) => error);
  expect(code).toBe(1);
  expect(output).toMatch(/attempt 1 failed with 503[\s\S]*does not have the expected checksum/);
  expect(output).not.toContain('hidden');
  expect(requests[0]).toBe(`/aws4fetch/-/aws4fetch-1.0.20.tgz Basic ${btoa('a:hidden')}`);
});

it('the bundled command reads an .npmrc in UTF-16, and a proxy variable without a scheme', async () => {
  const { requests, home, environment } = await setUp((_, it) => it.end('other'), 'HOST');
  // The registry's server is its proxy too, and receives absolute URLs as such.
  const host = readFileSync(join(home, '.npmrc'), 'utf8');
  writeFileSync(join(home, '.npmrc'), `\ufeffnoproxy=other\r\n//${host}/:_authToken=t`, 'utf16le');
  const args = [join(import.meta.dirname, '../../../bin/odradek.js'), 'install', 'aws4fetch'];
  const env = { ...environment, HTTP_PROXY: host };
  await expect(promisify(execFile)(process.execPath, args, { cwd: home, env })).rejects.toThrow(
    'does not have the expected checksum',
  );
  expect(requests[0]).toBe(`http://${host}/aws4fetch/-/aws4fetch-1.0.20.tgz Bearer t`);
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

/** Puts a package into `node_modules`. As in many libraries, its exports hide `package.json`. */
function addPackage(project: string, name: string, version: string): void {
  const directory = join(project, 'node_modules', name);
  mkdirSync(join(directory, 'lib'), { recursive: true });
  const manifest = { name, version, exports: './lib/index.js' };
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(directory, 'lib/package.json'), '{"type":"commonjs"}');
  writeFileSync(join(directory, 'lib/index.js'), `exports.version = '${version}';`);
}

it.each([
  ['2.3.0-r.1', true],
  ['2.10.0', true],
  ['2.2.9', false],
  ['1.5.0-r.2', false],
  ['3.0.0', false],
])("loads a project's library in version %s only if it is supported", (version, isSupported) => {
  const name = '@test/versioned';
  const project = temporaryDirectory();
  const tables = [TESTED_VERSIONS, OLDEST_VERSIONS] as Map<string, string>[];
  tables[0]!.set(name, '2.4.0');
  tables[1]!.set(name, '2.3.0');
  vi.stubEnv('ODRADEK_CACHE', join(project, 'cache'));
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(project);
  onTestFinished(() => {
    for (const table of tables) table.delete(name);
    cwd.mockRestore();
    vi.unstubAllEnvs();
  });
  addPackage(project, name, version);
  const load = () => loadOptionalPackage(name, 'the test');
  if (!isSupported) {
    expect(load).toThrow(
      `the test needs the package ${name} in version 2.3.0 or a later 2.x, but found ${version}: run "odradek install ${name}", which leaves the project's version as it is, or "npm install ${name}@2.4.0"`,
    );
  }
  addPackage(libraryDirectory(name, process.env), name, '2.4.0');
  expect(load()).toEqual({ version: isSupported ? version : '2.4.0' });
});

it('passes over an old version that exports only to `import`', () => {
  const [name, project] = ['import-only', temporaryDirectory()];
  const oldest = (OLDEST_VERSIONS as Map<string, string>).set(name, '2.0.0');
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(project);
  onTestFinished(() => {
    oldest.delete(name);
    cwd.mockRestore();
  });
  addPackage(project, name, '1.0.0');
  const manifest = { name, version: '1.0.0', exports: { import: './index.js' } };
  writeFileSync(join(project, 'node_modules', name, 'package.json'), JSON.stringify(manifest));
  expect(() => loadOptionalPackage(name, 'the test')).toThrow('2.0.0 or later, but found 1.0.0');
});

it('accepts every version of an optional peer in package.json, because npm would refuse to install beside another', () => {
  const manifest = readFileSync(new URL('../../../package.json', import.meta.url), 'utf8');
  expect(new Set(Object.values(JSON.parse(manifest).peerDependencies))).toEqual(new Set(['*']));
});

it('names ODRADEK_CACHE if the cache cannot be written', async () => {
  const { install } = await setUp((_, response) => response.end(TARBALL));
  await expect(install(join(root, 'source/empty.js/a/b'))).rejects.toThrow('set ODRADEK_CACHE');
});

it('installs the versions of package-lock.json: run "npm run generate" if this fails', () => {
  const read = (path: string) => new URL(`../../../${path}`, import.meta.url);
  expect(readFileSync(read('src/install/generated/library-lock.ts'), 'utf8')).toBe(
    execFileSync(process.execPath, ['config/build/library-lock.js', '--print'], {
      cwd: read(''),
    }).toString(),
  );
  const locked = Object.entries(LIBRARY_LOCK).map(([name, [own]]) => [name, own!.version]);
  expect([...TESTED_VERSIONS]).toEqual(locked);
});
