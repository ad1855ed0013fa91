// npm run bench -- publish: turns the saved results into test/bench/RESULTS.md, the plots, and the marked sections of
// docs/reference/benchmarks.md and README.md. These then show the saved results and no others.
//
// A published figure comes from at least five rounds, without --quick, --case or --only, of a build without
// uncommitted changes. Each table names its commit.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './commits.js';
import { growthSvg } from './growth-plot.js';
import { behind, excerpt, headline, summary } from './page.js';
import { plotSvg } from './plot.js';
import { PUBLISHED_ROUNDS, withEnoughRounds } from './report.js';
import { missedGoals, resultsPage } from './results-page.js';

/** Replaces the text between `<!-- begin NAME -->` and `<!-- end NAME -->`, for each name in `sections`. */
function replaceSections(path, sections) {
  let page = readFileSync(path, 'utf8');
  for (const [name, text] of Object.entries(sections)) {
    const begin = `<!-- begin ${name} -->`;
    const [start, end] = [page.indexOf(begin), page.indexOf(`<!-- end ${name} -->`)];
    if (start < 0 || end < start) throw new Error(`${path} has no generated section "${name}"`);
    page = `${page.slice(0, start)}${begin}\n\n${text}\n${page.slice(end)}`;
  }
  writeFileSync(path, page);
}

function sectionsOf(reports) {
  const whole = ['cluster', 'streams', 'sql', 'console', 'connect', 'embedded'];
  return {
    summary: summary(reports),
    behind: behind(reports).text,
    suite: excerpt(reports, 'suite', /test files/),
    snapshots: excerpt(reports, 'tests', /^restore a snapshot/),
    recording: excerpt(reports, 'recording', /lost to recording/),
    ...Object.fromEntries(whole.map((name) => [name, excerpt(reports, name)])),
  };
}

/** Splits saved results into publishable reports and profiles. `omitted` says what was left out, and why. */
function select(results) {
  const selected = { reports: [], profiles: [], omitted: [] };
  const omit = (what, why) => selected.omitted.push(`Omitted ${what}: ${why}`);
  for (const result of results) {
    if (result.isPartial) omit(result.name, 'measured with --quick, --case or --only');
    else if (result.commit === null) omit(result.name, 'the build had uncommitted changes');
    else if (result.rows === undefined) selected.profiles.push(result);
    else {
      const report = withEnoughRounds(result);
      const [kept, all] = [report, result].map(({ rows, curves }) => rows.length + curves.length);
      if (kept > 0) selected.reports.push(report);
      const what = `${all - kept} of ${all} rows of ${result.name}`;
      if (kept < all) omit(what, `fewer than ${PUBLISHED_ROUNDS} rounds`);
    }
  }
  return selected;
}

/** Publishes saved results in the repository at `directory`. The returned `text` is the message for the user. */
export function publish(results, directory = root) {
  const { reports, profiles, omitted } = select(results);
  if (reports.length === 0) {
    return { isPublished: false, text: ['Nothing to publish.', ...omitted].join('\n') };
  }
  const at = (path) => join(directory, path);
  replaceSections(at('docs/reference/benchmarks.md'), sectionsOf(reports));
  replaceSections(at('README.md'), { headline: headline(reports) });
  writeFileSync(at('test/bench/RESULTS.md'), resultsPage(reports, profiles));
  writeFileSync(at('test/bench/results.svg'), plotSvg(reports));
  const growth = reports.find(({ name }) => name === 'growth');
  if (growth === undefined) rmSync(at('test/bench/growth.svg'), { force: true });
  else writeFileSync(at('test/bench/growth.svg'), growthSvg(growth));
  const missing = new Set([...behind(reports).missing, ...missedGoals(reports).missing]);
  const lines = [
    `Published ${[...reports, ...profiles].map(({ name }) => name).join(', ')}.`,
    ...omitted,
    ...[...missing].map((row) => `No reason in test/bench/reasons.js for ${row}`),
  ];
  return { isPublished: true, text: lines.join('\n') };
}
