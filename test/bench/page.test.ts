import { expect, it } from 'vitest';

type Goal = { max?: number; ratioMax?: number; ratioMin?: number; isAhead?: boolean };
type Report = {
  riseMax: number;
  add(
    kind: string,
    label: string,
    unit: string,
    value: number,
    more?: { better?: string; goal?: Goal },
  ): void;
  addAt(column: number, label: string, unit: string, value: number): void;
  data(): object;
};
type Reporting = { Report: new (name: string, title: string, kinds: string[]) => Report };
type Page = {
  summary(reports: object[]): string;
  behind(reports: object[]): Listing;
};
type ResultsPage = { missedGoals(reports: object[]): Listing };
type Listing = { text: string; missing: string[] };

// The benchmarks are plain JavaScript, so that they run on any Node without a build.
const { Report } = (await import(`${import.meta.dirname}/report.js`)) as Reporting;
const { behind, summary } = (await import(`${import.meta.dirname}/page.js`)) as Page;
const { missedGoals } = (await import(`${import.meta.dirname}/results-page.js`)) as ResultsPage;

/** Returns the report as `publish` reads it, from JSON. */
function kept(report: Report): object {
  return JSON.parse(JSON.stringify({ ...report.data(), commit: 'abc1234', machine: 'a machine' }));
}

function latency(): Report {
  const report = new Report('latency', 'end to end', ['odradek', 'kafka']);
  const goal = { ratioMax: 0.5 };
  for (const value of [1, 3]) report.add('odradek', 'alone: p50', 'ms', value, { goal });
  report.add('kafka', 'alone: p50', 'ms', 3, { goal });
  report.add('odradek', 'alone: p99', 'ms', 1, { goal });
  report.add('kafka', 'alone: p99', 'ms', 4, { goal });
  return report;
}

it('summarizes a row with its median, range, ratio and number of runs', () => {
  expect(summary([kept(latency())])).toContain(
    '| End-to-end latency at 1,000 records/s, p50 | 2.00 ms (1.00 to 3.00) | 3.00 ms | 0.67 | 2 |',
  );
});

it('lists every row in which another broker is better, with or without a goal', () => {
  const groups = new Report('groups', 'members', ['odradek', 'kafka']);
  for (const [label, better, ours, theirs] of [
    ['heartbeat p99', 'lower', 6, 2],
    ['commit p99', 'lower', 2, 6],
    ['slower', 'higher', 2, 6],
    ['faster', 'higher', 6, 2],
    ['tie', 'higher', 19_995, 19_997],
  ] as const) {
    groups.add('odradek', label, 'ms', ours, { better });
    groups.add('kafka', label, 'ms', theirs, { better });
  }
  const suite = new Report('suite', 'tests', ['odradek', 'kafka', 'kfake']);
  for (const [kind, ms] of Object.entries({ odradek: 8, kafka: 100, kfake: 4 })) {
    suite.add(kind, 'first record', 'ms', ms);
  }
  const { text, missing } = behind([kept(latency()), kept(groups), kept(suite)]);
  expect(text.match(/^\| .* ms .*/gm)).toEqual([
    '| heartbeat p99 | 6.00 ms | 2.00 ms | 3.00 |',
    '| slower | 2.00 ms | 6.00 ms | 0.33 |',
    '| first record | 8.00 ms | 100 ms | 4.00 ms |',
  ]);
  expect(text).toContain('kfake is a native executable');
  expect(text).toContain('The profile has no hot spot');
  expect(missing).toEqual(['groups: slower']);
});

it('explains why a row misses its goal, and reports rows without an explanation', () => {
  const suite = new Report('suite', 'tests', ['odradek', 'kfake', 'mock']);
  for (const [kind, ms] of Object.entries({ odradek: 8, kfake: 4, mock: 1000 })) {
    suite.add(kind, 'sorted', 'ms', ms, { goal: { isAhead: true } });
    suite.add(kind, 'ahead', 'ms', kind === 'odradek' ? 1 : ms, { goal: { isAhead: true } });
  }
  const { text, missing } = missedGoals([kept(latency()), kept(suite)]);
  expect(text).toContain('2 of 4 goals are met.');
  expect(text).toMatch(/latency: alone: p50 \| 2.00 ms \| 3.00 ms \| 0.67 \| <= 0.5 x \| \w.* \|/);
  expect(text).toContain('`npm run bench -- profile latency`');
  expect(text).not.toContain('p99');
  expect(missing).toEqual(['suite: sorted']);
});

it('judges a growth curve by the ratio of its last figure to its second', () => {
  const growth = new Report('growth', 'cost', ['odradek']);
  growth.riseMax = 1.5;
  for (const [size, us] of Object.entries({ 10: 90, 100: 10, 1000: 12, 10000: 20 })) {
    growth.addAt(Number(size), 'topics', 'us', us);
    growth.addAt(Number(size), 'groups', 'us', 10);
  }
  expect(missedGoals([kept(growth)]).missing).toEqual(['growth: topics, last to second']);
});
