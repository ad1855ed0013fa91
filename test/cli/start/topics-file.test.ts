/** The file of `--topics`, as people write and save it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readTopicsFile } from '../../../src/testing/seeding/topics-file.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const directory = temporaryDirectory();
const path = join(directory, 'topics.json');

function read(content: string | Buffer) {
  writeFileSync(path, content);
  return readTopicsFile(path).topics;
}

it('gives the same topics with a BOM, CRLF or UTF-16', () => {
  const text = '{\n  "orders": { "partitions": 3, "records": [{ "value": "é" }] }\n}\n';
  const clean = read(text);
  expect(clean).toMatchObject({ orders: { partitions: 3, records: [{ value: 'é' }] } });
  expect(read(`\ufeff${text.replaceAll('\n', '\r\n')}`)).toEqual(clean);
  expect(read(Buffer.from(`\ufeff${text}`, 'utf16le'))).toEqual(clean);
});

it('refuses a file that Windows has saved as ANSI, whose code page is unknown', () => {
  const bytes = Buffer.from(
    '{ "a": {\r\n"records": [{ "value": "\x93caf\xe9\x94 5 \x80" }] } }',
    'latin1',
  );
  expect(() => read(bytes)).toThrow(`${path}: line 2 is not valid UTF-8: save the text as UTF-8`);
});

it('keeps each value of a repeated header, and accepts a field that is repeated unchanged', () => {
  const record = '{ "value": "x", "value": "x", "headers": { "h": "1", "h": ["2", null] } }';
  expect(read(`{ "a": { "records": [${record}] } }`)).toMatchObject({
    a: { records: [{ value: 'x', headers: { h: ['1', '2', null] } }] },
  });
});

it('keeps a name that a value repeats, and takes the last of a repeated setting', () => {
  const value = String.raw`{ "n": "\u00e9\ud83d\ude00\/", "n": "\\u0041\u000a" }`;
  const { a } = read(
    `{ "a": { "partitions": 1, "partitions": 3, "records": [{ "value": ${value} }] } }`,
  );
  const text = String.raw`{"n":"é😀/","n":"\\u0041\n"}`;
  expect(a).toMatchObject({ partitions: 3, records: [{ value: { text } }] });
});

it('refuses a value that is nested too deeply', () => {
  const value = '['.repeat(600) + ']'.repeat(600);
  expect(() => read(`{ "a": { "records": [{ "value": ${value} }] } }`)).toThrow('500 levels');
});

it('keeps every digit of a config', () => {
  const { orders } = read('{ "orders": { "config": { "retention.ms": 9223372036854775807 } } }');
  expect(orders!.config).toEqual({ 'retention.ms': '9223372036854775807' });
});

it.each([
  ['orders:\n  partitions: 3', 'topics.json is not JSON'],
  ['# topics\n---\norders:\n  partitions: 3', 'it looks like YAML'],
  ['- name: orders', 'it looks like YAML'],
  ['{\r\n  "a": {},\r\n}', 'line 3, column 1: expected a name in double quotes'],
  ['{\n  // a comment\n  "a": {}\n}', 'line 2, column 3'],
  ['{\n  "a": { "partitions": three }\n}', 'line 2, column 24'],
  ['{ "a": { "replicationFactor": 65537 } }', 'replicationFactor must be an integer from 1'],
  ['[{ "name": "orders" }]', 'expected an object of topics'],
  ['{ "a": {}, "a": {} }', 'topic a is listed twice'],
  ['{ "a": { "records": [{ "value": "x" }], "records": [] } }', 'field records occurs more'],
  ['{ "a": { "records": [{ "value": "x", "value": "y" }] } }', 'field value occurs more'],
  ['{ "a": { "records": [{ "value": "\\ud800" }] } }', 'value has a lone surrogate'],
  ['{ "a": { "records": [{ "value": "", "headers": { "h": "\\udc00" } }] } }', 'lone surrogate'],
  ['{ "a": { "records": [{ "value": "", "headers": { "\\udc00": "" } }] } }', 'lone surrogate'],
  ['{ "a": 3 }', 'topic a must be an object'],
  ['{ "a": { "partition": 3 } }', 'partition'],
  ['{ "a": { "config": { "cleanup.policy": ["compact"] } } }', 'topic a: cleanup.policy must be'],
  ['{ "a": { "records": [{ "vlaue": 1 }] } }', 'vlaue'],
  [
    '{ "a": { "records": [{ "value": "x" }, {}] } }',
    'topic a: record 2: a record requires a value',
  ],
  ['{ "topics": [{ "name": "a" }] }', 'expected an object of topics'],
])('refuses %s', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

const RESOURCE = JSON.stringify({
  apiVersion: 'kafka.strimzi.io/v1beta2',
  kind: 'KafkaTopic',
  metadata: { name: 'orders' },
});

it.each([
  [
    'YAML',
    '---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  name: orders',
  ],
  ['JSON', RESOURCE],
  ["yq's output for several documents", `${RESOURCE}\n${RESOURCE}`],
  ["kubectl's list", `{ "apiVersion": "v1", "items": [${RESOURCE}], "kind": "List" }`],
])("names both formats for Strimzi's resources as %s", (_, text) => {
  expect(() => read(text)).toThrow(/Strimzi's KafkaTopic resources.* JSON such as \{ "orders"/);
});

it("does not mistake a record's value for one of Strimzi's resources", () => {
  expect(() => read(`{ "a": { "records": [{ "vlaue": ${RESOURCE} }] } }`)).toThrow('vlaue');
});
