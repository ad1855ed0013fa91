import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { FULL_TIER_FILES, ROW_STRIDES, shortenTables } from './short-tier.ts';

it('each file that the short tier omits or shortens exists', () => {
  const exists = (name: string) =>
    ['ts', 'js'].some((ending) =>
      existsSync(new URL(`../${name}.test.${ending}`, import.meta.url)),
    );
  expect([...FULL_TIER_FILES, ...Object.keys(ROW_STRIDES)].filter((name) => !exists(name))).toEqual(
    [],
  );
});

it('the tables of a listed file are shortened, and those of the next file are whole', () => {
  const [name, stride] = Object.entries(ROW_STRIDES)[0]!;
  const rows = [...Array(stride + 2).keys()];
  const runner = { each: (given: unknown[]) => given };
  const undo = shortenTables(runner, `C:\\test\\clone\\test\\${name}.test.ts`);
  expect(runner.each(rows)).toEqual([0, stride]);
  undo();
  shortenTables(runner, 'test/unlisted.test.ts');
  expect(runner.each(rows)).toEqual(rows);
});
