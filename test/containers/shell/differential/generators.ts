/**
 * The generators of the differential test. To add one, list it here and record its answers:
 * `npm run suite -- shell --case NAME --record`.
 */
import { BUILTINS, FILES, REDIRECTIONS, VARIABLES } from './language/builtins.ts';
import { CONTROL } from './language/control.ts';
import { ARITHMETIC, CONDITIONS } from './language/expressions.ts';
import { EXEC, SCRIPTS } from './language/fixed-scripts.ts';
import { GLOBS, WORDS } from './language/words.ts';
import type { Generator } from './random.ts';
import { FILTERS } from './text/filters.ts';
import { JQ } from './text/jq.ts';
import { ASSERTIONS, BASH_MATCH, GREP, SED } from './text/patterns.ts';

export const GENERATORS: Readonly<Record<string, Generator>> = {
  words: WORDS,
  globs: GLOBS,
  arithmetic: ARITHMETIC,
  conditions: CONDITIONS,
  control: CONTROL,
  variables: VARIABLES,
  builtins: BUILTINS,
  redirections: REDIRECTIONS,
  files: FILES,
  grep: GREP,
  sed: SED,
  assertions: ASSERTIONS,
  jq: JQ,
  filters: FILTERS,
  'bash-match': BASH_MATCH,
  scripts: SCRIPTS,
  exec: EXEC,
};
