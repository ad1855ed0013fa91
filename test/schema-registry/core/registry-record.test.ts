/** The `_schemas` records, byte for byte as Confluent Schema Registry writes and reads them. */
import { describe, expect, it } from 'vitest';
import {
  type RegistryRecord,
  readRecord,
  recordKey,
  recordValue,
} from '../../../src/schema/core/registry/registry-record.ts';

const version = {
  subject: 'orders-value',
  version: 2,
  id: 7,
  guid: 'a3b8eb4a-8f2c-9dd6-6cb4-d2ad8a6b1b52',
  md5: null,
  schemaType: 'AVRO' as const,
  schema: '"string"',
  references: [],
  metadata: null,
  ruleSet: null,
  isDeleted: false,
  timestampMs: 5,
};

describe("encodes and decodes records in Confluent's format", () => {
  const cases: readonly (readonly [RegistryRecord, string, string | null])[] = [
    [
      { kind: 'schema', subject: 'orders-value', version: 2, value: version },
      '{"keytype":"SCHEMA","subject":"orders-value","version":2,"magic":1}',
      '{"subject":"orders-value","version":2,"id":7,"schema":"\\"string\\"","deleted":false}',
    ],
    [
      { kind: 'schema', subject: 'a"b', version: 1, value: null },
      '{"keytype":"SCHEMA","subject":"a\\"b","version":1,"magic":1}',
      null,
    ],
    [
      { kind: 'config', subject: null, value: { compatibilityLevel: 'FULL' } },
      '{"keytype":"CONFIG","magic":0}',
      '{"compatibilityLevel":"FULL"}',
    ],
    [
      { kind: 'config', subject: 'orders', value: { normalize: true, compatibilityLevel: 'NONE' } },
      '{"keytype":"CONFIG","subject":"orders","magic":0}',
      '{"subject":"orders","normalize":true,"compatibilityLevel":"NONE"}',
    ],
    [
      { kind: 'mode', subject: 'orders', value: 'IMPORT' },
      '{"keytype":"MODE","subject":"orders","magic":0}',
      '{"subject":"orders","mode":"IMPORT"}',
    ],
    [
      { kind: 'context', context: '.staging', isDeleted: false },
      '{"keytype":"CONTEXT","tenant":"default","context":".staging","magic":0}',
      '{"tenant":"default","context":".staging"}',
    ],
    [
      { kind: 'deleteSubject', subject: 'orders', version: 3 },
      '{"keytype":"DELETE_SUBJECT","subject":"orders","magic":0}',
      '{"subject":"orders","version":3}',
    ],
    [
      { kind: 'clearSubject', subject: 'orders' },
      '{"keytype":"CLEAR_SUBJECT","subject":"orders","magic":0}',
      '{"subject":"orders"}',
    ],
  ];
  for (const [record, key, value] of cases) {
    it(key, () => {
      expect(recordKey(record)).toBe(key);
      expect(JSON.parse(recordValue(record) ?? 'null')).toEqual(JSON.parse(value ?? 'null'));
      const read = readRecord(key, recordValue(record), 5);
      expect(recordKey(read!)).toBe(key);
      expect(recordValue(read!)).toBe(recordValue(record));
    });
  }
});

it('reads keys with a different field order', () => {
  const key = '{"magic":0,"subject":null,"keytype":"CONFIG"}';
  expect(readRecord(key, '{"compatibilityLevel":"FULL"}', 0)).toEqual({
    kind: 'config',
    subject: null,
    value: { compatibilityLevel: 'FULL' },
  });
});

it('takes the GUID of a schema with encrypted metadata from its stored MD5', () => {
  const value = { id: 1, schema: '"int"', md5: 'o7jrSo8sndZstNKtimsbUg==' };
  const key = '{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}';
  const read = readRecord(key, JSON.stringify(value), 0);
  expect(read).toMatchObject({ value: { guid: 'a3b8eb4a-8f2c-9dd6-6cb4-d2ad8a6b1b52' } });
});

it('skips records without effect, and throws on one that is not a registry record', () => {
  expect(readRecord('{"keytype":"NOOP","magic":0}', null, 0)).toBeNull();
  expect(readRecord('{"keytype":"OF_TOMORROW"}', '{}', 0)).toBeNull();
  expect(() => readRecord('orders', '{}', 0)).toThrow();
});
