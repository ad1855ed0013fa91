/** `odradek schemas` against a registry. */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import type { SchemaRegistry } from '../../../src/schema-registry/start/standalone-registry.ts';
import { startRegistry } from '../../schema-registry/registry-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
const file = join(directory, 'order.avsc');
const order = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] };

let broker: Broker;
let registry: SchemaRegistry;

beforeEach(async () => {
  broker = await startBroker({ port: 0 });
  registry = await startRegistry(broker.bootstrapServers);
});

afterEach(async () => {
  await registry.close();
  await broker.stop();
});

async function run(...words: readonly string[]): Promise<string> {
  const { stdout } = await runCommand(['schemas', ...words, '--registry', registry.url]);
  return stdout.toString();
}

it('registers, lists, shows, checks and deletes schemas', async () => {
  expect(await run('list')).toBe('no schemas\n');
  // Write the file with a BOM and CRLF, as a Windows editor does.
  writeFileSync(file, `\ufeff${JSON.stringify(order, null, 2).replaceAll('\n', '\r\n')}`);
  expect(await run('register', 'orders', file)).toBe('orders version 1, id 1\n');
  expect(await run('list')).toMatch(/^SUBJECT +VERSION +ID +TYPE\norders +1 +1 +AVRO\n$/);
  expect(JSON.parse(await run('show', 'orders'))).toEqual(order);
  expect(await run('show', '--id', '1')).toBe(await run('show', 'orders', '1'));
  expect(await run('check', 'orders', file)).toBe('compatible\n');
  const fields = [...order.fields, { name: 'note', type: 'string' }];
  writeFileSync(file, JSON.stringify({ ...order, fields }));
  expect(await run('check', 'orders', file)).toContain('READER_FIELD_MISSING_DEFAULT_VALUE');
  expect(process.exitCode).toBe(1);
  process.exitCode = undefined;
  await expect(run('register', 'orders', file)).rejects.toThrow(
    'incompatible with an earlier schema',
  );
  expect(await run('delete', 'orders')).toBe('deleted orders, version 1\n');
  await expect(run('show', 'orders')).rejects.toThrow("Subject 'orders' not found.");
});

it.each([
  [
    'avsc',
    JSON.stringify(order),
    JSON.stringify(order).replace('long', 'int'),
    'Order.id: the new schema cannot read long as int (TYPE_MISMATCH)',
  ],
  [
    'json',
    '{"type":"object","properties":{"id":{"type":"string"}}}',
    '{"type":"object","properties":{"id":{"type":"integer"}}}',
    'id: the new schema cannot read string as integer (TYPE_CHANGED)',
  ],
  [
    'proto',
    'syntax = "proto3"; message Order { string id = 7; }',
    'syntax = "proto3"; message Order { int32 id = 7; }',
    'Order.id (field 7): the new schema cannot read string as int32 (FIELD_SCALAR_KIND_CHANGED)',
  ],
])(
  'check and register name the incompatible field of a .%s file',
  async (ending, old, next, reason) => {
    const path = join(directory, `changed.${ending}`);
    writeFileSync(path, old);
    await run('register', 'orders', path);
    writeFileSync(path, next);
    const [text, json] = [
      await run('check', 'orders', path),
      await run('check', 'orders', path, '--json'),
    ];
    const { exitCode } = process;
    process.exitCode = undefined;
    expect([text, exitCode]).toEqual([`incompatible with version 1 (BACKWARD)\n  ${reason}\n`, 1]);
    expect(JSON.parse(json)).toEqual({
      subject: 'orders',
      isCompatible: false,
      messages: ['{errorType:', '{oldSchemaVersion: 1}', '{oldSchema:', '{validateFields:'].map(
        (it) => expect.stringContaining(it),
      ),
    });
    await expect(run('register', 'orders', path)).rejects.toMatchObject({
      message: `Schema being registered is incompatible with an earlier schema for subject "orders", version 1 (BACKWARD): ${reason}`,
    });
  },
);

it.each(['register', 'check'])(
  '%s advises --reference for a type of another file',
  async (command) => {
    writeFileSync(file, JSON.stringify({ ...order, namespace: 'shop' }));
    await run('register', 'item', file);
    writeFileSync(file, JSON.stringify({ type: 'array', items: 'shop.Order' }));
    const advice = /Undefined schema: shop.Order.* add --reference shop.Order=SUBJECT:latest$/s;
    const output = await runCommand([
      'schemas',
      command,
      'orders',
      file,
      '--registry',
      registry.url,
    ]).then(
      ({ stdout, stderr }) => stdout + stderr.trimEnd(),
      (error: Error) => error.message,
    );
    process.exitCode = undefined;
    expect(output).toMatch(advice);
    expect(await run(command, 'orders', file, '--reference', 'shop.Order=item:latest')).toMatch(
      /^orders version 1|^compatible/,
    );
  },
);

it('check and register name an incompatible field of a referenced schema', async () => {
  for (const [subject, type] of [
    ['old', 'long'],
    ['new', 'int'],
  ] as const) {
    writeFileSync(file, JSON.stringify({ ...order, fields: [{ name: 'id', type }] }));
    await run('register', subject, file);
  }
  writeFileSync(file, JSON.stringify({ type: 'array', items: ['null', 'Order'] }));
  await run('register', 'orders', file, '--reference', 'Order=old:1');
  const changed = ['orders', file, '--reference', 'Order=new:latest'];
  const text = await run('check', ...changed);
  process.exitCode = undefined;
  expect(text).toContain('Order.id: the new schema cannot read long as int');
  await expect(run('register', ...changed)).rejects.toThrow('Order.id: the new schema cannot');
});

it('consumes records as JSON with the schemas that they reference', async () => {
  const item = join(directory, 'item.proto');
  writeFileSync(item, 'syntax = "proto3"; message Item { string name = 1; }');
  const cart = join(directory, 'cart.proto');
  writeFileSync(cart, 'syntax = "proto3"; import "item.proto"; message Cart { Item item = 1; }');
  writeFileSync(file, JSON.stringify(order));
  const idOf = async (...words: string[]): Promise<string> => {
    const id = Number(/id (\d+)/.exec(await run('register', ...words))![1]);
    return `00${id.toString(16).padStart(8, '0')}`;
  };
  const orderId = await idOf('sales-key', file);
  await idOf('item', item);
  const cartId = await idOf('sales-value', cart, '--reference', 'item.proto=item:1');

  const at = ['-b', broker.bootstrapServers];
  const produce = (...words: string[]) => runCommand(['produce', 'sales', ...at, ...words]);
  await produce('-e', 'hex', '-k', `${orderId}54`, `${cartId}000a030a0161`);
  await produce('-k', 'plain', 'text');
  await produce('-e', 'hex', '0000ffffff00');
  const consume = (...words: string[]) =>
    runCommand(['consume', 'sales', ...at, '--from-beginning', '--exit', ...words]);
  const { stdout, stderr } = await consume('--schema', '--registry', registry.url, '--show', 'key');
  expect(stdout.toString()).toBe(
    '{"id":42}\t{"item":{"name":"a"}}\nplain\ttext\nnull\t\0\0\ufffd\ufffd\ufffd\0\n',
  );
  expect(stderr).toContain('offset 1 of sales-0 and similar records are printed undecoded');
  await expect(consume('--registry', registry.url)).rejects.toThrow('--registry requires --schema');
  await expect(consume('--schema', '-e', 'hex')).rejects.toThrow('--schema, which prints JSON');

  const group = ['--group', 'sellers', '--set', 'share.auto.offset.reset=earliest'];
  await runCommand(['configs', 'alter', ...at, ...group]);
  const shared = ['--share', 'sellers', '-n', '1', '--schema', '--registry', registry.url];
  const taken = await runCommand(['consume', 'sales', ...at, ...shared]);
  expect(taken.stdout.toString()).toBe('{"item":{"name":"a"}}\n');
});

function bySchemas(): string[] {
  return ['-b', broker.bootstrapServers, '--schema', '--registry', registry.url];
}

async function produce(words: readonly string[], input = ''): Promise<void> {
  await runCommand(['produce', ...words, ...bySchemas()], [Buffer.from(input)]);
}

async function consume(topic: string): Promise<string> {
  const words = ['consume', topic, '--from-beginning', '--exit', '--show', 'key'];
  return (await runCommand([...words, ...bySchemas()])).stdout.toString();
}

it('produces JSON with the latest schemas of the topic', async () => {
  const money = join(directory, 'money.proto');
  writeFileSync(money, 'syntax = "proto3"; message Money { int64 cents = 1; }');
  const bill = join(directory, 'bill.proto');
  writeFileSync(bill, 'syntax = "proto3"; import "money.proto"; message Bill { Money sum = 1; }');
  writeFileSync(file, JSON.stringify(order));
  await run('register', 'money', money);
  await run('register', 'bills-value', bill, '--reference', 'money.proto=money:1');
  await run('register', 'bills-key', file);
  await run('register', 'parcels-value', file);
  const note = { name: 'note', type: ['null', 'string'], default: null };
  writeFileSync(file, JSON.stringify({ ...order, fields: [...order.fields, note] }));
  await run('register', 'parcels-value', file);

  const bills = '{"id": 1}|{"sum": {"cents": 9007199254740993}}\r\n{"id": 2}|NULL\r\n\r\n';
  await produce(['bills', '-K', '|', '--null-value', 'NULL'], bills);
  await produce(['bills', '--json-input'], '{"key": {"id": 3}, "value": {"sum": null}}');
  expect(await consume('bills')).toBe(
    '{"id":1}\t{"sum":{"cents":"9007199254740993"}}\n{"id":2}\tnull\n{"id":3}\t{}\n',
  );

  // The topic has no key schema and two versions of its value schema.
  await produce(['parcels', '-k', 'plain', '{"id": 9223372036854775807, "note": null}']);
  const wrong = '{"id": 2, "note": {"string": "ä"}}\n\n{"id": "x", "note": null}\n{"id": 4}';
  await expect(produce(['parcels'], wrong)).rejects.toThrow(
    'line 3: the data does not match the schema of parcels-value: id: expected a whole number of 64 bits, found "x"',
  );
  writeFileSync(file, '\ufeff{\r\n  "id": 5,\r\n  "note": null }', 'utf16le');
  await produce(['parcels', '--file', file]);
  expect(await consume('parcels')).toBe(
    [
      'plain\t{"id":9223372036854775807,"note":null}',
      'null\t{"id":2,"note":{"string":"ä"}}',
      'null\t{"id":5,"note":null}\n',
    ].join('\n'),
  );

  await expect(produce(['nowhere', '{}'])).rejects.toThrow("Subject 'nowhere-value' not found.");
  await expect(produce(['parcels', '-e', 'hex', '00'])).rejects.toThrow(
    '--schema, which reads JSON',
  );
  const withoutSchema = bySchemas().filter((word) => word !== '--schema');
  await expect(runCommand(['produce', 'parcels', 'a', ...withoutSchema])).rejects.toThrow(
    '--registry requires --schema',
  );
});

it('validates against a JSON Schema, and encodes the selected Protobuf message', async () => {
  const sheet = join(directory, 'sheet.json');
  writeFileSync(sheet, '{"type": "object", "properties": {"size": {"type": "integer"}}}');
  await run('register', 'sheets-value', sheet);
  await produce(['sheets', '{"size": 9007199254740993}']);
  await expect(produce(['sheets'], '{"size": 1}\n{"size": "L"}')).rejects.toThrow(
    'line 2: the data does not match the schema of sheets-value: size: must be integer',
  );
  expect(await consume('sheets')).toBe('null\t{"size":9007199254740993}\nnull\t{"size":1}\n');

  const signs = join(directory, 'signs.proto');
  writeFileSync(
    signs,
    'syntax = "proto3"; message Up { int32 by = 1; } message Down { int32 by = 1; }',
  );
  await run('register', 'signs-value', signs);
  await produce(['signs', '--message', 'Down', '{"by": 2}']);
  expect(await consume('signs')).toBe('null\t{"by":2}\n');
  await expect(produce(['signs', '--message', 'Left', '{}'])).rejects.toThrow(
    'signs-value: The schema has no message Left: expected one of Up, Down',
  );
  await expect(produce(['sheets', '--message', 'Up', '{}'])).rejects.toThrow(
    'not a Protobuf schema',
  );
});

it('applies Avro defaults, and prints logical types readably on request', async () => {
  const fields = [
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
    { name: 'day', type: { type: 'int', logicalType: 'date' }, default: 1 },
  ];
  writeFileSync(file, JSON.stringify({ ...order, fields }));
  await run('register', 'prices-value', file);
  await produce(['prices', '{"price": 123.45}']);
  expect(await consume('prices')).toBe('null\t{"price":"09","day":1}\n');
  const words = ['consume', 'prices', '--from-beginning', '--exit', '--logical-types'];
  const { stdout } = await runCommand([...words, ...bySchemas()]);
  expect(stdout.toString()).toBe('{"price":123.45,"day":"1970-01-02"}\n');
  await expect(runCommand([...words, '-b', broker.bootstrapServers])).rejects.toThrow(
    'requires --schema',
  );
});

it('takes a quoted Avro decimal as a number or as bytes only if --view says so', async () => {
  const type = { type: 'bytes', logicalType: 'decimal', precision: 20, scale: 2 };
  const fields = [{ name: 'price', type: ['null', type] }];
  writeFileSync(file, JSON.stringify({ ...order, fields }));
  await run('register', 'quoted-value', file);
  for (const text of ['12.50', '$3.00', 'n/a']) {
    await expect(produce(['quoted', `{"price": "${text}"}`])).rejects.toThrow(
      `price: expected a decimal with precision 20 and scale 2, found "${text}": omit the quotes`,
    );
  }
  await produce(['quoted', '{"price": {"bytes": "\\u0007Ï"}}']);
  await produce(['quoted', '{"price": "12"}', '--view', 'natural']);
  await produce(['quoted', '{"price": {"bytes": "12"}}', '--view', 'encoded']);
  const { stdout } = await runCommand([
    'consume',
    'quoted',
    '-x',
    '--view',
    'natural',
    ...bySchemas(),
  ]);
  expect(stdout.toString()).toBe('{"price":19.99}\n{"price":12.00}\n{"price":125.94}\n');
  const raw = await runCommand(['consume', 'quoted', '-x', '-b', broker.bootstrapServers]);
  expect(raw.stderr).toMatch(/^odradek: hint: the values have a schema id: add --schema[^\n]*\n$/);
});

it("decodes keys and values with Kafka's serdes, and hints at them", async () => {
  const odradek = (...words: string[]) => runCommand([...words, '-b', broker.bootstrapServers]);
  await odradek(
    'produce',
    'counts',
    '-e',
    'hex',
    '-k',
    'ffffffff',
    '0000000000000003',
    '7fffffffffffffff',
    '61',
  );
  expect((await odradek('consume', 'counts', '-x')).stderr).toContain('add --value-serde int64');
  const { stdout, stderr } = await odradek(
    'consume',
    'counts',
    '-x',
    '-k',
    '--key-serde',
    'int32',
    '--value-serde',
    'int64',
  );
  expect(stdout.toString()).toBe('-1\t3\n-1\t9223372036854775807\n-1\ta\n');
  expect(stderr).toMatch(
    /offset 2 .* not int64, and are printed undecoded: expected 8 bytes, found 1/,
  );
});

it('matches --key with the key that a serde has decoded', async () => {
  const odradek = (...words: string[]) => runCommand([...words, '-b', broker.bootstrapServers]);
  await odradek('produce', 'counts', '-e', 'hex', '-k', '0000002a', '61');
  await odradek('produce', 'counts', '-e', 'hex', '-k', '0000002b', '62');
  const { stdout } = await odradek('consume', 'counts', '-x', '--key-serde', 'int32', '-k', '42');
  expect(stdout.toString()).toBe('a\n');
});

it.each([
  ['string', ['"bob"', '"eve"'], ['bob', '"bob"']],
  [order, ['{"id":9007199254740993}', '{"id":9007199254740992}'], ['{ "id": 9007199254740993 }']],
])('matches --key with the key that a schema has decoded: %j', async (schema, keys, spellings) => {
  const options = ['--schema', '--registry', registry.url, '-b', broker.bootstrapServers];
  writeFileSync(file, JSON.stringify(schema));
  await run('register', 'users-key', file);
  writeFileSync(file, '"int"');
  await run('register', 'users-value', file);
  for (const [at, key] of keys.entries())
    await runCommand(['produce', 'users', String(at), '-k', key, ...options]);
  for (const key of spellings) {
    const { stdout } = await runCommand(['consume', 'users', '-x', '-k', key, ...options]);
    expect(stdout.toString()).toBe('0\n');
  }
});

it('prints an unknown token of --format, with a warning', async () => {
  await runCommand(['produce', 'plain', 'a', 'b', '-b', broker.bootstrapServers]);
  const { stdout, stderr } = await runCommand([
    'consume',
    'plain',
    '-x',
    '-f',
    '%s%q',
    '-b',
    broker.bootstrapServers,
  ]);
  expect(stdout.toString()).toBe('a%qb%q');
  expect(stderr.match(/warning: unknown token %q in --format/g)).toHaveLength(1);
});

it('produces and consumes a built-in Protobuf type', async () => {
  const fee = join(directory, 'fee.proto');
  const text = 'import "google/type/money.proto"; message Fee { google.type.Money sum = 1; }';
  writeFileSync(fee, `syntax = "proto3"; ${text}`);
  await run('register', 'fees-value', fee);
  const json = '{"sum":{"currencyCode":"EUR","units":"3","nanos":0}}';
  await produce(['fees', json]);
  expect(await consume('fees')).toBe(`null\t${json}\n`);
});

it('reports an unreachable registry and invalid arguments', async () => {
  const silent = createServer((socket) => socket.destroy());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  await expect(runCommand(['schemas', 'list', '--registry', url])).rejects.toThrow(
    `no response from the schema registry at ${url}`,
  );
  silent.close();
  await expect(runCommand(['schemas', 'list', '-r', 'here'])).rejects.toThrow(
    'invalid schema registry URL',
  );
  await expect(run('show')).rejects.toThrow('specify either a subject or --id');
  await expect(run('register', 'orders', 'order.txt')).rejects.toThrow('specify --type');
});

it('fails for a misspelled subject, but not for a sibling or with --new-subject', async () => {
  writeFileSync(file, JSON.stringify(order));
  for (const subject of ['orders-value', 'sales-eu-value']) await run('register', subject, file);
  const check = async (...words: string[]) => {
    const all = ['schemas', 'check', ...words, file, '--registry', registry.url];
    const { stdout, stderr } = await runCommand(all);
    return `${stdout}${stderr}`;
  };
  expect(await check('orders-value')).toBe('compatible\n');
  const advice = /Did you mean orders-value\?.*--new-subject/;
  for (const typo of ['odrers-value', 'order-value', 'orders-vaule', 'Orders-value', 'orders']) {
    await expect(check(typo), typo).rejects.toThrow(advice);
    expect(await check(typo, '--new-subject')).toBe('compatible\n');
  }
  for (const other of ['orders-v2-value', 'orders-key', 'sales-us-value', 'users-value'])
    expect(await check(other)).toMatch(/^compatible\n.*does not exist/);
  await expect(run('compatibility', 'odrers-value', 'NONE')).rejects.toThrow(advice);
  expect(await run('compatibility', 'odrers-value', '--new-subject')).toContain('BACKWARD');
});

it('names the option that a Protobuf schema or message needs', async () => {
  const proto = join(directory, 'cart.json');
  writeFileSync(
    proto,
    'syntax = "proto3";\nmessage Line { string id = 1; }\nmessage Cart { string bill = 1; }',
  );
  for (const command of ['register', 'check'])
    await expect(run(command, 'carts-value', proto)).rejects.toThrow('--type protobuf');
  const avro = join(directory, 'note.avsc');
  writeFileSync(avro, '/* The text of the\n   message that we send. */\n"string"');
  expect(await run('check', 'remarks-value', avro)).toMatch(/^compatible/);
  await run('register', 'carts-value', proto, '--type', 'protobuf');
  const place = ['-b', broker.bootstrapServers, '--registry', registry.url];
  const produce = (...words: string[]) =>
    runCommand(['produce', 'carts', '--schema', ...words, ...place]);
  await expect(produce('{"bill":"7"}')).rejects.toThrow(/valid Line.*add --message Cart$/);
  await expect(produce('{"bil":"7"}')).rejects.toThrow(/is unknown$/);
  await produce('{"bill":"7"}', '--message', 'Cart');
  await run('register', 'carts-key', proto, '--type', 'protobuf');
  await expect(produce('{}', '-k', '{"bill":"7"}')).rejects.toThrow('add --key-message Cart');
});

it('does not call an invalid schema incompatible', async () => {
  writeFileSync(file, '"int"');
  await run('register', 'orders', file);
  writeFileSync(file, '{"type":');
  const { stdout, stderr } = await runCommand([
    'schemas',
    'check',
    'orders',
    file,
    '-r',
    registry.url,
  ]);
  expect(`${stdout}${stderr}`).toContain('Invalid schema');
  expect(`${stdout}${stderr}`).not.toContain('incompatible');
});

it("shows, sets and resets a subject's compatibility level", async () => {
  writeFileSync(file, '"int"');
  await run('register', 'orders', file);
  writeFileSync(file, '"string"');
  await expect(run('register', 'orders', file)).rejects.toThrow('incompatible');
  expect(await run('compatibility', 'orders', 'none')).toBe('orders NONE\n');
  expect(await run('compatibility', 'orders')).toBe('orders NONE\n');
  expect(await run('compatibility', 'other')).toBe('other BACKWARD\n');
  expect(await run('register', 'orders', file)).toContain('version 2');
  expect(await run('compatibility', 'orders', '--reset')).toBe('orders BACKWARD\n');
  await expect(run('compatibility', 'orders', 'loose')).rejects.toThrow('expected one of NONE');
  await expect(run('compatibility', '', 'NONE')).rejects.toThrow('invalid subject');
});

function writeProto(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `\ufeffsyntax = "proto3";\r\n${text}`);
  return path;
}

it('registers a .proto file with its local imports, and a check registers none', async () => {
  writeProto('common/unit.proto', 'enum Unit { NONE = 0; EUR = 1; }');
  const money = (more: string): string =>
    writeProto(
      'shop/money.proto',
      `import "common/unit.proto"; message Money { Unit unit = 1; ${more} }`,
    );
  money('');
  const imports = ['money', 'common/unit', 'google/protobuf/empty']
    .map((it) => `import "${it}.proto";`)
    .join('');
  const path = writeProto(
    'shop/order.proto',
    `package shop; ${imports} message Order { Money total = 1; }`,
  );
  for (const _ of [1, 2])
    expect(await run('register', 'orders-value', path)).toBe('orders-value version 1, id 3\n');
  const rest = ['orders', '--schema', '--registry', registry.url, '-b', broker.bootstrapServers];
  await runCommand(['produce', ...rest, '{"total":{"unit":"EUR"}}']);
  expect(String((await runCommand(['consume', ...rest, '-x'])).stdout)).toBe(
    '{"total":{"unit":"EUR"}}\n',
  );
  expect(await run('check', 'orders-value', path)).toBe('compatible\n');
  money('int64 cents = 2;');
  await expect(run('check', 'orders-value', path)).rejects.toThrow(
    'money.proto is new or has changed',
  );
  expect(await run('register', 'orders-value', path)).toBe('orders-value version 2, id 5\n');
});

it('names a .proto import that is missing, invalid or cyclic', async () => {
  const path = writeProto('app/a.proto', 'import "b.proto"; message A { B b = 1; }');
  const register = (): Promise<string> => run('register', 'a', path, '-I', join(directory, 'lib'));
  writeProto('lib/b.proto', 'import "b.proto";');
  await expect(register()).rejects.toThrow('cycle: b.proto -> b.proto');
  writeProto('lib/b.proto', 'message {');
  await expect(register()).rejects.toThrow('the import b.proto: ');
  writeProto('app/a.proto', 'import "b.proto"; message A {}');
  const { stderr } = await runCommand(['schemas', 'register', 'a', path, '-r', registry.url]);
  expect(stderr).toMatch(/the import b.proto is not .* --proto-path/);
});
