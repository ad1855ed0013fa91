import { expect, it } from 'vitest';
import { decodeMessage } from '../../../../src/connect/connectors/debezium/postgres/replication/pgoutput.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

it.each([
  ['49 00004001 4e 0003 6e 75 74 00000002 6162', { after: [null, undefined, 'ab'] }],
  ['4f 0000000000000007 6e6f6465 00', { originLsn: 7n, name: 'node' }],
  ['4d 01 0000000000000007 70 00 00000002 6162', { prefix: 'p', content: Buffer.from('ab') }],
])('decodes the pgoutput message %s, and refuses every part of it', (text, expected) => {
  const bytes = hex(text);
  expect(decodeMessage(bytes, 0)).toMatchObject(expected);
  for (let size = 0; size < bytes.length; size++) {
    expect(() => decodeMessage(bytes.subarray(0, size), 0)).toThrow('message that ends early');
  }
});
