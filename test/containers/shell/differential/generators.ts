/**
 * The generators of the differential test. To add one, list it here and record its answers:
 * `npm run suite -- shell --case NAME --record`.
 */
import { WORDS } from './language/words.ts';
import type { Generator } from './random.ts';
import { FILTERS } from './text/filters.ts';
import { JQ } from './text/jq.ts';
import { BASH_MATCH, GREP, SED } from './text/patterns.ts';

export const GENERATORS: Readonly<Record<string, Generator>> = {
  words: WORDS,
  grep: GREP,
  sed: SED,
  jq: JQ,
  filters: FILTERS,
  'bash-match': BASH_MATCH,
};
