/** Debezium's `ExtractNewRecordState`: replaces a change event with its row. Its first name was `UnwrapFromEnvelope`. */
import { type ConfigOf, defineConfig, setting, unsupported } from '../../../data/config.ts';
import {
  type Data,
  fieldIndex,
  NULL_DATA,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../../../data/data.ts';
import { DataError } from '../../../data/errors.ts';
import type { Transform, TransformPlugin } from '../../../data/plugin.ts';
import type { ConnectRecord, Header } from '../../../data/record.ts';
import { cachedBySchema, primitiveSchema, structSchema } from '../../../data/schemas.ts';
import type { OtherSettings } from '../../../data/setting-support.ts';
import { DEBEZIUM_VERSION } from '../version.ts';
import { envelopeOf } from './envelope.ts';

const CLASS_NAME = 'io.debezium.transforms.ExtractNewRecordState';
const MODE = 'delete.tombstone.handling.mode';

function checkReferences(list: readonly string[]): string | undefined {
  const isValid = list.every((it) => /^[^.:]+(\.[^.:]+)?(:[^:]+)?$/.test(it));
  return isValid ? undefined : 'Expected field or struct.field, optionally followed by :name';
}

const SETTINGS = {
  [MODE]: setting.choice(
    ['drop', 'tombstone', 'rewrite', 'rewrite-with-tombstone', 'delete-to-tombstone'],
    {
      default: 'tombstone',
      ignoreCase: true,
      doc: 'What becomes of delete events and their tombstones.',
    },
  ),
  'route.by.field': setting.string({
    default: '',
    doc: 'A string column whose value becomes the topic.',
  }),
  'add.fields.prefix': setting.string({ default: '__', doc: 'The prefix of the added fields.' }),
  'add.fields': setting.list({
    default: [],
    check: checkReferences,
    doc: 'Metadata to add as fields, such as op or source.lsn.',
  }),
  'add.headers.prefix': setting.string({ default: '__', doc: 'The prefix of the added headers.' }),
  'add.headers': setting.list({
    default: [],
    check: checkReferences,
    doc: 'Metadata to add as headers.',
  }),
  'replace.null.with.default': setting.boolean({
    default: true,
    doc: "Whether null becomes the field's default.",
  }),
  'drop.fields.header.name': unsupported(setting.string({ default: null })),
  'drop.tombstones': setting.boolean({ default: true, doc: `Deprecated: use ${MODE}.` }),
  'delete.handling.mode': setting.choice(['drop', 'rewrite', 'none'], {
    default: 'drop',
    ignoreCase: true,
    doc: `Deprecated: use ${MODE}.`,
  }),
};
const OTHERS: OtherSettings = {
  replaced: { 'drop.tombstones': MODE, 'delete.handling.mode': MODE },
  unsupported: {
    'drop.deletes': `Use ${MODE}.`,
    'operation.header': 'Use add.headers=op, whose header is __op.',
    'add.source.fields': 'Use add.fields, such as add.fields=table,lsn.',
  },
};
const definition = defineConfig(SETTINGS, OTHERS);
type Config = ConfigOf<typeof definition>;

/** What becomes of a delete event and of its tombstone. `null-row` is a null value that keeps the row's schema. */
type DeleteHandling = {
  readonly event: 'drop' | 'null-row' | 'tombstone' | 'rewrite';
  readonly keepsTombstone: boolean;
};

const HANDLING_BY_MODE: Readonly<Record<Config[typeof MODE], DeleteHandling>> = {
  drop: { event: 'drop', keepsTombstone: false },
  tombstone: { event: 'null-row', keepsTombstone: false },
  'delete-to-tombstone': { event: 'tombstone', keepsTombstone: false },
  rewrite: { event: 'rewrite', keepsTombstone: false },
  'rewrite-with-tombstone': { event: 'rewrite', keepsTombstone: true },
};

/** The two settings of Debezium 1 and 2 apply, with their own defaults, to a config that has no current one. */
function deleteHandlingOf(config: Config, isFormerClass: boolean): DeleteHandling {
  const isGiven = (name: string): boolean => name in config.originals;
  const isFormer = isFormerClass || isGiven('drop.tombstones') || isGiven('delete.handling.mode');
  if (isGiven(MODE) || !isFormer) return HANDLING_BY_MODE[config[MODE]];
  const mode = config['delete.handling.mode'];
  return { event: mode === 'none' ? 'null-row' : mode, keepsTombstone: !config['drop.tombstones'] };
}

/** A field of the envelope, or of one of its structs, and the name under which it is added. */
type Reference = { readonly struct: string | null; readonly field: string; readonly name: string };

const STRING = primitiveSchema('string');
const ENVELOPE_FIELDS = ['op', 'ts_ms', 'ts_us', 'ts_ns'];
const TRANSACTION_FIELDS = ['id', 'total_order', 'data_collection_order'];

function parseReference(text: string, prefix: string): Reference {
  const [path, alias] = text.split(':').map((it) => it.trim()) as [string, string?];
  const [field, explicit] = path.split('.').reverse() as [string, string?];
  const implied = ENVELOPE_FIELDS.includes(field)
    ? null
    : TRANSACTION_FIELDS.includes(field)
      ? 'transaction'
      : 'source';
  return { struct: explicit ?? implied, field, name: prefix + (alias ?? path.replace('.', '_')) };
}

function schemaOf(envelope: StructSchema, { struct, field }: Reference): Schema {
  const holder = struct === null ? envelope : envelope.fields[fieldIndex(envelope, struct)]?.schema;
  const schema =
    holder?.type === 'struct' ? holder.fields[fieldIndex(holder, field)]?.schema : undefined;
  if (schema === undefined)
    throw new DataError(`The change event has no field ${struct ?? 'envelope'}.${field}`);
  return { ...schema, optional: true, default: undefined };
}

function create(config: Config, { event, keepsTombstone }: DeleteHandling): Transform {
  const rewrites = event === 'rewrite';
  const fields = config['add.fields'].map((it) => parseReference(it, config['add.fields.prefix']));
  const headers = config['add.headers'].map((it) =>
    parseReference(it, config['add.headers.prefix']),
  );
  const useDefault = config['replace.null.with.default'];
  const route = config['route.by.field'];

  const planOf = cachedBySchema((envelope: StructSchema) => {
    const row = envelope.fields[fieldIndex(envelope, 'after')]!.schema as StructSchema;
    const pairs = row.fields.map(({ name, schema }) => [name, schema] as const);
    if (rewrites) pairs.push(['__deleted', { ...STRING, optional: true }]);
    pairs.push(...fields.map((it) => [it.name, schemaOf(envelope, it)] as const));
    const { name, version, doc, parameters } = row;
    const flat = structSchema(pairs, { name, version, doc, parameters });
    return { row, flat, headerSchemas: headers.map((it) => schemaOf(envelope, it)) };
  });
  const lookUp = (envelope: Struct, { struct, field }: Reference): Value => {
    const holder = struct === null ? envelope : (envelope.get(struct) as Struct | null);
    return holder === null ? null : holder.at(fieldIndex(holder.schema, field), useDefault);
  };
  const flatten = (envelope: Struct, row: Struct, isDelete: boolean): Data => {
    const plan = planOf(envelope.schema);
    if (isDelete && !rewrites)
      return event === 'null-row' ? { schema: plan.row, value: null } : NULL_DATA;
    const values = row.values.map((_, index) => row.at(index, useDefault));
    if (rewrites) values.push(String(isDelete));
    for (const reference of fields) values.push(lookUp(envelope, reference));
    return { schema: plan.flat, value: new Struct(plan.flat, values) };
  };

  return <R extends ConnectRecord>(record: R): R | null => {
    if (record.value.value === null) {
      if (!keepsTombstone) return null;
      const operations = headers.filter(({ field }) => field === 'op');
      return {
        ...record,
        headers: [
          ...record.headers,
          ...operations.map(({ name }): Header => [name, { schema: STRING, value: 'd' }]),
        ],
      };
    }
    const envelope = envelopeOf(record);
    if (envelope === null) return record;
    const after = envelope.get('after') as Struct | null;
    const row = after ?? (envelope.get('before') as Struct | null);
    if (envelope.get('op') === 't' || row === null || (after === null && event === 'drop'))
      return null;
    const { headerSchemas } = planOf(envelope.schema);
    const added = headers.map(
      (it, index): Header => [
        it.name,
        { schema: headerSchemas[index]!, value: lookUp(envelope, it) },
      ],
    );
    const topic = route === '' ? null : row.get(route);
    if (topic !== null && typeof topic !== 'string')
      throw new DataError(`route.by.field: ${route} is not a string`);
    return {
      ...record,
      topic: topic ?? record.topic,
      value: flatten(envelope, row, after === null),
      headers: added.length === 0 ? record.headers : [...record.headers, ...added],
    };
  };
}

const current: TransformPlugin<Config> = {
  kind: 'transformation',
  className: CLASS_NAME,
  version: DEBEZIUM_VERSION,
  config: definition,
  create: (config) => create(config, deleteHandlingOf(config, false)),
};

const former: TransformPlugin<Config> = {
  ...current,
  className: 'io.debezium.transforms.UnwrapFromEnvelope',
  config: defineConfig(SETTINGS, { ...OTHERS, successor: CLASS_NAME }),
  create: (config) => create(config, deleteHandlingOf(config, true)),
};

export const extractNewRecordState: TransformPlugin = current;
export const unwrapFromEnvelope: TransformPlugin = former;
