/** Collects the findings of all runs of a check, including the inconclusive ones, each with whether it fails the job. */

import type { FindingOptions } from '../../verdict/findings/acceptance.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import { yesIf } from '../../verdict/judge/facts.ts';
import { optionFor, surveyFinding } from '../../verdict/judge/survey.ts';
import { judge, type Verdict } from '../../verdict/judge/table.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { oneBehindFindings, repeatedOutputs } from '../../verdict/rules/comparison-rules.ts';
import { DistinctFindings } from '../report/distinct-findings.ts';
import type { Runs } from './runs.ts';

export class CheckFindings {
  readonly distinct: DistinctFindings = new DistinctFindings();
  /** The first run with a finding that fails the job. */
  red: Trial | null = null;
  private readonly runs: Runs;

  constructor(runs: Runs) {
    this.runs = runs;
  }

  /** Adds the findings of the audit, and those of a comparison with the run without faults. */
  addRun(trial: Trial): void {
    const { baseline } = this.runs;
    const { inject, audit, traffic } = trial;
    if (inject === 'redeliver') baseline.learnFromRepeat(traffic);
    this.distinct.add({ inject, audit: { ...audit, losses: [], risks: [] } });
    for (const it of [...audit.losses, ...audit.risks, ...repeatedOutputs(baseline, trial)]) {
      const { verdict } = judge(surveyFinding(this.runs, trial, it));
      if (verdict !== 'pass') this.add(trial, it, verdict);
    }
    if (inject !== null || audit.risks.some(({ kind }) => kind === 'commitBehind')) return;
    // A correct program can leave this sign by chance, so `--fail-on risk` does not include it.
    const { accept, failOn } = this.runs.options;
    const options = { accept, failOn: failOn.filter((it) => it !== 'risk') };
    for (const it of oneBehindFindings(baseline))
      this.add(trial, it, judge({ subject: 'oneBehind' }).verdict, options);
  }

  /** Adds a finding with the verdict that it has without any option. */
  add(
    trial: Trial,
    finding: AuditFinding,
    own: Verdict,
    options: FindingOptions = this.runs.options,
  ): void {
    const { verdict } = judge({
      subject: 'options',
      option: optionFor({ options }, finding),
      breaksPromise: yesIf(own === 'fail'),
    });
    const judged = { ...finding, fails: verdict === 'fail' };
    const lists = verdict === 'pass' ? { risks: [], accepted: [finding] } : { risks: [judged] };
    this.distinct.add({ inject: trial.inject, audit: { ...trial.audit, losses: [], ...lists } });
    if (judged.fails) this.red ??= trial;
  }
}
