/** Parquet files, written by `hyparquet-writer`. Lists and maps have the three levels of the Parquet specification. */
import type * as Parquet from 'hyparquet-writer';
import { gzip } from '../../../base/zlib.ts';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import {
  isList,
  isMap,
  LogicalName,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
  validateValue,
} from '../../data/data.ts';
import { Decimal } from '../../data/decimal.ts';
import { DataError } from '../../data/errors.ts';
import { AvroMarker, DEFAULT_PRECISION } from '../../data/formats/avro-constants.ts';
import { scaleOf, toPhysical } from '../../data/schemas.ts';
import type { FileFormat } from './file-format.ts';
import type { StorageConfig } from './storage-settings.ts';

type Element = Parquet.SchemaElement;

/** A row group ends when its values have about this size, which bounds the rows that are held in memory. */
const ROW_GROUP_BYTES = 8 << 20;
const VALUE_OVERHEAD_BYTES = 8;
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
  return {
    extension: `${{ UNCOMPRESSED: '', SNAPPY: '.snappy', GZIP: '.gz' }[CODECS[config['parquet.codec']]]}.parquet`,
    open(schema, emit) {
      if (schema?.type !== 'struct')
        throw new DataError('ParquetFormat needs values that are structs with a schema');
      const [root, ...elements] = elementsOf(
        schema.name ?? 'record',
        { ...schema, optional: false },
        0,
      );
      const bytes = new library.ByteWriter();
      const codec = CODECS[config['parquet.codec']];
      const writer = new library.ParquetWriter({
        writer: bytes,
        codec,
        compressors,
        schema: [{ name: root!.name, num_children: schema.fields.length }, ...elements],
      });
      let rows = new RowGroup(schema);
      const drain = (): void => {
        emit(new Uint8Array(bytes.getBuffer()));
        // The writer keeps counting the file offset, and reuses its buffer from the start.
        bytes.index = 0;
      };
      const writeRows = (): void => {
        writer.write({ columnData: rows.columns, rowGroupSize: Number.MAX_SAFE_INTEGER });
        rows = new RowGroup(schema);
      };
      return {
        write({ value }) {
          rows.add(value);
          if (rows.sizeBytes < ROW_GROUP_BYTES) return;
          writeRows();
          drain();
        },
        end() {
          writeRows();
          writer.finish();
          drain();
        },
      };
    },
  };
}

class RowGroup {
  readonly columns: { readonly name: string; readonly data: unknown[] }[];
  sizeBytes = 0;
  readonly #schema: StructSchema;

  constructor(schema: StructSchema) {
    this.#schema = schema;
    this.columns = schema.fields.map(({ name }) => ({ name, data: [] }));
  }

  add(value: Value): void {
    // The library would notice an invalid value only at the end of the row group.
    validateValue(this.#schema, value);
    const row = this.#schema.fields.map(({ schema }, index) =>
      this.#cell(schema, (value as Struct).at(index)),
    );
    for (const [index, cell] of row.entries()) this.columns[index]!.data.push(cell);
  }

  #cell(schema: Schema, value: Value): unknown {
    this.sizeBytes +=
      VALUE_OVERHEAD_BYTES +
      (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0);
    if (value instanceof Struct) {
      return Object.fromEntries(
        value.schema.fields.map((field, index) => [
          field.name,
          this.#cell(field.schema, value.at(index)),
        ]),
      );
    }
    if (schema.type === 'array' && isList(value))
      return value.map((item) => this.#cell(schema.values, item));
    if (schema.type === 'map' && isMap(value)) {
      if (value.has(null))
        throw new DataError('Parquet cannot represent a null as the key of a map');
      return [...value].map(([key, item]) => ({
        key: this.#cell(schema.keys, key),
        value: this.#cell(schema.values, item),
      }));
    }
    const physical = toPhysical(schema, value);
    if (value instanceof Decimal) return value.unscaled;
    return physical instanceof Uint8Array ? new Uint8Array(physical) : physical;
  }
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
