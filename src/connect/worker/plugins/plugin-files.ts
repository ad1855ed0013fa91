/** Loads the user's plug-in modules. Only Connect's own process may import this file: a CommonJS bundle cannot import ESM. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { UserError } from '../../../base/user-error.ts';
import type { Plugin } from '../../data/plugin.ts';
import * as api from '../../index.ts';

const KINDS: readonly unknown[] = ['source', 'sink', 'transformation', 'predicate', 'converter'];

/**
 * Returns the plug-ins of the modules. A module's default export is a plug-in, a list of them, or a function that
 * receives the exports of `odradek/connect` and returns either. The function serves a file that cannot import the
 * package, such as one that is mounted into the container image.
 *
 * @throws {UserError}
 */
export async function loadPluginFiles(paths: readonly string[]): Promise<Plugin[]> {
  const pathByClass = new Map<string, string>();
  const plugins: Plugin[] = [];
  for (const path of new Set(paths)) {
    for (const plugin of await loadFile(path)) {
      const other = pathByClass.get(plugin.className);
      if (other !== undefined)
        throw new UserError(`${other} and ${path} both define the plug-in ${plugin.className}`);
      pathByClass.set(plugin.className, path);
      plugins.push(plugin);
    }
  }
  return plugins;
}

async function loadFile(path: string): Promise<Plugin[]> {
  if (!existsSync(path)) throw new UserError(`the plug-in file ${path} does not exist`);
  let exported: unknown;
  try {
    const module = (await import(pathToFileURL(path).href)) as { default?: { default?: unknown } };
    // TypeScript's CommonJS output has its default export one level further down.
    const value = module.default?.default ?? module.default;
    exported = typeof value === 'function' ? await value(api) : value;
  } catch (cause) {
    throw new UserError(`cannot load the plug-in file ${path}: ${reasonOf(cause, path)}`, {
      cause,
    });
  }
  const plugins = [exported].flat();
  if (plugins.length > 0 && plugins.every(isPlugin)) return plugins;
  throw new UserError(
    `the default export of ${path} must be a list of plug-ins, each made with defineSource, defineSink, ` +
      'defineTransform, definePredicate or defineConverter, and with a className and a create function',
  );
}

function reasonOf(error: unknown, path: string): string {
  if (!(error instanceof Error)) return String(error);
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION' && /\.[cm]?ts$/.test(path))
    return 'TypeScript needs Node 22.18 or later: compile the file first';
  if (!/^Cannot find (?:package|module) 'odradek(?:\/connect)?'/.test(message)) return message;
  return (
    "it imports odradek/connect, but odradek is not installed in the file's project. Install it there, or export a " +
    'function that receives the API: export default ({ defineTransform }) => [...]'
  );
}

function isPlugin(value: unknown): value is Plugin {
  const { kind, className, config, create } = (value ?? {}) as Partial<Plugin>;
  const hasName = typeof className === 'string' && className !== '';
  return (
    KINDS.includes(kind) &&
    hasName &&
    typeof config?.parse === 'function' &&
    typeof create === 'function'
  );
}
