/** Publishes the verdict of `odradek run --chaos`, with the findings of all runs. */

import { type SeedTrial, worstOf } from '../../verdict/judge/outcome.ts';
import { hasArrived } from '../../verdict/judge/trial.ts';
import type { Application } from '../../verdict/model/traffic.ts';
import { planPoints } from '../../verdict/search/points.ts';
import type { CampaignSettings, ChaosSettings } from '../run-settings.ts';
import type { DistinctFindings } from './distinct-findings.ts';
import { publishReport } from './publish.ts';
import { type Failure, failureLines, isUntested, summaryLine } from './seeds-text.ts';
import { isFailing, type RunFinding } from './verdict.ts';

type SeedsResult = {
  readonly runs: readonly SeedTrial[];
  readonly findings: DistinctFindings;
  readonly application: Application;
  readonly failure: Failure | null;
};

/** Returns whether the job fails. */
export function publishSeeds(
  { runs, findings, application, failure }: SeedsResult,
  interruption: string | null,
  settings: CampaignSettings,
  chaos: ChaosSettings,
): Promise<boolean> {
  const { audit, printer } = settings;
  const report = { ...(failure ?? worstOf(runs)).audit, ...findings.report() };
  const byKind = chaos.kinds.map((kind) => runs.filter(({ inject }) => inject === kind));
  const idle = chaos.kinds.filter((_, at) => byKind[at]!.every(isUntested));
  const points = runs.flatMap(({ traffic }) =>
    planPoints(traffic.map((it) => ({ ...it, ...application }))),
  );
  const missed = idle.filter((kind) => points.some((it) => it.kind === kind));
  const named = missed.find((it) => chaos.namedKinds.includes(it));
  const gaps = [...report.gaps, ...(chaos.kinds.length > 1 ? idle : missed).map(missText)];
  const untested = findUntested(runs) ?? (named === undefined ? null : missText(named));
  const listed = ({ traffic: _traffic, output: _output, ...run }: SeedTrial): object => run;
  const verdict = {
    ...report,
    gaps,
    untested,
    chaos: { runs: runs.map(listed), failure: failure && listed(failure) },
  };
  const explanation = failure === null ? [] : failureLines(failure);
  const risk = report.risks.find((it) => isFailing(it, audit.failOn)) as RunFinding | undefined;
  const advice =
    failure === null && risk?.seed != null
      ? [`To repeat it: ${seedCommand(settings, risk, chaos.only)}`]
      : [];
  const summaries =
    chaos.runCount === null ? [] : byKind.filter((it) => it.length > 0).map(summaryLine);
  return publishReport(
    verdict,
    explanation.join('\n') || interruption,
    [...explanation, ...advice, ...summaries],
    audit,
    printer,
  );
}

/** Returns the command line that repeats a seed, and optionally only some of its faults. */
export function seedCommand(
  settings: CampaignSettings,
  { seed, inject = null }: Pick<RunFinding, 'seed' | 'inject'>,
  only: readonly string[] | null,
): string {
  const isDefault = inject === 'rollingRestart' && settings.audit.worker === null;
  return settings.commandOf(seed!, only, isDefault ? null : inject);
}

function missText(kind: string): string {
  return `no fault of the kind ${kind} reached the application`;
}

function findUntested(runs: readonly SeedTrial[]): string | null {
  if (runs.every(({ untested }) => untested !== null)) return runs[0]!.untested;
  const hasFault = runs.some((it) => hasArrived(it) && !it.isInconclusive);
  return hasFault ? null : 'no fault was injected';
}
