/**
 * The two views of a record's data (docs/data/values.md).
 *
 * - `encoded` is the JSON encoding that the schema type specifies. In Avro, a union value names its branch, a decimal is
 *   a string of bytes, a date is a number, and every field is present.
 * - The natural view has values as people write them: plain nullable values, decimals, dates, times and UUIDs. Its input
 *   may omit fields that have defaults, and may name the branch of any union.
 *
 * Protobuf data is ProtoJSON in both views, and the data of a JSON Schema is the JSON itself.
 */
export type View = 'encoded' | NaturalView;

/** The natural view. Each option keeps one trait of the encoded view, for an interface whose default must not change. */
export type NaturalView = {
  /** The value of a nullable field names its branch in output, as in `{"string": "x"}`. */
  readonly namesBranches?: boolean;
  /** Dates and times are numbers in output. */
  readonly hasNumericTimes?: boolean;
  /** Input may give a decimal or a UUID as a string of bytes, if a control character shows that the string is not text. */
  readonly acceptsBinaryStrings?: boolean;
  /** Input may be in either view, so a quoted decimal such as `"12"` is ambiguous, and is refused. */
  readonly refusesQuotedDecimals?: boolean;
};

export const NATURAL: NaturalView = {};
