import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';

// The benchmarks are plain JavaScript, so that they run on any Node without a build.
const { Report } = await import(`${import.meta.dirname}/report.js`);
const { publish } = await import(`${import.meta.dirname}/publish.js`);

const PAGE = 'docs/reference/benchmarks.md';
const RESULTS = 'test/tools/bench/RESULTS.md';
const PUBLISHED = 'test/tools/bench/published.json';
const IDLE = 'resident memory, idle';
let directory: string;
const read = (path: string): string => readFileSync(join(directory, path), 'utf8');

beforeEach(() => {
  directory = temporaryDirectory();
  mkdirSync(join(directory, 'test/tools/bench'), { recursive: true });
  for (const path of [PAGE, 'README.md', PUBLISHED]) {
    cpSync(join(import.meta.dirname, '../../..', path), join(directory, path));
  }
});

/** Returns a saved result whose rows have the given numbers of rounds. Odradek's samples are 1, 2, 3 and so on. */
function saved(name: string, commit: string | null, roundsByLabel: Record<string, number>): object {
  const report = new Report(name, 'title', ['odradek', 'kafka']);
  for (const [label, rounds] of Object.entries(roundsByLabel)) {
    for (let round = 1; round <= rounds; round++) {
      report.add('odradek', label, 'MB', round);
      report.add('kafka', label, 'MB', 10);
    }
  }
  const whole = { ...report.data(), commit, command: name, machine: 'a machine; Node 24.1.0' };
  return JSON.parse(JSON.stringify(whole));
}

it('publishes rows of five rounds with their range and commit, and no rows of fewer', () => {
  writeFileSync(join(directory, PUBLISHED), JSON.stringify({ reports: [], profiles: [] }));
  const results = [
    saved('startup', 'aaaaaaa', { [IDLE]: 5, 'measured rarely': 4 }),
    saved('sql', 'bbbbbbb', { query: 5 }),
    saved('produce', 'aaaaaaa', { '1 KB: throughput': 2 }),
  ];
  const text = publish(results, directory);
  expect(text).toContain('Published startup, sql.');
  expect(text).toContain('Omitted 1 of 2 rows of startup: fewer than 5 rounds');
  expect(read(PAGE)).toContain('| Idle memory | 3.00 MB | 10.0 MB | 0.30 |');
  expect(text).toContain('The manual has no figures of testcontainers, latency');
  expect(read(RESULTS)).toContain('Commit: bbbbbbb.');
  expect(read(PAGE)).toContain('<!-- begin loads -->\n\nNo figures are published.');
  expect(read(RESULTS)).toContain(`| ${IDLE} | MB | 3.00 (1.00 to 5.00) | 10.0 | 0.30 |`);
  expect(read(PAGE) + read(RESULTS)).not.toMatch(/measured rarely|1 KB: throughput/);
  expect(read('README.md')).toContain('| Idle memory | 3.00 MB | 10.0 MB | 0.30 |\n');
});

it('names the commit of each benchmark that the manual shows', () => {
  writeFileSync(join(directory, PUBLISHED), JSON.stringify({ reports: [], profiles: [] }));
  const commits = { startup: 'aaaaaaa', produce: 'bbbbbbb', tls: 'aaaaaaa', sql: 'ccccccc' };
  const results = Object.entries(commits).map(([name, commit]) => saved(name, commit, { row: 5 }));
  publish(results, directory);
  expect(read(PAGE).match(/^- Commit .*/gm)).toEqual([
    '- Commit `aaaaaaa`: `startup`, `tls`',
    '- Commit `bbbbbbb`: `produce`',
  ]);
});

it('keeps the published figures of the benchmarks that have no new results', () => {
  const sectionOf = (name: string): string => read(PAGE).split(` ${name} -->`)[1]!;
  const kept = ['loads', 'libraries'];
  publish([], directory);
  const before = kept.map(sectionOf);
  publish([saved('sql', 'bbbbbbb', { query: 5 })], directory);
  publish([saved('startup', 'aaaaaaa', { [IDLE]: 5 })], directory);
  expect(kept.map(sectionOf)).toEqual(before);
  for (const section of before) expect(section).toMatch(/^\| .* \d.* \|$/m);
  expect(read(RESULTS)).toContain('| query | MB | 3.00 (1.00 to 5.00) | 10.0 | 0.30 |');
  expect(read(RESULTS)).toContain('### groups\n');
});

it('changes no figure if no result can be published', () => {
  publish([], directory);
  const before = [PAGE, RESULTS, PUBLISHED].map(read);
  const results = [
    saved('startup', null, { [IDLE]: 5 }),
    { ...saved('sql', 'aaaaaaa', { query: 5 }), isPartial: true },
    saved('console', 'aaaaaaa', { search: 4 }),
    { ...saved('tls', 'aaaaaaa', { produce: 5 }), machine: 'a machine; Node 20.1.0' },
  ];
  expect(publish(results, directory)).toContain('No new results.');
  expect([PAGE, RESULTS, PUBLISHED].map(read)).toEqual(before);
});

it.each([
  [0, 'met'],
  [1, '**not met**'],
])('judges a rounded tick time of 20 ms by the %i ticks over the goal', (longCount, verdict) => {
  writeFileSync(join(directory, PUBLISHED), JSON.stringify({ reports: [], profiles: [] }));
  const ticks = { longestMs: 30, busyMs: 20, longCount, count: 9 };
  publish([{ ...saved('startup', 'aaaaaaa', { [IDLE]: 5 }), ticks }], directory);
  expect(read(RESULTS)).toContain(`| <= 20 (${verdict}) | ${longCount} of 9 |`);
});
