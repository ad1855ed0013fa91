/** Checks a plug-in's version against a `plugin.version` setting (KIP-891), which is a version or a Maven range. */

const RANGE = /^([[(])([^,[\]()]*)(?:(,)([^,[\]()]*))?([\])])$/;

type VersionedPlugin = {
  readonly className: string;
  readonly version: string;
  readonly formerVersions?: readonly string[];
};

/** Returns why the plug-in does not have the wanted version, or undefined if it does. */
export function checkPluginVersion(
  { className, version, formerVersions = [] }: VersionedPlugin,
  wanted: string,
): string | undefined {
  const text = wanted.trim();
  if (text === '' || text === 'latest') return undefined;
  const range = /^[[(]/.test(text) ? text : `[${text},${text}]`;
  const matches = range
    .split(/(?<=[\])])\s*,\s*/)
    .flatMap((part) => [version, ...formerVersions].map((it) => isInRange(it, part)));
  if (matches.includes(null)) return `Invalid version specification: ${text}`;
  if (matches.includes(true)) return undefined;
  return `Plugin ${className} not found that matches the version range ${range}, available versions: [${version}]`;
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
export function compareVersions(a: string, b: string): number {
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
