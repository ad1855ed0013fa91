/** Connect data as Avro. */
import { parseAvroSchema } from '../../../schema/core/avro/avro-schema.ts';
import { definitionOf } from '../../../schema/core/avro/avro-type.ts';
import { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import { DataReader } from '../../../schema/core/data/data-reader.ts';
import type { Schema } from '../data.ts';
import type { AvroOptions } from './avro-constants.ts';
import { connectSchemaOfAvro } from './avro-schema-reader.ts';
import { printAvroSchema } from './avro-schema-writer.ts';
import { readConnectValue } from './avro-value-reader.ts';
import { AvroValueWriter } from './avro-value-writer.ts';
import type { DataFormat } from './data-format.ts';

export function avroFormat(options: AvroOptions): DataFormat {
  const writer = new AvroValueWriter(options);
  return {
    type: 'AVRO',
    print: (schema) => parseAvroSchema(printAvroSchema(schema, options), [], true).canonicalText,
    open(text, references, version) {
      const type = definitionOf(parseAvroSchema(text, references, true).avro);
      // Confluent's serializers omit the length of a record that is only bytes.
      const isRaw = type.kind === 'bytes';
      let decodedSchema: Schema | null | undefined;
      return {
        recordName: 'name' in type ? type.name.fullName : null,
        encode({ schema, value }) {
          const out = new ByteWriter();
          writer.write(type, schema, value, out);
          return isRaw ? new DataReader(out.toBuffer()).sized() : out.toBuffer();
        },
        decode(payload, onTrailingBytes) {
          if (decodedSchema === undefined)
            decodedSchema = connectSchemaOfAvro(type, options, version);
          const from = new DataReader(payload);
          const value = readConnectValue(from, type, decodedSchema);
          // Confluent's converter accepts trailing bytes, and a pipeline that works there must be able to move.
          if (from.remaining > 0) onTrailingBytes?.(from.remaining);
          return { schema: decodedSchema, value };
        },
      };
    },
  };
}
