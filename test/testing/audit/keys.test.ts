/** The audit's rule for keys that two producers send to different partitions. */
import { crc32 } from 'node:zlib';
import { Partitioners } from 'kafkajs';
import { expect, it } from 'vitest';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import { batchOf } from '../../simulator/topics.ts';
import { NAME } from './core-events.ts';

const PARTITIONS = 7;
const partitionMetadata = Array.from({ length: PARTITIONS }, (_, partitionId) => ({ partitionId }));
type Place = (key: string) => number;
const java: Place = (key) =>
  Partitioners.DefaultPartitioner()({ partitionMetadata, message: { key } } as never);
const librdkafka: Place = (key) => crc32(key) % PARTITIONS;
/** Eight keys on which the two disagree. The long ones differ only at their ends. */
const KEYS = Array.from({ length: 20 }, (_, n) => `${n}`.padStart(n % 2 === 0 ? 1 : 40, 'k'))
  .filter((key) => java(key) !== librdkafka(key))
  .slice(0, 8);

/** One connection, which sends each key once for each of `places`. */
type Writer = [clientId: string, places: Place[], keys?: string[], partitionCount?: number];

function risksOf(writers: Writer[]) {
  const audit = new Audit();
  let offset = 0;
  for (const [clientId, places, keys = KEYS, partitionCount = PARTITIONS] of writers) {
    const client = { clientId, connection: { isOpen: true } };
    for (const place of places)
      for (const key of keys) {
        const bytes = batchOf(['', key].map((key) => ({ key, value: '' })));
        const batch = {
          client,
          name: { ...NAME, partition: place(key) },
          acks: -1,
          bytes,
          transaction: null,
          append: null,
        };
        audit.apply({
          type: 'appended',
          batch,
          append: { firstOffset: offset++, lastOffset: offset++, isDuplicate: false },
          partitionCount,
        });
      }
  }
  return audit.report(0).risks;
}

// biome-ignore format: one case a line
it.each<[string, number, ...Writer[]]>([
  ['two partitioners', 8, ['a', [java, java]], ['b', [librdkafka]]],
  ['a known and an unknown partitioner', 8, ['a', [java]], ['b', [(key) => (java(key) + 1) % PARTITIONS]]],
  ['a third producer that disagrees', 8, ['a', [java]], ['b', [java]], ['c', [librdkafka]], ['d', [java]]],
  ['two partitioners with one client id', 8, ['a', [java]], ['a', [librdkafka]]],
  ['too few keys with one client id', 0, ['a', [java]], ['a', [librdkafka], KEYS.slice(1)]],
  ['one partitioner', 0, ['a', [java]], ['b', [java]]],
  ['chosen partitions', 0, ['a', [() => 0]], ['b', [() => 1]]],
  ['a first producer that spreads its keys', 0, ['a', [java, librdkafka]], ['b', [librdkafka]]],
  ['a second producer that spreads its keys', 0, ['a', [java]], ['b', [librdkafka, java]]],
  ['a new partition', 0, ['a', [java]], ['b', [librdkafka], KEYS, PARTITIONS + 1], ['c', [librdkafka]]],
])('with %s, the audit reports %i split keys', (_name, count, ...writers) => {
  expect(risksOf(writers).reduce((sum, { recordCount }) => sum + recordCount, 0)).toBe(count);
});

it('a split key is reported at its second write, with both partitioners', () => {
  // FNV-1a of "foobar" is 0xbf9cf968, which sarama takes as a negative number.
  const partition = (2 ** 32 - 0xbf9cf968) % PARTITIONS;
  expect(
    risksOf([
      ['a', [librdkafka], ['foobar']],
      ['b', [() => partition], ['foobar']],
    ]),
  ).toMatchObject([
    {
      kind: 'keySplit',
      clientId: 'b',
      partition,
      offsets: [{ first: 3, last: 3 }],
      sentence: expect.stringMatching(/sarama.*librdkafka/),
    },
  ]);
});
