/** Of a cluster and its restored copies, only one changes the remote tier. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { Ownership, TOKENS_MIN } from '../../../src/broker/core/tiering/ownership.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { byTier } from '../../support/tier.ts';
import { SEGMENTS, TieredBench, VALUES } from './tiered-bench.ts';

const tiered = (): TieredBench => new TieredBench().fill(SEGMENTS).untilTiered();
const isExcluded = (bench: TieredBench): boolean => bench.findings('tierNotOwned').length > 0;

function runAll(ms: number, ...benches: TieredBench[]): void {
  for (let passed = 0; passed < ms; passed += 50) for (const { sim } of benches) sim.runFor(50);
}

/** Stops the original for a backup, and starts both. */
function restore(original: TieredBench, properties = {}): TieredBench {
  original.sim.stop();
  const backup = original.backUp();
  original.sim.revive();
  original.sim.runFor(100);
  return original.startCopy(backup, properties);
}

/** Applies the command in the finding, which is the one in the manual. */
function takeOver(bench: TieredBench): void {
  const page = readFileSync(
    new URL('../../../docs/operating/tiered-storage.md', import.meta.url),
    'utf8',
  );
  expect(bench.findings('tierNotOwned')[0]).toContain(/^odradek configs alter .*/m.exec(page)![0]);
  const [, name, value] = /--broker-defaults --set (\S+)=(\d+)$/.exec(
    bench.findings('tierNotOwned')[0]!,
  )!;
  bench.configure({ [name!]: value! }, ConfigResourceType.BROKER, '');
}

describe('a restored copy', () => {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 5 }] }];
  it.each<[string, (copy: TieredBench) => unknown]>([
    ['new segments', (copy) => copy.fill([['f']])],
    ['retention', (copy) => copy.configure({ 'retention.bytes': '1' })],
    [
      'DeleteRecords',
      ({ sim }) => sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 }),
    ],
    [
      'DeleteTopics',
      ({ sim }) => sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 }),
    ],
  ])('reads the tier, and does not change it for %s', (_, act) => {
    const original = tiered();
    const keys = original.store.keysWith('');
    const copy = restore(original);
    expect(copy.values()).toEqual(VALUES);
    act(copy);
    runAll(2000, copy);
    expect(original.store.keysWith('')).toEqual(keys);
    expect(
      original
        .fill([['g']], 'h')
        .untilTiered()
        .values(),
    ).toEqual([...VALUES, 'g', 'h']);
    expect([original, copy].map(isExcluded)).toEqual([false, true]);
  });

  it.each(['owns the tier', 'has just restarted'])(
    'is excluded if it is a fresh snapshot of a node that %s',
    (state) => {
      const original = tiered();
      if (state !== 'owns the tier') original.sim.restart('process');
      original.sim.runFor(600);
      const copy = original.startCopy(original.backUp());
      copy.configure({ 'retention.bytes': '1' });
      runAll(2000, copy, original);
      copy.sim.restart('clean');
      runAll(2000, copy);
      expect(original.storedOffsets()).toEqual([0, 2, 4]);
      expect([original, copy].map(isExcluded)).toEqual([false, true]);
    },
  );

  it.each<[string, number, Record<string, string>]>([
    ['was idle', 6000, {}],
    ['changed a config', 500, { 'retention.ms': '-1' }],
  ])('is excluded while the original is down, which %s after the snapshot', (_, ms, configs) => {
    const original = tiered();
    original.sim.runFor(600);
    const backup = original.backUp();
    original.configure(configs);
    original.sim.runFor(ms);
    const copy = original.startCopy(backup);
    runAll(500, copy);
    expect(isExcluded(copy)).toBe(true);
  });

  it('loses the tier to an original that was only paused', () => {
    const original = tiered();
    const copy = original.startCopy(original.backUp());
    runAll(2000, copy);
    runAll(1000, copy, original);
    expect([original, copy].map(isExcluded)).toEqual([false, true]);
  });

  it('keeps the local segments whose objects the original has deleted, and uploads them after a takeover', () => {
    const original = new TieredBench({ 'local.retention.bytes': '-2' }).fill(SEGMENTS);
    original.sim.runUntil(() => original.log.uploadedEndOffset === 5);
    const copy = restore(original, { 'odradek.tier.verify': 'false' });
    original.sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    original.sim.runUntil(() => original.store.objects.size === 0);
    copy.configure({ 'local.retention.bytes': '1' });
    runAll(1000, copy);
    expect(copy.log.localLogStartOffset).toBe(0);
    takeOver(copy);
    copy.untilTiered().sim.restart('clean');
    expect(copy.values()).toEqual(VALUES);
  });

  it('keeps those segments too if it becomes the owner without a takeover', () => {
    const original = new TieredBench({ 'local.retention.bytes': '-2' }).fill(SEGMENTS);
    original.sim.runUntil(() => original.log.uploadedEndOffset === 5);
    original.sim.runFor(600);
    const backup = original.backUp();
    original.sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
    original.sim.runUntil(() => original.store.objects.size === 0);
    original.sim.crash('process');
    const copy = original.startCopy(backup, { 'odradek.tier.verify': 'false' });
    copy.configure({ 'local.retention.bytes': '1' });
    copy.untilTiered().sim.restart('clean');
    expect(isExcluded(copy)).toBe(false);
    expect(copy.values()).toEqual(VALUES);
  });
});

describe('a takeover', () => {
  it('stops the former owner despite its late write, and does not pass to the next copy', () => {
    const original = tiered();
    const copy = restore(original);
    runAll(2000, original, copy);
    const [late] = original.store.claims;
    takeOver(copy);
    runAll(2000, original, copy);
    original.store.claims.set(...late!);
    original.configure({ 'retention.bytes': '1' });
    runAll(2000, original);
    copy.fill([['f']], 'g').untilTiered();
    const next = restore(copy, { 'odradek.tier.takeover': '2' });
    runAll(2000, original, copy, next);
    expect([original, copy, next].map(isExcluded)).toEqual([true, false, true]);
    expect(copy.values()).toEqual([...VALUES, 'f', 'g']);
  });

  it('that is configured on the owner does not pass to a copy', () => {
    const original = tiered();
    original.configure({ 'odradek.tier.takeover': '2' }, ConfigResourceType.BROKER, '');
    runAll(500, original);
    const copy = restore(original);
    runAll(2000, original, copy);
    expect([original, copy].map(isExcluded)).toEqual([false, true]);
  });

  it('replaces a damaged claim', () => {
    const bench = tiered();
    bench.sim.stop();
    for (const key of bench.store.claims.keys()) bench.store.claims.set(key, Buffer.from('{}'));
    bench.sim.revive();
    runAll(500, bench);
    takeOver(bench);
    expect(isExcluded(bench.fill([['f']]).untilTiered())).toBe(false);
  });
});

describe('the owner of a tier', () => {
  it('adopts it again after the claim is deleted, and a running copy does not', () => {
    const original = tiered();
    const copy = restore(original);
    runAll(500, copy);
    original.sim.stop();
    original.store.claims.clear();
    runAll(2000, copy);
    original.sim.revive();
    original.fill([['f']]).untilTiered();
    expect([original, copy].map(isExcluded)).toEqual([false, true]);
  });

  it('shares its bucket with an unrelated cluster that has the same cluster id', () => {
    const properties = { 'odradek.cluster.id': 'MkU3OEVBNTcwNTJENDM2Qg' };
    const first = new TieredBench({}, properties);
    for (const bench of [first, new TieredBench({}, properties, undefined, first.store), first])
      bench.fill(SEGMENTS).untilTiered();
    expect(first.store.claims.size).toBe(2);
  });

  it('does not warn of a missing segment that it deletes while it checks it', () => {
    const bench = new TieredBench({ 'local.retention.bytes': '-2' }).fill(SEGMENTS);
    const { sim, store } = bench;
    sim.runUntil(() => bench.log.uploadedEndOffset === 5);
    store.holds = (it) => it.kind === 'find' && it.key.endsWith('.rsm-manifest');
    sim.restart('clean');
    bench.configure({ 'retention.bytes': '1' });
    sim.runUntil(() => store.objects.size === 0);
    store.holds = () => false;
    sim.runFor(1000);
    expect(sim.linesWith('a segment is missing')).toEqual([]);
  });

  it('keeps it when retention has removed its tokens', () => {
    const bench = new TieredBench();
    runAll(1000, bench);
    const [claim] = bench.store.claims;
    const log = bench.sim.broker.partitions.find('__remote_log_metadata', 0)!.log!;
    log.deleteRecordsBefore(log.highWatermark);
    bench.sim.restart('clean');
    expect(isExcluded(bench.fill([['a']]).untilTiered())).toBe(false);
    expect([...bench.store.claims]).not.toEqual([claim]);
  });

  it('remembers only its recent tokens, so that memory does not grow with its uploads', () => {
    const ownership = new Ownership(new Prng(1), 0, new Set());
    const count = 3 * TOKENS_MIN;
    for (let offset = 0; offset < count; offset++)
      ownership.replay({ token: `${offset}`, generation: 1 }, offset);
    const isOwn = (offset: number): boolean => {
      const stored = {
        token: `${offset}`,
        generation: 1,
        offset,
        isBid: false,
        supersedes: [],
        pollMs: 0,
      };
      const reading = { stored, startMs: 0, endMs: 0, takeover: 0, firstOffset: 0 };
      const step = ownership.decide(reading);
      if (step.kind === 'publish') ownership.replay(step.event, count);
      return ownership.decide(reading).kind === 'write';
    };
    expect([0, count - TOKENS_MIN + 2].map(isOwn)).toEqual([false, true]);
  });

  it.each(Array.from({ length: byTier(2, 60) }, (_, i) => i + 1))(
    'keeps it through power losses, lost responses and late writes: seed %i',
    (seed) => {
      const prng = new Prng(seed);
      const disk = new SimDisk(prng.split(), {
        writeLaterProbability: 0.2,
        delayMax: 2,
        losesDirectoryChanges: true,
      });
      const bench = new TieredBench({}, {}, disk);
      const { sim, store } = bench;
      const writes: [string, Buffer][] = [];
      store.holds = (request) => {
        if (request.kind === 'replace') writes.push([request.key, request.content]);
        return prng.chance(0.5);
      };
      store.failureProbability = 0.2;
      for (let round = 0; round < 12; round++) {
        sim.runFor(prng.below(prng.chance(0.7) ? 120 : 2000));
        if (prng.chance(0.7)) sim.restart('power');
        if (writes.length > 0 && prng.chance(0.3))
          store.claims.set(...writes[prng.below(writes.length)]!);
      }
      bench.fill(SEGMENTS).untilTiered();
      expect(writes).not.toEqual([]);
      expect(sim.linesWith('neither uploads')).toEqual([]);
    },
  );
});
