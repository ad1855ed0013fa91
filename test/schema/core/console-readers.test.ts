import { expect, it } from 'vitest';
import { parseJson } from '../../../src/base/json/lossless-json.ts';
import { newLineReader } from '../../../src/cli/kafka-tools/records/line-reader.ts';
import { printAsJackson } from '../../../src/schema/core/console-readers.ts';

// Jackson 2.21 printed these, with the settings of Confluent's `ObjectMapper`.
it.each([
  [
    '[1e1, 1.50, -0, -0.0, 0.0000001, 0.000001, 12.5e-1, 1.5E+3, 0e5, 100e-2, 12345678901234567890123]',
    '[1E+1,1.50,0,0.0,1E-7,0.000001,1.25,1.5E+3,0E+5,1.00,12345678901234567890123]',
  ],
  [
    '{"b": 1, "a": "\\u00e9\\/\\u001f\\b\\\\u001f😀", "b": null}',
    '{"b":null,"a":"é/\\u001F\\b\\\\u001f\\uD83D\\uDE00"}',
  ],
])('the reader for JSON Schema rewrites %s as Jackson does', (given, printed) => {
  expect(printAsJackson(parseJson(given))).toBe(printed);
});

it("a line reader ignores separators after the last header, as Java's split does", () => {
  const parse = newLineReader(new Map([['parse.headers', 'true']]));
  expect(parse(Buffer.from('a:1,,\tv'), 1)?.headers).toEqual([
    { key: 'a', value: Buffer.from('1') },
  ]);
});
