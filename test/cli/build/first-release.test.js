// Runs `npm run release:prepare` on a copy of the checkout. The command removes this file.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { rewrittenFiles } from '../../../config/release/first-release/rewrite.js';
import { run } from '../../support/run.js';
import { copyOfCheckout, serveSite, siteFiles } from './node-site-mock.js';

const NAMES = { repository: 'Some-Owner/broker.js', group: 'io.github.some-owner' };
const OPTIONS = ['--repository', NAMES.repository, '--group', NAMES.group];
const FOLDERS = ['.github', 'bin', 'config', 'docker', 'docs', 'src', 'test'];
const FILES = [
  '.biome.json',
  'LICENSE',
  'README.md',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];
/** What users read or copy. */
const PUBLIC =
  /^(?:README\.md$|docs\/|docker\/.*\.(?:md|ya?ml)$|config\/(?:deploy\/|site\/home)|src\/sdk\/)/;
/** Words that are true only of an unpublished project. */
const UNPUBLISHED = [
  /\bOWNER\b|git clone …|action@main|release:prepare|first-release\//,
  /\b(?:not|nothing)\b[^.\n]{0,40}\b(?:published|registry) yet|not this project|\b[Ii]n the clone\b/i,
  /(?<![\w/.-])odradek\/odradektest|groupId[>=]odradek\b/,
  /(?:image: |IMAGE:-|FROM |docker (?:run|tag)\b.* )odradek(?![\w/:-])|image: odradek:/,
];

const read = (cwd, path) => readFileSync(join(cwd, path), 'utf8');
const node = (cwd, args, options) => run(process.execPath, args, { cwd, ...options });

async function prepare(cwd, options, files, exitCode) {
  const env = await serveSite(files);
  return node(cwd, ['config/release/first-release/main.js', ...options], { env, exitCode });
}

/** Does what `npm version` does. */
function setVersion(cwd, version) {
  const manifest = { ...JSON.parse(read(cwd, 'package.json')), version };
  writeFileSync(join(cwd, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  return node(cwd, ['config/release/versions.js']);
}

function publicFiles(cwd) {
  return ['config', 'docker', 'docs', 'src/sdk']
    .flatMap((folder) => readdirSync(join(cwd, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.png'))
    .map((entry) => relative(cwd, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .concat('README.md')
    .filter((path) => PUBLIC.test(path));
}

function findLines(cwd, paths, isWrong) {
  return paths.flatMap((path) =>
    read(cwd, path)
      .split('\n')
      .filter(isWrong)
      .map((line) => `${path}: ${line}`),
  );
}

it('the prepared commit describes a published project, takes a new version, and passes the tests of the manual', async () => {
  const cwd = copyOfCheckout([...FOLDERS, ...FILES]);
  const changed = [...rewrittenFiles(NAMES).keys()];
  await setVersion(cwd, '77.0.0');
  await prepare(cwd, OPTIONS, siteFiles());

  const isUnpublished = (line) => UNPUBLISHED.some((it) => it.test(line));
  expect(findLines(cwd, publicFiles(cwd), isUnpublished)).toEqual([]);
  expect(existsSync(join(cwd, 'config/release/first-release'))).toBe(false);
  expect(read(cwd, 'src/sdk/go/go.mod')).toContain('github.com/Some-Owner/broker.js/odradektest');
  expect(read(cwd, 'docker/README.md')).toContain('image: ghcr.io/some-owner/odradek\n');
  expect(read(cwd, 'docs/installing.md')).toContain('`odradek-spring-77.0.0.jar`');
  expect(read(cwd, 'docs/reference/image.md')).toMatch(/docker pull (\S+) && docker tag \1 /);
  const env = {
    GITHUB_SERVER_URL: 'https://github.com',
    GITHUB_REPOSITORY: NAMES.repository,
    GITHUB_REF_TYPE: 'tag',
    GITHUB_REF_NAME: 'v77.0.0',
  };
  await node(cwd, ['config/release/check-commit.js'], { env });
  const scripts = changed.filter((path) => /\.js(?:on)?$/.test(path));
  await node(cwd, ['node_modules/@biomejs/biome/bin/biome', 'check', ...scripts]);

  await node(cwd, ['config/release/versions.js', '--check']);
  await setVersion(cwd, '77.1.0');
  expect(findLines(cwd, changed, (line) => line.includes('77.0.0'))).toEqual([]);

  const vitest = [
    'node_modules/vitest/vitest.mjs',
    'run',
    '--config=config/build/vitest.config.ts',
  ];
  // The cache is shared with the checkout, and would keep the modules of every copy.
  const uncached = '--experimental.fsModuleCache=false';
  await node(cwd, [
    ...vitest,
    '--mode=quick',
    '--reporter=dot',
    uncached,
    'test/manual/docs.test.ts',
  ]);
});

it('the command changes nothing if a passage is missing, or if Node cannot be downloaded', async () => {
  const changed = [...rewrittenFiles(NAMES).keys()];
  const cwd = copyOfCheckout(['config/release', ...changed]);
  const texts = () => changed.map((path) => read(cwd, path));
  const before = texts();
  expect(await prepare(cwd, OPTIONS, new Map(), 1)).toMatch(/cannot download .*HTTP 404/);
  expect(texts()).toEqual(before);

  writeFileSync(join(cwd, 'docs/SECURITY.md'), '# Rewritten\n');
  const edited = texts();
  expect(await prepare(cwd, OPTIONS, siteFiles(), 1)).toMatch(
    /docs\/SECURITY\.md lacks the passage of \S+passages\.txt:\d+/,
  );
  expect(texts()).toEqual(edited);
});

it.each([
  ['repository', 'odradek'],
  ['repository', 'https://github.com/owner/odradek'],
  ['repository', 'owner/odradek.git'],
  ['group', 'odradek'],
  ['group', 'io.github.owner:odradek'],
])('--%s %s is refused', (option, value) => {
  expect(() => rewrittenFiles({ ...NAMES, [option]: value })).toThrow(
    `invalid --${option} "${value}": expected`,
  );
});
