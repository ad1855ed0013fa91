/** Runs the command for a check, and collects the findings of all runs, including the inconclusive ones. */
import { isAccepted } from '../../audit/core/acceptance.ts';
import type { AuditFinding } from '../../audit/core/report-types.ts';
import type { FaultForm, Target } from '../../chaos/core/aim.ts';
import type { ChaosKind } from '../../chaos/core/chaos-kinds.ts';
import { mayMistakeInput, withoutFalseInputs } from '../../chaos/core/own-input.ts';
import { type Point, workerOutputs } from '../../chaos/core/points.ts';
import type { Application } from '../../chaos/core/traffic.ts';
import type { ChaosPlan } from '../broker-watch.ts';
import { applicationOf, Baseline } from '../campaign/baseline.ts';
import { DistinctFindings } from '../campaign/distinct-findings.ts';
import { runTrial, type Trial } from '../campaign/trial.ts';
import { isFailing } from '../report/verdict.ts';
import type { CampaignSettings } from '../run-settings.ts';
import { breaksPromise, repeatedOutputs } from './promise.ts';

/** A command that waits for a lost record may never end. It gets a multiple of its usual time, plus time for the faults. */
const LIMIT_FACTOR = 3;
const LIMIT_MARGIN_MS = 20_000;
const LIMIT_PER_POINT_MS = 15_000;

type Site = Pick<Point, 'broker' | 'streams' | 'index' | 'position'>;

export class CheckRuns {
  readonly all: Trial[] = [];
  readonly findings: DistinctFindings = new DistinctFindings();
  readonly application: Application;
  baseline: Baseline;
  /** The first run with a finding that fails the job. */
  red: Trial | null = null;
  /** The kind of the latest attempt. Its control run may have another. */
  triedKind: ChaosKind | null = null;
  private readonly command: readonly string[];
  private readonly settings: CampaignSettings;

  constructor(command: readonly string[], settings: CampaignSettings, isExactlyOnce: boolean) {
    this.command = command;
    this.settings = settings;
    this.application = applicationOf(settings.audit, isExactlyOnce);
    this.baseline = new Baseline([], this.application);
  }

  async runWithoutFaults(): Promise<Trial> {
    const trial = await this.run(null, true, undefined);
    this.baseline = new Baseline(trial.traffic, this.application);
    return trial;
  }

  /** Returns whether the run without faults leaves it open which writes are a test's own. A worker's command has only those. */
  mayMistakeInput(): boolean {
    const { hasWorker, outputs } = this.application;
    return !hasWorker && this.baseline.traffic.some((it) => mayMistakeInput(it, outputs));
  }

  /** Runs the command while no group gets any record, and takes each write that still happens for a test's own. */
  async runWithoutDeliveries(): Promise<void> {
    const { traffic } = this.baseline;
    const sites = traffic.flatMap(({ readers }, broker) => {
      const streams = readers.map(({ name }) => name);
      return streams.map((_, index) => ({ broker, streams, index, position: 1 }));
    });
    const limitMs = this.all[0]!.durationMs + LIMIT_PER_POINT_MS;
    const form = { stallMs: 2 * limitMs };
    const starved = await this.runWith('secondMember', form, sites, false, limitMs);
    this.baseline = new Baseline(
      traffic.map((it, broker) => withoutFalseInputs(it, starved.traffic[broker])),
      this.application,
    );
  }

  async runWith(
    kind: ChaosKind,
    form: FaultForm,
    sites: readonly Site[],
    isShown: boolean,
    limitMs: number = this.limitFor(sites.length),
  ): Promise<Trial> {
    const { baseline, application } = this;
    const targets = baseline.traffic.map((_, broker): Target[] => {
      const own = sites.filter((it) => it.broker === broker);
      return (own[0]?.streams ?? []).map((name, at) => ({
        name,
        position: own.find(({ index }) => index === at)?.position ?? 0,
      }));
    });
    const outputs = workerOutputs({ ...baseline.traffic[0]!, ...application });
    const trial = await this.run(
      { seed: 0, kind, only: null, outputs, form, targets },
      isShown,
      limitMs,
    );
    if (kind === 'redeliver') baseline.learnFromRepeat(trial.traffic);
    this.addRisks(trial, repeatedOutputs(baseline, trial));
    return trial;
  }

  /** A risk that is not proven fails the job only if `--fail-on` selects it. */
  addRisks(trial: Trial, found: readonly AuditFinding[], isProven: boolean = true): void {
    const { accept, failOn } = this.settings.audit;
    const { audit, inject } = trial;
    const judged = (it: AuditFinding) => ({
      ...it,
      fails:
        isFailing(it, failOn) ||
        ((isProven || it.severity === 'loss') &&
          breaksPromise(it, trial, this.application.isExactlyOnce)),
    });
    const losses = audit.losses.map(judged);
    const risks = found.filter((it) => !isAccepted(it, accept)).map(judged);
    const accepted = [...audit.accepted, ...found.filter((it) => isAccepted(it, accept))];
    this.findings.add({ inject, audit: { ...audit, losses, risks, accepted } });
    if ([...losses, ...risks].some((it) => it.fails)) this.red ??= trial;
  }

  private limitFor(pointCount: number): number {
    return (
      this.all[0]!.durationMs * LIMIT_FACTOR + LIMIT_MARGIN_MS + pointCount * LIMIT_PER_POINT_MS
    );
  }

  private async run(
    chaos: ChaosPlan | null,
    isShown: boolean,
    limitMs: number | undefined,
  ): Promise<Trial> {
    const shown = this.settings.audit.isJson ? 'stderr' : 'inherit';
    const trial = await runTrial(this.command, this.settings, {
      chaos,
      limitMs,
      output: isShown ? shown : 'none',
      isFirst: chaos === null,
      usual: this.baseline.usual(),
      awaitsCommits: true,
    });
    this.all.push(trial);
    this.addRisks(trial, trial.audit.risks);
    return trial;
  }
}
