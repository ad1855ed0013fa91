/** The planning and the verdict of `odradek run --check`, with runs whose results the tests supply. */
import { expect, it } from 'vitest';
import {
  BILLING,
  type ChaosPlan,
  COPIED,
  FEEDER,
  fails,
  hitCount,
  isRepeat,
  isVisit,
  judge,
  kindsOf,
  MAILS,
  never,
  OUTPUT,
  PARALLEL,
  RESET,
  type Result,
  readerOf,
  type Script,
  SIXTEEN,
} from './scripted-check.ts';

const LEAVES = { fails: true, readers: [{ ...BILLING, isCaughtUp: false }] };
const missesSkipped =
  (finding: object = {}): Script =>
  (it) =>
    isVisit(it) && { ...LEAVES, accepted: [{ ...RESET, ...finding }] };
const IGNORED = { ...RESET, kind: 'sendErrorIgnored', topic: 'bills' };

const unreached: Script = (it) => isVisit(it) && { fault: { isIncomplete: true } };
const TWO_TESTS = { readers: [BILLING, readerOf('orders', 'mail')], kinds: ['redeliver'] };
const RENAMED = { readers: [readerOf('orders', 'g1'), readerOf('orders', 'g2')] };
const RESENT = { writers: [{ ...FEEDER, recordCount: 20 }, OUTPUT] };
/** The runner stops at its first failure. The first test bears no fault, and the second has a bug. */
const impatientThenBuggy: Script = (it) =>
  it.targets![0]![0]!.position > 0
    ? { ...fails, streamCount: 1, fault: { isIncomplete: true } }
    : isRepeat(it) && fails;
const BUFFERED = { fault: { mayChangeBatches: true, heldMs: 100 } };
const ONE_RECORD = { writers: [], readers: [{ ...BILLING, committedCount: 1 }] };
const countsBatch: Script = (it) => isRepeat(it) && fails;
/** The test ends as soon as it has its last record. */
const endsAtLast =
  (result: Result): Script =>
  (it) =>
    isRepeat(it) && (it.form?.timing === 'lastRecord' ? result : { fault: { isIncomplete: true } });
const unknownFateIn =
  (topic: string): Script =>
  () => ({
    fault: { topic: 'bills' },
    unknownFates: [topic],
  });
const dropsMails =
  (starved: object[]): Script =>
  ({ form, targets }) =>
    form?.stallMs !== undefined
      ? { hangs: true, writers: starved }
      : form?.action === 'dropConnection' &&
        targets![0]!.at(-1)!.position > 0 && { risk: 'refusedWithoutAck' };
const UNCAUSED = { ...MAILS, inputs: [] };
const randomTopic = (writer: object, topic: string) => ({ ...writer, name: `${topic} test` });
const RANDOM = {
  writers: [FEEDER, randomTopic(MAILS, 't1'), randomTopic(MAILS, 't2')],
  readers: [BILLING, readerOf('t1', 'a'), readerOf('t2', 'b')],
};
/** Two groups without client ids read the input, and the second also reads the output. */
const SHARED = { ...OUTPUT, inputs: ['orders billing', 'orders monitor'] };
const MONITORED = {
  writers: [FEEDER, SHARED],
  readers: [BILLING, readerOf('orders', 'monitor'), readerOf('bills', 'monitor')],
};
const breaksReader =
  (index: number, result: Result = {}): Script =>
  (it) =>
    isRepeat(it) && it.targets![0]![index]!.position > 0 && { ...fails, ...result };
/** Only a producer's retry repeats a record, and the second copy fails the test. */
const rejectsCopy: Script = (it) =>
  isRepeat(it) && (it.form?.timing === 'retry' ? fails : { fault: { isIncomplete: true } });
const OBSERVER = { ...readerOf('orders', 'test'), commits: 'never', hasLeft: true };
/** The listener of a first test is still there when a second test writes its input. */
const SECOND_INPUT = {
  ...FEEDER,
  name: 'mails test',
  inputs: ['orders billing', 'bills listener'],
};
const LINGERING = {
  writers: [FEEDER, OUTPUT, SECOND_INPUT],
  readers: [BILLING, readerOf('bills', 'listener')],
};
const RECEIPTS = { ...SECOND_INPUT, hasBusyInput: true };
/** One test makes the handler write bills, and another writes a bill itself, with the same client id. */
const MIXED = {
  writers: [FEEDER, OUTPUT, { ...FEEDER, name: 'mails test' }],
  readers: [BILLING, readerOf('bills', 'mailer')],
};
const ignoresFailedBill: Script = ({ kind, form }) =>
  form?.stallMs !== undefined
    ? { hangs: true, writers: [FEEDER, { ...OUTPUT, inputs: [], recordCount: 1 }] }
    : kind === 'failWrite' && { risk: 'sendErrorIgnored' };
const failsOwnInput: Script = ({ kind, form }) =>
  form?.stallMs !== undefined
    ? { writers: [FEEDER, UNCAUSED] }
    : kind === 'failWrite' && { risk: 'sendErrorIgnored' };
const SEED = { seed: 1, kinds: ['secondMember', 'slowAck'] };
const NAMED = { failOn: ['untested'], namedKinds: ['secondMember'] };

// biome-ignore format: one case a line
it.each<[string, Script, Record<string, unknown>, number, string]>([
  ['a correct relay', never, {}, 0, 'covered 12 of 12 points in 10 runs'],
  ['a correct worker', never, { worker: 'w' }, 0, 'covered 13 of 13 points in 14 runs'],
  ['a program that only produces', ({ form }) => !!form?.isSource && { fault: { isSource: true } }, { writers: [FEEDER], readers: [] }, 0, '4 of 4 points in 5 runs'],
  ['a failure without faults', never, fails, 3, 'in 1 run; without faults, the command failed'],
  ['a spent budget', never, { budgetMs: -1 }, 0, 'never tried: the faults for which the budget had no time'],
  ["a test's own consumer", never, { readers: [BILLING, readerOf('bills', 't')] }, 0, 'for group t on bills: any fault'],
  ['a retry that is stored twice', () => ({ risk: 'storedTwice' }), {}, 0, 'NOTE storedTwice'],
  ['that retry, with exactly once', () => ({ risk: 'storedTwice' }), { isExactlyOnce: true }, 1, 'RISK storedTwice'],
  ['a test that rejects copies in the output', (it) => isRepeat(it) && { ...fails, writers: COPIED }, {}, 0, 'because of duplicates'],
  ['copies in the output, with exactly once', () => ({ writers: COPIED }), { isExactlyOnce: true }, 1, 'RISK outputRepeated'],
  ['a handler that a repeat breaks', (it) => isRepeat(it) && fails, {}, 1, 'To repeat it: redeliver'],
  ['a test that counts records', (it) => isRepeat(it) && { ...fails, readers: [{ ...BILLING, isCaughtUp: false }] }, {}, 0, 'a fixed number of records'],
  ["a test of a batch's size", countsBatch, BUFFERED, 0, 'NOTE notIdempotent'],
  ['that test, with --fail-on risk', countsBatch, { ...BUFFERED, failOn: ['risk'] }, 1, 'arrive in two batches'],
  ['a batch that cannot be split', countsBatch, { ...BUFFERED, ...ONE_RECORD }, 1, 'RISK notIdempotent'],
  ['a batch handler that a repeat breaks', (it) => isRepeat(it) && !it.form?.splitMs && fails, BUFFERED, 1, 'RISK notIdempotent'],
  ['that handler in an impatient test', (it) => (isRepeat(it) || it.form!.stallMs! > 1000) && fails, BUFFERED, 1, 'RISK notIdempotent'],
  ['a repeat before the last record', endsAtLast(fails), {}, 1, 'RISK notIdempotent'],
  ['a repeat in place of the last record', endsAtLast({ ...fails, readers: [{ ...BILLING, committedCount: 0, isCaughtUp: false }] }), {}, 0, '(redeliver), for group billing on orders: inconclusive'],
  ["a test's input with acks=0", never, { writers: [{ ...FEEDER, hasAcks: false }] }, 0, 'covered 3 of 3'],
  ["a parallel test's input with acks=0", dropsMails([FEEDER, UNCAUSED]), PARALLEL, 0, 'the writes to mails have acks=0'],
  ["that test's consumer", (it) => isRepeat(it) ? it.targets![0]![1]!.position > 0 && fails : dropsMails([FEEDER, UNCAUSED])(it), PARALLEL, 1, 'client shop in group mailer'],
  ['an output with acks=0 that another group reads', dropsMails([FEEDER]), PARALLEL, 1, 'RISK refusedWithoutAck'],
  ['parallel inputs with random names', dropsMails([FEEDER, randomTopic(UNCAUSED, 't3'), randomTopic(UNCAUSED, 't4')]), RANDOM, 0, 'the writes to t2 have acks=0'],
  ['an output whose random name resembles an input', dropsMails([FEEDER, randomTopic(UNCAUSED, 't3')]), RANDOM, 1, 'RISK refusedWithoutAck'],
  ["a relay with a test's consumer, which needs no run without deliveries", never, { writers: [FEEDER, { ...OUTPUT, echoesInput: true }], readers: [BILLING, readerOf('bills', 't')] }, 0, 'covered 12 of 12 points in 10 runs'],
  ['an output whose reader leaves without a commit, which needs none either', never, { readers: [BILLING, { ...OBSERVER, topic: 'bills' }] }, 0, 'covered 12 of 12 points in 10 runs'],
  ["a second test's input before the first group's auto-commit", failsOwnInput, { ...PARALLEL, writers: [FEEDER, { ...MAILS, hasAcks: true }] }, 0, 'no bug found'],
  ['a monitor of an input and its output', breaksReader(1), MONITORED, 0, 'NOTE notIdempotent'],
  ['the handler beside that monitor', breaksReader(0), MONITORED, 1, 'client shop in group billing'],
  ['a handler that reads its own retry topic', breaksReader(1, { writers: [FEEDER, { ...SHARED, recordCount: 11 }] }), MONITORED, 1, 'RISK notIdempotent'],
  ['a handler that a second copy breaks', rejectsCopy, {}, 1, 'RISK notIdempotent'],
  ['a second copy that a monitor gets too', rejectsCopy, MONITORED, 0, 'NOTE notIdempotent'],
  ["a second copy that a test's own consumer gets too", rejectsCopy, { readers: [BILLING, OBSERVER] }, 0, 'NOTE notIdempotent'],
  ["a test's listener that outlives its test", breaksReader(1), LINGERING, 0, 'NOTE notIdempotent'],
  ['the second stage of a pipeline', breaksReader(1, { writers: [FEEDER, OUTPUT, { ...SECOND_INPUT, recordCount: 11 }] }), LINGERING, 1, 'RISK notIdempotent'],
  ['a second stage that fails before its output', breaksReader(1), { ...LINGERING, writers: [FEEDER, OUTPUT, RECEIPTS] }, 1, 'RISK notIdempotent'],
  ['an output that a test also writes to', ignoresFailedBill, MIXED, 1, 'RISK sendErrorIgnored'],
  ['a producer with acks=0', never, { writers: [{ ...FEEDER, hasAcks: false }], readers: [] }, 0, 'a dropped connection, for the writes to orders'],
  ['an accepted handler', (it) => isRepeat(it) && fails, { accept: ['notIdempotent'] }, 0, 'covered 12 of 12'],
  ['a handler that a failed commit stops', (it) => it.kind === 'redeliver' && it.form?.timing !== 'retry' && { ...fails, fault: { mayHaveStopped: true } }, {}, 0, 'covered 12 of 12'],
  ['a result that a second member loses', (it) => isVisit(it) && fails, {}, 1, 'RISK resultMissing'],
  ['a test that ends before its commit', (it) => isVisit(it) && { ...fails, readers: [{ ...BILLING, isCaughtUp: false }] }, {}, 0, 'covered 11 of 12'],
  ['that test, which misses an accepted loss', missesSkipped(), {}, 0, 'the finding is accepted'],
  ['that test, with an accepted loss in another topic', missesSkipped({ topic: 'metrics' }), {}, 0, 'covered 11 of 12'],
  ['that test, with an accepted loss in another group', missesSkipped({ group: 'metrics' }), {}, 0, 'covered 11 of 12'],
  ['that test, with an accepted loss that needs no fault', missesSkipped(), { accepted: [RESET] }, 0, 'covered 11 of 12'],
  ['an accepted loss in a test that bears no delay', (it) => it.kind === 'secondMember' && { ...fails, accepted: [RESET] }, {}, 0, 'covered 11 of 12'],
  ['a bug in the form after an accepted loss', (it) => it.form?.timing === 'immediate' ? isVisit(it) && fails : missesSkipped()(it), {}, 1, 'RISK resultMissing'],
  ['a test that misses an accepted write', (it) => it.kind === 'failWrite' && { ...fails, fault: { clientId: 'shop', reader: undefined }, accepted: [IGNORED] }, {}, 0, 'to bills: the finding is accepted'],
  ['a test that bears no delay', (it) => it.kind === 'secondMember' && fails, {}, 0, 'covered 11 of 12'],
  ['a test that bears a short delay', (it) => it.kind === 'secondMember' && it.form?.timing !== 'immediate' && fails, {}, 0, 'covered 12 of 12'],
  ['a finding in an impatient test', (it) => it.kind === 'secondMember' && { ...fails, risk: 'commitNotOwned' }, {}, 1, 'RISK commitNotOwned'],
  ['a library that keeps revoked records', () => ({ risk: 'commitNotOwned' }), { readers: [{ ...BILLING, library: 'platformatic' }] }, 0, 'NOTE commitNotOwned'],
  ['a bug behind an impatient test', impatientThenBuggy, TWO_TESTS, 1, 'RISK notIdempotent: client shop in group mail'],
  ['a retried test with a new group', () => RENAMED, { kinds: ['redeliver'] }, 0, 'covered 0 of 1 point in 2 runs'],
  ['a retried test with the same group', (it) => isRepeat(it) && RESENT, {}, 0, 'the test runner may have retried'],
  ["a producer's own retry", (it) => it.form?.timing === 'retry' ? RESENT : { fault: { isIncomplete: true } }, { kinds: ['redeliver'] }, 0, 'covered 1 of 1'],
  ["a producer's retry after a held acknowledgement", () => ({ ...RESENT, risk: 'storedTwice' }), {}, 0, 'covered 12 of 12'],
  ['a failed write whose fate is unknown', unknownFateIn('bills'), { kinds: ['failWrite'] }, 0, 'covered 0 of 3'],
  ['such a write to another topic', unknownFateIn('mails'), { kinds: ['failWrite'] }, 0, 'covered 3 of 3'],
  ['a group that reads only dead letters', (it) => it.kind === 'failWrite' && { ...RENAMED, writers: [] }, {}, 0, 'covered 12 of 12'],
  ['a group that reads only in a slow run', () => TWO_TESTS, {}, 0, 'covered 12 of 12'],
  ['a finding in a control run', (it) => it.kind === 'killWorker' ? fails : { risk: 'restartSkipped' }, { worker: 'w', kinds: ['killWorker'] }, 1, 'To repeat it: killWorker'],
  ['a kind that never arrives', unreached, { failOn: ['untested'] }, 0, 'incomplete: a second member'],
  ['a named kind that never arrives', unreached, NAMED, 1, 'no point of secondMember'],
  ['a seed whose kind never arrives', unreached, { ...SEED, failOn: ['untested'] }, 0, 'incomplete: no fault of the kind'],
  ['a seed whose named kind never arrives', unreached, { ...SEED, ...NAMED }, 1, 'because no fault of the kind'],
  ['a seed whose named kind cannot apply', unreached, { ...SEED, ...NAMED, readers: [] }, 0, 'no loss'],
  ['a seed and a test that bears no delay', (it) => it.kind === 'secondMember' && fails, SEED, 0, 'inconclusive'],
  ['a seed whose long fault has a finding', (it) => it.kind === 'secondMember' && !it.form?.timing && { ...fails, risk: 'commitNotOwned' }, { ...SEED, failOn: ['risk'] }, 1, 'RISK commitNotOwned'],
  ['a seed that breaks a patient test', (it) => isVisit(it) && fails, SEED, 3, 'again in 3 of 3'],
])('the verdict for %s', async (_, script, options, status, text) => {
  expect(await judge(script, options)).toMatchObject({ status, text: expect.stringContaining(text) });
});

const SHARED_GROUP = { readers: [{ ...BILLING, deliveryCount: 3 }] };
const isCopy = ({ form }: ChaosPlan): boolean => form?.copiedTopics !== undefined;
const chargesTwice: Script = (it) => isRepeat(it) && !isCopy(it) && { ...fails, writers: COPIED };
const outlasts: Script = ({ form }) => !!form?.isRetriable && { fault: { isIncomplete: true } };
const RELAY = { writers: [FEEDER], readers: [] };
const losesRows =
  (result: Result = {}): Script =>
  ({ form }) =>
    !!form?.isSource && { writers: [], fault: { isSource: true }, ...result };
const FED = { writers: [FEEDER] };
const WAITS = { ...fails, durationMs: 20_000 };
const AWAITED = { fault: { isSource: true, awaitedMs: 4500 } };
const BAD = { kinds: ['badRecord'] };
const COMMITTED = { fault: { reach: 'committed' } };
const FETCHED = { fault: { reach: 'fetched' } };
const atBadRecord =
  (bad: Result, valid: Result = COMMITTED): Script =>
  ({ form }) =>
    form?.value === 'valid' ? valid : bad;
/** The second test's input follows a read of the first, whose consumer is still closing. */
const NEXT_TEST = {
  kinds: ['failWrite'],
  writers: [FEEDER, { ...FEEDER, name: 'mails test', inputs: ['orders billing'] }],
  readers: [BILLING, readerOf('mails', 'mailer')],
};
const blamesMails =
  (starved: Result): Script =>
  ({ kind }) =>
    kind === 'failWrite' ? { risk: 'sendErrorIgnored' } : starved;

// biome-ignore format: one case a line
it.each<[string, Script, Record<string, unknown>, number, string]>([
  ['a later test that a repeat breaks', (it) => isRepeat(it) && !!it.form?.isLater && fails, SHARED_GROUP, 1, 'RISK notIdempotent'],
  ['a later test that bears no delay', (it) => !!it.form?.isLater && fails, SHARED_GROUP, 0, 'the delay or the rebalance alone'],
  ['a double effect beside a copy in the output', chargesTwice, {}, 1, 'RISK notIdempotent'],
  ['that effect, if the control could not copy the output', (it) => isCopy(it) ? { fault: { isIncomplete: true } } : chargesTwice(it), {}, 0, 'because of duplicates'],
  ['a client that outlasts an outage', outlasts, {}, 0, 'the client was still retrying'],
  ['a client that gives up soon in an outage', ({ form }) => !!form?.isRetriable && { risk: 'notResent' }, { kinds: ['failWrite'] }, 0, '3 of 3 points'],
  ['a relay that does not repeat a write', losesRows(), RELAY, 0, 'QUESTION writeNotRetried'],
  ['that relay, with --fail-on risk', losesRows(), { ...RELAY, failOn: ['risk'] }, 0, 'QUESTION writeNotRetried'],
  ['that relay, with its own option', losesRows(), { ...RELAY, failOn: ['writeNotRetried'] }, 1, 'RISK writeNotRetried'],
  ['that relay, with the question accepted', losesRows(), { ...RELAY, accept: ['writeNotRetried'] }, 0, 'the finding is accepted\n'],
  ['that relay, whose accepted points count as covered', losesRows(), { ...RELAY, accept: ['writeNotRetried'] }, 0, 'covered 4 of 4 points'],
  ['a relay that repeats the write', losesRows({ fault: { isSource: true, isResent: true } }), RELAY, 0, '4 of 4 points'],
  ['a test that fails at once when its input is refused', losesRows(fails), FED, 0, 'the command failed at once'],
  ['a test that waits for a refused record', losesRows(WAITS), FED, 0, 'QUESTION writeNotRetried'],
  ['such a test, which may have sent that record itself', losesRows(WAITS), FED, 0, "A client reads that topic, so the write may be a test's own input"],
  ['a test that waits for that record as long as it usually takes to shut down', losesRows({ ...fails, ...AWAITED }), FED, 0, 'QUESTION writeNotRetried'],
  ['a later delivery that was not repeated', ({ form }) => !!form?.isLater && { fault: { isPartial: true } }, SHARED_GROUP, 0, 'incomplete: a repeat of every later delivery (redeliver), for group billing on orders: some records were not repeated'],
  ['a consumer that skips bad records', atBadRecord(COMMITTED), BAD, 0, '4 of 4 points in 5 runs'],
  ['a consumer that stops at a bad record', atBadRecord({ ...WAITS, ...FETCHED }), BAD, 1, 'RISK consumerStuck'],
  ['that consumer, whose record is not its own', atBadRecord({ ...WAITS, ...FETCHED }), BAD, 1, 'the check has inserted a bad record'],
  ['a consumer that loops in a hasty test', atBadRecord({ ...fails, fault: { reach: 'fetched', isLooping: true } }), BAD, 1, 'RISK consumerStuck'],
  ['a stuck consumer whose test also counts records', atBadRecord({ ...WAITS, ...FETCHED }, { ...fails, ...COMMITTED }), BAD, 1, 'RISK consumerStuck'],
  ['a test that counts the bad record', atBadRecord({ ...WAITS, ...COMMITTED }), BAD, 0, 'may only count or reject'],
  ['such a test whose group commits too late', atBadRecord({ ...WAITS, ...FETCHED }, { ...WAITS, ...FETCHED }), BAD, 0, 'commits nothing behind a valid record'],
  ['a test that rejects the bad record at once', atBadRecord({ ...fails, ...FETCHED }), BAD, 0, 'without waiting'],
  ["a bad record and only a test's own consumer", atBadRecord({ ...WAITS, ...FETCHED }), { ...BAD, writers: [FEEDER], readers: [OBSERVER] }, 0, 'in 1 run'],
  ["a test's input that looks like an ignored output", blamesMails({}), NEXT_TEST, 0, "the write is a test's own input"],
  ['such an input with the keys of the first test', blamesMails({}), { ...NEXT_TEST, writers: [FEEDER, { ...NEXT_TEST.writers[1], echoesInput: true }] }, 0, "the write is a test's own input"],
  ['an ignored output that stops without its input', blamesMails({ writers: [FEEDER] }), NEXT_TEST, 1, 'RISK sendErrorIgnored'],
  ['such an output, with the finding accepted', (it) => it.kind === 'failWrite' ? { ...fails, fault: { clientId: 'shop', topic: 'mails', reader: undefined }, accepted: [{ ...IGNORED, topic: 'mails' }] } : { writers: [FEEDER] }, NEXT_TEST, 0, 'to mails: the finding is accepted'],
])('the verdict for %s', async (_, script, options, status, text) => {
  expect(await judge(script, options)).toMatchObject({ status, text: expect.stringContaining(text) });
});

it('reports a failed run whose points all pass alone', async () => {
  const { status, text } = await judge((it) => hitCount(it) > 1 && fails, {
    ...TWO_TESTS,
    kinds: ['redeliver'],
  });
  expect(status).toBe(0);
  expect(text).toMatch(/the tests failed under .*, but that proves no bug/);
});

it('tries the slow faults only when the postponed points of the others are done', async () => {
  const { plans } = await judge((it) => hitCount(it) > 1 && { streamCount: 1 }, SHARED_GROUP);
  const isSlow = plans.map(({ form }) => !!(form?.isLater || form?.isRetriable));
  expect(isSlow.slice(isSlow.indexOf(true))).toEqual([true, true]);
});

it('goes straight to the group that a bad record has stopped', async () => {
  const fault = (at: number) => ({ reach: at === 11 ? 'fetched' : 'committed' });
  const { text, plans } = await judge(atBadRecord({ ...WAITS, fault }), {
    ...BAD,
    readers: SIXTEEN,
  });
  expect(text).toContain('RISK consumerStuck: client shop in group g11 ');
  expect(plans.map(hitCount)).toEqual([16, 1, 1, 1]);
});

it("withholds only the supposed input and the blamed group's records to tell a test's input from an output", async () => {
  const readers = [
    readerOf('first', 'a'),
    readerOf('other', 'billing'),
    readerOf('mails', 'mailer'),
  ];
  const writers = [FEEDER, { ...FEEDER, name: 'mails test', inputs: ['first a'] }];
  const { plans } = await judge(blamesMails({}), { ...NEXT_TEST, readers, writers });
  const starving = plans.find(({ form }) => form?.stallMs !== undefined)!;
  expect(starving.targets![0]!.map(({ position }) => position)).toEqual([1, 1, 0]);
});

it('the run without deliveries withholds the records for longer than the command takes', async () => {
  const { plans } = await judge(never, { ...PARALLEL, durationMs: 500 });
  expect(plans[0]!.form!.stallMs).toBeGreaterThan(500);
});

it('a finding that fails the check needs no control run', async () => {
  const { plans } = await judge(() => ({ ...fails, risk: 'commitSkipped' }), {
    kinds: ['redeliver'],
  });
  expect(plans).toHaveLength(1);
});

it('a finding in a failed control run fails the check', async () => {
  const script: Script = (it) => (isRepeat(it) ? fails : { ...fails, risk: 'commitSkipped' });
  const { status, text } = await judge(script, { kinds: ['redeliver'] });
  expect([status, text]).toEqual([1, expect.stringContaining('RISK commitSkipped')]);
});

it('a failure that does not happen again is no finding', async () => {
  let count = 0;
  expect(await judge((it) => isRepeat(it) && ++count === 1 && fails)).toMatchObject({
    status: 0,
    text: expect.stringContaining('did not happen again'),
  });
});

it.each([
  ['hangs', { hangs: true }],
  ["waits for a test's timeout", { ...fails, durationMs: 15_000 }],
])(
  'tries the other faults before it looks for the point at which a command %s',
  async (_, result) => {
    const { text, plans } = await judge((it) => isRepeat(it) && result, {
      ...TWO_TESTS,
      kinds: ['redeliver', 'slowAck'],
    });
    expect(plans.slice(0, 3).map(({ kind }) => kind)).toEqual([
      'redeliver',
      'slowAck',
      'redeliver',
    ]);
    expect(text).toContain('RISK notIdempotent');
  },
);

it("reports a point's own result in place of the failure of a run with several points", async () => {
  let count = 0;
  const script: Script = () => (++count === 1 ? fails : { fault: { isIncomplete: true } });
  const { text } = await judge(script, TWO_TESTS);
  expect(text).toMatch(/incomplete: .* group mail on orders: the fault did not reach/);
});

it('prints no line twice', async () => {
  const writers = [
    FEEDER,
    ...['orders a', 'orders b'].map((name) => ({ ...FEEDER, name, hasAcks: false })),
  ];
  const { text } = await judge(() => ({ fault: { isIncomplete: true } }), { writers });
  const lines = text.split('\n');
  expect(text).toContain('trying again at a heartbeat');
  expect(lines).toEqual([...new Set(lines)]);
});

it('finds the one group among 32 that a repeat breaks, without a run for each', async () => {
  const readers = Array.from({ length: 32 }, (_, at) => readerOf('orders', `g${at}`));
  const { text, plans } = await judge(
    (it) => isRepeat(it) && it.targets![0]![21]!.position > 0 && fails,
    { readers, kinds: ['redeliver'] },
  );
  expect(text).toContain('RISK notIdempotent: client shop in group g21 ');
  expect(plans.length).toBeLessThan(16);
});

it('looks first among the points that the fault has reached', async () => {
  const fault = (at: number) => ({ isIncomplete: at !== 11 });
  const { text, plans } = await judge(
    (it) => isRepeat(it) && { fault, fails: it.targets![0]![11]!.position > 0 },
    { readers: SIXTEEN, kinds: ['redeliver'] },
  );
  expect(text).toContain('RISK notIdempotent');
  expect(plans.map(hitCount)).toEqual([16, 1, 1, 1]);
});

it('goes on to the second half if the first one passes', async () => {
  const { text, plans } = await judge(
    (it) => isRepeat(it) && it.targets![0]![15]!.position > 0 && fails,
    { readers: SIXTEEN },
  );
  expect(text).toContain('RISK notIdempotent: client shop in group g15 ');
  expect(new Set(kindsOf(plans).slice(kindsOf(plans).indexOf('slowAck') + 1))).toEqual(
    new Set(['redeliver']),
  );
});

it('tries the next form at all points before it has searched a form that no test bears', async () => {
  const { text, plans } = await judge((it) => it.form?.timing === 'heldAck' && fails, {
    readers: SIXTEEN,
    kinds: ['redeliver'],
  });
  const next = plans.findIndex(({ form }) => form?.timing === 'heartbeat');
  expect(hitCount(plans[next]!)).toBe(16);
  expect(next).toBeLessThan(8);
  expect(text).toContain('covered 16 of 16');
});

it('finds a bug that needs the form which another test cannot bear', async () => {
  const hits = ({ targets }: ChaosPlan, at: number): boolean => targets![0]![at]!.position > 0;
  const { text } = await judge(
    (it) =>
      it.form?.timing === 'heldAck' && (hits(it, 0) || (isRepeat(it) && hits(it, 9))) && fails,
    { readers: SIXTEEN, kinds: ['redeliver'] },
  );
  expect(text).toContain('RISK notIdempotent: client shop in group g9 ');
});

it('searches only one form while a command hangs at one of many points', async () => {
  const { text, plans } = await judge(
    (it) => isRepeat(it) && it.targets![0]![15]!.position > 0 && { hangs: true },
    { readers: SIXTEEN, kinds: ['redeliver'] },
  );
  expect(text).toContain('RISK notIdempotent: client shop in group g15 ');
  expect(plans.map(hitCount)).toEqual([16, 8, 8, 4, 4, 2, 2, 1, 1, 1, 1]);
});

it('covers no point whose failed run the budget has left unexplained', async () => {
  const { text } = await judge(
    ({ form }) => ({
      fails: form?.timing === 'heldAck',
      spendsBudget: form?.timing === 'heartbeat',
    }),
    { readers: SIXTEEN, kinds: ['redeliver'] },
  );
  expect(text).toContain('covered 1 of 16 points');
  expect(text).toMatch(/incomplete: .* the command failed in a run with several points/);
});

it('does not call a point incomplete that has failed the check', async () => {
  const { text } = await judge(losesRows(), { ...RELAY, failOn: ['writeNotRetried'] });
  expect(text).toContain('FAILED for at-least-once delivery: covered 1 of 4 points');
  expect(text).not.toContain('incomplete:');
});
