import { describe, expect, it } from 'vitest';
import { seedsOf } from '../../../support/seeds.ts';
import { simulateCalm } from './simulation.ts';

describe('a cluster in ordinary operation', () => {
  it.each(seedsOf(2, 60, 2))('keeps its defences silent, seed %i', (seed) => {
    expect(() => simulateCalm(seed)).not.toThrow();
  });

  it('has the same history in every run of a calm seed', () => {
    const histories: string[] = [];
    for (const seed of [2, 2]) simulateCalm(seed, (text) => histories.push(text));
    expect(histories[0]).toMatch(/acknowledged.*shutting down.*are idle/s);
    expect(histories[1]).toBe(histories[0]);
  });
});
