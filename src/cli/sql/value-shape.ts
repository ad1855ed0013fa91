/** Infers the SQL types of the fields of JSON values. It sees every value, so no record fails to fit its column. */

/** The scalar types from narrow to wide. A field that has values of two of them gets the wider one. */
const NUMBERS = ['BIGINT', 'HUGEINT', 'DOUBLE'];
/** An object with more keys than this is probably a map. It stays JSON, which also bounds the memory of the inference. */
const FIELDS_MAX = 1000;
/** The most fields of all levels together, and the deepest level, that get a type of their own. */
const SHAPES_MAX = 20_000;
const DEPTH_MAX = 16;

/** The structure argument of DuckDB's `json_transform`: a type name, `[element]`, or `{field: structure}`. */
export type Structure = string | readonly [Structure] | { readonly [field: string]: Structure };

/** What is known about the values at one place in a JSON document. */
export class ValueShape {
  readonly fields: Map<string, ValueShape> = new Map();
  /** A scalar SQL type, `STRUCT`, `LIST`, or `JSON` for a mix of them. It is null while all values are null. */
  private type: string | null = null;
  private element: ValueShape | null = null;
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

  add(value: unknown): void {
    if (value === null || this.type === 'JSON') return;
    const type = typeOf(value);
    if (type !== this.type) this.type = widen(this.type, type);
    if (this.type === 'LIST') {
      this.element ??= new ValueShape(this);
      for (const item of value as unknown[]) this.element.add(item);
    } else if (this.type === 'STRUCT') this.addFields(value as Record<string, unknown>);
    if (this.type === 'JSON') this.fields.clear();
  }

  get structure(): Structure {
    if (this.type === 'LIST') return [this.element!.structure];
    if (this.type !== 'STRUCT') return this.type ?? 'VARCHAR';
    // A struct needs at least one field, and its field names must be non-empty and differ in more than case.
    const folded = new Set(Array.from(this.fields.keys(), (name) => name.toLowerCase()));
    if (folded.size === 0 || folded.size < this.fields.size || folded.has('')) return 'JSON';
    return Object.fromEntries(Array.from(this.fields, ([name, shape]) => [name, shape.structure]));
  }

  private addFields(object: Record<string, unknown>): void {
    for (const name in object) {
      let shape = this.fields.get(name);
      if (shape === undefined) {
        if (this.fields.size === FIELDS_MAX) {
          this.type = 'JSON';
          return;
        }
        shape = new ValueShape(this);
        this.fields.set(name, shape);
      }
      shape.add(object[name]);
    }
  }
}

/** `JSON.parse` rounds large integers, but only their magnitude matters here: DuckDB reads the digits from the text. */
function typeOf(value: unknown): string {
  if (typeof value === 'string') return 'VARCHAR';
  if (typeof value === 'boolean') return 'BOOLEAN';
  if (typeof value !== 'number') return Array.isArray(value) ? 'LIST' : 'STRUCT';
  if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 127) return 'DOUBLE';
  return Math.abs(value) < 2 ** 63 ? 'BIGINT' : 'HUGEINT';
}

function widen(a: string | null, b: string): string {
  if (a === null) return b;
  if (NUMBERS.includes(a) && NUMBERS.includes(b))
    return NUMBERS[Math.max(NUMBERS.indexOf(a), NUMBERS.indexOf(b))]!;
  return [a, b].some((type) => type === 'STRUCT' || type === 'LIST') ? 'JSON' : 'VARCHAR';
}
