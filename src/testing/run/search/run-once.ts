/** One run of a search, with a broker of its own. */

import { UserError } from '../../../base/user-error.ts';
import { EXIT_CODE_NOT_FOUND } from '../../../platform/process/foreground-command.ts';
import { kindOf } from '../../verdict/faults/fault.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';
import type { Ending, Seen } from '../../verdict/judge/trial.ts';
import { runCommand } from '../command-run.ts';
import { runName } from '../report/verdict.ts';
import type { RunBroker, RunPlan, RunSettings } from '../run-settings.ts';

/** A signal arrived while the command ran. No further run may start, even if the command has handled the signal. */
export class InterruptedError extends Error {
  readonly signal: NodeJS.Signals;
  readonly faults: readonly ChaosFault[];

  constructor(run: string, signal: NodeJS.Signals, faults: readonly ChaosFault[]) {
    super(`interrupted in ${run}`);
    this.signal = signal;
    this.faults = faults;
  }
}

/** Runs the command against a broker that has just started, and stops that broker. */
export async function runOnce(
  command: readonly string[],
  settings: RunSettings,
  started: RunBroker,
  plan: RunPlan,
): Promise<Seen & Ending> {
  const { source, printer } = settings;
  const broker = started.process;
  try {
    const { observed, interrupt, ...ending } = await runCommand(command, settings, started, plan);
    if (observed === null)
      throw new UserError(`the broker failed in ${nameOf(plan)}\n${broker.log}`.trimEnd());
    const { audit, faults, traffic } = observed;
    if (interrupt !== undefined) throw new InterruptedError(nameOf(plan), interrupt, faults);
    if (
      plan.isFirst &&
      !source &&
      !broker.hasServedClient &&
      ending.exitStatus !== EXIT_CODE_NOT_FOUND
    )
      printer.note(started.unusedNote);
    return { ...ending, faults, traffic, audit };
  } finally {
    await broker.stop();
  }
}

function nameOf({ chaos }: RunPlan): string {
  if (chaos === null) return 'the run without faults';
  const inject = kindOf(chaos.fault);
  return `the run of ${chaos.targets ? inject : runName({ seed: chaos.seed, inject })}`;
}
