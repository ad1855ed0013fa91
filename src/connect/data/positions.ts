/**
 * Source offsets in the format of Java's offsets topic: the key is `["connector",{partition}]` and the value a flat
 * JSON object. Java finds an offset by the bytes of its key, so keys are written exactly as Java writes them.
 */

import { jsonMembers } from '../../base/json/json-members.ts';
import { inHashOrder } from '../../base/text/java-hash.ts';
import { javaNumberText } from '../../base/text/java-number.ts';
import { ConnectError } from './errors.ts';
import type { Flat } from './record.ts';

/** A request to change offsets is malformed, or the connector has rejected it. */
export class InvalidOffsetsError extends ConnectError {}

export type OffsetKey = { readonly connector: string; readonly partition: Flat };

/** The JSON that a Java plug-in's map has in Kafka, whose member order depends on the map's class. */
const verbatimJson = new WeakMap<Flat, string>();
/** The members that were parsed from a number such as `1.0`, which Java reads as a Double and not as a Long. */
const floatNames = new WeakMap<Flat, readonly string[]>();

export function offsetKeyText({ connector, partition }: OffsetKey): string {
  return `[${JSON.stringify(connector)},${flatToJson(partition)}]`;
}

/** Returns the JSON of a partition or an offset, with the members in the order of a Java `HashMap`. */
export function flatToJson(flat: Flat | null): string {
  if (flat === null) return 'null';
  return (
    verbatimJson.get(flat) ??
    membersText(flat, inHashOrder(Object.keys(flat)), floatNames.get(flat))
  );
}

/** Parses a partition or an offset for which `flatToJson` returns the same text. A null partition has no members. */
export function parseVerbatim(json: string): Flat {
  const flat = parseFlat(json) ?? {};
  verbatimJson.set(flat, json);
  return flat;
}

/** Returns a text that is equal for equal partitions, whatever the order of their members. */
export function partitionId(partition: Flat): string {
  return membersText(partition, Object.keys(partition).sort());
}

/** Parses the key of a stored offset. Throws if it is malformed. */
export function parseOffsetKey(text: string): OffsetKey {
  const parsed: unknown = JSON.parse(text);
  if (!Array.isArray(parsed) || parsed.length !== 2 || typeof parsed[0] !== 'string') {
    throw new InvalidOffsetsError('expected the key ["connector",{partition}]');
  }
  return { connector: parsed[0], partition: parseFlat(jsonMembers(text)[1]!.text) ?? {} };
}

/** Parses a partition or an offset. An integer is a `number` if it is safe, and a `bigint` otherwise. */
export function parseFlat(json: string): Flat | null {
  const parsed: unknown = JSON.parse(json);
  if (parsed === null) return null;
  if (typeof parsed !== 'object' || Array.isArray(parsed)) {
    throw new InvalidOffsetsError('a partition or an offset must be a JSON object');
  }
  const floats: string[] = [];
  const flat = Object.fromEntries(
    jsonMembers(json).map(({ name, text }) => {
      if (/^-?\d+[.eE]/.test(text)) floats.push(name);
      const isLarge = /^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text));
      return [name, checkPrimitive(name, isLarge ? BigInt(text) : JSON.parse(text))];
    }),
  );
  if (floats.length > 0) floatNames.set(flat, floats);
  return flat;
}

function membersText(flat: Flat, names: readonly string[], floats: readonly string[] = []): string {
  const members = names.map((name) => {
    return `${JSON.stringify(name)}:${valueText(checkPrimitive(name, flat[name] ?? null), floats.includes(name))}`;
  });
  return `{${members.join(',')}}`;
}

function valueText(value: Flat[string], isFloat: boolean): string {
  if (typeof value === 'bigint') return String(value);
  const isFraction =
    typeof value === 'number' &&
    Number.isFinite(value) &&
    (isFloat || !Number.isSafeInteger(value));
  return isFraction ? javaNumberText(value) : JSON.stringify(value);
}

function checkPrimitive(name: string, value: unknown): Flat[string] {
  if (value === null || typeof value !== 'object') return value as Flat[string];
  const type = Array.isArray(value) ? 'ARRAY' : 'MAP';
  throw new InvalidOffsetsError(
    `Offsets may only contain primitive types as values, but field ${name} contains ${type}`,
  );
}
