/** The interface between JSON and record data that all schema types share. */
import { type Json, parseJson } from '../../../base/json/lossless-json.ts';
import { InvalidRecordError } from '../parsed-schema.ts';

/**
 * The JSON representation of record data.
 * - `encoded` (the default): the JSON encoding that the schema type specifies.
 * - `readable`: Avro logical types appear as decimals, dates and so on, and input may omit fields that have defaults.
 */
export type JsonForm = 'encoded' | 'readable';

/** Receives a description of input that is valid, but probably not what its author means. */
export type WarningListener = (warning: string) => void;

export type DataCodec = {
  /** The name that RecordNameStrategy uses for the subject, or null if the schema has none. */
  readonly recordName: string | null;
  /**
   * Encodes JSON text as the bytes that follow the schema id in a record.
   * @throws InvalidRecordError if the JSON does not match the schema.
   */
  encode(json: string, form?: JsonForm, onWarning?: WarningListener): Buffer;
  /**
   * Decodes the bytes that follow the schema id, and returns JSON on one line. Numbers keep all their digits.
   * @throws InvalidRecordError if the bytes were written with another schema.
   */
  decode(bytes: Buffer, form?: JsonForm): string;
  /**
   * Returns the name of the Protobuf message type that the bytes contain. Returns null if it is the type that `encode`
   * writes, or if the schema is not Protobuf.
   * @throws InvalidRecordError
   */
  messageNameOf(bytes: Buffer): string | null;
};

export function schemaMismatchError(problem: string): InvalidRecordError {
  return new InvalidRecordError(`${problem}: it was written with another schema`);
}

/**
 * Parses record data that is given as JSON text, keeping the digits of numbers.
 * @throws InvalidRecordError
 */
export function parseData(json: string): Json {
  try {
    return parseJson(json);
  } catch (error) {
    throw new InvalidRecordError((error as Error).message);
  }
}
