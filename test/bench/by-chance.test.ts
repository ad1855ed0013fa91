import { expect, it } from 'vitest';

type ByChance = {
  chanceOfHigher(samples: readonly number[], others: readonly number[]): number;
  compareBuilds(better: string, ours: readonly number[], theirs: readonly number[]): string;
};

// The benches are plain JavaScript: they run on any Node, before anything is built.
const { chanceOfHigher, compareBuilds } = (await import(
  `${import.meta.dirname}/by-chance.js`
)) as ByChance;

it('counts the orders in which samples win as often', () => {
  expect(chanceOfHigher([4, 5, 6], [1, 2, 3])).toBeCloseTo(1 / 20, 12);
  expect(chanceOfHigher([1, 2, 3], [4, 5, 6])).toBe(1);
  expect(chanceOfHigher([6, 7, 8, 9, 10], [1, 2, 3, 4, 5])).toBeCloseTo(1 / 252, 12);
  // One pair the other way round: the two orders with 24 or 25 wins.
  expect(chanceOfHigher([5, 7, 8, 9, 10], [1, 2, 3, 4, 6])).toBeCloseTo(2 / 252, 12);
});

it('takes equal samples for no difference', () => {
  expect(chanceOfHigher([1, 1, 1, 1, 1, 1], [1, 1, 1, 1, 1, 1])).toBeGreaterThan(0.5);
});

it('calls a build worse or better only by more than chance and more than 3 %', () => {
  const usual = [100, 100.1, 100.2, 100.3, 100.4];
  const higher = usual.map((value) => value * 1.04);
  expect(compareBuilds('lower', higher, usual)).toBe('worse');
  expect(compareBuilds('higher', higher, usual)).toBe('better');
  expect(compareBuilds('lower', usual, higher)).toBe('better');
  expect(compareBuilds('higher', usual, higher)).toBe('worse');
  expect(compareBuilds('lower', [102, 102.1, 102.2, 102.3, 102.4], usual)).toBe('');
  expect(compareBuilds('lower', [99, 150, 150, 150, 150], usual)).toBe('');
});
