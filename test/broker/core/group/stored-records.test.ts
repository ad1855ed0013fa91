/** The coordinators read the records of earlier releases, and refuse values that a later release has written. */
import { expect, it } from 'vitest';
import { decodeGroupRecord } from '../../../../src/broker/core/group/group-record-codec.ts';
import { readSubscribedTopics } from '../../../../src/broker/core/group/subscription.ts';
import { decodeShareStateRecord } from '../../../../src/broker/core/share-state/share-state-record-codec.ts';
import { subscription } from './subscription-bytes.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const OFFSET_KEY = '0001 67 0001 74 00000002';
const SHARE_KEY = `0001 67 ${'11'.repeat(16)} 00000002`;

it('an offset commit of key type 0 and version 0 is read', () => {
  const value = hex('0000 0000000000000009 0001 6d 0000000000000005');
  expect(decodeGroupRecord(hex(`0000 ${OFFSET_KEY}`), value, -1)).toMatchObject({
    ...{ kind: 'offsetCommit', groupId: 'g', topic: 't', partition: 2 },
    value: { offset: 9, metadata: 'm', commitTimestampMs: 5, expireTimestampMs: null },
  });
});

it('a member in group metadata of version 0 has its session timeout as its rebalance timeout', () => {
  const member = '0001 6d 0001 63 0001 68 00002710 00000000 00000000';
  const value = hex(`0000 0001 63 00000001 0001 72 0001 6d 00000001 ${member}`);
  expect(decodeGroupRecord(hex('0002 0001 67'), value, -1)).toMatchObject({
    value: { members: [{ sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 }] },
  });
});

it.each([
  ['offset commit record version 5', `0001 ${OFFSET_KEY}`, '0005'],
  ['offset commit record version -1', `0001 ${OFFSET_KEY}`, 'ffff'],
  ['group metadata record version 5', '0002 0001 67', '0005'],
  ['group metadata record version -1', '0002 0001 67', 'ffff'],
  ['consumer group record version 1', '0003 0001 67', '0001'],
])('an unknown %s is an error', (message, key, value) => {
  expect(() => decodeGroupRecord(hex(key), hex(value), -1)).toThrow(`unknown ${message}`);
});

it('share state of an unknown version is an error, and of an unknown type is skipped', () => {
  const decode = (type: string, value: Buffer | null) =>
    decodeShareStateRecord(hex(`${type} ${SHARE_KEY}`), value);
  for (const type of ['0000', '0001'])
    expect(() => decode(type, hex('0001'))).toThrow('unknown share state record version 1');
  expect(decode('0002', hex('0000'))).toBeUndefined();
  expect(decode('0001', null)).toBeUndefined();
});

it('a subscription that is cut off within its topics has no known topics', () => {
  const whole = subscription(['ab', '']).subarray(0, -4);
  expect(readSubscribedTopics(whole)).toEqual(['ab', '']);
  for (let end = 0; end < whole.length; end++)
    expect(readSubscribedTopics(whole.subarray(0, end))).toBeNull();
  for (const text of ['ffff 00000000', '0000 ffffffff', '0000 00000001 ffff'])
    expect(readSubscribedTopics(hex(text))).toBeNull();
  expect(readSubscribedTopics(hex('0000 00000000'))).toEqual([]);
});
