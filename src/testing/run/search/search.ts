/** The loop of `odradek run --chaos` and `--check`. They differ in their plan: a list of seeds, or of points. */

import type { ExitStatus } from '../../../platform/process/foreground-command.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { InterruptedError } from './run-once.ts';
import type { Runs, Step } from './runs.ts';

export interface Plan<Own extends Step> {
  /** Returns the next run, or undefined when the search is over. */
  next(): Own | undefined;
  /** Judges a run, which may take further runs, and plans what follows from it. */
  settle(step: Own, trial: Trial): Promise<void>;
  /** Reduces the failure if that is still due, and publishes the report. */
  conclude(): Promise<ExitStatus>;
  /** Publishes what the search has found before it broke off. */
  breakOff(error: unknown): Promise<void>;
}

export async function search<Own extends Step>(runs: Runs, plan: Plan<Own>): Promise<ExitStatus> {
  try {
    for (let step = plan.next(); step !== undefined; step = plan.next())
      await plan.settle(step, await runs.run(step));
    return await plan.conclude();
  } catch (error) {
    await plan.breakOff(error);
    if (error instanceof InterruptedError) return error.signal;
    throw error;
  }
}
