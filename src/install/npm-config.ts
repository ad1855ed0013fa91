/** Loads npm's configuration with npm's own library, so that every `npmrc` file and variable means what it does to npm. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { messageOf } from '../base/error-message.ts';
import { loadPackage } from '../base/load-package.ts';
import { markedCharset } from '../base/text/decode-text.ts';
import { UserError } from '../base/user-error.ts';
import { readUserPem, readUserText } from '../platform/files/user-file.ts';
import { runProcessSync } from '../platform/process/child-process.ts';

/** npm's "flat options", which its libraries take. Only those that Odradek reads are listed. */
export type NpmOptions = {
  readonly cache: string | undefined;
  readonly offline: boolean;
  readonly preferOffline: boolean;
  readonly replaceRegistryHost: string;
  readonly timeout: number;
  readonly retry: { readonly retries: number; readonly maxTimeout: number };
};

/** The settings of one `npmrc` file, or of the environment. */
type Layer = {
  readonly source: string | null;
  readonly loadError: Error | null;
  readonly data: Record<string, unknown>;
};

type Config = {
  load(): Promise<void>;
  validate(): boolean;
  get(key: string): unknown;
  set(key: string, value: unknown, layer: string): void;
  parseField(value: unknown, key: string): unknown;
  readonly data: ReadonlyMap<string, Layer>;
  readonly flat: NpmOptions & { readonly noProxy?: string };
};

const FILE_LAYERS = ['global', 'user', 'project'];
const PROXY_VARIABLE = /^https?_proxy$/i;

const PRINT_PATHS = 'node -p "JSON.stringify([process.env.npm_execpath,process.execPath])"';
const NPM_TIMEOUT_MS = 30_000;

/**
 * Completes the proxy variables in `env`, because npm's agent reads them from the process.
 * @throws {UserError} If the configuration cannot be read.
 */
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
    for (const layer of FILE_LAYERS) decodeFile(config, layer, env);
    addProxySchemes(config, env);
    validate(config);
    return { ...config.flat, ...readCaFile(config), ...applyWildcards(config, env) };
  } catch (error) {
    throw new UserError(`cannot read npm's configuration: ${messageOf(error)}`);
  }
}

/** Loads a file again if it has a byte order mark, because npm assumes plain UTF-8. Windows PowerShell writes UTF-16. */
function decodeFile(config: Config, layer: string, env: NodeJS.ProcessEnv): void {
  const { source, loadError, data } = config.data.get(layer)!;
  if (loadError || source === null || !existsSync(source)) return;
  if (markedCharset(readFileSync(source)) === null) return;
  const text = readUserText(source);
  const ini = loadPackage('ini') as { parse(text: string): object };
  const expand = loadPackage('@npmcli/config/lib/env-replace') as (
    text: string,
    env: object,
  ) => string;
  for (const key of Object.keys(data)) delete data[key];
  for (const [key, value] of Object.entries(ini.parse(text)))
    config.set(expand(key, env), config.parseField(value, key), layer);
}

/** npm ignores a `cafile` that is missing. It takes `null` and `false`, which turn the setting off, for paths. */
function readCaFile(config: Config): object {
  const path = config.get('cafile');
  if (typeof path !== 'string' || ['null', 'false'].includes(basename(path))) return {};
  return { ca: readUserPem(path) };
}

/** A proxy without a scheme is an HTTP proxy, as for curl. */
function addProxySchemes(config: Config, env: NodeJS.ProcessEnv): void {
  const lacksScheme = (value: unknown): boolean =>
    typeof value === 'string' && value !== '' && !value.includes('://');
  for (const key of ['proxy', 'https-proxy']) {
    const value = config.get(key);
    if (lacksScheme(value)) config.set(key, `http://${value}`, 'env');
  }
  for (const [name, value] of Object.entries(env))
    if (PROXY_VARIABLE.test(name) && lacksScheme(value)) env[name] = `http://${value}`;
}

/** Returns the options for the entries `*` and `*.domain` of `noproxy`, which npm's agent does not know. */
function applyWildcards(config: Config, env: NodeJS.ProcessEnv): object {
  const list = config.flat.noProxy || env['no_proxy'] || env['NO_PROXY'] || '';
  const hosts: string[] = list.toLowerCase().match(/[^\s,]+/g) ?? [];
  if (!hosts.includes('*')) return { noProxy: hosts.join().replaceAll('*.', '') };
  for (const name of Object.keys(env)) if (PROXY_VARIABLE.test(name)) delete env[name];
  return { proxy: null, httpsProxy: null };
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
  const args = ['exec', '--offline', '--no-update-notifier', '--logs-max=0', '--call', PRINT_PATHS];
  const { stdout } = runProcessSync('npm', args, {
    env,
    cwd,
    mayBeScript: true,
    timeout: NPM_TIMEOUT_MS,
  });
  const [paths] = /^\[".+",".+"\]/m.exec(stdout) ?? [];
  if (paths === undefined)
    return { npmPath: dirname(process.execPath), execPath: process.execPath };
  const [script, execPath] = JSON.parse(paths) as [string, string];
  return { npmPath: dirname(dirname(script)), execPath };
}
