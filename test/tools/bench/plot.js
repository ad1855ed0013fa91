// Draws the ratios of all rows that have a goal as one SVG. Each row is a bar on a logarithmic scale, where 1 means
// equal to Apache Kafka and further right is better for Odradek. A vertical mark shows the goal.
import { svg, textAt } from './plot-style.js';

const ROW_HEIGHT = 20;
const LABEL_WIDTH = 400;
const PLOT_WIDTH = 400;
const MARGIN = 16;
const FIGURE_WIDTH = 48;
const TOP = 84;
const TICKS = [0.5, 1, 2, 4, 8, 16, 32, 64];
/** The range of the axis. Longer bars are clamped, and their labels show the true ratio. */
const ADVANTAGE_MIN = 0.5;
const ADVANTAGE_MAX = 64;
/** The section heading of each benchmark. */
const SECTIONS = {
  startup: 'Start and stop',
  cluster: 'Three nodes, three replicas',
  replicated: 'Produce with three replicas',
  restart: 'Restart after kill -9',
  produce: 'Produce',
  consume: 'Consume',
  share: 'Share groups',
  tls: 'With TLS',
  latency: 'End to end at 1,000 records/s',
  memory: 'Memory',
  compaction: 'Compaction',
  groups: 'Consumer groups',
  suite: 'In a test suite',
};

function positionOf(advantage) {
  const bounded = Math.min(ADVANTAGE_MAX, Math.max(ADVANTAGE_MIN, advantage));
  const fraction = Math.log(bounded / ADVANTAGE_MIN) / Math.log(ADVANTAGE_MAX / ADVANTAGE_MIN);
  return MARGIN + LABEL_WIDTH + fraction * PLOT_WIDTH;
}

/** Converts a ratio to the factor by which Odradek is better. */
function advantageOf({ better }, ratio) {
  return better === 'higher' ? ratio : 1 / ratio;
}

/**
 * Returns the goal's position on the plot's scale. An absolute goal is converted to a ratio to Apache Kafka's figure.
 */
function goalAdvantage(row) {
  const { max, min, ratioMax, ratioMin, isAhead } = row.goal;
  if (isAhead === true) return 1;
  return advantageOf(row, ratioMax ?? ratioMin ?? (max ?? min) / row.theirs);
}

function drawRow(row, y) {
  const advantage = advantageOf(row, row.ratio);
  const from = positionOf(Math.min(1, advantage));
  const width = Math.max(1, positionOf(Math.max(1, advantage)) - from);
  const goal = positionOf(goalAdvantage(row)).toFixed(1);
  const middle = y + ROW_HEIGHT / 2 + 4;
  const side = advantage >= 1 ? 'good' : 'bad';
  const figure = `${advantage >= 10 ? advantage.toFixed(0) : advantage.toFixed(1)} x`;
  const end = MARGIN + LABEL_WIDTH + PLOT_WIDTH + FIGURE_WIDTH;
  const label = row.label.replaceAll('`', '');
  const bar = `x="${from.toFixed(1)}" y="${y + 4}" width="${width.toFixed(1)}" height="${ROW_HEIGHT - 8}"`;
  return [
    textAt(MARGIN + LABEL_WIDTH - 10, middle, label, 'text-anchor="end" font-size="12"'),
    `<rect class="${side}" rx="2" ${bar}/>`,
    `<path class="goal" d="M${goal} ${y + 1}V${y + ROW_HEIGHT - 1}"/>`,
    textAt(end, middle, figure, `text-anchor="end"${row.isMet ? '' : ' class="section"'}`),
  ];
}

function isDrawn(row) {
  return row.goal !== undefined && 'kafka' in row.medians && row.ratio > 0;
}

function drawGrid(bottom) {
  return TICKS.flatMap((tick) => {
    const x = positionOf(tick);
    const line = `<path class="${tick === 1 ? 'one' : 'grid'}" d="M${x.toFixed(1)} ${TOP - 8}V${bottom}"/>`;
    return [line, textAt(x, TOP - 14, `${tick} x`, 'class="quiet" text-anchor="middle"')];
  });
}

function drawLegend(y) {
  const x = MARGIN + LABEL_WIDTH;
  return [
    `<rect class="good" rx="2" x="${x}" y="${y - 11}" width="14" height="12"/>`,
    textAt(x + 20, y, 'times better'),
    `<rect class="bad" rx="2" x="${x + 115}" y="${y - 11}" width="14" height="12"/>`,
    textAt(x + 135, y, 'times worse'),
    `<path class="goal" d="M${x + 232} ${y - 13}v16"/>`,
    textAt(x + 240, y, 'the goal (bold: not met)'),
  ];
}

/** Returns the SVG for the saved JSON results of `Report.data`. */
export function plotSvg(reports) {
  const rows = [];
  let y = TOP;
  for (const { name, title, rows: all } of reports) {
    // The baselines of features are no brokers.
    const drawn = name === 'features' ? [] : all.filter(isDrawn);
    if (drawn.length === 0) continue;
    const section = SECTIONS[name] ?? `${name}: ${title}`;
    rows.push(textAt(MARGIN, y + ROW_HEIGHT - 5, section, 'class="section"'));
    y += ROW_HEIGHT;
    for (const row of drawn) {
      rows.push(...drawRow(row, y));
      y += ROW_HEIGHT;
    }
    y += 8;
  }
  const width = 2 * MARGIN + LABEL_WIDTH + PLOT_WIDTH + FIGURE_WIDTH;
  const heading = 'Odradek beside Apache Kafka';
  const parts = [
    textAt(MARGIN, 26, heading, 'class="section" font-size="15"'),
    ...drawLegend(26),
    ...drawGrid(y),
    ...rows,
  ];
  return svg(width, y + MARGIN, `${heading}: how many times better`, parts);
}
