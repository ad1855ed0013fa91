/** The model of Avro's types, with names resolved: https://avro.apache.org/docs/1.12.0/specification/ */
import type { Json, JsonObject } from '../../../base/json/lossless-json.ts';

export type AvroType =
  | AvroPrimitive
  | AvroArray
  | AvroMap
  | AvroUnion
  | AvroNamed
  | AvroNameReference;
export type AvroNamed = AvroRecord | AvroEnum | AvroFixed;
/** A type that is not a reference by name. `definitionOf` resolves any type to one. */
export type AvroDefinition = Exclude<AvroType, AvroNameReference>;

export const PRIMITIVES = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const;

type WithProperties = {
  /** Attributes that the specification does not reserve, including logical types. */
  readonly properties: JsonObject;
};

export type AvroPrimitive = WithProperties & { readonly kind: (typeof PRIMITIVES)[number] };
export type AvroArray = WithProperties & { readonly kind: 'array'; readonly items: AvroType };
export type AvroMap = WithProperties & { readonly kind: 'map'; readonly values: AvroType };
export type AvroUnion = { readonly kind: 'union'; readonly branches: readonly AvroType[] };

export type AvroName = {
  readonly name: string;
  /** The namespace; empty if there is none. */
  readonly namespace: string;
  readonly fullName: string;
};

type Named = WithProperties & {
  readonly name: AvroName;
  readonly doc: string | null;
  readonly aliases: readonly AvroName[];
};

export type AvroRecord = Named & {
  readonly kind: 'record';
  readonly isError: boolean;
  readonly fields: readonly AvroField[];
};
export type AvroEnum = Named & {
  readonly kind: 'enum';
  readonly symbols: readonly string[];
  readonly defaultSymbol: string | null;
};
export type AvroFixed = Named & { readonly kind: 'fixed'; readonly sizeBytes: number };

export type AvroField = WithProperties & {
  readonly name: string;
  readonly type: AvroType;
  readonly doc: string | null;
  /** The default value. `undefined` means no default, which differs from the default `null`. */
  readonly default: Json | undefined;
  readonly order: 'ascending' | 'descending' | 'ignore';
  readonly aliases: readonly string[];
};

/** A reference to a named type. Its definition is filled in after the whole schema has been parsed. */
export type AvroNameReference = { readonly kind: 'name'; definition: AvroNamed | null };

export function definitionOf(type: AvroType): AvroDefinition {
  return type.kind === 'name' ? type.definition! : type;
}

/** Resolves `name` in the enclosing `namespace`. A dotted name has its own namespace. */
export function qualify(name: string, namespace: string): AvroName {
  const dot = name.lastIndexOf('.');
  const own = dot < 0 ? namespace : name.slice(0, dot);
  const simple = name.slice(dot + 1);
  return { name: simple, namespace: own, fullName: own === '' ? simple : `${own}.${simple}` };
}

/** Returns the name of a type as a union branch: its full name if it is named, otherwise its kind. */
export function branchName(type: AvroType): string {
  const defined = definitionOf(type);
  return 'name' in defined ? defined.name.fullName : defined.kind;
}

/** Returns the only branch of a union that is not `null`. Returns null if it has several such branches, or none. */
export function soleBranch({ branches }: AvroUnion): AvroType | null {
  const others = branches.filter((branch) => branch.kind !== 'null');
  return others.length === 1 ? others[0]! : null;
}

export function isNullable(type: AvroType): boolean {
  return type.kind === 'null' || (type.kind === 'union' && type.branches.some(isNullable));
}
