/**
 * The encoding of records between the worker and the Java host. Output.java and Input.java are the other side.
 *
 * - Numbers are big-endian. A nullable number is a float64, with NaN for null.
 * - Bytes and text (UTF-8) follow an int32 length, which is -1 for null.
 * - A topic is a flag that says whether it differs from the frame's previous one, and then its text if it does.
 * - A value is a `Tag` and its contents. A string with an unpaired surrogate, which UTF-8 cannot hold, is UTF-16.
 * - A schema is `NO_SCHEMA`, an id, or `NEW_SCHEMA` with an id and a definition. Each instance of a plug-in has its own
 *   ids in each direction. A sender bounds both tables by starting again at 0, which replaces the older definitions.
 *
 * The protocol's `WireWriter` and `WireReader` do not fit, because they limit strings to 32 KiB and round an int64.
 */
export const Tag = {
  null: 0,
  false: 1,
  true: 2,
  int8: 3,
  int16: 4,
  int32: 5,
  int64: 6,
  float32: 7,
  float64: 8,
  utf8: 9,
  utf16: 10,
  bytes: 11,
  decimal: 12,
  date: 13,
  list: 14,
  map: 15,
  struct: 16,
  object: 17,
  hashMap: 18,
} as const;

export const NO_SCHEMA: number = -1;
export const NEW_SCHEMA: number = -2;

/**
 * A map that keeps its order in Java, such as one that came from there. Any other becomes a `HashMap`, as Kafka's
 * converters return it. The order can matter: MongoDB treats it as part of a compound `_id`.
 */
export class OrderedMap<Key, Item> extends Map<Key, Item> {}

/**
 * A value outside Connect's data model, which stays in the JVM. As in Kafka, it can reach a later Java plug-in,
 * `StringConverter` writes its `toString`, and the other converters reject it.
 */
export class JavaObject {
  readonly id: number;
  readonly javaClass: string;
  private readonly text: string;

  constructor(id: number, javaClass: string, text: string) {
    this.id = id;
    this.javaClass = javaClass;
    this.text = text;
  }

  toString(): string {
    return this.text;
  }
}
