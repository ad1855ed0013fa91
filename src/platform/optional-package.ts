/**
 * Loads optional peer dependencies, such as database drivers, on first use. It uses `require`, which also loads ES
 * modules since Node 20.19, because the CommonJS bundles cannot call `import()`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { UserError } from '../base/user-error.ts';

/** An optional peer dependency is not installed in a supported version. The message contains the command that installs it. */
export class MissingPackageError extends UserError {}

/** The libraries that `odradek install` downloads. better-sqlite3 is not one, because it needs an install script. */
export const TESTED_VERSIONS: ReadonlyMap<string, string> = new Map([
  ['@aws-sdk/credential-providers', '3.1197.0'],
  ['@duckdb/node-api', '2.0.0-r.1'],
  ['aws4fetch', '1.0.20'],
  ['hyparquet-writer', '0.17.0'],
  ['mysql2', '3.27.0'],
  ['pg', '8.23.1'],
]);

/**
 * The oldest supported version of each library. package.json accepts every version, because npm refuses to install a
 * package beside an optional peer that is out of range, even if nothing loads it.
 */
export const OLDEST_VERSIONS: ReadonlyMap<string, string> = new Map([
  ['@aws-sdk/credential-providers', '3.900.0'],
  ['@duckdb/node-api', '2.0.0'],
  ['aws4fetch', '1.0.20'],
  ['better-sqlite3', '12.0.0'],
  ['hyparquet-writer', '0.17.0'],
  ['mysql2', '3.9.0'],
  ['pg', '8.11.0'],
  ['ssh2', '1.0.0'],
]);

/** Returns the cache of `odradek install`, which is that of the executable (config/release/launcher/unpack.js). */
export function cacheDirectory(environment: NodeJS.ProcessEnv): string {
  const base = environment[process.platform === 'win32' ? 'LOCALAPPDATA' : 'XDG_CACHE_HOME'];
  return resolve(
    environment['ODRADEK_CACHE'] ||
      join(base && isAbsolute(base) ? base : join(homedir(), '.cache'), 'odradek'),
  );
}

/** Returns where `odradek install` puts a library. */
export function libraryDirectory(name: string, environment: NodeJS.ProcessEnv): string {
  const id = [name.replace('/', '+'), TESTED_VERSIONS.get(name), process.platform, process.arch];
  return join(cacheDirectory(environment), 'libraries', id.join('-'));
}

/**
 * Loads a package, or a file of one such as `mysql2/promise`. It looks beside Odradek first, and then in the project
 * of the working directory, because Odradek lies outside that project under `npx` or after a global install. The
 * last place is the cache of `odradek install`. It passes over an unsupported version, and never downloads anything.
 *
 * @param neededBy The subject of the error message, such as `the JDBC sink connector`.
 * @throws {MissingPackageError}
 */
export function loadOptionalPackage<Exports>(specifier: string, neededBy: string): Exports {
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)![0];
  let found: string | null = null;
  for (const origin of originsOf(name)) {
    const load = createRequire(origin);
    const path = findFile(load, specifier, name);
    if (path === null) continue;
    const version = versionAt(dirname(path), name);
    if (version === null || isSupported(name, version)) return load(specifier) as Exports;
    found ??= version;
  }
  throw new MissingPackageError(`${neededBy} needs the package ${name}${remedyFor(name, found)}`);
}

function remedyFor(name: string, found: string | null): string {
  const [oldest, tested] = [OLDEST_VERSIONS.get(name)!, TESTED_VERSIONS.get(name)];
  if (found === null)
    return `: run ${tested === undefined ? '' : `"odradek install ${name}" or `}"npm install ${name}"`;
  if (tested === undefined)
    return ` in version ${oldest} or later, but found ${found}: run "npm install ${name}@${majorOf(oldest)}"`;
  return (
    ` in version ${oldest} or a later ${majorOf(oldest)}.x, but found ${found}: run "odradek install ${name}", ` +
    `which leaves the project's version as it is, or "npm install ${name}@${tested}"`
  );
}

/** A prerelease counts as its release, because DuckDB publishes nothing else. A later major version can break the API. */
function isSupported(name: string, version: string): boolean {
  const oldest = OLDEST_VERSIONS.get(name);
  if (oldest === undefined) return true;
  if (TESTED_VERSIONS.has(name) && majorOf(version) !== majorOf(oldest)) return false;
  return version.localeCompare(oldest, 'en', { numeric: true }) >= 0;
}

function majorOf(version: string): number {
  return Number.parseInt(version, 10);
}

/** Reads package.json directly, because `exports` can hide it. Returns null for a fork that is installed under an alias. */
function versionAt(directory: string, name: string): string | null {
  const path = join(directory, 'package.json');
  const manifest = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
  if (manifest.name !== undefined && manifest.version !== undefined)
    return manifest.name === name ? String(manifest.version) : null;
  return dirname(directory) === directory ? null : versionAt(dirname(directory), name);
}

function* originsOf(name: string): Generator<string> {
  yield import.meta.url;
  yield join(process.cwd(), 'package.json');
  if (TESTED_VERSIONS.has(name)) yield join(libraryDirectory(name, process.env), 'package.json');
}

/** Returns any file of the package. */
function findFile(load: NodeJS.Require, specifier: string, name: string): string | null {
  try {
    return load.resolve(specifier);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'MODULE_NOT_FOUND') return null;
    if (code !== 'ERR_PACKAGE_PATH_NOT_EXPORTED') throw error;
    // An unsupported version may not export the file to `require`.
    const manifests = load.resolve.paths(name)?.map((it) => join(it, name, 'package.json'));
    return manifests?.find(existsSync) ?? null;
  }
}
