// Registries on 127.0.0.1 for the publishing rehearsal, and the environment that confines a publish command to them.
// Each registry requires credentials for an upload, as the real one does.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { freePort } from '../support/free-port.js';
import { keptPackages } from '../support/kept-packages.js';
import { root, temporaryDirectory } from '../support/run.js';
import { until } from '../support/until.js';
import { run } from './project.js';

export const USER = 'owner';
export const PASSWORD = 'only-for-this-rehearsal';
const START_TIMEOUT_MS = 120_000;

/**
 * Runs the publish script with only the PATH, an empty home directory and `env`, so that it finds no real credentials.
 * Its proxy refuses every host but 127.0.0.1, and a request to that proxy fails the case.
 */
export function publish(args, env = {}, exitCode = 0) {
  const refused = [];
  const proxy = createServer((request, response) => {
    refused.push(request.url);
    response.writeHead(403).end();
  }).on('connect', (request, socket) => {
    refused.push(request.url);
    socket.destroy();
  });
  return withHttpServer(proxy, async (url) => {
    const confined = {
      ...Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined])),
      ...{ PATH: process.env['PATH'], HOME: temporaryDirectory('home') },
      ...{ http_proxy: url, https_proxy: url, no_proxy: '127.0.0.1', GIT_ALLOW_PROTOCOL: 'file' },
      ...{ CI: 'true', ...env },
    };
    const script = join(root, 'config/release/publish/main.js');
    const output = await run(process.execPath, [script, ...args], { env: confined, exitCode });
    assert.deepEqual(refused, []);
    return output;
  });
}

/** Calls `use` with Verdaccio's URL and a token. Verdaccio reads every package but Odradek from the usual registry. */
export async function withNpmRegistry(use) {
  const modules = await keptPackages('verdaccio', ['verdaccio@6.5.2']);
  const config = join(temporaryDirectory('verdaccio'), 'config.yaml');
  const settings = {
    storage: './storage',
    auth: { htpasswd: { file: './htpasswd' } },
    uplinks: {
      usual: { url: (await run('npm', ['config', 'get', 'registry'])).trim(), timeout: '5m' },
    },
    packages: {
      odradek: { access: '$all', publish: '$authenticated' },
      '**': { access: '$all', proxy: 'usual' },
    },
    web: { enable: false },
    log: { type: 'stdout', level: 'error' },
  };
  writeFileSync(config, JSON.stringify(settings));
  const verdaccio = join(modules, 'verdaccio/bin/verdaccio');
  const argsOf = (port) => [verdaccio, '--config', config, '--listen', `127.0.0.1:${port}`];
  return withProgram(process.execPath, argsOf, async (url) => {
    const response = await fetch(`${url}/-/user/org.couchdb.user:${USER}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name: USER, password: PASSWORD }),
    });
    return use(url, (await response.json()).token);
  });
}

/** Calls `use` with the URL of the pypiserver in the directory `bin`. It never redirects to PyPI. */
export function withPythonIndex(bin, use) {
  const passwords = join(temporaryDirectory('pypi'), 'htpasswd');
  writeFileSync(
    passwords,
    `${USER}:{SHA}${createHash('sha1').update(PASSWORD).digest('base64')}\n`,
  );
  const argsOf = (port) => [
    ...['run', '--host=127.0.0.1', `--port=${port}`, '--disable-fallback'],
    ...[`--passwords=${passwords}`, temporaryDirectory('wheels')],
  ];
  return withProgram(join(bin, 'pypi-server'), argsOf, use);
}

/** Calls `use` with the URL of a Maven repository, whose protocol is only PUT and GET, and with its files by path. */
export function withMavenRepository(use) {
  const files = new Map();
  const server = createServer(async (request, response) => {
    const body = await buffer(request);
    if (request.method !== 'PUT') {
      response.writeHead(files.has(request.url) ? 200 : 404).end(files.get(request.url));
    } else if (request.headers.authorization === `Basic ${btoa(`${USER}:${PASSWORD}`)}`) {
      files.set(request.url, body);
      response.writeHead(201).end();
    } else {
      response.writeHead(401, { 'www-authenticate': 'Basic realm="release"' }).end();
    }
  });
  return withHttpServer(server, (url) => use(url, files));
}

async function withHttpServer(server, use) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    return await use(`http://127.0.0.1:${server.address().port}`);
  } finally {
    server.close().closeAllConnections();
  }
}

async function withProgram(command, argsOf, use) {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const child = spawn(command, argsOf(port), { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    await until(`${command} to listen`, START_TIMEOUT_MS, () => {
      assert.equal(child.exitCode, null, `${command} has exited`);
      return fetch(url, { method: 'HEAD' }).catch(() => false);
    });
    return await use(url);
  } finally {
    child.kill();
    await exited;
  }
}
