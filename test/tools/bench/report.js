// Collects samples by row and broker kind, computes medians and ratios, and renders them as a Markdown table and as
// JSON.
import { compareBuilds, ROUNDS_MIN } from './by-chance.js';
import { median } from './median.js';

/** The goal for the longest tick, in CPU time. */
export const TICK_GOAL_MS = 20;

/** The oldest major version of Node that Odradek supports. */
export const OLDEST_NODE_MAJOR = 20;

export const kindNames = {
  odradek: 'Odradek',
  oldest: `Odradek on Node ${OLDEST_NODE_MAJOR}`,
  kafka: 'Apache Kafka',
  other: 'the other build',
  kfake: 'kfake',
  baseline: 'baseline',
  mock: "librdkafka's mock",
};

/** Returns the nearest-rank quantile of values that are sorted in ascending order. */
export function quantile(sorted, fraction) {
  if (sorted.length === 0) return Number.NaN;
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * fraction) - 1)];
}

export function formatNumber(value) {
  if (!Number.isFinite(value)) return '-';
  if (value === 0) return '0';
  const magnitude = Math.abs(value);
  const digits = magnitude >= 100 ? 0 : magnitude >= 10 ? 1 : magnitude >= 0.1 ? 2 : 3;
  return value.toLocaleString('en-US', {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
}

export function goalText(goal) {
  if (goal === undefined) return '';
  const parts = [];
  if (goal.max !== undefined) parts.push(`<= ${goal.max}`);
  if (goal.min !== undefined) parts.push(`>= ${goal.min}`);
  if (goal.ratioMax !== undefined) parts.push(`<= ${goal.ratioMax} x`);
  if (goal.ratioMin !== undefined) parts.push(`>= ${goal.ratioMin} x`);
  if (goal.isAhead === true) parts.push('ahead of each');
  return parts.join(', ');
}

/** Returns whether a goal is met, or null if there is no goal or a needed figure is missing. */
function isMet({ goal, better = 'lower' }, ours, ratio, others = []) {
  if (goal === undefined || !Number.isFinite(ours)) return null;
  if (goal.max !== undefined && ours > goal.max) return false;
  if (goal.min !== undefined && ours < goal.min) return false;
  if (goal.isAhead === true) {
    const known = others.filter(Number.isFinite);
    if (known.length === 0) return null;
    return known.every((other) => (better === 'lower' ? ours < other : ours > other));
  }
  if (goal.ratioMax === undefined && goal.ratioMin === undefined) return true;
  if (!Number.isFinite(ratio)) return null;
  return !(ratio > goal.ratioMax) && !(ratio < goal.ratioMin);
}

export class Report {
  constructor(name, title, kinds) {
    this.name = name;
    this.title = title;
    this.kinds = kinds;
    this.rowByLabel = new Map();
    this.curveByLabel = new Map();
    /**
     * `columns` names the column dimension of the curves. `riseMax` limits the ratio of the last column to the second,
     * if defined.
     */
    this.columns = '';
    this.riseMax = undefined;
    /** The tick statistics of the Odradek brokers: how long a tick blocked the event loop. */
    this.ticks = undefined;
    this.notes = [];
  }

  /**
   * Adds one sample. `better` is 'lower' or 'higher'. `goal` limits Odradek's figure (`max`, `min`) or its ratio to
   * Apache Kafka's, or else kfake's or the baseline's (`ratioMax`, `ratioMin`), or requires it to beat every other
   * broker (`isAhead`).
   */
  add(kind, label, unit, value, { better = 'lower', goal = undefined } = {}) {
    let row = this.rowByLabel.get(label);
    if (row === undefined) {
      row = { label, unit, better, goal, samples: {} };
      this.rowByLabel.set(label, row);
    }
    row.samples[kind] ??= [];
    row.samples[kind].push(value);
  }

  /** Adds one sample to a curve, which is a row with one column per size or variant. */
  addAt(column, label, unit, value) {
    let curve = this.curveByLabel.get(label);
    if (curve === undefined) {
      curve = { label, unit, samplesBySize: {} };
      this.curveByLabel.set(label, curve);
    }
    curve.samplesBySize[column] ??= [];
    curve.samplesBySize[column].push(value);
  }

  note(text) {
    if (!this.notes.includes(text)) this.notes.push(text);
  }

  rows() {
    return [...this.rowByLabel.values()].map((row) => {
      const medians = {};
      for (const [kind, samples] of Object.entries(row.samples)) medians[kind] = median(samples);
      const { odradek: ours = Number.NaN } = medians;
      const theirs =
        medians.kafka ?? medians.other ?? medians.kfake ?? medians.baseline ?? Number.NaN;
      const ratio = ours / theirs;
      const others = Object.keys(medians).filter((kind) => kind !== 'odradek');
      const verdict = isMet(
        row,
        ours,
        ratio,
        others.map((kind) => medians[kind]),
      );
      return { ...row, medians, ours, theirs, ratio, isMet: verdict };
    });
  }

  /** Returns the report in the form that is saved. In JSON, a missing figure (NaN) becomes null. */
  data() {
    const { name, title, kinds, notes, columns, riseMax, ticks } = this;
    const curves = [...this.curveByLabel.values()].map((curve) => ({
      ...curve,
      ...judgeCurve(curve, riseMax),
    }));
    return { name, title, kinds, notes, columns, riseMax, curves, ticks, rows: this.rows() };
  }
}

/** Compares a curve's last size with its second. The first size, 10, is dominated by one-time costs. */
function judgeCurve({ samplesBySize }, riseMax) {
  if (riseMax === undefined) return {};
  const known = Object.values(samplesBySize).map(median).filter(Number.isFinite);
  // A memory difference can be negative if the broker released memory in between.
  const rise = known[1] > 0 ? known.at(-1) / known[1] : Number.NaN;
  return { rise, isMet: isMet({ goal: { max: riseMax } }, rise, Number.NaN) };
}

/** Renders the result of `Report.data`, either directly or after a round trip through JSON. */
export function markdownTable(report) {
  const { name, title, notes, curves, rows } = report;
  const lines = [`### ${name}`, '', `${title[0].toUpperCase()}${title.slice(1)}.`, ''];
  if (curves.length > 0) lines.push(...curveLines(report), '');
  if (rows.length > 0) lines.push(...rowLines(report), '');
  lines.push(
    `Median (minimum to maximum). Rounds: ${roundsOf(report)}. ${notes.join(' ')}`.trim(),
    '',
  );
  return lines.join('\n');
}

/** The fewest rounds of a published figure. */
export const PUBLISHED_ROUNDS = 5;

/** Returns the report without the rows and curves that have a figure from too few rounds. */
export function withEnoughRounds(report) {
  const isEnough = (samplesByKey) =>
    Object.values(samplesByKey).every(
      (samples) => samples.filter(Number.isFinite).length >= PUBLISHED_ROUNDS,
    );
  return {
    ...report,
    rows: report.rows.filter((row) => isEnough(row.samples)),
    curves: report.curves.filter((curve) => isEnough(curve.samplesBySize)),
  };
}

/** Returns the number of rounds. It ignores rows with a single sample, such as a peak over all rounds. */
export function roundsOf({ rounds, rows, curves }) {
  if (rounds !== undefined) return rounds;
  const counts = [
    ...rows.flatMap((row) => Object.values(row.samples)),
    ...curves.flatMap((curve) => Object.values(curve.samplesBySize)),
  ].map(({ length }) => length);
  const repeated = counts.filter((count) => count > 1);
  return repeated.length === 0 ? 1 : Math.min(...repeated);
}

function rowLines({ kinds, rows }) {
  const isOfBuilds = kinds.includes('other');
  const isPair = kinds.length === 2 && (kinds.includes('kafka') || kinds.includes('baseline'));
  const isComparison = isOfBuilds || isPair;
  const baselines = isComparison ? kinds.filter((kind) => kind !== 'odradek') : [];
  // Goals refer to other brokers or to a single build, so a comparison of two builds omits them.
  const hasGoal = !isOfBuilds && rows.some(({ goal }) => goal !== undefined);
  const names = [
    ...kinds.map((kind) => kindNames[kind]),
    ...baselines.map((kind) => (baselines.length === 1 ? 'ratio' : `ratio to ${kindNames[kind]}`)),
  ];
  const last = [
    ...(hasGoal ? ['goal'] : []),
    ...(isOfBuilds ? ['beyond chance (the range of each)'] : []),
  ];
  const lines = [tableLine(['measurement', 'unit', ...names, ...last])];
  lines.push(`|---|---|${'---:|'.repeat(names.length)}${'---|'.repeat(last.length)}`);
  for (const row of rows) {
    const figures = kinds.map((kind) =>
      isOfBuilds ? formatNumber(row.medians[kind]) : spreadText(row.samples[kind]),
    );
    for (const kind of baselines) {
      figures.push(formatNumber(baselines.length === 1 ? row.ratio : row.ours / row.medians[kind]));
    }
    if (hasGoal) figures.push(goalText(row.goal) + verdictText(row.isMet));
    if (isOfBuilds) figures.push(comparisonText(row));
    lines.push(tableLine([row.label, row.unit, ...figures]));
  }
  return lines;
}

function comparisonText({ better, samples: { odradek = [], other = [] } }) {
  const [ours, theirs] = [odradek, other].map((samples) => samples.filter(Number.isFinite));
  if (Math.min(ours.length, theirs.length) < ROUNDS_MIN) return 'too few samples';
  const verdict = compareBuilds(better, ours, theirs) || 'cannot tell';
  return `${verdict} (${rangeText(ours)}; ${rangeText(theirs)})`;
}

/** Returns the median of the samples, followed by their minimum and maximum if those differ. */
export function spreadText(samples = [], unit = '') {
  const known = samples.filter(Number.isFinite);
  if (known.length === 0) return '-';
  const figure = `${formatNumber(median(known))} ${unit}`.trim();
  const isSame = formatNumber(Math.min(...known)) === formatNumber(Math.max(...known));
  return isSame ? figure : `${figure} (${rangeText(known)})`;
}

function rangeText(samples) {
  return `${formatNumber(Math.min(...samples))} to ${formatNumber(Math.max(...samples))}`;
}

export function verdictText(isGoalMet) {
  if (isGoalMet === null) return '';
  return isGoalMet ? ' (met)' : ' (**not met**)';
}

function curveLines({ curves, columns, riseMax }) {
  const sizes = [...new Set(curves.flatMap((curve) => Object.keys(curve.samplesBySize)))];
  const head = sizes.map((size) =>
    Number.isNaN(Number(size)) ? size : Number(size).toLocaleString('en-US'),
  );
  const hasRise = riseMax !== undefined;
  const more = hasRise ? ['last to second', 'goal'] : [];
  const lines = [tableLine([columns || 'measurement', 'unit', ...head, ...more])];
  lines.push(`|---|---|${'---:|'.repeat(sizes.length)}${hasRise ? '---:|---|' : ''}`);
  for (const { label, unit, samplesBySize, rise, isMet: isRiseMet } of curves) {
    const cells = sizes.map((size) => spreadText(samplesBySize[size]));
    const verdict = [formatNumber(rise), `<= ${riseMax} x${verdictText(isRiseMet ?? null)}`];
    lines.push(tableLine([label, unit, ...cells, ...(hasRise ? verdict : [])]));
  }
  return lines;
}

export function tableLine(cells) {
  return `| ${cells.join(' | ')} |`;
}

export function isTickGoalMet({ longCount }) {
  // The count is exact, while the longest time is rounded.
  return longCount === 0;
}

/** Summarizes the tick statistics of one benchmark for the terminal. RESULTS.md has a table of all benchmarks. */
export function tickText({ longestMs, busyMs, longCount, count, bare }) {
  const ticks = `Longest tick: ${longestMs} ms; most CPU time in a tick: ${busyMs} ms`;
  const all = count.toLocaleString('en-US');
  const long = `${longCount} of ${all} over ${TICK_GOAL_MS} ms of CPU time.`;
  if (bare === undefined) return `${ticks}; ${long}`;
  const writes = `${bare.longestMs.toFixed(1)} ms at most, ${bare.longCount} over ${TICK_GOAL_MS} ms`;
  return `${ticks}; ${long} A process that only writes, 2 MB at a time: ${writes}.`;
}
