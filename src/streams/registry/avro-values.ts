/**
 * Converts between Avro's JSON encoding and the values that applications see. They differ only for a union of
 * null and one other type, whose value is not wrapped in an object with the name of its branch.
 */

import { printJson } from '../../base/json/lossless-json.ts';
import {
  type AvroField,
  type AvroType,
  type AvroUnion,
  branchName,
  definitionOf,
} from '../../schema/core/avro/avro-type.ts';

type Members = Record<string, unknown>;
type Convert = (type: AvroType, value: unknown) => unknown;

const isObject = (value: unknown): value is Members =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function optionalBranch({ branches }: AvroUnion): AvroType | undefined {
  const others = branches.filter((branch) => branch.kind !== 'null');
  return others.length === 1 ? others[0] : undefined;
}

/**
 * Applies `convert` to each child of an Avro value: array items, map values, record fields or the union branch. A value
 * that does not match its type is returned unchanged, so that the encoder reports it.
 */
function convertInside(type: AvroType, value: unknown, convert: Convert): unknown {
  const defined = definitionOf(type);
  if (defined.kind === 'array' && Array.isArray(value))
    return value.map((item) => convert(defined.items, item));
  if (!isObject(value)) return value;
  const typeOf = (name: string): AvroType | undefined => {
    if (defined.kind === 'record') return defined.fields.find((field) => field.name === name)?.type;
    if (defined.kind === 'union')
      return defined.branches.find((branch) => branchName(branch) === name);
    return defined.kind === 'map' ? defined.values : undefined;
  };
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => {
      const memberType = typeOf(name);
      return [name, memberType === undefined ? member : convert(memberType, member)];
    }),
  );
}

export function fromAvroJson(type: AvroType, json: unknown): unknown {
  const value = convertInside(type, json, fromAvroJson);
  const isOptional = type.kind === 'union' && optionalBranch(type) !== undefined;
  return isOptional && isObject(value) ? Object.values(value)[0] : value;
}

export function toAvroJson(type: AvroType, value: unknown): unknown {
  const branch = type.kind === 'union' ? optionalBranch(type) : undefined;
  if (branch === undefined) return convertInside(type, value, toAvroJson);
  return value === null || value === undefined
    ? null
    : { [branchName(branch)]: toAvroJson(branch, value) };
}

/**
 * Converts a value that was written with another schema version to the fields and enum symbols of `type`, by Avro's
 * schema resolution.
 */
export function resolveAvro(type: AvroType, value: unknown): unknown {
  const defined = definitionOf(type);
  const branch = defined.kind === 'union' ? optionalBranch(defined) : undefined;
  if (branch !== undefined) return value === null ? null : resolveAvro(branch, value);
  if (defined.kind === 'enum' && !defined.symbols.includes(value as string)) {
    if (defined.defaultSymbol !== null) return defined.defaultSymbol;
    throw new TypeError(`enum ${defined.name.fullName} has no symbol ${JSON.stringify(value)}`);
  }
  if (defined.kind !== 'record' || !isObject(value)) return convertInside(type, value, resolveAvro);
  return Object.fromEntries(
    defined.fields.map((field) => {
      const name = [field.name, ...field.aliases].find((it) => Object.hasOwn(value, it));
      return [
        field.name,
        name === undefined ? defaultOf(field) : resolveAvro(field.type, value[name]),
      ];
    }),
  );
}

/**
 * Returns a field's default value, or throws if it has none. The default of a union belongs to its first branch, and is
 * not wrapped.
 */
function defaultOf({ name, type, default: json }: AvroField): unknown {
  if (json === undefined)
    throw new TypeError(`the record has no field "${name}", which has no default`);
  const value: unknown = JSON.parse(printJson(json));
  const isWrapped = type.kind === 'union' && optionalBranch(type) === undefined && value !== null;
  return isWrapped ? { [branchName(type.branches[0]!)]: value } : value;
}
