// Rehearses a release: the publish script uploads the release files to registries on 127.0.0.1. Each case then installs
// Odradek by name, outside the checkout, and runs the first test of the manual.

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { version } from '../../../config/release/files.js';
import { hostPlatform } from '../../../config/release/platforms.js';
import { pathWithNpm } from '../../support/kept-packages.js';
import { Child } from '../../support/process/child.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { samplesOf } from '../sdk/workspace.js';
import { copyOf, edit, releaseFiles, run } from './project.js';
import { rehearseMaven } from './publishing-jars.js';
import {
  destination,
  PASSWORD,
  PROJECT_URL,
  publish,
  REPOSITORY,
  USER,
  withMavenRepository,
  withNpmRegistry,
  withNpmStaging,
  withPythonIndex,
} from './registries.js';

/** Stages the package with a token and as a trusted publisher, and approves it as the script tells the owner to. */
function stageAndApprove(registry, token, PATH) {
  return withNpmStaging(registry, token, async (url, trusted) => {
    const args = [...(await destination('npm', url)), `--project-url=${PROJECT_URL}`];
    assert.match(await publish(args, { PATH, NPM_TOKEN: 'wrong' }, 1), /E401/);
    // GitHub passes a missing secret as an empty string.
    assert.match(await publish(args, { PATH, NPM_TOKEN: '' }, 1), /ENEEDAUTH/);
    const untrusted = { ...trusted, NPM_ID_TOKEN: 'not-yet-trusted' };
    await publish(args, { PATH, NPM_TOKEN: token, ...untrusted });
    const output = await publish(args, { PATH, NPM_TOKEN: '', ...trusted });
    const [, approval] = /run: npm (.+)/.exec(output);
    const cwd = temporaryDirectory('owner');
    writeFileSync(join(cwd, 'npmrc'), `//${new URL(url).host}/:_authToken=${token}\n`);
    const login = [`--registry=${url}`, '--userconfig=npmrc'];
    await run('npm', [...approval.split(' '), ...login], { cwd, env: { PATH } });
  });
}

/** The published package must be the release's, with only the repository added. */
async function checkPublishedPackage(installed) {
  const released = temporaryDirectory('released');
  const packed = join(await releaseFiles(), `odradek-${version}.tgz`);
  await run('tar', ['xzf', packed, '--strip-components=1'], { cwd: released });
  const manifestOf = (it) => JSON.parse(readFileSync(join(it, 'package.json'), 'utf8'));
  const repository = { type: 'git', url: `git+https://${REPOSITORY}` };
  assert.deepEqual(manifestOf(installed), { ...manifestOf(released), repository });
  cpSync(join(installed, 'package.json'), join(released, 'package.json'));
  await run('diff', ['--recursive', '--brief', released, installed]);
}

function rehearseNpm() {
  return withNpmRegistry(async (url, token) => {
    const PATH = await pathWithNpm(12);
    await stageAndApprove(url, token, PATH);
    const cwd = temporaryDirectory('project');
    const env = { PATH, npm_config_registry: url, npm_config_cache: temporaryDirectory('cache') };
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }\n');
    writeFileSync(join(cwd, 'retry.test.mjs'), samplesOf('README.md', 'js')[0]);
    await run('npm', ['install', '--save-dev', 'odradek', 'kafkajs'], { cwd, env });
    await checkPublishedPackage(join(cwd, 'node_modules/odradek'));
    await startWithNpx({ cwd, env });
    assert.match(await run('node', ['--test', 'retry.test.mjs'], { cwd }), /\bpass 1\n/);
  });
}

async function startWithNpx({ cwd, env }) {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const child = new Child('npx', ['odradek', 'start', '--port=0', '--with-stdin'], {
    cwd,
    env: { ...Object.fromEntries(inherited), ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    const [servers] = await child.serving();
    assert.match(child.output, /^odradek: serving on /);
    const odradek = (...args) => run('npx', ['odradek', ...args, '-b', servers], { cwd, env });
    await odradek('produce', 'orders', '-z', 'lz4', 'one pizza');
    assert.match(await odradek('consume', 'orders', '--from-beginning', '--exit'), /^one pizza$/m);
  } finally {
    child.child.stdin.end();
  }
  assert.equal(await child.ended, 0);
}

async function rehearsePip() {
  const cwd = temporaryDirectory('project');
  const bin = join(cwd, '.venv/bin');
  await run('python3', ['-m', 'venv', '.venv'], { cwd });
  const install = (...args) => run(join(bin, 'pip'), ['install', '--no-compile', ...args], { cwd });
  const pins = ['--constraint', join(root, 'test/suites/sdk/python/requirements.txt')];
  await install(...pins, 'pytest', 'confluent-kafka', 'twine==7.0.0', 'pypiserver[passlib]==2.4.3');
  await withPythonIndex(bin, async (url) => {
    const PATH = `${bin}${delimiter}${process.env['PATH']}`;
    const env = { PATH, TWINE_USERNAME: USER, TWINE_PASSWORD: PASSWORD };
    await publish(await destination('pypi', url), env);
    await install('--isolated', '--no-cache-dir', `--index-url=${url}/simple/`, 'odradek');
  });
  writeFileSync(join(cwd, 'test_orders.py'), samplesOf('docs/testing/python.md', 'python')[0]);
  assert.match(await run(join(bin, 'pytest'), ['test_orders.py'], { cwd }), /\b1 passed/);
}

async function rehearseGo() {
  const bare = temporaryDirectory('repository');
  await run('git', ['init', '--quiet', '--bare', bare]);
  const url = pathToFileURL(bare).href;
  await publish([...(await destination('go', url)), `--repository=${REPOSITORY}`]);
  // A module proxy does the same: it downloads the tag from the repository, and serves its download cache.
  const module = `${REPOSITORY}/odradektest`;
  const proxy = temporaryDirectory('proxy');
  const common = { GONOSUMDB: REPOSITORY, GOFLAGS: '-modcacherw -buildvcs=false' };
  const git = { GIT_CONFIG_GLOBAL: join(proxy, 'gitconfig') };
  const settings = [
    '[protocol]\nallow = never',
    '[protocol "file"]\nallow = always',
    `[url "${url}"]\ninsteadOf = ${PROJECT_URL}`,
  ];
  writeFileSync(git.GIT_CONFIG_GLOBAL, settings.join('\n'));
  await run('go', ['mod', 'download', `${module}@v${version}`], {
    cwd: proxy,
    env: { ...common, ...git, GOPROXY: 'direct', GOMODCACHE: proxy },
  });

  const cwd = copyOf('docs/examples/go');
  const unpublished = 'odradek/odradektest';
  await run('go', ['mod', 'edit', `-droprequire=${unpublished}`, `-dropreplace=${unpublished}`], {
    cwd,
  });
  for (const name of ['main_test.go', 'orders_test.go'])
    edit(join(cwd, name), (code) => code.replace(unpublished, module));
  // An empty module cache keeps an earlier rehearsal of the same version out. The usual cache provides franz-go.
  await run('go', ['mod', 'download'], { cwd });
  const caches = [proxy, (await run('go', ['env', 'GOMODCACHE'])).trim()];
  const env = {
    ...{ ...common, GOMODCACHE: temporaryDirectory('modules'), GOSUMDB: 'off' },
    GOPROXY: caches.map((it) => pathToFileURL(join(it, 'cache/download'))).join(),
    ODRADEK_EXECUTABLE: join(await releaseFiles(), `odradek-${version}-${hostPlatform().name}`),
    ODRADEK_CACHE: temporaryDirectory('cache'),
  };
  assert.ok((await run('go', ['get', module], { cwd, env })).includes(`${module} v${version}`));
  assert.match(await run('go', ['test', '-v', '-trimpath'], { cwd, env }), /^--- PASS/m);
}

async function checkRefusals() {
  const release = temporaryDirectory('release');
  const packed = `odradek-${version}.tgz`;
  writeFileSync(join(release, packed), 'damaged');
  await withMavenRepository(async (url) => {
    const refusalOf = (...args) => publish([...args, '--release', release], {}, 1);
    writeFileSync(join(release, 'SHA256SUMS'), '00  odradek-0.0.1.tgz\n');
    assert.match(await refusalOf('npm', '--to', url), /is not a release of version/);
    writeFileSync(join(release, 'SHA256SUMS'), `00  ${packed}\n`);
    assert.match(await refusalOf('npm', '--to', url), /differs from SHA256SUMS/);
    assert.match(await refusalOf('pypi', '--to', url), /has no file that matches/);
    for (const registry of ['npm', 'pypi', 'maven'])
      assert.match(await refusalOf(registry), /--to is required/);
  });
}

export const publishingCases = [
  ['npm', 'npx odradek start and a first test', rehearseNpm],
  ['PyPI', 'pip install and a first test', rehearsePip],
  ['Maven', 'signed jars and a first test', rehearseMaven],
  ['Go', 'go get and a first test', rehearseGo],
  ['refusals', 'no destination, another version, a damaged file', checkRefusals],
].map(([row, column, run]) => ({ table: 'Publishing', row, column, isQuick: false, run }));
