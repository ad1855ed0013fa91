// Tests connectors against real servers, which the suites install and start. A suite is a vitest file `NAME.suite.ts` in
// this folder. test/support/suite.js has the options, besides these:
//
//   --suite NAME   run one suite; the option can be repeated. `--case` selects among its tests
//   --part NAME    run only the suites of one stage of CI: capture, faults or others
//   --full         put a million rows through the pipeline suites, and every connector through `faults`. `--all` includes it
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runVitest } from '../../support/run.js';
import { parseOptions, runSuite, selectByName } from '../../support/suite.js';
import { mysqlProgram, postgresPrograms } from './servers/install.js';

/** The short form: change capture, the JDBC connectors on PostgreSQL and MySQL, and the faults of one sink. */
const SHORT = ['debezium', 'debezium-mysql', 'debezium-pipeline', 'faults', 'jdbc'];
/** A suite belongs to the first part that matches its name. */
const PARTS = [
  { name: 'capture', pattern: /^debezium/ },
  { name: 'faults', pattern: /^(faults|memory)$/ },
  { name: 'others', pattern: /./ },
];
const ENDING = '.suite.ts';

const options = parseOptions({
  suite: { type: 'string', multiple: true },
  part: { type: 'string', multiple: true },
  full: { type: 'boolean', default: false },
});
const env = { PIPELINE_FULL: String(options.full || options.all) };
const filter = options.case === undefined ? [] : ['-t', options.case];

const suites = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(ENDING))
  .map((file) => {
    const name = file.slice(0, -ENDING.length);
    const args = [join(import.meta.dirname, file), ...filter];
    const run = (totals) => runVitest(totals, 'connect', args, env);
    return { name, countsTests: true, isLong: !SHORT.includes(name), run };
  });

/** Installs the databases ahead of time. Any other server is installed by the one suite that needs it. */
async function prepare(cases) {
  if (cases.some(({ name }) => /debezium|faults|jdbc|memory|pipeline/.test(name)))
    postgresPrograms();
  if (cases.some(({ name }) => /mysql|memory|jdbc$/.test(name))) mysqlProgram();
}

const parts = selectByName(PARTS, options.part, options);
const cases = selectByName(suites, options.suite, options).filter(({ name }) =>
  parts.includes(PARTS.find(({ pattern }) => pattern.test(name))),
);
await runSuite({ cases, prepare }, options);
