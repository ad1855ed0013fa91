/** `produce --csv --schema`: the schema decides the type of each column. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { startTestBroker, type TestSchema } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
const kafka = await startTestBroker({ schemaRegistry: true, timeoutMs: 120_000 });
let topicCount = 0;

afterAll(() => kafka.stop());

const PRICE = { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 };
const logical = (type: string, logicalType: string) => ({ type, logicalType });
const avro = (...fields: object[]): TestSchema => ({
  schema: { type: 'record', name: 'R', fields },
});
const withColumn = (type: unknown) => avro({ name: 'n', type: 'int' }, { name: 'a', type });

function runWithSchema(...words: string[]) {
  const addresses = [
    '-b',
    kafka.bootstrapServers,
    '--schema',
    '--registry',
    kafka.schemaRegistryUrl,
  ];
  return runCommand([...words, ...addresses]);
}

async function odradek(...words: string[]): Promise<string> {
  return (await runWithSchema(...words)).stdout.toString().trim();
}

async function register(subject: string, { type: schemaType, schema }: TestSchema): Promise<void> {
  const body = JSON.stringify({
    schemaType,
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
  });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${kafka.schemaRegistryUrl}/subjects/${subject}/versions`, {
    method: 'POST',
    headers,
    body,
  });
  expect(response.status).toBe(200);
}

/** Produces a file to a new topic, and returns the topic's name. */
async function produce(schema: TestSchema, csv: string, ...words: string[]): Promise<string> {
  const topic = `t${++topicCount}`;
  await register(`${topic}-value`, schema);
  writeFileSync(join(directory, 'in.csv'), csv);
  await odradek('produce', topic, '--csv', join(directory, 'in.csv'), ...words);
  return topic;
}

const consume = (topic: string, ...words: string[]) =>
  odradek('consume', topic, '-x', '--view', 'natural', ...words);

it('reads each cell as the type of its Avro field', async () => {
  const columns: [unknown, string, string][] = [
    [PRICE, '1.200,5', '1200.50'],
    [['null', 'string'], 'hot', '"hot"'],
    [['null', 'string'], '', 'null'],
    ['string', '10115', '"10115"'],
    ['string', '31.01.2026', '"31.01.2026"'],
    ['int', '-007', '-7'],
    ['long', '1212092628029698049', '1212092628029698049'],
    ['double', '12E3', '12000.0'],
    ['float', 'NaN', '"NaN"'],
    ['boolean', 'Yes', 'true'],
    [logical('int', 'date'), '31.01.2026', '"2026-01-31"'],
    [logical('int', 'date'), '9999-12-31 00:00:00', '"9999-12-31"'],
    [logical('int', 'time-millis'), '1:05 PM', '"13:05:00.000"'],
    [logical('long', 'timestamp-millis'), '2026-01-31 13:05:00+01', '"2026-01-31T12:05:00.000Z"'],
    [logical('long', 'timestamp-millis'), '1767225600123', '"2026-01-01T00:00:00.123Z"'],
    [logical('long', 'local-timestamp-micros'), '31.01.2026 13:05', '"2026-01-31T13:05:00.000000"'],
    [{ type: 'array', items: 'int' }, '[1, 2]', '[1,2]'],
    [['string', 'long'], '12', '{"long":12}'],
    [['int', 'long'], '4294967296', '{"long":4294967296}'],
    [['long', 'string'], '007', '{"string":"007"}'],
  ];
  const schema = avro(...columns.map(([type], at) => ({ name: `c${at}`, type })));
  const csv = `${columns.map((_, at) => `c${at}`).join(';')}\n${columns.map(([, cell]) => cell).join(';')}\n`;
  expect(await consume(await produce(schema, csv))).toBe(
    `{${columns.map(([, , json], at) => `"c${at}":${json}`)}}`,
  );
});

it.each<[unknown, string, string]>([
  [PRICE, '$3.00', 'line 3: "$3.00" in column a is not a valid decimal'],
  [PRICE, 'n/a', 'line 3: "n/a" in column a is not a valid decimal'],
  [PRICE, '3.0001', 'line 3: the data does not match the schema of t'],
  [PRICE, '', 'line 3: column a is empty, but its type, decimal, is not nullable'],
  ['int', '4294967296', 'a: expected a whole number of 32 bits'],
])('writes no row if a column of %j has the cell "%s"', async (type, cell, message) => {
  await expect(produce(withColumn(type), `n,a\n1,3.00\n2,${cell}\n`)).rejects.toThrow(message);
  await expect(consume(`t${topicCount}`)).rejects.toThrow(/does not exist|UNKNOWN_TOPIC/);
});

it.each<[unknown, string, string]>([
  [PRICE, '1.234', 'is ambiguous'],
  [logical('int', 'date'), '31.02.2026', 'is not a valid date'],
  [logical('int', 'date'), '46053', 'is not a valid date'],
  [logical('int', 'date'), '01/02/2026', 'is ambiguous'],
  [logical('long', 'timestamp-millis'), '1767225600', 'or milliseconds since 1970'],
  [logical('long', 'timestamp-millis'), '2026-01-31 13:05', 'it has no time zone: add --time-zone'],
  [logical('int', 'date'), '1/31/26', 'expected an existing date with a four-digit year'],
  [PRICE, '3 €', 'expected a number without a currency or unit'],
  [logical('string', 'uuid'), 'abc', 'is not a valid UUID'],
])('does not guess what a cell of %j means by %s', async (type, cell, message) => {
  await expect(produce(withColumn(type), `n;a\n1;${cell}\n`)).rejects.toThrow(message);
});

it('refuses a number as an Avro date, because it may be the serial number of a spreadsheet', async () => {
  await expect(produce(withColumn(logical('int', 'date')), 'n,a\n1,20484\n')).rejects.toThrow(
    'line 2: "20484" in column a is not a valid date: expected an existing date',
  );
});

it('matches columns with fields, applies defaults, and encodes the key with its own schema', async () => {
  const schema = avro({ name: 'unit_price', type: PRICE }, { name: 'n', type: 'int', default: 1 });
  await register(`t${topicCount + 1}-key`, { schema: '"string"' });
  const topic = await produce(schema, 'id,Unit Price,n\n42,3,\n', '--key-column', 'id');
  expect(await consume(topic, '-k')).toBe('"42"\t{"unit_price":3.00,"n":1}');
  await expect(produce(schema, 'id,unit_price\n42,3\n')).rejects.toThrow(
    'the schema has no field for column id',
  );
  expect(await consume(await produce(schema, 'id,unit_price\n42,3\n', '--skip-column', 'id'))).toBe(
    '{"unit_price":3.00,"n":1}',
  );
  await expect(produce(schema, 'n\n3\n')).rejects.toThrow('no column has the field unit_price');
});

const SHELF_ID = { name: 'shelf_id', type: 'int' };
const ROOM = { name: 'room', type: 'string' };

/** Produces a file whose values have the field `room`, and returns the keys. */
async function keysOf(key: TestSchema | null, csv: string, ...columns: string[]) {
  if (key !== null) await register(`t${topicCount + 1}-key`, key);
  const topic = await produce(avro(ROOM), csv, ...columns.flatMap((it) => ['--key-column', it]));
  return (await consume(topic, '-k')).split('\n').map((it) => it.split('\t')[0]);
}

it.each<[string, TestSchema, string, string[], string[]]>([
  ['its field', avro(SHELF_ID), 'Shelf ID,room\n4,east', ['shelf id'], ['{"shelf_id":4}']],
  ['its only field', avro(SHELF_ID), 'id,room\n,west\n4,east', ['id'], ['', '{"shelf_id":4}']],
  [
    'the whole key from JSON',
    avro(SHELF_ID),
    'shelf_id,room\n,west\n"{""shelf_id"":4}",east',
    ['shelf_id'],
    ['', '{"shelf_id":4}'],
  ],
  [
    'several fields',
    avro(SHELF_ID, ROOM, { name: 'floor', type: 'int', default: 0 }),
    'shelf_id,room\n4,east',
    ['room', 'shelf_id'],
    ['{"shelf_id":4,"room":"east","floor":0}'],
  ],
  [
    'a field of a Protobuf message',
    { type: 'PROTOBUF', schema: 'syntax = "proto3"; message K { string id = 1; }' },
    'id,room\n{007},east',
    ['id'],
    ['{"id":"{007}"}'],
  ],
])(
  'with a key schema that is a record, --key-column fills %s',
  async (_, key, csv, columns, keys) => {
    expect((await keysOf(key, csv, ...columns)).map((it) => it!.replace(/^null$/, ''))).toEqual(
      keys,
    );
  },
);

it.each([
  ['shelf_id,room\n4,east', ['shelf_id'], 'the key schema is a record that also requires room'],
  ['id,room\n4,east', ['id', 'room'], 'has no field for --key-column id: its fields are shelf_id'],
  ['shelf_id,room\n,east', ['shelf_id', 'room'], 'line 2: column shelf_id is empty'],
  ['shelf_id,room\nx,east', ['shelf_id', 'room'], '"x" in column shelf_id is not a valid integer'],
])('%j with the key columns %j does not fit a record', async (csv, columns, message) => {
  await expect(keysOf(avro(SHELF_ID, ROOM), csv, ...columns)).rejects.toThrow(message);
});

it.each([
  ['id,room\n007,a\n"{""id"":""x""}",b', 'line 3: column id has both JSON objects'],
  ['id,room\n"{""id"":""x""}",a\n007,b', 'line 3: column id has both JSON objects'],
])('refuses the key column of %j, which mixes whole keys with fields', async (csv, message) => {
  await expect(keysOf(avro({ name: 'id', type: 'string' }), csv, 'id')).rejects.toThrow(message);
});

it('refuses a second key column beside one of whole keys', async () => {
  const csv = 'key,room\n"{""shelf_id"":4}",east';
  await expect(keysOf(avro(SHELF_ID), csv, 'room', 'key')).rejects.toThrow(
    'has no field for --key-column room',
  );
});

it("names the key's field for a cell that fits only the value's", async () => {
  await expect(keysOf(avro(SHELF_ID), 'room\neast', 'room')).rejects.toThrow(
    `"east" in column room is not a valid integer for the key's field shelf_id`,
  );
});

it.each<[string, TestSchema, string]>([
  ['field', avro({ name: 'id', type: 'string' }), ' as the field id'],
  ['whole', { schema: '"string"' }, ''],
])(
  'describes a column that only the key has, and refuses a rounded key: %s',
  async (topic, key, field) => {
    await register(`${topic}-key`, key);
    await register(`${topic}-value`, avro(ROOM));
    const path = join(directory, 'key.csv');
    writeFileSync(path, 'code,room\n1.21209E+18,west\n');
    const words = ['produce', topic, '--csv', path, '--key-column', 'code'];
    await expect(runWithSchema(...words)).rejects.toThrow('that a spreadsheet has rounded');
    writeFileSync(path, 'code,room\nA7,west\n');
    const { stderr } = await runWithSchema(...words);
    expect(stderr).toContain(`key: code (text)${field}\n`);
  },
);

it('refuses several key columns if the key is no record, but not one that is repeated', async () => {
  const path = join(directory, 'plain.csv');
  writeFileSync(path, 'a,b\n1,2\n');
  const words = ['produce', 'plain', '--csv', path, '-b', kafka.bootstrapServers];
  const withKeys = (...names: string[]) =>
    runCommand([...words, ...names.flatMap((it) => ['--key-column', it])]);
  await expect(withKeys('a', 'b')).rejects.toThrow('several --key-column options need --schema');
  await expect(withKeys('none', 'b')).rejects.toThrow('--key-column none: the columns are a, b');
  await withKeys('b', 'b');
  expect(await odradek('consume', 'plain', '-x', '-f', '%k')).toBe('2');
});

it('reads cells as the types of Protobuf and of JSON Schema', async () => {
  const csv = 'id;zip;total;at;note\n18446744073709551615;10115;2,50;31.01.2026 13:05 UTC;\n';
  const proto = `syntax = "proto3"; import "google/protobuf/timestamp.proto";
    message R { uint64 id = 1; string zip = 2; double total = 3; google.protobuf.Timestamp at = 4; optional string note = 5; }`;
  expect(await consume(await produce({ type: 'PROTOBUF', schema: proto }, csv))).toBe(
    '{"id":"18446744073709551615","zip":"10115","total":2.5,"at":"2026-01-31T13:05:00Z"}',
  );
  const properties = {
    id: { type: 'integer' },
    zip: { $ref: '#/definitions/zip' },
    total: { type: 'number' },
    at: { type: 'string', format: 'date-time' },
    note: { oneOf: [{ type: 'null' }, { type: 'string' }] },
  };
  const schema = { properties, definitions: { zip: { type: 'string' } } };
  expect(await consume(await produce({ type: 'JSON', schema }, csv))).toBe(
    '{"id":18446744073709551615,"zip":"10115","total":2.50,"at":"2026-01-31T13:05:00Z","note":null}',
  );
});

it("gives SQL the schema's types", async () => {
  const types = {
    price: ['null', PRICE],
    day: logical('int', 'date'),
    at: logical('long', 'timestamp-nanos'),
    clock: logical('long', 'time-micros'),
    code: 'string',
    ratio: 'double',
  };
  const schema = avro(...Object.entries(types).map(([name, type]) => ({ name, type })));
  const row = '2026-01-31,2026-01-31T13:05:00.000000001Z,13:05,2026-01-31';
  const topic = await produce(schema, `${Object.keys(types)}\n0.10,${row},0.5\n0.20,${row},NaN\n`);
  const query = `select sum(price), min(month(day)), min("at"), min(clock), min(typeof(code)), min(typeof(ratio)) from ${topic}`;
  expect((await odradek('sql', query, '--csv')).split('\n')[1]).toBe(
    '0.30,1,"2026-01-31 13:05:00.000000001","13:05:00","VARCHAR","DOUBLE"',
  );
});

it('does not round a fraction to a Protobuf integer', async () => {
  const schema = 'syntax = "proto3"; message R { int32 a = 1; }';
  await expect(produce({ type: 'PROTOBUF', schema }, 'a\n1.0000000000000001\n')).rejects.toThrow(
    'a: expected a whole number',
  );
});

it('takes the type of a JSON Schema field from its enum or const', async () => {
  const properties = { a: { enum: [1, 2] }, b: { const: true }, c: { enum: ['x', null] } };
  expect(
    await consume(await produce({ type: 'JSON', schema: { properties } }, 'a,b,c\n2,yes,\n')),
  ).toBe('{"a":2,"b":true,"c":null}');
});

it.each([
  [{ type: 'bytes', logicalType: 'decimal', precision: 78 }, `${2n ** 255n + 1n}`],
  [logical('bytes', 'big-decimal'), '0.30000000000000004'],
])('does not round %j to a double in SQL', async (type, cell) => {
  const topic = await produce(withColumn(type), `n,a\n1,${cell}\n`);
  const query = `select typeof(a) = 'DOUBLE' as rounded, a::varchar as a from ${topic}`;
  expect(JSON.parse(await odradek('sql', query, '--json'))).toEqual({ rounded: false, a: cell });
});

const INSTANT = withColumn(logical('long', 'timestamp-micros'));

it.each([
  ['UTC', '2026-01-31 13:05', '2026-01-31T13:05:00.000000Z'],
  ['-03:30', '2026-01-31 13:05', '2026-01-31T16:35:00.000000Z'],
  ['Europe/Berlin', '31.07.2026 13:05:00.000001', '2026-07-31T11:05:00.000001Z'],
  ['Europe/Berlin', '2026-03-29 01:59', '2026-03-29T00:59:00.000000Z'],
  ['Europe/Berlin', '2026-03-29 03:00', '2026-03-29T01:00:00.000000Z'],
  ['Europe/Berlin', '2026-01-31 13:05Z', '2026-01-31T13:05:00.000000Z'],
])('with --time-zone %s, reads %s as %s', async (zone, cell, instant) => {
  const topic = await produce(INSTANT, `n,a\n1,${cell}\n`, '--time-zone', zone);
  expect(JSON.parse(await consume(topic)).a).toBe(instant);
});

it.each([
  ['Europe/Berlin', '2026-03-29 02:30', 'skips or repeats that time'],
  ['Europe/Berlin', '2026-10-25 02:30', 'skips or repeats that time'],
  ['Berlin', '2026-01-31 13:05', 'unknown --time-zone "Berlin"'],
])('with --time-zone %s, refuses %s', async (zone, cell, message) => {
  await expect(produce(INSTANT, `n,a\n1,${cell}\n`, '--time-zone', zone)).rejects.toThrow(message);
});

it('reads a date as google.type.Date', async () => {
  const schema =
    'syntax = "proto3"; import "google/type/date.proto"; message R { google.type.Date a = 1; }';
  expect(await consume(await produce({ type: 'PROTOBUF', schema }, 'a\n31.01.2026\n'))).toBe(
    '{"a":{"year":2026,"month":1,"day":31}}',
  );
});

it('explains how to register a schema that is missing, or is given as a file', async () => {
  const file = join(directory, 'order.avsc');
  writeFileSync(file, '"int"');
  await expect(odradek('produce', 'new', '1')).rejects.toThrow(
    'Register its schema with "odradek schemas register new-value FILE"',
  );
  await expect(odradek('produce', 'new', '--csv', 'in.csv', '--schema', file)).rejects.toThrow(
    `--schema takes no file: run "odradek schemas register new-value ${file}"`,
  );
});

it('suggests the natural view only for values that it makes readable', async () => {
  const notes = async (topic: string, ...words: string[]) => {
    const addresses = ['-b', kafka.bootstrapServers, '--registry', kafka.schemaRegistryUrl];
    return (await runCommand(['consume', topic, '-x', '--schema', ...addresses, ...words])).stderr;
  };
  const prices = await produce(withColumn(PRICE), 'n,a\n1,3\n2,4\n');
  expect(await notes(prices)).toBe(
    'odradek: hint: add --view natural to print decimals, dates and times as people write them\n',
  );
  expect(await notes(prices, '--view', 'encoded')).toBe('');
  expect(await notes(await produce(withColumn(['null', 'int']), 'n,a\n1,3\n'))).toBe('');
});

it("decodes with the schemas if the test library's records() is given a view", async () => {
  const topic = await produce(withColumn(['null', 'string']), 'n,a\n1,x\n');
  expect(await kafka.records(topic, { view: 'natural' })).toMatchObject([{ value: { a: 'x' } }]);
});
