/** Checks and selects a plug-in's version by a `plugin.version` setting (KIP-891), which is a version or a Maven range. */

const RANGE = /^([[(])([^,[\]()]*)(?:(,)([^,[\]()]*))?([\])])$/;
const PRE_RELEASE = /[.-](alpha|beta|m(?=\d)|cr|rc|snapshot)(.*)/i;
/** In ascending order. A release has the empty qualifier. */
const QUALIFIERS = ['alpha', 'beta', 'm', 'cr', 'rc', 'snapshot', ''];
const RELEASE_NUMBERS_MAX = 8;

type Versioned = {
  readonly version: string;
  readonly formerVersions?: readonly string[];
  /** The directory or archive of a Java class. */
  readonly location?: string;
  /** The same Java class from every location that has it, with the latest version first. */
  readonly copies?: readonly Versioned[];
};

/** Returns why the plug-in does not have the wanted version, or undefined if it does. */
export function checkPluginVersion(
  plugin: Versioned & { readonly className: string },
  wanted: string,
): string | undefined {
  const isMatch = hasVersion(plugin, wanted);
  if (isMatch === null) return `Invalid version specification: ${wanted.trim()}`;
  if (isMatch) return undefined;
  const available = `available versions: [${versionsOf(plugin).join(', ')}]`;
  return `Plugin ${plugin.className} not found that matches the version range ${rangeOf(wanted)}, ${available}`;
}

/** Returns the installed versions of a plug-in's class, in ascending order. */
export function versionsOf(plugin: Versioned): string[] {
  return [...new Set((plugin.copies ?? [plugin]).map((it) => it.version))].reverse();
}

/**
 * Chooses among the copies of a class that have the wanted version. As in Kafka, the copy in the connector's location
 * takes precedence over the latest one. Returns `plugin` if no copy has that version.
 */
export function selectCopy<Plugin extends Versioned>(
  plugin: Plugin,
  wanted: string = '',
  connectorLocation?: string,
): Plugin {
  const matching = (plugin.copies ?? []).filter((it) => hasVersion(it, wanted)) as Plugin[];
  // A release and its pre-releases have the same numbers.
  const exact = matching.filter((it) => it.version === wanted.trim());
  const choices = exact.length > 0 ? exact : matching;
  return choices.find((it) => it.location === connectorLocation) ?? choices[0] ?? plugin;
}

export function locationOf(plugin: Versioned): string | undefined {
  return plugin.location;
}

/** Sorts the latest version first. As in Maven, a release is later than its pre-releases. */
export function latestFirst({ version: a }: Versioned, { version: b }: Versioned): number {
  return compareVersions(sortKeyOf(b), sortKeyOf(a));
}

/** Returns the numbers of the release, padded to a fixed length, and then the rank and the number of the qualifier. */
function sortKeyOf(version: string): string {
  const [, qualifier = '', rest = ''] = PRE_RELEASE.exec(version) ?? [];
  const numbers = version.replace(PRE_RELEASE, '').match(/\d+/g) ?? [];
  const release = Array.from({ length: RELEASE_NUMBERS_MAX }, (_, at) => numbers[at] ?? 0);
  return [...release, QUALIFIERS.indexOf(qualifier.toLowerCase()), rest].join('.');
}

/** Returns null if `wanted` is malformed. */
function hasVersion({ version, formerVersions = [] }: Versioned, wanted: string): boolean | null {
  if (['', 'latest'].includes(wanted.trim())) return true;
  const matches = rangeOf(wanted)
    .split(/(?<=[\])])\s*,\s*/)
    .flatMap((part) => [version, ...formerVersions].map((it) => isInRange(it, part)));
  return matches.includes(null) ? null : matches.includes(true);
}

function rangeOf(wanted: string): string {
  const text = wanted.trim();
  return /^[[(]/.test(text) ? text : `[${text},${text}]`;
}

/** Returns null if the range is malformed. */
function isInRange(version: string, range: string): boolean | null {
  const [, opening, low = '', comma, high = '', closing] = RANGE.exec(range) ?? [];
  if (opening === undefined) return null;
  if (comma === undefined) return compareVersions(version, low) === 0;
  const fromLow = low.trim() === '' ? 1 : compareVersions(version, low);
  const toHigh = high.trim() === '' ? 1 : compareVersions(high, version);
  return (
    (fromLow > 0 || (fromLow === 0 && opening === '[')) &&
    (toHigh > 0 || (toHigh === 0 && closing === ']'))
  );
}

/** Compares the numbers of two versions, and ignores qualifiers such as `Final`. */
function compareVersions(a: string, b: string): number {
  const [left, right] = [a, b].map((version) => (version.match(/\d+/g) ?? []).map(Number)) as [
    number[],
    number[],
  ];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
