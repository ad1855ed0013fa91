/** Names what has happened to the records in the run of a seed. */

import type { ChaosFault } from '../faults/fault-text.ts';
import type { AuditFinding, AuditReport } from '../findings/report-types.ts';
import { type Knowledge, surveyRun } from './survey.ts';
import { judge } from './table.ts';
import type { Trial } from './trial.ts';

/** With `lost` and `doubled`, the broker has seen what happened to the records. With `failed`, only the command knows. */
export type Outcome = 'passed' | 'lost' | 'doubled' | 'failed';

export type SeedTrial = Trial & {
  readonly outcome: Outcome;
  /** What the audit's risks suggest. It becomes the outcome once a reduction has linked them to the failure. */
  readonly suspected: Outcome;
  /** Whether the command has failed only because it does not wait for the fault. The outcome is then `passed`. */
  readonly isInconclusive?: boolean;
};

export function withOutcome(known: Knowledge, trial: Trial): SeedTrial {
  const hasFailed = judge(surveyRun(known, trial)).verdict !== 'pass';
  const suspected = outcomeOf(hasFailed, trial.audit, trial.faults);
  const outcome = hasFailed && trial.audit.losses.length === 0 ? 'failed' : suspected;
  return { ...trial, outcome, suspected };
}

/** A risk counts only if the command has failed: a duplicate is no fault of an at-least-once application. */
export function outcomeOf(
  hasFailed: boolean,
  { losses, risks }: Pick<AuditReport, 'losses' | 'risks'>,
  faults: readonly ChaosFault[],
): Outcome {
  if (losses.length > 0) return 'lost';
  if (!hasFailed) return 'passed';
  if (risks.some((risk) => isProbableLoss(risk, faults))) return 'lost';
  return risks.some(({ kind }) => kind === 'storedTwice') ? 'doubled' : 'failed';
}

function isProbableLoss({ kind, clientId }: AuditFinding, faults: readonly ChaosFault[]): boolean {
  if (kind !== 'notResent') return kind === 'restartSkipped';
  // Another fault may have crashed the command while the producer was about to retry.
  const mayBePending = faults.some((it) => it.isLastWrite && it.clientId === clientId);
  return !mayBePending || faults.every(({ moment }) => moment === 'write');
}

/** Returns a failure with few faults, or else the run with the most risks. */
export function worstOf<Own extends SeedTrial>(trials: readonly Own[]): Own {
  return trials.toSorted(
    (a, b) =>
      severityOf(b) - severityOf(a) ||
      (a.outcome === 'passed' ? 0 : a.faults.length - b.faults.length),
  )[0]!;
}

function severityOf({ suspected, audit: { losses, risks } }: SeedTrial): number {
  if (suspected === 'passed') return risks.length / (risks.length + 1);
  return { failed: 1, doubled: 2, lost: losses.length > 0 ? 4 : 3 }[suspected];
}
