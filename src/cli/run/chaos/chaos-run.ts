/** `odradek run --chaos`: runs the command with each seed, and then reduces and repeats the worst failure. */
import { formatCount } from '../../../broker/core/why/formatting.ts';
import { reduceFaults } from '../../../testing/chaos/core/reduce.ts';
import { printNote } from '../../output.ts';
import { exitLike } from '../foreground-command.ts';
import type { RunSettings } from '../run.ts';
import { auditLines, printAuditJson } from '../run-audit.ts';
import { type ChaosSettings, repeatingCommand } from './chaos-options.ts';
import { type Failure, failureLines, faultLines, summaryLine, trialLine } from './chaos-report.ts';
import { InterruptedError, runTrial, type Trial, type TrialPlan } from './trial.ts';

const REPETITIONS = 3;
const REDUCTION_RUNS_MAX = 20;
/** A command that waits for a lost record may never end. It gets a multiple of the time of its first run, plus a margin. */
const LIMIT_FACTOR = 3;
const LIMIT_MARGIN_MS = 60_000;

export async function runWithChaos(
  command: readonly string[],
  settings: RunSettings,
  chaos: ChaosSettings,
): Promise<void> {
  try {
    await runSession(new ChaosSession(command, settings, chaos), settings, chaos);
  } catch (error) {
    if (!(error instanceof InterruptedError)) throw error;
    printNote([`odradek chaos: ${error.message}`, ...faultLines(error)].join('\n'));
    exitLike(error.signal);
  }
}

async function runSession(
  session: ChaosSession,
  settings: RunSettings,
  chaos: ChaosSettings,
): Promise<void> {
  const runs = await session.runSeeds();
  // The worst run comes first: a failure, or else the run with the most risks.
  const worst = runs.toSorted(
    (a, b) =>
      severityOf(b) - severityOf(a) ||
      (a.outcome === 'passed' ? 0 : a.faults.length - b.faults.length),
  )[0]!;
  const failure = worst.outcome === 'passed' ? null : await session.explain(worst);
  const { audit } = failure ?? worst;
  if (settings.audit!.isJson) {
    await printAuditJson({ ...audit, chaos: { runs, failure } });
  } else {
    const seeded = runs.filter(({ seed }) => seed !== null);
    const summary = chaos.runCount === null || seeded.length === 0 ? [] : [summaryLine(seeded)];
    printNote(
      [...(failure === null ? auditLines(audit) : failureLines(failure)), ...summary].join('\n'),
    );
  }
  if (failure === null) exitLike(0);
  exitLike(failure.exitStatus === 0 || failure.timedOut ? 1 : failure.exitStatus);
}

function severityOf({ outcome, audit: { losses, risks } }: Trial): number {
  if (outcome === 'passed') return risks.length / (risks.length + 1);
  return { failed: 1, doubled: 2, lost: losses.length > 0 ? 4 : 3 }[outcome];
}

class ChaosSession {
  private readonly command: readonly string[];
  private readonly settings: RunSettings;
  private readonly chaos: ChaosSettings;
  /** The time limit of a run. The first run has none. */
  private limitMs: number | undefined;

  constructor(command: readonly string[], settings: RunSettings, chaos: ChaosSettings) {
    this.command = command;
    this.settings = settings;
    this.chaos = chaos;
  }

  /** Runs the command with its output shown. With `--runs`, it stops after the run without faults if that fails. */
  async runSeeds(): Promise<Trial[]> {
    const { seed: first, runCount, only } = this.chaos;
    const output = this.settings.audit!.isJson ? 'stderr' : 'inherit';
    const seeds = Array.from({ length: runCount ?? 1 }, (_, at) => first + at);
    const trials: Trial[] = [];
    for (const seed of runCount === null ? seeds : [null, ...seeds]) {
      const trial = await this.run({ seed, only, output });
      trials.push(trial);
      const listsFaults = runCount === null && trial.outcome === 'passed';
      printNote([trialLine(trial), ...(listsFaults ? faultLines(trial) : [])].join('\n'));
      if (seed === null && trial.outcome !== 'passed') break;
    }
    return trials;
  }

  async explain(first: Trial): Promise<Failure> {
    const { seed } = first;
    const unexplained = { reducedFrom: null, repeated: 0, repetitions: 0, command: null };
    if (seed === null || first.faults.length === 0) return { ...first, ...unexplained };
    const isReduced = this.chaos.runCount !== null;
    const trial = isReduced ? await this.reduce(first) : first;
    const only = isReduced ? idsOf(trial) : this.chaos.only;
    // With `--faults`, the user is repeating a failure already.
    const repetitions = this.chaos.only === null ? REPETITIONS : 0;
    if (repetitions > 0) printNote(`odradek chaos: repeating seed ${seed} ${repetitions} times`);
    let repeated = 0;
    for (let count = 0; count < repetitions; count++) {
      if (isSameFailure(trial, await this.run({ seed, only, output: 'none' }))) repeated++;
    }
    const command = repeatingCommand(process.argv.slice(2), seed, only);
    return {
      ...trial,
      reducedFrom: isReduced ? first.faults.length : null,
      repeated,
      repetitions,
      command,
    };
  }

  /** Returns the failed run with the fewest faults that the reduction finds. */
  private async reduce(first: Trial): Promise<Trial> {
    const { seed, faults } = first;
    if (faults.length > 1)
      printNote(
        `odradek chaos: reducing the ${formatCount(faults.length, 'fault')} of seed ${seed}`,
      );
    const reduction = reduceFaults(idsOf(first));
    let best = first;
    let step = reduction.next();
    for (let count = 0; count < REDUCTION_RUNS_MAX && !step.done; count++) {
      const trial = await this.run({ seed, only: step.value, output: 'none' });
      const hasFailed = trial.faults.length > 0 && isSameFailure(first, trial);
      if (hasFailed) best = trial;
      step = reduction.next(hasFailed ? idsOf(trial) : null);
    }
    return best;
  }

  private async run(plan: Pick<TrialPlan, 'seed' | 'only' | 'output'>): Promise<Trial> {
    const { limitMs } = this;
    const isFirst = limitMs === undefined;
    const trial = await runTrial(this.command, this.settings, { ...plan, limitMs, isFirst });
    this.limitMs ??= trial.durationMs * LIMIT_FACTOR + LIMIT_MARGIN_MS;
    return trial;
  }
}

/**
 * A loss must stay a loss. Any other failure counts as the same, so that the reduction removes a duplicate that the
 * command tolerates.
 */
function isSameFailure(first: Trial, next: Trial): boolean {
  return first.outcome === 'lost' ? next.outcome === 'lost' : next.outcome !== 'passed';
}

function idsOf({ faults }: Trial): string[] {
  return faults.map(({ id }) => id);
}
