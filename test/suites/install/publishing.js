// Rehearses a release: the publish script uploads the release files to registries on 127.0.0.1. Each case then installs
// Odradek by name, outside the checkout, as the published manual says, and runs that manual's first test.

import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { manifest, version } from '../../../config/release/files.js';
import { hostPlatform } from '../../../config/release/platforms.js';
import { pathWithNpm } from '../../support/kept-packages.js';
import { root, temporaryDirectory } from '../../support/run.js';
import { samplesOf } from '../sdk/workspace.js';
import { copyOf, releaseFiles, run } from './project.js';
import { installCommand, publishedText } from './published.js';
import { rehearseMaven } from './publishing-jars.js';
import { followQuickStart } from './quick-start.js';
import {
  destination,
  PASSWORD,
  publish,
  USER,
  withMavenRepository,
  withNpmRegistry,
  withNpmStaging,
  withPythonIndex,
} from './registries.js';

/** Stages the package with a token and as a trusted publisher, and approves it as the script tells the owner to. */
function stageAndApprove(registry, token, PATH) {
  return withNpmStaging(registry, token, async (url, trusted) => {
    const args = await destination('npm', url);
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

/** The published package must be the release's. It has a project of its own, because running Odradek adds a code cache. */
async function checkPublishedPackage(env) {
  const cwd = temporaryDirectory('project');
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }\n');
  await run('npm', installCommand('npm install').slice(1), { cwd, env });
  const installed = join(cwd, 'node_modules/odradek');
  const released = temporaryDirectory('released');
  const packed = join(await releaseFiles(), `odradek-${version}.tgz`);
  await run('tar', ['xzf', packed, '--strip-components=1'], { cwd: released });
  await run('diff', ['--recursive', '--brief', released, installed]);
}

function rehearseNpm() {
  return withNpmRegistry(async (url, token) => {
    const PATH = await pathWithNpm(12);
    await stageAndApprove(url, token, PATH);
    const env = { PATH, npm_config_registry: url, npm_config_cache: temporaryDirectory('cache') };
    await checkPublishedPackage(env);
    const cwd = await followQuickStart(env);
    writeFileSync(join(cwd, 'retry.test.mjs'), samplesOf('README.md', 'js')[0]);
    assert.match(await run('node', ['--test', 'retry.test.mjs'], { cwd }), /\bpass 1\n/);
    const example = 'node_modules/odradek/docs/examples/node-test/orders.test.js';
    assert.match(await run('node', [example], { cwd }), /\bfail 0\n/);
  });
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
    const [, , name] = installCommand('pip install');
    await install('--isolated', '--no-cache-dir', `--index-url=${url}/simple/`, name);
  });
  await checkPythonPage(bin);
  writeFileSync(join(cwd, 'test_orders.py'), samplesOf('docs/testing/python.md', 'python')[0]);
  writeFileSync(join(cwd, 'test_page.py'), samplesOf('src/sdk/python/README.md', 'python')[0]);
  assert.match(await run(join(bin, 'pytest'), [], { cwd }), /\b2 passed/);
}

/** Checks the fields from which PyPI makes the project's page. */
async function checkPythonPage(bin) {
  const check = `${join(bin, 'twine')} check --strict *.whl`;
  await run('sh', ['-c', check], { cwd: await releaseFiles() });
  const program =
    "import importlib.metadata as m, json; print(json.dumps(m.metadata('odradek').json))";
  const page = JSON.parse(await run(join(bin, 'python'), ['-c', program]));
  assert.equal(page.license_expression, 'Apache-2.0');
  assert.match(page.keywords.join(), /kafka.*pytest/);
  const links = (page.project_url ?? []).map((it) => it.split(', ')[1]);
  const { homepage, bugs } = manifest;
  assert.deepEqual(links, homepage ? [homepage, bugs.replace(/\/issues$/, ''), bugs] : []);
}

async function rehearseGo() {
  const bare = temporaryDirectory('repository');
  await run('git', ['init', '--quiet', '--bare', bare]);
  const url = pathToFileURL(bare).href;
  const [, , module] = installCommand('go get');
  const repository = module.replace(/\/odradektest$/, '');
  await publish([...(await destination('go', url)), `--repository=${repository}`]);
  // A module proxy does the same: it downloads the tag from the repository, and serves its download cache.
  const proxy = temporaryDirectory('proxy');
  const common = { GONOSUMDB: repository, GOFLAGS: '-modcacherw -buildvcs=false' };
  const git = { GIT_CONFIG_GLOBAL: join(proxy, 'gitconfig') };
  // Git reads the local repository in place of the real one, and may not use the network.
  const settings = [
    '[protocol]\nallow = never',
    '[protocol "file"]\nallow = always',
    `[url "${url}"]\ninsteadOf = https://${repository}`,
  ];
  writeFileSync(git.GIT_CONFIG_GLOBAL, settings.join('\n'));
  await run('go', ['mod', 'download', `${module}@v${version}`], {
    cwd: proxy,
    env: { ...common, ...git, GOPROXY: 'direct', GOMODCACHE: proxy },
  });

  const cwd = copyOf('docs/examples/go');
  for (const name of ['go.mod', 'main_test.go', 'orders_test.go'])
    writeFileSync(join(cwd, name), publishedText(`docs/examples/go/${name}`));
  await run('go', ['mod', 'edit', `-droprequire=${module}`], { cwd });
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
  // The example's own go.mod names the version, and says how to get its checksum.
  writeFileSync(join(cwd, 'go.mod'), publishedText('docs/examples/go/go.mod'));
  cpSync(join(root, 'docs/examples/go/go.sum'), join(cwd, 'go.sum'));
  await run('go', ['mod', 'download', module], { cwd, env });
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
  ['npm', "the README's quick start and test", rehearseNpm],
  ['PyPI', 'pip install and a first test', rehearsePip],
  ['Maven', 'signed jars and a first test', rehearseMaven],
  ['Go', 'go get and a first test', rehearseGo],
  ['refusals', 'no destination, another version, a damaged file', checkRefusals],
].map(([row, column, run]) => ({ table: 'Publishing', row, column, isQuick: false, run }));
