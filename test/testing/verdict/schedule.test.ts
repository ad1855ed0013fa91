/** Tests the schedule of chaos and the reduction of its faults. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import {
  ChaosSchedule,
  isPlanned,
  type Moment,
  planStream,
} from '../../../src/testing/verdict/faults/schedule.ts';
import { reduceFaults } from '../../../src/testing/verdict/search/reduce.ts';

const range = (count: number, first: number = 1): number[] =>
  Array.from({ length: count }, (_, at) => first + at);

/** Returns the ids of the faults that hit these writes, each given by the key of its stream. */
function hits(schedule: ChaosSchedule, keys: readonly string[]): string[] {
  return keys.flatMap((key) => schedule.next('write', key)?.id ?? []).sort();
}

describe('the schedule', () => {
  it.each<[Moment, string[]]>([
    ['write', ['dropConnection', 'loseAck', 'moveLeader']],
    ['read', ['evictAfter', 'moveLeader', 'rebalance']],
    ['start', ['evictAfter']],
    ['commit', ['evictAfter', 'evictBefore', 'loseAck', 'moveCoordinator', 'rebalance']],
    ['transaction', ['dropConnection', 'loseAck', 'moveCoordinator']],
  ])('any ten consecutive seeds try every action on the first %s of a stream', (moment, all) => {
    for (const first of [0, 1, 17, 99_995]) {
      for (const stream of range(6)) {
        const faults = range(10, first).flatMap((seed) => planStream(seed, moment, stream));
        const actions = faults.filter(({ position }) => position === 1).map(({ action }) => action);
        expect([...new Set(actions)].sort()).toEqual(all);
      }
    }
  });

  it('leaves at least five requests of a stream alone after a fault', () => {
    for (const seed of range(200)) {
      const positions = planStream(seed, 'write', 1).map(({ position }) => position);
      expect(positions.filter((it, at) => it - (positions[at - 1] ?? -Infinity) < 6)).toEqual([]);
      expect(positions.filter((it) => it <= 100).length).toBeLessThanOrEqual(3);
    }
  });

  it('hits few streams of a large suite', () => {
    const hit = range(1000).filter((stream) => planStream(1, 'write', stream).length > 0);
    expect(hit.length).toBeGreaterThan(15);
    expect(hit.length).toBeLessThan(60);
  });

  it('depends neither on the names of streams nor on how they interleave', () => {
    const inTurn = hits(
      new ChaosSchedule(5, null),
      range(100).flatMap(() => ['a', 'b']),
    );
    const inBlocks = ['x', 'y'].flatMap((key) => range(100).map(() => key));
    expect(hits(new ChaosSchedule(5, null), inBlocks)).toEqual(inTurn);
    expect(hits(new ChaosSchedule(6, null), inBlocks)).not.toEqual(inTurn);
    expect(hits(new ChaosSchedule(5, [inTurn[2]!]), inBlocks)).toEqual([inTurn[2]]);
    expect(inTurn.filter((id) => !isPlanned(5, id))).toEqual([]);
    expect(['write-1-5', 'write-0-1', 'write', ''].filter((id) => isPlanned(5, id))).toEqual([]);
  });
});

it('the reduction finds exactly the faults that a failure needs, and tries no set twice', () => {
  const prng = new Prng(1);
  for (const count of range(40)) {
    const faults = range(count).map(String);
    const needed = new Set(range(1 + prng.below(3)).map(() => faults[prng.below(count)]!));
    const tried: string[] = [];
    const reduction = reduceFaults(faults);
    let step = reduction.next();
    while (!step.done) {
      const subset = step.value;
      tried.push(subset.join());
      step = reduction.next([...needed].every((id) => subset.includes(id)) ? subset : null);
    }
    expect(new Set(step.value)).toEqual(needed);
    expect(new Set(tried).size).toBe(tried.length);
    expect(tried).not.toContain('');
  }
});
