// Provides the package as users get it, as a tarball and as a git repository, and runs commands against it.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { NEWEST_NODE, OLDEST_NODE, ownNode, SHIPPED_NODE } from '../../support/kept-packages.js';
import { npmPackage, releaseDirectory } from '../../support/release.js';
import { root, run as runCommand, temporaryDirectory } from '../../support/run.js';
import { parseOptions } from '../../support/suite.js';

export const options = parseOptions({ release: { type: 'string' } });
export const here = import.meta.dirname;
/** The timeout for installs that download compilers and build the package. */
export const BUILD_TIMEOUT_MS = 60 * 60_000;

/** The Node versions to test: the oldest supported one, the later LTS releases, and the newest. */
export const nodes = [...new Set([ownNode, OLDEST_NODE, '22', SHIPPED_NODE, NEWEST_NODE])].sort();

/** Runs a command as a CI job would, with the given `node` first on the PATH. */
export function run(command, args, { cwd = here, env, node = process.execPath, ...rest } = {}) {
  const PATH = `${dirname(node)}${delimiter}${process.env['PATH']}`;
  return runCommand(command, args, { cwd, env: { PATH, CI: 'true', ...env }, ...rest });
}

/** Returns a temporary copy of a folder of the repository. */
export function copyOf(folder) {
  const directory = temporaryDirectory('project');
  cpSync(join(root, folder), directory, { recursive: true });
  return directory;
}

export function edit(path, change) {
  writeFileSync(path, change(readFileSync(path, 'utf8')));
}

/** Returns a function that calls `make` on first use, and caches the result. */
export function once(make) {
  let made;
  return () => {
    made ??= make();
    return made;
  };
}

export const packedFile = once(() => npmPackage(options.release));

/** Resolves to the directory of a whole release. Packing modifies package.json, so the other readers of it go first. */
export const releaseFiles = once(async () => {
  await repository();
  return releaseDirectory(options.release);
});

/** Creates a git repository from the working tree, including uncommitted changes. */
export const repository = once(async () => {
  // Packing temporarily modifies package.json, so it must finish first.
  await packedFile();
  const directory = join(temporaryDirectory(), 'odradek.git');
  const files = await run('git', ['ls-files', '-co', '--exclude-standard'], { cwd: root });
  for (const file of files.trim().split('\n')) {
    if (existsSync(join(root, file))) cpSync(join(root, file), join(directory, file));
  }
  const git = (...args) => run('git', args, { cwd: directory });
  await git('init', '-q');
  await git('add', '-A');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  await git(...author, 'commit', '-q', '-m', 'As it is now');
  return directory;
});

/** Unpacks the tarball next to the test runners and compilers. */
export const tools = once(async () => {
  const directory = join(here, 'node_modules', 'odradek');
  mkdirSync(directory, { recursive: true });
  await run('tar', ['xzf', await packedFile(), '-C', directory, '--strip-components', '1']);
});

/**
 * Copies the manual's examples below this folder, where they import the packed package and the
 * installed test runners. In docs/examples they would find the repository's own dependencies.
 */
export const examples = once(async () => {
  await tools();
  const directory = join(here, 'examples');
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, 'docs', 'examples'), directory, { recursive: true });
  return directory;
});
