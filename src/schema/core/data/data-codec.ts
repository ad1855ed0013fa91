/** Converts data between JSON and the bytes that Confluent's serializers write after the schema id. */
import type { NamedSchema, SchemaType } from '../parsed-schema.ts';
import { AvroCodec } from './avro-codec.ts';
import type { DataCodec } from './codec.ts';
import { openJsonCodec } from './json-data.ts';
import { ProtobufCodec } from './protobuf-data.ts';

/**
 * Returns the codec for a schema.
 * @param references The referenced schemas, as for `parseSchema`.
 * @param messageName The Protobuf message to write. Null selects the first message of the file.
 * @throws InvalidSchemaError
 */
export function openDataCodec(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[],
  messageName: string | null = null,
): DataCodec {
  switch (type) {
    case 'AVRO':
      return new AvroCodec(text, references);
    case 'JSON':
      return openJsonCodec(text, references);
    case 'PROTOBUF':
      return new ProtobufCodec(text, references, messageName);
  }
}
