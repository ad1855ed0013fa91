/** How `odradek install` reaches a registry: npm's proxy and CA settings, with registries and proxies on this machine. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { PackageRegistry } from '../../../src/cli/install/package-registry.ts';

const keystores = fileURLToPath(new URL('../../fixtures/keystores', import.meta.url));
const CA_FILE = join(keystores, 'ca.pem');
const CA = JSON.stringify(readFileSync(CA_FILE, 'utf8'));
const identity = {
  cert: readFileSync(join(keystores, 'chain.pem')),
  key: readFileSync(join(keystores, 'key-plain.pem')),
};
const home = mkdtempSync(join(tmpdir(), 'odradek-'));
const servers: Server[] = [];
const sockets: Socket[] = [];
let seen: string[] = [];

beforeEach(() => {
  seen = [];
});
afterAll(() => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers) server.close();
  rmSync(home, { recursive: true });
});

async function listen(server: Server): Promise<string> {
  servers.push(server.on('connection', (it) => sockets.push(it)).listen(0, '127.0.0.1'));
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const serve: RequestListener = ({ url, headers }, response) => {
  seen.push(`registry ${headers.authorization} ${headers['proxy-authorization']}`);
  if (url!.startsWith('/moved')) response.writeHead(302, { location: `https://${SECURE}/a` });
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
const BROKEN = await listen(createServer().on('connection', (it) => it.destroy()));
const addresses: Record<string, string> = { PLAIN, SECURE, TLS_PROXY, PROXY, BROKEN };
const fill = (text: string) => text.replace(/<(\w+)>/g, (_, name) => addresses[name]!);

async function download(npmrc: string, variables: object = {}, silenceMs = 60_000) {
  const defaults = `registry=https://<SECURE>\ncafile=${CA_FILE}\n`;
  writeFileSync(join(home, 'user'), fill(defaults));
  writeFileSync(join(home, '.npmrc'), fill(npmrc));
  const environment = JSON.parse(fill(JSON.stringify(variables)));
  environment.NPM_CONFIG_USERCONFIG = join(home, 'user');
  const registry = new PackageRegistry(environment, home, silenceMs);
  return String(await registry.download({ name: 'a', version: '1.0.0' }, () => {}));
}

it.each<[string, object, string?]>([
  ['https-proxy=http://<PROXY>\nproxy=http://<BROKEN>', {}, 'proxy CONNECT'],
  ['proxy=http://<PROXY>', { HTTPS_PROXY: 'http://<BROKEN>' }, 'proxy CONNECT'],
  ['proxy=https://a:p%40ss@<TLS_PROXY>', {}, 'proxy CONNECT a:p@ss'],
  ['proxy=null', { https_proxy: '<PROXY>' }, 'proxy CONNECT'],
  ['https-proxy=http://<BROKEN>', { npm_config_https_proxy: 'http://<PROXY>' }, 'proxy CONNECT'],
  ['registry=http://<PLAIN>', { HTTP_PROXY: 'http://<PROXY>' }, 'proxy GET'],
  ['', { HTTP_PROXY: 'http://<PROXY>' }],
  ['noproxy[]=127.0.0.1\nnoproxy[]=other', { HTTPS_PROXY: 'http://<PROXY>' }],
  ['proxy=http://<PROXY>', { NO_PROXY: 'other, 127.0.0.1' }],
  ['proxy=http://<PROXY>', { NO_PROXY: '27.0.0.1' }, 'proxy CONNECT'],
])('with %j and %j, the proxy sees: %s', async (npmrc, variables, expected) => {
  expect(await download(npmrc, variables)).toBe('tarball');
  expect(seen).toEqual([...(expected ? [expected] : []), 'registry undefined undefined']);
});

it.each([
  ['ca', `cafile=null\nca=${CA}`],
  ['the array ca', `cafile=null\nca[]=${CA}\nca[]=""`],
  ['strict-ssl=false', 'cafile=null\nstrict-ssl=false'],
])('trusts a private CA with %s', async (_, npmrc) => {
  expect(await download(npmrc)).toBe('tarball');
});

it('follows a redirect, and sends credentials only to the registry', async () => {
  expect(await download('registry=http://<PLAIN>/moved\n//<PLAIN>/:_authToken=t')).toBe('tarball');
  expect(seen).toEqual(['registry Bearer t undefined', 'registry undefined undefined']);
});

it.each<[string, string | RegExp, number?]>([
  ['cafile=null', /certificate[\s\S]*cafile/],
  ['cafile=null\nproxy=http://<PROXY>', 'certificate'],
  ['cafile=missing.pem', 'missing.pem'],
  ['proxy=http://refused@<PROXY>', /the proxy http:\/\/127\S+ returned HTTP 407/],
  ['proxy=http://a:secret@<BROKEN>', /no response from the proxy http:\/\/127/],
  ['proxy=http://silent@<PROXY>', 'no data for 0.05 s', 50],
  ['proxy=socks5://a:secret@<PROXY>', /invalid proxy "socks5:\/\/127/],
  ['registry=http://<PLAIN>/loop', 'more than 20 redirects'],
])('with %j, the download fails with %s', async (npmrc, message, silenceMs) => {
  await expect(download(npmrc, {}, silenceMs)).rejects.toThrow(message);
});
