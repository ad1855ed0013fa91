/** Tests the console's expression language for filtering records. */
import { describe, expect, it } from 'vitest';
import { matchesOf } from '../../src/console/filter/matches.ts';
import { DecodedRecord } from '../../src/console/records/decoded-record.ts';
import { TimestampType } from '../../src/protocol/records/record-batch.ts';

type Parts = {
  readonly key?: string | Buffer | null;
  readonly value?: string | Buffer | null;
  readonly headers?: Readonly<Record<string, string>>;
};

function recordOf({ key = null, value = null, headers = {} }: Parts): DecodedRecord {
  const bytes = (it: string | Buffer | null): Buffer | null => {
    return typeof it === 'string' ? Buffer.from(it) : it;
  };
  const record = {
    topic: 't',
    partition: 2,
    offset: 40,
    timestamp: 1000,
    timestampType: TimestampType.CREATE_TIME,
    key: bytes(key),
    value: bytes(value),
    headers: Object.entries(headers).map(([name, text]) => ({ key: name, value: bytes(text) })),
  };
  return new DecodedRecord(record, { read: () => null });
}

function isMet(filter: string, parts: Parts): boolean {
  return matchesOf({ search: '', filter })(recordOf(parts));
}

const ORDER = {
  id: 17,
  total: 49.5,
  note: null,
  isPaid: true,
  customer: { name: 'Ada', 'first-name': 'A' },
  lines: [
    { sku: 'A-7', count: 1 },
    { sku: 'B-12', count: 3 },
  ],
};
const order: Parts = {
  key: 'customer-3',
  value: JSON.stringify(ORDER),
  headers: { 'content-type': 'json', attempt: '2', 'a.b': 'dotted' },
};

const MET = [
  'value.total > 49',
  'value.total >= 49.5 && value.total <= 49.5',
  'value.total == 49.50',
  'value.id != 18',
  '!(value.id == 18)',
  'value.id == 18 || value.customer.name == "Ada"',
  'value.id == 18 && value.id == 18 || value.id == 17',
  'value.isPaid',
  'value.isPaid == true',
  '!value.note',
  'value.note == null && value.nothing.there == null',
  'value.customer.first-name == "A"',
  'value["customer"]["name"].startsWith("A")',
  "value.lines[1].sku == 'B-12'",
  'value.lines[*].sku == "A-7"',
  '"A-7" == value.lines[*].sku',
  'value.lines[*].count > 2',
  'value.lines[*].sku.endsWith("12")',
  'value.lines.length == 2',
  'value.contains("\\"sku\\":\\"A-7\\"")',
  'key == "customer-3"',
  'key.contains("omer")',
  'key > "customer-2"',
  'headers.content-type == "json"',
  'headers["a.b"] == "dotted"',
  // Header values are always text, but they can be compared with numbers.
  'headers.attempt > 1 && headers.attempt == 2',
  'partition == 2 && offset >= 40 && timestamp < 1001',
  '  value . id==17\t',
];

const NOT_MET = [
  'value.total > 50',
  'value.total < "abc"',
  'value.customer > 1',
  'value.lines[2].sku == "A-7"',
  'value.lines[*].sku == "C"',
  'value.nothing',
  'value.constructor',
  'value.__proto__.x == 1',
  'headers.source == "web"',
  '!value.isPaid',
  'key == null',
];

describe('a filter', () => {
  it.each(MET)('matches: %s', (filter) => expect(isMet(filter, order)).toBe(true));
  it.each(NOT_MET)('does not match: %s', (filter) => expect(isMet(filter, order)).toBe(false));

  it('interprets keys and values as JSON, text, integers or bytes', () => {
    expect(isMet('key == 42', { key: '42' })).toBe(true);
    expect(isMet('key == "42"', { key: '42' })).toBe(true);
    expect(isMet('key == "0042"', { key: '0042' })).toBe(true);
    // These keys are encoded as by Kafka's IntegerSerializer and LongSerializer.
    expect(isMet('key == 42', { key: Buffer.from([0, 0, 0, 42]) })).toBe(true);
    expect(isMet('key == -1', { key: Buffer.alloc(8, 0xff) })).toBe(true);
    expect(isMet('value.contains("ff00")', { value: Buffer.from([0xff, 0]) })).toBe(true);
    expect(isMet('value == null', {})).toBe(true);
    expect(isMet('value == "a text"', { value: '"a text"' })).toBe(true);
    expect(isMet('value == "{a text"', { value: '{a text' })).toBe(true);
    expect(isMet('value.a == 1', { value: '\ufeff {"a":1}\r\n' })).toBe(true);
  });

  it('compares integers above 2^53 exactly', () => {
    const value = '{"id":9007199254740993}';
    expect(isMet('value.id == 9007199254740993', { value })).toBe(true);
    expect(isMet('value.id == 9007199254740992', { value })).toBe(false);
    expect(isMet('value.id > 9007199254740992', { value })).toBe(true);
    expect(isMet('value.id == "9007199254740993"', { value })).toBe(true);
  });

  it('combines with a text search', () => {
    const matches = matchesOf({ search: 'Ada', filter: 'value.id == 17' });
    expect(matches(recordOf(order))).toBe(true);
    expect(matches(recordOf({ ...order, value: '{"id":17}' }))).toBe(false);
  });
});

const MISTAKES = {
  'value.total = 5': 'column 13: expected &&, || or the end; found = (use == to compare)',
  'value.total >': 'column 14: expected a record field, a string or a number; found the end',
  'total > 5':
    'column 1: expected one of key, value, headers, partition, offset, timestamp; found total',
  'value.id == 5 and key': 'column 15: expected &&, || or the end; found and (use &&)',
  'value.name == "Ada': 'column 15: expected a record field, a string or a number; found "',
  'value.name.matches("A.*")': 'column 12: expected contains, startsWith, endsWith; found matches',
  'value.name.contains(5)': 'column 21: expected a quoted string; found 5',
  'value.a[*] == value.b[*]': 'column 12: expected [*] on one side only; found ==',
  'value[-1]': 'column 7: expected an index, a quoted name or *; found -1',
  '(value.a == 1': 'column 14: expected ); found the end',
  orders: 'column 1: expected one of key',
  '"orders"': 'column 9: expected a comparison',
  'value.': 'column 7: expected a field name; found the end',
  'value.a == “x”': 'column 12: expected a record field, a string or a number; found “',
};

it.each(Object.entries(MISTAKES))('reports the syntax error in %s', (filter, text) => {
  expect(() => matchesOf({ search: '', filter })).toThrow(text);
});

it('refuses a filter that is too long', () => {
  const filter = `${'('.repeat(1000)}1`;
  expect(() => matchesOf({ search: '', filter })).toThrow('1001 characters: the limit is 1000');
  // The deepest nesting that the length limit allows must not overflow the stack.
  expect(() => matchesOf({ search: '', filter: '('.repeat(1000) })).toThrow('column 1001');
});
