/** Compares the interpreter with the recorded answers of Bash and GNU's tools. `npm run suite -- shell` runs fresh scripts. */
import { expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { RefusalError } from '../../../src/interpreter/errors.ts';
import { GENERATORS } from './differential/generators.ts';
import { interpret } from './differential/outcome.ts';
import { readRecorded } from './differential/recorded.ts';

it.each(Object.entries(GENERATORS))(
  'each recorded script of the generator %s gives the real result, or is still refused',
  async (name, { examples }) => {
    const cases = readRecorded(name);
    const accepted = cases.filter((it) => !it.mayBeRefused).map((it) => it.script);
    expect(accepted).toEqual(expect.arrayContaining([...examples]));
    for (const { script, real, mayBeRefused } of cases) {
      const outcome = await interpret(script, {
        runProgram,
        realSystemOf,
        MemoryFiles,
        RefusalError,
      });
      if (!(mayBeRefused && 'refusal' in outcome)) expect.soft(outcome, script).toEqual(real);
    }
  },
);
