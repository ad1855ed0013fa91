import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
let kafka: TestBroker;

async function odradek(...words: string[]) {
  const { stdout, stderr } = await runCommand([...words, '-b', kafka.bootstrapServers]);
  return { out: stdout.toString(), notes: stderr };
}

const sql = async (...words: string[]) => (await odradek('sql', ...words)).out;

beforeAll(async () => {
  kafka = await startTestBroker({ schemaRegistry: true, config: POSTPONED_RETENTION });
  const orders = [
    '{"id":9007199254740993,"city":"Oslo","total":10,"items":[{"sku":"a","n":2}],"by":{"name":"Ann"}}',
    '{"id":2,"city":"Oslo","total":2.5,"items":[]}',
    '{"id":3,"city":"=Rome","total":1e1,"by":null}',
  ];
  await odradek('produce', 'orders', ...orders, '-k', 'k', '-H', 'trace=t1', '-t', '1767225600123');
  await odradek('topics', 'create', 'twin', 'TWIN');
  await odradek('produce', 'eu.Cities', '{"city":"Oslo","land":"NO"}');
});

afterAll(() => kafka.stop());

it('prints a table, JSON and CSV', async () => {
  const query = 'select city, sum(total) from orders group by 1 order by 2';
  expect(await sql(query)).toBe('city   sum(total)\n=Rome        10.0\nOslo         12.5\n');
  expect(await sql(query, '--json')).toBe(
    '{"city":"=Rome","sum(total)":10.0}\n{"city":"Oslo","sum(total)":12.5}\n',
  );
  expect(await sql(query, '--csv')).toBe('"city","sum(total)"\n"\'=Rome",10.0\n"Oslo",12.5\n');
  expect(await sql('select city from orders where false')).toBe('city\n');
  expect((await sql('from range(5000)', '--csv')).split('\n')).toHaveLength(5002);
});

it('lists the topics for "show tables"', async () => {
  expect(await sql('SHOW TABLES;')).toMatch(/^name\n.*^eu\.Cities\n.*^orders\n/ms);
});

it('exposes record metadata and nested fields as columns, without losing numeric precision', async () => {
  const query = `select id, items, "by".name, key, headers, partition, "offset", timestamp, 1.50 as d, 1.1::float as f from orders limit 1`;
  expect(await sql(query, '--json')).toBe(
    '{"id":9007199254740993,"items":[{"sku":"a","n":2}],"name":"Ann","key":"k","headers":{"trace":"t1"},' +
      '"partition":0,"offset":0,"timestamp":"2026-01-01 00:00:00.123","d":1.50,"f":1.1}\n',
  );
});

it('finds the topics of joins, pivots and several statements, and joins local files', async () => {
  const file = join(directory, 'rates.csv');
  writeFileSync(file, 'land,rate\nNO,25\n');
  const joined = `select count(*) as n, max(rate) as r from orders join "eu.cities" using (city) natural join '${file}'`;
  expect(await sql(`create table t as select 1; ${joined};`, '--json')).toBe('{"n":2,"r":25}\n');
  expect(
    await sql('pivot (select city, total from orders) on city using sum(total)', '--json'),
  ).toBe('{"=Rome":10.0,"Oslo":12.5}\n');
});

it('gives every field a type that all its values fit, whatever its name', async () => {
  const values = [
    '{"mixed":1,"shape":{"a":1},"big":18446744073709551616,"timestamp":5,"a/b\\"\'~":"x","twins":{"x":1,"X":2},"Big":true}',
    '{"mixed":"one","shape":[1],"big":-1}',
    'not JSON',
    '{"lone":"\\ud800"}',
  ];
  await odradek('produce', 'odd', ...values);
  const { out, notes } = await odradek(
    'sql',
    'select * exclude (key, value, headers, partition, "offset", _timestamp) from odd limit 2',
    '--json',
  );
  expect(out.split('\n')).toEqual([
    '{"mixed":"1","shape":{"a":1},"big":18446744073709551616,"timestamp":5,"a/b\\"\'~":"x","twins":{"x":1,"X":2},"_Big":true}',
    '{"mixed":"one","shape":[1],"big":-1,"timestamp":null,"a/b\\"\'~":null,"twins":null,"_Big":null}',
    '',
  ]);
  expect(notes).toContain('odd: 2 of the values are not JSON objects');
  expect(notes).toContain('the other column of that name is _timestamp');
  expect(await sql('select count(mixed) as n from odd', '--json')).toBe('{"n":2}\n');
});

it('decodes Avro with its nullable fields, and reports a missing --schema', async () => {
  const schema = join(directory, 'bill.avsc');
  writeFileSync(
    schema,
    '{"type":"record","name":"Bill","fields":[{"name":"sum","type":["null","long"]}]}',
  );
  const registry = ['--registry', kafka.schemaRegistryUrl!];
  await runCommand(['schemas', 'register', 'bills-value', schema, ...registry]);
  await odradek(
    'produce',
    'bills',
    '{"sum":{"long":3}}',
    '{"sum":null}',
    '{"sum":{"long":4}}',
    '--schema',
    ...registry,
  );
  expect(await sql('select sum(sum) as s from bills', '--json', '--schema', ...registry)).toBe(
    '{"s":7}\n',
  );
  expect((await odradek('sql', 'select count(*) from bills')).notes).toContain(
    '--schema decodes them',
  );
});

it('names the cause if --schema cannot decode a value, and does not advise --schema', async () => {
  const schema = join(directory, 'shelf.proto');
  writeFileSync(schema, 'syntax = "proto3"; message Shelf { string room = 1; }');
  const registry = ['--registry', kafka.schemaRegistryUrl!];
  const registered = ['schemas', 'register', 'shelves-value', schema, '--json', ...registry];
  const { id } = JSON.parse((await runCommand(registered)).stdout.toString());
  const value = `${id.toString(16).padStart(10, '0')}0a0465617374ff`;
  await odradek('produce', 'shelves', '--encoding', 'hex', value);
  const { notes } = await odradek('sql', '--schema', 'select * from shelves', ...registry);
  process.exitCode = undefined;
  expect(notes).toContain('the Protobuf message indexes are missing or invalid');
  expect(notes).not.toMatch(/--schema|--encoding/);
});

it('fails if the registry refuses a schema, instead of leaving its records out of a sum', async () => {
  const server = createServer((_, response) => response.writeHead(500).end('{"message":"down"}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const registry = ['--registry', `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  await odradek('produce', 'refused', '--encoding', 'hex', '000000000102');
  await expect(sql('select count(*) from refused', '--schema', ...registry)).rejects.toThrow(
    'down',
  );
});

it('reads every record once if a poll is decoded in several slices', async () => {
  for (const first of [0, 1100, 2200]) {
    const length = first === 2200 ? 300 : 1100;
    await odradek('produce', 'many', ...Array.from({ length }, (_, n) => `{"n":${first + n}}`));
  }
  const query = 'select count(*) as rows, count(distinct n) as numbers from many';
  expect(await sql(query, '--json')).toBe('{"rows":2500,"numbers":2500}\n');
});

it('says that an open transaction hides the end of a partition from consume --exit --read-committed', async () => {
  const client = new Client(kafka);
  onTestFinished(() => client.close());
  await odradek('produce', 'open', 'before');
  const consume = () => odradek('consume', 'open', '--exit', '--read-committed');
  expect((await consume()).notes).toBe('');
  const producer = new Producer(client, { transactionalId: 'open' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send('open', {
    key: null,
    value: null,
    headers: [],
    timestampMs: 1,
    partition: 0,
  });
  await odradek('produce', 'open', 'behind');
  const note = 'open-0 is read only up to offset 1 of 3, where an open transaction begins';
  expect(await consume()).toEqual({ out: 'before\n', notes: expect.stringContaining(note) });
});

it('omits aborted transactions and records before --since', async () => {
  const client = new Client(kafka);
  const producer = new Producer(client, { transactionalId: 'sql', allowAutoTopicCreation: true });
  await producer.initTransactions();
  for (const end of ['abortTransaction', 'commitTransaction'] as const) {
    producer.beginTransaction();
    await producer.send('paid', {
      key: null,
      value: Buffer.from(end),
      headers: [],
      timestampMs: 1,
      partition: null,
    });
    await producer[end]();
  }
  await client.close();
  await vi.waitFor(
    async () => expect(await sql('select value from paid')).toBe('value\ncommitTransaction\n'),
    30_000,
  );
  expect(await sql('select count(*) as n from paid', '--json', '--read-uncommitted')).toBe(
    '{"n":2}\n',
  );
  expect(
    await sql('select count(*) as n from orders', '--json', '--since', '2026-01-02T00:00:00Z'),
  ).toBe('{"n":0}\n');
});

it.each([
  ['', 'the query is empty'],
  ['from order_s', 'topic order_s does not exist: did you mean "orders"?'],
  ['from eu.Cities', 'needs double quotes: "eu.Cities"'],
  ['select offset from orders', 'need double quotes'],
  ['select nothing_like_it from orders', 'Binder Error'],
  ['from twin union all from TWIN', 'topics twin and TWIN cannot be in one query'],
  ['install httpfs', 'does not install or load extensions'],
  ['set autoinstall_known_extensions = true', 'locked'],
])('rejects %j and leaves no file behind', async (query, message) => {
  const temporary = temporaryDirectory('tmp');
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, temporary);
  const error = await sql(query).catch((it: Error) => it);
  vi.unstubAllEnvs();
  expect(error).toMatchObject({ name: 'UserError', message: expect.stringContaining(message) });
  expect(readdirSync(temporary)).toEqual([]);
});

it.each([
  [['0.1', '0.25', '3'], 'DECIMAL(38,2)', '3.00'],
  [['12345678901234567.89'], 'DECIMAL(38,2)', '12345678901234567.89'],
  [['9223372036854775807', '1'], 'BIGINT', '9223372036854775807'],
  [['9223372036854775808'], 'HUGEINT', '9223372036854775808'],
  [['0.30000000000000004', '1'], 'DOUBLE', '1.0'],
  [['1e300'], 'DOUBLE', '1e+300'],
  [['"2026-01-31"'], 'DATE', '2026-01-31'],
  [['"2026-01-31"', '"2026-02-31"'], 'VARCHAR', '2026-02-31'],
  [['"2026-01-31"', '"2026-01-31 13:05"'], 'TIMESTAMP', '2026-01-31 13:05:00'],
  [['"2026-01-31T13:05:00.5+02:00"'], 'TIMESTAMP', '2026-01-31 11:05:00.5'],
  [['"2026-01-31T13:05+02:00"'], 'VARCHAR', '2026-01-31T13:05+02:00'],
  [['"2026-01-31T13:05:00.000000001Z"'], 'TIMESTAMP_NS', '2026-01-31 13:05:00.000000001'],
  [['"2026-01-31T13:05:00Z"', '"2026-01-31T13:05:00"'], 'VARCHAR', '2026-01-31T13:05:00Z'],
])('gives the JSON values %j the type %s, also in a list', async (values, type, largest) => {
  const topic = `typed${Buffer.from(values.join()).toString('hex')}`;
  await odradek('produce', topic, ...values.map((value) => `{"a":${value},"b":[${value}]}`));
  const query = `select min(typeof(a)) as type, max(a)::varchar as a, bool_and(a = b[1]) as same from ${topic}`;
  expect(JSON.parse(await sql(query, '--json'))).toEqual({ type, a: largest, same: true });
});

it('runs a query that uses dates as text, with the text as it was written', async () => {
  const days = [
    '{"day":"2026-01-31","by":{"at":"2026-01-31T10:00:00+02:00"}}',
    '{"day":"2025-12-01","by":{"at":"2025-12-01T00:00:00Z"}}',
  ];
  await odradek('produce', 'days', ...days);
  const found = '{"day":"2026-01-31"}\n';
  for (const condition of [
    "day like '2026%'",
    "substr(day, 1, 4) = '2026'",
    "day >= '2026-01'",
    `"by".at like '%T10:00:00+02:00'`,
    "day like '2026%' and exists (from orders)",
  ]) {
    const { out, notes } = await odradek(
      'sql',
      `select day from days where ${condition}`,
      '--json',
    );
    expect([condition, out]).toEqual([condition, found]);
    expect(notes).toContain('read as VARCHAR');
  }
  const asDate = await odradek('sql', 'select day from days where year(day) = 2026', '--json');
  expect(asDate).toEqual({ out: found, notes: '' });
  await expect(sql('select sum(day) from days')).rejects.toThrow('sum(DATE)');
  const misspelt = sql("select dya from days where day like '2026%'");
  await expect(misspelt).rejects.toThrow('"dya" not found');
  const mistyped = sql("select sum('x' || day) from days where day like '2026%'");
  await expect(mistyped).rejects.toThrow(/~~\(DATE.*fails too: .*sum\(VARCHAR\)/s);
  const both = "select year(day) as y from days where day::varchar like '2026%'";
  expect(await sql(both, '--json')).toBe('{"y":2026}\n');
});

describe('times with a UTC offset', () => {
  const [ELEVEN, NOON] = ['2026-12-31T11:00:00+01:00', '2026-12-31T12:00:00+01:00'];
  beforeAll(async () => {
    const records = [NOON, ELEVEN].map((ts, at) => ({
      value: { id: 12 - at, ts, ns: `2026-12-31T${11 - at}:00:00.123456789Z` },
      key: ts,
      timestamp: Date.parse(ts.replace('2026', '2025')),
    }));
    await kafka.produce('zoned', records);
  });

  it.each([
    `ts = '${ELEVEN}'`,
    `ts = '2026/12/31  11:00:00+01:00' and key not like '2026-12-31 11:00:00 ERROR%'`,
    `ns = '2026-12-31 11:00:00.123456789 Europe/Berlin'`,
    `ts = '${ELEVEN}' and exists (select 1 as timestamp from zoned) /* ::timestamp */`,
    `ts in ('2026-12-31 04:30:00-0530', '2027-01-01 00:00:00+01')`,
    `ts = '2026-12-31 9:00:00-01:00' and ts = $$${ELEVEN}$$`,
    `ts = '2026-12-31 11:00:00 Europe/Berlin' and ts = timestamp with time zone '${ELEVEN}'`,
    `ts = timestamptz '${ELEVEN}' and ts = '${ELEVEN}'::timestamptz`,
    `ns = '2026-12-31T11:00:00.123456789+01:00'`,
    `timestamp between '2025-12-31T10:30:00+01:00' and '2025-12-31T11:30:00+01:00'`,
    `key = '${ELEVEN}' /* it's text */ and ts = '${ELEVEN}' and key <> 'a ''${NOON}'''`,
  ])('compares them as instants, and text as text: %s', async (condition) => {
    const query = `create table t as from zoned where ${condition}; select id from t`;
    expect(await odradek('sql', query, '--json')).toEqual({ out: '{"id":11}\n', notes: '' });
  });

  it.each([
    `select date_diff('hour', ts, '${NOON}') from zoned`,
    `create view v as from zoned where ts = '${NOON}'; from v`,
    `from zoned where ts = timestamp '${NOON}'`,
    `from zoned where ts = timestamp without time zone '${NOON}'`,
    `select id from zoned where key::timestamp = '${NOON}'`,
    `select id from zoned where try_cast(value->>'ts' as timestamp) = '${NOON}'`,
  ])('fails if their offset may be ignored: %s', async (query) => {
    await expect(sql(query)).rejects.toThrow(`write TIMESTAMPTZ '${NOON}'`);
  });

  it.each([
    `ts = timestamptz '${ELEVEN}'`,
    `key::timestamptz = '${ELEVEN}'::timestamptz`,
    `ts = cast('${ELEVEN}' as timestamptz) and ts = '${ELEVEN}'::timestamp with time zone`,
    `key = varchar '${ELEVEN}'`,
  ])('accepts a literal with a type where it cannot be inferred: %s', async (condition) => {
    const query = `create view v as from zoned where ${condition}; select id from v`;
    expect(await odradek('sql', query)).toEqual({ out: 'id\n11\n', notes: '' });
  });

  it('converts them for a column of milliseconds', async () => {
    const table = `create table t(a timestamp_ms); insert into t values ('2026-12-31 10:00:00')`;
    expect(await sql(`${table}; select count(*) n from t where a = '${ELEVEN}'`)).toBe('n\n1\n');
  });

  it('says that a field with nanoseconds and an offset is text', async () => {
    await odradek('produce', 'nanos', '{"by": [{"at": "2026-12-31T11:00:00.123456789+01:00"}]}');
    expect((await odradek('sql', 'from nanos')).notes).toContain('cast them to TIMESTAMPTZ');
  });

  it('--since omits an older record that follows a newer one', async () => {
    const since = ['--since', '2025-12-31T11:30:00+01:00'];
    expect(await sql('select id from zoned', '--json', ...since)).toBe('{"id":12}\n');
  });
});
