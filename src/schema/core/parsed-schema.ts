/** Types and errors shared by Avro, JSON Schema and Protobuf. */

/** The schema type, spelled as in the registry's API. */
export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';

/** A referenced schema, with the name by which the referencing schema's text uses it. */
export type NamedSchema = { readonly name: string; readonly text: string };

export type SchemaText = {
  /**
   * The text that the registry stores and returns, without insignificant whitespace. Unlike `normalizedText`, it can
   * differ between equivalent schemas.
   */
  readonly canonicalText: string;
  /** The text for `normalize=true`, which is equal for schemas that differ only in order or spelling. */
  readonly normalizedText: string;
};

/** Thrown when a text is not a valid schema of its type. The message is the parser's reason. */
export class InvalidSchemaError extends Error {
  override readonly name: string = 'InvalidSchemaError';
}

/** Thrown when bytes or JSON data do not match the schema. The message gives the reason. */
export class InvalidRecordError extends Error {
  override readonly name: string = 'InvalidRecordError';
}
