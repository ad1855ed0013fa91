/** The order and the time limits of a check's runs, and its verdict on a consumer that stops committing. */
import { expect, it } from 'vitest';
import { CHAOS_KINDS } from '../../../src/testing/verdict/faults/chaos-kinds.ts';
import {
  BILLING,
  type ChaosPlan,
  FEEDER,
  fails,
  hitCount,
  isRepeat,
  isVisit,
  judge,
  kindsOf,
  never,
  OUTPUT,
  PARALLEL,
  RESET,
  type Result,
  readerOf,
  type Script,
  SIXTEEN,
} from './scripted-check.ts';

const OPENING = ['failWrite', 'redeliver', 'secondMember', 'rollingRestart', 'slowAck'];

it.each<[string, Script]>([
  ['a second form', (it) => isRepeat(it) && { fault: { isIncomplete: true } }],
  ['the search of a failed run', (it) => isRepeat(it) && fails],
])('tries each kind of fault once, failed writes first, before %s', async (_, script) => {
  const { plans } = await judge(script, { readers: [BILLING, ...SIXTEEN] });
  expect(kindsOf(plans.slice(0, 6))).toEqual([...OPENING, 'redeliver']);
});

it("tries an outbox's write and a bad record among the first faults", async () => {
  const writers = [FEEDER, OUTPUT, { ...FEEDER, name: 'events outbox' }];
  const { plans } = await judge(never, { writers, kinds: [...CHAOS_KINDS, 'badRecord'] });
  expect(kindsOf(plans.slice(0, 7))).toEqual(['failWrite', ...OPENING, 'badRecord']);
  expect(plans[1]!.form).toMatchObject({ isSource: true });
});

it('confirms the failure of a single point before it tries another kind', async () => {
  const { plans } = await judge((it) => isRepeat(it) && fails);
  expect(kindsOf(plans)).toEqual(['failWrite', 'redeliver', 'redeliver', 'redeliver']);
});

it('tries a write that an earlier refusal has kept from happening at once, but only once', async () => {
  const outputs = ['a', 'b', 'c'].map((topic) => ({ ...OUTPUT, name: `${topic} shop` }));
  const stopsAtFirst: Script = ({ kind, targets }) =>
    kind === 'failWrite' && {
      ...fails,
      streamCount: targets![0]!.findIndex((it) => it.position > 0) + 1,
    };
  const { plans } = await judge(stopsAtFirst, { writers: [FEEDER, ...outputs] });
  expect(kindsOf(plans.slice(0, 7))).toEqual(['failWrite', ...OPENING, 'failWrite']);
});

it('refuses a write again after a repeat has shown that it is an output', async () => {
  const late = { ...OUTPUT, hasBusyInput: false };
  const script: Script = (it) =>
    isRepeat(it)
      ? { writers: [FEEDER, { ...late, recordCount: 11 }] }
      : it.form?.variant === 2 &&
        it.kind === 'failWrite' &&
        it.usual![0]![1]!.isOutput && { risk: 'sendErrorIgnored' };
  const { status, text } = await judge(script, { writers: [FEEDER, late] });
  expect([status, text]).toEqual([1, expect.stringContaining('To repeat it: redeliver,failWrite')]);
});

it('blames no second member for repeats before it knows whether the tests forbid them', async () => {
  const script: Script = (it) => {
    if (isVisit(it)) return { ...fails, fetchedRecords: 2 };
    return (
      isRepeat(it) && (it.form?.timing === 'heldAck' ? { fault: { isIncomplete: true } } : fails)
    );
  };
  const { status, text } = await judge(script, { accept: ['notIdempotent'] });
  expect([status, text]).toEqual([0, expect.stringContaining('because of duplicates')]);
});

it('the run without deliveries leaves the first fault its time', async () => {
  const { plans } = await judge(() => ({ spendsBudget: true }), PARALLEL);
  expect(plans.map(({ form }) => form?.stallMs !== undefined)).toEqual([true, false]);
});

it.each([
  [600_000, 21_000, 200_000],
  [240_000, 21_000, 98_000],
])('with a budget of %i ms, a suite of %i ms gets %i ms for many points', async (...row) => {
  const [budgetMs, durationMs, limitMs] = row;
  const readers = Array.from({ length: 99 }, (_, at) => readerOf('orders', `g${at}`));
  const { plans } = await judge(never, { budgetMs, durationMs, readers });
  expect(Math.max(...plans.map((it) => it.limitMs!))).toBe(limitMs);
});

it('a run that the cap ends covers nothing, and its unfinished retries are no finding', async () => {
  const writers = SIXTEEN.map(({ group }) => ({ ...OUTPUT, name: `${group} shop` }));
  const hangs: Script = (it) => hitCount(it) === 16 && { hangs: true, risk: 'notResent' };
  const refused = await judge(hangs, { writers, kinds: ['failWrite'] });
  expect(refused.text).toMatch(/the run was ended at its cap.*NOT TESTED: covered 0 of/s);
  expect(await judge(hangs, { writers, kinds: ['slowAck'] })).toMatchObject({ status: 0 });
});

const AFTER_MANY = { ...OUTPUT, inputs: SIXTEEN.map(({ group }) => `orders ${group}`) };
const MANY_GROUPS = { writers: [FEEDER, AFTER_MANY], readers: SIXTEEN, kinds: ['failWrite'] };

it.each<[string, Result, number, string]>([
  ['ends by itself', { ...fails, writers: [FEEDER] }, 1, 'RISK sendErrorIgnored'],
  ['reaches the cap first', { hangs: true, writers: [FEEDER] }, 0, 'NOT TESTED: covered 0 of'],
  ['reaches the cap after the write', { hangs: true }, 0, "a test's own input"],
])('judges a dropped write if the run without its input %s', async (_, starved, status, text) => {
  const dropped = { risk: 'sendErrorIgnored', topic: 'bills', fault: { topic: 'bills' } };
  const script: Script = (it) => (it.kind === 'failWrite' ? dropped : starved);
  expect(await judge(script, MANY_GROUPS)).toMatchObject({
    status,
    text: expect.stringContaining(text),
  });
});

it.each([
  ['a check', {}, true],
  ['a check with a worker', { worker: 'w' }, undefined],
  ['a seed', { seed: 1, runCount: 1 }, undefined],
])(
  'lets the audit guess at a write after several groups only if it tests that: %s',
  async (...row) => {
    const { plans } = await judge(never, { ...MANY_GROUPS, ...row[1] });
    expect(plans[0]!.usual![0]![1]!.isInDoubt).toBe(row[2]);
  },
);

const MONITOR = { ...readerOf('orders', 'monitor'), commits: 'never', committedCount: 0 };
const BESIDE_MONITOR = { readers: [BILLING, MONITOR], kinds: ['failWrite'] };
const REFUSED = { topic: 'bills', fault: { topic: 'bills' } };
const HIDDEN = {
  ...REFUSED,
  unknownFates: ['bills'],
  hiddenWrites: [
    { topic: 'bills', groups: ['monitor'], readers: ['orders monitor', 'orders billing'] },
  ],
};
const PAUSED = [
  { name: 'orders monitor', position: 1 },
  { name: 'orders billing', position: 0 },
];

it.each<[string, Result, number, number]>([
  ['is dropped again', { ...REFUSED, risk: 'sendErrorIgnored' }, 1, 1],
  ['does not happen', { ...fails, streamCount: 0 }, 0, 3],
  ['is still hidden', HIDDEN, 0, 3],
])(
  'pauses a group that may hide a loss once for each point, and the write then %s',
  async (_, paused, status, count) => {
    const result = await judge(({ form }) => (form?.paused ? paused : HIDDEN), BESIDE_MONITOR);
    expect([result.status, result.text.includes('no bug found')]).toEqual([status, false]);
    expect(result.plans.map(({ form }) => form?.paused).filter(Boolean)).toEqual(
      Array(count).fill(PAUSED),
    );
  },
);

it('takes a test that fails without its paused consumer for no sign of a bug', async () => {
  const script: Script = ({ form }) => (form?.paused ? { ...REFUSED, ...fails } : HIDDEN);
  expect((await judge(script, BESIDE_MONITOR)).text).toMatch(/covered 3 of 3 points in 7 runs$/);
});

it.each<[string, Result, object]>([
  ['no loss is hidden', REFUSED, {}],
  [
    'input and output are compared',
    HIDDEN,
    { relations: [{ input: 'orders', outputs: ['bills'] }] },
  ],
])('pauses no group if %s', async (_, result, options) => {
  const { plans } = await judge(() => result, { ...BESIDE_MONITOR, ...options });
  expect(plans.map(({ form }) => form?.paused)).toEqual([undefined, undefined, undefined]);
});

const BEHIND = { readers: [{ ...BILLING, committedCount: 0, isCaughtUp: false }] };
const STALLS = { ...fails, ...BEHIND, fault: { isStalled: true } };
const NEVER_REJOINS = { ...STALLS, fault: { isStalled: true, isIncomplete: true } };
const isFetchError = ({ form }: ChaosPlan): boolean => form?.failsFetch === true;
const isLongControl = ({ form }: ChaosPlan): boolean => form?.stallMs === 14_000;
const atFetchError =
  (result: Result): Script =>
  (it) =>
    isFetchError(it) && result;
const once = (script: Script): Script => {
  let count = 0;
  return (it) => script(it) && ++count === 1 && script(it);
};
const READS_BILLS = {
  writers: [FEEDER, { ...OUTPUT, hasBusyInput: false, echoesInput: true }],
  readers: [BILLING, readerOf('bills', 'test')],
};
const stallsSecond: Script = (it) =>
  isFetchError(it) &&
  it.targets![0]![1]!.position > 0 && {
    ...fails,
    fault: (at: number) => ({ isStalled: at === 1 }),
  };
const ONE_BEHIND = { ...BILLING, isCaughtUp: false, lastUncommitted: { partition: 0, offset: 9 } };

// biome-ignore format: one case a line
it.each<[string, Script, Record<string, unknown>, number, string]>([
  ['a consumer that never rejoins', (it) => isRepeat(it) && NEVER_REJOINS, {}, 1, 'RISK consumerStuck: client shop in group billing kept running after a rebalance'],
  ['a consumer that never rejoins beside a second member', (it) => isVisit(it) && NEVER_REJOINS, {}, 1, 'RISK consumerStuck'],
  ['a consumer that rejoins, and handles nothing', (it) => it.kind === 'redeliver' && (isRepeat(it) ? STALLS : fails), {}, 1, 'RISK consumerStuck'],
  ['a handler that retries a repeated record forever', (it) => isRepeat(it) ? STALLS : isLongControl(it) && fails, {}, 1, 'RISK notIdempotent'],
  ['a consumer that stops at a failed fetch', atFetchError(STALLS), {}, 1, 'kept running after one retriable Fetch error'],
  ['that consumer, with the finding accepted', atFetchError(STALLS), { accept: ['consumerStuck:orders'] }, 0, 'covered 12 of 12'],
  ['that consumer in a test that waits less', (it) => isLongControl(it) ? fails : atFetchError(STALLS)(it), {}, 0, 'the tests do not wait 15 s'],
  ['that consumer in a test that passes', atFetchError({ ...STALLS, fails: false }), {}, 0, 'no bug found'],
  ['a consumer that exits at a failed fetch', atFetchError({ ...STALLS, fault: {} }), {}, 0, 'nothing shows a lost record'],
  ['a consumer that stalls only once', once(atFetchError(STALLS)), {}, 0, 'did not happen again'],
  ['a stalled group that never commits anyway', (it) => isRepeat(it) && NEVER_REJOINS, BEHIND, 0, 'before the fault was complete'],
  ['a group that stalls because it may skip records', (it) => isRepeat(it) && { ...NEVER_REJOINS, accepted: [RESET] }, {}, 0, 'before the fault was complete'],
  ["a test's own consumer that stalls", stallsSecond, READS_BILLS, 0, 'NOTE consumerStuck'],
  ['a group that ends one record behind', never, { readers: [ONE_BEHIND] }, 0, 'NOTE commitBehind: the commits of group billing stay one record behind'],
  ['that group, with --fail-on risk', never, { readers: [ONE_BEHIND], failOn: ['risk'] }, 0, 'NOTE commitBehind'],
  ['that group, with --fail-on commitBehind', never, { readers: [ONE_BEHIND], failOn: ['commitBehind'] }, 1, 'RISK commitBehind'],
  ['that group, if the audit has proved it', never, { readers: [ONE_BEHIND], risk: 'commitBehind' }, 1, 'RISK commitBehind'],
])('the verdict for %s', async (_, script, options, status, text) => {
  expect(await judge(script, options)).toMatchObject({ status, text: expect.stringContaining(text) });
});

const isLateAck = ({ form }: ChaosPlan): boolean => form?.copiedTopics?.length === 0;

it.each<[string, Result]>([
  ['has committed its input', fails],
  ['has nothing more to commit', STALLS],
  ['has not rejoined yet', NEVER_REJOINS],
])(
  'a test that misses a result before its acknowledgement blames no group that %s',
  async (_, missed) => {
    const { status, text } = await judge((it) =>
      it.form?.timing === 'heldAck' ? missed : isLateAck(it) && fails,
    );
    expect(text).toContain(
      "also fails if its input's acknowledgement is merely late; trying again",
    );
    expect([status, text]).toEqual([0, expect.stringContaining('covered 12 of 12')]);
  },
);

it('finds a stuck consumer of such a test with a fault that holds no acknowledgement', async () => {
  const { text } = await judge((it) =>
    isRepeat(it) && !isLateAck(it) ? NEVER_REJOINS : isLateAck(it) && fails,
  );
  expect(text).toMatch(/merely late; trying again at a heartbeat.*RISK consumerStuck/s);
});

it('does not mention a group that ends one record behind if another has caught up', async () => {
  const { text } = await judge(never, { readers: [ONE_BEHIND, readerOf('orders', 'mail')] });
  expect(text).not.toContain('commitBehind');
});

it('confirms a stalled group among many at once', async () => {
  const fault = (at: number) => ({ isIncomplete: true, isStalled: at === 11 });
  const { text, plans } = await judge((it) => isRepeat(it) && { ...fails, fault }, {
    readers: SIXTEEN,
    writers: [],
  });
  expect(text).toContain('RISK consumerStuck: client shop in group g11 ');
  expect(plans.map(hitCount)).toEqual([16, 1, 1, 1]);
});
