/**
 * The generators of the differential test. To add one, list it here and record its answers:
 * `npm run suite -- shell --case NAME --record`.
 */
import { WORDS } from './language/words.ts';
import type { Generator } from './random.ts';

export const GENERATORS: Readonly<Record<string, Generator>> = {
  words: WORDS,
};
