/**
 * The status of a setting. A plug-in that replaces a Java class declares every setting of that class as implemented,
 * unsupported or tuning, so that none is ignored unnoticed. The worker warns about all other names.
 */
import { matchesGlob } from '../../base/text/patterns/glob.ts';

/**
 * Settings that are declared without a type. In a name, `*` stands for any text. A typed setting takes precedence over
 * these, and a longer pattern over a shorter one.
 */
export type OtherSettings = {
  /** The plug-in reads these from `originals`. */
  readonly implemented?: readonly string[];
  /** Former names, each with its current name. A `*` at the end of both stands for the same text. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** Former settings that are still implemented, each with the setting that replaces it and takes precedence. */
  readonly replaced?: Readonly<Record<string, string>>;
  /** The class that has replaced the plug-in's own. */
  readonly successor?: string;
  /** Accepted without effect. The value says why the setting cannot affect data, security or failures. */
  readonly tuning?: Readonly<Record<string, string>>;
  /** Names that people's files often have, but that the Java class ignores too. They count as tuning, with a warning. */
  readonly foreign?: readonly string[];
  /** Any non-empty value fails validation. The value says why, or what to use instead. */
  readonly unsupported?: Readonly<Record<string, string>>;
};

export type SettingStatus =
  | { readonly status: 'implemented' | 'unknown' }
  | { readonly status: 'tuning' | 'unsupported'; readonly reason: string };

/** The part of a `ConfigDefinition` that determines the statuses. */
type Declarations = {
  readonly settings: Readonly<
    Record<string, { readonly support?: 'tuning' | 'unsupported'; readonly reason?: string }>
  >;
  readonly others?: OtherSettings;
};

export const FOREIGN_SETTING: SettingStatus = {
  status: 'tuning',
  reason: 'The Java class has no such setting, and ignores it too.',
};

export function settingStatus(
  { settings, others = {} }: Declarations,
  givenName: string,
): SettingStatus {
  const name = currentName(others, givenName);
  if (Object.hasOwn(settings, name)) {
    const { support, reason = '' } = settings[name]!;
    return support === undefined ? { status: 'implemented' } : { status: support, reason };
  }
  let found: SettingStatus = { status: 'unknown' };
  let foundLength = -1;
  const consider = (pattern: string, status: SettingStatus): void => {
    const length = pattern === name ? Infinity : pattern.length;
    if (length > foundLength && matchesGlob(pattern, name)) [found, foundLength] = [status, length];
  };
  for (const status of ['unsupported', 'tuning'] as const) {
    for (const [pattern, reason] of Object.entries(others[status] ?? {}))
      consider(pattern, { status, reason });
  }
  for (const pattern of others.implemented ?? []) consider(pattern, { status: 'implemented' });
  for (const pattern of others.foreign ?? []) consider(pattern, FOREIGN_SETTING);
  return found;
}

/** Returns the name that has replaced a former one, or else the name itself. */
export function currentName({ renamed = {} }: OtherSettings, name: string): string {
  if (Object.hasOwn(renamed, name)) return renamed[name]!;
  const pattern = Object.keys(renamed).find((it) => it.endsWith('*') && matchesGlob(it, name));
  return pattern === undefined
    ? name
    : renamed[pattern]!.slice(0, -1) + name.slice(pattern.length - 1);
}

/** Adds the values of former names under their current names. A value that has the current name takes precedence. */
export function withCurrentNames<T>(
  { others = {} }: Declarations,
  raw: Readonly<Record<string, T>>,
): Readonly<Record<string, T>> {
  if (others.renamed === undefined) return raw;
  const renamed = Object.entries(raw).map(([name, value]) => [currentName(others, name), value]);
  return { ...Object.fromEntries(renamed), ...raw };
}

/** Returns an error for each of the `others.unsupported` that has a value. The value may be a secret, and is omitted. */
export function findRefusedSettings(
  declarations: Declarations,
  raw: Readonly<Record<string, string | null>>,
): { readonly key: string; readonly message: string }[] {
  if (declarations.others?.unsupported === undefined) return [];
  return Object.entries(raw).flatMap(([key, value]) => {
    if (Object.hasOwn(declarations.settings, key) || !value?.trim()) return [];
    const found = settingStatus(declarations, key);
    if (found.status !== 'unsupported') return [];
    return [{ key, message: `Invalid configuration ${key}: ${refusalText(found.reason)}` }];
  });
}

export function refusalText(reason: string): string {
  return `Odradek does not implement this setting. ${reason}`;
}
