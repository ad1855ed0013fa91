// npm run bench [-- NAME...] [options]: see `usage`. Prints Markdown tables to stdout, and saves them with their
// samples in test/tools/bench/results. No time is asserted: the goals are printed next to the figures.
import { parseArgs } from 'node:util';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';
import { kafkaVersion, useKafka } from './broker.js';
import { findCommit, findMeasuredCommit } from './commits.js';
import { describeMachine } from './machine.js';
import { buildCommit } from './other-build.js';
import { MANUAL } from './page.js';
import { CORE, PLAN } from './plan.js';
import { publish } from './publish.js';
import { markdownTable, tickText } from './report.js';
import { keep, readResults, summarize } from './results.js';
import { BenchRun } from './run.js';
import { chooseBenches, measureWithin } from './within.js';

/** All published benchmarks and profiles, in the order in which they run. */
const ALL = Object.keys(PLAN);
const BENCHES = ALL.filter((name) => !name.includes(' '));
const SETS = new Map(Object.entries({ core: CORE, manual: MANUAL }));
/** These benchmarks have cases that `--case` can select. */
const WITH_CASES = ['capacity', 'connect-java', 'features', 'produce', 'replicated', 'stalls'];

const usage = `npm run bench                  all of: ${BENCHES.join(', ')}, and the profiles
npm run bench -- core          ${CORE.join(', ')}: about 15 minutes
npm run bench -- manual        those of docs/reference/benchmarks.md: about 50 minutes
npm run bench -- NAME...       these only
npm run bench -- profile LOAD  where our own broker spends its time: produce, consume, latency, ...
npm run bench -- guard [COMMIT]  this build and another in turn: which rows are worse; usual: where the branch has left main
npm run bench -- publish       add the saved results to docs/reference/benchmarks.md and test/tools/bench/RESULTS.md

  --minutes N            run the benchmarks that fit into the time; without names, those that have no results for this commit
  --only odradek|kafka   one kind instead of both in turn
  --against COMMIT       another commit of this repository in place of Apache Kafka; nothing is kept
  --with-kafka           with --against: Apache Kafka too, as a third broker
  --quick                fewer rounds, less data
  --case PATTERN         ${WITH_CASES.join(', ')}: only the cases whose names match
  --full                 add the cases that the default omits
  --rounds N             how often each kind is measured (default and minimum for publishing: 5)
  --megabytes N          how much data, where a bench has a choice
  --dir DIR              where the data lies, such as a directory on a disk (usual: tmpfs, /dev/shm)
`;

const KINDS = ['odradek', 'kafka'];
/** These benchmarks write little or no data, so memory need not be pre-touched for them. */
const WITHOUT_DATA = [
  'run',
  'features',
  'beside',
  'stalls',
  'console',
  'connect',
  'connect-mysql',
  'connect-java',
  'streams',
  'streams-state',
  'groups-large',
  'compose',
  'consumer-restart',
  'acknowledgement',
  'waits',
  'idle-consumers',
  'shared-client-id',
  'checksums',
  'tests',
  'snapshots',
  'suite',
  'hosts',
  'embedded',
  'testcontainers',
  'growth',
  'guard',
];
const ON_DISK = ['disk'];
/** These benchmarks compare Odradek with Apache Kafka and with no other broker. */
const OF_TWO = [
  'compose',
  'consumer-restart',
  'acknowledgement',
  'capacity',
  'bursts',
  ...['startup', 'produce', 'consume', 'latency', 'restart', 'memory', 'groups', 'compaction'],
  ...['cluster', 'replicated', 'transactions', 'metadata', 'disk', 'tls', 'share', 'tiered'],
];
/** These benchmarks can compare two Odradek builds. */
const OF_TWO_BUILDS = [
  ...OF_TWO,
  'run',
  'beside',
  'stalls',
  'waits',
  'idle-consumers',
  'shared-client-id',
];
/** These benchmarks take the words after their name as arguments. */
const WITH_ARGUMENT = ['profile', 'guard'];

function parseOptions() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string' },
      only: { type: 'string' },
      against: { type: 'string' },
      'with-kafka': { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
      full: { type: 'boolean', default: false },
      case: { type: 'string' },
      rounds: { type: 'string' },
      megabytes: { type: 'string' },
      dir: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  const numberOf = (text) => (text === undefined ? undefined : Number(text));
  const options = {
    kinds: values.only === undefined ? KINDS : [values.only],
    against: values.against,
    isWithKafka: values['with-kafka'],
    isQuick: values.quick,
    isFull: values.full,
    casePattern: values.case,
    minutes: numberOf(values.minutes),
    rounds: numberOf(values.rounds),
    megabytes: numberOf(values.megabytes),
    directory: values.dir,
  };
  const isWhole = WITH_ARGUMENT.includes(positionals[0]);
  const names = isWhole
    ? [positionals.join(' ')]
    : positionals.flatMap((name) => SETS.get(name) ?? name);
  // With a budget, each benchmark runs in its own process, so a failure does not end the others.
  if (!isWhole && positionals.some((name) => SETS.has(name))) options.minutes ??= Infinity;
  return { options, names, isHelp: values.help };
}

/** Memory is pre-touched once, before the first benchmark. With `--minutes`, the parent process has done it. */
let touchedNote = process.env['BENCH_MEMORY_TOUCHED'] ?? '';

/** Runs one benchmark. Its `run` returns a report, or nothing if it prints its own output. */
async function runBench(name, options) {
  process.stderr.write(`${name}\n`);
  const [file, ...words] = name.split(' ');
  const bench = await import(`./benches/${file}.js`);
  useKafka(bench.KAFKA_VERSION ?? CURRENT_KAFKA);
  const isOnDisk = ON_DISK.includes(name);
  const run = new BenchRun({ ...options, arguments: words }, { isOnDisk });
  const isTouched = touchedNote !== '' || WITHOUT_DATA.includes(file);
  if (!isTouched) touchedNote = run.touchMemory();
  const startMs = performance.now();
  const report = await bench.run(run);
  if (report !== undefined) run.addTickTimes(report);
  run.end();
  if (report !== undefined) keepReport(name, options, run, report);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  process.stderr.write(`${name} took ${seconds} s\n`);
}

function keepReport(name, options, run, report) {
  const whole = {
    command: commandOf(name, options),
    commit: findMeasuredCommit(),
    machine: describeMachine(kafkaVersion),
    storage: run.storage,
    touchedNote,
    isPartial: isPartial(options, report),
    ...report.data(),
  };
  const ticks = whole.ticks === undefined ? '' : `${tickText(whole.ticks)}\n\n`;
  const machine = `${whole.machine}; data on ${run.storage}. ${whole.touchedNote}`.trim();
  const markdown = `${markdownTable(whole)}\n${ticks}${machine}\n`;
  console.log(markdown);
  if (options.other !== undefined) {
    console.log(`The other build is of ${options.other.name}.\n`);
    return;
  }
  keep(name, 'md', markdown);
  keep(name, 'json', `${JSON.stringify(whole, null, 1)}\n`);
}

/** Returns the command that reproduces this table. */
function commandOf(name, options) {
  return [`npm run bench -- ${name}`, ...argumentsOf(options)].join(' ');
}

function argumentsOf({ isFull, casePattern, rounds, megabytes, directory }) {
  const args = isFull ? ['--full'] : [];
  if (casePattern !== undefined) args.push('--case', casePattern);
  if (rounds !== undefined) args.push('--rounds', `${rounds}`);
  if (megabytes !== undefined) args.push('--megabytes', `${megabytes}`);
  if (directory !== undefined) args.push('--dir', directory);
  return args;
}

/**
 * Returns whether the results are too incomplete to publish. Some reports cover only Odradek regardless of `--only`.
 */
function isPartial({ isQuick, casePattern, kinds }, report) {
  return isQuick || casePattern !== undefined || (kinds.length === 1 && report.kinds === kinds);
}

/** Returns the error in the command line, or null if it is valid. */
function findSlip(names, { kinds, against, isWithKafka, minutes, casePattern }) {
  const unknown = names.filter(
    (name) => !BENCHES.includes(name) && !/^(profile|guard)\b/.test(name),
  );
  unknown.push(...kinds.filter((kind) => !KINDS.includes(kind)));
  if (unknown.length > 0) return `there is no ${unknown.join(', ')}`;
  if (minutes !== undefined && !(minutes > 0)) return '--minutes takes a number above 0';
  if (casePattern !== undefined && !WITH_CASES.includes(names.join())) {
    return `--case is for one of ${WITH_CASES.join(', ')}`;
  }
  if (isWithKafka && (against === undefined || names.some((name) => !OF_TWO.includes(name)))) {
    return `--with-kafka goes with --against, and is for ${OF_TWO.join(', ')}`;
  }
  if (against !== undefined) {
    if (kinds.length === 1) return '--against compares two: it goes without --only';
    if (minutes !== undefined) return '--minutes is for what is kept, --against keeps nothing';
    const others = names.filter((name) => !OF_TWO_BUILDS.includes(name));
    if (others.length > 0) return `--against is for ${OF_TWO_BUILDS.join(', ')}`;
    if (findCommit(against) === null) return `there is no commit ${against}`;
  }
  if (minutes !== undefined && names.some((name) => !(name in PLAN))) {
    return `--minutes is for ${ALL.join(', ')}`;
  }
  return null;
}

function measureInTime({ minutes, isQuick, kinds, ...options }, asked) {
  const names = chooseBenches(asked);
  if (names.length === 0) {
    console.log('all of this commit has been measured; what is named is measured again');
    return;
  }
  const run = new BenchRun({ kinds, ...options });
  process.env['BENCH_MEMORY_TOUCHED'] ??= run.touchMemory();
  run.end();
  const more = isQuick ? ['--quick'] : [];
  if (kinds.length === 1) more.push('--only', ...kinds);
  const left = measureWithin(minutes, names, [...more, ...argumentsOf(options)]);
  if (left.length === 0) return;
  process.exitCode = 1;
  process.stderr.write(`not measured: ${left.join(', ')}\n`);
}

function chooseNames(asked, { against }) {
  if (asked.length > 0) return asked;
  return against === undefined ? ALL : OF_TWO;
}

async function main() {
  const { options, names, isHelp } = parseOptions();
  if (isHelp) {
    console.log(usage);
    return;
  }
  if (names[0] === 'publish') {
    console.log(publish(readResults(ALL)));
    return;
  }
  const slip = findSlip(names, options);
  if (slip !== null) {
    console.error(`${slip}\n\n${usage}`);
    process.exitCode = 2;
    return;
  }
  if (options.against !== undefined) {
    options.other = buildCommit(options.against);
    options.kinds = ['odradek', 'other', ...(options.isWithKafka ? ['kafka'] : [])];
  }
  if (options.minutes !== undefined) measureInTime(options, names);
  else for (const name of chooseNames(names, options)) await runBench(name, options);
  summarize(BENCHES);
}

await main();
