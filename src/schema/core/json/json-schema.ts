import { type Json, printJson, sortJson } from '../../../base/json/lossless-json.ts';
import type { NamedSchema, SchemaText } from '../parsed-schema.ts';
import { parseSchemaJson } from '../schema-json.ts';
import type { JsonNode } from './json-node.ts';
import { loadJsonSchema } from './load-json-schema.ts';

export type JsonSchema = SchemaText & { readonly type: 'JSON'; readonly json: JsonNode };

/**
 * Parses a JSON Schema together with the schemas that it references.
 * @throws InvalidSchemaError
 */
export function parseJsonSchema(text: string, references: readonly NamedSchema[]): JsonSchema {
  const schema = parseSchemaJson(text);
  const others = new Map(
    references.map((each): [string, Json] => [each.name, parseSchemaJson(each.text)]),
  );
  return {
    type: 'JSON',
    canonicalText: printJson(schema),
    normalizedText: printJson(sortJson(schema)),
    json: loadJsonSchema(schema, others),
  };
}
