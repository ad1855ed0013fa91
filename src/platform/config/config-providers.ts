/**
 * Resolves `${provider:path:key}` in configs (KIP-297, ConfigTransformer), for the providers that ship with Apache
 * Kafka. Unlike in Kafka, an unresolved variable is an error instead of being used literally as a path or a password.
 */

import { existsSync } from 'node:fs';
import { basename, isAbsolute, join, normalize } from 'node:path';
import { decodeText } from '../../base/text/decode-text.ts';
import { JavaRegex, JavaRegexError } from '../../base/text/java-regex/java-regex.ts';
import { decodeProperties, parseProperties } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { findBrokerDefinition } from '../../protocol/config/config-definitions.ts';
import { isWithin } from '../files/path-containment.ts';
import { readUserProperties, readUserText } from '../files/user-file.ts';
import { type ConfigSources, configErrorMessage, type Environment } from './config-sources.ts';

/** Looks up a value. Returns undefined if the key does not exist or may not be read. */
type Provider = (path: string, key: string) => string | undefined;

/** Throws if a provider must not read the file. `isListed`: the provider's own `allowed.paths` covers it. */
export type FileGuard = (path: string, isListed: boolean) => void;

type ProviderClass = {
  /** The provider's only parameter, which restricts what it may read. */
  readonly parameter: string;
  /** Creates the provider. Throws a `RangeError` if the parameter is invalid. */
  configure(limit: string | undefined, environment: Environment, guard: FileGuard): Provider;
};

const PACKAGE = 'org.apache.kafka.common.config.provider.';
/** Apache Kafka ends the path at its first colon. On Windows, that would leave only the drive letter of an absolute path. */
const DRIVE = process.platform === 'win32' ? String.raw`(?:[A-Za-z]:[\\/])?` : '';
const VARIABLE = new RegExp(String.raw`\$\{([^}:]*):(?:(${DRIVE}[^}:]*):)?([^}]*)\}`, 'g');

const PROVIDER_CLASSES: { readonly [className: string]: ProviderClass } = {
  [`${PACKAGE}EnvVarConfigProvider`]: {
    parameter: 'allowlist.pattern',
    configure: (pattern, environment) => {
      const isAllowed = pattern === undefined ? () => true : variableMatcher(pattern);
      return (path, key) => (path === '' && isAllowed(key) ? environment[key] : undefined);
    },
  },
  [`${PACKAGE}FileConfigProvider`]: {
    parameter: 'allowed.paths',
    configure: (paths, _environment, guard) => {
      const read = fileReader(paths, guard, decodeProperties);
      return (path, key) => parseProperties(read(path) ?? '').get(key);
    },
  },
  [`${PACKAGE}DirectoryConfigProvider`]: {
    parameter: 'allowed.paths',
    configure: (paths, _environment, guard) => {
      const read = fileReader(paths, guard, decodeText);
      return (path, key) => (key === basename(key) ? read(join(path, key)) : undefined);
    },
  },
};

function variableMatcher(pattern: string): (name: string) => boolean {
  const { whole } = new JavaRegex(pattern);
  return (name) => whole.test(name);
}

/** Returns a function that reads a file, unless it lies outside `allowed.paths` (Apache Kafka's AllowedPaths). */
function fileReader(
  paths: string | undefined,
  guard: FileGuard,
  decode: (bytes: Buffer) => string,
): (path: string) => string | undefined {
  const allowed = paths ? paths.split(',').map((path) => path.trim()) : [];
  for (const path of allowed) {
    if (!isAbsolute(path)) throw new RangeError(`${path} is not absolute`);
    if (!existsSync(path)) throw new RangeError(`${path} does not exist`);
  }
  return (given) => {
    // The normalized path is the one that is read, so that `link/..` cannot leave the directory.
    const path = normalize(given);
    const isListed = isAbsolute(path) && allowed.some((directory) => isWithin(directory, path));
    if (allowed.length > 0 && !isListed) return undefined;
    guard(path, isListed);
    return readUserText(path, { decode });
  };
}

/** Reads a client properties file and resolves its config provider variables. */
export function readPropertiesFile(path: string): Map<string, string> {
  return resolveProviders(readUserProperties(path), { configFile: path });
}

/** Resolves all variables in `properties`. `sources` lets errors name the file or variable that a config came from. */
export function resolveProviders(
  properties: ReadonlyMap<string, string>,
  sources: ConfigSources,
): Map<string, string> {
  const providers = findProviders(properties, sources);
  const resolved = new Map<string, string>();
  for (const [config, text] of properties) {
    const value = text.replace(VARIABLE, (variable, name: string, path: string = '', key) => {
      const found = providers.get(name)?.(path, key as string);
      if (found !== undefined) return found;
      const why = providers.has(name)
        ? `no value was found for ${variable}`
        : `${variable}: provider ${name} is not listed in config.providers`;
      // A literal password may happen to look like a variable, so it is kept if it names no configured provider.
      const isPassword = findBrokerDefinition(config)?.type === 'PASSWORD';
      if (isPassword && !providers.has(name)) return variable;
      throw new UserError(configErrorMessage(config, why, sources));
    });
    resolved.set(config, value);
  }
  return resolved;
}

/**
 * Returns a function that resolves the variables in a value of a connector's config, with the providers that a Connect
 * worker's `properties` configure. A variable that names no configured provider is kept, because some connectors have
 * placeholders of their own. The function throws a `UserError` if a provider has no value.
 */
export function variableResolver(
  properties: ReadonlyMap<string, string>,
  guard?: FileGuard,
): (text: string) => string {
  const providers = findProviders(properties, {}, guard);
  return (text) =>
    text.replace(VARIABLE, (variable, name: string, path: string = '', key) => {
      const provider = providers.get(name);
      const found = provider === undefined ? variable : provider(path, key as string);
      if (found === undefined) throw new UserError(`no value was found for ${variable}`);
      return found;
    });
}

function findProviders(
  properties: ReadonlyMap<string, string>,
  sources: ConfigSources,
  guard: FileGuard = () => {},
): Map<string, Provider> {
  const names = (properties.get('config.providers') ?? '').split(',').map((name) => name.trim());
  return new Map(
    names
      .filter((name) => name !== '')
      .map((name) => [name, findProvider(name, properties, sources, guard)]),
  );
}

function findProvider(
  name: string,
  properties: ReadonlyMap<string, string>,
  sources: ConfigSources,
  guard: FileGuard,
): Provider {
  const refuse = (key: string, why: string): UserError =>
    new UserError(configErrorMessage(key, why, sources));
  const classKey = `config.providers.${name}.class`;
  const className = (properties.get(classKey) ?? '').trim();
  if (!Object.hasOwn(PROVIDER_CLASSES, className)) {
    const valid = Object.keys(PROVIDER_CLASSES).join(', ');
    throw refuse(classKey, `unsupported provider class "${className}": expected one of ${valid}`);
  }
  const providerClass = PROVIDER_CLASSES[className]!;
  const prefix = `config.providers.${name}.param.`;
  const parameterKey = `${prefix}${providerClass.parameter}`;
  const other = [...properties.keys()].find(
    (key) => key.startsWith(prefix) && key !== parameterKey,
  );
  // Reject unknown parameters: a misspelled `allowed.paths` would silently leave the provider unrestricted.
  if (other !== undefined)
    throw refuse(other, `unknown parameter: this provider supports only ${parameterKey}`);
  try {
    return providerClass.configure(
      properties.get(parameterKey),
      sources.environment ?? process.env,
      guard,
    );
  } catch (error) {
    if (error instanceof RangeError || error instanceof JavaRegexError)
      throw refuse(parameterKey, error.message);
    throw error;
  }
}
