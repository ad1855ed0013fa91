/** Runs the command for a search, within its time limit, and keeps what the runs have shown. */

import { type Fault, kindOf, type Target } from '../../verdict/faults/fault.ts';
import type { FindingOptions } from '../../verdict/findings/acceptance.ts';
import { type Knowledge, type Mode, surveyFinding } from '../../verdict/judge/survey.ts';
import { judge } from '../../verdict/judge/table.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { Baseline } from '../../verdict/model/baseline.ts';
import type { Application } from '../../verdict/model/traffic.ts';
import { type Point, workerOutputs } from '../../verdict/search/points.ts';
import type { ChaosPlan } from '../broker-watch.ts';
import type { CampaignSettings } from '../run-settings.ts';

/** A command that waits for a lost record may never end. It gets a multiple of the time of its first run, plus a margin. */
const LIMIT_FACTOR = 3;
const SEED_MARGIN_MS = 60_000;
const POINTS_MARGIN_MS = 20_000;
export const MARGIN_PER_POINT_MS = 15_000;
const MARGIN_PER_FURTHER_ROUND_MS = 7000;

export type Site = Pick<Point, 'broker' | 'streams' | 'index' | 'position' | 'roundCount'>;

/** The requests that a fault hits: those that a seed selects, optionally only some, or those of the given sites. */
export type Selection =
  | { readonly seed: number; readonly only: readonly string[] | null }
  | { readonly sites: readonly Site[] };

/** One run. Without `chaos`, it has no faults, and becomes the baseline. */
export type Step = {
  readonly chaos: ({ readonly fault: Fault } & Selection) | null;
  /** Whether the user sees the command's output. */
  readonly isShown: boolean;
  readonly limitMs?: number;
};

export class Runs implements Knowledge {
  readonly mode: Mode;
  readonly application: Application;
  readonly options: FindingOptions;
  readonly trials: Trial[] = [];
  baseline: Baseline;
  private readonly settings: CampaignSettings;
  private readonly capMs: number;

  /** `capMs` bounds a run with many points. It never shortens the time for one round at a single point. */
  constructor(settings: CampaignSettings, mode: Mode, capMs: number = Infinity) {
    this.capMs = capMs;
    const { worker, relations } = settings.audit;
    this.settings = settings;
    this.mode = mode;
    this.options = settings.audit;
    this.application = {
      hasWorker: worker !== null,
      isExactlyOnce: mode === 'exactlyOnce',
      inputs: relations.map((it) => it.input),
      outputs: relations.flatMap((it) => it.outputs),
    };
    this.baseline = new Baseline([], this.application);
  }

  async run({ chaos, isShown, limitMs: ownLimitMs }: Step): Promise<Trial> {
    const neededMs = ownLimitMs ?? this.limitFor(chaos);
    const [first] = this.trials;
    const limitMs = neededMs && first ? Math.min(neededMs, this.capOf(first)) : neededMs;
    const plan = chaos && this.chaosPlanOf(chaos);
    const shown = this.settings.audit.isJson ? 'stderr' : 'inherit';
    const ended = await this.settings.runOnce({
      chaos: plan,
      limitMs,
      output: isShown ? shown : 'none',
      isFirst: this.trials.length === 0,
      usual: this.baseline.usual(this.mode !== 'seeds'),
      awaitsCommits: this.mode !== 'seeds',
    });
    const timedOut = ended.durationMs >= (limitMs ?? Infinity);
    const trial = this.withoutImposedRisks({
      seed: plan?.seed ?? null,
      inject: plan && kindOf(plan.fault),
      ...ended,
      timedOut,
      isCapped: timedOut && limitMs !== neededMs,
    });
    this.trials.push(trial);
    if (chaos === null) this.baseline = new Baseline(trial.traffic, this.application);
    return trial;
  }

  /** The first run has no limit. */
  private limitFor(chaos: Step['chaos']): number | undefined {
    const [first] = this.trials;
    const marginMs =
      chaos !== null && 'sites' in chaos
        ? POINTS_MARGIN_MS + chaos.sites.reduce((sum, it) => sum + marginOf(it), 0)
        : SEED_MARGIN_MS;
    return first && first.durationMs * LIMIT_FACTOR + marginMs;
  }

  private capOf({ durationMs }: Trial): number {
    return Math.max(this.capMs, durationMs * LIMIT_FACTOR + POINTS_MARGIN_MS + MARGIN_PER_POINT_MS);
  }

  private chaosPlanOf(chaos: NonNullable<Step['chaos']>): ChaosPlan {
    if ('seed' in chaos) return { ...chaos, outputs: this.application.outputs };
    const { scenes } = this.baseline;
    const targets = scenes.map((_, broker): Target[] => {
      const own = chaos.sites.filter((it) => it.broker === broker);
      return (own[0]?.streams ?? []).map((name, at) => ({
        name,
        position: own.find(({ index }) => index === at)?.position ?? 0,
      }));
    });
    return { seed: 0, fault: chaos.fault, only: null, outputs: workerOutputs(scenes[0]!), targets };
  }

  /** Drops the risks that the fault itself has caused. A worker that a failed write has stopped leaves a gap instead. */
  private withoutImposedRisks(trial: Trial): Trial {
    const { audit, inject, faults, problem } = trial;
    const risks = audit.risks.filter(
      (it) => judge(surveyFinding(this, trial, it)).verdict !== 'pass',
    );
    const hasStopped = inject === 'failWrite' && faults.length > 0 && problem !== null;
    const gaps = hasStopped ? [...audit.gaps, `after a failed write, ${problem}`] : audit.gaps;
    return { ...trial, audit: { ...audit, risks, gaps } };
  }
}

function marginOf({ roundCount = 1 }: Site): number {
  return MARGIN_PER_POINT_MS + (roundCount - 1) * MARGIN_PER_FURTHER_ROUND_MS;
}
