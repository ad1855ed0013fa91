/** Connect data as JSON with a JSON Schema, in the mapping of Confluent's `JsonSchemaData`. */

import { type Json, JsonNumber, parseJson, printJson } from '../../../base/json/lossless-json.ts';
import { openJsonCodec } from '../../../schema/core/data/json-data.ts';
import { readSchemaless } from '../converters/json-reader.ts';
import { JsonWriter } from '../converters/json-writer.ts';
import { LogicalName, type Schema } from '../data.ts';
import { isNumericType } from '../numbers.ts';
import { parameterEntries } from '../schemas.ts';
import { type DataFormat, jsonObject } from './data-format.ts';
import { JsonSchemaReader, ONE_OF, readJsonData } from './json-schema-reader.ts';

export type JsonSchemaOptions = {
  /** `decimal.format` */
  readonly decimalFormat: 'BASE64' | 'NUMERIC';
  /** `object.additional.properties` */
  readonly allowsOtherProperties: boolean;
  /** `use.optional.for.nonrequired` */
  readonly hasOptionalFields: boolean;
  /** `json.fail.invalid.schema` */
  readonly validates: boolean;
  /** The inverse of `ignore.default.for.nullables`. */
  readonly replaceNullWithDefault: boolean;
};

const NULL_TYPE = jsonObject({ type: 'null' });

function hasEntryObjects(keys: Schema): boolean {
  return keys.type !== 'string' || keys.optional === true;
}

export function jsonSchemaFormat(options: JsonSchemaOptions): DataFormat {
  const writer = new JsonWriter({ ...options, hasEntryObjects, unionName: ONE_OF });
  return {
    type: 'JSON',
    print: (schema) =>
      schema === null ? '{}' : printJson(new JsonSchemaWriter(options, writer).type(schema)),
    open(text, references, version) {
      const validator = openJsonCodec(text, references);
      const root = parseJson(text);
      let decodedSchema: Schema | undefined;
      return {
        recordName: validator.recordName,
        encode({ schema, value }) {
          const json = writer.value(schema, value);
          return options.validates ? validator.encode(json) : Buffer.from(json);
        },
        decode(payload) {
          if (options.validates) validator.encode(payload.toString());
          const json = parseJson(payload.toString());
          if (root instanceof Map && root.size === 0)
            return { schema: null, value: readSchemaless(json) };
          decodedSchema ??= withVersion(
            new JsonSchemaReader(references, options.hasOptionalFields).schema(root, root),
            version,
          );
          return { schema: decodedSchema, value: readJsonData(decodedSchema, json) };
        },
      };
    },
  };
}

function withVersion(schema: Schema, version: number | undefined): Schema {
  return { ...schema, version: schema.version ?? version };
}

class JsonSchemaWriter {
  readonly #options: JsonSchemaOptions;
  readonly #values: JsonWriter;

  constructor(options: JsonSchemaOptions, values: JsonWriter) {
    this.#options = options;
    this.#values = values;
  }

  type(schema: Schema): Map<string, Json> {
    const alternatives: Json[] = schema.optional ? [NULL_TYPE] : [];
    if (schema.type === 'struct' && schema.name === ONE_OF) {
      const members = schema.fields.map((field) => this.type({ ...field.schema, optional: false }));
      return jsonObject({ oneOf: [...alternatives, ...members] });
    }
    const { version, parameters, default: fallback = null } = schema;
    const type = jsonObject({
      ...this.#bare(schema),
      title: schema.name,
      description: schema.doc,
      default: fallback === null ? undefined : parseJson(this.#values.value(schema, fallback)),
      'connect.version': version === undefined ? undefined : new JsonNumber(String(version)),
      'connect.parameters': parameters && new Map(parameterEntries(parameters)),
    });
    return schema.optional ? jsonObject({ oneOf: [...alternatives, type] }) : type;
  }

  #bare(schema: Schema): Readonly<Record<string, Json | undefined>> {
    if (isNumericType(schema.type)) {
      return {
        type: schema.type.startsWith('int') ? 'integer' : 'number',
        'connect.type': schema.type,
      };
    }
    switch (schema.type) {
      case 'bytes': {
        const isNumber =
          schema.name === LogicalName.decimal && this.#options.decimalFormat === 'NUMERIC';
        return { type: isNumber ? 'number' : 'string', 'connect.type': 'bytes' };
      }
      case 'array':
        return { type: 'array', items: this.type(schema.values) };
      case 'map': {
        if (!hasEntryObjects(schema.keys)) {
          return {
            type: 'object',
            'connect.type': 'map',
            additionalProperties: this.type(schema.values),
          };
        }
        const fields = [
          { name: 'key', schema: schema.keys },
          { name: 'value', schema: schema.values },
        ];
        return {
          type: 'array',
          'connect.type': 'map',
          items: this.type({ type: 'struct', fields }),
        };
      }
      case 'struct': {
        const properties = schema.fields.map(({ name, schema: each }, index) => {
          return [
            name,
            this.type(each).set('connect.index', new JsonNumber(String(index))),
          ] as const;
        });
        const additionalProperties = this.#options.allowsOtherProperties ? undefined : false;
        return { type: 'object', properties: new Map(properties), additionalProperties };
      }
      default:
        return { type: schema.type };
    }
  }
}
