// Runs generated scripts in the interpreter and in the real Bash, with GNU's tools and jq, and compares the output, the
// exit code and the files. Each script must be identical or refused. There is one case for each generator.
// A generated pattern on which GNU's grep runs out of CPU time is printed, and fails only under `--record`.
// reference-programs.js says which versions of the real programs count.
//
//   --count N        the number of scripts, shared among the selected cases (default: 1,000, or 20,000 with --all)
//   --seed N         the seed of each generator's first script (default: 1, or a fresh one with --all)
//   --baseline DIR   also run the built checkout in DIR, and fail if a script is identical there and refused here
//   --report FILE    append a line of JSON for each script that is not identical in both
//   --script TEXT    compare only this script
//   --record         rewrite the answers that `npm test` compares with
import '../../support/typescript.js';
import { randomInt } from 'node:crypto';
import { parseOptions, runSuite, selectByPattern } from '../../support/suite.js';
import { installReferencePrograms } from './reference-programs.js';

const { GENERATORS } = await import('../../containers/shell/differential/generators.ts');
const { Comparison } = await import('./comparison.ts');

const text = { type: 'string' };
const options = parseOptions({
  ...{ count: text, seed: text, baseline: text, report: text, script: text },
  record: { type: 'boolean', default: false },
});
const comparison = new Comparison({
  ...options,
  firstSeed: Number(options.seed ?? (options.all ? randomInt(2 ** 31) : 1)),
});
const count = Number(options.count ?? (options.all ? 20_000 : 1000));
const generated = Object.entries(GENERATORS).map(([name, generator]) => ({
  name,
  run: (totals) => comparison.runGenerator(name, generator, count / generatingCount, totals),
}));
const cases =
  options.script === undefined
    ? selectByPattern(generated, options)
    : [{ name: 'script', run: (totals) => comparison.runScript(options.script, totals) }];
const generatingCount = cases.filter(({ name }) => GENERATORS[name]?.generate).length;

await runSuite(
  {
    cases,
    prepare: installReferencePrograms,
    tearDown: () => comparison.close(),
  },
  options,
);
