/** Debezium's `ByLogicalTableRouter`: sends the events of several tables, such as shards, to one topic. */
import { type ConfigOf, defineConfig, setting } from '../../../data/config.ts';
import {
  type Data,
  fieldIndex,
  NULL_DATA,
  Struct,
  type StructSchema,
  typeNameOf,
} from '../../../data/data.ts';
import { ConnectConfigError, DataError } from '../../../data/errors.ts';
import type { Transform, TransformPlugin } from '../../../data/plugin.ts';
import { cachedBySchema, primitiveSchema } from '../../../data/schemas.ts';
import { checkRegex } from '../../../data/transforms/define-transform.ts';
import { wholeMatchReplacer } from '../../../data/transforms/routers.ts';
import { adjustName } from '../common/table-mapping.ts';
import { DEBEZIUM_VERSION } from '../version.ts';
import { envelopeOf } from './envelope.ts';

const definition = defineConfig(
  {
    'topic.regex': setting.string({
      check: checkRegex,
      doc: 'A pattern that must match the whole topic.',
    }),
    'topic.replacement': setting.string({ doc: 'The new topic. $1 inserts the first group.' }),
    'key.enforce.uniqueness': setting.boolean({
      default: true,
      doc: "Whether the key gets a field that names the event's table.",
    }),
    'key.field.name': setting.string({
      default: '__dbz__physicalTableIdentifier',
      doc: 'The name of that field.',
    }),
    'key.field.regex': setting.string({
      default: '',
      check: checkRegex,
      doc: 'A pattern that turns the original topic into the value of that field.',
    }),
    'key.field.replacement': setting.string({
      default: '',
      doc: 'The replacement for key.field.regex.',
    }),
    'schema.name.adjustment.mode': setting.choice(['none', 'avro', 'avro_unicode'], {
      default: 'none',
      ignoreCase: true,
      doc: 'How the names of the new schemas are made valid for Avro.',
    }),
  },
  {
    tuning: {
      'logical.table.cache.size': 'The transform keeps a schema for as long as the source uses it.',
    },
  },
);
type Config = ConfigOf<typeof definition>;

/** Returns a cache of derived schemas. One source schema can occur in several topics. */
function cachedByTopic(
  derive: (schema: StructSchema, topic: string) => StructSchema,
): (schema: StructSchema, topic: string) => StructSchema {
  const lastOf = cachedBySchema((): { topic?: string; derived?: StructSchema } => ({}));
  return (schema, topic) => {
    const last = lastOf(schema);
    if (last.topic !== topic) Object.assign(last, { topic, derived: derive(schema, topic) });
    return last.derived!;
  };
}

function schemaName(config: Config, topic: string, suffix: string): string {
  const mode = config['schema.name.adjustment.mode'];
  return [...topic.split('.'), suffix].map((part) => adjustName(part, mode)).join('.');
}

function keyRewriter(config: Config): (key: Data, oldTopic: string, topic: string) => Data {
  const { 'key.field.regex': regex, 'key.field.replacement': replacement } = config;
  if (regex !== '' && replacement === '') {
    throw new ConnectConfigError('key.field.replacement must be set if key.field.regex is');
  }
  const tableOf = regex === '' ? () => null : wholeMatchReplacer(regex, replacement);
  const isUnique = config['key.enforce.uniqueness'];
  const added = isUnique
    ? [{ name: config['key.field.name'], schema: primitiveSchema('string') }]
    : [];
  const schemaOf = cachedByTopic((schema, topic) => {
    if (isUnique && fieldIndex(schema, config['key.field.name']) >= 0) {
      throw new DataError(
        `The key already has the field ${config['key.field.name']}: change key.field.name`,
      );
    }
    return {
      ...schema,
      name: schemaName(config, topic, 'Key'),
      fields: [...schema.fields, ...added],
    };
  });
  return ({ value }, oldTopic, topic) => {
    if (value === null) return NULL_DATA;
    if (!(value instanceof Struct))
      throw new DataError(`The key must be a struct, but is ${typeNameOf(value)}`);
    const schema = schemaOf(value.schema, topic);
    const values = isUnique ? [...value.values, tableOf(oldTopic) ?? oldTopic] : value.values;
    return { schema, value: new Struct(schema, values) };
  };
}

function envelopeRewriter(config: Config): (envelope: Struct, topic: string) => Data {
  const isRow = (name: string): boolean => name === 'before' || name === 'after';
  const schemaOf = cachedByTopic((schema, topic) => {
    const row = {
      ...schema.fields[fieldIndex(schema, 'before')]!.schema,
      name: schemaName(config, topic, 'Value'),
    };
    const fields = schema.fields.map((field) =>
      isRow(field.name) ? { ...field, schema: row } : field,
    );
    return { ...schema, name: schemaName(config, topic, 'Envelope'), fields };
  });
  return (envelope, topic) => {
    const schema = schemaOf(envelope.schema, topic);
    const values = envelope.values.map((value, index) => {
      const field = schema.fields[index]!;
      return isRow(field.name) && value instanceof Struct
        ? new Struct(field.schema as StructSchema, value.values)
        : value;
    });
    return { schema, value: new Struct(schema, values) };
  };
}

function create(config: Config): Transform {
  const route = wholeMatchReplacer(config['topic.regex'], config['topic.replacement']);
  const [rewriteKey, rewriteEnvelope] = [keyRewriter(config), envelopeRewriter(config)];
  return (record) => {
    const topic = route(record.topic);
    if (topic === null || topic === '') return record;
    const envelope = envelopeOf(record);
    const value = envelope === null ? record.value : rewriteEnvelope(envelope, topic);
    return { ...record, topic, key: rewriteKey(record.key, record.topic, topic), value };
  };
}

const plugin: TransformPlugin<Config> = {
  kind: 'transformation',
  className: 'io.debezium.transforms.ByLogicalTableRouter',
  version: DEBEZIUM_VERSION,
  config: definition,
  create,
};

export const logicalTableRouter: TransformPlugin = plugin;
