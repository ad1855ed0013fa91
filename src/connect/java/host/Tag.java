package odradek.connect;

/** The type of an encoded value. The ordinals are the tags of wire-format.ts. */
enum Tag {
  NULL, FALSE, TRUE, INT8, INT16, INT32, INT64, FLOAT32, FLOAT64, UTF8, UTF16, BYTES, DECIMAL, DATE, LIST, MAP, STRUCT, OBJECT,
  HASH_MAP;

  static final int NO_SCHEMA = -1;
  static final int NEW_SCHEMA = -2;
}
