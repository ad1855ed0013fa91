/** A schema of a registry, which converts between values and whole keys or values in Confluent's wire format. */
import type { DataCodec, JsonSource, Warn } from './data/codec.ts';
import { openDataCodec } from './data/data-codec.ts';
import type { NaturalView, View } from './data/view.ts';
import {
  InvalidRecordError,
  InvalidSchemaError,
  type NamedSchema,
  type SchemaType,
} from './parsed-schema.ts';
import { type Framed, withSchemaId } from './schema-id.ts';

export type SchemaReference = {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
};

/** A schema as the registry's API takes and returns it. */
export type StoredSchema = {
  readonly schema: string;
  /** Default: `AVRO`. */
  readonly schemaType?: SchemaType | undefined;
  readonly references?: readonly SchemaReference[] | undefined;
};

export class RegisteredSchema {
  /** The schema id. It is null if the schema was found by its GUID, and then the schema can only read. */
  readonly id: number | null;
  readonly type: SchemaType;
  readonly stored: StoredSchema;
  /** All transitively referenced schemas, each listed after its own dependencies. */
  readonly references: readonly NamedSchema[];
  private readonly messageName: string | null;
  private compiled: DataCodec | InvalidSchemaError | null = null;

  /** @param messageName The Protobuf message type to write and to read values as. Null selects the first one. */
  constructor(
    id: number | null,
    { schema, schemaType = 'AVRO', references: named }: StoredSchema,
    references: readonly NamedSchema[],
    messageName: string | null = null,
  ) {
    if (messageName !== null && schemaType !== 'PROTOBUF') {
      throw new InvalidSchemaError('cannot select a message type: it is not a Protobuf schema');
    }
    this.id = id;
    this.type = schemaType;
    this.stored = { schema, schemaType, references: named };
    this.references = references;
    this.messageName = messageName;
  }

  /** The length of the schema's text and of those that it references. */
  get textChars(): number {
    return this.references.reduce((sum, { text }) => sum + text.length, this.stored.schema.length);
  }

  /**
   * The codec of payloads. It is compiled on first use, because Connect maps schemas to its own data types instead.
   * @throws InvalidSchemaError
   */
  get codec(): DataCodec {
    const compiled = this.compile();
    if (compiled instanceof InvalidSchemaError) throw compiled;
    return compiled;
  }

  /** Compiles the schema once. Returns the error if it is invalid. */
  compile(): DataCodec | InvalidSchemaError {
    try {
      this.compiled ??= openDataCodec(
        this.type,
        this.stored.schema,
        this.references,
        this.messageName,
      );
    } catch (error) {
      if (!(error instanceof InvalidSchemaError)) throw error;
      this.compiled = error;
    }
    return this.compiled;
  }

  /** Returns the same schema for another of its Protobuf message types. */
  forMessage(messageName: string | null): RegisteredSchema {
    if (messageName === this.messageName) return this;
    return new RegisteredSchema(this.id, this.stored, this.references, messageName);
  }

  /** Prefixes a payload with the schema id. */
  frame(payload: Buffer): Buffer {
    if (this.id === null) throw new Error('a schema that was found by its GUID cannot write');
    return withSchemaId(this.id, payload);
  }

  /** Serializes JSON text. */
  serialize(json: JsonSource, view: View, warn?: Warn): Buffer {
    return this.frame(this.codec.encode(json, view, warn));
  }

  /** Serializes a JavaScript value. */
  serializeValue(value: unknown, view: NaturalView): Buffer {
    return this.frame(this.codec.encodeValue(value, view));
  }

  /** Deserializes data that was written with `writer` to a JavaScript value that has the shape of this schema. */
  deserializeValue(
    { schemaId, payload }: Framed,
    writer: RegisteredSchema,
    view: NaturalView,
  ): unknown {
    if (writer.type === this.type) return this.codec.decodeValue(payload, view, writer.codec);
    throw new InvalidRecordError(`schema ${schemaId} is of type ${writer.type}, not ${this.type}`);
  }
}
