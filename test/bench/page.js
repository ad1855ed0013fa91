// Generates the sections of docs/reference/benchmarks.md that contain figures. Goals, raw tables and profiles are
// in results-page.js.
import { findReason } from './reasons.js';
import { formatNumber, kindNames, roundsOf, spreadText, tableLine } from './report.js';

const FOLDER = 'docs/reference';
const notPublished = (name) =>
  `No figures are published. To measure them, run \`npm run bench -- ${name}\`.\n`;
const NO_REASON = 'No cause has been established.';

/** The rows of the summary: each title maps to a benchmark and the label of its row. */
const SUMMARY = {
  'Startup, until the first response': ['startup', 'exec to ApiVersions, new directory'],
  'Idle memory': ['startup', 'resident memory, idle'],
  'Produce throughput, 1 KB records': ['produce', '1 KB, 6 partitions, acks=all: throughput'],
  'Consume throughput, 1 KB records': ['consume', 'catch-up: throughput'],
  'End-to-end latency at 1,000 records/s, p50': ['latency', 'alone: p50'],
  'End-to-end latency at 1,000 records/s, p99': ['latency', 'alone: p99'],
  'Produce throughput with three replicas': ['cluster', 'produce, warm: throughput'],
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
    return row === undefined ? [] : [{ title, row }];
  });
}

/** Describes the hardware and the software versions that were measured. */
export function environment(reports) {
  return `Measured on: ${[...new Set(reports.map(({ machine }) => machine))].join('. ')}.`;
}

export function summary(reports) {
  const rows = summaryRows(reports).map(({ title, row }) => {
    const figures = [figureOf(row, 'odradek'), figureOf(row, 'kafka')];
    return [title, ...figures, formatNumber(row.ratio), row.samples.odradek.length];
  });
  if (rows.length === 0) return notPublished('core');
  const head = ['Measurement', 'Odradek', 'Apache Kafka', 'Ratio', 'Rounds'];
  return `${table(head, rows)}\n${environment(reports)}\n`;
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

function provenance(report) {
  return `Rounds: ${roundsOf(report)}. Command: \`${report.command}\`.`;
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
    const { name, title } = report;
    const rows = report.rows.filter(isBehind);
    if (rows.length === 0) return [];
    const reasons = rows.map(({ label }) => {
      const reason = findReason(name, label, FOLDER);
      if (reason === undefined) missing.push(`${name}: ${label}`);
      return reason ?? NO_REASON;
    });
    const paragraphs = [...new Set(reasons), provenance(report)].join('\n\n');
    return [`### ${name}: ${title}\n\n${comparison(report, rows)}\n${paragraphs}\n`];
  });
  return { text: sections.join('\n') || 'Odradek is behind in no row.\n', missing };
}

/** Returns a table of the rows of one benchmark whose labels match, with the notes on its method. */
export function excerpt(reports, name, pattern = /./) {
  const report = reports.find((it) => it.name === name);
  const rows = report?.rows.filter(({ label }) => pattern.test(label)) ?? [];
  if (rows.length === 0) return notPublished(name);
  const paragraphs = [report.notes.join(' '), provenance(report)].filter(Boolean);
  return `${comparison(report, rows)}\n${paragraphs.join('\n\n')}\n`;
}
