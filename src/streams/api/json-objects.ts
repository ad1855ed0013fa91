/** Finds and restores the parts of a value that JSON does not keep, such as dates. */
import { parseWithBigInts, stringifyExactly } from '../../base/json/exact-json.ts';

type Members = Record<string, unknown>;

/** The property names that lead from a value to one of its parts. */
export type Path = readonly string[];

/**
 * Describes the first part of a value that JSON would not return as it is. Returns null if there is none.
 *
 * @param restored The value as it was read back. A part whose counterpart here has the same type does not count.
 */
export function findNonJson(value: unknown, restored?: unknown): string | null {
  if (!isJsonNode(value)) {
    const isObject = typeof value === 'object';
    const hasSameType =
      typeof restored === typeof value && restored?.constructor === value!.constructor;
    // A `Map` or `Set` is `{}` in JSON, so its counterpart has lost its entries.
    if (hasSameType && !(isObject && Symbol.iterator in value!)) return null;
    if (isObject) return `a ${value!.constructor.name}`;
    return typeof value === 'bigint'
      ? `the bigint ${value}, which would be read as a number`
      : String(value);
  }
  if (typeof value !== 'object' || value === null) return null;
  for (const name of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    const found = findNonJson(
      (value as Members)[name],
      (restored as Members | null | undefined)?.[name],
    );
    if (found !== null) return found;
  }
  return null;
}

/**
 * Returns parsed JSON with the objects that a schema has made of its parts, such as a `Date` of a string. An object
 * replaces a part only if its own JSON is that part, so no other transformation of the schema takes effect.
 */
export function restoreObjects(parsed: unknown, output: unknown): unknown {
  if (!isJsonNode(output))
    return stringifyExactly(output) === stringifyExactly(parsed) ? output : parsed;
  if (
    typeof parsed !== 'object' ||
    parsed === null ||
    typeof output !== 'object' ||
    output === null
  )
    return parsed;
  if (Array.isArray(parsed))
    return parsed.map((item, at) => restoreObjects(item, (output as Members)[at]));
  return Object.fromEntries(
    Object.entries(parsed).map(([name, member]) => [
      name,
      restoreObjects(member, (output as Members)[name]),
    ]),
  );
}

/** Returns the paths of the valid dates in a value. */
export function findDates(value: unknown, path: Path = []): Path[] {
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? [] : [path];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, member]) => findDates(member, [...path, name]));
}

/** Replaces the text at a path of parsed JSON with its `Date`, and returns the JSON. */
export function restoreDate(parsed: unknown, [name, ...rest]: Path): unknown {
  if (name === undefined) return new Date(parsed as string);
  const members = parsed as Members;
  if (Object.hasOwn(members, name)) members[name] = restoreDate(members[name], rest);
  return parsed;
}

export function hasBigInt(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  return Object.values(value).some(hasBigInt);
}

/** Returns whether JSON keeps a value, apart from its members. */
function isJsonNode(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value === 'bigint') return typeof parseWithBigInts(String(value)) === 'bigint';
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return true;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
