/**
 * Loads optional peer dependencies, such as database drivers, on first use. It uses `require`, which also loads ES
 * modules since Node 20.19, because the CommonJS bundles cannot call `import()`.
 */
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { UserError } from '../base/user-error.ts';

/** An optional peer dependency is not installed. The message contains the command that installs it. */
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
 * last place is the cache of `odradek install`. It never downloads anything.
 *
 * @param neededBy The subject of the error message, such as `the JDBC sink connector`.
 * @throws {MissingPackageError}
 */
export function loadOptionalPackage<Exports>(specifier: string, neededBy: string): Exports {
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)![0];
  const isInstallable = TESTED_VERSIONS.has(name);
  for (const origin of originsOf(name)) {
    const load = createRequire(origin);
    if (isResolvable(load, specifier)) return load(specifier) as Exports;
  }
  const commands = `${isInstallable ? `"odradek install ${name}" or ` : ''}"npm install ${name}"`;
  throw new MissingPackageError(`${neededBy} needs the package ${name}: run ${commands}`);
}

/** Returns whether `loadOptionalPackage` would find the package. */
export function isInstalled(name: string): boolean {
  return [...originsOf(name)].some((origin) => isResolvable(createRequire(origin), name));
}

function* originsOf(name: string): Generator<string> {
  yield import.meta.url;
  yield join(process.cwd(), 'package.json');
  if (TESTED_VERSIONS.has(name)) yield join(libraryDirectory(name, process.env), 'package.json');
}

function isResolvable(load: NodeJS.Require, specifier: string): boolean {
  try {
    load.resolve(specifier);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return false;
    throw error;
  }
}
