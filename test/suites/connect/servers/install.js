/**
 * Installs the servers of the suites from Debian or conda-forge.
 *
 *   SERVERS_CACHE   where the packages are kept. Default: ~/.cache/odradek-connect, and for root
 *                        /var/cache/odradek-connect, because some servers must run as another user.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, machine } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { findProgram, root } from '../../../support/run.js';

const DEBIAN_POSTGRES = '/usr/lib/postgresql';

export const isRoot = process.getuid?.() === 0;

/** The directory for downloads that outlive a run. */
export const cacheDirectory = resolve(
  process.env['SERVERS_CACHE'] ??
    join(isRoot ? '/var/cache' : join(homedir(), '.cache'), 'odradek-connect'),
);

/**
 * Installs packages from conda-forge, unless an earlier run did, and returns the prefix. Programs are in its `bin`.
 *
 * @param packages Match specifications, such as `mysql-server=9`.
 * @throws If micromamba is missing or fails. The message says what to install.
 */
export function installFromCondaForge(...packages) {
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

/** Installs Debian packages, as root or with sudo. Returns false if this machine has no apt-get. */
export function installFromDebian(...packages) {
  if (findProgram('apt-get') === undefined) return false;
  run('bash', [join(root, 'test/support/debian.sh'), ...packages]);
  return true;
}

/**
 * Unpacks Debian packages and the dependencies that this machine lacks, unless an earlier run did, and returns their `usr`.
 * Unlike an installation, this needs no root, starts no system-wide server, and removes no conflicting package.
 */
export function unpackFromDebian(name, ...packages) {
  const prefix = join(cacheDirectory, name);
  const complete = join(prefix, '.complete');
  if (existsSync(complete)) return join(prefix, 'usr');
  if (findProgram('apt-get') === undefined) {
    throw new Error(`cannot download ${name}: this machine has no apt-get`);
  }
  const work = join(prefix, 'apt');
  const [lists, archives] = [join(work, 'lists'), join(work, 'archives')];
  for (const folder of [lists, archives]) mkdirSync(join(folder, 'partial'), { recursive: true });
  const settings = [`Dir::State::Lists=${lists}`, `Dir::Cache=${work}`, 'Debug::NoLocking=1'];
  const apt = (...args) => run('apt-get', ['-qq', ...settings.map((it) => `-o${it}`), ...args]);
  apt('update');
  apt('install', '--download-only', '--reinstall', '--no-install-recommends', ...packages);
  for (const file of readdirSync(archives).filter((it) => it.endsWith('.deb'))) {
    run('dpkg', ['--extract', join(archives, file), prefix]);
  }
  rmSync(work, { recursive: true });
  writeFileSync(complete, '');
  return join(prefix, 'usr');
}

/** Returns the directory of PostgreSQL's programs, and installs them if necessary. */
export function postgresPrograms() {
  return findPostgres() ?? installPostgres();
}

/** Returns the path of `mysqld`. conda-forge comes first: the machine's own may be older, or confined by AppArmor. */
export function mysqlProgram() {
  const own = findProgram('micromamba') === undefined ? findMysql() : undefined;
  return own ?? join(installFromCondaForge('mysql-server=9.6'), 'bin', 'mysqld');
}

/** Returns MariaDB's server and initialization script, with the options and variables that both need. */
export function mariadbPrograms() {
  const [server, initializer] = ['mariadbd', 'mariadb-install-db'].map(findProgram);
  if (server !== undefined && initializer !== undefined)
    return { server, initializer, args: [], env: {} };
  const usr = unpackFromDebian('mariadb', 'mariadb-server-core', 'mariadb-client-core');
  const libraries = ['lib', '../lib'].map((it) => join(usr, it, `${machine()}-linux-gnu`));
  return {
    server: join(usr, 'sbin/mariadbd'),
    initializer: join(usr, 'bin/mariadb-install-db'),
    args: [`--basedir=${usr}`],
    env: { LD_LIBRARY_PATH: libraries.join(':') },
  };
}

/**
 * Returns a project that has only SQLite's driver, and installs it if necessary. better-sqlite3 is no dependency of the
 * repository, because npm compiles it wherever its prebuilt binary cannot be downloaded.
 */
export function sqliteDriverProject() {
  const [name, version] = ['better-sqlite3', '12.11.1'];
  const project = join(
    cacheDirectory,
    `${name}-${Number.parseInt(version, 10)}-abi-${process.versions.modules}`,
  );
  const complete = join(project, '.complete');
  if (existsSync(complete)) return project;
  mkdirSync(project, { recursive: true });
  writeFileSync(join(project, 'package.json'), JSON.stringify({ allowScripts: { [name]: true } }));
  const env = { ...process.env, CFLAGS: '-O0', CXXFLAGS: '-O0' };
  // node-gyp would download the headers, or take those of another Node from npm's `nodedir`.
  const prefix = resolve(process.execPath, '../..');
  if (existsSync(join(prefix, 'include/node'))) env['npm_config_nodedir'] = prefix;
  run('npm', ['install', '--no-audit', '--no-fund', `${name}@${version}`], {
    cwd: project,
    env,
  });
  writeFileSync(complete, '');
  return project;
}

/** Returns the directory of an installed server's programs. Debian does not put them on the PATH. */
function findPostgres() {
  const onPath = findProgram('initdb');
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES) : [];
  return [
    ...(onPath === undefined ? [] : [dirname(realpathSync(onPath))]),
    ...versions.map((version) => join(DEBIAN_POSTGRES, version, 'bin')),
  ].find((bin) => existsSync(join(bin, 'postgres')));
}

function installPostgres() {
  // conda-forge comes first, because Debian's package also creates and starts a system-wide server.
  if (findProgram('micromamba') !== undefined) {
    return join(installFromCondaForge('postgresql=18'), 'bin');
  }
  const bin = installFromDebian('postgresql') ? findPostgres() : undefined;
  if (bin !== undefined) return bin;
  throw new Error(
    'cannot install PostgreSQL: put initdb and postgres (version 14 or newer), or micromamba, on the PATH',
  );
}

/** Returns the `mysqld` on the PATH, unless it is MariaDB's, which is initialized differently. */
function findMysql() {
  const path = findProgram('mysqld');
  if (path === undefined) return undefined;
  const version = spawnSync(path, ['--version'], { encoding: 'utf8' }).stdout ?? '';
  return /Ver (8|9|\d\d)\./.test(version) && !version.includes('MariaDB') ? path : undefined;
}

function run(command, args, options = {}) {
  const { error, status, stderr } = spawnSync(command, args, { ...options, encoding: 'utf8' });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed: ${stderr.trim()}`);
}
