/** Segments are uploaded, deleted locally, and finally deleted from the remote tier. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf, produce } from '../../simulator/topics.ts';
import { byTier } from '../../support/tier.ts';
import { SEGMENTS, TieredBench, VALUES } from './tiered-bench.ts';

const tiered = (configs = {}): TieredBench => new TieredBench(configs).fill(SEGMENTS).untilTiered();
const untilStored = (bench: TieredBench, offsets: number[]): void =>
  bench.sim.runUntil(
    () => bench.storedOffsets().join() === offsets.join(),
    `the segments ${offsets}`,
  );

describe('an upload', () => {
  it('writes the manifest last, and keeps the local segment until it is committed', () => {
    const bench = new TieredBench();
    const { store, sim, topicId } = bench;
    store.holds = ({ key }) => key.endsWith('.rsm-manifest');
    bench.fill([['a']]);
    sim.runFor(2000);
    const name = `^t-${topicId}/0/${'0'.repeat(20)}-[\\w-]{22}`;
    const keys = ['log', 'indexes', 'rsm-manifest'].map((suffix) =>
      expect.stringMatching(`${name}.${suffix}$`),
    );
    expect(store.requests.map(({ key }) => key)).toEqual(keys);
    expect([bench.offsetOf(-4), bench.offsetOf(-5), bench.metric('remotecopylagsegments')]).toEqual(
      [0, -1, 1],
    );
    store.holds = () => false;
    bench.untilTiered();
    expect([bench.metric('remotecopylagsegments'), bench.metric('remotecopybytes_total')]).toEqual([
      0, 69,
    ]);
  });

  it('ends without a warning if its topic is deleted', () => {
    const bench = new TieredBench();
    const { store, sim } = bench;
    store.holds = ({ key }) => key.endsWith('.log');
    bench.fill([['a']]);
    sim.runUntil(() => store.requests.length > 0, 'the upload');
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    sim.runUntil(() => !sim.disk.exists('/data/t-0'), 'the deletion');
    store.holds = () => false;
    sim.runUntil(() => store.requests.some(({ kind }) => kind === 'delete'), 'the cleanup');
    expect(sim.linesWith('cannot upload')).toEqual([]);
    sim.runUntil(() => store.objects.size === 0, 'an empty store');
  });

  it('survives an outage, and leaves no objects of its failed attempts', () => {
    const bench = new TieredBench();
    bench.store.failureProbability = 1;
    bench.fill(SEGMENTS).sim.runFor(10_000);
    expect(bench.log.localLogStartOffset).toBe(0);
    expect(bench.sim.linesWith('cannot upload')[0]!.fields).toEqual({
      partition: 't-0',
      error: 'the store is down',
    });
    bench.store.failureProbability = 0;
    bench.untilTiered().sim.runFor(1000);
    expect(bench.store.objects.size).toBe(3 * 3);
    expect(bench.values()).toEqual(VALUES);
  });

  it('that a crash interrupted is deleted once it is old and its records are uploaded', () => {
    const bench = new TieredBench();
    const { store, sim } = bench;
    store.holds = ({ kind }) => kind === 'put';
    bench.fill([['a']]).sim.runUntil(() => store.requests.length > 0);
    sim.restart('process');
    store.holds = () => false;
    bench.untilTiered().sim.runFor(1000);
    expect(store.objects.size).toBe(3 + 1);
    sim.clock.advance(16 * 60_000);
    sim.runUntil(() => store.objects.size === 3, 'the deletion of the unfinished upload');
    expect(bench.values()).toEqual(['a', 'last']);
  });

  it.each([
    { 'remote.copy.lag.ms': '60000', 'local.retention.ms': '120000' },
    { 'remote.copy.lag.ms': '-1', 'local.retention.ms': '60000' },
  ])('waits until the segment is old enough: %o', (configs) => {
    const bench = new TieredBench({ 'local.retention.bytes': '-2', ...configs });
    produce(bench.sim, bench.sim.connect(), 't', 0, batchOf(['a'], {}, bench.sim.clock.wallMs));
    bench.fill([[]]).sim.clock.advance(58_000);
    bench.sim.runFor(1000);
    expect(bench.storedOffsets()).toEqual([]);
    bench.sim.clock.advance(1000);
    untilStored(bench, [0]);
  });

  it('waits until remote.copy.lag.bytes follow the segment', () => {
    const unlimited = {
      'retention.ms': '-1',
      'local.retention.ms': '-1',
      'local.retention.bytes': '-2',
    };
    const bench = new TieredBench({
      ...unlimited,
      'remote.copy.lag.ms': '-1',
      'remote.copy.lag.bytes': '141',
    });
    bench.fill([['a'], ['b']], 'c').sim.runFor(2000);
    expect(bench.storedOffsets()).toEqual([]);
    bench.append('d');
    bench.sim.runFor(2000);
    expect(bench.storedOffsets()).toEqual([0]);
  });

  it('cannot be delayed beyond local retention', () => {
    expect(
      () => new TieredBench({ 'remote.copy.lag.ms': '1001', 'local.retention.ms': '1000' }),
    ).toThrow(/INVALID_CONFIG|must not exceed/);
  });

  it('waits for the copy quota', () => {
    const bench = new TieredBench();
    bench.configure(
      { 'remote.log.manager.copy.max.bytes.per.second': '50' },
      ConfigResourceType.BROKER,
      '',
    );
    bench.fill(SEGMENTS).sim.runFor(1500);
    expect(bench.storedOffsets()).toEqual([0]);
    bench.untilTiered();
  });

  it('includes the active segment once that is past local.retention.ms', () => {
    const bench = new TieredBench({ 'local.retention.ms': '3000' });
    bench.append('a');
    bench.sim.runUntil(() => bench.log.localLogStartOffset === 1);
    bench.sim.restart('clean');
    expect(bench.values()).toEqual(['a']);
  });

  it('stops with remote.log.copy.disable, which keeps the remote records and the new local ones', () => {
    const bench = tiered();
    bench.configure({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' });
    bench.fill([['f']], 'g').sim.runFor(1000);
    expect(bench.storedOffsets()).toEqual([0, 2, 4]);
    expect(bench.values()).toEqual([...VALUES, 'f', 'g']);
  });

  it('refuses remote.log.copy.disable with a shorter local retention', () => {
    expect(() => tiered().configure({ 'remote.log.copy.disable': 'true' })).toThrow(
      '`local.retention.bytes` and `retention.bytes` must be set to the identical value',
    );
  });

  it('continues when the default cleanup policy becomes compact, which keeps the remote records', () => {
    const bench = tiered();
    for (const policy of ['compact', 'delete']) {
      bench.configure({ 'log.cleanup.policy': policy }, ConfigResourceType.BROKER, '');
      bench.sim.runFor(1000);
      expect(bench.values()).toEqual(VALUES);
      bench.sim.restart('clean');
    }
    bench.configure({ 'log.cleanup.policy': 'compact' }, ConfigResourceType.BROKER, '');
    bench.fill([['f']], 'g').untilTiered();
    expect(bench.values()).toEqual([...VALUES, 'f', 'g']);
  });
});

describe('remote segments are deleted', () => {
  it('by retention.bytes, which also counts the local segments', () => {
    const bench = tiered();
    bench.configure({ 'retention.bytes': '200' });
    untilStored(bench, [2, 4]);
    bench.sim.runFor(1000);
    expect(bench.values()).toEqual(VALUES.slice(2));
  });

  it('by retention.ms, and a crash that loses the log start offset does not bring them back', () => {
    const bench = tiered();
    bench.configure({ 'retention.ms': '60000' });
    bench.sim.clock.advance(1_700_000_063_200 - bench.sim.clock.wallMs);
    untilStored(bench, [4]);
    bench.sim.disk.writeFileAtomic(
      '/data/log-start-offset-checkpoint',
      Buffer.from('0\n0\n'),
      true,
    );
    bench.configure({ 'retention.ms': '-1' });
    bench.sim.restart('process');
    bench.sim.runUntil(() => bench.log.logStartOffset === 4);
    expect(bench.values()).toEqual(['e', 'last']);
  });

  it('by DeleteRecords, which may end inside a segment', () => {
    const bench = tiered();
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }];
    bench.sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
    untilStored(bench, [2, 4]);
    expect([bench.offsetOf(-2), bench.offsetOf(0), bench.values()]).toEqual([
      3,
      3,
      VALUES.slice(3),
    ]);
  });

  it('when tiering is turned off, after which it can be turned on again', () => {
    const bench = tiered();
    bench.configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    expect(bench.values()).toEqual(['last']);
    untilStored(bench, []);
    bench.configure({ 'remote.storage.enable': 'true' });
    bench.fill([['f']], 'g').untilTiered();
    expect(bench.values()).toEqual(['last', 'f', 'g']);
  });

  it('but not by a purge that an outage has delayed until tiering is on again', () => {
    const bench = tiered();
    bench.store.failureProbability = 1;
    bench.configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    bench.configure({ 'remote.storage.enable': 'true' });
    bench.fill([['f']], 'g').sim.runFor(500);
    bench.store.failureProbability = 0;
    bench.untilTiered();
    untilStored(bench, [5]);
    expect(bench.values()).toEqual(['last', 'f', 'g']);
  });

  it('as leftovers only after their topic has been missing for a minute, however old they seem', () => {
    const bench = tiered();
    const { sim, store } = bench;
    sim.clock.advance(2 * 3_600_000);
    store.holds = () => true;
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    sim.restart('process');
    store.holds = () => false;
    sim.runFor(3000);
    expect(bench.storedOffsets()).toEqual([0, 2, 4]);
    sim.clock.advance(60_000);
    untilStored(bench, []);
  });

  it.each([false, true])('with their topic (interrupted by a crash: %s)', (crashes) => {
    const bench = tiered();
    const { sim, store } = bench;
    store.holds = () => crashes;
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    if (crashes) {
      sim.restart('process');
      store.holds = () => false;
      sim.runFor(1000);
      expect(bench.storedOffsets(), 'a young segment could belong to a new topic').toEqual([
        0, 2, 4,
      ]);
      sim.clock.advance(3_600_000);
    }
    untilStored(bench, []);
  });
});

describe('the local part of a tiered log', () => {
  it('moves to another directory', () => {
    const bench = new TieredBench({}, { 'log.dirs': '/a,/b', 'metadata.log.dir': '/meta' })
      .fill(SEGMENTS)
      .untilTiered();
    const path = bench.log.logDirectory.path === '/a' ? '/b' : '/a';
    bench.sim.requestOnce('AlterReplicaLogDirs', 2, {
      dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }],
    });
    bench.sim.runUntil(() => bench.log.logDirectory.path === path, 'the move');
    bench.sim.restart('process');
    bench.fill([['f']], 'g').untilTiered();
    expect(bench.values()).toEqual([...VALUES, 'f', 'g']);
  });

  it.each(Array.from({ length: byTier(4, 100) }, (_, i) => i + 1))(
    'loses no fsynced record in power losses: seed %i',
    (seed) => {
      const prng = new Prng(seed);
      const disk = new SimDisk(prng.split(), {
        writeLaterProbability: 0.2,
        delayMax: 2,
        losesDirectoryChanges: true,
      });
      const bench = new TieredBench({ 'flush.messages': '1' }, {}, disk);
      const values: string[] = [];
      for (let round = 0; round < 3; round++) {
        const segments = [0, 1, 2, 3].map((i) => [`${round}.${i}`]);
        values.push(...segments.flat(), 'last');
        const { count } = bench.fill(segments).log.segments;
        if (prng.chance(0.6))
          bench.sim.runUntil(() => bench.log.segments.count < Math.max(count, 2));
        else bench.sim.runFor(prng.below(400));
        bench.sim.restart('power');
        expect(bench.values()).toEqual(values);
      }
    },
  );
});
