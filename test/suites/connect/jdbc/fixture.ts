/** A new database for each test, with the records and the connectors that the JDBC tests share. */
import { beforeEach } from 'vitest';
import { confluentJdbcSink } from '../../../../src/connect/connectors/jdbc/sink/confluent-sink.ts';
import { debeziumJdbcSink } from '../../../../src/connect/connectors/jdbc/sink/debezium-sink.ts';
import { jdbcSource } from '../../../../src/connect/connectors/jdbc/source/source-plugin.ts';
import { type Data, type Schema, Struct, type Value } from '../../../../src/connect/data/data.ts';
import type { Flat, SourceRecord } from '../../../../src/connect/data/record.ts';
import { primitiveSchema, structSchema } from '../../../../src/connect/data/schemas.ts';
import {
  type RunningSink,
  type RunningSource,
  startSink,
  startSource,
} from '../../../connect/connectors/databases/tasks.ts';

export type TestDatabase = {
  readonly kind: 'postgres' | 'mysql' | 'sqlite';
  /** The connection settings of a new, empty database. */
  create(): Promise<Record<string, string>>;
  /** Runs statements in that database, and returns the last one's rows as text. */
  sql(text: string): Promise<Record<string, string | null>[]>;
};

export const INT: Schema = primitiveSchema('int32');
export const TEXT: Schema = primitiveSchema('string', { optional: true });
const ITEM = structSchema([
  ['id', INT],
  ['name', TEXT],
]);

export function struct(fields: Record<string, readonly [Schema, Value]>, name?: string): Data {
  const schema = structSchema(
    Object.entries(fields).map(([field, [it]]) => [field, it]),
    { name },
  );
  return {
    schema,
    value: new Struct(
      schema,
      Object.values(fields).map(([, value]) => value),
    ),
  };
}

export function item(id: number, name?: string | null): { key: Data; value: Data } {
  const value = name === undefined ? null : new Struct(ITEM, [id, name]);
  return { key: { schema: INT, value: id }, value: { schema: value && ITEM, value } };
}

export const idOf = (record: SourceRecord): number =>
  Number((record.value.value as Struct).get('id'));

export const valuesOf = (record: SourceRecord): readonly Value[] =>
  (record.value.value as Struct).values;

/** The database of the running test. `name` is the last part of its URL. */
export let current: TestDatabase & {
  readonly name: string;
  readonly connection: Record<string, string>;
};

/** Gives each test of the enclosing `describe` a new database. */
export function useDatabase(target: TestDatabase): void {
  beforeEach(async () => {
    const connection = await target.create();
    current = { ...target, connection, name: connection['connection.url']!.split('/').at(-1)! };
  });
}

const NO_RETRIES = { 'max.retries': '0' };

export const sql: TestDatabase['sql'] = (text) => current.sql(text);
export const items = async (): Promise<string[]> =>
  (await sql('select id, name from items order by id')).map((it) => `${it['id']} ${it['name']}`);
export const sink = (
  config: object,
  tolerates: boolean | 'with a queue' = false,
): Promise<RunningSink> =>
  startSink(confluentJdbcSink, { ...current.connection, ...NO_RETRIES, ...config }, tolerates);
export const debeziumSink = (config: object): Promise<RunningSink> =>
  startSink(debeziumJdbcSink, {
    ...current.connection,
    'connection.username': current.connection['connection.user'] ?? '',
    ...{ 'insert.mode': 'upsert', 'primary.key.mode': 'record_key', 'schema.evolution': 'basic' },
    ...config,
  });
export const source = (
  config: object,
  offset?: (partition: Flat) => Flat | null,
): Promise<RunningSource> =>
  startSource(
    jdbcSource,
    { ...current.connection, 'poll.interval.ms': '10', 'topic.prefix': 'db.', ...config },
    offset,
  );
export const timestampType = (): string => (current.kind === 'mysql' ? 'datetime(6)' : 'timestamp');
export const BY_KEY = {
  'insert.mode': 'upsert',
  'pk.mode': 'record_key',
  'pk.fields': 'id',
  'auto.create': 'true',
};
export const BY_ID = { mode: 'incrementing', 'incrementing.column.name': 'id' };
