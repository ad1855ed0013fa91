/**
 * Installs the servers of the suites from Debian or conda-forge.
 *
 *   CONNECT_TEST_CACHE   where conda-forge's packages are kept. Default: ~/.cache/odradek-connect, and for root
 *                        /var/cache/odradek-connect, because some servers must run as another user.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';

export const isRoot: boolean = process.getuid?.() === 0;

/** The directory for downloads that outlive a run. */
export const cacheDirectory: string = resolve(
  process.env['CONNECT_TEST_CACHE'] ??
    join(isRoot ? '/var/cache' : join(homedir(), '.cache'), 'odradek-connect'),
);

/** Returns the path of a program on the PATH, or undefined. */
export function findProgram(name: string): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((it) => it !== '');
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/**
 * Installs packages from conda-forge, unless an earlier run did, and returns the prefix. Programs are in its `bin`.
 *
 * @param packages Match specifications, such as `mysql-server=9`.
 * @throws If micromamba is missing or fails. The message says what to install.
 */
export function installFromCondaForge(...packages: readonly string[]): string {
  const prefix = join(cacheDirectory, packages.join('+').replace(/[^\w.+-]+/g, '-'));
  const complete = join(prefix, '.complete');
  if (existsSync(complete)) return prefix;
  const names = packages.join(' ');
  if (findProgram('micromamba') === undefined) {
    throw new Error(`cannot install ${names} from conda-forge: put micromamba on the PATH`);
  }
  console.log(`installing ${names} from conda-forge`);
  rmSync(prefix, { recursive: true, force: true });
  const channel = ['--override-channels', '-c', 'conda-forge'];
  run('micromamba', ['create', '-y', '-q', '-p', prefix, ...channel, ...packages]);
  writeFileSync(complete, '');
  return prefix;
}

/** Installs Debian packages. Returns false if this machine has no apt-get or this user is not root. */
export function installFromDebian(...packages: readonly string[]): boolean {
  if (!isRoot || findProgram('apt-get') === undefined) return false;
  console.log(`installing ${packages.join(' ')} with apt-get`);
  const apt = ['-qq', '-o', 'DPkg::Lock::Timeout=600'];
  run('apt-get', [...apt, 'update']);
  run('apt-get', [...apt, 'install', '-y', '--no-install-recommends', ...packages]);
  return true;
}

function run(command: string, args: readonly string[]): void {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const { error, status, stderr } = spawnSync(command, args, { env, encoding: 'utf8' });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed: ${stderr.trim()}`);
}
