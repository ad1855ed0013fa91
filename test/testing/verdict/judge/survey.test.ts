/** Tests the facts on which the excuses of the verdict table rest. Each must hold only under its whole condition. */
import { expect, it } from 'vitest';
import { aimedFaultId } from '../../../../src/testing/verdict/faults/aim.ts';
import type { Fault } from '../../../../src/testing/verdict/faults/fault.ts';
import type { AuditFinding } from '../../../../src/testing/verdict/findings/report-types.ts';
import type { Facts } from '../../../../src/testing/verdict/judge/facts.ts';
import { withOutcome, worstOf } from '../../../../src/testing/verdict/judge/outcome.ts';
import {
  findReachedObserver,
  findSuspect,
  mayHaveChangedBatches,
  surveyFinding,
  surveyPoint,
  surveyPointFailure,
  surveyRun,
} from '../../../../src/testing/verdict/judge/survey.ts';
import type { Scene } from '../../../../src/testing/verdict/model/traffic.ts';
import {
  failedCommandFinding,
  repeatedOutputs,
} from '../../../../src/testing/verdict/rules/comparison-rules.ts';
import {
  BILLING,
  FEEDER,
  knowledgeOf,
  OBSERVER,
  OUTPUT,
  pointOf,
  type Run,
  readerOf,
  trialOf,
  USUAL_MS,
} from './trials.ts';

type Usual = Partial<Scene>;

const REWIND: Fault = { type: 'rewind' };
const FAILS = { exitStatus: 1 };
const HIT = { faults: [{}] };
const BEGUN = { faults: [{ isIncomplete: true }] };
const BEHIND = { ...BILLING, isCaughtUp: false };
const MAILER = readerOf('bills mailer');
const TWICE = { kind: 'storedTwice', topic: 'bills' } as const;
const AT_OUTPUT = { id: aimedFaultId(1), topic: 'bills' };
const REFUSED: Run = { inject: 'failWrite', faults: [AT_OUTPUT] };
const withOutput = (fields: object): Run => ({ writers: [FEEDER, { ...OUTPUT, ...fields }] });

// biome-ignore format: one case a line
it.each<[string, Run, Usual, Facts]>([
  ['nothing special', HIT, {}, { fault: 'none', killed: 'no', cutOff: 'no', keepsRevoked: 'no', role: 'handler' }],
  ['a kill', { inject: 'killWorker', ...HIT }, {}, { fault: 'killWorker', killed: 'yes' }],
  ['a kill that never happened', { inject: 'killWorker' }, {}, { killed: 'no' }],
  ['a timeout', { timedOut: true, faults: [{ isLastWrite: true }] }, {}, { cutOff: 'yes' }],
  ['a failed test whose producer has written again', { ...FAILS, ...HIT }, {}, { cutOff: 'yes' }],
  ['a failed test whose producer has not', { ...FAILS, faults: [{}, { isLastWrite: true }] }, {}, { cutOff: 'no' }],
  ["a failed test with another client's last write", { ...FAILS, faults: [{ isLastWrite: true, clientId: 'other' }] }, {}, { cutOff: 'yes' }],
  ['a library that keeps revoked records', { readers: [MAILER, { ...BILLING, library: 'platformatic' }] }, {}, { keepsRevoked: 'yes' }],
  ['a library that checks its assignment before a commit', { readers: [{ ...BILLING, library: 'aiokafka' }] }, {}, { keepsRevoked: 'yes' }],
  ['such a library in another group', { readers: [{ ...MAILER, library: 'platformatic' }, BILLING] }, {}, { keepsRevoked: 'no' }],
  ['a refused output', REFUSED, {}, { role: 'handler' }],
  ['a refused write that a group reads', REFUSED, { readers: [BILLING, MAILER] }, { role: 'unknown' }],
  ['a refused write that follows the reads of two groups', REFUSED, { readers: [BILLING, readerOf('mails mailer')], writers: [FEEDER, { ...OUTPUT, inputs: ['orders billing', 'mails mailer'] }] }, { role: 'unknown' }],
  ['such a write beside a worker', REFUSED, { readers: [BILLING, MAILER], hasWorker: true }, { role: 'handler' }],
  ['such a write to a declared output', REFUSED, { readers: [BILLING, MAILER], outputs: ['bills'] }, { role: 'handler' }],
  ['such a write after another fault', { ...REFUSED, inject: 'slowAck' }, { readers: [BILLING, MAILER] }, { role: 'handler' }],
  ['a refused source', { ...REFUSED, faults: [{ ...AT_OUTPUT, isSource: true }] }, {}, { role: 'source' }],
  ['a refused source of another topic', { ...REFUSED, faults: [{ topic: 'orders', isSource: true }] }, {}, { role: 'handler' }],
  ['a refused source on another broker', { ...REFUSED, faults: [{ ...AT_OUTPUT, id: `1:${AT_OUTPUT.id}`, isSource: true }] }, {}, { role: 'handler' }],
])('the facts of a finding after %s', (_, run, usual, expected) => {
  const finding = { kind: 'notFlushed', clientId: 'shop', group: 'billing', topic: 'bills' };
  expect(surveyFinding(knowledgeOf(usual), trialOf(run), finding as AuditFinding)).toMatchObject(expected);
});

// biome-ignore format: one case a line
it.each<[Run, Usual, Facts]>([
  [{}, {}, { fault: 'none', reach: 'none', result: 'passed', compared: 'no', doubled: 'no' }],
  [{ ...FAILS, ...BEGUN }, {}, { reach: 'begun', result: 'failed' }],
  [{ exitStatus: 'SIGKILL', faults: [{ isIncomplete: true }, {}] }, {}, { reach: 'arrived', result: 'failed' }],
  [{ timedOut: true }, {}, { result: 'failed' }],
  [{ problem: 'no progress' }, {}, { result: 'stalled' }],
  [{}, { outputs: ['bills'] }, { compared: 'yes' }],
  [{ risks: [{ kind: 'notResent' }, TWICE] }, {}, { doubled: 'yes' }],
  [{ risks: [{ kind: 'notResent' }] }, {}, { doubled: 'no' }],
])('a run with %j and %j has the facts %j', (run, usual, expected) => {
  expect(surveyRun(knowledgeOf(usual), trialOf(run))).toMatchObject(expected);
});

const REPEAT: Run = { inject: 'redeliver', ...HIT, ...FAILS };
const VISIT: Run = { inject: 'secondMember', ...HIT, ...FAILS };
const JOIN: Fault = { type: 'join' };
const COPIED = withOutput({ recordCount: 11, copyCount: 1 });
const SECOND_OUTPUT = { ...OUTPUT, name: 'mails shop' };
const LAST: Fault = { type: 'rewind', timing: 'lastRecord' };
const INSERT: Fault = { type: 'insert', value: 'null' };
const BAD: Run = { inject: 'badRecord', ...FAILS, faults: [{ reach: 'fetched' }] };

// biome-ignore format: one case a line
it.each<[string, Fault, Run, Facts['sign'], Usual?, Run[]?]>([
  ['a repeat', REWIND, REPEAT, 'none'],
  ['a repeat with a copy in the output', REWIND, { ...REPEAT, ...COPIED }, 'outputCopies'],
  ['a second member with a copy in the output', JOIN, { ...VISIT, ...COPIED }, 'copies'],
  ['a further output that is no copy', REWIND, { ...REPEAT, ...withOutput({ recordCount: 11 }) }, 'none'],
  ['a copy in an output that has not grown', REWIND, { ...REPEAT, ...withOutput({ copyCount: 1 }) }, 'none'],
  ['a copy in the input', REWIND, { ...REPEAT, writers: [{ ...FEEDER, recordCount: 11, copyCount: 1 }, OUTPUT] }, 'none'],
  ['a copy beside a new record in another output', REWIND, { ...REPEAT, writers: [...COPIED.writers!, { ...SECOND_OUTPUT, recordCount: 11 }] }, 'none', { writers: [FEEDER, OUTPUT, SECOND_OUTPUT] }],
  ['a copy and a stalled worker', JOIN, { ...VISIT, ...COPIED, problem: 'stalled' }, 'none'],
  ['further fetches in a test that a repeat has failed', JOIN, { ...VISIT, fetchedRecords: 11 }, 'copies', {}, [REPEAT]],
  ['no further fetches in that test', JOIN, VISIT, 'none', {}, [REPEAT]],
  ['a repeat in that test', REWIND, { ...REPEAT, fetchedRecords: 11 }, 'none', {}, [REPEAT]],
  ['further fetches in other tests', JOIN, { ...VISIT, fetchedRecords: 11 }, 'none', {}, [VISIT, { ...REPEAT, exitStatus: 0 }, { ...REPEAT, ...BEGUN }]],
  ['a second member and uncommitted records', JOIN, { ...VISIT, readers: [BEHIND] }, 'uncommitted'],
  ["another group's uncommitted records", JOIN, { ...VISIT, readers: [{ ...MAILER, isCaughtUp: false }, BILLING] }, 'none'],
  ['uncommitted records in one of two hit groups', JOIN, { ...VISIT, faults: [{}, { reader: MAILER.name }], readers: [BEHIND, MAILER] }, 'uncommitted'],
  ['a repeat and a test that stops early', REWIND, { ...REPEAT, readers: [BEHIND] }, 'fixedCount'],
  ['a repeat and a stalled worker', REWIND, { ...REPEAT, readers: [BEHIND], problem: 'stalled' }, 'none'],
  ['a repeat and no commit', REWIND, { ...REPEAT, readers: [{ ...BEHIND, committedCount: 0 }] }, 'none'],
  ['a repeat of the only record', REWIND, { ...REPEAT, readers: [BEHIND] }, 'none', { readers: [{ ...BILLING, committedCount: 1 }] }],
  ['a repeat in place of the last record', LAST, { ...REPEAT, readers: [{ ...BEHIND, committedCount: 0 }] }, 'fixedCount'],
  ['a repeat before the last record', LAST, REPEAT, 'none'],
  ['a bad record and a commit behind it', INSERT, { ...BAD, problem: 'stalled', faults: [{ reach: 'committed' }] }, 'movedOn'],
  ['a bad record and a loop', INSERT, { ...BAD, faults: [{ isLooping: true }] }, 'stuck'],
  ['a bad record and a stalled worker', INSERT, { ...BAD, problem: 'stalled' }, 'stuck'],
  ['a bad record and a wait', INSERT, { ...BAD, durationMs: USUAL_MS + 3001 }, 'stuck'],
  ['a bad record and no wait', INSERT, { ...BAD, durationMs: USUAL_MS + 3000, ...COPIED }, 'failedAtOnce'],
])('the sign of a failure after %s', (_, fault, run, sign, usual = {}, earlier = []) => {
  const facts = surveyPointFailure(knowledgeOf(usual, earlier), pointOf(run.inject!), fault, trialOf(run));
  expect(facts).toMatchObject({ sign, reach: 'arrived', control: 'untried' });
});

// biome-ignore format: one case a line
it.each<[Run, string | undefined]>([
  [{ inject: 'killWorker', readers: [{ ...OBSERVER, isCaughtUp: false }, BILLING] }, BILLING.name],
  [{ inject: 'killWorker', readers: [OBSERVER, BEHIND] }, undefined],
  [{ ...BAD, readers: [MAILER, BEHIND] }, BILLING.name],
  [{ ...REPEAT, readers: [MAILER, BEHIND] }, BILLING.name],
])('after %j, the group to blame is %s', (run, name) => {
  expect(findSuspect(knowledgeOf(), trialOf(run))?.name).toBe(name);
});

const SOURCE = { topic: 'orders', isSource: true };
const LOST: Run = {
  inject: 'failWrite',
  faults: [SOURCE],
  writers: [{ ...FEEDER, recordCount: 9 }],
};
const RESENT = { writers: [{ ...FEEDER, recordCount: 11 }, OUTPUT] };
const RENAMED = { readers: [readerOf('orders a'), readerOf('orders b')], writers: [] };
const REFUSE: Fault = { type: 'refuse' };

// biome-ignore format: one case a line
it.each<[string, Fault, Run, Facts, Usual?]>([
  ['no fault', REWIND, { inject: 'redeliver' }, { reach: 'none' }],
  ['a fault at another point', REWIND, { ...REPEAT, faults: [AT_OUTPUT] }, { reach: 'none' }],
  ['a fault that has begun', REWIND, { ...REPEAT, ...BEGUN }, { reach: 'begun' }],
  ['a repeat that was only fetched', REWIND, { ...REPEAT, faults: [{ reach: 'fetched', isPartial: true }] }, { reach: 'fetched' }],
  ['a repeat of some records', REWIND, { ...REPEAT, faults: [{ isPartial: true }] }, { reach: 'partial' }],
  ['a repeat', REWIND, REPEAT, { reach: 'arrived', retried: 'no' }],
  ['further input', REWIND, { ...REPEAT, ...RESENT }, { retried: 'yes' }],
  ['further input from a retry', REWIND, { ...REPEAT, ...RESENT, risks: [TWICE] }, { retried: 'no' }],
  ['further input from an accepted retry', REWIND, { ...REPEAT, ...RESENT, accepted: [TWICE] }, { retried: 'no' }],
  ['further input beside another finding', REWIND, { ...REPEAT, ...RESENT, risks: [{ kind: 'keySplit' }] }, { retried: 'yes' }],
  ['further input from the fault', { type: 'duplicate' }, { ...REPEAT, ...RESENT }, { retried: 'no' }],
  ['further input from a handler', REWIND, { ...REPEAT, ...RESENT }, { retried: 'no' }, { writers: [{ ...FEEDER, inputs: ['a b'] }] }],
  ['further output', REWIND, { ...REPEAT, ...COPIED }, { retried: 'no' }],
  ['more groups, with new names', REWIND, { ...REPEAT, ...RENAMED }, { retried: 'yes' }],
  ['one group with a new name', REWIND, { ...REPEAT, readers: [readerOf('orders a')] }, { retried: 'no' }],
  ['a further group', REWIND, { ...REPEAT, readers: [BILLING, MAILER] }, { retried: 'no' }],
  ['new groups after a kill', { type: 'kill' }, { ...REPEAT, ...RENAMED, inject: 'killWorker' }, { retried: 'no' }],
  ['new groups after a bad record', INSERT, { ...REPEAT, ...RENAMED, inject: 'badRecord' }, { retried: 'no' }],
  ["a test's refused input", REFUSE, { inject: 'failWrite', faults: [{ topic: 'orders' }], ...RENAMED }, { role: 'feeder', fate: 'known', retried: 'no' }],
  ['a refused write that may be an output', REFUSE, { inject: 'failWrite', faults: [{ topic: 'bills' }], unknownFates: ['bills'] }, { role: 'unknown', fate: 'unknown' }, { writers: [{ ...OUTPUT, hasBusyInput: false }, FEEDER] }],
  ['a source that has sent its record again', REFUSE, { ...LOST, faults: [{ ...SOURCE, isResent: true }] }, { role: 'source', fate: 'known' }],
  ['a source that has stored all records', REFUSE, { ...LOST, writers: [FEEDER] }, { fate: 'known' }],
  ['a source that has lost a record', REFUSE, LOST, { fate: 'unknown' }],
  ['a test that fails at once without its input', REFUSE, { ...LOST, ...FAILS, faults: [{ ...SOURCE, awaitedMs: 3000 }] }, { fate: 'reported' }],
  ['a test that waits for its input', REFUSE, { ...LOST, ...FAILS, durationMs: USUAL_MS + 3001 }, { fate: 'unknown' }],
  ['a test that fetches its input for long', REFUSE, { ...LOST, ...FAILS, faults: [{ ...SOURCE, awaitedMs: 3001 }] }, { fate: 'unknown' }],
  ['a failed source that feeds no group', REFUSE, { ...LOST, ...FAILS }, { fate: 'unknown' }, { readers: [] }],
])('the facts of a point after %s', (_, fault, run, expected, usual = {}) => {
  const facts = surveyPoint(knowledgeOf(usual), pointOf(run.inject!), fault, trialOf(run), false);
  expect(facts).toMatchObject(expected);
});

it('a run that has failed the check is no retried test', () => {
  const trial = trialOf({ ...REPEAT, ...RESENT });
  expect(surveyPoint(knowledgeOf(), pointOf('redeliver'), REWIND, trial, true).retried).toBe('no');
});

// biome-ignore format: one case a line
it.each<[Run['inject'], Fault, number, string | undefined]>([
  ['redeliver', REWIND, 0, undefined],
  ['redeliver', REWIND, 1, OBSERVER.name],
  ['badRecord', INSERT, 1, OBSERVER.name],
  ['secondMember', JOIN, 1, undefined],
  ['redeliver', { type: 'duplicate' }, 0, OBSERVER.name],
  ['redeliver', { type: 'duplicate' }, 2, undefined],
])("%s with %j at the reader %i has reached the test's consumer %s", (kind, fault, index, name) => {
  const known = knowledgeOf({ readers: [BILLING, OBSERVER, readerOf('mails mailer')] });
  expect(findReachedObserver(known, pointOf(kind!, index), fault, [trialOf()])?.name).toBe(name);
});

const BUFFERED = { faults: [{ mayChangeBatches: true }] };
const countsOf = (written: number, committedCount: number): Usual => ({
  writers: [{ ...FEEDER, recordCount: written }, OUTPUT],
  readers: [{ ...BILLING, committedCount }],
});

// biome-ignore format: one case a line
it.each<[string, Run['inject'], Run[], Usual, boolean]>([
  ['both runs', 'redeliver', [BUFFERED, BUFFERED], {}, true],
  ['one of two runs', 'redeliver', [BUFFERED, HIT], {}, false],
  ['one of two faults', 'redeliver', [{ faults: [{ mayChangeBatches: true }, {}] }], {}, false],
  ['another kind of fault', 'secondMember', [BUFFERED], {}, false],
  ['a single record', 'redeliver', [BUFFERED], countsOf(1, 1), false],
  ['two written records', 'redeliver', [BUFFERED], countsOf(2, 0), true],
  ['two committed records', 'redeliver', [BUFFERED], countsOf(0, 2), true],
])('whether a buffered repeat in %s may have changed the batches', (_, kind, runs, usual, expected) => {
  const failed = runs.map((it) => trialOf(it));
  expect(mayHaveChangedBatches(knowledgeOf(usual), pointOf(kind!), failed)).toBe(expected);
});

const REPEATED = withOutput({ recordCount: 13, repeatedKeyCount: 3 });

// biome-ignore format: one case a line
it.each<[string, Run, number[]]>([
  ['repeated keys', REPEATED, [2]],
  ['the usual repeated keys', withOutput({ recordCount: 13, repeatedKeyCount: 1 }), []],
  ['a bad record', { ...REPEATED, inject: 'badRecord' }, []],
  ['a retry', { ...REPEATED, risks: [{ kind: 'keySplit' }, TWICE] }, []],
  ['an accepted retry', { ...REPEATED, accepted: [TWICE] }, []],
  ['other findings', { ...REPEATED, risks: [{ ...TWICE, topic: 'orders' }, { ...TWICE, kind: 'keySplit' }] }, [2]],
])('the repeated output after %s', (_, run, counts) => {
  const { baseline } = knowledgeOf(withOutput({ repeatedKeyCount: 1 }));
  expect(repeatedOutputs(baseline, trialOf(run)).map((it) => it.recordCount)).toEqual(counts);
});

it("the finding for a stuck consumer names its own group's bad record", () => {
  const faults = [
    { reader: MAILER.name, inserted: { partition: 1, offset: 3 } },
    { inserted: { partition: 2, offset: 7 } },
  ];
  expect(failedCommandFinding(trialOf({ ...BAD, faults }), BILLING, '')).toMatchObject({
    kind: 'consumerStuck',
    partition: 2,
    offsets: [{ first: 7, last: 7 }],
  });
});

it('only a repeat that makes an uncertain output certain teaches the check something', () => {
  const lessons = [OUTPUT, { ...OUTPUT, hasBusyInput: false }].map((output) => {
    const { baseline } = knowledgeOf({ writers: [FEEDER, output] });
    const isOutput = baseline.usual()[0]![1]!.isOutput;
    baseline.learnFromRepeat(trialOf(COPIED).traffic);
    return [isOutput, baseline.hasLearned, baseline.roleOf(0, output).certainty];
  });
  expect(lessons).toEqual([
    [true, false, 'certain'],
    [false, true, 'certain'],
  ]);
});

const NOT_RESENT = { kind: 'notResent', clientId: 'shop' } as const;
const LAST_WRITE = { isLastWrite: true, moment: 'write' } as const;

// biome-ignore format: one case a line
it.each<[Run, string, string]>([
  [{ risks: [TWICE] }, 'passed', 'passed'],
  [{ losses: [{}] }, 'lost', 'lost'],
  [{ ...FAILS, losses: [{}] }, 'lost', 'lost'],
  [{ ...FAILS, risks: [{ kind: 'keySplit' }] }, 'failed', 'failed'],
  [{ ...FAILS, risks: [{ kind: 'keySplit' }, TWICE] }, 'failed', 'doubled'],
  [{ ...FAILS, risks: [TWICE, { kind: 'restartSkipped' }] }, 'failed', 'lost'],
  [{ ...FAILS, risks: [NOT_RESENT], faults: [LAST_WRITE] }, 'failed', 'lost'],
  [{ ...FAILS, risks: [NOT_RESENT], faults: [LAST_WRITE, {}] }, 'failed', 'failed'],
  [{ ...FAILS, risks: [NOT_RESENT], faults: [{ ...LAST_WRITE, clientId: 'other' }, {}] }, 'failed', 'lost'],
])("a seed's run with %j has the outcome %s, and suggests %s", (run, outcome, suspected) => {
  expect(withOutcome({ ...knowledgeOf(), mode: 'seeds' }, trialOf(run))).toMatchObject({ outcome, suspected });
});

it("the worst of the seeds' runs is the one with the clearest harm, and then with the fewest faults", () => {
  const ascending: Run[] = [
    {},
    { risks: [TWICE] },
    { risks: [TWICE, TWICE] },
    { ...FAILS, faults: [{}, {}] },
    { ...FAILS, ...HIT },
    { ...FAILS, risks: [TWICE] },
    { ...FAILS, risks: [NOT_RESENT] },
    { losses: [{}] },
  ];
  const trials = ascending.map((it) => withOutcome(knowledgeOf(), trialOf(it)));
  expect(trials.map((_, at) => trials.indexOf(worstOf(trials.slice(0, at + 1))))).toEqual([
    ...trials.keys(),
  ]);
});
