/** `JsonConverter`: JSON, with or without an envelope that holds the schema. */
import {
  isJsonObject,
  type Json,
  parseFirstJson,
  printJson,
} from '../../../base/json/lossless-json.ts';
import { type ConfigOf, defineConfig, setting } from '../config.ts';
import { type Data, NULL_DATA, type Schema } from '../data.ts';
import { DataError } from '../errors.ts';
import { lossWarner, type OnLoss } from '../loss-warnings.ts';
import { type Converter, type ConverterPlugin, KAFKA_PLUGIN_VERSIONS } from '../plugin.ts';
import { cachedBySchema } from '../schemas.ts';
import { ALL_ROLES, CONVERTER_TYPE } from './converter-type.ts';
import { JsonValueReader, readSchemaless } from './json-reader.ts';
import { JsonWriter } from './json-writer.ts';

const SCHEMAS = { group: 'Schemas', width: 'MEDIUM' } as const;
const SERIALIZATION = { group: 'Serialization', width: 'MEDIUM', importance: 'LOW' } as const;

const config = defineConfig({
  'converter.type': CONVERTER_TYPE,
  'schemas.enable': setting.boolean({
    ...SCHEMAS,
    orderInGroup: 0,
    displayName: 'Enable Schemas',
    importance: 'HIGH',
    default: true,
    doc: 'Whether each record is an object with the members "schema" and "payload".',
  }),
  'schemas.cache.size': setting.int({
    ...SCHEMAS,
    orderInGroup: 1,
    displayName: 'Schema Cache Size',
    importance: 'HIGH',
    default: 1000,
    doc: 'The maximum number of parsed schemas that the converter caches.',
  }),
  'schema.content': setting.string({
    ...SCHEMAS,
    orderInGroup: 2,
    displayName: 'Schema Content',
    importance: 'HIGH',
    default: null,
    doc: 'The schema of all records that are read. The records then have no envelope.',
  }),
  'decimal.format': setting.choice(['NUMERIC', 'BASE64'], {
    ...SERIALIZATION,
    orderInGroup: 0,
    displayName: 'Decimal Format',
    default: 'BASE64',
    ignoreCase: true,
    doc: 'Whether decimals are written as JSON numbers or as Base64.',
  }),
  'replace.null.with.default': setting.boolean({
    ...SERIALIZATION,
    orderInGroup: 1,
    displayName: 'Replace null with default',
    default: true,
    doc: "Whether a null is replaced with its field's default value.",
  }),
});

const SCHEMALESS_HEAD = headOf('null');
const UTF_8 = new TextDecoder('utf-8', { fatal: true });

class JsonConverter implements Converter {
  readonly #hasSchemas: boolean;
  readonly #cacheSize: number;
  readonly #onLoss: OnLoss;
  readonly #reader: JsonValueReader;
  readonly #writer: JsonWriter;
  readonly #fixedSchema: Schema | null;
  readonly #headOf = cachedBySchema((schema: Schema) => headOf(this.#writer.schema(schema)));
  readonly #schemasByText = new Map<string, Schema | null>();
  /** The start of the last envelope, up to its payload. Most records repeat it, and skip the parsing of the schema. */
  #last: { readonly head: Buffer; readonly schema: Schema | null } | null = null;

  constructor(settings: ConfigOf<typeof config>, onLoss: OnLoss) {
    this.#onLoss = onLoss;
    const replaceNullWithDefault = settings['replace.null.with.default'];
    this.#hasSchemas = settings['schemas.enable'];
    this.#cacheSize = settings['schemas.cache.size'];
    this.#reader = new JsonValueReader(replaceNullWithDefault, onLoss);
    this.#writer = new JsonWriter({
      decimalFormat: settings['decimal.format'],
      replaceNullWithDefault,
    });
    const content = this.#hasSchemas ? settings['schema.content'] : null;
    this.#fixedSchema = content
      ? this.#schemaOf(parse(Buffer.from(content), onLoss, 'schema.content'))
      : null;
  }

  encode(_topic: string, { schema, value }: Data): Uint8Array | null {
    if (schema === null && value === null) return null;
    const payload = this.#writer.value(schema, value);
    if (!this.#hasSchemas) return Buffer.from(payload);
    const head = schema === null ? SCHEMALESS_HEAD : this.#headOf(schema);
    return Buffer.concat([head, Buffer.from(`${payload}}`)]);
  }

  decode(_topic: string, bytes: Uint8Array | null): Data {
    if (bytes === null) return NULL_DATA;
    if (!this.#hasSchemas || this.#fixedSchema !== null)
      return this.#dataOf(this.#fixedSchema, parse(bytes, this.#onLoss));
    return this.#decodeWithLastSchema(bytes) ?? this.#decodeEnvelope(bytes);
  }

  #decodeWithLastSchema(bytes: Uint8Array): Data | null {
    if (this.#last === null) return null;
    const { head, schema } = this.#last;
    if (bytes.length <= head.length || head.compare(bytes, 0, head.length) !== 0) return null;
    const rest = parse(bytes.subarray(head.length), this.#onLoss, 'the record', '{"payload":');
    return isJsonObject(rest) && rest.size === 1
      ? this.#dataOf(schema, rest.get('payload')!)
      : null;
  }

  #decodeEnvelope(bytes: Uint8Array): Data {
    const envelope = parse(bytes, this.#onLoss);
    if (
      !isJsonObject(envelope) ||
      envelope.size !== 2 ||
      !envelope.has('schema') ||
      !envelope.has('payload')
    ) {
      throw new DataError(
        'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain additional ' +
          'fields. If you are trying to deserialize plain JSON data, set schemas.enable=false in your converter ' +
          'configuration.',
      );
    }
    const text = printJson(envelope.get('schema')!);
    let schema = this.#schemasByText.get(text);
    if (schema === undefined) {
      schema = this.#schemaOf(envelope.get('schema')!);
      if (this.#schemasByText.size >= this.#cacheSize) this.#schemasByText.clear();
      this.#schemasByText.set(text, schema);
    }
    this.#last = { head: headOf(text), schema };
    return this.#dataOf(schema, envelope.get('payload')!);
  }

  #schemaOf(json: Json): Schema | null {
    return json === null ? null : this.#reader.schema(json);
  }

  #dataOf(schema: Schema | null, json: Json): Data {
    return {
      schema,
      value:
        schema === null ? readSchemaless(json, this.#onLoss) : this.#reader.value(schema, json),
    };
  }
}

/** Returns the start of an envelope, up to its payload. */
function headOf(schemaText: string): Buffer {
  return Buffer.from(`{"schema":${schemaText},"payload":`);
}

function parse(
  bytes: Uint8Array,
  onLoss: OnLoss,
  subject: string = 'the record',
  prefix: string = '',
): Json {
  try {
    return parseFirstJson(prefix + decodeText(bytes), () =>
      onLoss('text after the first JSON value is ignored'),
    );
  } catch (cause) {
    const hint =
      bytes[0] === 0 ? '. It starts with a zero byte, as records with a schema registry id do' : '';
    throw new DataError(
      `JsonConverter cannot parse ${subject}: ${(cause as Error).message}${hint}`,
      { cause },
    );
  }
}

/** Like Jackson, detects UTF-16 by its byte order mark or by the zero byte of the first character. */
function decodeText(bytes: Uint8Array): string {
  const [first, second] = [bytes[0], bytes[1]];
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) {
    return new TextDecoder('utf-16le', { fatal: true }).decode(bytes);
  }
  if ((first === 0xfe && second === 0xff) || (first === 0 && second)) {
    return new TextDecoder('utf-16be', { fatal: true }).decode(bytes);
  }
  return UTF_8.decode(bytes);
}

const plugin: ConverterPlugin<ConfigOf<typeof config>> = {
  kind: 'converter',
  className: 'org.apache.kafka.connect.json.JsonConverter',
  ...KAFKA_PLUGIN_VERSIONS,
  roles: ALL_ROLES,
  config,
  create: (settings, { warn }) => new JsonConverter(settings, lossWarner('JsonConverter', warn)),
};

export const JSON_CONVERTER: ConverterPlugin = plugin;
