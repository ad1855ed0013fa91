/** Rows are those that `csv-parse` alone finds, wherever the chunks end. */
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { splitRows } from '../../src/csv/split-rows.ts';
import { seedsOf } from '../support/seeds.ts';

const PIECES = ['a', 'é', '1', ' ', ' ', '\t', '\u00a0', ',', ';', ':', '"', '\n'];

function randomText(prng: Prng, delimiter: string): string {
  const repeat = (max: number, make: () => string): string[] =>
    Array.from({ length: prng.below(max + 1) }, make);
  const noise = (): string => repeat(4, () => PIECES[prng.below(PIECES.length)]!).join('');
  const rarely = (): string => (prng.chance(0.03) ? noise() : '');
  const cell = (): string =>
    prng.chance(0.5)
      ? `${rarely()}"${noise().replaceAll('"', '""')}"${rarely()}`
      : noise().replace(/^\s*"/, rarely);
  return repeat(5, () => repeat(3, cell).join(delimiter)).join('\n');
}

/** A blank last line may or may not count as a row. */
async function outcome(read: () => Promise<string[][]>): Promise<string> {
  try {
    return JSON.stringify([[], ...(await read())]).replace(/(?:,\[""\])*\]$/, '');
  } catch (error) {
    return (error as Error).message.replace('invalid CSV: ', '');
  }
}

async function split(chunks: readonly string[], delimiter: string) {
  const rows: string[][] = [];
  let readCount = 0;
  async function* read(): AsyncGenerator<string> {
    readCount++;
    yield* chunks;
  }
  for await (const batch of splitRows(read, delimiter)) rows.push(...batch);
  return { rows, readCount };
}

it.each(seedsOf(1, 10))('agrees with csv-parse on rows and errors (seed %i)', async (seed) => {
  const prng = new Prng(seed);
  for (let round = 0; round < 1000; round++) {
    const delimiter = [',', '\t', ' ', '::', '; '][prng.below(5)]!;
    const text = randomText(prng, delimiter);
    const chunks = text.match(new RegExp(`.{1,${1 + prng.below(30)}}`, 'gs')) ?? [];
    const relaxed = { trim: true, relax_quotes: true, relax_column_count: true };
    expect(
      await outcome(async () => (await split(chunks, delimiter)).rows),
      JSON.stringify({ delimiter, chunks }),
    ).toBe(
      await outcome(async () => parse(text, { delimiter, record_delimiter: '\n', ...relaxed })),
    );
  }
});

it('reads a text only once if its quotes are regular', async () => {
  expect(await split(['a , 5" b,"c\n', ' ""d"" "\n" e ",f'], ',')).toEqual({
    rows: [
      ['a', '5" b', 'c\n "d" '],
      [' e ', 'f'],
    ],
    readCount: 1,
  });
});
