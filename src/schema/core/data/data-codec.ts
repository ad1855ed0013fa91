/** Converts data between JSON and the bytes that Confluent's serializers write after the schema id. */
import { parseAvroSchema } from '../avro/avro-schema.ts';
import { definitionOf } from '../avro/avro-type.ts';
import type { NamedSchema, SchemaType } from '../parsed-schema.ts';
import { decodeAvro, encodeAvro } from './avro-data.ts';
import { completeAvro } from './avro-input.ts';
import { type DataCodec, parseData } from './codec.ts';
import { openJsonCodec } from './json-data.ts';
import { openProtobufCodec } from './protobuf-data.ts';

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
      return openAvroCodec(text, references);
    case 'JSON':
      return openJsonCodec(text, references);
    case 'PROTOBUF':
      return openProtobufCodec(text, references, messageName);
  }
}

function openAvroCodec(text: string, references: readonly NamedSchema[]): DataCodec {
  const { avro } = parseAvroSchema(text, references, true);
  const type = definitionOf(avro);
  return {
    recordName: 'name' in type ? type.name.fullName : null,
    encode(json, form, onWarning) {
      const value = parseData(json);
      return encodeAvro(type, form === 'readable' ? completeAvro(type, value, onWarning) : value);
    },
    decode: (bytes, form = 'encoded') => decodeAvro(type, bytes, form),
    messageNameOf: () => null,
  };
}
