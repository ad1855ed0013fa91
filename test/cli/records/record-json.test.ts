import { describe, expect, it } from 'vitest';
import { parseRecordJson } from '../../../src/cli/records/record-json.ts';
import type { FetchedRecord } from '../../../src/client/consumer/fetched-batch.ts';
import { recordJson } from '../../../src/client/copy/record-line.ts';
import type { ProducerRecord } from '../../../src/client/producer/producer-types.ts';

const DEFAULTS = { key: null, timestampMs: 5 };

function parse(line: string): ProducerRecord | null {
  return parseRecordJson(Buffer.from(line), 'utf8', DEFAULTS);
}

describe('records as JSON', () => {
  it('records survive a JSON round trip', () => {
    const record: FetchedRecord = {
      topic: 'topic',
      partition: 2,
      timestampType: 0,
      offset: 41,
      timestamp: 1_700_000_000_000,
      key: Buffer.from('k'),
      value: Buffer.from('välue'),
      headers: [
        { key: 'a', value: Buffer.from('1') },
        { key: 'b', value: null },
      ],
    };
    for (const encoding of ['utf8', 'base64', 'hex'] as const) {
      const line = Buffer.from(recordJson(record, encoding));
      const { key, value, headers, partition, timestamp } = record;
      expect(parseRecordJson(line, encoding, DEFAULTS)).toEqual({
        ...{ key, value, headers, partition },
        timestampMs: timestamp,
      });
    }
  });

  const values: readonly (readonly [string, string | null])[] = [
    ['{"value":null}', null],
    ['{"value":""}', ''],
    ['{"value":"a\\u00e9\\n\\"b"}', 'aé\n"b'],
    ['{ "VALUE" : 9007199254740993 }', '9007199254740993'],
    ['{"value":10.00,"key":null}', '10.00'],
    ['{"value":true}', 'true'],
    [
      '{"value": {"id": 1e400, "}": ["]", {"a\\"": -0}]} }',
      '{"id": 1e400, "}": ["]", {"a\\"": -0}]}',
    ],
    ['{"value":[ ]}', '[ ]'],
  ];
  for (const [line, value] of values) {
    it(`parses the value of ${line}`, () => {
      expect(parse(line)?.value?.toString() ?? null).toBe(value);
    });
  }

  const headers: readonly (readonly [string, string])[] = [
    ['{"h":"x"}', 'h=x'],
    ['{"2":"b","1":"a","1":10.0}', '2=b 1=a 1=10.0'],
    ['[{"key":"a","value":"1"},{"value":null,"key":"b"}]', 'a=1 b=null'],
    ['[{"a":"1"},{"b":"2","c":"3"}]', 'a=1 b=2 c=3'],
    ['null', ''],
    ['[]', ''],
  ];
  for (const [json, expected] of headers) {
    it(`parses the headers ${json}`, () => {
      const record = parse(`{"value":"v","headers":${json}}`);
      const text = record?.headers.map(({ key, value }) => `${key}=${value?.toString() ?? null}`);
      expect(text?.join(' ')).toBe(expected);
    });
  }

  const times: readonly (readonly [string, number])[] = [
    ['1700000000000', 1_700_000_000_000],
    ['"1700000000000"', 1_700_000_000_000],
    ['"2026-01-01T00:00:00Z"', 1_767_225_600_000],
    ['"2026-01-01 01:00:00.5+01:00"', 1_767_225_600_500],
    ['null', 5],
    ['-1', 5],
  ];
  for (const [json, expected] of times) {
    it(`parses the timestamp ${json}`, () => {
      expect(parse(`{"value":"v","timestamp":${json}}`)?.timestampMs).toBe(expected);
    });
  }

  it('skips blank lines', () => {
    for (const line of ['', '  \t', '\r']) expect(parse(line)).toBeNull();
  });

  const refused: readonly (readonly [string, string])[] = [
    ['nonsense', 'invalid JSON'],
    ['[1]', 'expected an object'],
    ['{}', 'the field "value" is missing: use {"value": null} for a null value'],
    [
      '{"valeu":"b"}',
      'unknown field valeu: expected one of value, key, headers, partition, timestamp',
    ],
    ['{"value":"\\ud800"}', 'has a lone surrogate'],
    ['{"value":1,"headers":{"\\ud800":""}}', 'has a lone surrogate'],
    ['{"value":1,"Value":2}', 'field value occurs more than once'],
    ['{"value":1,"headers":"a=b"}', 'headers must be {"name": "value"}'],
    ['{"value":1,"headers":["a","b"]}', 'headers must be {"name": "value"}'],
    ['{"value":1,"headers":[{"key":"a"}]}', 'headers must be {"name": "value"}'],
    ['{"value":1,"headers":[{"key":"a","value":"b","c":1}]}', 'headers must be {"name": "value"}'],
    ['{"value":1,"partition":-1}', 'partition must be a whole number, got -1'],
    ['{"value":1,"partition":"x"}', 'partition must be a whole number, got "x"'],
    ['{"value":1,"timestamp":"2026-01-01T00:00:00"}', 'a time with a zone'],
    ['{"value":1,"timestamp":"2024-02-30T00:00:00Z"}', 'a date that does not exist'],
    ['{"value":1,"timestamp":"yesterday"}', 'timestamp must be milliseconds'],
    ['{"value":1,"timestamp":1.5}', 'timestamp must be milliseconds'],
    ['{"value":1,"timestamp":[5]}', 'timestamp must be milliseconds'],
    ['{"value":1,"timestamp":""}', 'timestamp must be milliseconds'],
  ];
  for (const [line, reason] of refused) {
    it(`rejects ${line}`, () => expect(() => parse(line)).toThrow(reason));
  }

  it('rejects invalid UTF-8', () => {
    const line = Buffer.from('{"value":"café"}', 'latin1');
    expect(() => parseRecordJson(line, 'utf8', DEFAULTS)).toThrow('invalid UTF-8');
  });
});
