/** The sources of configs, and the lookup of where a config was set. The lookup runs only to build an error message. */
import { statSync } from 'node:fs';
import { decodeProperties, listProperties } from '../../base/text/properties.ts';
import { readUserText } from '../files/user-file.ts';
import { variableOf } from './environment.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The sources of configs. Later fields take precedence over earlier ones. */
export type ConfigSources = {
  /** A `server.properties` file. */
  readonly configFile?: string | undefined;
  readonly environment?: Environment | undefined;
  readonly overrides?: ReadonlyMap<string, string> | undefined;
};

/** Configs that have two names, either of which the user may have set. */
const SYNONYMS: { readonly [key: string]: string } = {
  'node.id': 'broker.id',
  'broker.id': 'node.id',
  'log.dirs': 'log.dir',
};

/**
 * Returns where a config was set, for an error message: the name of an environment variable, or a file and line such as
 * `server.properties:3`. If the config file does not contain the key, it returns only the file's path. Returns
 * undefined if the config was passed directly as an override, or if it is not in the environment and there is no file.
 */
export function findConfigOrigin(key: string, sources: ConfigSources): string | undefined {
  return configOriginFinder(sources)(key);
}

/** Returns `findConfigOrigin` for many keys. It reads the file at most once. */
export function configOriginFinder(sources: ConfigSources): (key: string) => string | undefined {
  const { configFile, environment = {}, overrides } = sources;
  let lineByKey: ReadonlyMap<string, number> | undefined;
  return (key) => {
    const names = [key, ...(Object.hasOwn(SYNONYMS, key) ? [SYNONYMS[key]!] : [])];
    if (names.some((name) => overrides?.has(name))) return undefined;
    for (const name of names) {
      const variable = variableOf(name, environment);
      if (variable !== undefined) return variable;
    }
    if (configFile === undefined) return undefined;
    lineByKey ??= readLineNumbers(configFile);
    const lineNumber = Math.max(...names.map((name) => lineByKey!.get(name) ?? 0));
    return lineNumber === 0 ? configFile : `${configFile}:${lineNumber}`;
  };
}

function readLineNumbers(path: string): Map<string, number> {
  // Look up line numbers only in regular files. A process substitution, `<(…)`, cannot be read a second time.
  if (!statSync(path).isFile()) return new Map();
  const properties = listProperties(readUserText(path, { decode: decodeProperties }));
  return new Map(properties.map(({ key, lineNumber }) => [key, lineNumber]));
}

/** Returns the error message for a config: where it was set, its name, and the reason. */
export function configErrorMessage(key: string, why: string, sources: ConfigSources): string {
  const place = findConfigOrigin(key, sources);
  // Prefix the key unless the reason names it. A one-word key such as `listeners` may occur there as a plain word.
  const isNamed = why.startsWith(key) || (key.includes('.') && why.includes(key));
  const sentence = isNamed ? why : `${key}: ${why}`;
  return place === undefined ? sentence : `${place}: ${sentence}`;
}
