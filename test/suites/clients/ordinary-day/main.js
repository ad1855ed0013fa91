// Runs one day without faults, compressed to minutes, against Odradek and against Apache Kafka, and compares the two.
// docs/internals/defences.md describes the method.
//
//   npm run suite -- ordinary-day [OPTION...]
//
//   --case one|three            run only on one node, or only on three
//   --results DIR               keep each day's history, logs and data in this directory
//   --run odradek|kafka|none    run only this side, and compare it with the day that --results has of the other side
//
// `--run kafka` only saves its day. ODRADEK_BIN selects another build of the broker.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { run, temporaryDirectory } from '../../../support/run.js';
import { parseOptions, runSuite, selectByPattern } from '../../../support/suite.js';
import { compare } from './comparison.js';
import { runDay } from './day.js';

const SIDES = ['odradek', 'kafka'];
const options = parseOptions({ results: { type: 'string' }, run: { type: 'string' } });
const sidesToRun = SIDES.filter((side) => side === (options.run ?? side));
options.results &&= resolve(options.results);
// The clients' programs have paths that are relative to that folder.
process.chdir(join(import.meta.dirname, '..'));
process.env['CLIENTS_CACHE'] ??= join(homedir(), '.cache', 'odradek-clients');

async function prepare() {
  if (options.run !== undefined && !([...SIDES, 'none'].includes(options.run) && options.results))
    throw new Error('--run takes odradek, kafka or none, and requires --results');
  if (sidesToRun.length > 0) await run('bash', ['prepare.sh', 'java', 'python', 'node', 'go']);
}

async function compareOn(size) {
  const results = options.results ?? temporaryDirectory('day');
  const directoryOf = (side) => join(results, `${side}-on-${size}`);
  const fileOf = (side) => join(directoryOf(side), 'day.json');
  for (const side of sidesToRun) {
    rmSync(directoryOf(side), { recursive: true, force: true });
    mkdirSync(directoryOf(side), { recursive: true });
    writeFileSync(fileOf(side), JSON.stringify(await runDay(side, size, directoryOf(side))));
  }
  if (options.run === 'kafka') return;
  const missing = SIDES.find((side) => !existsSync(fileOf(side)));
  if (missing)
    throw new Error(`${fileOf(missing)} does not exist: create it with --run ${missing}`);
  compare(
    Object.fromEntries(SIDES.map((side) => [side, JSON.parse(readFileSync(fileOf(side), 'utf8'))])),
  );
}

const cases = [
  { name: 'one node', run: () => compareOn(1) },
  { name: 'three nodes', run: () => compareOn(3) },
];
await runSuite({ cases: selectByPattern(cases, options), prepare }, options);
