/** Finds the parts of a value that `JSON.stringify` would silently turn into `null` or `{}`. */
import { types } from 'node:util';

/** Describes what JSON would lose, or returns null. `member` is `given` after its `toJSON`, as a replacer receives it. */
export function findLoss(given: unknown, member: unknown): string | null {
  if (typeof member === 'number') return Number.isFinite(member) ? null : `JSON has no ${member}`;
  if (member === null) return types.isDate(given) ? 'JSON has no invalid Date' : null;
  if (typeof member !== 'object' || Array.isArray(member)) return null;
  const type = Object.prototype.toString.call(member).slice('[object '.length, -1);
  if (type === 'Object' || types.isBoxedPrimitive(member) || types.isTypedArray(member))
    return null;
  if (type === 'Map') return 'instead of a Map, pass Object.fromEntries(map) or [...map]';
  if (type === 'Set') return 'instead of a Set, pass [...set]';
  if (type === 'Promise') return 'await the Promise first';
  return Object.keys(member).length === 0 ? `JSON has no ${type}` : null;
}

/** Throws a `TypeError` if `json`, the JSON of `value`, has lost a part. A replacer is slow, and most JSON needs none. */
export function checkLossless(value: object, json: string): void {
  if (!json.includes('null') && !json.includes('{}')) return;
  JSON.stringify(value, function (this: Record<string, unknown>, name, member: unknown) {
    const loss = findLoss(this[name], member);
    if (loss !== null) throw new TypeError(name === '' ? loss : `in ${name}: ${loss}`);
    return typeof member === 'bigint' ? null : member;
  });
}
