/** `odradek run --check`: plans faults from a run without any, and tries each until one breaks the application's promise. */

import { messageOf } from '../../../base/error-message.ts';
import { durationText, formatCount } from '../../../broker/core/why/formatting.ts';
import type { ExitStatus } from '../../../platform/process/foreground-command.ts';
import { nowMs } from '../../../platform/real-time.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { type Fault, kindOf, WHOLE_RUN_MS } from '../../verdict/faults/fault.ts';
import {
  findRefusedWriter,
  hasStalled,
  hasUntriedRepeats,
  signOfBadRecord,
  surveyFinding,
  surveyPoint,
  surveyRun,
} from '../../verdict/judge/survey.ts';
import { judge } from '../../verdict/judge/table.ts';
import { faultAt, hasCommandFailed, type Trial } from '../../verdict/judge/trial.ts';
import { Baseline } from '../../verdict/model/baseline.ts';
import { mayMistakeInput, withoutFalseInputs } from '../../verdict/model/roles.ts';
import { abandonedWriteFinding } from '../../verdict/rules/comparison-rules.ts';
import { attemptsWithPause } from '../../verdict/search/hidden-writes.ts';
import { type Attempt, type Miss, PointQueue } from '../../verdict/search/point-queue.ts';
import { type Point, planPoints } from '../../verdict/search/points.ts';
import { publishCheck } from '../report/check-report.ts';
import { endingText, missOf, progressLine } from '../report/check-text.ts';
import { type Progress, pointResults, type SettledAttempt } from '../report/point-results.ts';
import { beginReport } from '../report/publish.ts';
import { reportText } from '../report/report-text.ts';
import type { CampaignSettings, CheckSettings } from '../run-settings.ts';
import { CheckFindings } from './check-findings.ts';
import { explainPoint } from './explain-point.ts';
import { InterruptedError } from './run-once.ts';
import { MARGIN_PER_POINT_MS, Runs, type Step } from './runs.ts';
import { type Plan, search } from './search.ts';

/** A failed run is slow if it takes twice as long as the first, and this much more. A test has then usually timed out. */
const SLOW_MARGIN_MS = 10_000;
/** The part of the budget that one run with many points may take. */
const CAP_SHARE = 1 / 3;

/** The attempt is null for the run without faults. */
type PointStep = Step & { readonly attempt: Attempt | null };

export function runCheck(settings: CampaignSettings, check: CheckSettings): Promise<ExitStatus> {
  beginReport(settings.audit, settings.printer, check.kinds, true);
  const mode = check.isExactlyOnce ? 'exactlyOnce' : 'atLeastOnce';
  const runs = new Runs(settings, mode, Math.ceil(check.budgetMs * CAP_SHARE));
  return search(runs, new PointPlan(runs, settings, check));
}

class PointPlan implements Plan<PointStep> {
  private readonly runs: Runs;
  private readonly settings: CampaignSettings;
  private readonly check: CheckSettings;
  private readonly findings: CheckFindings;
  private queue: PointQueue = new PointQueue([]);
  private readonly attempts: SettledAttempt[] = [];
  private readonly startMs: number = nowMs();
  /** How long the run without faults took, with the startup of its broker. */
  private firstMs: number = 0;
  /** The kind of the latest attempt. Its control run may have another. */
  private triedKind: ChaosKind | null = null;
  /** Whether the budget had time for a fault after the first run. The run without deliveries does not take that away. */
  private isFaultDue: boolean = false;
  /** The failed writes that were tried before any run had shown that their writer is an output. */
  private readonly unsure: Attempt[] = [];
  private isPublished: boolean = false;

  constructor(runs: Runs, settings: CampaignSettings, check: CheckSettings) {
    this.runs = runs;
    this.settings = settings;
    this.check = check;
    this.findings = new CheckFindings(runs);
  }

  next(): PointStep | undefined {
    if (this.runs.trials.length === 0) return { attempt: null, chaos: null, isShown: true };
    const attempt = this.mayGoOn() ? this.queue.take() : undefined;
    if (attempt === undefined) return undefined;
    this.isFaultDue = false;
    this.triedKind = kindOf(attempt.form);
    const chaos = { fault: attempt.form, sites: attempt.points };
    return { attempt, chaos, isShown: this.check.namedKinds.length > 0 };
  }

  async settle({ attempt }: PointStep, trial: Trial): Promise<void> {
    await this.resolveDoubts(trial);
    this.findings.addRun(trial);
    if (attempt === null) return this.planFrom(trial);
    const { points } = attempt;
    const isJudged =
      this.findings.red !== null || judge(surveyRun(this.runs, trial)).verdict === 'pass';
    const progress = isJudged ? this.cover(attempt, trial) : await this.investigate(attempt, trial);
    const shown: Progress = this.findings.red === null ? progress : { type: 'failed' };
    this.attempts.push({ ...attempt, points, trial, progress: shown });
    this.repeatUnsureWrites(attempt);
    for (const it of attemptsWithPause(this.runs.application, attempt, trial))
      this.queue.repeat(it);
    const results = pointResults(this.queue.results(), this.attempts, this.runs.baseline.scenes);
    this.note(progressLine(results, points, shown, this.queue.nextFormOf(points[0]!)));
  }

  async conclude(): Promise<ExitStatus> {
    const fails = await this.publish(null);
    return this.runs.trials[0]!.exitStatus || (fails ? 1 : 0);
  }

  async breakOff(error: unknown): Promise<void> {
    const hasReport = this.runs.trials.length > 0 && !this.isPublished;
    if (hasReport) await this.publish(messageOf(error));
    if (error instanceof InterruptedError && (!hasReport || this.settings.audit.isJson))
      this.note(error.message);
  }

  private mayGoOn(): boolean {
    const hasTime = nowMs() + this.firstMs <= this.startMs + this.check.budgetMs;
    return this.findings.red === null && (hasTime || this.isFaultDue);
  }

  private async planFrom(first: Trial): Promise<void> {
    const { runs, check } = this;
    this.firstMs = nowMs() - this.startMs;
    if (judge(surveyRun(runs, first)).verdict !== 'pass') return;
    // The command beside a worker has no writes but its own input.
    const isInDoubt =
      !runs.application.hasWorker &&
      runs.baseline.scenes.some((it) => mayMistakeInput(it, it.outputs));
    this.isFaultDue = this.mayGoOn();
    if (this.isFaultDue && isInDoubt) await this.runWithoutDeliveries(first);
    const points = planPoints(runs.baseline.scenes).filter(({ kind }) =>
      check.kinds.includes(kind),
    );
    this.queue = new PointQueue(points);
    this.note(
      `the run without faults took ${durationText(Math.ceil(this.firstMs))}, and shows ${formatCount(points.length, 'point')}`,
    );
  }

  /** Runs the command while no group gets any record, and takes each write that still happens for a test's own. */
  private async runWithoutDeliveries({ traffic, durationMs }: Trial): Promise<void> {
    this.note("running without deliveries, to tell the tests' input from the application's output");
    const sites = traffic.flatMap(({ readers }, broker) => {
      const streams = readers.map(({ name }) => name);
      return streams.map((_, index) => ({ broker, streams, index, position: 1 }));
    });
    const limitMs = durationMs + MARGIN_PER_POINT_MS;
    const fault: Fault = { type: 'withhold', durationMs: 2 * limitMs };
    const starved = await this.run({ chaos: { fault, sites }, isShown: false, limitMs });
    this.runs.baseline = new Baseline(
      traffic.map((it, broker) => withoutFalseInputs(it, starved.traffic[broker])),
      this.runs.application,
    );
  }

  /** Withholds the supposed input of each writer that a finding blames, but that may be a test's own. */
  private async resolveDoubts(trial: Trial): Promise<void> {
    const { runs } = this;
    for (const finding of [...trial.audit.risks, ...trial.audit.accepted]) {
      if (judge(surveyFinding(runs, trial, finding)).reason !== 'starveInput') continue;
      const { broker, writer } = findRefusedWriter(runs.baseline, trial, finding)!;
      const { readers } = runs.baseline.scenes[broker]!;
      const streams = readers.map(({ name }) => name);
      const sites = readers.flatMap(({ name, group }, index) =>
        writer.inputs.includes(name) || group === finding.group
          ? [{ broker, streams, index, position: 1 }]
          : [],
      );
      const fault: Fault = { type: 'withhold', durationMs: WHOLE_RUN_MS };
      const starved = await this.run({ chaos: { fault, sites }, isShown: false });
      // Each starved test waits for its result, so the cap may have come before the test that makes this write.
      if (starved.isCapped && !runs.baseline.isComplete(broker, writer, starved.traffic)) continue;
      runs.baseline.learnFromStarving(broker, writer, starved.traffic);
    }
  }

  /** Failed writes come first, so a repeat may reveal an output only afterwards. The audit then judges it more strictly. */
  private repeatUnsureWrites(attempt: Attempt): void {
    const { baseline } = this.runs;
    const isOutput = ({ broker, index }: Point): boolean =>
      baseline.isOutput(broker, baseline.scenes[broker]!.writers[index]!);
    for (const it of this.unsure) {
      this.queue.repeat({ ...it, points: it.points.filter(isOutput) });
      it.points = it.points.filter((point) => !isOutput(point));
    }
    if (kindOf(attempt.form) !== 'failWrite') return;
    const isListed = (point: Point): boolean => this.unsure.some((it) => it.points.includes(point));
    this.unsure.push({
      ...attempt,
      points: attempt.points.filter((it) => !isOutput(it) && !isListed(it)),
    });
  }

  /** Notes which points a run has covered whose end needs no explanation. */
  private cover(attempt: Attempt, trial: Trial): Progress {
    const { points, form } = attempt;
    const isRed = this.findings.red !== null;
    const rows = new Map(
      points.map((it) => [it, judge(surveyPoint(this.runs, it, form, trial, isRed))]),
    );
    const misses: Miss[] = [];
    const accepted: Point[] = [];
    for (const [point, { verdict, reason }] of rows) {
      if (reason === 'question' || reason === 'answered') this.ask(point, trial);
      if (reason === 'accepted' || reason === 'answered') accepted.push(point);
      if (verdict === 'pass') this.queue.cover(point);
      else {
        misses.push(missOf(reason, trial));
        this.queue.miss(point, misses.at(-1)!);
      }
    }
    this.continueWith(attempt, trial, (point) => {
      const { verdict } = rows.get(point)!;
      // A test that has stopped its consumer just after a repeat may have made its assertions before it.
      const isLate = faultAt(point, trial)!.reach === 'committed';
      return verdict === 'pass' ? isLate : verdict === 'inconclusive';
    });
    if (!hasCommandFailed(trial)) this.queue.acquit(attempt);
    if (misses.length === points.length) return { type: 'missed', miss: misses[0]! };
    if (accepted.length === points.length) return { type: 'accepted' };
    return { type: 'covered', missedCount: misses.length, accepted };
  }

  /** Asks whether the application has handled a write that it did not repeat. */
  private ask({ broker, index }: Point, trial: Trial): void {
    const scene = this.runs.baseline.scenes[broker]!;
    const question = abandonedWriteFinding(scene, scene.writers[index]!, endingText(trial));
    this.findings.add(trial, question, 'note');
  }

  /** Narrows a failed run to one point, and then finds out who is to blame. */
  private async investigate(attempt: Attempt, trial: Trial): Promise<Progress> {
    const { queue, runs } = this;
    const { points } = attempt;
    const suspects = points.filter((it) => {
      const fault = faultAt(it, trial);
      return fault !== undefined && !fault.isIncomplete;
    });
    // The broker sees which group has stopped, so that search is short.
    const stuck = points.find(
      (it) =>
        hasStalled(runs, it, trial) ||
        (it.kind === 'badRecord' &&
          suspects.includes(it) &&
          signOfBadRecord(runs, it, trial) === 'stuck'),
    );
    if (points.length > 1 && (suspects.length > 0 || stuck !== undefined)) {
      const slowMs = 2 * runs.trials[0]!.durationMs + SLOW_MARGIN_MS;
      const isSlow = trial.timedOut || trial.durationMs > slowMs;
      if (stuck !== undefined) queue.split(attempt, [stuck], 'seen');
      else queue.split(attempt, suspects, isSlow ? 'slow' : 'quick');
      return { type: 'split' };
    }
    // A test that forbids repeats is no sign of a loss, so the repeats themselves go first.
    const isEarly = suspects.length > 0 && !stuck && hasUntriedRepeats(runs, trial);
    if (isEarly && queue.repeatAfter('redeliver', attempt)) {
      const miss = missOf('copies', trial);
      queue.miss(points[0]!, miss);
      return { type: 'missed', miss };
    }
    const { row, finding, observer } = await explainPoint(runs, attempt, trial, (it) =>
      this.run(it),
    );
    const { verdict, reason } = row;
    if (finding !== null) this.findings.add(trial, finding, verdict);
    if (verdict === 'pass' || verdict === 'fail') {
      queue.cover(points[0]!);
      // After an accepted loss, another form of the fault may still find a bug.
      this.continueWith(attempt, trial, () => verdict === 'pass');
      return { type: 'accepted' };
    }
    const miss = missOf(reason, trial, observer);
    for (const it of points) queue.miss(it, miss);
    if (verdict === 'inconclusive') queue.abandon(attempt);
    this.continueWith(attempt, trial, () => verdict === 'inconclusive');
    return { type: 'missed', miss };
  }

  /** Plans what follows a run. One fault can keep the command from reaching the next, which then keeps its form. */
  private continueWith(
    attempt: Attempt,
    trial: Trial,
    needsNextForm: (point: Point) => boolean,
  ): void {
    const { queue } = this;
    const { points } = attempt;
    const reached = points.filter((it) => faultAt(it, trial) !== undefined);
    const unreached = points.filter((it) => !reached.includes(it));
    if (reached.length === 0) queue.advance(unreached);
    else queue.postpone(attempt, unreached);
    const open = reached.filter(needsNextForm);
    queue.advance(open);
    queue.finish(reached.filter((it) => !open.includes(it)));
  }

  private async run(step: Step): Promise<Trial> {
    const trial = await this.runs.run(step);
    this.findings.addRun(trial);
    return trial;
  }

  private publish(interruption: string | null): Promise<boolean> {
    this.isPublished = true;
    const { trials, baseline } = this.runs;
    const { distinct: findings, red } = this.findings;
    const result = {
      trials,
      attempts: this.attempts,
      baseline,
      findings,
      red,
      triedKind: this.triedKind,
      states: this.queue.results(),
    };
    return publishCheck(result, interruption, this.settings, this.check);
  }

  private note(text: string): void {
    this.settings.printer.note(`odradek check: ${reportText(text)}`);
  }
}
