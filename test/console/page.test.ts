/** Tests the page's formatting and export functions without a browser. */
import { expect, it } from 'vitest';
import { csvCell } from '../../src/base/text/csv-cell.ts';
import type { DisplayBytes, RecordView } from '../../src/console/api-types.ts';
import { produceCommand } from '../../src/console/page/command.ts';
import { isWritable } from '../../src/console/page/display-value.ts';
import { layOutFlow } from '../../src/console/page/flow-diagram.ts';
import { formatTime } from '../../src/console/page/format.ts';
import {
  axisTop,
  LagHistory,
  lagOfGroup,
  lagOfTopics,
  lineOf,
} from '../../src/console/page/groups/lag-history.ts';
import { foldReasons } from '../../src/console/page/health/fold-reasons.ts';
import { withLineEndingsOf, withLineFeeds } from '../../src/console/page/line-endings.ts';
import { sortRows } from '../../src/console/page/lists/sort-rows.ts';
import { nextPollDelayMs } from '../../src/console/page/poll-delay.ts';
import { Rates } from '../../src/console/page/rates.ts';
import { hexLines, numberIn } from '../../src/console/page/records/hex.ts';
import { diffLines } from '../../src/console/page/schemas/line-diff.ts';
import { indentedJson, readableSchema } from '../../src/console/page/schemas/schema-text.ts';
import { DecodedRecord } from '../../src/console/records/decoded-record.ts';
import { FILE_FORMATS } from '../../src/console/records/export-formats.ts';

const text = (it: string): DisplayBytes => ({
  text: it,
  isHex: false,
  sizeBytes: it.length,
  isCut: false,
});
const record: RecordView = {
  partition: 0,
  offset: 7,
  timestampMs: 0,
  key: text("it's"),
  value: text('=HYPERLINK("http://elsewhere.example")'),
  headers: [{ key: 'a', value: null }],
  producerId: null,
  isTransactional: false,
  compression: 'none',
};

it('escapes CSV cells that a spreadsheet would run as formulas', () => {
  for (const cell of ['=1+1', '+1+1', '-1+1', '@SUM(A1)', ' =1+1', '\t=1+1', '＝1+1']) {
    expect(csvCell(cell)).toBe(`"'${cell}"`);
  }
  for (const cell of ['a=b', '-5', '+49.5', '', '1;-5;+2', 'a; b']) {
    expect(csvCell(cell)).toBe(`"${cell}"`);
  }
  // In locales with a decimal comma, a spreadsheet splits these values into several cells or rows.
  expect(csvCell('a;=1+1;b')).toBe(`"a;'=1+1;b"`);
  expect(csvCell('a\r\n =1+1')).toBe(`"a\r\n' =1+1"`);
  expect(csvCell('a";"=1+1')).toBe(`"a"";'""=1+1"`);
  expect(csvCell('say "hi"')).toBe('"say ""hi"""');
});

it('copies a record as a correctly quoted shell command', () => {
  const value = String.raw`{"key":"it'\''s","value":"$(id)","headers":[]}`;
  expect(produceCommand('t', { ...record, value: text('$(id)'), headers: [] })).toBe(
    `printf '%s\\n' '${value}' | odradek produce 't' --json-input`,
  );
  const bytes: DisplayBytes = { text: 'ff00', isHex: true, sizeBytes: 2, isCut: false };
  expect(produceCommand('t', { ...record, key: text('é'), value: bytes, headers: [] })).toContain(
    `'{"key":"c3a9","value":"ff00","headers":[]}' | odradek produce 't' --json-input --encoding hex`,
  );
});

it('allows editing only for values that can be written back unchanged', () => {
  const bytes: DisplayBytes = { text: '0000000001', isHex: true, sizeBytes: 6, isCut: false };
  const decoded = {
    text: '{"id":1}',
    isCut: false,
    note: 'Avro, schema 1',
    subject: 'orders-value',
  };
  const writable = [null, text('a'), { ...bytes, decoded }];
  expect(writable.map(isWritable)).toEqual([true, true, true]);
  // The last value uses a schema from a registry in another cluster, so it would be written back as plain JSON.
  const others = [
    bytes,
    { ...text('a'), isCut: true },
    { ...bytes, decoded: { ...decoded, subject: null } },
  ];
  expect(others.map(isWritable)).toEqual([false, false, false]);
});

it('formats bytes as a hex dump', () => {
  expect(hexLines('0000002a41')).toBe(`0000  00 00 00 2a 41${' '.repeat(35)}···*A`);
  expect(hexLines('00'.repeat(17)).split('\n')[1]).toMatch(/^0010 {2}00 /);
  expect(numberIn('0000002a')).toBe(42);
  expect(numberIn('ffffffffffffffff')).toBe(-1);
  expect(numberIn('7fffffffffffffff')).toBeNull();
  expect(numberIn('2a')).toBeNull();
});

it('polls less often when the broker responds slowly', () => {
  expect(nextPollDelayMs(20, 2000)).toBe(2000);
  expect(nextPollDelayMs(1300, 2000)).toBe(13_000);
  // A very long request means that the machine was suspended, so the pause is capped.
  expect(nextPollDelayMs(3_600_000, 2000)).toBe(60_000);
});

it('shows an out-of-range timestamp as a number', () => {
  const nanoseconds = 1.7e18;
  expect(formatTime(nanoseconds)).toBe('1700000000000000000');
  const fetched = { topic: 't', partition: 0, offset: 0, key: null, value: null, headers: [] };
  const opened = new DecodedRecord(
    { ...fetched, timestamp: nanoseconds, timestampType: 0 },
    { read: () => null },
  );
  expect(FILE_FORMATS.csv.line(opened)).toContain('"1700000000000000000"');
  expect(formatTime(-1)).toBe('–');
  expect(formatTime(0)).toMatch(/^(?:1970-01-01|1969-12-31) \d\d:\d\d:00\.000$/);
});

it('indents a schema without changing its values', () => {
  expect(indentedJson('{"a":[1.00,{}],"b":"{,"}')).toBe(
    '{\n  "a": [\n    1.00,\n    {}\n  ],\n  "b": "{,"\n}',
  );
  expect(indentedJson('"string"')).toBe('"string"');
  expect(readableSchema({ type: 'PROTOBUF', schema: 'message A {}\n' })).toBe('message A {}');
});

it('computes a line-by-line diff', () => {
  const marks = { same: ' ', added: '+', removed: '-' };
  const show = (older: string, newer: string): string =>
    diffLines(older, newer)
      .map(({ kind, text }) => marks[kind] + text)
      .join('|');
  expect(show('a\nb\nc\nd', 'a\nc\nx\nd')).toBe(' a|-b| c|+x| d');
  expect(show('a', 'a')).toBe(' a');
  expect(show('a\na', 'a')).toBe(' a|-a');
  expect(show('', 'b')).toBe('-|+b');
  const long = Array.from({ length: 3000 }, (_, i) => `${i}`);
  const other = long.map((it) => `${it}!`);
  expect(diffLines(['x', ...long].join('\n'), ['x', ...other].join('\n')).length).toBe(6001);
});

it('keeps hours of lag history in a bounded number of samples', () => {
  const history = new LagHistory();
  for (let i = 0; i <= 10_000; i++) history.note('billing', i, i * 2000);
  const samples = history.of('billing');
  expect(samples.length).toBeLessThanOrEqual(300);
  expect(samples[0]).toEqual({ atMs: 0, value: 0 });
  expect(samples.at(-1)).toEqual({ atMs: 20_000_000, value: 10_000 });
  history.note('billing', null, 20_002_000);
  expect(history.of('billing').at(-1)!.value).toBe(10_000);
  for (let i = 0; i < 1000; i++) history.note(`other ${i}`, 1, 0);
  expect(history.of('billing')).toEqual([]);
  expect(history.of('nowhere')).toEqual([]);
});

it('scales a line chart from zero to the maximum', () => {
  const samples = [0, 10, 5].map((value, i) => ({ atMs: 1000 + i * 50, value }));
  expect(lineOf(samples, 100, 20)).toBe('M0 20L50 0L100 10');
  expect(lineOf(samples.slice(0, 1), 100, 20)).toBe('M0 20');
  expect(lineOf([], 100, 20)).toBe('');
});

it('ends the y axis at a round number whose half is an integer', () => {
  expect([0, 1, 3, 7, 11, 150, 1000, 1001].map(axisTop)).toEqual([2, 2, 4, 8, 20, 200, 1000, 2000]);
});

it('reports an unknown lag as unknown', () => {
  const place = { topic: 't', partition: 0, memberId: null };
  const known = { ...place, offset: 2, endOffset: 5, lag: 3 };
  const uncommitted = { ...place, offset: null, endOffset: 9, lag: null };
  expect(lagOfGroup({ progress: [known, uncommitted] })).toBeNull();
  expect(lagOfGroup({ progress: [known, { ...uncommitted, endOffset: 0 }] })).toBe(3);
  expect(lagOfGroup({ progress: [] })).toBeNull();
  expect(lagOfTopics([])).toBeNull();
  const assigned = { topic: 'a', partitions: 1, done: 0, lag: null, isUncommitted: true };
  expect(lagOfTopics([assigned, { topic: 'b', partitions: 1, done: 0, lag: 3 }])).toBe(3);
  expect(lagOfTopics([{ topic: 't', partitions: 1, done: 0, lag: null }])).toBeNull();
});

it('sorts unknown values last in both directions', () => {
  expect(sortRows([2, null, 10, 1], (it) => it, false)).toEqual([1, 2, 10, null]);
  expect(sortRows([2, null, 10, 1], (it) => it, true)).toEqual([10, 2, 1, null]);
});

it("orders the flow so that its lines do not cross, and gives each topic the whole cluster's rate", () => {
  const writer = (clientId: string, topic: string) => ({
    ...{ clientId, host: '', software: '', connections: 1, reads: [] },
    writes: [{ topic, records: 1, bytes: 1, codecs: [] }],
  });
  const group = (groupId: string, topic: string, state = 'Stable') => ({
    ...{ groupId, state, protocol: 'classic' },
    topics: [{ topic, partitions: 1, done: 0, lag: 0 }],
  });
  const { topics, readers } = layOutFlow(
    {
      clients: [writer('web', 'views'), writer('shop', 'orders')],
      groups: [
        group('archive', 'views', 'Empty'),
        group('billing', 'orders'),
        group('stats', 'views'),
      ],
      topicRates: [{ name: 'views', rate: 30 }],
    },
    new Rates(),
  );
  expect(topics.map(({ name, rate }) => [name, rate])).toEqual([
    ['views', 30],
    ['orders', null],
  ]);
  expect(readers.map(({ name }) => name)).toEqual(['stats', 'billing', 'archive']);
});

it('folds the reasons of several partitions by cause, and keeps separate problems apart', () => {
  const causes = ['stuckRecord', 'denied', 'noLeader', 'stuckRecord', 'denied'] as const;
  const folded = foldReasons(causes.map((cause, i) => ({ cause, sentence: `${i}` })));
  const sentences = folded.map(({ first, others }) => [first, ...others].map((it) => it.sentence));
  expect(sentences).toEqual([['0', '3'], ['1'], ['2'], ['4']]);
});

it.each([
  ['a\r\nb', 'a\nb!', 'a\r\nb!'],
  ['a\r\nb', 'x\ny\nz', 'x\r\ny\r\nz'],
  ['a\r\nb\nc\rd', 'a\nB\nc\nd', 'a\r\nB\nc\rd'],
  ['a\r\nb', 'ab', 'ab'],
  ['a\rb', 'a\n\nb', 'a\r\r\nb'],
  ['😀\r\n', '😁\n', '😁\r\n'],
])('keeps the line endings of %j when it is edited to %j', (before, typed, expected) => {
  expect(withLineEndingsOf(before, typed)).toBe(expected);
  expect(withLineFeeds(expected)).toBe(typed);
});
