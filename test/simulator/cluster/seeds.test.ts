import { describe, expect, it } from 'vitest';
import { seedsOf } from '../../support/seeds.ts';
import { simulateCluster } from './simulation.ts';

describe('a cluster with faults and all kinds of clients', () => {
  it.each(seedsOf(4, 150))('keeps the durability promise and recovers, seed %i', (seed) => {
    expect(() => simulateCluster(seed)).not.toThrow();
  });

  it('has the same history in every run of a seed', () => {
    const histories: string[] = [];
    for (const seed of [10, 10]) simulateCluster(seed, (text) => histories.push(text));
    expect(histories[0]).toContain('acknowledged');
    expect(histories[1]).toBe(histories[0]);
  });
});
