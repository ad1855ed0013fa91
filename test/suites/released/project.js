// A project that has today's package installed, and a folder for each release. In that folder, the release's tests reach
// today's package through the public entry points and the launcher. The private modules that they import, such as the
// protocol's codecs, stay those of the release.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';
import { root, temporaryDirectory } from '../../support/run.js';
import { allPaths, changedPaths, extract, nextVersionOf } from './releases.js';

/** The sources of the package's entry points, and their specifiers. */
export const LIBRARIES = new Map([
  ['src/index.ts', 'odradek'],
  ['src/testing/index.ts', 'odradek/testing'],
  ['src/streams/index.ts', 'odradek/streams'],
  ['src/connect/index.ts', 'odradek/connect'],
]);

/** The modules through which tests run a command line or a REST proxy in their own process, and their sources today. */
const LAUNCHERS = new Map([
  ['src/cli/program.ts', 'src/cli/program.ts'],
  ['src/cli/command-line.ts', 'src/cli/command-line.ts'],
  ...['rest-server.ts', 'schemas/registry-schemas.ts'].flatMap((name) => [
    [`src/http/rest/${name}`, `src/rest/${name}`],
    [`src/rest/${name}`, `src/rest/${name}`],
  ]),
]);

/** Private names that a release's other modules import from a launcher, and that have since moved to another module. */
const MOVED_NAMES = new Map([
  ['src/rest/rest-server.ts', ['REST_CLIENT_ID', 'src/rest/start/rest-settings.ts']],
]);

function movedExport(source) {
  const [name, module] = MOVED_NAMES.get(LAUNCHERS.get(source)) ?? [];
  if (name === undefined) return '';
  return `export { ${name} } from '${pathToFileURL(join(root, compiledPath(module))).href}';`;
}

/** Every module of a release that is replaced by today's. */
export const ENTRY_POINTS = [...LIBRARIES.keys(), ...LAUNCHERS.keys()];

/** The test runners of the examples, which the install suite provides. */
const RUNNERS = ['@types', 'jest', 'jest-environment-node', 'mocha', 'ts-jest', 'typescript'];

/** The tests of a release get their ports from today's helper, because the release's own helpers reserve none. */
const FREE_PORT = pathToFileURL(join(root, 'test/support/free-port.js')).href;
const RESERVED_PORTS = `export * from './free-ports.released.js';
import { freePorts } from '${FREE_PORT}';
export const findFreePorts = (_host, count) => freePorts(count);`;

let project;
const folderByCommit = new Map();

/** Resolves to the folder of a release, and creates it on first use. */
export function releaseFolder(commit) {
  project ??= createProject();
  if (!folderByCommit.has(commit)) folderByCommit.set(commit, createFolder(commit));
  return folderByCommit.get(commit);
}

/**
 * @typedef {object} Release
 * @property {string} commit
 * @property {string} folder
 * @property {string[]} changed The paths that no later release has in the same form.
 * @property {(page: string, code: string) => Promise<boolean>} isChangedSample The same for a code sample of the manual.
 */

/**
 * @param {string} commit
 * @param {boolean} includesUnchanged Counts every file and sample as changed.
 * @returns {Promise<Release>}
 */
export async function openRelease(commit, includesUnchanged) {
  return {
    commit,
    folder: await releaseFolder(commit),
    changed: await (includesUnchanged ? allPaths : changedPaths)(commit),
    isChangedSample: async (page, code) =>
      includesUnchanged || !(await nextVersionOf(commit, page)).includes(`\n${code}\`\`\``),
  };
}

/** Returns the URL of the release's own version of an entry point. */
export function releasedModule(folder, source) {
  return pathToFileURL(join(folder, compiledPath(source, '.released.js'))).href;
}

function createProject() {
  const outer = temporaryDirectory('released');
  symlinkSync(join(root, 'node_modules'), join(outer, 'node_modules'));
  const modules = join(outer, 'project', 'node_modules');
  // A copy, because the package must find its peers in this project.
  for (const path of ['package.json', 'NOTICE', 'bin', 'docker', 'dist/bundle', 'dist/types'])
    cpSync(join(root, path), join(modules, 'odradek', path), { recursive: true });
  for (const name of RUNNERS)
    symlinkSync(join(root, 'test/suites/install/node_modules', name), join(modules, name));
  return dirname(modules);
}

async function createFolder(commit) {
  const folder = join(project, commit);
  await extract(commit, folder);
  const write = (path, text) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  for (const name of readdirSync(join(folder, 'src'), { recursive: true })) {
    if (!/(?<!\.d)\.ts$/.test(name)) continue;
    const source = `src/${name}`;
    const { code } = transformSync(source, readFileSync(join(folder, source), 'utf8'), {
      typescript: { rewriteImportExtensions: 'rewrite' },
    });
    if (ENTRY_POINTS.includes(source)) {
      const today =
        LIBRARIES.get(source) ??
        pathToFileURL(join(root, compiledPath(LAUNCHERS.get(source)))).href;
      write(compiledPath(source), `export * from '${today}';${movedExport(source)}`);
      write(compiledPath(source, '.released.js'), code);
    } else if (source.endsWith('/free-ports.ts')) {
      write(compiledPath(source), RESERVED_PORTS);
      write(compiledPath(source, '.released.js'), code);
    } else write(compiledPath(source), code);
  }
  write('test/support/free-port.js', `export * from '${FREE_PORT}';`);
  // Without a name, `odradek` is the installed package and not this folder.
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  write('package.json', JSON.stringify({ ...manifest, name: undefined }));
  rmSync(join(folder, 'bin'), { recursive: true });
  for (const path of ['bin', 'dist/bundle', 'dist/types'])
    symlinkSync(join(project, 'node_modules/odradek', path), join(folder, path));
  // Tests refer to these packages by their paths.
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(join(root, 'node_modules/kafkajs'), join(folder, 'node_modules/kafkajs'));
  for (const name of ['typescript', '@types'])
    symlinkSync(join(project, 'node_modules', name), join(folder, 'node_modules', name));
  // Tests that start the launcher run the build first.
  for (const path of ['config/build.js', 'config/build/build.js'])
    if (existsSync(join(folder, path))) write(path, '');
  return folder;
}

export function compiledPath(source, ending = '.js') {
  return source.replace(/^src\/(.*)\.ts$/, `dist/$1${ending}`);
}
