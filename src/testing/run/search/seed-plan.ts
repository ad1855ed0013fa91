/** `odradek run --chaos`: runs the command with each seed, and then reduces and repeats the worst failure. */

import { messageOf } from '../../../base/error-message.ts';
import { formatCount } from '../../../broker/core/why/formatting.ts';
import type { ExitStatus } from '../../../platform/process/foreground-command.ts';
import { type Fault, kindOf } from '../../verdict/faults/fault.ts';
import { type FaultForm, faultOf } from '../../verdict/faults/fault-form.ts';
import { type SeedTrial, withOutcome, worstOf } from '../../verdict/judge/outcome.ts';
import { surveyRun, surveySeedFailure } from '../../verdict/judge/survey.ts';
import { judge } from '../../verdict/judge/table.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { reduceFaults } from '../../verdict/search/reduce.ts';
import { findingLines } from '../report/audit-text.ts';
import { DistinctFindings } from '../report/distinct-findings.ts';
import { beginReport } from '../report/publish.ts';
import { publishSeeds, seedCommand } from '../report/seeds-report.ts';
import { type Failure, faultLines, isUntested, trialLine } from '../report/seeds-text.ts';
import { runName } from '../report/verdict.ts';
import type { CampaignSettings, ChaosSettings } from '../run-settings.ts';
import { explainFailure, runControls } from './controls.ts';
import { InterruptedError } from './run-once.ts';
import { Runs, type Step } from './runs.ts';
import { type Plan, search } from './search.ts';

/** A seed with one kind of chaos, or the run without faults. */
type Run = Pick<Trial, 'seed' | 'inject'>;

const WITHOUT_FAULTS: Run = { seed: null, inject: null };
const REPETITIONS = 3;
const REDUCTION_RUNS_MAX = 20;

export function runWithChaos(
  settings: CampaignSettings,
  chaos: ChaosSettings,
): Promise<ExitStatus> {
  beginReport(settings.audit, settings.printer, chaos.kinds);
  const runs = new Runs(settings, 'seeds');
  return search(runs, new SeedPlan(runs, settings, chaos));
}

class SeedPlan implements Plan<Step> {
  private readonly runs: Runs;
  private readonly settings: CampaignSettings;
  private readonly chaos: ChaosSettings;
  private readonly findings: DistinctFindings = new DistinctFindings();
  private readonly planned: Run[];
  /** The final result of each planned run so far. */
  private readonly results: SeedTrial[] = [];
  private isPublished: boolean = false;

  constructor(runs: Runs, settings: CampaignSettings, chaos: ChaosSettings) {
    const { seed: first, runCount, kinds } = chaos;
    this.runs = runs;
    this.settings = settings;
    this.chaos = chaos;
    const seeds = Array.from({ length: runCount ?? 1 }, (_, at) => first + at);
    this.planned = seeds.flatMap((seed) => kinds.map((inject) => ({ seed, inject })));
    if (runCount !== null) this.planned.unshift(WITHOUT_FAULTS);
  }

  /** The search ends early if the run without faults fails. */
  next(): Step | undefined {
    const last = this.results.at(-1);
    if (last?.seed === null && last.outcome !== 'passed') return undefined;
    const run = this.planned[this.results.length];
    return run && stepOf(run, this.chaos.only, true);
  }

  async settle(step: Step, first: Trial): Promise<void> {
    const { planned } = this;
    const { runCount, only } = this.chaos;
    const ended = await this.resolveDoubts(step, withOutcome(this.runs, first));
    // With `--faults`, the user is repeating a reduced failure.
    const trial = only === null ? ended : withCause(ended);
    this.results.push(trial);
    const added = this.findings.add(trial);
    const hasPassed = trial.outcome === 'passed';
    // A fault excuses a failed command only if the command passes without it.
    if (hasPassed && trial.exitStatus !== 0 && !planned.includes(WITHOUT_FAULTS))
      planned.push(WITHOUT_FAULTS);
    const isFinal = planned.length === 1 && (hasPassed || only !== null);
    const listsFaults = hasPassed && (runCount === null || added.length > 0 || isUntested(trial));
    this.settings.printer.note(
      [
        trialLine(trial),
        ...(listsFaults ? faultLines(trial) : []),
        ...(isFinal ? [] : findingLines(added)),
      ].join('\n'),
    );
  }

  async conclude(): Promise<ExitStatus> {
    const failure = await this.explainWorst();
    const fails = await this.publish(failure, null);
    if (failure === null) return fails ? 1 : 0;
    return failure.exitStatus === 0 || failure.timedOut ? 1 : failure.exitStatus;
  }

  async breakOff(error: unknown): Promise<void> {
    if (this.results.length > 0 && !this.isPublished) await this.publish(null, messageOf(error));
    if (error instanceof InterruptedError)
      this.settings.printer.note(
        [`odradek chaos: ${error.message}`, ...faultLines(error)].join('\n'),
      );
  }

  /** Runs a seed again if its result is in doubt. The findings of the first attempt are kept. */
  private async resolveDoubts(
    step: Step,
    trial: SeedTrial,
  ): Promise<SeedTrial & { readonly form?: FaultForm }> {
    const { chaos } = step;
    if (chaos === null) return trial;
    const { note } = this.settings.printer;
    const again = async (fault: Fault): Promise<SeedTrial> => {
      this.report({ ...trial, audit: { ...trial.audit, gaps: [] } });
      return withOutcome(this.runs, await this.runs.run({ ...step, chaos: { ...chaos, fault } }));
    };
    const { fault } = chaos;
    const isUnknown =
      fault.type === 'refuse' &&
      trial.outcome === 'passed' &&
      trial.traffic.some((it) => it.unknownFates.length > 0);
    if (isUnknown && this.runs.trials.every(({ seed }) => seed !== null)) {
      note(`odradek chaos: ${runName(trial)}: comparing the output with a run without faults`);
      await this.runHidden(stepOf(WITHOUT_FAULTS, null, false));
      return again(fault);
    }
    if (!(await this.isInconclusive(trial, fault))) return trial;
    note(
      `odradek chaos: ${runName(trial)}: the command does not wait for this fault, so it is shortened`,
    );
    const form = { timing: 'immediate' } as const;
    const shortened = faultOf(kindOf(fault), form);
    const short = await again(shortened);
    if (!(await this.isInconclusive(short, shortened))) return { ...short, form };
    return { ...short, outcome: 'passed', suspected: 'passed', isInconclusive: true };
  }

  private async isInconclusive(trial: SeedTrial, fault: Fault): Promise<boolean> {
    if (judge(surveyRun(this.runs, trial)).verdict !== 'open') return false;
    const runControl = (control: Fault): Promise<Trial> => {
      // The id of a fault begins with its kind.
      const only = idsOf(trial).map((id) => id.replace(kindOf(fault), kindOf(control)));
      return this.runHidden({ chaos: { fault: control, seed: trial.seed!, only }, isShown: false });
    };
    const { verdict } = await explainFailure(
      surveySeedFailure(trial, trial.suspected !== 'failed'),
      {
        runControls: () => runControls(fault, trial, runControl),
      },
    );
    return verdict !== 'fail';
  }

  /** Reduces and repeats the worst failure. Returns null if all runs have passed. */
  private async explainWorst(): Promise<Failure | null> {
    const first = worstOf(this.results);
    if (first.outcome === 'passed') return null;
    const unexplained = { reducedFrom: null, repeated: 0, repetitions: 0, command: null };
    if (first.faults.length === 0) return { ...first, ...unexplained };
    const isReduced = this.chaos.runCount !== null;
    const [trial, isMinimal] = isReduced
      ? await this.reduce(first)
      : [first, first.faults.length === 1];
    const only = isReduced ? idsOf(trial) : this.chaos.only;
    const repetitions = this.chaos.only === null ? REPETITIONS : 0;
    if (repetitions > 0)
      this.settings.printer.note(`odradek chaos: repeating ${runName(first)} ${repetitions} times`);
    const repeats: SeedTrial[] = [];
    for (let count = 0; count < repetitions; count++)
      repeats.push(await this.runHidden(stepOf(first, only, false)));
    const explained = isMinimal && isLinked(trial, repeats) ? withCause(trial) : trial;
    this.results[this.results.indexOf(first)] = {
      ...first,
      outcome: first.outcome === 'failed' ? explained.outcome : first.outcome,
    };
    return {
      ...explained,
      reducedFrom: isReduced ? first.faults.length : null,
      repeated: repeats.filter((it) => isSameFailure(trial, it)).length,
      repetitions,
      command: seedCommand(this.settings, first, only),
    };
  }

  /** Returns the failed run with the fewest faults that the reduction finds, and whether it needs all of them. */
  private async reduce(first: SeedTrial): Promise<[SeedTrial, boolean]> {
    const { length } = first.faults;
    if (length > 1)
      this.settings.printer.note(
        `odradek chaos: reducing the ${formatCount(length, 'fault')} of ${runName(first)}`,
      );
    const reduction = reduceFaults(idsOf(first));
    let best = first;
    let step = reduction.next();
    for (let count = 0; count < REDUCTION_RUNS_MAX && !step.done; count++) {
      const trial = await this.runHidden(stepOf(first, step.value, false));
      const hasFailed = trial.faults.length > 0 && isSameFailure(first, trial);
      if (hasFailed) best = trial;
      step = reduction.next(hasFailed ? idsOf(trial) : null);
    }
    return [best, step.done === true];
  }

  private async runHidden(step: Step): Promise<SeedTrial> {
    const trial = withOutcome(this.runs, await this.runs.run(step));
    this.report(trial);
    return trial;
  }

  /** Prints the findings of a run that no earlier one had. */
  private report(trial: Trial): void {
    for (const line of findingLines(this.findings.add(trial))) this.settings.printer.note(line);
  }

  private publish(failure: Failure | null, interruption: string | null): Promise<boolean> {
    this.isPublished = true;
    const {
      results: runs,
      findings,
      runs: { application },
    } = this;
    return publishSeeds(
      { runs, findings, application, failure },
      interruption,
      this.settings,
      this.chaos,
    );
  }
}

/** `form` is that of a seed whose fault had to be shortened. */
function stepOf(
  { seed, inject, form = {} }: Run & { readonly form?: FaultForm },
  only: readonly string[] | null,
  isShown: boolean,
): Step {
  if (seed === null || inject === null) return { chaos: null, isShown };
  return { chaos: { fault: faultOf(inject, form), seed, only }, isShown };
}

/** A risk is the cause of a reduced failure if the failure happens again, and never without that risk. */
function isLinked({ suspected }: SeedTrial, repeats: readonly SeedTrial[]): boolean {
  const failures = repeats.filter(({ outcome }) => outcome !== 'passed');
  return failures.length > 0 && failures.every((it) => it.suspected === suspected);
}

function withCause(trial: SeedTrial): SeedTrial {
  return { ...trial, outcome: trial.suspected };
}

/**
 * A proved loss must stay a loss. Any other failure counts as the same, so that the reduction removes a risk that the
 * command tolerates.
 */
function isSameFailure(first: SeedTrial, next: SeedTrial): boolean {
  return first.outcome === 'lost' ? next.outcome === 'lost' : next.outcome !== 'passed';
}

function idsOf({ faults }: SeedTrial): string[] {
  return faults.map(({ id }) => id);
}
