// Registries on 127.0.0.1 for the publishing rehearsal, and the environment that confines a publish command to them.
// Each registry requires credentials for an upload, as the real one does.

import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { freePort } from '../../support/free-port.js';
import { keptPackages } from '../../support/kept-packages.js';
import { Child } from '../../support/process/child.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { releaseFiles, run } from './project.js';

export const USER = 'owner';
export const PASSWORD = 'only-for-this-rehearsal';
const START_TIMEOUT_MS = 120_000;

/** Resolves to the arguments that the publish script needs for every registry. */
export async function destination(registry, to) {
  return [registry, '--release', await releaseFiles(), '--to', to];
}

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

/**
 * Adds what Verdaccio lacks: npm's staging area, and the exchange of a workflow's OIDC identity for a token. Like npm's
 * registry, it refuses to publish directly. Calls `use` with its URL, and with the variables of a trusted workflow.
 */
export function withNpmStaging(registry, token, use) {
  const [jobToken, identity, shortLived, stageId] = Array.from({ length: 4 }, () => randomUUID());
  let staged;
  const stage = (body) => {
    staged = body;
    return { stageId };
  };
  const approve = async () => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    return (await fetch(`${registry}/odradek`, { method: 'PUT', headers, body: staged })).json();
  };
  /** Each route has the tokens that it accepts, and its handler. */
  const routes = {
    'GET /identity': [[jobToken], () => ({ value: identity })],
    'POST /-/npm/v1/oidc/token/exchange/package/odradek': [
      [identity],
      () => ({ token: shortLived }),
    ],
    'POST /-/stage/package/odradek': [[token, shortLived], stage],
    [`POST /-/stage/${stageId}/approve`]: [[token], approve],
  };
  const server = createServer(async (request, response) => {
    const body = await buffer(request);
    const [tokens, handle] = routes[`${request.method} ${request.url.split('?')[0]}`] ?? [];
    const given = request.headers.authorization?.replace('Bearer ', '');
    if (handle === undefined) response.writeHead(request.method === 'GET' ? 404 : 403).end();
    else if (!tokens.includes(given)) response.writeHead(401).end();
    else response.end(JSON.stringify(await handle(body)));
  });
  return withHttpServer(server, (url) =>
    use(url, {
      GITHUB_ACTIONS: 'true',
      ACTIONS_ID_TOKEN_REQUEST_URL: `${url}/identity`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: jobToken,
    }),
  );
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
  const child = new Child(command, argsOf(port), { stdio: ['ignore', 'ignore', 'inherit'] });
  try {
    const responds = () => fetch(url, { method: 'HEAD' }).catch(() => false);
    await child.until(url, responds, START_TIMEOUT_MS);
    return await use(url);
  } finally {
    await child.stop();
  }
}
