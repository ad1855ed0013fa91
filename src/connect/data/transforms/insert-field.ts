/** `InsertField`: adds the record's topic, partition, offset or timestamp, or a constant, as a field. */
import { type ConfigOf, defineConfig, type Setting, setting } from '../config.ts';
import type { Schema, StructSchema, Value } from '../data.ts';
import { ConnectConfigError, DataError } from '../errors.ts';
import { withoutSchema } from '../numbers.ts';
import type { TransformPlugin } from '../plugin.ts';
import type { ConnectRecord, SinkRecord } from '../record.ts';
import { cachedBySchema, fromPhysical, structSchema, timestampSchema } from '../schemas.ts';
import { dataTransforms, REPLACE_NULL_WITH_DEFAULT } from './define-transform.ts';
import {
  fieldPairsOf,
  inheritedSchemaOptions,
  requireMap,
  requireStruct,
  structData,
  valuesOf,
} from './structs.ts';

/** A field to add. `read` returns its physical value, or null if the record has none. */
type Insertion = {
  readonly name: string;
  readonly schema: Schema;
  read(record: ConnectRecord): Value;
};

const PURPOSE = 'field insertion';

function fieldSetting(content: string): Setting<string | null> {
  const doc = `The field for ${content}. The suffix ! makes it required, and ? (the default) optional.`;
  return setting.string({ default: null, doc });
}

const config = defineConfig({
  'topic.field': fieldSetting('the topic'),
  'partition.field': fieldSetting('the partition'),
  'offset.field': fieldSetting('the offset, in a sink connector'),
  'timestamp.field': fieldSetting('the timestamp'),
  'static.field': fieldSetting('static.value'),
  'static.value': setting.string({ default: null, doc: 'The value of static.field.' }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

function offsetOf(record: ConnectRecord & Partial<SinkRecord>): bigint {
  if (record.origin === undefined)
    throw new DataError('offset.field is supported only in sink connectors');
  return BigInt(record.origin.offset);
}

function insertionsOf(settings: ConfigOf<typeof config>): Insertion[] {
  const all: readonly (readonly [string | null, Schema, Insertion['read']])[] = [
    [settings['topic.field'], { type: 'string' }, (record) => record.topic],
    [settings['partition.field'], { type: 'int32' }, (record) => record.partition],
    [settings['offset.field'], { type: 'int64' }, offsetOf],
    [
      settings['timestamp.field'],
      timestampSchema(),
      ({ timestamp }) => (timestamp === null ? null : BigInt(timestamp)),
    ],
    [settings['static.field'], { type: 'string' }, () => settings['static.value']],
  ];
  const insertions = all.flatMap(([spec, schema, read]) => {
    if (spec === null) return [];
    return {
      name: spec.replace(/[?!]$/, ''),
      schema: { ...schema, optional: !spec.endsWith('!') },
      read,
    };
  });
  if (insertions.length === 0) throw new ConnectConfigError('No field insertion configured');
  if (settings['static.field'] !== null && settings['static.value'] === null) {
    throw new ConnectConfigError(
      `No value specified for static field: ${settings['static.field']}`,
      'static.value',
    );
  }
  return insertions;
}

export const INSERT_FIELD: readonly TransformPlugin[] = dataTransforms(
  'InsertField',
  config,
  (settings) => {
    const insertions = insertionsOf(settings);
    const extendedSchemaOf = cachedBySchema((schema: StructSchema) => {
      const added = insertions.map((insertion) => [insertion.name, insertion.schema] as const);
      return structSchema([...fieldPairsOf(schema), ...added], inheritedSchemaOptions(schema));
    });
    return (data, record) => {
      if (data.value === null) return data;
      if (data.schema !== null) {
        const struct = requireStruct(data.value, PURPOSE);
        const added = insertions.map(
          ({ schema, read }) => fromPhysical(schema, read(record)) ?? undefined,
        );
        const kept = valuesOf(struct, settings['replace.null.with.default']);
        return structData(extendedSchemaOf(struct.schema), [...kept, ...added]);
      }
      const map = new Map(requireMap(data.value, PURPOSE));
      for (const { name, schema, read } of insertions) {
        const value = read(record);
        if (value !== null) map.set(name, withoutSchema(schema.type, value));
      }
      return { schema: null, value: map };
    };
  },
);
