/**
 * Typed definitions of plug-in settings, with the parsing rules, messages and metadata of Java's `ConfigDef`.
 *
 * @example
 * const config = defineConfig({
 *   topic: setting.string({ doc: 'The topic to write to.' }),               // string, required
 *   'batch.size': setting.int({ default: 2000, check: atLeast(1) }),        // number
 *   file: setting.string({ default: null }),                                // string | null
 *   mode: setting.choice(['insert', 'upsert'], { default: 'insert' }),      // 'insert' | 'upsert'
 *   'pool.size': tuning(setting.int({ default: 5 }), 'A task has one connection.'),  // parsed, has no effect
 *   'ssl.keystore': unsupported(setting.string({ default: null }), 'Use ssl.key.'),  // any other value is an error
 * }, {
 *   implemented: ['header.*'],                                              // read from `originals`
 *   tuning: { 'pool.*': 'A task has one connection.' },
 *   unsupported: { 'kerberos.*': 'Use a password.' },                       // any value is an error
 * });
 * type Config = ConfigOf<typeof config>;
 */
import {
  choiceReason,
  EMPTY_STRING_REASON,
  invalidValue,
  parseList,
  parseScalar,
  rangeReason,
  typeReason,
} from '../../base/text/config-def.ts';
import { javaNumberText } from '../../base/text/java-number.ts';
import { javaTrim } from '../../base/text/java-trim.ts';
import { ConnectConfigError } from './errors.ts';
import {
  findRefusedSettings,
  type OtherSettings,
  refusalText,
  withCurrentNames,
} from './setting-support.ts';

export { invalidValue, rangeReason };

/** A config as the user wrote it. */
export type RawConfig = Readonly<Record<string, string | null>>;

export type SettingType =
  | 'BOOLEAN'
  | 'STRING'
  | 'INT'
  | 'SHORT'
  | 'LONG'
  | 'DOUBLE'
  | 'LIST'
  | 'CLASS'
  | 'PASSWORD';
export type SettingValue = boolean | string | number | readonly string[] | null;

/** Returns why a value is invalid, or undefined. `ifNull` is the reason to report for a missing or unparsable value. */
export type Check<T> = ((value: T) => string | undefined) & { readonly ifNull?: string };

/** What the REST API reports about a setting. */
export type SettingMetadata = {
  readonly doc?: string;
  /** Default: MEDIUM. */
  readonly importance?: 'HIGH' | 'MEDIUM' | 'LOW';
  readonly group?: string;
  readonly orderInGroup?: number;
  readonly width?: 'NONE' | 'SHORT' | 'MEDIUM' | 'LONG';
  readonly displayName?: string;
  readonly dependents?: readonly string[];
  readonly recommended?: readonly string[];
};

export type Setting<T = SettingValue> = SettingMetadata & {
  readonly type: SettingType;
  /** Undefined if the setting is required. */
  readonly default: T | undefined;
  readonly check?: Check<never>;
  /** The canonical spellings of a case-insensitive choice. */
  readonly spellings?: readonly string[];
  /** Absent for an implemented setting: see `tuning` and `unsupported`. */
  readonly support?: 'tuning' | 'unsupported';
  /** Why a tuning setting cannot affect data, security or failures, or what to use instead of an unsupported one. */
  readonly reason?: string;
};

type Options<T> = SettingMetadata & { readonly check?: Check<T> };
type Builder<T> = {
  (options: Options<T> & { readonly default: null }): Setting<T | null>;
  (options?: Options<T> & { readonly default?: T }): Setting<T>;
};

function builder<T>(type: SettingType): Builder<T> {
  return ((options = {}) => ({ default: undefined, ...options, type })) as Builder<T>;
}

type ChoiceOptions = SettingMetadata & { readonly ignoreCase?: boolean };

function choice<const T extends string>(
  values: readonly T[],
  options: ChoiceOptions & { readonly default: null },
): Setting<T | null>;
function choice<const T extends string>(
  values: readonly T[],
  options?: ChoiceOptions & { readonly default?: NoInfer<T> },
): Setting<T>;
function choice(
  values: readonly string[],
  { ignoreCase = false, ...options }: ChoiceOptions & { readonly default?: string | null } = {},
): Setting<string | null> {
  const reason = choiceReason(values, ignoreCase);
  const check = Object.assign((value: string) => (values.includes(value) ? undefined : reason), {
    ifNull: reason,
  });
  return {
    default: undefined,
    ...options,
    type: 'STRING',
    check,
    spellings: ignoreCase ? values : [],
  };
}

/** Builds settings. A setting without `default` is required; `default: null` makes it nullable. */
export const setting: {
  readonly boolean: Builder<boolean>;
  readonly string: Builder<string>;
  /** A string that validation responses hide. */
  readonly password: Builder<string>;
  /** The name of a Java class. */
  readonly className: Builder<string>;
  readonly short: Builder<number>;
  readonly int: Builder<number>;
  /** Values beyond 2^53 are rounded. */
  readonly long: Builder<number>;
  readonly double: Builder<number>;
  /** Comma-separated strings. */
  readonly list: Builder<readonly string[]>;
  /** One of the given strings. With `ignoreCase`, the parsed value has the spelling given here. */
  readonly choice: typeof choice;
} = {
  boolean: builder('BOOLEAN'),
  string: builder('STRING'),
  password: builder('PASSWORD'),
  className: builder('CLASS'),
  short: builder('SHORT'),
  int: builder('INT'),
  long: builder('LONG'),
  double: builder('DOUBLE'),
  list: builder('LIST'),
  choice,
};

/**
 * Marks a setting that only tunes the Java implementation. It is parsed and accepted, and has no effect.
 *
 * @param reason Why ignoring the setting cannot affect data, security or failures.
 */
export function tuning<T>(base: Setting<T>, reason: string = ''): Setting<T> {
  return { doc: `Has no effect. ${reason}`.trim(), ...base, support: 'tuning', reason };
}

/** Marks a setting that changes the data and is not implemented. Any value but its default fails validation. */
export function unsupported<T extends SettingValue>(base: Setting<T>, advice?: string): Setting<T> {
  const fallback = formatSetting(base.type, base.default ?? null) ?? '';
  const check = (value: SettingValue): string | undefined => {
    if (formatSetting(base.type === 'PASSWORD' ? 'STRING' : base.type, value) === fallback)
      return undefined;
    const remedy =
      advice ?? (fallback === '' ? 'Remove it.' : `Remove it, or set it to ${fallback}.`);
    return refusalText(remedy);
  };
  return { ...base, support: 'unsupported', reason: advice ?? '', check };
}

/** Checks that a number is in a range. Both ends are included. */
export function between(min: number, max: number): Check<number> {
  const check = (value: number): string | undefined => rangeReason(value, min, max);
  return Object.assign(check, { ifNull: 'Value must be non-null' });
}

export function atLeast(min: number): Check<number> {
  return between(min, Infinity);
}

export function nonEmpty(value: string | readonly string[]): string | undefined {
  if (value.length > 0) return undefined;
  return typeof value === 'string' ? EMPTY_STRING_REASON : 'Empty list';
}

/** A validation error of one setting. */
export type Problem = { readonly key: string; readonly message: string };

export type ConfigDefinition<Config = unknown> = {
  /** The settings by name, in the order in which the REST API lists them. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** The settings that are declared by name or pattern alone. The REST API does not list them. */
  readonly others?: OtherSettings;
  /** Parses a config and ignores undefined keys. Throws `ConnectConfigError` for the first invalid setting. */
  parse(raw: RawConfig): Config;
};

/** The parsed values by name. `originals` is the unparsed config, for settings with a free prefix. */
export type ParsedConfig<Settings> = {
  readonly [Name in keyof Settings]: Settings[Name] extends Setting<infer T> ? T : never;
} & { readonly originals: RawConfig };

export type ConfigOf<Definition> =
  Definition extends ConfigDefinition<infer Config> ? Config : never;

/** Defines a plug-in's settings, from which the parsed config's type is inferred. Any other name causes a warning. */
export function defineConfig<Settings extends Readonly<Record<string, Setting>>>(
  settings: Settings,
  others: OtherSettings = {},
): ConfigDefinition<ParsedConfig<Settings>> {
  return {
    settings,
    others,
    parse(raw) {
      const [refused] = findRefusedSettings({ settings, others }, raw);
      if (refused !== undefined) throw new ConnectConfigError(refused.message, refused.key);
      const config: Record<string, unknown> = { originals: raw };
      const current = withCurrentNames({ settings, others }, raw);
      for (const [name, definition] of Object.entries(settings)) {
        const { value, errors } = validateSetting(name, definition, current);
        if (errors[0] !== undefined) throw new ConnectConfigError(errors[0], name);
        config[name] = value;
      }
      return config as ParsedConfig<Settings>;
    },
  };
}

/** Parses one setting and collects its errors, as `ConfigDef.validate` does. An unparsable value is returned as null. */
export function validateSetting(
  name: string,
  definition: Setting,
  raw: RawConfig,
): { readonly value: SettingValue; readonly errors: readonly string[] } {
  const errors: string[] = [];
  const text = Object.hasOwn(raw, name) ? raw[name] : undefined;
  let value = definition.default ?? null;
  if (typeof text === 'string') {
    const parsed = parseSetting(definition, javaTrim(text));
    value = parsed ?? null;
    if (parsed === undefined) errors.push(invalidValue(name, text, typeReason(definition.type)));
  } else if (definition.default === undefined) {
    errors.push(`Missing required configuration "${name}" which has no default value.`);
  }
  const check = definition.check as Check<SettingValue> | undefined;
  const reason =
    value !== null ? check?.(value) : definition.default === null ? undefined : check?.ifNull;
  if (reason !== undefined) {
    const shown = Array.isArray(value)
      ? `[${value.join(', ')}]`
      : formatSetting(definition.type, value);
    errors.push(invalidValue(name, shown, reason));
  }
  return { value, errors };
}

/** Formats a parsed value or a default as the REST API shows it. */
export function formatSetting(type: SettingType, value: SettingValue): string | null {
  if (value === null) return null;
  if (type === 'PASSWORD') return '[hidden]';
  if (typeof value !== 'number') return String(value);
  if (type === 'DOUBLE') return javaNumberText(value);
  // Long.MAX_VALUE is rounded up to 2^63 as a number.
  return String(value === 2 ** 63 ? 2n ** 63n - 1n : BigInt(value));
}

/** Returns the settings that start with `prefix`, without the prefix. */
export function withPrefix(raw: RawConfig, prefix: string): RawConfig {
  const entries = Object.entries(raw).filter(
    ([name]) => name.startsWith(prefix) && name !== prefix,
  );
  return Object.fromEntries(entries.map(([name, value]) => [name.slice(prefix.length), value]));
}

function parseSetting({ type, spellings }: Setting, text: string): SettingValue | undefined {
  if (type === 'LIST') return parseList(text);
  if (type !== 'STRING' && type !== 'CLASS' && type !== 'PASSWORD')
    return parseScalar(type, text)?.value;
  return spellings?.find((spelling) => spelling.toLowerCase() === text.toLowerCase()) ?? text;
}
