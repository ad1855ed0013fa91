/** Lays out the report of a check as text, as test cases and as annotations. */
import { printableText } from '../../../base/text/printable-text.ts';
import { formatCount } from '../../../broker/core/why/formatting.ts';
import type { CheckVerdict } from '../../verdict/judge/table.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { findingLines } from './audit-text.ts';
import { type CheckFailure, checkFailureLines, outputLines } from './check-failure.ts';
import { doubtText, missText } from './check-text.ts';
import { doubtLines, isInDoubt } from './doubt-text.ts';
import { type NeverTried, neverTriedLines } from './never-tried.ts';
import type { PointResult } from './point-results.ts';
import type { Job, Rendering } from './publish.ts';
import type { Check, RunFinding } from './verdict.ts';

export type CheckReport = {
  readonly verdict: CheckVerdict;
  readonly promise: 'at-least-once' | 'exactly-once';
  /** How far the check has come, and why no further. */
  readonly coverage: string;
  readonly findings: readonly RunFinding[];
  readonly gaps: readonly string[];
  readonly results: readonly PointResult[];
  readonly neverTried: readonly NeverTried[];
  /** The run that has failed the check, and the command line that repeats it. */
  readonly red: {
    readonly trial: Trial;
    readonly failure: CheckFailure;
    readonly command: string;
  } | null;
};

export function renderCheck(report: CheckReport, { fails, failOnLines }: Job): Rendering {
  const { verdict, findings, gaps, results, neverTried } = report;
  const notes = findings.filter((it) => !it.fails);
  const explanation = explanationLines(report);
  const remarks = [
    ...findingLines(notes),
    ...(report.red === null ? doubtLines(results) : []),
    ...[...gaps.map((it) => `incomplete: ${it}`), ...neverTriedLines(neverTried)].map(
      printableText,
    ),
  ];
  const summary = `odradek check: ${verdictText(report)}: ${report.coverage}${doubtsText(report)}`;
  const whole: Check = {
    title: verdictText(report),
    text: [summary, ...explanation].join('\n'),
    fails,
    ...(verdict === 'noBugFound' && { level: 'passed' }),
  };
  return {
    lines: [...remarks, ...explanation, ...failOnLines, summary],
    suite: 'odradek check',
    summary,
    cases: [whole, ...results.map((it) => caseOf(it, report))],
    annotations: [...(verdict === 'noBugFound' ? [] : [whole]), ...notes.map(noteOf)],
    details: remarks,
  };
}

function verdictText({ verdict, promise }: CheckReport): string {
  return {
    noBugFound: 'no bug found',
    failed: `FAILED for ${promise} delivery`,
    notTested: 'NOT TESTED',
    interrupted: 'INTERRUPTED',
  }[verdict];
}

function doubtsText({ verdict, results }: CheckReport): string {
  const { length } = results.filter(isInDoubt);
  return verdict === 'noBugFound' && length > 0
    ? `, but the tests failed or the consumer stopped at ${formatCount(length, 'point')}`
    : '';
}

function explanationLines(report: CheckReport): string[] {
  const { red, findings } = report;
  if (red === null) return [];
  return [
    ...findingLines(findings.filter((it) => it.fails)),
    ...checkFailureLines(red.trial, red.failure),
    ...repeatLines(report),
  ];
}

/** The name of the kind `rollingRestart` does not suggest an eviction or a lost acknowledgement, so the report links them. */
function repeatLines({ red, results }: CheckReport): string[] {
  const point = results.find(({ outcome }) => outcome === 'failed')?.point;
  return [
    ...(point?.kind === 'rollingRestart'
      ? [`A broker's restart can cause ${point.title}, so this fault has the kind rollingRestart.`]
      : []),
    `To repeat it: ${red!.command}`,
  ];
}

function caseOf(result: PointResult, report: CheckReport): Check {
  const { outcome, doubt, point } = result;
  const texts: Readonly<Record<PointResult['outcome'], () => string>> = {
    passed: () => 'passed',
    failed: () =>
      [...findingLines(report.findings.filter((it) => it.fails)), ...repeatLines(report)].join(
        '\n',
      ),
    accepted: () => 'the finding is accepted',
    doubtful: () => doubtText(doubt!),
    notCovered: () => `not covered: ${missText(result)}`,
    untried: () => 'not tried, because the check ended first',
  };
  const output = isInDoubt(result) ? outputLines(doubt!.trial.output ?? []) : [];
  return {
    title: `${point.title}, for ${point.place}`,
    text: [texts[outcome](), ...output].join('\n'),
    fails: outcome === 'failed',
    ...(outcome === 'passed' && { level: 'passed' }),
  };
}

function noteOf({ kind, topic, partition, sentence }: RunFinding): Check {
  return {
    title: `note ${kind} in ${topic}-${partition}`,
    text: sentence,
    fails: false,
    level: 'note',
  };
}
