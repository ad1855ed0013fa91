// Generates the sections of docs/reference/benchmarks.md that contain figures. Goals, raw tables and profiles are
// in results-page.js.
import { findReason } from './reasons.js';
import { formatNumber, kindNames, roundsOf, spreadText, tableLine } from './report.js';

const FOLDER = 'docs/reference';
const NOT_PUBLISHED = 'No figures are published.';
const notPublished = (name) =>
  `${NOT_PUBLISHED} To measure them, run \`npm run bench -- ${name}\`.\n`;
const NO_REASON = 'No cause has been established.';

/** The rows of the summary: each title maps to a benchmark and the label of its row. */
const SUMMARY = {
  'Startup, until the first response': ['startup', 'exec to ApiVersions, new directory'],
  'Idle memory': ['startup', 'resident memory, idle'],
  'Produce throughput, 1 KB records': ['produce', '1 KB: throughput'],
  'Consume throughput, 1 KB records': ['consume', 'catch-up: throughput'],
  'End-to-end latency at 1,000 records/s, p50': ['latency', 'alone: p50'],
  'End-to-end latency at 1,000 records/s, p99': ['latency', 'alone: p99'],
  'Produce throughput with three replicas': ['replicated', '1 KB, call per record: throughput'],
  'Failover after `kill -9` of a leader': [
    'cluster',
    'kill -9 of a leader to the next acknowledgement',
  ],
  'Recovery after `kill -9`, 2,000 partitions': [
    'restart',
    'exec to the first record acknowledged',
  ],
  'Startup to the first record of a new group, kafkajs': [
    'suite',
    'exec to the first record of a new group, kafkajs',
  ],
};

/** The benchmarks in the table of loads, each with the words that precede the labels of its rows. */
const LOADS = {
  produce: 'produce, ',
  replicated: 'three replicas, ',
  consume: '',
  tls: 'TLS, ',
  disk: 'disk, ',
};

/** The figures of the README: each phrase maps to a title in the summary. */
const HEADLINE = {
  'starts in': 'Startup, until the first response',
  'idles in': 'Idle memory',
  'accepts 1 KB records at': 'Produce throughput, 1 KB records',
};

export function withUnit(value, unit) {
  return Number.isFinite(value) ? `${formatNumber(value)} ${unit}`.trim() : '-';
}

function figureOf({ samples, unit }, kind) {
  return spreadText(samples[kind], unit);
}

function table(head, rows) {
  const alignment = `|---|${'---:|'.repeat(head.length - 1)}`;
  return `${[tableLine(head), alignment, ...rows.map(tableLine)].join('\n')}\n`;
}

function summaryRows(reports) {
  return Object.entries(SUMMARY).flatMap(([title, [name, label]]) => {
    const report = reports.find((it) => it.name === name);
    const row = report?.rows.find((it) => it.label === label);
    return row === undefined ? [] : [{ title, row, report }];
  });
}

/** Describes the hardware and the software versions that were measured, and which benchmarks ran on each other machine. */
export function environment(reports) {
  const namesOn = (machine) => reports.filter((it) => it.machine === machine).map((it) => it.name);
  const [first, ...others] = new Set(reports.map(({ machine }) => machine));
  const parts = first.split('; ');
  const differences = others.map((machine) => {
    const different = machine.split('; ').filter((part) => !parts.includes(part));
    return ` For ${namesOn(machine).join(', ')}: ${different.join('; ')}.`;
  });
  return `Measured on: ${first}.${differences.join('')}`;
}

export function isEmpty(section) {
  return section.startsWith(NOT_PUBLISHED);
}

export function summary(reports) {
  const found = summaryRows(reports);
  if (found.length === 0) return notPublished('core');
  const rows = found.map(({ title, row, report }) => {
    const figures = [figureOf(row, 'odradek'), figureOf(row, 'kafka')];
    return [title, ...figures, formatNumber(row.ratio), roundsOf(report)];
  });
  const head = ['Measurement', 'Odradek', 'Apache Kafka', 'Ratio', 'Rounds'];
  return `${table(head, rows)}\n${environment(reports)}\n`;
}

/** Returns a table with a line for each produce and consume load: its throughput, and the ratio of its CPU time per GB. */
export function loads(reports) {
  const lines = Object.entries(LOADS).flatMap(([name, prefix]) => {
    const { rows = [] } = reports.find((it) => it.name === name) ?? {};
    return rows
      .filter(({ label, ratio }) => label.endsWith(': throughput') && Number.isFinite(ratio))
      .map((row) => {
        const load = row.label.replace(/: throughput$/, '');
        const cpu = rows.find(({ label }) => label === `${load}: CPU`);
        const rates = ['odradek', 'kafka'].map((kind) => spreadText(row.samples[kind]));
        return [prefix + load, ...rates, formatNumber(row.ratio), formatNumber(cpu?.ratio)];
      });
  });
  if (lines.length === 0) return notPublished(Object.keys(LOADS).join(' '));
  return table(['Load', 'Odradek, MB/s', 'Apache Kafka, MB/s', 'Ratio', 'CPU ratio'], lines);
}

/** Returns the README's sentence with those of its figures that were measured. */
export function headline(reports) {
  const rows = summaryRows(reports);
  const phrases = Object.entries(HEADLINE).flatMap(([phrase, title]) => {
    const { row } = rows.find((it) => it.title === title) ?? {};
    if (row === undefined) return [];
    return `${phrase} ${withUnit(row.ours, row.unit)} (Apache Kafka: ${withUnit(row.theirs, row.unit)})`;
  });
  if (phrases.length === 0) return '';
  return `In the benchmarks, Odradek ${new Intl.ListFormat('en').format(phrases)}.\n`;
}

/** Returns the anchor that code hosts derive from the heading of a report's table in RESULTS.md. */
export function anchorOf({ name, title }) {
  const kept = `${name}: ${title}`.toLowerCase().replace(/[^\p{L}\p{N}\- ]/gu, '');
  return `#${kept.replaceAll(' ', '-')}`;
}

function provenance(report) {
  return `Rounds: ${roundsOf(report)}. [Details](../../test/bench/RESULTS.md${anchorOf(report)}).`;
}

/** Returns whether any other broker is better in this row. Figures whose ratio prints as 1.00 are a tie. */
function isBehind({ better, ours, medians }) {
  return Object.values(medians).some((theirs) => {
    if (!Number.isFinite(ours) || !Number.isFinite(theirs)) return false;
    if (formatNumber(ours / theirs) === '1.00') return false;
    return better === 'higher' ? ours < theirs : ours > theirs;
  });
}

/** Returns a table of the rows, with a column for each broker that has a figure in any of them. */
function comparison({ kinds }, rows) {
  const shown = kinds.filter((kind) => rows.some(({ medians }) => Number.isFinite(medians[kind])));
  const hasRatio = shown.length === 2 && shown.includes('kafka');
  const head = shown.map((kind) => kindNames[kind]);
  return table(
    ['Measurement', ...head, ...(hasRatio ? ['Ratio'] : [])],
    rows.map((row) => [
      row.label,
      ...shown.map((kind) => figureOf(row, kind)),
      ...(hasRatio ? [formatNumber(row.ratio)] : []),
    ]),
  );
}

/**
 * Lists every row in which another broker is better, whether or not the row has a goal. `missing` names the rows
 * that have no explanation in reasons.js.
 */
export function behind(reports) {
  const missing = [];
  const sections = reports.flatMap((report) => {
    const { name } = report;
    const rows = report.rows.filter(isBehind);
    if (rows.length === 0) return [];
    const reasons = rows.map(({ label }) => {
      const reason = findReason(name, label, FOLDER);
      if (reason === undefined) missing.push(`${name}: ${label}`);
      return reason ?? NO_REASON;
    });
    const paragraphs = [...new Set(reasons), provenance(report)].join('\n\n');
    return [`### Benchmark \`${name}\`\n\n${comparison(report, rows)}\n${paragraphs}\n`];
  });
  return { text: sections.join('\n') || 'Odradek is behind in no row.\n', missing };
}

/** Returns a table of the rows of one benchmark whose labels match. It links to all rows and the notes on the method. */
export function excerpt(reports, name, pattern = /./) {
  const report = reports.find((it) => it.name === name);
  const rows = report?.rows.filter(({ label }) => pattern.test(label)) ?? [];
  if (rows.length === 0) return notPublished(name);
  return `${comparison(report, rows)}\n${provenance(report)}\n`;
}
