/** The interface between values and record data that all schema types share. */
import { type Json, parseJson } from '../../../base/json/lossless-json.ts';
import { InvalidRecordError } from '../parsed-schema.ts';
import type { ValueType } from './value-type.ts';
import type { NaturalView, View } from './view.ts';

/** JSON text, or its bytes in valid UTF-8. */
export type JsonSource = string | Buffer;

/** Receives a message about valid input that its sender may have meant otherwise. */
export type Warn = (message: string) => void;

/**
 * Converts between a payload, the bytes that follow the schema id in a record, and either JSON text or a JavaScript
 * value. No method changes a value silently: each throws `InvalidRecordError` for data that does not fit the schema.
 */
export type DataCodec = {
  /** The name that RecordNameStrategy uses for the subject, or null if the schema has none. */
  readonly recordName: string | null;
  /** Encodes JSON text. The default view is `encoded`. */
  encode(json: JsonSource, view?: View, warn?: Warn): Buffer;
  /** Returns JSON on one line, in which numbers keep all their digits. The default view is `encoded`. */
  decode(payload: Buffer, view?: View): string;
  /** Returns the result of `decode` as UTF-8. */
  decodeToUtf8(payload: Buffer, view: View): Buffer;
  /** Encodes a JavaScript value, which may contain `bigint`s, `Date`s, `Map`s and `Uint8Array`s. */
  encodeValue(value: unknown, view: NaturalView): Buffer;
  /**
   * Returns a JavaScript value that has the shape of this codec's schema. An integer outside the safe range is a
   * `bigint`, and an Avro decimal is a string.
   *
   * @param writer The codec of the schema that the payload was written with. It must have the same schema type.
   */
  decodeValue(payload: Buffer, view: NaturalView, writer: DataCodec): unknown;
  /**
   * Returns the name of the Protobuf message type that the payload contains. Returns null if it is the type that
   * `encode` writes, or if the schema is not Protobuf.
   */
  messageNameOf(payload: Buffer): string | null;
  /** Protobuf only: returns the name of a top-level message type that accepts the JSON text. */
  findMessage?(json: string): string | undefined;
  /** Describes what `encode` writes, or else the given payload. The two differ only in a Protobuf message's type. */
  valueType(payload?: Buffer): ValueType;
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

/** Calls `convert`, and reports a stack overflow, which a cycle or a linked list of a million records causes. */
export function withNestingLimit<Result>(convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidRecordError('the value is nested too deeply');
    throw error;
  }
}
