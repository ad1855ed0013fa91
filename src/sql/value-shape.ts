/**
 * Infers the SQL types of the fields of JSON values. It sees every value, so no record fails to fit its column. A value's
 * schema, if it has one, says what its strings and numbers mean.
 */
import { JsonNumber } from '../base/json/lossless-json.ts';
import { quoteName } from '../base/text/sql-quoting.ts';
import type { ValueType } from '../schema/core/data/value-type.ts';
import { type Scalar, ScalarShape } from './scalar-shape.ts';

/** An object with more keys than this is probably a map. It stays JSON, which also bounds the memory of the inference. */
const FIELDS_MAX = 1000;
/**
 * The most fields of all levels together that get a type of their own. After that, a new column is JSON, and so is a nested
 * object that gets a new field.
 */
const SHAPES_MAX = 20_000;
/** The deepest level that gets a type of its own. */
export const DEPTH_MAX = 16;

/** The structure argument of DuckDB's `json_transform`: a type name, `[element]`, or `{field: structure}`. */
export type Structure = string | readonly [Structure] | { readonly [field: string]: Structure };

/** What is known about the values at one place in a JSON document. */
export class ValueShape {
  readonly fields: Map<string, ValueShape> = new Map();
  /** `JSON` is a mix of the other kinds. It is null while all values are null. */
  type: 'SCALAR' | 'STRUCT' | 'LIST' | 'JSON' | null = null;
  readonly scalars: ScalarShape = new ScalarShape();
  element: ValueShape | null = null;
  private hasSeveralTypes = false;
  private readonly depth: number;
  private readonly budget: { shapes: number };

  constructor(parent?: ValueShape) {
    this.depth = parent === undefined ? 0 : parent.depth + 1;
    this.budget = parent?.budget ?? { shapes: SHAPES_MAX };
    if (--this.budget.shapes < 0 || this.depth > DEPTH_MAX) this.type = 'JSON';
  }

  /** True if the values have no common type. */
  get isJson(): boolean {
    return this.type === 'JSON';
  }

  add(value: unknown, declared?: ValueType): void {
    if (value === null || this.type === 'JSON') return;
    const isScalar = typeof value !== 'object' || value instanceof JsonNumber;
    const type = isScalar ? 'SCALAR' : Array.isArray(value) ? 'LIST' : 'STRUCT';
    this.hasSeveralTypes = type !== (this.type ?? type);
    this.type = this.hasSeveralTypes ? 'JSON' : type;
    if (this.type === 'SCALAR') this.scalars.add(value as Scalar, declared);
    else if (this.type === 'LIST') {
      this.element ??= new ValueShape(this);
      for (const item of value as unknown[]) this.element.add(item, memberType(declared, ''));
    } else if (this.type === 'STRUCT') this.addFields(value as Record<string, unknown>, declared);
    if (this.type === 'JSON') this.fields.clear();
  }

  /** Gives the dates and timestamps of all levels the type VARCHAR. Returns false if there are none. */
  keepTimesAsText(): boolean {
    return this.parts.map((it) => it.keepTimesAsText()).includes(true);
  }

  get hasOffsetsAsText(): boolean {
    return this.parts.some((it) => it.hasOffsetsAsText);
  }

  /** Returns the paths of the fields that DuckDB compares as text, although not all their values are text. */
  mixedPaths(path: readonly string[] = []): (readonly string[])[] {
    if (this.hasSeveralTypes || this.scalars.hasNumbersAsText) return [path];
    if (this.type === 'LIST') return this.element!.mixedPaths(path);
    return [...this.fields].flatMap(([name, shape]) => shape.mixedPaths([...path, name]));
  }

  private get parts(): (ScalarShape | ValueShape)[] {
    return [
      this.scalars,
      ...this.fields.values(),
      ...(this.element === null ? [] : [this.element]),
    ];
  }

  /** The structure as which the values are extracted from JSON. */
  get structure(): Structure {
    if (this.type === 'LIST') return [this.element!.structure];
    if (!this.isStruct) return this.isScalar ? this.scalars.extractedType : 'JSON';
    return Object.fromEntries(Array.from(this.fields, ([name, shape]) => [name, shape.structure]));
  }

  /** The SQL type to which the extracted values are cast. */
  get sqlType(): string {
    if (this.type === 'LIST') return `${this.element!.sqlType}[]`;
    if (!this.isStruct) return this.isScalar ? this.scalars.sqlType : 'JSON';
    return `STRUCT(${Array.from(this.fields, ([name, shape]) => `${quoteName(name)} ${shape.sqlType}`)})`;
  }

  private get isScalar(): boolean {
    return this.type === null || this.type === 'SCALAR';
  }

  /** A struct needs at least one field, and its field names must be non-empty and differ in more than case. */
  private get isStruct(): boolean {
    const folded = new Set(Array.from(this.fields.keys(), (name) => name.toLowerCase()));
    const areValid = [...folded].every((name) => name !== '' && !name.includes('\0'));
    return folded.size > 0 && folded.size === this.fields.size && areValid;
  }

  private addFields(object: Record<string, unknown>, declared: ValueType | undefined): void {
    for (const name in object) {
      let shape = this.fields.get(name);
      if (shape === undefined) {
        if (this.fields.size === FIELDS_MAX || (this.depth > 0 && this.budget.shapes <= 0)) {
          this.type = 'JSON';
          return;
        }
        shape = new ValueShape(this);
        this.fields.set(name, shape);
      }
      shape.add(object[name], memberType(declared, name));
    }
  }
}

/** The types of the members of each nested type. The items of a list or map have the empty name. */
const membersByType: WeakMap<ValueType, ReadonlyMap<string | null, ValueType>> = new WeakMap();

export function memberType(type: ValueType | undefined, name: string): ValueType | undefined {
  if (type === undefined) return undefined;
  let members = membersByType.get(type);
  if (members === undefined) {
    const named = 'fields' in type ? type.fields() : 'branches' in type ? type.branches : [];
    members = new Map(
      'items' in type ? [['', type.items()]] : named.map((it) => [it.name, it.type]),
    );
    membersByType.set(type, members);
  }
  return members.get('items' in type ? '' : name);
}
