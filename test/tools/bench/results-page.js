// Generates test/tools/bench/RESULTS.md: the goals, every raw table, the longest ticks and the profiles.
import { environment, withUnit } from './page.js';
import { findReason } from './reasons.js';
import {
  formatNumber,
  goalText,
  isTickGoalMet,
  markdownTable,
  TICK_GOAL_MS,
  tableLine,
  verdictText,
} from './report.js';

const INTRODUCTION = `# Benchmark results

\`npm run bench -- publish\` generates this file. The manual has the [summary and the method](../../../docs/reference/benchmarks.md), and
[README.md](README.md) explains how to run the benchmarks.`;

const GOALS_NOTE = `The ratio is Odradek's figure divided by Apache Kafka's, by kfake's for test files, or by the baseline's for features. A goal that ends in "x" is a limit for that ratio. Any other goal is a
limit for Odradek's own figure. "Ahead of each" means better than every other broker in the table. The goals for the
[longest ticks](#longest-ticks) are counted separately.`;

const TICKS_NOTE = `A tick is one step of the broker, during which no other request is served. Times are in ms. A virtual machine can cause
long ticks, if its hypervisor reclaims freed memory and returns it page by page on the next write. The control columns show whether that
happened to a process that only writes, 2 MB at a time. Other known causes are garbage collections, and creating or deleting the logs of a
topic with 100 partitions, which takes a single tick.`;

function hasGoal({ isMet }) {
  return typeof isMet === 'boolean';
}

/** Returns the rows that have a goal. The goal of a curve limits the ratio of its last figure to its second. */
function goalsOf({ name, rows, curves, riseMax }) {
  const rises = curves.filter(hasGoal).map(({ label, rise, isMet }) => {
    const goal = { max: riseMax };
    return { label: `${label}, last to second`, unit: 'x', ours: rise, isMet, goal };
  });
  return [...rows.filter(hasGoal), ...rises].map((row) => ({ ...row, name }));
}

function metText(goals) {
  return `${goals.filter(({ isMet }) => isMet).length} of ${goals.length}`;
}

/** Lists the goals that are not met. `missing` names those that have no explanation in reasons.js. */
export function missedGoals(reports) {
  const goals = reports.flatMap(goalsOf);
  const lines = [`${metText(goals)} goals are met. The table lists the others.`, ''];
  lines.push('| measurement | Odradek | the other | ratio | goal | cause |');
  lines.push('|---|---:|---:|---:|---|---|');
  const missing = [];
  let previous;
  for (const row of goals.filter(({ isMet }) => !isMet)) {
    const title = `${row.name}: ${row.label}`;
    const reason = findReason(row.name, row.label, 'test/tools/bench');
    if (reason === undefined) missing.push(title);
    const cause = reason === undefined ? '' : reason === previous ? 'As above.' : reason;
    const figures = [withUnit(row.ours, row.unit), withUnit(row.theirs, row.unit)];
    lines.push(tableLine([title, ...figures, formatNumber(row.ratio), goalText(row.goal), cause]));
    previous = reason;
  }
  return { text: lines.join('\n'), missing };
}

function contents(reports) {
  const lines = ['| benchmark | goals met | command |', '|---|---|---|'];
  for (const report of reports) {
    const { name, title, command } = report;
    const goals = goalsOf(report);
    const link = `[${name}](#${name}): ${title}`;
    lines.push(tableLine([link, goals.length === 0 ? '' : metText(goals), `\`${command}\``]));
  }
  return lines.join('\n');
}

function rawTable(report) {
  const paragraphs = [markdownTable(report).trim()];
  paragraphs.push(`Commit: ${report.commit}.`);
  if (report.storage === 'disk') paragraphs.push('The data is on a disk.');
  if (report.name === 'growth')
    paragraphs.push('![The cost of one more item, by count](growth.svg)');
  return paragraphs.join('\n\n');
}

function ticksTable(reports) {
  const over = `over ${TICK_GOAL_MS}`;
  const head = ['benchmark', 'longest', 'most CPU time', 'goal', over];
  const lines = [tableLine([...head, 'control: longest', `control: ${over}`])];
  lines.push('|---|---:|---:|---|---:|---:|---:|');
  for (const { name, ticks } of reports) {
    if (ticks === undefined) continue;
    const { longestMs, busyMs, longCount, count, bare } = ticks;
    const goal = `<= ${TICK_GOAL_MS}${verdictText(isTickGoalMet(ticks))}`;
    const long = `${longCount} of ${count.toLocaleString('en-US')}`;
    const control = [formatNumber(bare?.longestMs), bare?.longCount ?? '-'];
    lines.push(
      tableLine([name, formatNumber(longestMs), formatNumber(busyMs), goal, long, ...control]),
    );
  }
  return lines.join('\n');
}

export function resultsPage(reports, profiles) {
  const touchedNote = reports.map((it) => it.touchedNote).find(Boolean) ?? '';
  const paragraphs = [
    INTRODUCTION,
    `${environment(reports)}\nThe data is on tmpfs unless a table says otherwise. ${touchedNote}`,
    '## Goals',
    '![The ratio to Apache Kafka of each row that has a goal](results.svg)',
    GOALS_NOTE,
    missedGoals(reports).text,
    '## Tables',
    contents(reports),
    ...reports.map(rawTable),
    '## Longest ticks',
    TICKS_NOTE,
    ticksTable(reports),
    ...(profiles.length === 0 ? [] : ['## Profiles']),
    ...profiles.map(({ text, commit }) => `${text.trim()}\n\nCommit: ${commit}.`),
  ];
  return `${paragraphs.map((text) => text.trim()).join('\n\n')}\n`;
}
