/** Long lists are produced as fast as they are read. */
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { JsonList } from '../../src/rest/json-list.ts';

it.each([0, 1, 20_000])('streams the JSON of its fields and %i items', async (length) => {
  const data = Array.from({ length }, (_, i) => ({ name: `é${i}` }));
  const text = Buffer.concat(
    await new JsonList({ kind: 'List' }, data, (it) => it).stream().toArray(),
  );
  expect(text.toString() === JSON.stringify({ kind: 'List', data })).toBe(true);
});

it('pulls items only as the reader consumes them, and stops when the reader does', async () => {
  let [count, isClosed] = [0, false];
  function* endless(): Generator<object> {
    try {
      for (;;) yield { index: count++ };
    } finally {
      isClosed = true;
    }
  }
  const stream = new JsonList({ kind: 'List' }, endless(), (it) => it).stream();
  await once(stream, 'readable');
  await once(stream.destroy(), 'close');
  expect(count).toBeLessThan(20_000);
  expect(isClosed).toBe(true);
});
