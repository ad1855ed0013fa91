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
  sectionsOf(reports: object[]): { times: string; loads: string };
  headline(reports: object[]): string;
  findGaps(reports: object[]): string[];
};
type ResultsPage = { missedGoals(reports: object[]): Listing };
type Listing = { text: string; missing: string[] };

// The benchmarks are plain JavaScript, so that they run on any Node without a build.
const { Report } = (await import(`${import.meta.dirname}/report.js`)) as Reporting;
const { findGaps, headline, sectionsOf } = (await import(`${import.meta.dirname}/page.js`)) as Page;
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

it('shows one median for each broker, and no causes where Odradek is ahead', () => {
  expect(sectionsOf([kept(latency())]).times).toContain(
    '| End-to-end latency at 1,000 records/s, p50 | 2.00 ms | 3.00 ms | 0.67 |\n',
  );
});

it('gives the cause beside each load that is behind or misses its goal', () => {
  const produce = new Report('capacity', 'one broker', ['odradek', 'kafka']);
  for (const [load, rate, ratioMin] of [
    ['produce', 19_995, undefined],
    ['produce, lz4', 10_000, undefined],
    ['produce, zstd', 21_000, 1.1],
  ] as const) {
    const more = { better: 'higher', ...(ratioMin === undefined ? {} : { goal: { ratioMin } }) };
    produce.add('odradek', `${load}: throughput`, 'MB/s', rate, more);
    produce.add('kafka', `${load}: throughput`, 'MB/s', 19_997, more);
    produce.add('odradek', `${load}: CPU`, 's/GB', 1);
    produce.add('kafka', `${load}: CPU`, 's/GB', 2);
  }
  expect(sectionsOf([kept(produce)]).loads.match(/^\| Produce.*/gm)).toEqual([
    '| Produce | 19,995 | 19,997 | 1.00 | 0.50 |  |',
    expect.stringMatching(/^\| Produce, lz4 .* 0.50 \| A second thread decompresses/),
    expect.stringMatching(/^\| Produce, zstd .* 1.05 \| 0.50 \| Both cores are full/),
  ]);
});

it('shows the worst and the best of all loads in the README', () => {
  const reports = [
    ['capacity', 'produce, zstd', 5],
    ['produce', '1 KB', 15],
    ['tls', 'catch-up', 20],
  ] as const;
  const published = reports.map(([name, load, rate]) => {
    const report = new Report(name, 'title', ['odradek', 'kafka']);
    report.add('odradek', `${load}: throughput`, 'MB/s', rate);
    report.add('kafka', `${load}: throughput`, 'MB/s', 10);
    return kept(report);
  });
  expect(headline(published).match(/^\| Throughput.*/gm)).toEqual([
    "| Throughput in Odradek's worst of 3 loads | 5.00 MB/s | 10.0 MB/s | 0.50 |",
    "| Throughput in Odradek's best of 3 loads | 20.0 MB/s | 10.0 MB/s | 2.00 |",
  ]);
});

it('reports absent benchmarks, figures of several commits, and rows without a cause', () => {
  const cluster = new Report('cluster', 'three nodes', ['odradek', 'kafka']);
  for (const [kind, seconds] of Object.entries({ odradek: 8, kafka: 4 }))
    cluster.add(kind, 'kill -9 of a leader to the next acknowledgement', 's', seconds);
  expect(findGaps([kept(latency()), { ...kept(cluster), commit: 'def5678' }])).toEqual([
    expect.stringMatching(/^The manual has no figures of startup, testcontainers, restart, /),
    "The manual's figures are of several commits or machines",
    'No reason in test/tools/bench/reasons.js for "Failover after `kill -9` of a leader"',
  ]);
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
