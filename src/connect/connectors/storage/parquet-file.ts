/** Parquet files, written by `hyparquet-writer`. Lists and maps have the three levels of the Parquet specification. */
import type * as Parquet from 'hyparquet-writer';
import { gzip } from '../../../base/zlib.ts';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import { LogicalName, type Schema, type StructSchema } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';
import { AvroMarker, DEFAULT_PRECISION } from '../../data/formats/avro-constants.ts';
import { cachedBySchema, scaleOf } from '../../data/schemas.ts';
import type { FileFormat } from './file-format.ts';
import { packRow, unpackColumns } from './parquet-rows.ts';
import type { StorageConfig } from './storage-settings.ts';

type Element = Parquet.SchemaElement;

/** A row group ends when its packed rows have this size. */
const ROW_GROUP_BYTES = 8 << 20;
const WRITER_BYTES = 1024;
const LEVELS_MAX = 100;
const CODECS = {
  none: 'UNCOMPRESSED',
  uncompressed: 'UNCOMPRESSED',
  snappy: 'SNAPPY',
  gzip: 'GZIP',
} as const;
const PRIMITIVES = {
  int8: 'INT32',
  int16: 'INT32',
  int32: 'INT32',
  int64: 'INT64',
  float32: 'FLOAT',
  float64: 'DOUBLE',
  boolean: 'BOOLEAN',
  string: 'BYTE_ARRAY',
  bytes: 'BYTE_ARRAY',
} as const;

export function parquetFormat(config: StorageConfig): FileFormat {
  const library = loadOptionalPackage<typeof Parquet>('hyparquet-writer', 'ParquetFormat');
  const compressors = { GZIP: (input: Uint8Array) => gzip(Buffer.from(input), 6) };
  const codec = CODECS[config['parquet.codec']];
  const fileElementsOf = cachedBySchema<StructSchema, Element[]>((schema) => {
    const [root, ...rest] = elementsOf(schema.name ?? 'record', { ...schema, optional: false }, 0);
    return [{ name: root!.name, num_children: schema.fields.length }, ...rest];
  });
  return {
    extension: `${{ UNCOMPRESSED: '', SNAPPY: '.snappy', GZIP: '.gz' }[codec]}.parquet`,
    open(schema) {
      if (schema?.type !== 'struct')
        throw new DataError('ParquetFormat needs values that are structs with a schema');
      const elements = fileElementsOf(schema);
      let writer: Parquet.ParquetWriter | null = null;
      return {
        blockBytes: ROW_GROUP_BYTES,
        record: ({ value }) => packRow(schema, value),
        block(rows) {
          const options = { codec, compressors, schema: elements };
          writer ??= new library.ParquetWriter({ writer: new library.ByteWriter(), ...options });
          const columnData = unpackColumns(schema, rows);
          writer.write({ columnData, rowGroupSize: Number.MAX_SAFE_INTEGER });
          return takeBytes(writer);
        },
        footer() {
          writer!.finish();
          return takeBytes(writer!);
        },
      };
    },
  };
}

/** Empties the writer's buffer, which has grown to the size of a row group. The writer keeps counting the file offset. */
function takeBytes({ writer }: Parquet.ParquetWriter): Uint8Array {
  const output = writer as Parquet.ByteWriter;
  const bytes = new Uint8Array(output.buffer, 0, output.index);
  output.buffer = new ArrayBuffer(WRITER_BYTES);
  output.view = new DataView(output.buffer);
  output.index = 0;
  return bytes;
}

/** Returns the schema elements of a field, depth first. */
function elementsOf(name: string, schema: Schema, level: number): Element[] {
  if (level > LEVELS_MAX) throw new DataError('Parquet cannot represent a recursive schema');
  const head = { name, repetition_type: schema.optional ? 'OPTIONAL' : 'REQUIRED' } as const;
  switch (schema.type) {
    case 'struct':
      if (schema.fields.length === 0)
        throw new DataError(`Parquet cannot represent the empty struct ${name}`);
      return [
        { ...head, num_children: schema.fields.length },
        ...schema.fields.flatMap((field) => elementsOf(field.name, field.schema, level + 1)),
      ];
    case 'array':
      return [
        { ...head, converted_type: 'LIST', num_children: 1 },
        { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
        ...elementsOf('element', schema.values, level + 1),
      ];
    case 'map':
      return [
        { ...head, converted_type: 'MAP', num_children: 1 },
        { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
        ...elementsOf('key', { ...schema.keys, optional: false }, level + 1),
        ...elementsOf('value', schema.values, level + 1),
      ];
    default:
      return [{ ...head, type: PRIMITIVES[schema.type], ...annotationOf(schema) }];
  }
}

function annotationOf(schema: Schema): Partial<Element> {
  switch (schema.name) {
    case LogicalName.decimal: {
      const [scale, precision] = [
        scaleOf(schema),
        Number(schema.parameters?.[AvroMarker.precision] ?? DEFAULT_PRECISION),
      ];
      if (scale >= 0 && scale <= precision) return { converted_type: 'DECIMAL', scale, precision };
      throw new DataError(
        `Parquet cannot represent a decimal with scale ${scale} and precision ${precision}`,
      );
    }
    case LogicalName.date:
      return { converted_type: 'DATE' };
    case LogicalName.time:
      return { converted_type: 'TIME_MILLIS' };
    case LogicalName.timestamp:
      return { converted_type: 'TIMESTAMP_MILLIS' };
    default:
      return schema.type === 'string' ? { converted_type: 'UTF8' } : {};
  }
}
