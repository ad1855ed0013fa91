// npm run release: builds the files of a release. See `USAGE`, and "Release files" in docs/internals/design.md.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { BILL_FILE } from '../build/bill-of-materials.js';
import { buildExecutable } from './executable.js';
import { readTree, root, run, sha256, version, writeTree } from './files.js';
import { buildLibrary, buildPlatformJar } from './jars.js';
import { billFileOf, license, notice, writeBill } from './notices.js';
import { hostPlatform, PLATFORMS } from './platforms.js';
import { buildRuntime } from './runtime.js';
import { buildWheel } from './wheel.js';

/** @import { Platform } from './platforms.js' */
/** @typedef {{ platforms: readonly Platform[], forms: readonly string[], out: string }} Release */

const FORMS = ['npm', 'executable', 'wheel', 'jars', 'go'];
const PLATFORM_NAMES = PLATFORMS.map(({ name }) => name);
const USAGE = `usage: npm run release -- --out DIR [--platform NAME,...] [--only FORM,...]

  --out DIR       the directory for the release files
  --platform      all, or some of ${PLATFORM_NAMES.join(', ')} (default: this machine's)
  --only          some of ${FORMS.join(', ')} (default: all); the npm package is always built

Node's builds are kept in RELEASE_CACHE (default: ~/.cache/odradek-release).`;

const work = mkdtempSync(join(tmpdir(), 'odradek-release-'));
try {
  const release = parseRelease();
  mkdirSync(release.out, { recursive: true });
  const files = (await build(release)).sort();
  const sums = files.map((file) => `${sha256(readFileSync(join(release.out, file)))}  ${file}\n`);
  writeFileSync(join(release.out, 'SHA256SUMS'), sums.join(''));
  for (const file of [...files, 'SHA256SUMS']) console.log(join(release.out, file));
} catch (error) {
  console.error(`release: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** @returns {Release} */
function parseRelease() {
  const { values } = parseArgs({
    options: { out: { type: 'string' }, platform: { type: 'string' }, only: { type: 'string' } },
  });
  if (values.out === undefined) throw new Error(`--out is required\n\n${USAGE}`);
  if (process.platform === 'win32') throw new Error('a release must be built on Linux or macOS');
  const names = select('--platform', values.platform ?? hostPlatform().name, PLATFORM_NAMES);
  return {
    platforms: PLATFORMS.filter(({ name }) => names.includes(name)),
    forms: select('--only', values.only ?? 'all', FORMS),
    // `npm run` changes to the project's root, and records the user's directory in INIT_CWD.
    out: resolve(process.env['INIT_CWD'] ?? '', values.out),
  };
}

/**
 * Parses a comma-separated option.
 * @param {string} option
 * @param {string} text
 * @param {readonly string[]} valid
 */
function select(option, text, valid) {
  const names = text === 'all' ? valid : text.split(',');
  const unknown = names.find((name) => !valid.includes(name));
  if (unknown === undefined) return names;
  throw new Error(`invalid ${option} "${unknown}": expected all, or some of ${valid.join(', ')}`);
}

/**
 * Resolves to the names of the files that it has written.
 * @param {Release} release
 */
async function build({ platforms, forms, out }) {
  const packed = `odradek-${version}.tgz`;
  const [library] = await Promise.all([
    forms.includes('jars') ? buildLibrary(out, work) : null,
    run('npm', ['pack', '--pack-destination', out], root),
  ]);
  const bill = await run('tar', ['xzOf', packed, `package/dist/bundle/${BILL_FILE}`], out);
  await writeBill(out, packed, JSON.parse(bill).components);
  writeTree(out, [notice]);
  const files = [packed, ...(library?.files ?? [])];
  const texts = [notice.path];
  if (forms.includes('go')) files.push(await buildGoModule(out));
  for (const platform of forms.every((form) => form === 'npm') ? [] : platforms) {
    const runtime = await buildRuntime(platform, join(out, packed), work);
    const licenses = `odradek-${version}-${platform.name}-LICENSES.txt`;
    writeFileSync(join(out, licenses), runtime.licenses.content);
    const built = await Promise.all([
      forms.includes('executable') ? buildExecutable(runtime, out, work) : [],
      forms.includes('wheel') ? buildWheel(runtime, out) : [],
      library === null ? [] : buildPlatformJar(runtime, library, out),
    ]);
    files.push(...built.flat());
    texts.push(licenses);
  }
  return [...files, ...files.map(billFileOf), ...texts];
}

/**
 * Archives the Go module, which a project unpacks and names in a `replace` directive. Resolves to the archive's name.
 * @param {string} out
 */
async function buildGoModule(out) {
  const file = `odradektest-${version}.tar.gz`;
  const notices = [license, notice, await writeBill(out, file, [])];
  writeTree(join(work, 'odradektest'), [...readTree(join(root, 'src/sdk/go')), ...notices]);
  await run('tar', ['czf', join(out, file), 'odradektest'], work);
  return file;
}
