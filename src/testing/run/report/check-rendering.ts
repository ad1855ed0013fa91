/** Lays out the report of a check as text, as test cases and as annotations. */

import { formatCount, formatList } from '../../../broker/core/why/formatting.ts';
import type { CheckVerdict } from '../../verdict/judge/reasons.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { findingLines } from './audit-text.ts';
import { type CheckFailure, checkFailureLines, outputLines } from './check-failure.ts';
import { doubtText, missText } from './check-text.ts';
import { doubtExcerpts, isInDoubt } from './doubt-text.ts';
import { type NeverTried, neverTriedLines } from './never-tried.ts';
import type { PointResult } from './point-results.ts';
import type { Job, Rendering } from './publish.ts';
import { reportText } from './report-text.ts';
import type { Check, RunFinding } from './verdict.ts';

/** The length of a report without a bug, besides its notes, questions and quoted output. */
const LINES_MAX = 10;
const LIMITS =
  'No check finds every bug: see "What it cannot find" in the manual (docs/testing/check.md).';

export type CheckReport = {
  readonly verdict: CheckVerdict;
  readonly promise: 'at-least-once' | 'exactly-once';
  /** How far the check has come, and why no further. */
  readonly coverage: string;
  /** The time of all runs. */
  readonly durationMs: number;
  /** Which kinds of faults the budget has left out, or null. */
  readonly shortfall: string | null;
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
  const { verdict, findings, results } = report;
  const notes = findings.filter((it) => !it.fails);
  const explanation = explanationLines(report);
  const remarks = [...findingLines(notes), ...remarkLines(report, failOnLines.length)];
  const { start, end } = doubtTexts(report);
  const ending = `${end}${report.shortfall === null ? '' : `; ${report.shortfall}`}`;
  const summary = `odradek check: ${start ?? verdictText(report)}: ${report.coverage}${ending}`;
  const whole: Check = {
    title: verdictText(report),
    text: [summary, ...explanation].join('\n'),
    fails,
    durationMs: report.durationMs,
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

/** Returns what the runs have left open, in the lines that remain beside the verdict and `takenCount` others. */
function remarkLines(
  { red, results, gaps, neverTried }: CheckReport,
  takenCount: number,
): string[] {
  const doubts = red === null ? doubtExcerpts(results) : [];
  const limits = neverTried.length === 0 ? [] : [LIMITS];
  const open = [...neverTriedLines(neverTried), ...gaps.map((it) => `incomplete: ${it}`)];
  const room = LINES_MAX - 1 - takenCount - doubts.length - limits.length;
  const shown = open.length > room ? open.slice(0, room - 1) : open;
  const omitted = open.length - shown.length;
  return [
    ...doubts.flat(),
    ...shown.map(reportText),
    ...(omitted > 0 ? [`incomplete: ${omitted} more gaps, which --json lists`] : []),
    ...limits,
  ];
}

function verdictText({ verdict, promise }: CheckReport): string {
  return {
    noBugFound: 'no bug found',
    incomplete: 'INCOMPLETE',
    failed: `FAILED for ${promise} delivery`,
    notTested: 'NOT TESTED',
    interrupted: 'INTERRUPTED',
  }[verdict];
}

/**
 * Returns what the last line says about the points without a finding at which the tests failed or the consumer stopped. `start`
 * replaces "no bug found", which a reader would take for passed tests.
 */
function doubtTexts({ verdict, results }: CheckReport): { start: string | null; end: string } {
  if (verdict !== 'noBugFound' && verdict !== 'incomplete') return { start: null, end: '' };
  const doubtful = results.filter(isInDoubt);
  const failed = doubtful.filter(({ doubt }) => doubt!.type === 'commandFailed');
  const failures = `the tests failed under ${formatList([...new Set(failed.map(({ point }) => point.title))])}`;
  const stoppedCount = doubtful.filter(({ doubt }) => doubt!.hasLeftInput).length;
  const stopped = `; at ${formatCount(stoppedCount, 'point')}, a refused write left its input uncommitted, which loses no record`;
  const end = stoppedCount > 0 ? stopped : '';
  if (failed.length === 0) return { start: null, end };
  if (verdict === 'incomplete') return { start: null, end: `, but ${failures}${end}` };
  return { start: `${failures}, but that proves no bug`, end };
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
