import { type Json, JsonSyntaxError, parseJson } from '../../base/json/lossless-json.ts';
import { InvalidSchemaError } from './parsed-schema.ts';

/**
 * Parses the text of an Avro schema or a JSON Schema.
 * @throws InvalidSchemaError with the line and column of a syntax error.
 */
export function parseSchemaJson(text: string): Json {
  try {
    return parseJson(text);
  } catch (error) {
    throw error instanceof JsonSyntaxError ? new InvalidSchemaError(error.message) : error;
  }
}
