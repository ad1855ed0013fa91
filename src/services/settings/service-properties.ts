/**
 * The settings of a Confluent service, from a properties file and from the environment variables of its container
 * image. `ServiceProperties` records which settings were read, so that it can warn about the unread ones.
 */
import { nearestWord } from '../../base/text/nearest-word.ts';
import { UserError } from '../../base/user-error.ts';
import { readPropertiesFile, resolveProviders } from '../../platform/config/config-providers.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { configNameOf } from '../../platform/config/environment.ts';

export type ServiceSources = {
  readonly environment: Environment;
  readonly configFile?: string | undefined;
  /** Settings from a program's options. They override the other sources. */
  readonly given?: ReadonlyMap<string, string>;
};

/** The value of a setting. `origin` names its source in messages: the environment variable, or the key and the file. */
type Entry = { readonly value: string; readonly origin: string; readonly isVariable?: boolean };

/**
 * Matches environment variable names, without the service's prefix, that are not settings: variables for the JVM or for
 * clients, and those that Kubernetes sets for a Service.
 */
const NOT_A_SETTING =
  /^(?:(?:\w+_)?OPTS|JMX_\w+|URL|VERSION|HOME|SERVICE_(?:HOST|PORT)\w*|PORT_\d+_\w+)$/;

export class ServiceProperties {
  private readonly entries: Map<string, Entry> = new Map();
  private readonly known: Set<string> = new Set(['config.providers']);
  private readonly notes: string[] = [];

  /**
   * Reads the settings from the file and from the environment variables that start with `prefix` (`SCHEMA_REGISTRY_`,
   * `KAFKA_REST_` or `CONNECT_`). A variable overrides the file.
   */
  constructor(prefix: string, { environment, configFile, given }: ServiceSources) {
    for (const [name, value] of configFile === undefined ? [] : readPropertiesFile(configFile)) {
      if (name.startsWith('config.providers.')) this.known.add(name);
      this.entries.set(name, { value: value.trim(), origin: `${name} in ${configFile}` });
    }
    for (const [variable, value] of Object.entries(environment)) {
      if (!variable.startsWith(prefix) || value === undefined) continue;
      const rest = variable.slice(prefix.length);
      if (NOT_A_SETTING.test(rest) || (rest === 'PORT' && value.includes('://'))) continue;
      this.entries.set(configNameOf(`KAFKA_${rest}`), {
        value: value.trim(),
        origin: variable,
        isVariable: true,
      });
    }
    for (const [name, value] of given ?? [])
      this.entries.set(name, { value: value.trim(), origin: name });
  }

  /** Resolves `${provider:…}` in the values of environment variables, as it is resolved in the file. */
  resolveVariables(environment: Environment): void {
    if (!this.entries.has('config.providers')) return;
    const values = new Map(Array.from(this.entries, ([name, { value }]) => [name, value]));
    for (const [name, value] of resolveProviders(values, { environment })) {
      this.entries.set(name, { ...this.entries.get(name)!, value });
    }
  }

  /** Returns the value of the first name that is set. An empty value counts as not set. */
  text(...names: readonly string[]): string | undefined {
    return this.parsed(names, (value) => value);
  }

  list(name: string): string[] | undefined {
    return this.parsed([name], (value) =>
      value
        .split(',')
        .map((item) => item.trim())
        .filter(Boolean),
    );
  }

  integer(name: string, min: number, max: number = 2 ** 31 - 1): number | undefined {
    return this.parsed([name], (value, origin) => {
      if (/^-?\d+$/.test(value) && Number(value) >= min && Number(value) <= max)
        return Number(value);
      throw new UserError(
        `${origin}: invalid value "${value}": expected an integer from ${min} to ${max}`,
      );
    });
  }

  boolean(name: string): boolean | undefined {
    const value = this.choice([name], ['true', 'false']);
    return value === undefined ? undefined : value === 'true';
  }

  /** Returns the value of a setting that must be one of `choices`. The comparison ignores case. */
  choice<Choice extends string>(
    names: readonly string[],
    choices: readonly Choice[],
  ): Choice | undefined {
    return this.parsed(names, (value, origin) => {
      const choice = choices.find((each) => each.toLowerCase() === value.toLowerCase());
      if (choice !== undefined) return choice;
      throw new UserError(
        `${origin}: invalid value "${value}": expected one of ${choices.join(', ')}`,
      );
    });
  }

  parsed<Value>(
    names: readonly string[],
    parse: (value: string, origin: string) => Value,
  ): Value | undefined {
    for (const name of names) this.known.add(name);
    const entry = names.map((name) => this.entries.get(name)).find((each) => each?.value);
    return entry === undefined ? undefined : parse(entry.value, entry.origin);
  }

  /**
   * Returns the settings whose names consist of `prefix` and a remainder that matches `pattern`, keyed by that
   * remainder. Settings with an empty value are included.
   */
  withPrefix(prefix: string, pattern: RegExp): Map<string, string> {
    const found = new Map<string, string>();
    for (const [name, { value }] of this.entries) {
      if (!name.startsWith(prefix) || !pattern.test(name.slice(prefix.length))) continue;
      this.known.add(name);
      found.set(name.slice(prefix.length), value);
    }
    return found;
  }

  /**
   * Suppresses the "not supported" warning for the setting `name` if it is set to `value`. Callers pass the value that
   * matches the service's fixed behavior.
   */
  acceptIf(name: string, value: string): void {
    if (this.entries.get(name)?.value.toLowerCase() === value) this.known.add(name);
  }

  /**
   * Throws if the unsupported security setting `name` has a value other than `harmless`. Ignoring the setting would
   * admit clients that it is meant to reject.
   */
  rejectUnless(name: string, harmless: string, advice: string): void {
    this.parsed([name], (value, origin) => {
      if (value.toLowerCase() !== harmless)
        throw new UserError(`${origin} is not supported: ${advice}`);
    });
  }

  /** Like `rejectUnless`, for a setting of which only some values concern security. The others still cause a warning. */
  rejectIf(name: string, pattern: RegExp, advice: string): void {
    const entry = this.entries.get(name);
    if (entry !== undefined && pattern.test(entry.value))
      throw new UserError(`${entry.origin} is not supported with this value: ${advice}`);
  }

  /** Returns the names of the environment variables among the settings that have been read. */
  appliedVariables(): string[] {
    return [...this.entries]
      .filter(
        ([name, { value, isVariable }]) =>
          isVariable === true && value !== '' && this.known.has(name),
      )
      .map(([, { origin }]) => origin);
  }

  warn(message: string): void {
    this.notes.push(message);
  }

  /**
   * Returns the warnings for a service that runs in a broker's process. `usesListeners` is true if the caller has
   * applied the `listeners` setting, which then causes no warning.
   */
  embeddedWarnings(usesListeners: boolean): string[] {
    if (usesListeners) this.known.add('listeners');
    return this.warnings("a service in the broker's process does not support this setting");
  }

  /**
   * Returns the collected warnings, plus one for each setting that was never read. Call it after all settings have been
   * read. The warnings for unread settings omit the values, which may be secrets.
   */
  warnings(reason: string = 'this setting is not supported'): string[] {
    const unread = [...this.entries].filter(
      ([name, { value }]) => value !== '' && !this.known.has(name),
    );
    const ignored = unread.map(([name, { origin }]) => {
      const nearest = nearestWord(name, this.known, 2);
      return `${origin} is ignored: ${nearest === null ? reason : `did you mean ${nearest}?`}`;
    });
    return [...this.notes, ...ignored];
  }
}
