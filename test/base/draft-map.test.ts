import { expect, it } from 'vitest';
import { DraftMap } from '../../src/base/collections/draft-map.ts';
import { Prng } from '../../src/base/prng.ts';

it('DraftMap behaves like a copy of the original, in the same order, without modifying it', () => {
  const prng = new Prng(3);
  for (let round = 0; round < 50; round++) {
    const original = new Map(Array.from({ length: prng.below(8) }, (_, key) => [key, 'old']));
    const before = [...original];
    const draft = new DraftMap(original);
    const model = new Map(original);
    for (let i = 0; i < 30; i++) {
      const key = prng.below(10);
      if (prng.chance(0.5)) {
        draft.set(key, `${i}`);
        model.set(key, `${i}`);
      } else {
        expect(draft.delete(key)).toBe(model.delete(key));
      }
      const other = prng.below(10);
      expect(draft.get(other)).toBe(model.get(other));
      expect(draft.has(other)).toBe(model.has(other));
      expect(draft.size).toBe(model.size);
      // Iterate at random points, and keep modifying the draft afterwards.
      if (prng.chance(0.1)) expect([...draft]).toEqual([...model]);
    }
    expect([...draft]).toEqual([...model]);
    expect([...draft.keys()]).toEqual([...model.keys()]);
    expect([...draft.values()]).toEqual([...model.values()]);
    expect([...original]).toEqual(before);
  }
});
