/** Makes the further runs that the verdict table asks for, until it can say whether a failure is the application's. */
import { assert } from '../../../base/assert.ts';
import {
  ACK_MS_MAX,
  BATCH_MS,
  controlsOf,
  type Fault,
  STALL_MS,
  scopeOf,
  timingOf,
} from '../../verdict/faults/fault.ts';
import type { Facts } from '../../verdict/judge/facts.ts';
import type { Reason } from '../../verdict/judge/reasons.ts';
import { judge, type Row } from '../../verdict/judge/table.ts';
import { hasArrived, hasCommandFailed, type Trial } from '../../verdict/judge/trial.ts';

/** For each reason of an open verdict, the runs that it calls for. Each returns the facts that it has learned. */
type Inquiries = { readonly [reason in Reason]?: () => Promise<Facts> };

/** Runs the command with another fault, at the streams of the failed run. */
type RunControl = (control: Fault) => Promise<Trial>;

export async function explainFailure(facts: Facts, inquiries: Inquiries): Promise<Row> {
  const row = judge(facts);
  if (row.verdict !== 'open') return row;
  const inquire = inquiries[row.reason];
  assert(inquire !== undefined, 'the plan can make the runs that the table asks for');
  return explainFailure({ ...facts, ...(await inquire()) }, inquiries);
}

/** Runs the controls that a fault declares, until one of them shows whether the command fails without the harm too. */
export async function runControls(fault: Fault, failed: Trial, run: RunControl): Promise<Facts> {
  const { faults } = failed;
  for (const control of controlsOf(fault, heldMsOf(failed))) {
    // A mere delay cannot tell a repeat that has broken the handler from a failed commit that has.
    if (control.type === 'withhold' && faults.some((it) => it.mayHaveStopped)) break;
    const trial = await run(control);
    if (!hasCommandFailed(trial))
      return control.type === 'withhold'
        ? runLateAck(fault, control.durationMs, run)
        : { control: 'passed' };
    // A test may count the valid record. Its group has shown all the same that it commits what it handles.
    if (control.type === 'insert' && trial.faults.some((it) => it.reach === 'committed'))
      return { control: 'passed' };
    // A member that has not committed before it rejoins gets a repeat all the same, which spoils that control.
    if (!hasArrived(trial)) break;
  }
  return { control: 'failed' };
}

/** The broker cannot see how long a test waits. A test that passes with records this late has waited long enough. */
export async function runStallControls(fault: Fault, run: RunControl): Promise<Facts> {
  const trial = await run({ type: 'withhold', durationMs: STALL_MS });
  return hasCommandFailed(trial) ? { control: 'failed' } : runLateAck(fault, STALL_MS, run);
}

/**
 * Completes a control that has withheld records for `withheldMs`. A held acknowledgement also lets the result overtake it,
 * and a test that starts to listen only when its write has returned then misses the result of a healthy consumer.
 */
async function runLateAck(fault: Fault, withheldMs: number, run: RunControl): Promise<Facts> {
  if (timingOf(fault) !== 'heldAck') return { control: 'passed' };
  const ackDelayMs = Math.min(withheldMs, ACK_MS_MAX);
  const trial = await run({ type: 'copy', topics: [], ackDelayMs, ...scopeOf(fault) });
  return { control: hasCommandFailed(trial) ? 'lateAck' : 'passed' };
}

/** Returns whether the command fails if its records merely arrive in two batches. */
export async function dependsOnBatches(
  fault: Fault,
  failed: readonly Trial[],
  run: RunControl,
): Promise<boolean> {
  const scope = scopeOf(fault);
  if (!hasCommandFailed(await run({ type: 'split', delayMs: BATCH_MS, ...scope }))) return false;
  // A test that merely cannot wait for the second batch does not excuse the handler.
  if (failed.every(({ faults }) => faults.every(({ heldMs = 0 }) => heldMs >= BATCH_MS)))
    return true;
  return !hasCommandFailed(await run({ type: 'withhold', durationMs: BATCH_MS, ...scope }));
}

/**
 * Returns whether the command passes if the output in `topics` is merely stored twice. A test that was waiting for an
 * acknowledgement in the failed run waits here too, so that it has the same chance to see the copies.
 */
export async function toleratesCopies(
  fault: Fault,
  failed: Trial,
  topics: readonly string[],
  run: RunControl,
): Promise<boolean> {
  const ackDelayMs = timingOf(fault) === 'heldAck' ? heldMsOf(failed) : 0;
  const trial = await run({ type: 'copy', topics, ackDelayMs, ...scopeOf(fault) });
  return hasArrived(trial) && !hasCommandFailed(trial);
}

function heldMsOf({ faults }: Trial): number {
  return Math.max(0, ...faults.map(({ heldMs = 0 }) => heldMs));
}
