/** Consumers read records that only the remote tier has. */
import { describe, expect, it } from 'vitest';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { batchSizeBytes, setBaseOffset } from '../../../src/protocol/records/record-batch.ts';
import { batchOf, FETCH_BY_NAME, fetch, produce, valuesOf } from '../../simulator/topics.ts';
import {
  endTransaction,
  initProducer,
  produceInTransaction,
  readCommitted,
  TRANSACTION_PROPERTIES,
} from '../../simulator/transactions.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { SEGMENTS, TieredBench, timeOf, VALUES } from './tiered-bench.ts';

const tiered = (): TieredBench => new TieredBench().fill(SEGMENTS).untilTiered();

function sharedBench(): TieredBench {
  const properties = { 'share.coordinator.state.topic.num.partitions': '1' };
  return new TieredBench({}, properties).fill(SEGMENTS).untilTiered();
}

/** Returns the partition in the first ShareFetch response of a new group. */
function shareFetch(bench: TieredBench, reset: string) {
  const { sim, topicId } = bench;
  bench.configure({ 'share.auto.offset.reset': reset }, ConfigResourceType.GROUP, 'g');
  sim.requestOnce('FindCoordinator', 6, { keyType: 2, coordinatorKeys: [`g:${topicId}:0`] });
  const state = [{ topicId, partitions: [{ partition: 0, stateEpoch: 1, startOffset: -1 }] }];
  sim.requestOnce('InitializeShareGroupState', 0, { groupId: 'g', topics: state });
  const { responses } = sim.requestOnce('ShareFetch', 2, {
    ...{
      groupId: 'g',
      memberId: 'm',
      maxWaitMs: 5000,
      minBytes: 1,
      maxBytes: 1000,
      maxRecords: 9,
      batchSize: 9,
    },
    topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }],
  });
  return responses[0]!.partitions[0]!;
}

describe('a tiered partition', () => {
  it('serves uploaded segments whose local files were removed', () => {
    const bench = new TieredBench({ 'local.retention.ms': '-2', 'local.retention.bytes': '-2' });
    const { sim } = bench.fill(SEGMENTS);
    sim.runUntil(() => bench.log.uploadedEndOffset === 5, 'the uploads');
    sim.stop();
    for (const { file } of bench.log.segments.all.slice(0, 2)) sim.disk.remove(file.path);
    sim.restart('process');
    expect(bench.fetch(0).errorCode).not.toBe(ErrorCode.CORRUPT_MESSAGE);
    sim.runUntil(() => bench.log.damage.length === 0, 'the check of the uploads');
    expect(bench.values()).toEqual(VALUES);
    expect([...sim.broker.findings.values()]).toEqual([]);
  });

  it('serves every record and every kind of offset, also after a restart', () => {
    const bench = tiered();
    for (const kind of ['clean', 'process'] as const) {
      expect(bench.values()).toEqual(VALUES);
      expect(valuesOf(bench.fetch(3))).toEqual(['d']);
      expect([-1, -2, -3, -4, -5, -6].map((it) => bench.offsetOf(it))).toEqual([6, 0, 5, 5, 4, 5]);
      const times = [0, timeOf(1), timeOf(2) + 1, timeOf(4) + 1, timeOf(9)];
      expect(times.map((it) => bench.offsetOf(it))).toEqual([0, 1, 3, 5, -1]);
      bench.sim.restart(kind);
    }
  });

  it('returns batches that span the blocks in which it is read, within the size limit', () => {
    const values = [...'abcd'].map((letter) => letter.repeat(700_000));
    const bench = new TieredBench().fill([values]).untilTiered();
    expect(valuesOf(bench.fetch(1, { maxBytes: 1 })).map((it) => it === values[1])).toEqual([true]);
    expect(bench.values().join() === [...values, 'last'].join()).toBe(true);
    expect(
      bench.store.requests.filter(({ kind, key }) => kind === 'get' && key.endsWith('.log')),
    ).toHaveLength(3);
  });

  it.each([
    ['a later remote segment', 2],
    ['a local segment', 0],
  ])('hides an aborted transaction whose marker is in %s', (_, rollsAfterMarker) => {
    const bench = new TieredBench({}, TRANSACTION_PROPERTIES);
    const { sim } = bench;
    const connection = sim.connect();
    const producer = initProducer(sim, connection, 'x');
    produceInTransaction(sim, connection, producer, 't', 0, ['aborted']);
    bench.fill([['a'], ['b']], 'c');
    sim.runFor(500);
    expect(bench.storedOffsets(), 'an open transaction is not uploaded').toEqual([]);
    endTransaction(sim, connection, producer, false);
    sim.runUntil(() => bench.log.lastStableOffset === 5);
    bench.fill(Array(rollsAfterMarker).fill([]), 'd').untilTiered();
    expect(readCommitted(sim, connection, 't', 0)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('starts a share group at a time in the remote tier', () => {
    const bench = sharedBench();
    const { clock } = bench.sim;
    clock.advance(timeOf(62) - 500 - clock.wallMs);
    expect(shareFetch(bench, 'by_duration:PT60S').acquiredRecords).toMatchObject([
      { firstOffset: 2, lastOffset: 3 },
    ]);
  });

  it('returns no records while consumers are above the fetch quota', () => {
    const bench = tiered();
    bench.configure(
      { 'remote.log.manager.fetch.max.bytes.per.second': '10' },
      ConfigResourceType.BROKER,
      '',
    );
    expect(valuesOf(bench.fetch(0))).toEqual(['a', 'b']);
    expect(bench.fetch(2)).toMatchObject({ errorCode: ErrorCode.NONE, records: { length: 0 } });
    bench.sim.clock.advance(12_000);
    expect(valuesOf(bench.fetch(2))).toEqual(['c', 'd']);
  });
});

describe('a store that does not respond', () => {
  it('delays neither produce nor a fetch that also has local records', () => {
    const bench = tiered();
    const { sim, store } = bench;
    const connection = sim.connect();
    createSimTopic(sim, connection, 'local');
    store.holds = () => true;
    const startMs = sim.clock.nowMs;
    produce(sim, connection, 'local', 0, batchOf(['x']));
    bench.append('new');
    expect(valuesOf(fetch(sim, connection, 't', 0, 6))).toEqual(['new']);
    const topics = ['t', 'local'].map((topic) => ({
      topic,
      partitions: [{ partition: 0, partitionMaxBytes: 1000 }],
    }));
    const request = {
      replicaId: -1,
      maxWaitMs: 9000,
      minBytes: 1,
      maxBytes: 1000,
      sessionEpoch: -1,
      topics,
    };
    const { responses } = sim.request(connection, 'Fetch', FETCH_BY_NAME, request);
    expect(responses.map(({ partitions }) => valuesOf(partitions[0]!))).toEqual([[], ['x']]);
    expect(sim.clock.nowMs).toBe(startMs);
  });

  it('ends a fetch without records after remote.fetch.max.wait.ms, and a search with a timeout', () => {
    const bench = tiered();
    const { clock } = bench.sim;
    bench.store.holds = () => true;
    const startMs = clock.nowMs;
    expect(bench.fetch(0)).toMatchObject({ errorCode: ErrorCode.NONE, records: { length: 0 } });
    expect(clock.nowMs - startMs).toBe(500);
    expect(bench.offsetOf(timeOf(1), 100)).toBe('REQUEST_TIMED_OUT');
    bench.store.holds = () => false;
    expect(bench.values()).toEqual(VALUES);
  });
});

describe('a damaged segment', () => {
  const damages: [string, (bytes: Buffer) => Buffer | null, string][] = [
    ['.log', () => null, 'does not exist'],
    ['.log', (bytes) => bytes.subarray(0, -1), 'shorter than its manifest says'],
    ['.log', (bytes) => Buffer.alloc(bytes.length), 'no valid batch at byte 0'],
    // Bytes 23 to 26 are the first batch's last offset delta, which would make a fetch skip it or stop before it.
    ['.log', (bytes) => Buffer.from(bytes).fill(0xff, 23, 27), 'no valid batch at byte 0'],
    ['.log', (bytes) => Buffer.from(bytes).fill(1, 23, 24), 'no valid batch at byte 0'],
    // Byte 66 is in the first record, and many consumers do not check the CRC.
    ['.log', (bytes) => Buffer.from(bytes).fill(0x55, 66, 67), 'no valid batch at byte 0'],
    [
      '.rsm-manifest',
      (bytes) => Buffer.from(String(bytes).replace(/("originalFileSize":)\d+/, '$10')),
      'bytes, not 0',
    ],
    [
      '.rsm-manifest',
      () => Buffer.from('{"version":"1","encryption":{}}'),
      'encryption is not supported',
    ],
    ['.rsm-manifest', (bytes) => bytes.subarray(0, 20), 'JSON'],
  ];
  it.each(damages)(
    'is an error for its records, never a gap: %s, %#',
    (suffix, damage, message) => {
      const bench = tiered();
      const { objects } = bench.store;
      const key = bench.store.keysWith(suffix)[1]!;
      const damaged = damage(objects.get(key)!);
      if (damaged === null) objects.delete(key);
      else objects.set(key, damaged);
      expect(bench.fetch(2).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
      expect(bench.offsetOf(timeOf(2))).toBe('UNKNOWN_SERVER_ERROR');
      expect(bench.sim.linesWith('cannot read from the remote tier')[0]!.fields).toMatchObject({
        partition: 't-0',
        error: expect.stringContaining(message),
      });
      expect(valuesOf(bench.fetch(4))).toEqual(['e']);
    },
  );

  it('fails a search by time and a share fetch if a checksum is wrong', () => {
    const bench = sharedBench();
    const { objects } = bench.store;
    const key = bench.store.keysWith('.log')[0]!;
    // Bytes 35 to 42 are the first batch's largest timestamp.
    objects.set(key, Buffer.from(objects.get(key)!).fill(0, 35, 43));
    expect(bench.offsetOf(timeOf(0))).toBe('UNKNOWN_SERVER_ERROR');
    expect(shareFetch(bench, 'earliest').errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
  });

  it.each([
    ['raised', 2],
    ['lowered', 0],
  ])('is an error if the base offset of a batch is %s, which no checksum covers', (_, offset) => {
    const bench = new TieredBench({ 'index.interval.bytes': '1' })
      .fill([[...'abcd']])
      .untilTiered();
    const bytes = bench.store.objects.get(bench.store.keysWith('.log')[0]!)!;
    setBaseOffset(bytes, batchSizeBytes(bytes, 0), offset);
    expect(valuesOf(bench.fetch(0))).toEqual(['a']);
    expect(bench.fetch(1).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
  });

  it('is an error if an index has changed, although it is in order', () => {
    const bench = new TieredBench({ 'index.interval.bytes': '1' }).fill([[...'abc']]).untilTiered();
    const indexes = bench.store.objects.get(bench.store.keysWith('.indexes')[0]!)!;
    const entry = Buffer.alloc(8);
    entry.writeBigInt64BE(BigInt(timeOf(1)));
    // The time index says that offset 1 is a second older than it is.
    indexes.writeBigInt64BE(BigInt(timeOf(0) + 1), indexes.indexOf(entry));
    expect(bench.offsetOf(timeOf(1))).toBe('UNKNOWN_SERVER_ERROR');
    expect(bench.sim.linesWith('cannot read from the remote tier')[0]!.fields).toMatchObject({
      error: expect.stringContaining('the timestamp index does not match its checksum'),
    });
  });

  it('is an error if its offset index points past the offset', () => {
    const bench = new TieredBench({ 'index.interval.bytes': '1' }).fill([[...'abc']]).untilTiered();
    const indexes = bench.store.objects.get(bench.store.keysWith('.indexes')[0]!)!;
    // The entry of offset 1 gets the position of offset 2.
    indexes.copy(indexes, 4, 12, 16);
    expect(bench.fetch(1).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
  });
});

describe('startup', () => {
  const restart = (bench: TieredBench, properties: Record<string, string>): void => {
    bench.sim.stop();
    bench.sim.revive(properties);
    bench.sim.runFor(3000);
  };

  it('fails if the store lacks the segments, unless the check is turned off', () => {
    const bench = tiered();
    expect(() => restart(bench, { 'rsm.config.key.prefix': 'other/' })).toThrow(
      /segments of t-0 cannot be read: other\/t-/,
    );
    bench.sim.revive({ 'odradek.tier.verify': 'false' });
    bench.sim.runFor(3000);
    expect(bench.log.logStartOffset).toBe(0);
  });

  it('succeeds while the store is down', () => {
    const bench = tiered();
    bench.store.failureProbability = 1;
    restart(bench, {});
    expect(bench.sim.broker.tier!.isVerifying).toBe(false);
    bench.store.failureProbability = 0;
    expect(bench.values()).toEqual(VALUES);
  });
});
