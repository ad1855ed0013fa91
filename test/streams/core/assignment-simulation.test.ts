/** Instances join, crash and catch up at random, and follow the assignor as the runtime does. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import {
  type AssignableTask,
  assignTasks,
  type InstanceAssignment,
} from '../../../src/streams/core/assignment/task-assignor.ts';
import { byTier } from '../../support/tier.ts';

type Instance = {
  id: string;
  owned: Set<string>;
  caughtUp: Set<string>;
  stored: Set<string>;
  last?: InstanceAssignment;
};

class Group {
  readonly instances: Instance[] = [];
  readonly tasks: AssignableTask[];
  readonly standbys: number;
  private readonly prng: Prng;

  constructor(prng: Prng) {
    this.prng = prng;
    this.standbys = prng.below(3);
    this.tasks = Array.from({ length: 1 + prng.below(4) }).flatMap((_, subtopologyId) => {
      const isStateful = prng.chance(0.7);
      return Array.from({ length: 1 + prng.below(9) }, (_, at) => ({
        id: `${subtopologyId}_${at}`,
        subtopologyId,
        isStateful,
      }));
    });
  }

  join(): void {
    this.instances.push({
      id: `m${this.prng.uint32()}`,
      owned: new Set(),
      caughtUp: new Set(),
      stored: new Set(),
    });
  }

  /** Returns whether an instance has a reason to request another rebalance. */
  rebalance(catchUpChance: number): boolean {
    const result = assignTasks(this.tasks, this.instances, this.standbys);
    for (const task of this.tasks) this.checkSafety(task, result);
    let isUnsettled = false;
    for (const instance of this.instances) {
      const { active, standby, warmup } = result.get(instance.id)!;
      const copies = [...standby, ...warmup];
      isUnsettled ||= warmup.length > 0 || [...instance.owned].some((id) => !active.includes(id));
      const isCurrent = (id: string) => instance.caughtUp.has(id) || instance.owned.has(id);
      instance.caughtUp = new Set(
        copies.filter((id) => isCurrent(id) || this.prng.chance(catchUpChance)),
      );
      instance.owned = new Set(active);
      instance.last = result.get(instance.id)!;
      for (const { id, isStateful } of this.tasks)
        if (isStateful && [...active, ...copies].includes(id)) instance.stored.add(id);
    }
    return isUnsettled;
  }

  private checkSafety(
    { id, isStateful }: AssignableTask,
    result: Map<string, InstanceAssignment>,
  ): void {
    const runners = this.instances.filter((it) => result.get(it.id)!.active.includes(id));
    const owner = this.instances.find((it) => it.owned.has(id));
    expect(runners.length).toBeLessThanOrEqual(1);
    if (owner === undefined) expect(runners).toHaveLength(1);
    else if (runners.length > 0) expect(runners[0]).toBe(owner);
    const hasCopy = this.instances.some((it) => it.caughtUp.has(id));
    // No running task is taken away, and no task starts cold, unless an up-to-date copy can take over.
    if (isStateful && owner !== undefined && runners.length === 0) expect(hasCopy).toBe(true);
    if (isStateful && owner === undefined && hasCopy)
      expect(runners[0]!.caughtUp.has(id)).toBe(true);
    for (const { active, standby, warmup } of result.values()) {
      expect(
        [...active, ...standby, ...warmup].filter((it) => it === id).length,
      ).toBeLessThanOrEqual(1);
    }
  }
}

it.each(Array.from({ length: byTier(15, 60) }, (_, seed) => seed))(
  'converges to a balanced, stable assignment, seed %i',
  (seed) => {
    const prng = new Prng(seed);
    const group = new Group(prng);
    for (let step = 0; step < 10; step++) {
      if (group.instances.length < 2 || prng.chance(0.6)) group.join();
      else group.instances.splice(prng.below(group.instances.length), 1);
      group.rebalance(0.4);
    }
    for (let round = 0; group.rebalance(1); round++) expect(round).toBeLessThan(40);

    const settled = group.instances.map((instance) => instance.last!.active.toSorted());
    const sizes = settled.map((active) => active.length);
    expect(settled.flat()).toHaveLength(group.tasks.length);
    expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    const copies = Math.min(group.standbys, group.instances.length - 1);
    expect(group.instances.flatMap((it) => it.last!.standby)).toHaveLength(
      copies * group.tasks.filter((it) => it.isStateful).length,
    );
    expect(group.rebalance(1)).toBe(false);
    expect(group.instances.map((instance) => instance.last!.active.toSorted())).toEqual(settled);
  },
);
