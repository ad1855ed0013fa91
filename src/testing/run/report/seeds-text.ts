/** Puts the runs of `odradek run --chaos` into words. */

import { durationText, formatCount } from '../../../broker/core/why/formatting.ts';
import { statusText } from '../../../platform/process/foreground-command.ts';
import type { SeedTrial } from '../../verdict/judge/outcome.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import { reportText } from './report-text.ts';
import { runName } from './verdict.ts';

/** The failure that a report explains. */
export type Failure = SeedTrial & {
  /** The number of faults before the reduction, or null if there was none. */
  readonly reducedFrom: number | null;
  /** How many further runs with the same faults failed too, of `repetitions`. */
  readonly repeated: number;
  readonly repetitions: number;
  /** The command line that repeats the run. Null if no fault was injected. */
  readonly command: string | null;
};

const COINCIDENCES: Partial<Record<SeedTrial['suspected'], string>> = {
  doubled: ', and a retry was also stored twice',
  lost: ', and records were also skipped or not sent again',
};

/** Returns the line that follows each run. */
export function trialLine(trial: SeedTrial): string {
  const { seed, faults, audit, outcome } = trial;
  const name =
    seed === null ? runName(trial) : `${runName(trial)}, ${formatCount(faults.length, 'fault')}`;
  const { length } = audit.risks;
  const risks = outcome === 'passed' && length > 0 ? `, with ${formatCount(length, 'risk')}` : '';
  const tolerated = outcome === 'passed' ? failureText(trial) : null;
  const remark = tolerated === null ? '' : `; ${tolerated}, which this fault allows`;
  if (trial.isInconclusive)
    return `odradek chaos: ${name}: inconclusive, because ${tolerated}, even with a shorter fault`;
  const caveat = isUntested(trial)
    ? `, but no fault ${faults.length === 0 ? 'was injected' : 'reached the application'}, so this seed tested nothing`
    : '';
  return `odradek chaos: ${name}: ${outcomeText(trial)}${risks}${caveat}${remark}`;
}

/** Returns whether a seed passed only because the command's traffic reached none of its faults. */
export function isUntested({ seed, outcome, faults, isInconclusive }: SeedTrial): boolean {
  if (isInconclusive) return true;
  return seed !== null && outcome === 'passed' && faults.every((it) => it.isIncomplete);
}

function outcomeText(trial: SeedTrial): string {
  const { outcome, suspected, audit } = trial;
  if (outcome === 'passed') return 'passed';
  if (outcome === 'doubled') return 'RECORDS WERE DOUBLED';
  if (outcome === 'lost') return `RECORDS WERE ${audit.losses.length > 0 ? '' : 'PROBABLY '}LOST`;
  return `${failureText(trial)}${COINCIDENCES[suspected] ?? ''}`;
}

export function failureText({ exitStatus, timedOut, durationMs, problem }: Trial): string | null {
  if (problem) return problem;
  if (timedOut) return `the command did not end within ${durationText(durationMs)}`;
  return exitStatus ? `the command failed (${statusText(exitStatus)})` : null;
}

export function faultLines({ faults }: Pick<SeedTrial, 'faults'>): string[] {
  return faults.map(({ text }) => `  ${reportText(text)}`);
}

export function failureLines(failure: Failure): string[] {
  const { suspected, faults, reducedFrom, repeated, repetitions, command } = failure;
  if (command === null) {
    return [`odradek chaos: ${outcomeText(failure)}, although no fault was injected`];
  }
  const count = formatCount(faults.length, 'fault');
  const reduction = (reducedFrom ?? 0) > faults.length ? ` (reduced from ${reducedFrom})` : '';
  return [
    `odradek chaos: ${outcomeText(failure)} with ${runName(failure)}, after ${count}${reduction}:`,
    ...faultLines(failure),
    ...(suspected === 'failed'
      ? [
          'The broker has no evidence of a lost or doubled record.',
          "The command's output shows whether this is a bug or an impatient test.",
        ]
      : []),
    ...(repetitions === 0
      ? []
      : [`It happened again in ${repeated} of ${repetitions} repetitions.`]),
    `To repeat it: ${command}`,
  ];
}

/** Sums up the seeds of one kind of chaos. */
export function summaryLine(trials: readonly SeedTrial[]): string {
  const count = (...outcomes: SeedTrial['outcome'][]): number =>
    trials.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const { inject = 'rollingRestart' } = trials[0]!;
  const kind = inject === 'rollingRestart' ? '' : ` of ${inject}`;
  const riskyCount = trials.filter(({ audit }) => audit.risks.length > 0).length;
  const risky = riskyCount === 0 ? '' : `; ${riskyCount} had a risk`;
  const untested = trials.filter(isUntested).length;
  const caveat = untested === 0 ? '' : ` (${untested} without any fault)`;
  return (
    `odradek chaos: ${formatCount(trials.length, 'seed')}${kind}: ${count('passed')} passed${caveat}, ` +
    `${count('lost', 'doubled')} lost or doubled records, ${count('failed')} only failed the command${risky}`
  );
}
