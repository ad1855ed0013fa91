// npm run bench -- publish: turns the saved results into test/bench/RESULTS.md, the plots, and the sections of
// docs/reference/benchmarks.md that contain figures. The other sections of that page are not generated.
//
// All published figures come from one commit, without uncommitted changes. Results of --quick or --only are skipped
// and reported. Nothing is published if a table of the current RESULTS.md would be lost.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './commits.js';
import { growthSvg } from './growth-plot.js';
import { behind, excerpt, summary, summaryRows } from './page.js';
import { plotSvg } from './plot.js';
import { formatNumber } from './report.js';
import { readResults, resultsDirectory } from './results.js';
import { missedGoals, resultsPage } from './results-page.js';

const PAGE = join(root, 'docs', 'reference', 'benchmarks.md');
const RESULTS = join(root, 'test', 'bench', 'RESULTS.md');
const PLOT = join(root, 'test', 'bench', 'results.svg');
const GROWTH_PLOT = join(root, 'test', 'bench', 'growth.svg');

/** Returns the names of the benchmarks and profiles that have a section in the text. */
function headings(text) {
  return [...text.matchAll(/^### (profile of )?[\w-]+/gm)].map(([heading]) => heading.slice(4));
}

/** Returns why the results cannot be published, or null if they can. */
function findObstacle(measured, lost) {
  const names = new Map();
  for (const { commit, name } of measured) {
    names.set(commit, [...(names.get(commit) ?? []), name]);
  }
  if (names.size > 1) {
    const each = [...names].map(([commit, some]) => `${some.join(', ')} at ${commit ?? 'none'}`);
    return `the results come from several commits: ${each.join('; ')}. Run the older benchmarks again`;
  }
  if (measured[0].commit === null) return 'the measured build had uncommitted changes';
  // The published figures were measured on another machine, or their samples were deleted.
  if (lost.length === 0) return null;
  const where = `whose samples are not in ${resultsDirectory}`;
  return `${RESULTS} has ${lost.join(', ')}, ${where}: run them first, or remove their sections`;
}

/** Replaces the text between `<!-- begin NAME -->` and `<!-- end NAME -->`. */
function replaceSection(page, name, text) {
  const begin = `<!-- begin ${name} -->`;
  const [start, end] = [page.indexOf(begin), page.indexOf(`<!-- end ${name} -->`)];
  if (start < 0 || end < start) throw new Error(`${PAGE} has no generated section "${name}"`);
  return `${page.slice(0, start)}${begin}\n\n${text}\n${page.slice(end)}`;
}

/** Returns the manual's page with the figures of `reports`. */
export function updatePage(page, reports) {
  const sections = {
    summary: summary(reports),
    behind: behind(reports).text,
    snapshots: excerpt(reports, 'tests', /^restore a snapshot/),
    streams: excerpt(reports, 'streams', /./),
    recording: excerpt(reports, 'recording', /lost to recording/),
  };
  return Object.entries(sections).reduce((text, it) => replaceSection(text, ...it), page);
}

/** Lists the figures that the README quotes, with Apache Kafka's in parentheses. */
function headline(reports) {
  const all = summaryRows(reports).map(({ title, row }) => {
    return `${title}: ${formatNumber(row.ours)} ${row.unit} (${formatNumber(row.theirs)})`;
  });
  return `\nFor the README: ${all.join('; ')}`;
}

/** Publishes the benchmarks and profiles in `names`. The returned `text` is the message for the user. */
export function publish(names) {
  const whole = readResults(names).filter(({ isPartial }) => !isPartial);
  const reports = whole.filter(({ rows }) => rows !== undefined);
  const profiles = whole.filter(({ rows }) => rows === undefined);
  if (reports.length === 0) {
    return { isPublished: false, text: 'nothing to publish: run the benchmarks first' };
  }
  const results = resultsPage(reports, profiles);
  const found = headings(results);
  const lost = headings(readFileSync(RESULTS, 'utf8')).filter((name) => !found.includes(name));
  const obstacle = findObstacle(whole, lost);
  if (obstacle !== null) return { isPublished: false, text: `nothing published: ${obstacle}` };
  writeFileSync(PAGE, updatePage(readFileSync(PAGE, 'utf8'), reports));
  writeFileSync(RESULTS, results);
  writeFileSync(PLOT, plotSvg(reports));
  const growth = reports.find(({ name }) => name === 'growth');
  if (growth !== undefined) writeFileSync(GROWTH_PLOT, growthSvg(growth));
  const left = names.filter((name) => !found.includes(name.replace('profile ', 'profile of ')));
  const without = left.length === 0 ? '' : `; not measured: ${left.join(', ')}`;
  const missing = new Set([...behind(reports).missing, ...missedGoals(reports).missing]);
  const unexplained = [...missing].map((row) => `\nNo reason in test/bench/reasons.js for ${row}`);
  const text = `published ${found.join(', ')}${without}${headline(reports)}${unexplained.join('')}`;
  return { isPublished: true, text };
}
