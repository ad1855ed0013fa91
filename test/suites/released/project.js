// A project that has today's package installed, with the files of the last release in a folder. The examples in that folder
// import today's package. The release's own modules are compiled too, so that the names which they define can be listed.
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';
import { root, temporaryDirectory } from '../../support/run.js';
import { extract, LAST_RELEASE } from './releases.js';

/** The test runners of the examples, which the install suite provides. */
const RUNNERS = ['@types', 'jest', 'jest-environment-node', 'mocha', 'ts-jest', 'typescript'];

/** Creates the project, and resolves to the folder of the release. */
export async function createReleaseFolder() {
  const folder = join(createProject(), LAST_RELEASE);
  await extract(LAST_RELEASE, folder);
  for (const source of sourcesOf(folder)) {
    const { code } = transformSync(source, readFileSync(join(folder, source), 'utf8'), {
      typescript: { rewriteImportExtensions: 'rewrite' },
    });
    const path = compiledPath(folder, source);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, code);
  }
  // Without a name, `odradek` is the installed package and not this folder.
  const manifest = join(folder, 'package.json');
  writeFileSync(
    manifest,
    JSON.stringify({ ...JSON.parse(readFileSync(manifest)), name: undefined }),
  );
  return folder;
}

/** Resolves to the exports of the modules whose sources match `pattern`, in the release's folder or in today's tree. */
export async function loadModules(folder, pattern) {
  const modules = sourcesOf(folder)
    .filter((source) => pattern.test(source))
    .map((source) => import(pathToFileURL(compiledPath(folder, source)).href));
  return Object.assign({}, ...(await Promise.all(modules)));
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

function sourcesOf(folder) {
  return readdirSync(join(folder, 'src'), { recursive: true })
    .filter((name) => /(?<!\.d)\.ts$/.test(name))
    .map((name) => `src/${name}`);
}

function compiledPath(folder, source) {
  return join(folder, source.replace(/^src\/(.*)\.ts$/, 'dist/$1.js'));
}
