import { expect, it } from 'vitest';
import { RecentItems } from '../../src/base/collections/recent-items.ts';
import { Prng } from '../../src/base/prng.ts';

it('evicts the least recently updated key, between updates, deletions and clears', () => {
  const prng = new Prng(1);
  const items = new RecentItems<string>(5);
  let model: string[] = [];
  for (let i = 0; i < 2000; i++) {
    const key = `${prng.below(30)}`;
    model = model.filter((it) => it !== key);
    if (prng.chance(0.01)) {
      items.clear();
      model = [];
    } else if (prng.chance(0.1)) {
      items.delete(key);
    } else {
      model.push(key);
      expect(items.put(key, key)).toBe(model.length > 5 ? model.shift() : undefined);
    }
    expect([...items.values()]).toEqual(model);
  }
});
