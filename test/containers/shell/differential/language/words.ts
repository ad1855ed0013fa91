/** Generates words with quotes. */
import type { Generator } from '../random.ts';

export const WORDS: Generator = {
  generate: (random) =>
    `printf '[%s]' ${random.repeat(1, 4, () => random.pick(['a', '"b c"', "'$d'", ' ']))} > f; cat f`,
  examples: ['echo "$PWD"; exit 3'],
};
