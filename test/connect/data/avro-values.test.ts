/** The Connect values of Avro payloads that Connect's own converter does not write. */
import { expect, it } from 'vitest';
import { avroFormat } from '../../../src/connect/data/formats/avro-format.ts';
import { literalText } from '../../../src/connect/data/text/value-text.ts';

const format = avroFormat({
  hasMetadata: true,
  isEnhanced: false,
  scrubsNames: false,
  replaceNullWithDefault: true,
});
const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const ENTRY = record('io.confluent.connect.avro.MapEntry', {
  key: 'int',
  value: { type: 'int', logicalType: 'date' },
});

function decode(type: unknown, hex: string): string {
  const payload = Buffer.from(hex.replaceAll(' ', ''), 'hex');
  const { schema, value } = format.open(JSON.stringify(type), []).decode(payload);
  return literalText(schema, value);
}

it.each<[unknown, string, string]>([
  ['int', 'ff ff ff ff 0f', '-2147483648'],
  [['null', 'int', 'string'], '04 02 61', '{"int":null,"string":"a"}'],
  [{ type: 'array', items: ENTRY }, '02 06 02 00', '{3:1970-01-02}'],
  // Confluent's converter ignores trailing bytes.
  ['int', '02 00', '1'],
])('decodes the Avro type %j from %s', (type, hex, text) => {
  expect(decode(type, hex)).toBe(text);
});

it('refuses an int of more than 32 bits, instead of dropping the high bits', () => {
  expect(() => decode('int', '82 80 80 80 20')).toThrow('4294967297 does not fit in 32 bits');
});

it('refuses a value that is nested too deeply, instead of overflowing the stack', () => {
  const list = record('Node', { next: ['null', 'Node'] });
  expect(() => decode(list, '02'.repeat(200_000))).toThrow('the value is nested too deeply');
});
