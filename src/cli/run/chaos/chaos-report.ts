/** Formats the results of `odradek run --chaos`. */
import { durationText, formatCount } from '../../../broker/core/why/formatting.ts';
import { printableText } from '../../output.ts';
import { exitText } from '../../start/spawn-start.ts';
import { auditLines } from '../run-audit.ts';
import type { Trial } from './trial.ts';

/** The failure that a report explains. */
export type Failure = Trial & {
  /** The number of faults before the reduction, or null if there was none. */
  readonly reducedFrom: number | null;
  /** How many further runs with the same faults failed too, of `repetitions`. */
  readonly repeated: number;
  readonly repetitions: number;
  /** The command line that repeats the run. Null if no fault was injected. */
  readonly command: string | null;
};

/** Returns the line that follows each run. */
export function trialLine(trial: Trial): string {
  const { seed, faults, audit, outcome } = trial;
  const name =
    seed === null ? 'without faults' : `seed ${seed}, ${formatCount(faults.length, 'fault')}`;
  const { length } = audit.risks;
  const risks = outcome === 'passed' && length > 0 ? `, with ${formatCount(length, 'risk')}` : '';
  const caveat = isUntested(trial)
    ? ', but no fault was injected, so this seed tested nothing'
    : '';
  return `odradek chaos: ${name}: ${outcomeText(trial)}${risks}${caveat}`;
}

/** Returns whether a seed passed only because the command's traffic reached none of its faults. */
function isUntested({ seed, outcome, faults }: Trial): boolean {
  return seed !== null && outcome === 'passed' && faults.length === 0;
}

function outcomeText({ outcome, audit, exitStatus, timedOut, durationMs }: Trial): string {
  if (outcome === 'passed') return 'passed';
  if (outcome === 'doubled') return 'RECORDS WERE DOUBLED';
  if (outcome === 'lost') return `RECORDS WERE ${audit.losses.length > 0 ? '' : 'PROBABLY '}LOST`;
  if (timedOut) return `the command did not end within ${durationText(durationMs)}`;
  const how =
    typeof exitStatus === 'number' ? exitText(exitStatus, null) : exitText(null, exitStatus);
  return `the command failed (${how})`;
}

export function faultLines({ faults }: Pick<Trial, 'faults'>): string[] {
  return faults.map(({ text }) => `  ${printableText(text)}`);
}

export function failureLines(failure: Failure): string[] {
  const { seed, outcome, faults, audit, reducedFrom, repeated, repetitions, command } = failure;
  if (command === null) {
    return [
      ...auditLines(audit),
      `odradek chaos: ${outcomeText(failure)}, although no fault was injected`,
    ];
  }
  const count = formatCount(faults.length, 'fault');
  const reduction = (reducedFrom ?? 0) > faults.length ? ` (reduced from ${reducedFrom})` : '';
  return [
    ...auditLines(audit),
    `odradek chaos: ${outcomeText(failure)} with seed ${seed}, after ${count}${reduction}:`,
    ...faultLines(failure),
    ...(outcome === 'failed'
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

/** Returns the last line of `--runs`. */
export function summaryLine(trials: readonly Trial[]): string {
  const count = (...outcomes: Trial['outcome'][]): number =>
    trials.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const untested = trials.filter(isUntested).length;
  const caveat = untested === 0 ? '' : ` (${untested} without any fault)`;
  return (
    `odradek chaos: ${formatCount(trials.length, 'seed')}: ${count('passed')} passed${caveat}, ` +
    `${count('lost', 'doubled')} lost or doubled records, ${count('failed')} only failed the command`
  );
}
