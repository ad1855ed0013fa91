import { type Json, parseJson, printJson, sortJson } from '../../../base/json/lossless-json.ts';
import type { NamedSchema, SchemaText } from '../parsed-schema.ts';
import type { JsonNode } from './json-node.ts';
import { loadJsonSchema } from './load-json-schema.ts';

export type JsonSchema = SchemaText & { readonly type: 'JSON'; readonly json: JsonNode };

/**
 * Parses a JSON Schema together with the schemas that it references.
 * @throws InvalidSchemaError
 */
export function parseJsonSchema(text: string, references: readonly NamedSchema[]): JsonSchema {
  const schema = parseJson(text);
  const others = new Map(
    references.map((each): [string, Json] => [each.name, parseJson(each.text)]),
  );
  return {
    type: 'JSON',
    canonicalText: printJson(schema),
    normalizedText: printJson(sortJson(schema)),
    json: loadJsonSchema(schema, others),
  };
}
