/**
 * Reads the properties of Kafka's producers, consumers, line readers and formatters from `--x-config FILE` and
 * `--x-property key=value`. The latter takes precedence. Deprecated option names are accepted with a warning.
 */
import { UserError } from '../../base/user-error.ts';
import { readPropertiesFile } from '../../platform/config/config-providers.ts';
import { configErrorMessage } from '../../platform/config/config-sources.ts';
import { printNote } from '../output.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

export type PropertyOptions = {
  readonly property: string;
  readonly oldProperty?: string;
  readonly config: string;
  readonly oldConfig?: string;
  /**
   * The property keys that the tool supports. Any other key causes a warning if it is given on the command line. In a
   * properties file it is ignored silently, because other clients may use the same file. Null if the caller checks the keys.
   */
  readonly known: readonly string[] | null;
  /** A validator for each key. It throws a `UserError` for an invalid value. */
  readonly checks: { readonly [key: string]: (text: string) => unknown };
};

/**
 * Matches connection properties, which must come from `--command-config`, `--user` or `--tls`, not from `--x-property`.
 */
const CONNECTION = /^(security|sasl|ssl)\./;

export function readClientProperties(
  options: ToolOptions,
  names: PropertyOptions,
): Map<string, string> {
  const file = options.find(currentName(options, names.config, names.oldConfig));
  const properties = file === undefined ? new Map<string, string>() : readPropertiesFile(file);
  const typed = new Set<string>();
  const property = currentName(options, names.property, names.oldProperty);
  for (const text of options.all(property)) {
    const at = text.indexOf('=');
    const key = at < 0 ? text : text.slice(0, at);
    if (names.known?.includes(key) === false) noteUnknown(property, key);
    properties.set(key, at < 0 ? '' : text.slice(at + 1));
    typed.add(key);
  }
  for (const [key, check] of Object.entries(names.checks)) {
    const text = properties.get(key);
    if (text !== undefined) checkProperty(key, text, check, typed.has(key) ? undefined : file);
  }
  return properties;
}

function checkProperty(
  key: string,
  text: string,
  check: (text: string) => unknown,
  configFile: string | undefined,
): void {
  try {
    check(text);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(configErrorMessage(key, error.message, { configFile }));
  }
}

function noteUnknown(property: string, key: string): void {
  if (CONNECTION.test(key)) {
    throw new UserError(
      `--${property} ${key}: set connection properties with --command-config, --user or --tls`,
    );
  }
  printNote(`ignored (no effect): --${property} ${key}`);
}

function currentName(options: ToolOptions, name: string, oldName: string | undefined): string {
  if (oldName === undefined || !options.has(oldName)) return name;
  if (options.has(name)) {
    throw new UsageError(`Options --${name} and --${oldName} cannot be specified together.`);
  }
  printNote(
    `Option --${oldName} is deprecated and will be removed in a future version. Use --${name} instead.`,
  );
  return oldName;
}

export function isTrue(value: string | undefined): boolean {
  return value?.trim().toLowerCase() === 'true';
}
