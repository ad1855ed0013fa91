/**
 * Private registries, set up in each way that npm documents, with the verdict of `npm install` on each. The suite `install`
 * compares these verdicts with npm itself. Every registry and proxy is on 127.0.0.1, and every set-up names one.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { createServer, get, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { dirname, join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import type { LockedPackage } from '../../../src/install/generated/library-lock.ts';
import { findProgram } from '../../support/run.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { isolatedEnvironment, packLibrary, writeFiles } from './test-library.ts';

/** In its texts, `<HOST>` is the registry's address, `<PROXY>` the proxy's, and `<HOME>` the directory of `files`. */
type Setup = {
  /** Added to the user's `npmrc`. */
  readonly npmrc?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly tarballUrl?: string;
  readonly isSecure?: boolean;
  /** Whom the registry serves. Default: the token `secret`. */
  readonly accepts?: (request: IncomingMessage) => boolean;
  /** Replaces the first response with the tarball. */
  readonly first?: RequestListener;
  /** `npm install` fails in this set-up. */
  readonly fails?: true;
  /** The set-up depends on the process's variables or on npm, so it runs only as a process. */
  readonly needsProcess?: true;
  /** npm 10 fails in this set-up, so only `RECENT_NPM` or newer judges it. Odradek must succeed beside any npm. */
  readonly needsRecentNpm?: true;
};

/** Where a command runs, and with which variables. */
export type Place = {
  readonly home: string;
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
};

/** The oldest npm that is known to pass every set-up. */
const RECENT_NPM = '11.19';

const library = packLibrary(temporaryDirectory());
export const locked: LockedPackage = library.locked;
const keystores = join(import.meta.dirname, '../../fixtures/keystores');
const [CA, CERT, KEY] = ['ca', 'chain', 'key-plain'].map((it) => join(keystores, `${it}.pem`));
const quoted = (path: string) => JSON.stringify(readFileSync(path, 'utf8'));
export const TOKEN = '//<HOST>/:_authToken=secret';
const isBasic = ({ headers }: IncomingMessage) => headers.authorization === 'Basic YTpi';
const isProxied = ({ headers }: IncomingMessage) => headers.via === 'proxy';
const hasCertificate = ({ socket }: IncomingMessage) =>
  (socket as TLSSocket).getPeerX509Certificate() !== undefined;

export const SETUPS: Record<string, Setup> = {
  'no token': { fails: true },
  "the user's npmrc": { npmrc: TOKEN },
  'a token for another path': { npmrc: '//<HOST>/other/:_authToken=secret', fails: true },
  'a subfolder of the project': { files: { 'app/.npmrc': TOKEN, 'app/a/b': '' }, cwd: 'app/a' },
  'a workspace member': {
    files: {
      'app/.npmrc': TOKEN,
      'app/package.json': '{"workspaces": ["packages/*"]}',
      'app/packages/a/package.json': '{"name": "a"}',
    },
    cwd: 'app/packages/a',
  },
  'the global npmrc': { files: { 'etc/npmrc': TOKEN } },
  'a prefix': { npmrc: 'prefix=<HOME>/p', files: { 'p/etc/npmrc': TOKEN } },
  'a globalconfig': { env: { NPM_CONFIG_GLOBALCONFIG: '<HOME>/g' }, files: { g: TOKEN } },
  'the built-in npmrc': { files: { 'npm/npmrc': TOKEN }, needsProcess: true },
  'a variable with the token': { env: { 'npm_config_//<HOST>/:_authToken': 'secret' } },
  'a comment after the token': { npmrc: `${TOKEN} ; expires in May` },
  'variables in a key and a value': {
    npmrc: `//\${REGISTRY}/:_authToken=\${TOKEN}`,
    env: { REGISTRY: '<HOST>', TOKEN: 'secret' },
  },
  'an optional variable': { npmrc: `${TOKEN}\${UNSET?}`, needsRecentNpm: true },
  _auth: { npmrc: '//<HOST>/npm/:_auth="YTpi"', accepts: isBasic },
  'a password': { npmrc: '//<HOST>/:username=a\n//<HOST>/:_password=Yg==', accepts: isBasic },
  'a password in the URL': {
    npmrc: 'registry=http://a:b@<HOST>/npm/',
    accepts: isBasic,
    tarballUrl: 'http://a:b@<HOST>/npm/blob',
  },
  "a scope's registry": {
    npmrc: `registry=http://<HOST>/other/\n@test:registry=http://<HOST>/npm/\n${TOKEN}`,
  },
  'another tarball URL': {
    npmrc: '//<HOST>/npm/:_authToken=secret',
    tarballUrl: 'http://<HOST>/download/1?signature=a',
  },
  'replace-registry-host': {
    npmrc: `${TOKEN}\nreplace-registry-host=always`,
    tarballUrl: 'http://<PROXY>/npm/blob',
    needsRecentNpm: true,
  },
  'one 503': { npmrc: TOKEN, first: (_, it) => it.writeHead(503).end() },
  'one 429': { npmrc: TOKEN, first: (_, it) => it.writeHead(429).end() },
  'one reset': { npmrc: TOKEN, first: (_, it) => it.destroy() },
  'one 503 without retries': {
    npmrc: `${TOKEN}\nfetch-retries=0`,
    first: (_, it) => it.writeHead(503).end(),
    fails: true,
  },
  'an unknown CA': { npmrc: TOKEN, isSecure: true, fails: true },
  cafile: { npmrc: `${TOKEN}\ncafile=${CA}`, isSecure: true },
  certfile: {
    npmrc: `cafile=${CA}\n//<HOST>/:certfile=${CERT}\n//<HOST>/:keyfile=${KEY}`,
    isSecure: true,
    accepts: hasCertificate,
  },
  'cert and key': {
    npmrc: `ca=${quoted(CA!)}\ncert=${quoted(CERT!)}\nkey=${quoted(KEY!)}`,
    isSecure: true,
    accepts: hasCertificate,
  },
  proxy: { npmrc: 'proxy=http://<PROXY>\nnoproxy=other', accepts: isProxied },
  HTTP_PROXY: {
    npmrc: 'noproxy=',
    env: { HTTP_PROXY: 'http://<PROXY>' },
    accepts: isProxied,
    needsProcess: true,
  },
  NO_PROXY: {
    npmrc: 'noproxy=',
    env: { HTTPS_PROXY: 'http://<PROXY>', NO_PROXY: 'other, 127.0.0.1' },
    accepts: (request) => !isProxied(request),
    needsProcess: true,
  },
};

async function listen(server: Server & { closeAllConnections(): void }): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts the servers and writes the files of a set-up. */
export async function prepare(setup: Setup): Promise<Place> {
  const { isSecure, accepts = (it) => it.headers.authorization === 'Bearer secret' } = setup;
  const base = `${isSecure ? 'https' : 'http'}://<HOST>/npm/`;
  const tarballUrl = setup.tarballUrl ?? `${base}@test/library/-/library-1.0.0.tgz`;
  let { first } = setup;
  const serve: RequestListener = (request, response) => {
    if (!accepts(request)) return void response.writeHead(401).end();
    const dist = { tarball: fill(tarballUrl), integrity: locked.integrity };
    const versions = { '1.0.0': { name: locked.name, version: '1.0.0', dist } };
    if (request.url === '/npm/@test%2flibrary')
      return void response.end(JSON.stringify({ name: locked.name, versions }));
    if (request.url !== tarballUrl.split('>')[1]) return void response.writeHead(404).end();
    const respond = first ?? (() => response.end(library.tarball));
    first = undefined;
    respond(request, response);
  };
  const tls = {
    cert: readFileSync(CERT!),
    key: readFileSync(KEY!),
    requestCert: true,
    rejectUnauthorized: false,
  };
  const proxy = createServer(({ url }, response) => {
    if (!url!.startsWith(fill('http://<HOST>/'))) return void response.writeHead(502).end();
    get(url!, { headers: { via: 'proxy' } }, (it) => it.pipe(response));
  });
  const values: Record<string, string> = {
    HOST: await listen(isSecure ? createSecureServer(tls, serve) : createServer(serve)),
    PROXY: await listen(proxy),
    HOME: temporaryDirectory('home'),
  };
  const fill = (text: string) => text.replace(/<([A-Z]+)>/g, (_, name) => values[name]!);
  const fillAll = (texts: object) =>
    Object.fromEntries(Object.entries(texts).map((entry) => entry.map(fill)));
  const home = values['HOME']!;
  const user = `registry=${base}\nnoproxy=127.0.0.1\nfetch-retry-mintimeout=1\n${setup.npmrc ?? ''}`;
  writeFiles(home, fillAll({ user, 'app/package.json': '{}', ...setup.files }));
  const env = { ...isolatedEnvironment(home), ...fillAll(setup.env ?? {}) };
  return { home, env, cwd: join(home, setup.cwd ?? 'app') };
}

function npmDirectory(): string {
  return dirname(dirname(realpathSync(findProgram('npm')!)));
}

export function isNpmRecent(): boolean {
  const { version } = JSON.parse(readFileSync(join(npmDirectory(), 'package.json'), 'utf8'));
  return version.localeCompare(RECENT_NPM, 'en', { numeric: true }) >= 0;
}

/**
 * Puts npm on the PATH behind a script, as a version manager does. Its directory is `npm` in `home`, with links to the
 * real one's files, so that it has no built-in `npmrc` of this machine.
 */
export function addNpm(home: string): string {
  const real = npmDirectory();
  const node = `"${process.execPath}"`;
  writeFiles(home, {
    'bin/node': `#!/bin/sh\nexec ${node} "$@"\n`,
    // Unlike dash, bash passes on variables such as `npm_config_//host/:_authToken`.
    'bin/npm': `#!${findProgram('bash')}\nexec ${node} --preserve-symlinks "${home}/npm/bin/npm-cli.js" "$@"\n`,
    'npm/bin/npm-cli.js': readFileSync(join(real, 'bin/npm-cli.js'), 'utf8'),
  });
  for (const name of ['node', 'npm']) chmodSync(join(home, 'bin', name), 0o755);
  for (const name of ['lib', 'node_modules', 'package.json'])
    symlinkSync(join(real, name), join(home, 'npm', name));
  symlinkSync('/bin/sh', join(home, 'bin/sh'));
  return join(home, 'bin/npm');
}

export function npmInstall(place: Place): Promise<unknown> {
  // npm 12 refuses a tarball outside the registry's path by default. Odradek accepts one, because it knows the checksum.
  const options = ['--allow-remote=all', '--no-audit', '--no-update-notifier'];
  return promisify(execFile)(
    addNpm(place.home),
    ['install', ...options, `${locked.name}@1.0.0`],
    place,
  );
}

export function failureOf(work: Promise<unknown>): Promise<string | null> {
  return work.then(() => null, String);
}
