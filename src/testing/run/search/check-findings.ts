/** Collects the findings of all runs of a check, including the inconclusive ones, each with whether it fails the job. */

import { isAccepted } from '../../verdict/findings/acceptance.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import { surveyFinding } from '../../verdict/judge/survey.ts';
import { judge, type Verdict } from '../../verdict/judge/table.ts';
import { faultAt, type Trial } from '../../verdict/judge/trial.ts';
import { topicOf } from '../../verdict/model/traffic.ts';
import { repeatedOutputs } from '../../verdict/rules/comparison-rules.ts';
import type { Point } from '../../verdict/search/points.ts';
import { DistinctFindings } from '../report/distinct-findings.ts';
import { isFailing } from '../report/verdict.ts';
import type { AuditSettings } from '../run-settings.ts';
import type { Runs } from './runs.ts';

export class CheckFindings {
  readonly distinct: DistinctFindings = new DistinctFindings();
  /** The first run with a finding that fails the job. */
  red: Trial | null = null;
  private readonly runs: Runs;
  private readonly settings: AuditSettings;

  constructor(runs: Runs, settings: AuditSettings) {
    this.runs = runs;
    this.settings = settings;
  }

  /** Adds the findings of the audit, and those of a comparison with the run without faults. */
  addRun(trial: Trial): void {
    const { baseline } = this.runs;
    const verdictOf = (it: AuditFinding): Verdict =>
      judge(surveyFinding(this.runs, trial, it)).verdict;
    if (trial.inject === 'redeliver') baseline.learnFromRepeat(trial.traffic);
    const risks = trial.audit.risks.filter((it) => verdictOf(it) !== 'pass');
    this.add(trial, risks, verdictOf);
    this.add(trial, repeatedOutputs(baseline, trial), verdictOf);
  }

  /** Adds a finding that rests on the command's result, and whose verdict the search has decided. */
  addFailure(trial: Trial, finding: AuditFinding, verdict: Verdict): void {
    this.add(trial, [finding], () => verdict);
  }

  /**
   * Returns whether a run has a finding that only `--accept` keeps from failing the job, and that the fault at `point` explains:
   * the finding concerns the consumer or producer that the fault has hit, and the run without faults does not have it.
   */
  hasAcceptedAt(point: Point, trial: Trial): boolean {
    const fault = faultAt(point, trial);
    if (fault === undefined || fault.isIncomplete) return false;
    const isHit = ({ topic, group, clientId }: AuditFinding): boolean =>
      topic === topicOf(point.streams[point.index]!) &&
      (fault.reader === undefined
        ? fault.clientId === clientId
        : fault.reader === `${topic} ${group}`);
    const needsNoFault = ({ kind, topic, clientId }: AuditFinding): boolean =>
      this.runs.trials[0]!.audit.accepted.some(
        (it) => it.kind === kind && it.topic === topic && it.clientId === clientId,
      );
    return trial.audit.accepted.some(
      (it) =>
        isHit(it) &&
        !needsNoFault(it) &&
        judge(surveyFinding(this.runs, trial, it)).verdict === 'fail',
    );
  }

  private add(
    trial: Trial,
    found: readonly AuditFinding[],
    verdictOf: (it: AuditFinding) => Verdict,
  ): void {
    const { accept, failOn } = this.settings;
    const { audit, inject } = trial;
    const judged = (it: AuditFinding) => ({
      ...it,
      fails: isFailing(it, failOn) || verdictOf(it) === 'fail',
    });
    const losses = audit.losses.map(judged);
    const risks = found.filter((it) => !isAccepted(it, accept)).map(judged);
    const accepted = [...audit.accepted, ...found.filter((it) => isAccepted(it, accept))];
    this.distinct.add({ inject, audit: { ...audit, losses, risks, accepted } });
    if ([...losses, ...risks].some((it) => it.fails)) this.red ??= trial;
  }
}
