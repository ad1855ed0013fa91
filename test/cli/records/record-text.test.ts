import { describe, expect, it } from 'vitest';
import { tableText } from '../../../src/cli/output.ts';
import {
  decodeText,
  recordFormatter,
  toByteText,
  withEscapes,
} from '../../../src/cli/records/record-text.ts';
import type { FetchedRecord } from '../../../src/client/consumer/fetched-batch.ts';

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

describe('records as text', () => {
  it('formats records with a kcat format string', () => {
    const format = withEscapes('%t %p %o %k=%s [%h] %T %K %S %% %%x\\t\\x41\\n');
    expect(recordFormatter(format, 'utf8')(record)).toBe(
      toByteText('topic 2 41 k=välue [a=1,b=NULL] 1700000000000 1 6 % %x\tA\n'),
    );
  });

  it('preserves arbitrary bytes', () => {
    const value = Buffer.from([0x63, 0xe9, 0x00, 0xff]);
    const format = withEscapes(toByteText('é\\xff%s'));
    const text = recordFormatter(format, 'utf8')({ ...record, value });
    expect(Buffer.from(text, 'latin1').toString('hex')).toBe('c3a9ff63e900ff');
  });

  it('a null key or value is empty, and its size is -1', () => {
    const tombstone = { ...record, key: null, value: null };
    expect(recordFormatter('(%k)(%s)%K%S', 'utf8')(tombstone)).toBe('()()-1-1');
  });

  it('rejects invalid base64 and hex', () => {
    expect(decodeText('YWI_ cQ==', 'base64')).toEqual(Buffer.from([0x61, 0x62, 0x3f, 0x71]));
    for (const text of ['a', 'YWJj!', '====']) {
      expect(() => decodeText(text, 'base64')).toThrow('is not base64');
    }
    for (const text of ['abc', 'xy']) {
      expect(() => decodeText(text, 'hex')).toThrow('is not hexadecimal');
    }
  });
});

describe('tables', () => {
  it('aligns table text to the left and numbers to the right', () => {
    const text = tableText(
      ['NAME', 'COUNT'],
      [
        ['a', 10],
        ['long name', 5],
        ['none', null],
      ],
    );
    expect(text).toBe('NAME       COUNT\na             10\nlong name      5\nnone           -');
  });

  it('aligns wide characters and combining marks by their width in a terminal', () => {
    const rows = ['注文', 'e\u0301', '🙂', 'é'].map((it) => [it, 'x']);
    expect(tableText(['KEY', 'V'], rows)).toBe('KEY   V\n注文  x\ne\u0301     x\n🙂    x\né     x');
  });
});
