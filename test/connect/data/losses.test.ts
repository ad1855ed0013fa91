/** Java's lossy rules give Java's results, but never silently. */
import { expect, it } from 'vitest';
import { parseJson } from '../../../src/base/json/lossless-json.ts';
import { JSON_CONVERTER } from '../../../src/connect/data/converters/json-converter.ts';
import { SIMPLE_CONVERTERS } from '../../../src/connect/data/converters/simple-converters.ts';
import { DataError } from '../../../src/connect/data/errors.ts';
import { readJsonData } from '../../../src/connect/data/formats/json-schema-reader.ts';
import { type ConverterPlugin, createConverter } from '../../../src/connect/data/plugin.ts';
import type { ConnectRecord } from '../../../src/connect/data/record.ts';
import { TIMESTAMP_CONVERTER } from '../../../src/connect/data/transforms/timestamp-converter.ts';

function warningsOf(plugin: ConverterPlugin, settings: Record<string, string>, text: string) {
  const warnings: string[] = [];
  const converter = createConverter(plugin, settings, 'header', (it) => warnings.push(it));
  for (const _ of [1, 2]) converter.decode('t', Buffer.from(text));
  return warnings;
}

it.each([
  [null, '{"a":[9223372036854775808]}', 1],
  [null, '{"a":[9223372036854775807,-9223372036854775808,-0,0.1]} \n', 0],
  [null, '{"a":1}\n{"a":2}', 1],
  [null, '1e999', 1],
  ['int8', '128', 1],
  ['int8', '-128', 0],
  ['int32', '1.5', 1],
  ['int32', '1.0e3', 0],
  ['int64', '"12"', 1],
  ['boolean', '"true"', 1],
  ['boolean', 'false', 0],
  ['string', '12', 1],
  ['bytes', '12', 1],
  ['array', '12', 1],
  ['array', '[12]', 0],
])('JsonConverter reads the %s %j with %i warnings', (type, text, count) => {
  const schema = JSON.stringify({ type, optional: true, items: { type: 'int8' } });
  const settings = { 'schemas.enable': String(type !== null), 'schema.content': schema };
  expect(warningsOf(JSON_CONVERTER, settings, text)).toHaveLength(count);
});

it.each([
  ['007', 1],
  ['1,2', 1],
  ['1234567.891', 1],
  ['2024-02-30', 1],
  ['7', 0],
  ['0.1', 0],
  ['[1, 2]', 0],
  ['{"a": "b"}', 0],
  ['2024-02-29', 0],
  ['7f3a "x"', 0],
])('SimpleHeaderConverter reads %j with %i warnings', (text, count) => {
  const plugin = SIMPLE_CONVERTERS.find((it) => it.className.endsWith('HeaderConverter'))!;
  expect(warningsOf(plugin, {}, text)).toHaveLength(count);
});

it.each([
  ['yyyy-MM-dd', '2023-02-29', true],
  ['yyyy-MM-dd', '2024-02-29', false],
  ['yyyy-MM-dd', '2024-12-31', false],
  ['yyyy-MM-dd', '2024-31-12', true],
  ['YYYY-MM-dd', '2024-06-15', true],
  ['HH:mm:ss.SSS', '23:59:59.999', false],
  ['HH:mm:ss.SSS', '10:00:00.123456', true],
])('the pattern %s changes %s: %s', (pattern, text, isChanged) => {
  const warnings: string[] = [];
  const plugin = TIMESTAMP_CONVERTER[1]!;
  const config = plugin.config.parse({ format: pattern, 'target.type': 'unix' });
  plugin.create(config, (it) => warnings.push(it))({
    value: { schema: null, value: text },
  } as ConnectRecord);
  expect(warnings.length > 0).toBe(isChanged);
});

it('JsonSchemaConverter rejects an integer that would wrap around', () => {
  expect(() => readJsonData({ type: 'int64' }, parseJson('9223372036854775808'))).toThrow(
    DataError,
  );
});
