import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { confluentJdbcSink } from '../../../src/connect/connectors/jdbc/sink/confluent-sink.ts';
import { jdbcSource } from '../../../src/connect/connectors/jdbc/source/source-plugin.ts';
import { RetriableError } from '../../../src/connect/data/errors.ts';
import { describeJdbc, idOf, item, type TestDatabase } from '../connectors/databases/jdbc-cases.ts';
import { jsonText, startSink, startSource } from '../connectors/databases/tasks.ts';
import type { DatabaseServer } from './servers/database-server.ts';
import { startMysql } from './servers/mysql.ts';
import { startPostgres } from './servers/postgres.ts';

const OWN_TYPES = {
  postgres: {
    sql: `create type mood as enum ('ok'); create table t (a numeric(4), b numeric(6,2), c uuid, d jsonb, e mood, f timestamptz, g int[]);
      insert into t values (12, 1.5, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"a":1}', 'ok', '1970-01-01 02:00:01+02', '{1}')`,
    types: ['int16', 'double', 'string', 'string', 'string', 'int64'],
    payload: {
      a: 12,
      b: 1.5,
      c: 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11',
      d: '{"a": 1}',
      e: 'ok',
      f: 1000,
    },
  },
  mysql: {
    sql: `create table t (a int unsigned, b decimal(6,2), c bit(1), d json, e enum('ok'), f year, g tinyint unsigned);
      insert into t values (4294967295, 1.5, 1, '{"a":1}', 'ok', 1971, 255)`,
    types: ['int64', 'bytes', 'int8', 'string', 'string', 'int32', 'int16'],
    payload: { a: 4_294_967_295, b: 'AJY=', c: 1, d: '{"a": 1}', e: 'ok', f: 365, g: 255 },
  },
};

describe.each([
  ['PostgreSQL', 'postgres', startPostgres],
  ['MySQL', 'mysql', startMysql],
] as const)('%s', (name, kind, start) => {
  let server: DatabaseServer;
  let count = 0;
  beforeAll(async () => {
    server = await start();
  });
  afterAll(() => server?.close());
  const database: TestDatabase = {
    kind,
    async create() {
      await server.sql(`create database db${++count}`);
      const login = { 'connection.user': server.user, 'connection.password': server.password };
      return { 'connection.url': server.jdbcUrl(`db${count}`), ...login };
    },
    sql: (text) => server.sql(text, `db${count}`),
  };

  describeJdbc(name, database);

  it('maps the types that only this database has', async () => {
    const config = { ...(await database.create()), mode: 'bulk', 'numeric.mapping': 'best_fit' };
    await database.sql(OWN_TYPES[kind].sql);
    const [record] = await (await startSource(jdbcSource, config)).take(1);
    const { schema, payload } = JSON.parse(jsonText(record!.value)!);
    expect(schema.fields.map((it: { type: string }) => it.type)).toEqual(OWN_TYPES[kind].types);
    expect(payload).toEqual(OWN_TYPES[kind].payload);
  });

  it('fails a task at once if the password is wrong', async () => {
    const config = { ...(await database.create()), 'connection.password': 'wrong' };
    await expect(startSink(confluentJdbcSink, config)).rejects.toThrow(
      /authentication failed|Access denied/,
    );
  });

  it('loses nothing when the server dies during a query and between puts', async () => {
    const connection = await database.create();
    const config = {
      ...connection,
      'insert.mode': 'upsert',
      'pk.mode': 'record_key',
      'pk.fields': 'id',
      'auto.create': 'true',
    };
    const writer = await startSink(confluentJdbcSink, config);
    // The rows are larger than the socket buffers, so the query is still running when the server dies.
    const total = 20_000;
    await writer.put(...Array.from({ length: total }, (_, id) => item(id, 'x'.repeat(1000))));
    const reader = await startSource(jdbcSource, {
      ...connection,
      mode: 'incrementing',
      'incrementing.column.name': 'id',
    });
    const before = await reader.take(100);

    await server.stop();
    await expect(writer.put(item(total, 'last'))).rejects.toThrow(RetriableError);
    const lateWriter = await startSink(confluentJdbcSink, config);
    await expect(lateWriter.put(item(total, 'last'))).rejects.toThrow(RetriableError);
    await server.start();
    await writer.put(item(total, 'last'));

    const ids = [...before, ...(await reader.take(total - 99))].map(idOf);
    expect(ids).toEqual(Array.from({ length: total + 1 }, (_, id) => id));
    expect(reader.warnings).not.toEqual([]);
  });
});
