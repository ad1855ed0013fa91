// Rehearses a release: the publish script uploads the release files to registries on 127.0.0.1. Each case then installs
// Odradek by name, outside the checkout, and runs the first test of the manual.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { version } from '../../config/release/files.js';
import { hostPlatform } from '../../config/release/platforms.js';
import { GPG_PLUGIN, JAVADOC_PLUGIN } from '../../config/release/publish/maven.js';
import { passedTests, QUICK_JVM } from '../sdk/maven.js';
import { samplesOf } from '../sdk/workspace.js';
import { root, temporaryDirectory } from '../support/run.js';
import { releaseFiles, run } from './project.js';
import {
  PASSWORD,
  publish,
  USER,
  withMavenRepository,
  withNpmRegistry,
  withPythonIndex,
} from './registries.js';

/** The domain is reserved, and Git's settings replace it with a local path. */
const REPOSITORY = 'example.invalid/odradek.git';

const destination = async (registry, to) => [
  registry,
  '--release',
  await releaseFiles(),
  '--to',
  to,
];

function rehearseNpm() {
  return withNpmRegistry(async (url, token) => {
    const args = await destination('npm', url);
    assert.match(await publish(args, { NPM_TOKEN: 'wrong' }, 1), /E401/);
    await publish(args, { NPM_TOKEN: token });
    const cwd = temporaryDirectory('project');
    const env = { npm_config_registry: url, npm_config_cache: temporaryDirectory('cache') };
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }\n');
    writeFileSync(join(cwd, 'retry.test.mjs'), samplesOf('README.md', 'js')[0]);
    await run('npm', ['install', '--save-dev', 'odradek', 'kafkajs'], { cwd, env });
    await startWithNpx({ cwd, env });
    assert.match(await run('node', ['--test', 'retry.test.mjs'], { cwd }), /\bpass 1\n/);
  });
}

async function startWithNpx({ cwd, env }) {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const child = spawn('npx', ['odradek', 'start', '--port=0', '--with-stdin'], {
    cwd,
    env: { ...Object.fromEntries(inherited), ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  try {
    const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), exited]);
    assert.match(String(line), /^odradek: serving on /);
    const [, servers] = /serving on (\S+)/.exec(line);
    const odradek = (...args) => run('npx', ['odradek', ...args, '-b', servers], { cwd, env });
    await odradek('produce', 'orders', '-z', 'lz4', 'one pizza');
    assert.match(await odradek('consume', 'orders', '--from-beginning', '--exit'), /^one pizza$/m);
  } finally {
    child.stdin.end();
  }
  assert.deepEqual(await exited, [0, null]);
}

async function rehearsePip() {
  const cwd = temporaryDirectory('project');
  const bin = join(cwd, '.venv/bin');
  await run('python3', ['-m', 'venv', '.venv'], { cwd });
  const install = (...args) => run(join(bin, 'pip'), ['install', '--no-compile', ...args], { cwd });
  const pins = ['--constraint', join(root, 'test/sdk/python/requirements.txt')];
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

async function rehearseMaven() {
  // A group of its own keeps the jars apart from those in the developer's local repository.
  const group = `odradek-${randomUUID()}`;
  const local = join(homedir(), '.m2/repository');
  process.once('exit', () => rmSync(join(local, group), { recursive: true, force: true }));
  const mvn = (cwd, ...args) => run('mvn', ['--batch-mode', ...args], { cwd, env: QUICK_JVM });
  const library = copyOf('src/sdk/java');
  await mvn(library, `${JAVADOC_PLUGIN}:jar`, `${GPG_PLUGIN}:help`, '-Ddoclint=none');
  await withMavenRepository((url, files) =>
    withSigningKey(async (key, verify) => {
      // Maven ignores the proxy variables. It has its plug-ins now, and this mirror replaces every other repository.
      const home = temporaryDirectory('home');
      mkdirSync(join(home, '.m2'));
      const mirror = `<mirror><id>central</id><mirrorOf>*</mirrorOf><url>${url}</url></mirror>`;
      const settings = `<localRepository>${local}</localRepository><mirrors>${mirror}</mirrors>`;
      writeFileSync(join(home, '.m2/settings.xml'), `<settings>${settings}</settings>`);
      const options = [`--group=${group}`, `--project-url=https://${REPOSITORY}`];
      await publish([...(await destination('maven', url)), ...options], {
        ...{ ...QUICK_JVM, JAVA_HOME: process.env['JAVA_HOME'], MAVEN_OPTS: `-Duser.home=${home}` },
        ...{ MAVEN_USERNAME: USER, MAVEN_PASSWORD: PASSWORD },
        ...{ MAVEN_GPG_KEY: key, MAVEN_GPG_PASSPHRASE: PASSWORD },
      });
      for (const name of ['odradek-junit', 'odradek-spring']) {
        for (const ending of ['.pom', '.jar', '-sources.jar', '-javadoc.jar']) {
          const path = `/${group}/${name}/${version}/${name}-${version}${ending}`;
          await verify(files.get(path), files.get(`${path}.asc`));
        }
      }
      const cwd = copyOf('docs/examples/spring-boot');
      const repository = `<repository><id>release</id><url>${url}</url></repository>`;
      const classifier = `<classifier>${hostPlatform().name}</classifier>`;
      edit(join(cwd, 'pom.xml'), (pom) =>
        pom
          .replace('<groupId>odradek</groupId>', `<groupId>${group}</groupId>${classifier}`)
          .replace('<build>', `<repositories>${repository}</repositories><build>`),
      );
      passedTests(await mvn(cwd, 'test', '-Dtest=WithoutContainerTest'));
    }),
  );
}

/** Calls `use` with a new private key, and with a function that rejects unless GnuPG accepts a signature. */
async function withSigningKey(use) {
  const cwd = temporaryDirectory('g');
  const common = [
    '--homedir',
    cwd,
    '--batch',
    '--pinentry-mode=loopback',
    '--passphrase',
    PASSWORD,
  ];
  const gpg = (...args) => run('gpg', [...common, ...args], { cwd });
  try {
    await gpg('--quick-generate-key', 'Rehearsal <release@localhost>', 'rsa2048', 'sign');
    await gpg('--armor', '--output=key', '--export-secret-keys');
    await use(readFileSync(join(cwd, 'key'), 'utf8'), (content, signature) => {
      writeFileSync(join(cwd, 'file'), content);
      writeFileSync(join(cwd, 'file.asc'), signature);
      return gpg('--verify', 'file.asc', 'file');
    });
  } finally {
    await run('gpgconf', ['--homedir', cwd, '--kill', 'gpg-agent']);
  }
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
    `[url "${url}"]\ninsteadOf = https://${REPOSITORY.replace(/\.git$/, '')}`,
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

function copyOf(folder) {
  const directory = temporaryDirectory('project');
  cpSync(join(root, folder), directory, { recursive: true });
  return directory;
}

function edit(path, change) {
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

export const publishingCases = [
  ['npm', 'npx odradek start and a first test', rehearseNpm],
  ['PyPI', 'pip install and a first test', rehearsePip],
  ['Maven', 'signed jars and a first test', rehearseMaven],
  ['Go', 'go get and a first test', rehearseGo],
  ['refusals', 'no destination, another version, a damaged file', checkRefusals],
].map(([row, column, run]) => ({ table: 'Publishing', row, column, isQuick: false, run }));
