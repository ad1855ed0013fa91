/**
 * Seeded tests of the share group assignor: every partition is assigned, the load is balanced, and the result is
 * stable.
 */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import type { AssignorMember } from '../../../../src/broker/core/group/assignors/assignor.ts';
import type { Assignment } from '../../../../src/broker/core/group/modern/assignment.ts';
import { assignShares } from '../../../../src/broker/core/group/share/share-assignor.ts';

const TOPICS = ['a', 'b', 'c'];

function countOf(assignment: Assignment): number {
  return [...assignment.values()].reduce((total, partitions) => total + partitions.length, 0);
}

function randomMembers(prng: Prng, isHomogeneous: boolean): Map<string, AssignorMember> {
  const members = new Map<string, AssignorMember>();
  const count = 1 + prng.below(12);
  for (let i = 0; i < count; i++) {
    const topicIds = new Set(TOPICS.filter(() => isHomogeneous || prng.chance(0.6)));
    // An outdated target assignment, which may include partitions that no longer exist.
    const target = new Map(
      TOPICS.map((topicId) => [topicId, [0, 1, 2, 3, 9].filter(() => prng.chance(0.3))] as const),
    );
    members.set(`m${i}`, { topicIds, target });
  }
  return members;
}

it.each([true, false])(
  'assigns all partitions evenly and stably; identical subscriptions: %s',
  (isHomogeneous) => {
    for (let seed = 1; seed <= 40; seed++) {
      const prng = new Prng(seed);
      const memberById = randomMembers(prng, isHomogeneous);
      const assignableByTopic = new Map(
        TOPICS.map((topicId) => [topicId, Array.from({ length: prng.below(7) }, (_, i) => i)]),
      );
      const assigned = assignShares({ memberById, assignableByTopic });
      const covered = new Set<string>();
      for (const [memberId, assignment] of assigned) {
        const { topicIds } = memberById.get(memberId)!;
        for (const [topicId, partitions] of assignment) {
          expect(topicIds.has(topicId)).toBe(true);
          expect(assignableByTopic.get(topicId)).toEqual(expect.arrayContaining([...partitions]));
          expect(partitions).toEqual([...new Set(partitions)].sort((a, b) => a - b));
          for (const partition of partitions) covered.add(`${topicId}:${partition}`);
        }
      }
      const subscribed = new Set([...memberById.values()].flatMap(({ topicIds }) => [...topicIds]));
      const wanted = [...assignableByTopic].flatMap(([topicId, partitions]) =>
        subscribed.has(topicId) ? partitions.map((partition) => `${topicId}:${partition}`) : [],
      );
      expect([...covered].sort(), `seed ${seed}`).toEqual(wanted.sort());
      if (isHomogeneous && wanted.length > 0) {
        const total = wanted.length * Math.ceil(memberById.size / wanted.length);
        const most = Math.max(...[...assigned.values()].map(countOf));
        expect(most, `seed ${seed}`).toBeLessThanOrEqual(Math.ceil(total / memberById.size));
      }
      const settled = new Map(
        [...memberById].map(([id, { topicIds }]) => [id, { topicIds, target: assigned.get(id)! }]),
      );
      expect(assignShares({ memberById: settled, assignableByTopic })).toEqual(assigned);
    }
  },
);
