// Publishes the files of `npm run release` to one registry. See `USAGE`. The publish workflow and its rehearsal
// (test/suites/install/publishing.js) both run this script. It has no default destination.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { run, sha256, version } from '../files.js';
import { publishJars } from './maven.js';
import { stagePackage } from './npm.js';

/**
 * @typedef {object} Publication
 * @property {(pattern: RegExp) => string[]} find Returns the paths of the matching release files, and throws if none match.
 * @property {(name: keyof typeof OPTIONS) => string} option Returns an option's value, and throws if it is missing.
 * @property {string} work An empty directory.
 */

const USAGE = `usage: node config/release/publish/main.js REGISTRY --release DIR --to URL [options]

  npm     needs npm 11.15, and a trusted publisher's identity or NPM_TOKEN
  pypi    needs twine, TWINE_USERNAME and TWINE_PASSWORD
  maven   needs --group ID, --project-url URL, MAVEN_USERNAME, MAVEN_PASSWORD, MAVEN_GPG_KEY and MAVEN_GPG_PASSPHRASE
  go      needs --repository HOST/PATH, the import path of the Git repository at --to`;
const OPTIONS = /** @type {const} */ ({
  release: { type: 'string' },
  to: { type: 'string' },
  group: { type: 'string' },
  'project-url': { type: 'string' },
  repository: { type: 'string' },
});
const REGISTRIES = new Map([
  ['npm', stagePackage],
  ['pypi', publishWheels],
  ['maven', publishJars],
  ['go', publishGoModule],
]);

const work = mkdtempSync(join(tmpdir(), 'odradek-publish-'));
try {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const publish = REGISTRIES.get(positionals.join(' '));
  if (publish === undefined) throw new Error(`expected one registry\n\n${USAGE}`);
  /** @type {Publication['option']} */
  const option = (name) => {
    if (!values[name]) throw new Error(`--${name} is required\n\n${USAGE}`);
    return values[name];
  };
  await publish({
    option,
    work,
    find: (pattern) => findFiles(resolve(option('release')), pattern),
  });
  console.log(`uploaded ${version} to ${option('to')}`);
} catch (error) {
  console.error(`publish: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}

/**
 * Throws unless the release has this checkout's version and the files are intact, because a registry accepts a version
 * only once.
 * @param {string} release
 * @param {RegExp} pattern
 */
function findFiles(release, pattern) {
  const sums = readFileSync(join(release, 'SHA256SUMS'), 'utf8');
  if (!sums.includes(`  odradek-${version}.tgz\n`)) {
    throw new Error(`${release} is not a release of version ${version}`);
  }
  const paths = [];
  for (const [, sum, file = ''] of sums.matchAll(/^(\w+) {2}(.+)$/gm)) {
    if (!pattern.test(file)) continue;
    const path = join(release, file);
    if (sha256(readFileSync(path)) !== sum) throw new Error(`${path} differs from SHA256SUMS`);
    paths.push(path);
  }
  if (paths.length === 0) throw new Error(`${release} has no file that matches ${pattern}`);
  return paths;
}

/** @param {Publication} publication */
async function publishWheels({ find, option, work }) {
  const args = ['--non-interactive', '--disable-progress-bar', `--repository-url=${option('to')}`];
  await run('twine', ['upload', ...args, ...find(/\.whl$/)], work);
}

/**
 * Pushes the tag `odradektest/vVERSION`, at which Go looks for the module `REPOSITORY/odradektest`. The tag has a commit
 * of its own with the released archive, because the sources are in a folder that is not named after the module.
 * @param {Publication} publication
 */
async function publishGoModule({ find, option, work }) {
  const major = Number.parseInt(version, 10);
  const path = `${option('repository')}/odradektest${major > 1 ? `/v${major}` : ''}`;
  await run('tar', ['xzf', ...find(/^odradektest-.*\.tar\.gz$/)], work);
  await run('go', ['mod', 'edit', `-module=${path}`], join(work, 'odradektest'));
  const author = ['-c', 'user.name=Odradek release', '-c', 'user.email=release@localhost'];
  /** @param {string[]} args */
  const git = (...args) => run('git', [...author, ...args], work);
  await git('init', '--quiet');
  await git('add', 'odradektest');
  await git('commit', '--quiet', '--message', `Release the Go module ${version}`);
  await git('push', option('to'), `HEAD:refs/tags/odradektest/v${version}`);
}
