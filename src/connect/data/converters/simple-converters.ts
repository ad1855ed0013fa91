/** The converters of Apache Kafka for strings, headers, bytes, booleans and numbers. */
import { toBuffer } from '../../../base/to-buffer.ts';
import { type ConfigOf, defineConfig, setting } from '../config.ts';
import {
  type Data,
  Narrow,
  NULL_DATA,
  type PrimitiveType,
  type Schema,
  typeNameOf,
  type Value,
} from '../data.ts';
import { DataError } from '../errors.ts';
import { lossWarner, type OnLoss } from '../loss-warnings.ts';
import { typeOf } from '../numbers.ts';
import { type ConverterPlugin, KAFKA_PLUGIN_VERSIONS } from '../plugin.ts';
import { CHARSET_NAMES, findCharset } from '../text/charsets.ts';
import { parseLiteral } from '../text/parse-literal.ts';
import { javaText, literalText } from '../text/value-text.ts';
import { ALL_ROLES, CONVERTER_TYPE } from './converter-type.ts';

const OPTIONAL_STRING: Schema = { type: 'string', optional: true };

const stringConfig = defineConfig({
  'converter.type': CONVERTER_TYPE,
  'converter.encoding': setting.string({
    default: 'UTF-8',
    importance: 'HIGH',
    width: 'MEDIUM',
    displayName: 'Encoding',
    doc: `The charset of the strings: ${CHARSET_NAMES}.`,
    check: (name) =>
      findCharset(name) ? undefined : `Unsupported encoding. Use one of: ${CHARSET_NAMES}`,
  }),
});

const stringConverter: ConverterPlugin<ConfigOf<typeof stringConfig>> = {
  kind: 'converter',
  className: 'org.apache.kafka.connect.storage.StringConverter',
  ...KAFKA_PLUGIN_VERSIONS,
  roles: ALL_ROLES,
  config: stringConfig,
  create(config) {
    const charset = findCharset(config['converter.encoding'])!;
    return {
      encode: (_topic, { schema, value }) =>
        value === null ? null : charset.encode(javaText(schema, value)),
      decode: (_topic, bytes) => ({
        schema: OPTIONAL_STRING,
        value: bytes && charset.decode(toBuffer(bytes)),
      }),
    };
  },
};

const simpleHeaderConverter: ConverterPlugin = {
  kind: 'converter',
  className: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  ...KAFKA_PLUGIN_VERSIONS,
  roles: ['header'],
  config: defineConfig({}),
  create(_settings, { warn }) {
    const onLoss = lossWarner('SimpleHeaderConverter', warn);
    return {
      encode: (_topic, { schema, value }) =>
        value === null ? null : Buffer.from(literalText(schema, value)),
      decode: (_topic, bytes) =>
        bytes === null ? NULL_DATA : readHeader(toBuffer(bytes).toString(), onLoss),
    };
  },
};

function readHeader(text: string, onLoss: OnLoss): Data {
  const data = parseLiteral(text);
  const { schema, value } = data;
  if (value === null || value === text) return data;
  if (literalText(schema, value).replace(/\s/g, '') !== text.replace(/\s/g, ''))
    onLoss(
      'it reads a header such as 007 as a number or a date, which StringConverter would keep as text',
    );
  return data;
}

/** The binary form of one primitive type. `size` is null if the length is free. */
type Codec = {
  readonly type: PrimitiveType;
  readonly size: number | null;
  write(value: Value): Uint8Array;
  read(bytes: Buffer): Value;
};

function primitiveConverter(name: string, { type, size, write, read }: Codec): ConverterPlugin {
  const decodedSchema: Schema = { type, optional: true };
  // Java's number converters ignore the schema.
  const checksSchema = type === 'boolean' || type === 'bytes';
  const encode = (_topic: string, { schema, value }: Data): Uint8Array | null => {
    if (checksSchema && schema !== null && schema.type !== type) {
      throw new DataError(`Invalid schema type for ${name}: ${schema.type.toUpperCase()}`);
    }
    if (value === null) return null;
    const actual = typeOf(schema, value) ?? typeNameOf(value);
    if (actual !== type)
      throw new DataError(`${name} expects a value of type ${type}, but found ${actual}`);
    return write(value instanceof Narrow ? value.value : value);
  };
  const decode = (_topic: string, bytes: Uint8Array | null): Data => {
    if (bytes !== null && size !== null && bytes.length !== size) {
      throw new DataError(`${name} expects a length of ${size}, but found ${bytes.length} bytes`);
    }
    return { schema: decodedSchema, value: bytes && read(toBuffer(bytes)) };
  };
  return {
    kind: 'converter',
    className: `org.apache.kafka.connect.converters.${name}`,
    ...KAFKA_PLUGIN_VERSIONS,
    roles: ALL_ROLES,
    config: defineConfig({ 'converter.type': CONVERTER_TYPE }),
    create: () => ({ encode, decode }),
  };
}

function numberCodec(
  type: PrimitiveType,
  size: number,
  as: 'Int16' | 'Int32' | 'BigInt64' | 'Float' | 'Double',
): Codec {
  return {
    type,
    size,
    write(value) {
      const bytes = Buffer.alloc(size);
      bytes[`write${as}BE`](value as never);
      return bytes;
    },
    read: (bytes) => bytes[`read${as}BE`](),
  };
}

function readBoolean([byte]: Buffer): boolean {
  if (byte !== 0 && byte !== 1)
    throw new DataError(`BooleanConverter expects 0 or 1, but found ${byte}`);
  return byte === 1;
}

export const SIMPLE_CONVERTERS: readonly ConverterPlugin[] = [
  stringConverter,
  simpleHeaderConverter,
  primitiveConverter('BooleanConverter', {
    type: 'boolean',
    size: 1,
    write: (value) => Uint8Array.of(value ? 1 : 0),
    read: readBoolean,
  }),
  primitiveConverter('ByteArrayConverter', {
    type: 'bytes',
    size: null,
    write: (value) => value as Uint8Array,
    read: (bytes) => bytes,
  }),
  primitiveConverter('ShortConverter', numberCodec('int16', 2, 'Int16')),
  primitiveConverter('IntegerConverter', numberCodec('int32', 4, 'Int32')),
  primitiveConverter('LongConverter', numberCodec('int64', 8, 'BigInt64')),
  primitiveConverter('FloatConverter', numberCodec('float32', 4, 'Float')),
  primitiveConverter('DoubleConverter', numberCodec('float64', 8, 'Double')),
];
