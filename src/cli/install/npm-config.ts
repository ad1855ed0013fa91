/** Loads npm's configuration with npm's own library, so that every `npmrc` file and variable means what it does to npm. */
import type { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { loadPackage } from '../../base/load-package.ts';
import { UserError } from '../../base/user-error.ts';

/** npm's "flat options", which its libraries take. Only those that Odradek reads are listed. */
export type NpmOptions = {
  readonly cache: string | undefined;
  readonly offline: boolean;
  readonly preferOffline: boolean;
  readonly replaceRegistryHost: string;
  readonly timeout: number;
  readonly retry: { readonly retries: number; readonly maxTimeout: number };
};

type Config = { load(): Promise<void>; validate(): boolean; readonly flat: NpmOptions };

const PRINT_PATHS = 'node -p "JSON.stringify([process.env.npm_execpath,process.execPath])"';
const NPM_TIMEOUT_MS = 30_000;

/** @throws {UserError} If the configuration cannot be read. */
export async function loadNpmOptions(env: NodeJS.ProcessEnv, cwd: string): Promise<NpmOptions> {
  const NpmConfig = loadPackage('@npmcli/config') as new (options: object) => Config;
  const definitions = loadPackage('@npmcli/config/lib/definitions') as object;
  // The library adds variables to the environment that it is given.
  const config = new NpmConfig({
    ...definitions,
    ...findNpm(env, cwd),
    env: { ...env },
    cwd,
    argv: [],
  });
  try {
    await config.load();
    validate(config);
    return config.flat;
  } catch (error) {
    throw new UserError(`cannot read npm's configuration: ${messageOf(error)}`);
  }
}

/** Converts the values to their types. npm refuses credentials without a host, but public packages do not need them. */
function validate(config: Config): void {
  try {
    config.validate();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_INVALID_AUTH') throw error;
    process.emitWarning(messageOf(error), 'OdradekWarning');
  }
}

/**
 * Returns where npm and its Node are installed, which determines the built-in and the global `npmrc`. Only npm can tell,
 * because version managers put scripts on the PATH. Without a working npm, this program's location counts.
 */
function findNpm(env: NodeJS.ProcessEnv, cwd: string): { npmPath: string; execPath: string } {
  const { sync } = loadPackage('cross-spawn') as { sync: typeof spawnSync };
  const args = ['exec', '--offline', '--no-update-notifier', '--logs-max=0', '--call', PRINT_PATHS];
  const { stdout } = sync('npm', args, { env, cwd, encoding: 'utf8', timeout: NPM_TIMEOUT_MS });
  const [paths] = /^\[".+",".+"\]/m.exec(stdout ?? '') ?? [];
  if (paths === undefined)
    return { npmPath: dirname(process.execPath), execPath: process.execPath };
  const [script, execPath] = JSON.parse(paths) as [string, string];
  return { npmPath: dirname(dirname(script)), execPath };
}
