/** Puts the reasons of the verdict table, and the progress of a check, into words. */

import { assert } from '../../../base/assert.ts';
import { formatCount, formatList } from '../../../broker/core/why/formatting.ts';
import { type Fault, type Timing, timingOf } from '../../verdict/faults/fault.ts';
import type { Reason } from '../../verdict/judge/reasons.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import type { Reader } from '../../verdict/model/traffic.ts';
import type { Miss, PointState } from '../../verdict/search/point-queue.ts';
import type { Point } from '../../verdict/search/points.ts';
import type { Doubt, PointResult, Progress } from './point-results.ts';
import { failureText } from './seeds-text.ts';

const TIMING_TEXTS: Readonly<Record<Timing, string>> = {
  heldAck: 'with a delayed acknowledgement',
  heartbeat: 'at a heartbeat',
  lastRecord: 'before the last record',
  immediate: 'without a delay',
  retry: "with a producer's retry",
};

/** Why a run that needs no explanation has not covered a point. */
const POINT_TEXTS: Readonly<Partial<Record<Reason, string>>> = {
  notReached: 'the fault did not reach the application',
  retried:
    'inconclusive: the run had more input or more consumers than without faults, ' +
    'so the test runner may have retried a failed test, or a test sends until it sees a result',
  capped: 'inconclusive: the run was ended at its cap: check fewer tests, or raise --budget',
  unhandled: 'the client fetched the repeat, but nothing shows that the application handled it',
  partial:
    'some records were not repeated, because they arrived during another repeat, or after the last one',
  inputCommitted:
    'inconclusive: the input was already committed, which is a bug if it causes this write: add --expect-keys',
  unknownFate:
    'inconclusive: the audit cannot tell whether a failed write was given up: add --expect-keys or --expect-values',
  outlasted: 'the client was still retrying when the outage or the command ended',
  notPassed: 'the group received the bad record, but committed no record behind it',
  ownInput: "the write is a test's own input, because it also happens without any delivery",
  question:
    'inconclusive: the write was not repeated, and the broker cannot tell whether its error was reported',
  reported:
    "inconclusive: the command failed at once, as it does if the write is a test's input and its error is reported",
};

/** What follows the words for a failed command. */
const FAILURE_REMARKS: Readonly<Partial<Record<Reason, string>>> = {
  proved: ', which the same delay alone does not cause',
  incomplete: ' before the fault was complete',
  copies: ', perhaps because of duplicates, which at least once allows',
  uncommitted: ', but nothing shows a lost record',
  fixedCount: ', perhaps because the test takes a fixed number of records',
  impatient: ', but the delay or the rebalance alone can explain that',
  lateAck: ", but it also fails if its input's acknowledgement is merely late",
  stuck: ', which a valid record in its place does not explain',
  noRecovery: ', although it waits 15 s for late records',
  shortWait: ', and the group stopped committing, but the tests do not wait 15 s for it',
  movedOn:
    ', but the group committed records behind the bad one, so the test may only count or reject that record',
  failedAtOnce:
    " without waiting, so the broker cannot tell a consumer's crash from a test that rejects the bad record",
  noCommits: ', but the group also commits nothing behind a valid record',
  unrepeated: ', but that did not happen again',
  batches: ', but it also fails without a repeat if the records arrive in two batches',
};

/** `observer` is the test's own consumer that the fault has reached, if any. */
export function failureDetail(reason: Reason, trial: Trial, observer?: Reader): string {
  const remark =
    reason === 'observer'
      ? `, but the fault has reached group ${observer!.group}, which seems to be a test's own consumer`
      : FAILURE_REMARKS[reason];
  assert(remark !== undefined, 'each reason of a failure has its words');
  return `${failureText(trial)}${remark}`;
}

export function endingText(trial: Trial): string {
  return failureText(trial) ?? 'the command passed';
}

export function missOf(reason: Reason, trial: Trial, observer?: Reader): Miss {
  return {
    reason,
    text: POINT_TEXTS[reason] ?? `inconclusive: ${failureDetail(reason, trial, observer)}`,
  };
}

/** Returns why a point is not covered. Returns null if it is, or if no run has tried it. */
export function missText({ isSuspect, miss }: PointState): string | null {
  return isSuspect
    ? 'inconclusive: the command failed in a run with several points'
    : (miss?.text ?? null);
}

export function doubtText({ type, form, trial }: Doubt): string {
  if (type === 'consumerStopped')
    return 'no finding, but the consumer stopped before it committed its input';
  const timing = timingOf(form);
  return `no finding, but ${failureText(trial)}${timing ? ` when the fault came ${TIMING_TEXTS[timing]}` : ''}`;
}

export function coverageText(states: readonly PointState[]): string {
  return `${states.filter((it) => it.isCovered).length} of ${formatCount(states.length, 'point')}`;
}

/** Returns the line that follows an attempt at `points`. `next` is the form in which the first of them is tried again. */
export function progressLine(
  states: readonly PointResult[],
  points: readonly Point[],
  progress: Progress,
  next: Fault | undefined,
): string {
  const { title } = points[0]!;
  const places = formatList([...new Set(points.map(({ place }) => place))]);
  const doubt = states.find((it) => it.outcome === 'doubtful' && points.includes(it.point))?.doubt;
  const parts = [progressText(progress, points.length, doubt)];
  if (next !== undefined && progress.type !== 'split' && progress.type !== 'failed') {
    const timing = timingOf(next);
    // Only the last form reports that a fault did not arrive.
    if (progress.type === 'missed' && progress.miss.reason === 'notReached') parts.pop();
    parts.push(`trying again ${timing ? TIMING_TEXTS[timing] : 'later'}`);
  }
  return `[${coverageText(states)}] ${title}, for ${places}: ${parts.join('; ')}`;
}

function progressText(progress: Progress, pointCount: number, doubt?: Doubt | null): string {
  switch (progress.type) {
    case 'failed':
      return 'FAILED';
    case 'accepted':
      return 'the finding is accepted';
    case 'split':
      return 'the command failed, so these points are tried separately';
    case 'missed':
      return progress.miss.text;
    default: {
      const { missedCount, accepted } = progress;
      const result = doubt ? doubtText(doubt) : 'passed';
      const restCount = pointCount - missedCount - accepted.length;
      if (restCount === pointCount) return result;
      return [
        ...(restCount > 0 ? [`${restCount} ${doubt ? 'with ' : ''}${result}`] : []),
        ...(accepted.length > 0 ? [`${accepted.length} accepted`] : []),
        ...(missedCount > 0 ? [`${missedCount} not covered`] : []),
      ].join(', ');
    }
  }
}
