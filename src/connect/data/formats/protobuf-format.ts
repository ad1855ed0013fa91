/** Connect data as Protobuf, with the message indexes of Confluent's serializers. */
import { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import { DataReader } from '../../../schema/core/data/data-reader.ts';
import { MessageIndexes, writeIndexes } from '../../../schema/core/data/message-indexes.ts';
import { compileProto } from '../../../schema/core/protobuf/compile.ts';
import {
  type DescMessage,
  loadProtobuf,
  loadReflection,
} from '../../../schema/core/protobuf/protobuf-runtime.ts';
import type { StructSchema } from '../data.ts';
import type { DataFormat } from './data-format.ts';
import type { ProtobufOptions } from './protobuf-constants.ts';
import { ProtobufSchemaReader } from './protobuf-schema-reader.ts';
import { printProtobufSchema } from './protobuf-schema-writer.ts';
import { readMessage, writeMessage } from './protobuf-values.ts';

export function protobufFormat(options: ProtobufOptions): DataFormat {
  return {
    type: 'PROTOBUF',
    print: (schema) => printProtobufSchema(schema, options),
    open(text, references, version) {
      const { fromBinary, toBinary } = loadProtobuf();
      const { source, linker } = compileProto(text, references, true);
      const registry = linker.registry();
      const file = registry.getFile(source.descriptor.name)!;
      const messages = new MessageIndexes(source, file);
      const reader = new ProtobufSchemaReader(registry, options.isEnhanced);
      const schemas = new Map<DescMessage, StructSchema>();
      return {
        recordName: messages.select(null).type.typeName,
        encode({ schema, value }) {
          // A registered file may have several messages. The one with the struct's name is written, or else the first.
          const index = Math.max(
            0,
            file.messages.findIndex(({ name, typeName }) =>
              [name, typeName].includes(schema?.name ?? ''),
            ),
          );
          const type = file.messages[index]!;
          const out = new ByteWriter();
          writeIndexes(out, [index]);
          out.bytes(toBinary(type, writeMessage(type, value, options).message));
          return out.toBuffer();
        },
        decode(payload) {
          const from = new DataReader(payload);
          const type = messages.read(from);
          const schema = schemas.get(type) ?? { ...reader.message(type), version };
          schemas.set(type, schema);
          return {
            schema,
            value: readMessage(
              loadReflection().reflect(type, fromBinary(type, from.rest())),
              schema,
            ),
          };
        },
      };
    },
  };
}
