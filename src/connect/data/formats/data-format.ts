/** What the Avro, Protobuf and JSON Schema mappings of Connect's data have in common. */
import type { Json, JsonObject } from '../../../base/json/lossless-json.ts';
import type { NamedSchema, SchemaType } from '../../../schema/core/parsed-schema.ts';
import type { Data, Schema } from '../data.ts';
import { DataError } from '../errors.ts';
import { orderedParameters } from '../schemas.ts';

export type FormatCodec = {
  /** The name that the record name strategies use for the subject, or null if the schema has none. */
  readonly recordName: string | null;
  /** Returns the bytes that follow the schema id in a record. */
  encode(data: Data): Buffer;
  /** Calls `onTrailingBytes` if the value ends before the payload does, and the format accepts that. */
  decode(payload: Buffer, onTrailingBytes?: (count: number) => void): Data;
};

export type DataFormat = {
  readonly type: SchemaType;
  /** Returns the text of the schema that describes Connect data. */
  print(schema: Schema | null): string;
  /** `version` is the schema's version in its subject, which becomes the version of the decoded Connect schema. */
  open(text: string, references: readonly NamedSchema[], version?: number): FormatCodec;
};

/** Returns an Avro or Protobuf identifier. Throws `DataError` for an invalid name, unless `scrubs` is set. */
export function identifierOf(name: string, scrubs: boolean): string {
  if (/^[A-Za-z_]\w*$/.test(name)) return name;
  if (scrubs) return scrubName(name);
  throw new DataError(
    `Illegal character in the name "${name}": rename it, or set scrub.invalid.names=true`,
  );
}

/** Replaces invalid characters as Confluent's converters do: `größe` becomes `gr_C3_B6_C3_9Fe`. */
export function scrubName(name: string): string {
  const text = name.replace(/\W/gu, (char) => {
    return /[ .*-]/.test(char)
      ? '_'
      : Buffer.from(char).toString('hex').toUpperCase().replace(/../g, '_$&');
  });
  return /^[A-Za-z]/.test(text) ? text : `x${text}`;
}

/** Splits a dotted name. The namespace is empty if there is none. */
export function splitName(
  fullName: string,
  scrubs: boolean,
): { readonly namespace: string; readonly name: string } {
  const parts = fullName.split('.').map((part) => identifierOf(part, scrubs));
  return { name: parts.pop()!, namespace: parts.join('.') };
}

/** Builds a JSON object from the members that are defined. */
export function jsonObject(members: Readonly<Record<string, Json | undefined>>): Map<string, Json> {
  return new Map(
    Object.entries(members).filter((member): member is [string, Json] => member[1] !== undefined),
  );
}

export function textMember(json: JsonObject, name: string): string | undefined {
  const value = json.get(name);
  return typeof value === 'string' ? value : undefined;
}

/** Returns the `parameters` of a schema: the given entries, then the string members of `connect.parameters`. */
export function parametersOf(
  entries: Iterable<readonly [string, string]>,
  stored?: Json,
): Schema['parameters'] {
  const all = new Map(entries);
  if (stored instanceof Map)
    for (const [name, value] of stored) if (typeof value === 'string') all.set(name, value);
  return all.size === 0 ? undefined : orderedParameters([...all]);
}
