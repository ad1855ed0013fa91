/** What `odradek run --check` says about recorded and scripted runs, as text, as JUnit XML and on GitHub. */
import { fstatSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withoutCommands } from '../../../src/base/text/workflow-commands.ts';
import { runInForeground } from '../../../src/platform/process/foreground-command.ts';
import { OUTPUT_BYTES_MAX, OutputFile } from '../../../src/testing/run/output-file.ts';
import type { NeverTried } from '../../../src/testing/run/report/never-tried.ts';
import { storyOf } from '../../../src/testing/run/report/record-story.ts';
import { recordText, timelineLines } from '../../../src/testing/run/report/story-text.ts';
import type { RunPlan } from '../../../src/testing/run/run-settings.ts';
import { runCheck } from '../../../src/testing/run/search/point-plan.ts';
import { InterruptedError } from '../../../src/testing/run/search/run-once.ts';
import { aimedFaultId } from '../../../src/testing/verdict/faults/aim.ts';
import type { Fault } from '../../../src/testing/verdict/faults/fault.ts';
import { STEPS_PER_END_MAX, Timeline } from '../../../src/testing/verdict/model/timeline.ts';
import { until } from '../../support/until.js';
import { readRecording, replay } from '../verdict/recording.ts';

const FEEDER = { name: 'orders test', batchCount: 1, recordCount: 1, hasAcks: true, inputs: [] };
const OUTPUT = { ...FEEDER, name: 'bills shop', inputs: ['orders billing'], hasBusyInput: true };
const BILLING = {
  name: 'orders billing',
  topic: 'orders',
  group: 'billing',
  commits: 'directly',
  canShare: true,
  committedCount: 1,
  isCaughtUp: true,
};
const KINDS = ['rollingRestart', 'failWrite', 'secondMember', 'redeliver', 'slowAck', 'killWorker'];
const IGNORED = { kind: 'sendErrorIgnored', severity: 'risk', topic: 'bills', sentence: 'lost' };
const FAILURE = '::error::not ok 1 - bills an order';

type Result = {
  exitStatus?: number;
  risks?: object[];
  readers?: object[];
  writers?: object[];
  ungroupedTopics?: string[];
  isIncomplete?: boolean;
  reach?: string;
  lines?: string[];
};
type Json = { check: { verdict: string; untriedKinds: string[]; neverTried: NeverTried[] } };
type Script = (fault: Fault) => Result | false;

function endOf({ chaos, output }: RunPlan, result: Result): object {
  const { exitStatus = 0, risks = [], isIncomplete, reach, lines = [FAILURE], ...traffic } = result;
  const faults = (chaos?.targets?.[0] ?? []).flatMap(({ name, position }, at) =>
    position === 0
      ? []
      : [{ id: aimedFaultId(at), text: 'A fault.', reader: name, isIncomplete, reach }],
  );
  const none = { transactionalIds: [], unknownFates: [], gaps: [] };
  return {
    faults,
    audit: { losses: [], risks, accepted: [], gaps: [], producedRecords: 1, fetchedRecords: 1 },
    traffic: [{ ...none, writers: [FEEDER, OUTPUT], readers: [BILLING], ...traffic }],
    exitStatus,
    durationMs: 1,
    problem: null,
    untested: null,
    output: output === 'none' ? lines : undefined,
  };
}

/** A script can change `budget` while the check runs. */
async function check(
  script: Script,
  usual: Result = {},
  options: object = {},
  budget = { ms: Infinity },
) {
  const folder = mkdtempSync(join(tmpdir(), 'odradek-check-'));
  const [junitFile, summaryFile] = [join(folder, 'junit.xml'), join(folder, 'summary')];
  vi.stubEnv('GITHUB_STEP_SUMMARY', summaryFile);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const notes: string[] = [];
  const reports: Json[] = [];
  const audit = { accept: [], failOn: [], relations: [], worker: null, junitFile, isGitHub: true };
  const status = await runCheck(
    {
      audit: { ...audit, ...options },
      printer: {
        note: (text: string) => notes.push(text),
        annotate: (line: string) => notes.push(line),
        json: (it: Json) => reports.push(it),
      },
      runOnce: async (plan: RunPlan) =>
        endOf(plan, { ...usual, ...(plan.chaos && script(plan.chaos.fault)) }),
    } as never,
    {
      kinds: KINDS,
      namedKinds: [],
      commandOf: (kinds: string[]) => `odradek run --check --inject ${kinds}`,
      ...options,
      get budgetMs() {
        return 'budgetMs' in options ? options.budgetMs : budget.ms;
      },
    } as never,
  );
  const all = notes.join('\n').split('\n');
  const lines = all.filter((it) => !it.startsWith('::'));
  return {
    status,
    json: reports[0]!,
    lines,
    text: lines.join('\n'),
    annotations: all.filter((it) => it.startsWith('::')),
    junit: readFileSync(junitFile, 'utf8'),
    summary: readFileSync(summaryFile, 'utf8'),
  };
}

const never: Script = () => false;
const JSON_ONLY = { isJson: true };
/** Returns the places of the gap that contains `words`. */
function placesOf({ check }: Json, words: string): string | undefined {
  return check.neverTried.find(({ what }) => what.includes(words))?.places.join(' and ');
}

describe('a check without a finding', () => {
  it('ends with "no bug found", and has a passed test case for each point', async () => {
    const { status, lines, text, junit, annotations, summary } = await check(never);
    const pointCount = Number(
      /^odradek check: no bug found: covered (\d+) of \1 /.exec(lines.at(-1)!)![1],
    );
    expect(status).toBe(0);
    expect(text).not.toMatch(/passed for|odradek audit/);
    expect(junit).toContain(
      `name="odradek check" tests="${pointCount + 1}" failures="0" errors="0" skipped="0"`,
    );
    expect(junit).toContain('a repeated delivery, for group billing on orders"></testcase>');
    expect(summary).toMatch(/^<h3>odradek check: no bug found.*\n<pre>No check finds every bug/);
    expect(annotations).toEqual([]);
  });

  const GROUP = 'group billing on orders';
  const SHARED = {
    writers: [{ ...FEEDER, batchCount: 3 }],
    readers: [{ ...BILLING, deliveryCount: 3 }],
  };
  const BAD = { kinds: ['badRecord'], namedKinds: ['badRecord'] };
  const silent = { ...BILLING, commits: 'never', hasLeft: true };
  const failsAt =
    (type: Fault['type']): Script =>
    (it) =>
      it.type === type && { exitStatus: 1, isIncomplete: type !== 'refuse' };
  // biome-ignore format: one case a line
  it.each<[string, string, Script, Result, object]>([
    ['A crash after a commit', GROUP, never, {}, {}],
    ['own database', GROUP, never, {}, {}],
    ['A tombstone', GROUP, never, {}, {}],
    ['poll loop', GROUP, (it) => it.type === 'fetchError' && { isIncomplete: true }, {}, {}],
    ["producer's queue", 'the writes to orders and the writes to bills', never, {}, {}],
    ['leaves without a commit', GROUP, never, { readers: [silent], writers: [FEEDER] }, {}],
    ['outside a consumer group', 'the reader of schemas', never, { ungroupedTopics: ['schemas'] }, {}],
    ['A restart of a group', GROUP, never, { readers: [{ ...BILLING, isCaughtUp: false }] }, {}],
    ['moves to another member', GROUP, (it) => it.type === 'join' && { isIncomplete: true }, {}, {}],
    ['gets twice', GROUP, (it) => ['rewind', 'duplicate'].includes(it.type) && { isIncomplete: true }, {}, {}],
    ['gets twice', GROUP, (it) => !('isLater' in it) && { isIncomplete: true }, SHARED, {}],
    ['records of later tests', GROUP, (it) => 'isLater' in it && { isIncomplete: true }, SHARED, {}],
    ['A tombstone and an empty value', GROUP, (it) => it.type === 'insert' && ['null', 'empty'].includes(it.value) && { reach: 'fetched' }, {}, BAD],
    ['A crash of the worker', 'the worker', (it) => it.type === 'kill' && { isIncomplete: true }, {}, { worker: 'w' }],
    ['resumes after a rebalance', GROUP, failsAt('rewind'), {}, {}],
    ['survives a failed write', 'the writes to bills', failsAt('refuse'), {}, {}],
    ['until the client gives up', 'the writes to bills', (it) => it.type === 'outage' && { isIncomplete: true }, {}, {}],
    ['whether the producer notices', 'the writes to orders and the writes to bills', (it) => it.type === 'refuse' && { isIncomplete: true }, {}, {}],
    ["takes for a test's input", 'the writes to orders', never, {}, { isExactlyOnce: true }],
    ["the worker's output", 'the writes to bills', never, {}, { worker: 'w' }],
    ['the budget had no time', `the writes to bills and ${GROUP} and the writes to orders`, never, {}, { budgetMs: -1 }],
    ['--inject has left out', GROUP, never, {}, { kinds: KINDS.filter((it) => it !== 'redeliver') }],
  ])('names the gap "%s" for %s', async (words, place, script, usual, options) => {
    const { json } = await check(script, usual, { ...options, ...JSON_ONLY });
    expect(placesOf(json, words)).toBe(place);
  });

  it('says in the text that a reader outside the groups has had no fault', async () => {
    const { text } = await check(never, { ungroupedTopics: ['schemas'] }, {});
    expect(text).toContain('never tried, for the reader of schemas: ');
  });

  it('names no gap that the runs have closed', async () => {
    const { json } = await check(never, {}, { worker: 'w', ...JSON_ONLY });
    for (const words of [
      'A crash',
      'A restart',
      'gets twice',
      'budget',
      'another member',
      'Whether',
      'Any fault',
      '--inject',
      'later tests',
      'gives up',
      'poll loop',
      'lost acknowledgement',
    ])
      expect(placesOf(json, words), words).toBeUndefined();
  });

  const STOPPED = { readers: [{ ...BILLING, isCaughtUp: false }] };
  const NO_LOSS =
    /runs; at 1 point, a refused write left its input uncommitted, which loses no record$/;

  it.each<[string, Result, RegExp]>([
    [
      'the command failed (exit code 1)',
      { exitStatus: 1 },
      /^odradek check: the tests failed under a write that keeps failing, but .* runs$/,
    ],
    [
      'the command failed (exit code 1)',
      { exitStatus: 1, ...STOPPED },
      new RegExp(`^odradek check: the tests failed under a write .*${NO_LOSS.source}`),
    ],
    [
      'the consumer stopped',
      STOPPED,
      new RegExp(`^odradek check: no bug found.*${NO_LOSS.source}`),
    ],
  ])('does not call a point passed at which %s, with %j', async (doubt, result, ending) => {
    const { status, lines, junit } = await check((it) => it.type === 'refuse' && result);
    expect(status).toBe(0);
    expect(lines.find((it) => it.includes('a write that keeps failing'))).toContain(
      `no finding, but ${doubt}`,
    );
    expect(lines.at(-1)).toMatch(ending);
    expect(junit).toContain(`the writes to bills"><skipped message="no finding, but ${doubt}`);
  });

  it('does not call a point passed whose tests have failed in an earlier form', async () => {
    const { lines } = await check(failsAt('rewind'), {}, { kinds: ['redeliver'] });
    expect(lines.filter((it) => it.endsWith('passed'))).toEqual([]);
    expect(lines.at(-1)).toMatch(/check: the tests failed.*covered 1 of 1 point/);
  });

  const reportOf = (lines: readonly string[]): string[] =>
    lines.filter((it) => !/^odradek check: (\[|the run without|running)|^ {2}\| /.test(it));

  it('leaves the advice for every program to the manual', async () => {
    expect(reportOf((await check(never)).lines)).toEqual([
      expect.stringContaining('see "What it cannot find" in the manual'),
      expect.stringContaining('no bug found'),
    ]);
  });

  it.each<[string, Result, string[]]>([
    ['never arrives', { isIncomplete: true }, []],
    ['fails the tests', { isIncomplete: true, exitStatus: 1 }, ['untested']],
  ])('has at most ten lines if every fault %s', async (_, result, failOn) => {
    const usual = { ...SHARED, writers: [...SHARED.writers, OUTPUT], ungroupedTopics: ['t'] };
    const { lines } = await check(() => result, usual, { failOn, worker: 'w' });
    expect(reportOf(lines)).toHaveLength(10);
    expect(lines).toContainEqual(expect.stringMatching(/^incomplete: \d+ more gaps, which --json/));
  });

  it("shows the tests' failure once for each kind of fault, and in each doubtful test case", async () => {
    const passed = Array.from({ length: 19 }, (_, at) => `ok ${at}`);
    const lines = [...passed, 'not ok 19 - bills an order', '  expected 1', ...passed];
    const { text, junit } = await check(
      (it) => ['refuse', 'outage'].includes(it.type) && { exitStatus: 1, lines },
    );
    expect(text.match(/ {2}\| not ok 19 - bills an order\n {2}\| {3}expected 1\n/g)).toHaveLength(
      1,
    );
    expect(text).not.toContain('| ok 18');
    expect(junit.match(/<skipped [^<]*not ok 19/g)).toHaveLength(2);
  });

  it.each<[string, Result]>([
    ['fails at once', { exitStatus: 1, reach: 'fetched' }],
    ['fails, although the group has moved on', { exitStatus: 1, reach: 'committed' }],
    ['passes without a commit behind it', { reach: 'fetched' }],
  ])('is NOT TESTED if one bad value is left, at which the command %s', async (_, result) => {
    const script: Script = (it) => it.type === 'insert' && it.value === 'null' && result;
    const { status, lines } = await check(script, {}, { ...BAD, failOn: ['untested'] });
    expect(lines.at(-1)).toMatch(
      /NOT TESTED: covered 3 of 4 .*no point of badRecord with a tombstone/,
    );
    expect(status).toBe(1);
  });

  it('says in its last line that the tests failed at a point which is not covered', async () => {
    const { lines } = await check(failsAt('join'));
    expect(lines.at(-1)).toMatch(
      /^odradek check: the tests failed under a second member, but that proves no bug: covered/,
    );
  });

  it('names the places of a run with several points', async () => {
    expect((await check(never)).text).toContain(
      '] slow acknowledgements, for the writes to orders and the writes to bills: passed',
    );
  });

  it("notes a duplicate of the application, but not one of a test's input", async () => {
    const twice = { kind: 'storedTwice', severity: 'risk', sentence: 'a second copy' };
    const input = { ...twice, topic: 'orders', clientId: 'test' };
    const output = { ...twice, topic: 'bills', clientId: 'shop' };
    const quiet = await check(() => ({ risks: [input] }));
    expect(quiet.text).not.toContain('storedTwice');
    expect(quiet.annotations).toEqual([]);
    expect((await check(() => ({ risks: [output] }))).text).toContain('NOTE storedTwice');
    const { json } = await check(() => ({ risks: [input] }), {}, JSON_ONLY);
    expect(json).toMatchObject({ risks: [input] });
    const asked = await check(() => ({ risks: [input] }), {}, { failOn: ['storedTwice'] });
    expect(asked).toMatchObject({ status: 1, text: expect.stringContaining('RISK storedTwice') });
  });

  it('annotates a note as a notice', async () => {
    const risks = [{ ...IGNORED, kind: 'storedTwice' }];
    const { annotations, junit } = await check(() => ({ risks }));
    expect(annotations).toEqual([expect.stringMatching(/^::notice .*storedTwice/)]);
    expect(junit).toContain('failures="0" errors="0" skipped="0"');
  });
});

it.each([
  [[], 0, 'skipped', 'warning'],
  [['untested'], 1, 'failure', 'error'],
])(
  'a check that covers nothing is NOT TESTED, with --fail-on %j',
  async (failOn, code, tag, level) => {
    const report = await check(() => ({ isIncomplete: true }), {}, { failOn });
    expect(report.status).toBe(code);
    expect(report.lines.at(-1)).toMatch(/^odradek check: NOT TESTED: covered 0 of/);
    expect(report.junit).toContain(`name="1: NOT TESTED"><${tag} `);
    expect(report.summary).toContain('<h3>odradek check: NOT TESTED');
    expect(report.annotations).toEqual([expect.stringMatching(`^::${level} .*NOT TESTED`)]);
  },
);

describe('a check whose budget ends after the first kind of fault', () => {
  const checkShort = (options: object) => {
    const budget = { ms: 600_000 };
    const script: Script = () => {
      budget.ms = -1;
      return false;
    };
    return check(script, {}, options, budget);
  };

  it.each([
    [[], 0, 'skipped', 'warning'],
    [['untested'], 0, 'skipped', 'warning'],
    [['incomplete'], 1, 'failure', 'error'],
  ])('is INCOMPLETE, with --fail-on %j', async (failOn, code, tag, level) => {
    const { status, lines, text, junit, annotations } = await checkShort({ failOn });
    expect(status).toBe(code);
    expect(lines.at(-1)).toMatch(
      /^odradek check: INCOMPLETE: .*no time for redeliver, secondMember, rollingRestart, slowAck: check one short test$/,
    );
    expect(text).not.toContain('no bug found');
    expect(junit).toContain(`name="1: INCOMPLETE"><${tag} `);
    expect(annotations).toEqual([expect.stringMatching(`^::${level} .*INCOMPLETE`)]);
  });

  it('keeps its verdict in JSON, and lists the other kinds there', async () => {
    expect((await checkShort(JSON_ONLY)).json.check).toMatchObject({
      verdict: 'noBugFound',
      untriedKinds: ['redeliver', 'secondMember', 'rollingRestart', 'slowAck'],
    });
  });
});

it.each<[string, Script, number]>([
  ['passes a check that has tried every kind', never, 0],
  ['fails a check that has covered nothing', () => ({ isIncomplete: true }), 1],
])('--fail-on incomplete %s', async (_, script, status) => {
  const options = { failOn: ['incomplete'], ...JSON_ONLY };
  expect(await check(script, {}, options)).toMatchObject({
    status,
    json: { check: { untriedKinds: [] } },
  });
});

describe('the report of a failure in CI', () => {
  const failsWith = (lines: string[], sentence: string = 'lost') =>
    check((it) => it.type === 'refuse' && { risks: [{ ...IGNORED, sentence }], lines });

  it('lets no key and no output forge a command of the runner', async () => {
    const forged = 'key ###[error]a ##vso[task.complete]b';
    const { text, annotations } = await failsWith([forged], forged);
    expect(text).toContain('task.complete');
    expect(`${text}${annotations}`).not.toMatch(/##(vso)?\[/);
    const json = withoutCommands(JSON.stringify(forged));
    expect([JSON.parse(json), json]).toEqual([forged, expect.not.stringMatching(/##(vso)?\[/)]);
  });

  it('keeps the finding and the command that repeats it within 4,096 characters of an annotation', async () => {
    const { annotations } = await failsWith(Array(40).fill(`at ${'frame'.repeat(40)}`));
    const kept = decodeURIComponent(annotations[0]!.split('::')[2]!).slice(0, 4096);
    expect(kept).toMatch(/RISK sendErrorIgnored.*\nTo repeat it: .* failWrite$/s);
  });

  it('gives every suite and test case a time', async () => {
    const tags = (await failsWith([])).junit.match(/<test(suites?|case)\b[^>]*>/g)!;
    expect(tags.filter((it) => !/ time="[\d.]+"/.test(it))).toEqual([]);
    expect(tags[1]).toContain('time="0.002"');
  });
});

it('an interrupted check says so, and gives no verdict', async () => {
  const { status, lines, text, junit } = await check(() => {
    throw new InterruptedError('the run of redeliver', 'SIGTERM', []);
  });
  expect(status).toBe('SIGTERM');
  expect(lines.at(-1)).toMatch(
    /^odradek check: INTERRUPTED: .*interrupted in the run of redeliver$/,
  );
  expect(text).not.toMatch(/FAILED|no loss|no bug/);
  expect(junit).toContain('name="1: INTERRUPTED"><failure');
});

it('a failed check ends with the output of its run, and with the command that repeats it', async () => {
  const report = await check((it) => it.type === 'refuse' && { exitStatus: 1, risks: [IGNORED] });
  const command = 'To repeat it: odradek run --check --inject failWrite';
  expect(report.lines.slice(-4)).toEqual([
    'In the failed run, the command failed (exit code 1). Its output ends with:',
    '  | ::error::not ok 1 - bills an order',
    command,
    expect.stringMatching(/^odradek check: FAILED for at-least-once delivery/),
  ]);
  expect(report.text).not.toMatch(/no loss|Never tried/);
  expect(report.junit).toContain('failures="2"');
  expect(report.junit).toMatch(RegExp(`the writes to bills"><failure [^<]*${command}</failure>`));
  expect(report.summary).toContain(command);
  expect(report.annotations).toEqual([expect.stringContaining(command)]);
});

it.each([
  [
    'python-unchecked',
    /received offset.*\n(.*\n)*.*refused with INVALID_RECORD.*\n(.*\n)*.*committed offset.*\n(.*\n)*offset \d+ was never delivered again$/,
  ],
  ['node-counter', /received offset.*\n(.*\n)*.*received offset.* again/],
])('the recorded failure of %s has its record and a timeline', (name, timeline) => {
  const { runs, report } = readRecording(
    join(import.meta.dirname, `../../fixtures/verdicts/${name}-buggy.json.br`),
  );
  const { losses, risks } = report as Record<string, { fails: boolean; inject: string }[]>;
  const finding = [...losses!, ...risks!].find((it) => it.fails)!;
  const run = runs.find(
    ({ events, plan }) =>
      events && plan.chaos?.fault.type === (finding.inject === 'failWrite' ? 'refuse' : 'rewind'),
  )!;
  const story = storyOf(finding as never, [replay(run).traffic])!;
  expect(recordText(story.record!)).toMatch(
    /^(no key|key "order-\d+"), topic orders, partition 0, offset 0$/,
  );
  expect(timelineLines(story).join('\n')).toMatch(timeline);
});

it('a timeline keeps its first and its latest steps, and marks the gap between them', () => {
  const timeline = new Timeline();
  const count = 5 * STEPS_PER_END_MAX;
  for (let offset = 0; offset < count; offset++)
    timeline.onDelivered({ topic: 'orders', topicId: '', partition: 0 }, 'billing', offset, 1);
  const steps = timeline.list();
  expect(steps).toHaveLength(2 * STEPS_PER_END_MAX + 1);
  expect([0, STEPS_PER_END_MAX, -1].map((at) => steps.at(at))).toMatchObject([
    { offset: 0 },
    { type: 'omitted' },
    { offset: count - 1 },
  ]);
});

it('a hidden run keeps the last lines of its output, without colours', async () => {
  const file = new OutputFile();
  const program = `for (let i = 0; i < 9999; i++) console.error('\\x1b[31mline', i); process.exitCode = 3`;
  const settings = { output: 'none', outputFd: file.fd } as const;
  expect(await runInForeground([process.execPath, '-e', program], process.env, settings)).toBe(3);
  const lines = file.close();
  expect(lines).toHaveLength(40);
  expect(lines.at(-1)).toMatch(/^line \S*9998/);
});

it("a hidden run's file is emptied when it grows too large, and keeps its last lines", async () => {
  const file = new OutputFile();
  file.write(Buffer.alloc(OUTPUT_BYTES_MAX, '\n'));
  file.write(Buffer.from('before\n'));
  await until('an empty file', 30_000, () => fstatSync(file.fd).size === 0);
  file.write(Buffer.from('after\n'));
  expect(file.close()).toEqual(['before', 'after']);
});

it('a hidden run can open its standard error by name', async () => {
  const file = new OutputFile();
  const target = process.platform === 'win32' ? 2 : '/dev/stderr';
  const program = `require('node:fs').appendFileSync(${JSON.stringify(target)}, 'by name')`;
  const settings = { output: 'none', outputFd: file.fd } as const;
  expect(await runInForeground([process.execPath, '-e', program], process.env, settings)).toBe(0);
  expect(file.close()).toEqual(['by name']);
});
