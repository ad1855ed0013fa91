// Generates the sections of docs/reference/benchmarks.md that contain figures: one median for each measurement, with the
// cause beside each row that is behind or misses its goal. Ranges, goals and all other benchmarks are in results-page.js.
import { findReason } from './reasons.js';
import { formatNumber, tableLine } from './report.js';

const FOLDER = 'docs/reference';
const NOT_PUBLISHED = 'No figures are published.';
const NO_REASON = 'No cause has been established.';

/** Each title maps to a benchmark and the label of its row. */
const TIMES = {
  'Startup, until the first response': ['startup', 'exec to ApiVersions, new directory'],
  'Testcontainers, from `start()` to the first record': [
    'testcontainers',
    'start() to the first record, first container',
  ],
  'Idle memory': ['startup', 'resident memory, idle'],
  'End-to-end latency at 1,000 records/s, p50': ['latency', 'alone: p50'],
  'End-to-end latency at 1,000 records/s, p99': ['latency', 'alone: p99'],
  'Failover after `kill -9` of a leader': [
    'cluster',
    'kill -9 of a leader to the next acknowledgement',
  ],
  'Recovery after `kill -9`, 2,000 partitions': [
    'restart',
    'exec to the first record acknowledged',
  ],
  "A killed consumer's restart to its first record, classic protocol": [
    'consumer-restart',
    'classic: restart to first record',
  ],
  'The same with the consumer protocol': ['consumer-restart', 'consumer: restart to first record'],
  'Testcontainers with a schema registry, against Kafka alone': [
    'testcontainers',
    'Kafka and a schema registry ready, against Apache Kafka alone',
  ],
  'Startup of a Compose stack, against Kafka alone': ['compose', 'exec to ready'],
  'Memory of that stack': ['compose', 'resident memory when ready'],
  'An ordinary test with each of eight clients, in total': ['waits', 'all eight clients'],
  'The same with `--strict --short-waits`': ['waits', 'all eight clients, --strict --short-waits'],
};

/** Each title maps to a benchmark and a load, which has a row for its throughput and one for its CPU time. */
const PREBUILT_LOADS = {
  Produce: ['capacity', 'produce'],
  'Produce, in bursts': ['bursts', 'produce'],
  'Produce, 16 KB batches, 1 connection': ['capacity', 'produce, 16 KB batches, 1 connection'],
  'Produce, one record per request': ['capacity', 'produce, one record per request'],
  'Produce, lz4': ['capacity', 'produce, lz4'],
  'Produce, lz4, in bursts': ['bursts', 'produce, lz4'],
  'Produce, snappy': ['capacity', 'produce, snappy'],
  'Produce, zstd': ['capacity', 'produce, zstd'],
  'Produce, gzip': ['capacity', 'produce, gzip'],
  'Consume, 1 connection': ['capacity', 'consume, 1 connection'],
  'Consume, 4 connections': ['capacity', 'consume, 4 connections'],
};

const CLIENT_LOADS = {
  Produce: ['produce', '1 KB'],
  'Produce, TLS': ['tls', 'produce'],
  'Produce, to a disk': ['disk', 'produce'],
  'Produce, 3 replicas': ['replicated', '1 KB'],
  Consume: ['consume', 'catch-up'],
  'Consume, TLS': ['tls', 'catch-up'],
  'Consume, cold from a disk': ['disk', 'cold catch-up'],
  'Consume, share group of 4': ['share', 'share group'],
};

/** These rows have no counterpart in Apache Kafka. */
const RUN = {
  'With the code cache of an earlier run': ['run', 'with a code cache: exec to exit'],
  'On a fresh installation, as in a CI job': ['run', 'fresh installation: exec to exit'],
};

const LIBRARIES = {
  'Time that a hosted broker in each of 100 test files adds, against kfake': [
    'hosts',
    '100 test files with a broker each: time added to the run',
  ],
  "The same with a broker in each file's process": [
    'suite',
    '100 test files with a broker each: time added to the run',
  ],
  'CPU time per record of a Streams pipeline, against Kafka Streams': [
    'streams',
    'pipeline: CPU per record, warm',
  ],
};

const JAVA_PLUGINS = Object.fromEntries(
  ['FileStream', 'MongoDB']
    .flatMap((it) => [`${it}: time to the first record`, `${it}: peak memory`, `${it}: throughput`])
    .map((label) => [label, ['connect-java', label]]),
);

/** The figures of the README. */
const HEADLINE = {
  Startup: TIMES['Startup, until the first response'],
  'A test with each of eight clients, in total':
    TIMES['An ordinary test with each of eight clients, in total'],
  'Idle memory': TIMES['Idle memory'],
};

const OLDEST_NODE = 'oldest-node';

/** The benchmarks that the page shows. `npm run bench -- manual` measures them in one run. */
export const MANUAL = [
  ...new Set(
    [TIMES, RUN, PREBUILT_LOADS, CLIENT_LOADS, LIBRARIES, JAVA_PLUGINS]
      .flatMap(Object.values)
      .map(([name]) => name),
  ),
  OLDEST_NODE,
];

export function withUnit(value, unit) {
  return Number.isFinite(value) ? `${formatNumber(value)} ${unit}`.trim() : '-';
}

function findRow(reports, name, label) {
  return reports.find((it) => it.name === name)?.rows.find((it) => it.label === label);
}

/** Returns whether the other broker is better in this row. Figures whose ratio prints as 1.00 are a tie. */
function isBehind({ better, ratio }) {
  if (!Number.isFinite(ratio) || formatNumber(ratio) === '1.00') return false;
  return better === 'higher' ? ratio < 1 : ratio > 1;
}

/** Returns a table of lines with `cells` and `causes`. It has a column for the causes only if there are any. */
function table(head, lines) {
  if (lines.length === 0)
    return `${NOT_PUBLISHED} To measure them, run \`npm run bench -- manual\`.\n`;
  const hasCauses = lines.some(({ causes }) => causes.length > 0);
  const rows = lines.map(({ cells, causes }, index) => {
    const text = causes.join(' ');
    const isRepeated = text !== '' && text === lines[index - 1]?.causes.join(' ');
    return hasCauses ? [...cells, isRepeated ? 'As above.' : text] : cells;
  });
  const alignment = `|---|${'---:|'.repeat(head.length - 1)}${hasCauses ? '---|' : ''}`;
  const top = tableLine(hasCauses ? [...head, 'What limits Odradek'] : head);
  return `${[top, alignment, ...rows.map(tableLine)].join('\n')}\n`;
}

function causesOf(name, rows) {
  return [...new Set(rows.map(({ label }) => findReason(name, label, FOLDER) ?? NO_REASON))];
}

const fallsShort = (row) => isBehind(row) || row.isMet === false;

function figuresOf({ ours, theirs, ratio, unit }) {
  return [withUnit(ours, unit), withUnit(theirs, unit), formatNumber(ratio)];
}

function comparisons(reports, titles, needsCause) {
  return Object.entries(titles).flatMap(([title, [name, label]]) => {
    const row = findRow(reports, name, label);
    if (row === undefined) return [];
    return { cells: [title, ...figuresOf(row)], causes: causesOf(name, [row].filter(needsCause)) };
  });
}

function ownFigures(reports, titles) {
  return Object.entries(titles).flatMap(([title, [name, label]]) => {
    const row = findRow(reports, name, label);
    return row === undefined ? [] : { cells: [title, withUnit(row.ours, row.unit)], causes: [] };
  });
}

function loads(reports, titles) {
  return Object.entries(titles).flatMap(([title, [name, load]]) => {
    const [rate, cpu] = ['throughput', 'CPU'].map((it) => findRow(reports, name, `${load}: ${it}`));
    if (rate === undefined || cpu === undefined) return [];
    const figures = [rate.ours, rate.theirs, rate.ratio, cpu.ratio].map(formatNumber);
    return { cells: [title, ...figures], causes: causesOf(name, [rate, cpu].filter(fallsShort)) };
  });
}

/** Returns only ratios, because `TIMES` has the page's figures for the startup and the idle memory. */
function oldestNode(reports) {
  const { rows = [] } = reports.find((it) => it.name === OLDEST_NODE) ?? {};
  return rows.map(({ label, ours, medians: { oldest } }) => {
    return { cells: [label, formatNumber(oldest / ours)], causes: [] };
  });
}

/** Lists each measured commit with its benchmarks. */
function commitList(reports) {
  const lines = [...new Set(reports.map(({ commit }) => commit))].map((commit) => {
    const names = reports.filter((it) => it.commit === commit).map(({ name }) => `\`${name}\``);
    return `- Commit \`${commit}\`: ${names.join(', ')}\n`;
  });
  return lines.join('');
}

/** Describes the hardware and the software versions that were measured, and which benchmarks ran on each other machine. */
export function environment(reports) {
  const namesOn = (machine) => reports.filter((it) => it.machine === machine).map((it) => it.name);
  const [first = '', ...others] = new Set(reports.map(({ machine }) => machine));
  const parts = first.split('; ');
  const differences = others.map((machine) => {
    const different = machine.split('; ').filter((part) => !parts.includes(part));
    return ` For ${namesOn(machine).join(', ')}: ${different.join('; ')}.`;
  });
  return `Measured on: ${first}.${differences.join('')}`;
}

/** Returns the page's generated sections by name. */
export function sectionsOf(reports) {
  const rates = ['Odradek, MB/s', 'Apache Kafka, MB/s', 'Ratio', 'CPU ratio'];
  const shown = reports.filter(({ name }) => MANUAL.includes(name));
  return {
    machine: `${environment(shown)}\n`,
    run: table(['`odradek run -- true`', 'Time'], ownFigures(reports, RUN)),
    commits: commitList(shown),
    times: table(
      ['Measurement', 'Odradek', 'Apache Kafka', 'Ratio'],
      comparisons(reports, TIMES, isBehind),
    ),
    loads: table(['Load', ...rates], loads(reports, PREBUILT_LOADS)),
    clients: table(['Load', ...rates], loads(reports, CLIENT_LOADS)),
    libraries: table(
      ['Measurement', 'Odradek', 'The other', 'Ratio'],
      comparisons(reports, LIBRARIES, fallsShort),
    ),
    plugins: table(
      ['Measurement', 'Odradek', 'Apache Kafka', 'Ratio'],
      comparisons(reports, JAVA_PLUGINS, fallsShort),
    ),
    node: table(['Measurement', 'Ratio of Node 20 to Node 24'], oldestNode(reports)),
  };
}

/** Returns a line for each thing that the page lacks: a benchmark, a cause, or a common run of all its figures. */
export function findGaps(reports) {
  const shown = reports.filter(({ name }) => MANUAL.includes(name));
  const absent = MANUAL.filter((name) => !shown.some((it) => it.name === name));
  const runs = new Set(shown.map(({ commit, machine }) => `${commit} ${machine}`));
  const lines = Object.values(sectionsOf(reports)).flatMap((text) => text.split('\n'));
  return [
    ...(absent.length > 0 ? [`The manual has no figures of ${absent.join(', ')}`] : []),
    ...(runs.size > 1 ? ["The manual's figures are of several commits or machines"] : []),
    ...lines
      .filter((line) => line.includes(NO_REASON))
      .map((line) => `No reason in test/tools/bench/reasons.js for "${line.split('|')[1].trim()}"`),
  ];
}

/** Returns the README's table: the headline figures, and the loads with the lowest and the highest throughput ratio. */
export function headline(reports) {
  const rates = [PREBUILT_LOADS, CLIENT_LOADS]
    .flatMap(Object.values)
    .flatMap(([name, load]) => findRow(reports, name, `${load}: throughput`) ?? [])
    .filter(({ ratio }) => Number.isFinite(ratio))
    .sort((a, b) => a.ratio - b.ratio);
  const extremes = Object.entries({ worst: rates[0], best: rates.at(-1) })
    .filter(([, row]) => row !== undefined)
    .map(([rank, row]) => {
      const title = `Throughput in Odradek's ${rank} of ${rates.length} loads`;
      return { cells: [title, ...figuresOf(row)], causes: [] };
    });
  return table(
    ['Benchmark', 'Odradek', 'Apache Kafka', 'Ratio'],
    [...comparisons(reports, HEADLINE, () => false), ...extremes],
  );
}
