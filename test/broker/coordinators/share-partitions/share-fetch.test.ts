/** Members of a share group acquire records of a partition and acknowledge them (KIP-932). */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ShareFetchResponse } from '../../../../src/protocol/generated/share-fetch.ts';
import { setBaseOffset } from '../../../../src/protocol/records/record-batch.ts';
import { Bench, GROUP, Member, type Said, textOf, UNKNOWN_ID } from './share-bench.ts';

const { NONE, INVALID_RECORD_STATE, INVALID_SHARE_SESSION_EPOCH } = ErrorCode;

describe('a share fetch', () => {
  it('a ShareFetch gives each member different records, with their data, and applies acknowledgements', () => {
    const bench = new Bench();
    const [a, b] = [new Member(bench, 'a'), new Member(bench, 'b')];
    bench.produce('1', '2', '3');
    bench.produce('4', '5');
    const { responses, acquisitionLockTimeoutMs } = a.fetch([], { maxRecords: 3 });
    expect(acquisitionLockTimeoutMs).toBe(30_000);
    const [data] = responses[0]!.partitions;
    expect(textOf(data!)).toBe('0-2 x1');
    expect(data!.records).toEqual(batchOfLog(bench, 0));
    expect(b.take()).toBe('3-4 x1');
    expect(a.take([[0, 2, 1]])).toBe('');
    bench.produce('6');
    expect(b.take([[3, 4, 2, 1]])).toBe('5-5 x1');
    expect(b.take()).toBe('3-3 x2');
    expect(a.acknowledge([3, 3, 1])).toBe(INVALID_RECORD_STATE);
    expect(b.acknowledge([3, 3, 1])).toBe(NONE);
    expect(a.take([[5, 5, 1]])).toBe(`error ${INVALID_RECORD_STATE}`);
  });

  it('a ShareFetch waits for new records, and for records that others release or whose lock expires', () => {
    const bench = new Bench();
    const [a, b] = [new Member(bench, 'a'), new Member(bench, 'b')];
    const wait = { maxWaitMs: 60_000 };
    const { sim } = bench;
    const next = (member: Member, act: () => void): string => {
      const count = member.connection.replies.length;
      member.connection.send('ShareFetch', 2, member.request([], wait));
      sim.settle();
      expect(member.connection.replies).toHaveLength(count);
      act();
      sim.runUntil(() => member.connection.replies.length > count, 'records');
      const { body } = member.connection.replies.pop()!;
      return textOf((body as ShareFetchResponse).responses[0]!.partitions[0]!);
    };
    expect(next(a, () => bench.produce('1'))).toBe('0-0 x1');
    expect(next(b, () => a.acknowledge([0, 0, 2]))).toBe('0-0 x2');
    expect(next(a, () => {})).toBe('0-0 x3');
    expect(next(b, () => a.connection.cut())).toBe('0-0 x4');
  });

  it('a ShareFetch gets a response when its session ends while its acknowledgements are being persisted', () => {
    const bench = new Bench();
    const [a, twin] = [new Member(bench, 'a'), new Member(bench, 'a')];
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
    a.connection.send('ShareFetch', 2, a.request([[0, 0, 1]]));
    twin.epoch = -1;
    twin.connection.send('ShareFetch', 2, twin.request());
    bench.sim.settle();
    const codes = [a, twin].map(
      ({ connection }) => (connection.replies[0]!.body as ShareFetchResponse).errorCode,
    );
    expect(codes).toEqual([ErrorCode.SHARE_SESSION_NOT_FOUND, NONE]);
  });

  it('a ShareFetch does not wait for minBytes when maxBytes is smaller', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    for (const value of ['1', '2', '3']) bench.produce(value);
    const { nowMs } = bench.sim.clock;
    expect(a.take([], { minBytes: 1000, maxBytes: 100, maxWaitMs: 5000 })).toBe('0-0 x1');
    expect(bench.sim.clock.nowMs - nowMs).toBeLessThan(5000);
  });

  it('a ShareFetch waits for the other partitions when one partition is unknown', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }];
    const topics = [bench.topicId, UNKNOWN_ID].map((topicId) => ({ topicId, partitions }));
    const { nowMs } = bench.sim.clock;
    const { responses } = a.fetch([], { topics });
    expect(responses).toMatchObject([
      { topicId: bench.topicId, partitions: [{ errorCode: NONE, acquiredRecords: [] }] },
      { topicId: UNKNOWN_ID, partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_ID }] },
    ]);
    expect(bench.sim.clock.nowMs - nowMs).toBeGreaterThanOrEqual(500);
  });

  it('a ShareFetch delays its error response when the share state cannot be read', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    const { broker, clock } = bench.sim;
    expect(a.take()).toBe('');
    const entry = broker.sharePartitions.find(GROUP, broker.partitions.find('t', 0)!)!;
    entry.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
    const { nowMs } = clock;
    expect(a.fetch().responses).toMatchObject([
      { partitions: [{ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }] },
    ]);
    expect(clock.nowMs - nowMs).toBeGreaterThanOrEqual(500);
    // The next response lists the partition once, to show that the error is over.
    expect([a.take(), a.take()]).toEqual(['', 'nothing']);
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
  });

  it('only the first ShareFetch of a session lists an empty partition', () => {
    const a = new Member(new Bench(), 'a');
    expect([a.take(), a.take()]).toEqual(['', 'nothing']);
  });

  it('a ShareFetch with maxRecords 0 gets an immediate response', () => {
    const bench = new Bench();
    const { nowMs } = bench.sim.clock;
    expect(new Member(bench, 'a').take([], { maxRecords: 0 })).toBe('');
    expect(bench.sim.clock.nowMs - nowMs).toBeLessThan(500);
  });

  it('a ShareFetch keeps acquired records when the same broker stays leader in the next epoch', () => {
    const bench = new Bench();
    const [a, b] = [new Member(bench, 'a'), new Member(bench, 'b')];
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
    const { broker } = bench.sim;
    const partition = broker.partitions.find('t', 0)!;
    partition.leaderEpoch++;
    broker.sharePartitions.onMetadataDelta(broker.image);
    expect(b.take()).toBe('');
    expect(a.acknowledge([0, 0, 1])).toBe(NONE);
    expect(a.take()).toBe('nothing');
    // Another broker was leader in between, so the cached state may be stale.
    bench.produce('2');
    expect(a.take()).toBe('1-1 x1');
    partition.leaderEpoch += 2;
    broker.sharePartitions.onMetadataDelta(broker.image);
    expect(b.take()).toBe('1-1 x1');
  });

  it('a share group member may acknowledge each offset only once', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    bench.produce('1', '2');
    expect(a.take()).toBe('0-1 x1');
    expect(
      a.take([
        [0, 1, 4],
        [1, 1, 4],
      ]),
    ).toBe(`error ${ErrorCode.INVALID_REQUEST}`);
    expect(a.take([[0, 1, 1]])).toBe('');
  });

  it('a ShareFetch resumes from the persisted state after a restart', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    bench.produce('1', '2', '3', '4');
    expect(a.take()).toBe('0-3 x1');
    expect(a.acknowledge([0, 2, 1, 2, 1])).toBe(NONE);
    bench.sim.restart('process');
    bench.sim.runUntil(() => bench.sim.broker.isReady);
    (bench.sim.broker.image.features as Map<string, number>).set('share.version', 1);
    expect(new Member(bench, 'b').take([], { maxWaitMs: 5000 })).toBe('1-1 x2, 3-3 x1');
  });

  it("a ShareFetch uses the group's lock duration, capped by the broker's maximum", () => {
    const properties = { 'share.coordinator.state.topic.num.partitions': '1' };
    const bench = new Bench();
    const { sim } = bench;
    const configs = [{ name: 'share.record.lock.duration.ms', configOperation: 0, value: '50000' }];
    const resources = [{ resourceType: 32, resourceName: GROUP, configs }];
    const { responses } = sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
    expect(responses[0]!.errorCode).toBe(NONE);
    expect(new Member(bench, 'a').fetch().acquisitionLockTimeoutMs).toBe(50_000);
    const lockMsMax = { 'group.share.max.record.lock.duration.ms': '40000' };
    sim.restart('process', { ...properties, ...lockMsMax });
    sim.runUntil(() => sim.broker.isReady);
    (sim.broker.image.features as Map<string, number>).set('share.version', 1);
    expect(new Member(bench, 'b').fetch().acquisitionLockTimeoutMs).toBe(40_000);
  });

  it('a ShareFetch persists its acknowledgements even if it must wait for a new coordinator', () => {
    const bench = new Bench();
    const a = new Member(bench, 'a');
    const { sim } = bench;
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
    const { topic } = sim.broker.shareState;
    const { leaderFor } = topic;
    topic.leaderFor = () => -1;
    a.connection.send('ShareAcknowledge', 2, a.request([[0, 0, 1]]));
    sim.runFor(10_000);
    expect(a.connection.replies).toEqual([]);
    topic.leaderFor = leaderFor;
    sim.runUntil(() => a.connection.replies.length > 0, 'an answer');
    const { responses } = a.connection.takeReply('ShareAcknowledge');
    expect(responses[0]!.partitions[0]!.errorCode).toBe(NONE);
  });

  it('a ShareFetch keeps state that is not persisted yet when all members reconnect', () => {
    const bench = new Bench();
    const [a, b] = [new Member(bench, 'a'), new Member(bench, 'b')];
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
    const { topic } = bench.sim.broker.shareState;
    const { leaderFor } = topic;
    topic.leaderFor = () => -1;
    a.connection.cut();
    bench.sim.settle();
    expect(b.take()).toBe('0-0 x2');
    topic.leaderFor = leaderFor;
    expect(b.acknowledge([0, 0, 1])).toBe(NONE);
  });

  it('a ShareFetch can close its session, and respects the session limit', () => {
    const bench = new Bench({ 'group.share.max.share.sessions': '1' });
    const [a, b] = [new Member(bench, 'a'), new Member(bench, 'b')];
    bench.produce('1');
    expect(a.take()).toBe('0-0 x1');
    const { nowMs } = bench.sim.clock;
    expect(b.fetch().errorCode).toBe(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
    expect(bench.sim.clock.nowMs - nowMs).toBeGreaterThanOrEqual(500);
    a.epoch = 7;
    expect(a.fetch().errorCode).toBe(INVALID_SHARE_SESSION_EPOCH);
    a.epoch = -1;
    expect(a.take([[0, 0, 1]])).toBe('');
    a.epoch = 1;
    expect(a.fetch().errorCode).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
    b.epoch = 0;
    bench.produce('2');
    expect(b.take()).toBe('1-1 x1');
  });
});

describe('a member above its quota', () => {
  /** Starts a broker with a quota of 1000 bytes per second and records of 2000 bytes. */
  function startWithQuota(): Bench {
    const bench = new Bench();
    for (let i = 0; i < 200; i++) bench.produce('x'.repeat(2000));
    const entity = [{ entityType: 'user', entityName: null }];
    const ops = [{ key: 'consumer_byte_rate', value: 1000, remove: false }];
    const entries = [{ entity, ops }];
    bench.sim.request(bench.sim.connect(), 'AlterClientQuotas', 1, { entries });
    return bench;
  }

  it('a share group member above its quota gets the quota rate on average', () => {
    const bench = startWithQuota();
    const { clock } = bench.sim;
    const a = new Member(bench, 'a');
    const endMs = clock.nowMs + 100_000;
    let said: Said[] = [];
    let sizeBytes = 0;
    while (clock.nowMs < endMs) {
      const [data] = a.fetch(said, { maxBytes: 5000 }).responses[0]!.partitions;
      said = data!.acquiredRecords.map((it) => [it.firstOffset, it.lastOffset, 1]);
      sizeBytes += (data!.records as Buffer).length;
    }
    expect(sizeBytes).toBeGreaterThan(60_000);
    // The quota accumulated while idle allows an extra burst.
    expect(sizeBytes).toBeLessThan(130_000);
  });

  it('a share group member above its quota gets no more bytes in one response than the quota windows allow', () => {
    const a = new Member(startWithQuota(), 'a');
    const { throttleTimeMs, responses } = a.fetch([], { maxRecords: 100 });
    expect(throttleTimeMs).toBe(0);
    expect(responses[0]!.partitions[0]!.acquiredRecords.at(-1)!.lastOffset).toBe(3);
  });
});

describe('a gap in the offsets of a log', () => {
  /**
   * Stores batches of three records under these base offsets, and fetches `batchCount` of them at a time. Returns the
   * acquired ranges, and the error that ends them.
   */
  function takeAll(segments: readonly (readonly number[])[], batchCount: number): string[] {
    const bench = new Bench();
    const { sim } = bench;
    const log = sim.broker.partitions.find('t', 0)!.log!;
    const paths = segments.map((baseOffsets) => {
      for (const _ of baseOffsets) bench.produce('a', 'b', 'c');
      const { path } = log.segments.active.file;
      log.roll(sim.clock.wallMs);
      return path;
    });
    // Startup reads only the active segment.
    bench.produce('end');
    const batchBytes = batchOfLog(bench, 0).length;
    sim.stop();
    for (const [i, path] of paths.entries()) {
      const bytes = Buffer.from(sim.disk.readFile(path)!);
      for (const [n, offset] of segments[i]!.entries())
        setBaseOffset(bytes, n * batchBytes, offset);
      const kept = segments[i]!.flatMap((offset, n) =>
        offset === COMPACTED ? [] : [bytes.subarray(n * batchBytes, (n + 1) * batchBytes)],
      );
      sim.disk.writeFileAtomic(path, Buffer.concat(kept), true);
      // A cleaner also replaces the index, whose last entry would show that batches are lost.
      if (segments[i]!.includes(COMPACTED))
        sim.disk.writeFileAtomic(path.replace(/log$/, 'index'), Buffer.of(), true);
    }
    if (segments.flat().includes(COMPACTED)) {
      const checkpoint = `0\n1\nt 0 ${log.segments.active.baseOffset}\n`;
      sim.disk.writeFileAtomic('/data/cleaner-offset-checkpoint', Buffer.from(checkpoint), true);
    }
    sim.restart('process');
    sim.runFor(1000);
    const member = new Member(bench, 'a');
    const fields = { maxBytes: batchCount * batchBytes, maxRecords: 100, batchSize: 1 };
    const taken: string[] = [];
    for (;;) {
      const data = member.fetch([], fields).responses[0]?.partitions[0];
      if (data === undefined) return taken;
      if (data.errorCode === ErrorCode.CORRUPT_MESSAGE) return [...taken, 'corrupt'];
      taken.push(...data.acquiredRecords.map((it) => `${it.firstOffset}-${it.lastOffset}`));
    }
  }

  const COMPACTED = 999;

  it.each([
    ['raised in the first batch of the log', [[4, 3, 6]], 1, []],
    ['raised in the only batch of a read', [[0, 5, 6]], 1, ['0-2']],
    ['raised in the last batch of a read', [[0, 5, 6]], 2, ['0-2']],
    ['raised in the last batch of a segment', [[0, 5], [6]], 1, ['0-2']],
    ['lowered below the fetch offset', [[0, 0, 6]], 1, ['0-2']],
    ['lowered in the middle of a read', [[0, 0, 6]], 3, ['0-2']],
    ['lowered in the last batch of a segment', [[0, 0], [6]], 1, ['0-2']],
    ['lowered in the first batch of a segment', [[0], [0, 6]], 1, ['0-2']],
  ])('a ShareFetch returns CORRUPT_MESSAGE if a base offset is %s', (_, segments, count, taken) => {
    expect(takeAll(segments, count)).toEqual([...taken, 'corrupt']);
  });

  it.each([1, 2])(
    'a ShareFetch of %i batches passes the gaps that compaction has left',
    (count) => {
      const segments = [
        [COMPACTED, 3, COMPACTED, 9, COMPACTED],
        [COMPACTED, 18],
      ];
      const starts = takeAll(segments, count).map((it) => Number.parseInt(it, 10));
      expect(starts).toEqual([3, 9, 18, 21]);
    },
  );
});

function batchOfLog({ sim }: Bench, offset: number): Buffer {
  const read = sim.broker.partitions.find('t', 0)!.log!.read(offset, 1, 100, true);
  if (read.kind !== 'data') throw new Error(read.kind);
  return Buffer.concat(read.chunks);
}
