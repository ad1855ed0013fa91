/** How `odradek install` reaches a registry: npm's proxy and CA settings, with registries and proxies on this machine. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, get, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { loadNpmOptions } from '../../../src/install/npm-config.ts';
import { PackageRegistry } from '../../../src/install/package-registry.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { isolatedEnvironment } from './test-library.ts';

const keystores = fileURLToPath(new URL('../../fixtures/keystores', import.meta.url));
const CA_FILE = join(keystores, 'ca.pem');
const CA = JSON.stringify(readFileSync(CA_FILE, 'utf8'));
const identity = {
  cert: readFileSync(join(keystores, 'chain.pem')),
  key: readFileSync(join(keystores, 'key-plain.pem')),
};
const home = temporaryDirectory();
writeFileSync(join(home, 'package.json'), '{}');
const servers: Server[] = [];
const sockets: Socket[] = [];
let seen: string[] = [];

beforeEach(() => {
  seen = [];
});
afterAll(() => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers) server.close();
});

async function listen(server: Server): Promise<string> {
  servers.push(server.on('connection', (it) => sockets.push(it)).listen(0, '127.0.0.1'));
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const serve: RequestListener = ({ url, headers }, response) => {
  seen.push(`registry ${headers.authorization} ${headers['proxy-authorization']}`);
  // Each case must open its own tunnel.
  response.setHeader('connection', 'close');
  if (url!.startsWith('/moved'))
    response.writeHead(302, { location: `https://${SECURE.replace('127.0.0.1', 'localhost')}/a` });
  if (url!.startsWith('/loop')) response.writeHead(302, { location: url });
  response.end('tarball');
};

/** The user `refused` gets 407, and `silent` no response. */
function asProxy(server: Server): Server {
  server.on('request', ({ url }, response) => {
    seen.push('proxy GET');
    get(url!, (it) => it.pipe(response));
  });
  return server.on('connect', ({ url, headers }, client) => {
    const login = atob(headers['proxy-authorization']?.slice('Basic '.length) ?? '');
    seen.push(`proxy CONNECT ${login}`.trim());
    client.on('error', () => {});
    if (login === 'silent:') return;
    if (login === 'refused:') return void client.end('HTTP/1.1 407 Who\r\n\r\n');
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(client, connect(Number(url!.split(':')[1]), '127.0.0.1'), client, () => {});
  });
}

const PLAIN = await listen(createServer(serve));
const SECURE = await listen(createSecureServer(identity, serve));
const PROXY = await listen(asProxy(createServer()));
const TLS_PROXY = await listen(asProxy(createSecureServer(identity)));
// npm's agent keeps tunnelling through a proxy once it has done so.
const GET_PROXY = await listen(asProxy(createServer()));
const BROKEN = await listen(createServer().on('connection', (it) => it.destroy()));
const addresses: Record<string, string> = { PLAIN, SECURE, TLS_PROXY, GET_PROXY, PROXY, BROKEN };
const fill = (text: string) => text.replace(/<(\w+)>/g, (_, name) => addresses[name]!);

async function download(
  npmrc: string,
  variables: object = {},
  encode = (it: string) => Buffer.from(it),
) {
  // A case without a proxy must not use this machine's.
  const exempt = /proxy=(?:http|<)/.test(npmrc) ? 'other' : '127.0.0.1';
  const defaults = `registry=https://<SECURE>\nca=${CA}\nfetch-retries=0\nnoproxy=${exempt}`;
  writeFileSync(join(home, 'user'), fill(defaults));
  writeFileSync(join(home, '.npmrc'), encode(fill(npmrc)));
  const environment = {
    ...isolatedEnvironment(home),
    ...JSON.parse(fill(JSON.stringify(variables))),
  };
  const registry = new PackageRegistry(await loadNpmOptions(environment, home));
  const integrity = `sha512-${hash('sha512', 'tarball', 'base64')}`;
  const locked = { path: '', name: 'a', version: '1.0.0', integrity };
  return String(await registry.download(locked, () => {}));
}

// npm's agent reads HTTPS_PROXY and its kin from the process, so npm-setups.test.ts tests them in processes.
it.each<[string, object, string?]>([
  ['https-proxy=http://<PROXY>\nproxy=http://<BROKEN>', {}, 'proxy CONNECT'],
  ['proxy=http://<PROXY>', {}, 'proxy CONNECT'],
  ['https-proxy=<PROXY>', {}, 'proxy CONNECT'],
  ['proxy=a:b@<PROXY>\nnoproxy=other', {}, 'proxy CONNECT a:b'],
  ['proxy=http://<PROXY>\nnoproxy=*', {}],
  ['proxy=http://<PROXY>\nnoproxy=other *.0.0.1', {}],
  ['proxy=https://a:p%40ss@<TLS_PROXY>', {}, 'proxy CONNECT a:p@ss'],
  ['https-proxy=http://<BROKEN>', { npm_config_https_proxy: 'http://<PROXY>' }, 'proxy CONNECT'],
  ['registry=http://<PLAIN>\nproxy=http://<GET_PROXY>', {}, 'proxy GET'],
  ['proxy=http://<PROXY>\nnoproxy[]=127.0.0.1\nnoproxy[]=other', {}],
  ['proxy=http://<PROXY>\nnoproxy=27.0.0.1', {}, 'proxy CONNECT'],
])('with %j and %j, the proxy sees: %s', async (npmrc, variables, expected) => {
  expect(await download(npmrc, variables)).toBe('tarball');
  expect(seen).toEqual([...(expected ? [expected] : []), 'registry undefined undefined']);
});

it.each([
  ['cafile', `ca=null\ncafile=${CA_FILE}`],
  ['cafile=null', 'cafile=null'],
  ['cafile=false', 'cafile=false'],
  ['the array ca', `ca[]=${CA}\nca[]=""`],
  ['strict-ssl=false', 'ca=null\nstrict-ssl=false'],
])('trusts a private CA with %s', async (_, npmrc) => {
  expect(await download(npmrc)).toBe('tarball');
});

it.each(['utf8', 'utf16le'] as const)(
  'reads an .npmrc in %s with a byte-order mark',
  async (encoding) => {
    const npmrc = `registry=http://<PLAIN>\r\n//\${HOST}/:_authToken=\${TOKEN}\r\n`;
    const encode = (text: string) => Buffer.from(`\ufeff${text}`, encoding);
    expect(await download(npmrc, { HOST: '<PLAIN>', TOKEN: 't' }, encode)).toBe('tarball');
    expect(seen).toEqual(['registry Bearer t undefined']);
  },
);

it("follows a redirect, and sends credentials only to the registry's host", async () => {
  const npmrc =
    'registry=http://<PLAIN>/moved\n//<PLAIN>/:_authToken=t\nnoproxy=localhost,127.0.0.1';
  expect(await download(npmrc)).toBe('tarball');
  expect(seen).toEqual(['registry Bearer t undefined', 'registry undefined undefined']);
});

it.each<[string, string | RegExp]>([
  ['ca=null', /certificate[\s\S]*cafile/],
  ['ca=null\nproxy=http://<PROXY>', 'certificate'],
  ['cafile=missing.pem', 'missing.pem'],
  ['proxy=http://refused@<PROXY>', 'HTTP 407'],
  ['proxy=http://a:secret@<BROKEN>', /^(?!.*secret)cannot download/s],
  ['proxy=http://silent@<PROXY>\nfetch-timeout=50', 'no response within 0.1 s'],
  ['registry=http://<PLAIN>/loop', 'maximum redirect'],
])('with %j, the download fails with %s', async (npmrc, message) => {
  await expect(download(npmrc)).rejects.toThrow(message);
});
