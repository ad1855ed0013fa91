/** Tests which control runs a failure gets, and when their results excuse it. */
import { expect, it } from 'vitest';
import {
  dependsOnBatches,
  runControls,
  toleratesCopies,
} from '../../../../src/testing/run/search/controls.ts';
import { ACK_MS_MAX, BATCH_MS, type Fault } from '../../../../src/testing/verdict/faults/fault.ts';
import { type Run, trialOf } from './trials.ts';

const PASSES: Run = { faults: [{}] };
const FAILS: Run = { faults: [{}], exitStatus: 1 };
const MISSES: Run = { faults: [{ isIncomplete: true }], exitStatus: 1 };
const COMMITS: Run = { faults: [{}, { reach: 'committed' }], exitStatus: 1 };
const REWIND: Fault = { type: 'rewind' };
const INSERT: Fault = { type: 'insert', value: 'null' };
const heldFor = (...times: number[]): Run => ({ faults: times.map((heldMs) => ({ heldMs })) });

/** Returns a runner that gives the results in order, and the faults that it was asked for. */
function scripted(results: readonly Run[]) {
  const asked: Fault[] = [];
  const run = async (fault: Fault) => trialOf(results[asked.push(fault) - 1]);
  return { run, asked, types: () => asked.map(({ type }) => type).join(' ') };
}

// biome-ignore format: one case a line
it.each<[string, Fault, Run, Run[], string, string]>([
  ['a harmless rebalance', REWIND, {}, [PASSES], 'rebalance', 'passed'],
  ['a rebalance that fails, and whose fault is incomplete', REWIND, {}, [MISSES], 'rebalance', 'failed'],
  ['a harmless delay', REWIND, {}, [FAILS, PASSES], 'rebalance withhold', 'passed'],
  ['an impatient test that commits', REWIND, {}, [COMMITS, COMMITS], 'rebalance withhold', 'failed'],
  ['a failed commit', REWIND, { faults: [{}, { mayHaveStopped: true }] }, [FAILS], 'rebalance', 'failed'],
  ['an immediate repeat', { type: 'rewind', timing: 'immediate' }, {}, [PASSES], 'withhold', 'passed'],
  ['a valid record that is counted and committed', INSERT, {}, [COMMITS], 'insert', 'passed'],
  ['a valid record that is not committed', INSERT, {}, [FAILS], 'insert', 'failed'],
  ['a fault without controls', { type: 'delay' }, {}, [], '', 'failed'],
])('the controls after %s', async (_, fault, failed, results, expected, control) => {
  const { run, types } = scripted(results);
  expect(await runControls(fault, trialOf(failed), run)).toEqual({ control });
  expect(types()).toBe(expected);
});

it.each<[number, Run, number, string]>([
  [70, PASSES, 70, 'passed'],
  [11_000, FAILS, ACK_MS_MAX, 'lateAck'],
])(
  'after a held acknowledgement and a harmless delay of %i ms, a control delays only the former',
  async (...row) => {
    const [durationMs, result, ackDelayMs, control] = row;
    const { run, asked } = scripted([PASSES, result]);
    const failed = trialOf(heldFor(durationMs));
    expect(await runControls({ type: 'join', timing: 'heldAck' }, failed, run)).toEqual({
      control,
    });
    expect(asked).toEqual([
      { type: 'withhold', durationMs },
      { type: 'copy', topics: [], ackDelayMs },
    ]);
  },
);

it('a control holds the same records for as long as the fault has, and no longer', async () => {
  const { run, asked } = scripted([FAILS, FAILS]);
  await runControls({ type: 'rewind', isLater: true }, trialOf(heldFor(20, 70, 50)), run);
  await runControls(INSERT, trialOf(), run);
  expect(asked).toEqual([
    { type: 'rebalance', isLater: true },
    { type: 'withhold', durationMs: 70, isLater: true },
    { type: 'insert', value: 'valid' },
  ]);
});

// biome-ignore format: one case a line
it.each<[string, Run[], Run[], string, boolean]>([
  ['passes with two batches', [heldFor(BATCH_MS)], [PASSES], 'split', false],
  ['has borne the same delay before', [heldFor(BATCH_MS)], [FAILS], 'split', true],
  ['bears the delay alone', [heldFor(BATCH_MS - 1)], [FAILS, PASSES], 'split withhold', true],
  ['bears no delay', [heldFor(BATCH_MS), heldFor(BATCH_MS, 0)], [FAILS, FAILS], 'split withhold', false],
])('whether a test that %s depends on its batches', async (_, failed, results, expected, depends) => {
  const { run, types } = scripted(results);
  expect(await dependsOnBatches(REWIND, failed.map((it) => trialOf(it)), run)).toBe(depends);
  expect(types()).toBe(expected);
});

it.each<[Fault, Run, number, boolean]>([
  [REWIND, PASSES, 0, true],
  [{ type: 'rewind', timing: 'heldAck' }, FAILS, 70, false],
  [REWIND, { ...MISSES, exitStatus: 0 }, 0, false],
])('after %j, a control with copies and %j waits %i ms, and clears them: %s', async (...row) => {
  const [fault, result, ackDelayMs, isCleared] = row;
  const { run, asked } = scripted([result]);
  expect(await toleratesCopies(fault, trialOf(heldFor(70)), ['bills'], run)).toBe(isCleared);
  expect(asked).toEqual([{ type: 'copy', topics: ['bills'], ackDelayMs }]);
});
