import { describe, expect, it } from 'vitest';
import { assignRanges } from '../../src/client/group/range-assignor.ts';

function assigned(
  members: Record<string, string[]>,
  counts: Record<string, number>,
): Record<string, string> {
  const result = assignRanges(new Map(Object.entries(members)), new Map(Object.entries(counts)));
  return Object.fromEntries(
    [...result].map(([member, topics]) => [
      member,
      topics.map(({ topic, partitions }) => `${topic}:${partitions.join(',')}`).join(' '),
    ]),
  );
}

describe('the range assignor', () => {
  it('assigns ranges in member id order, and gives the first members one more partition', () => {
    expect(assigned({ b: ['t'], a: ['t'], c: ['t'] }, { t: 5 })).toEqual({
      a: 't:0,1',
      b: 't:2,3',
      c: 't:4',
    });
  });

  it('assigns ranges only to subscribers of the topic', () => {
    expect(assigned({ a: ['t', 'u'], b: ['u'], c: [] }, { t: 2, u: 1 })).toEqual({
      a: 't:0,1 u:0',
      b: '',
      c: '',
    });
  });

  it('skips topics that do not exist', () => {
    expect(assigned({ a: ['gone', 't'] }, { t: 1 })).toEqual({ a: 't:0' });
  });
});
