import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type CsvOptions, openCsvTable } from '../../../src/csv/csv-table.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const directory = temporaryDirectory();
const path = join(directory, 'orders.csv');

async function read(content: string | Buffer, options: CsvOptions = {}): Promise<string[]> {
  writeFileSync(path, content);
  const values: string[] = [];
  await (await openCsvTable(path, options)).forEachRecord(({ json }) => void values.push(json));
  return values;
}

const CLEAN =
  'id,city,total,day\n1,Zürich €,10.50,2026-01-05\n2,"Paris, FR",1200.25,2026-02-17\n3,Oslo,,2026-03-01\n';
const GERMAN =
  'id;city;total;day\r\n1;Zürich €;10,50;05.01.2026\r\n2;Paris, FR;1.200,25;17.02.2026\r\n3;Oslo;;01.03.2026\r\n';
const RECORDS = [
  '{"id":1,"city":"Zürich €","total":10.50,"day":"2026-01-05"}',
  '{"id":2,"city":"Paris, FR","total":1200.25,"day":"2026-02-17"}',
  '{"id":3,"city":"Oslo","total":null,"day":"2026-03-01"}',
];

describe('the same table in different CSV dialects', () => {
  it.each(
    Object.entries({
      clean: CLEAN,
      'with a byte-order mark and CRLF': `\ufeff${CLEAN.replaceAll('\n', '\r\n')}`,
      'with CR and no final line break': CLEAN.trim().replaceAll('\n', '\r'),
      'in UTF-16 with tabs': Buffer.from(`\ufeff${GERMAN.replaceAll(';', '\t')}`, 'utf16le'),
      'from a German Excel': GERMAN,
      'with spaces between thousands': GERMAN.replace('1.200', '1\u202f200'),
      'with commas between thousands': CLEAN.replace('1200.25', '"1,200.25"'),
      'with American dates': CLEAN.replace(/2026-0(\d)-0?(\d+)/g, '$1/$2/2026'),
      'with British dates': CLEAN.replace(/2026-(\d\d)-(\d\d)/g, '$2/$1/2026'),
      'with a sep line': `sep=;\r\n${GERMAN}`,
      'below a title': `Orders of 2026\n\n${CLEAN}`,
      'below a padded title and export details': `Orders;;;\r\nExported;2026-04-01;;\r\n;;;\r\n${GERMAN}`,
      'with blank and empty rows': `${CLEAN.replace('\n2', '\n\n  \n2')},,,\n,,,\n`,
      'with a trailing delimiter': CLEAN.replaceAll('\n', ',\n'),
      'with spaces after the delimiters': CLEAN.replace(/,(?! )/g, ', '),
      'with a repeated header': CLEAN.replace('\n3', '\nid,city,total,day\n3'),
      'in a code fence': `\`\`\`csv\n${CLEAN}\`\`\`\n`,
    }),
  )('%s', async (_, content) => {
    expect(await read(content)).toEqual(RECORDS);
  });
});

it.each<[string, CsvOptions, string]>([
  [
    'zip,phone,n\n01234,+4930123,9007199254740993\n80331,+4930124,-.5',
    {},
    '{"zip":"01234","phone":"+4930123","n":9007199254740993}',
  ],
  [
    'ok,at\nTRUE,1/31/2026 1:05 PM\nfalse,2/1/2026 12:00 AM',
    {},
    '{"ok":true,"at":"2026-01-31 13:05"}',
  ],
  ['a,b\n"say ""hi""\r\nthere",=1+1', {}, '{"a":"say \\"hi\\"\\nthere","b":"=1+1"}'],
  [',a,b\n0,x,y\n1,z,w', {}, '{"column_1":0,"a":"x","b":"y"}'],
  ['name\na;b\nc\nd', {}, '{"name":"a;b"}'],
  ['land,2025,2026\nno,1,2', {}, '{"land":"no","2025":1,"2026":2}'],
  ['a,b\n12E3,x\n10115,y\n10117,z', {}, '{"a":"12E3","b":"x"}'],
  ['a,b\n1.2E3,1e-5', {}, '{"a":1.2E3,"b":1e-5}'],
  ['a,b\n31.02.2026,29.02.2028\n31.01.2026,', {}, '{"a":"31.02.2026","b":"2028-02-29"}'],
  [
    'a,b\n31.01.2026 25:00,31.01.2026 13:00 PM',
    {},
    '{"a":"31.01.2026 25:00","b":"31.01.2026 13:00 PM"}',
  ],
  ['a\tb\n1.234\t0.5', {}, '{"a":1.234,"b":0.5}'],
  ['a\tb\n1.234\tx', { decimal: 'comma' }, '{"a":1234,"b":"x"}'],
  ['a|b\n1.5|12', {}, '{"a":1.5,"b":12}'],
  ['id,b\n1.21209E+18,x', { textColumn: ['id'] }, '{"id":"1.21209E+18","b":"x"}'],
  ['id,b\n1.21209E+18,x', { skipColumn: ['id'] }, '{"b":"x"}'],
  ['a,b\n1.234,x', {}, '{"a":1.234,"b":"x"}'],
  ['a;b\n1.234;2,5', {}, '{"a":1234,"b":2.5}'],
  ['a;b\n1.234;x', { decimal: 'point' }, '{"a":1.234,"b":"x"}'],
  ['a,b\n01/02/2026,x', { dateOrder: 'day-first' }, '{"a":"2026-02-01","b":"x"}'],
  ['a,b\nn/a,1\n2,2\n3,3', { nullValue: 'n/a' }, '{"a":null,"b":1}'],
  ['a,b\n1,31.01.2026', { textColumn: ['*'] }, '{"a":"1","b":"31.01.2026"}'],
  ['x,y\n1,2\n3,4', { headerLine: 2 }, '{"1":3,"2":4}'],
  ['firm,n\nShell,1\nTotal,5', {}, '{"firm":"Shell","n":1}'],
])('reads %j', async (content, options, first) => {
  expect((await read(content, options))[0]).toBe(first);
});

it.each<[string | Buffer, string]>([
  ['', 'the file is empty'],
  ['a,b\n', 'there is no row below the header in line 1'],
  ['1,Oslo\n2,Rome', 'line 1 should name the columns, but "1" looks like data'],
  ['a,a\nx,y', 'line 1 names two columns "a"'],
  ['a,b,c\n"x\ny",2,3\nx,2', 'line 4 has 2 cells, but the header in line 1 has 3'],
  ['a,b,c\nx,2,3\nx,2,3,4', 'line 3 has 4 cells'],
  ['a,b\nx,"open\ny,z', 'invalid CSV: Quote Not Closed'],
  ['a,b\nname,EUR\nx,1\ny,2', 'line 2: column b has numbers, but "EUR" is not one'],
  ['a,b\nx,1.5\ny,2\nTotal,3.5', 'line 4 is a totals row'],
  [
    'a;b\n1.234;x',
    '"1.234" in column a is ambiguous: it is 1.234 (--decimal point) or 1234 (--decimal comma)',
  ],
  [
    'a,b\n01/02/2026,x',
    'it is 2026-02-01 (--date-order day-first) or 2026-01-02 (--date-order month-first)',
  ],
  ['a\tb\n1.200\tx', '"1.200" in column a is ambiguous'],
  ['a|b\n1,200|x', '"1,200" in column a is ambiguous'],
  ['a\n1.200', '"1.200" in column a is ambiguous'],
  [
    Buffer.from('a,b\nx,Krak\xf3w', 'latin1'),
    'line 2 is not valid UTF-8: save the file as UTF-8, or name its encoding with --charset',
  ],
  [Buffer.from('a,b\rx,y\rx,caf\xe9', 'latin1'), 'line 3 is not valid UTF-8'],
  [
    Buffer.from('\xef\xbb\xbfa,b\nx,\xe9\n', 'latin1'),
    'line 2 is not valid UTF-8: save the text as UTF-8',
  ],
  ['orderId,b\n1.21209E+18,x', 'line 2: "1.21209E+18" in column orderId looks like a long number'],
  [Buffer.from('a,b\nx,y', 'utf16le'), 'UTF-16 without a byte-order mark'],
  ['id,Order date\n1,46027', "column Order date holds a spreadsheet's serial numbers"],
  ['id,day\n1,46027', "column day holds a spreadsheet's serial numbers"],
  ['PK\x03\x04', 'the file is a workbook'],
])('rejects %j', async (content, message) => {
  await expect(read(content)).rejects.toThrow(message);
});

it('produces the rows of a file or of standard input, and nothing from an invalid file', async () => {
  await using kafka = await startTestBroker();
  const run = async (words: string[], input = '') => {
    const { stdout, stderr } = await runCommand(
      [...words, '-b', kafka.bootstrapServers],
      [Buffer.from(input)],
    );
    return stdout.toString() + stderr;
  };
  writeFileSync(path, GERMAN);
  await expect(run(['produce', 'orders', '--csv', path, '-'], 'a,b\nx,y\nz')).rejects.toThrow(
    'standard input: line 3',
  );
  await expect(run(['produce', 'orders', '--csv', path, '--key-column', 'no'])).rejects.toThrow(
    'the columns are id, city',
  );
  await expect(run(['produce', 'orders', '--key-column', 'id'])).rejects.toThrow(
    '--key-column requires --csv',
  );
  expect(await run(['produce', 'orders', '--csv', path, '--key-column', 'ID'])).toContain(
    'columns: id (number), city (text), total (number: "10,50" becomes 10.50), day (date: "05.01.2026" becomes 2026-01-05)',
  );
  await run(['produce', 'orders', '--csv', '--key-column', 'id'], CLEAN);
  const lines = RECORDS.map((json, at) => `${at + 1}\t${json}\n`).join('');
  expect(await run(['consume', 'orders', '-x', '--show', 'key'])).toBe(lines + lines);
  expect(await run(['produce', 'names', path])).toContain(
    'not the content of that file: add --csv',
  );
});

it('produces nothing if the topic would refuse one of the rows', async () => {
  const config = { 'cleanup.policy': 'compact', 'max.message.bytes': '2000' };
  await using kafka = await startTestBroker({ topics: { t: { config } } });
  const produce = (rows: string, ...words: string[]) =>
    runCommand(
      ['produce', 't', '--csv', '--key-column', 'id', '-b', kafka.bootstrapServers, ...words],
      [Buffer.from(`id,text\n1,a\n${rows}`)],
    );
  const large = `2,${'x'.repeat(2000)}`;
  await expect(produce(large)).rejects.toThrow(
    /^standard input: line 3: the row needs \d+ bytes, and max.message.bytes of topic t is 2000/,
  );
  await expect(produce(',b')).rejects.toThrow('line 3: the row has no key');
  expect(await kafka.records('t')).toEqual([]);
  await produce(large, '--compression', 'gzip');
  expect(await kafka.records('t')).toHaveLength(2);
});

it('reports a missing topic argument instead of waiting for standard input', async () => {
  await using kafka = await startTestBroker();
  writeFileSync(path, CLEAN);
  await expect(
    runCommand(['produce', '--csv', path, '-b', kafka.bootstrapServers]),
  ).rejects.toThrow('the topic is missing');
});

it('warns of a quantity that a spreadsheet may have rounded', async () => {
  writeFileSync(path, 'paid,ratio\n7,1.5E+3\n1.21209E+18,2.5E-12\n');
  expect((await openCsvTable(path, {})).notes.slice(1)).toEqual([
    expect.stringContaining('line 3: "1.21209E+18" in column paid looks like a long number'),
  ]);
});

it.each([
  ['windows-1250', Buffer.from('a,b\n\xa3\xf3d\x9f,\x80', 'latin1'), '{"a":"Łódź","b":"€"}'],
  ['windows-1252', Buffer.from('a,b\n\x93\xe9\x94,\x80', 'latin1'), '{"a":"“é”","b":"€"}'],
  ['utf-16le', Buffer.from('a,b\nŁ,€', 'utf16le'), '{"a":"Ł","b":"€"}'],
  ['windows-1250', Buffer.from('\ufeffa,b\nŁ,€'), '{"a":"Ł","b":"€"}'],
])('reads --charset %s, unless the file has a mark', async (charset, bytes, json) => {
  expect(await read(bytes, { charset })).toEqual([json]);
});

it('refuses a row above the limit before it parses the file', async () => {
  await expect(read(Buffer.alloc(17 * 2 ** 20, 'a'))).rejects.toThrow(
    'exceeds the limit of 16 MiB',
  );
});

it('stops copying standard input that is not text', async () => {
  await using kafka = await startTestBroker();
  let chunkCount = 0;
  function* zeros() {
    while (chunkCount++ < 1000) yield Buffer.alloc(65_536);
  }
  const words = ['produce', 't', '--csv', '-b', kafka.bootstrapServers];
  await expect(runCommand(words, zeros() as never)).rejects.toThrow('the file is binary');
  expect(chunkCount).toBeLessThan(100);
});
