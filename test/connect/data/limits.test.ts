/** Inputs that the recorded cases lack: extreme ones, and sequences of records through one converter. */
import { expect, it } from 'vitest';
import { JSON_CONVERTER } from '../../../src/connect/data/converters/json-converter.ts';
import type { Data } from '../../../src/connect/data/data.ts';
import { DataError } from '../../../src/connect/data/errors.ts';
import { createConverter } from '../../../src/connect/data/plugin.ts';
import { parseLiteral } from '../../../src/connect/data/text/parse-literal.ts';

function decoder(settings: Record<string, string> = {}) {
  const converter = createConverter(JSON_CONVERTER, settings, 'value');
  return (input: string | Buffer) => converter.decode('t', Buffer.from(input)) as Data;
}

it('JsonConverter reuses the schema of earlier envelopes, and still checks each envelope', () => {
  const decode = decoder();
  const envelope = (type: string, rest: string) =>
    decode(`{"schema":{"type":"${type}"},"payload":${rest}}`);
  const [first, second, other, third] = [
    envelope('int8', '1'),
    envelope('int8', '2'),
    envelope('int64', '3'),
    envelope('int8', '4'),
  ];
  expect([first.value, second.value, other.value, third.value]).toEqual([1, 2, 3n, 4]);
  expect(new Set([first.schema, second.schema, third.schema]).size).toBe(1);
  expect(() => envelope('int8', '1,"more":2')).toThrow('may not contain additional fields');
  expect(() => envelope('int8', '')).toThrow(DataError);
});

it('JsonConverter reads a byte order mark and UTF-16, and rejects invalid UTF-8', () => {
  const decode = decoder({ 'schemas.enable': 'false' });
  const little = () => Buffer.from('\ufeff"ü"', 'utf16le');
  const inputs = ['\ufeff"ü"', little(), little().swap16(), little().subarray(2)];
  expect(inputs.map((input) => decode(input).value)).toEqual(['ü', 'ü', 'ü', 'ü']);
  expect(() => decode(Buffer.from('"ü"', 'latin1'))).toThrow(DataError);
});

it('JsonConverter rejects deep nesting, and does not expand a huge exponent', () => {
  expect(() => decoder()('['.repeat(100_000))).toThrow('nested more than');
  expect(decoder()('{"schema":{"type":"int64"},"payload":1e999999999}').value).toBe(0n);
});

it.each([
  ['deep nesting', '['.repeat(1_000_000)],
  ['a huge exponent', '1e999999999'],
  ['a million digits', '9'.repeat(1_000_000)],
])('a header with %s stays a string', (_, text) => {
  expect(parseLiteral(text).value).toBe(text);
});
