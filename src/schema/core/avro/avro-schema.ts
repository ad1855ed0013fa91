import type { NamedSchema, SchemaText } from '../parsed-schema.ts';
import { parseSchemaJson } from '../schema-json.ts';
import { type AvroType, definitionOf } from './avro-type.ts';
import { AvroParser } from './parse-avro.ts';
import { printAvro } from './print-avro.ts';

/**
 * A parsed Avro schema. Its canonical and normalized texts are printed lazily, because compatibility checks do not need
 * them.
 */
export class AvroSchema implements SchemaText {
  readonly type = 'AVRO' as const;
  readonly avro: AvroType;
  /** The full names of the types that the referenced schemas define. The printed texts refer to these types by name. */
  private readonly defined: readonly string[];
  private canonical: string | null = null;
  private normalized: string | null = null;

  constructor(avro: AvroType, defined: readonly string[]) {
    this.avro = avro;
    this.defined = defined;
  }

  get canonicalText(): string {
    this.canonical ??= printAvro(this.avro, { defined: this.defined });
    return this.canonical;
  }

  get normalizedText(): string {
    this.normalized ??= printAvro(this.avro, { defined: this.defined, normalizes: true });
    return this.normalized;
  }

  /** Returns whether both schemas define the same types, regardless of which are inline and which are references. */
  isEquivalentTo(other: AvroSchema): boolean {
    const options = { normalizes: true };
    return printAvro(this.avro, options) === printAvro(other.avro, options);
  }
}

/**
 * Returns the schema with the definitions of its references inlined.
 * @throws InvalidSchemaError
 */
export function resolveAvroSchema(text: string, references: readonly NamedSchema[]): string {
  return printAvro(parseAvroSchema(text, references, true).avro);
}

/**
 * Parses an Avro schema together with the schemas that it references.
 * @param isLenient Accepts invalid defaults and namespaces, as older Avro libraries did.
 * @throws InvalidSchemaError
 */
export function parseAvroSchema(
  text: string,
  references: readonly NamedSchema[],
  isLenient: boolean,
): AvroSchema {
  const parser = new AvroParser();
  const defined: string[] = [];
  for (const reference of references) {
    const type = definitionOf(parser.parse(parseSchemaJson(reference.text), false));
    if ('name' in type) defined.push(type.name.fullName);
  }
  return new AvroSchema(parser.parse(parseSchemaJson(text), !isLenient), defined);
}
