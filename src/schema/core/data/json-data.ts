/** The data of a JSON Schema is JSON text. It is stored as written, with every digit of its numbers. */
import { compactJson } from '../../../base/json/json-members.ts';
import { isJsonObject } from '../../../base/json/lossless-json.ts';
import { compileJsonValidator, type JsonValidator } from '../json/validation/json-validator.ts';
import { InvalidRecordError, type NamedSchema } from '../parsed-schema.ts';
import { parseSchemaJson } from '../schema-json.ts';
import type { DataCodec } from './codec.ts';

export function openJsonCodec(text: string, references: readonly NamedSchema[]): DataCodec {
  const schema = parseSchemaJson(text);
  const title = isJsonObject(schema) ? schema.get('title') : undefined;
  // The validator is compiled lazily, because only encoding needs it.
  let validate: JsonValidator | null = null;
  return {
    recordName: typeof title === 'string' ? title : null,
    encode(json) {
      validate ??= compile(text, references);
      const data = withoutBom(json);
      const problem = validate(parse(data), data.length);
      if (problem !== null) throw new InvalidRecordError(problem);
      return Buffer.from(compactJson(data));
    },
    decode(bytes) {
      const data = withoutBom(bytes.toString('utf8'));
      parse(data);
      return compactJson(data);
    },
    messageNameOf: () => null,
  };
}

/**
 * Compiles the validator for a schema. If compilation fails, it returns a validator that throws the error, so that the
 * schema is not compiled again for each record.
 */
function compile(text: string, references: readonly NamedSchema[]): JsonValidator {
  try {
    return compileJsonValidator(text, references);
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

function withoutBom(json: string): string {
  return json.startsWith('\ufeff') ? json.slice(1) : json;
}

function parse(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (error) {
    throw new InvalidRecordError(`Invalid JSON: ${(error as Error).message}`);
  }
}
