/** Collects what all runs of a check have shown about each point, and asks the verdict table for its outcome. */
import type { Fault } from '../../verdict/faults/fault.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import { yesIf } from '../../verdict/judge/facts.ts';
import type { PointOutcome } from '../../verdict/judge/reasons.ts';
import { judge } from '../../verdict/judge/table.ts';
import { faultAt, hasCommandFailed, type Trial } from '../../verdict/judge/trial.ts';
import type { Scene } from '../../verdict/model/traffic.ts';
import { topicOf } from '../../verdict/model/traffic.ts';
import type { Attempt, Miss, PointState } from '../../verdict/search/point-queue.ts';
import type { Point } from '../../verdict/search/points.ts';

/** What one attempt has brought. */
export type Progress =
  | { readonly type: 'failed' | 'accepted' | 'split' }
  | { readonly type: 'covered'; readonly missedCount: number; readonly accepted: readonly Point[] }
  | { readonly type: 'missed'; readonly miss: Miss };

export type SettledAttempt = Attempt & { readonly trial: Trial; readonly progress: Progress };

/** What has gone wrong at a point, without a finding. With `consumerStopped`, the tests have not noticed. */
export type Doubt = {
  readonly type: 'commandFailed' | 'consumerStopped';
  /** Whether a write was refused and its input has stayed uncommitted, so that a restarted consumer gets it again. */
  readonly hasLeftInput: boolean;
  readonly form: Fault;
  readonly trial: Trial;
};

export type PointResult = PointState & {
  readonly outcome: PointOutcome;
  readonly doubt: Doubt | null;
};

/** `failing` has the findings that fail the job. */
export function pointResults(
  states: readonly PointState[],
  attempts: readonly SettledAttempt[],
  scenes: readonly Scene[],
  failing: readonly AuditFinding[] = [],
): PointResult[] {
  const blamed = blamedPoints(attempts.at(-1), failing);
  const judged = attempts.filter((it, at) => !isExplained(it, attempts.slice(at + 1)));
  return states.map((state) => {
    const { point, isCovered, isSuspect, miss } = state;
    const own = judged.filter((it) => it.points.includes(point));
    const doubt = own.map((it) => doubtAt(point, it, scenes)).findLast(Boolean) ?? null;
    const { reason } = judge({
      subject: 'outcome',
      red: yesIf(blamed.includes(point)),
      covered: yesIf(isCovered),
      tried: yesIf(miss !== null || isSuspect),
      option: own.some(({ progress }) => isAcceptedAt(point, progress)) ? 'accept' : 'none',
      doubt: yesIf(doubt !== null),
    });
    return { ...state, outcome: reason as PointOutcome, doubt };
  });
}

function isAcceptedAt(point: Point, progress: Progress): boolean {
  return progress.type === 'covered'
    ? progress.accepted.includes(point)
    : progress.type === 'accepted';
}

/** Returns whether a run was split, and a later run of some of its points has failed too. The other points are then cleared. */
function isExplained(
  { progress, points }: SettledAttempt,
  later: readonly SettledAttempt[],
): boolean {
  if (progress.type !== 'split') return false;
  return later.some(
    (it) => hasCommandFailed(it.trial) && it.points.some((point) => points.includes(point)),
  );
}

/** One run hits many points. Those whose topic a finding names are to blame, or else all that the fault has hit. */
function blamedPoints(
  last: SettledAttempt | undefined,
  failing: readonly AuditFinding[],
): readonly Point[] {
  if (last?.progress.type !== 'failed') return [];
  const hit = last.points.filter((it) => faultAt(it, last.trial) !== undefined);
  const named = hit.filter(({ streams, index }) =>
    failing.some(({ topic }) => topic === topicOf(streams[index]!)),
  );
  return [named, hit].find((it) => it.length > 0) ?? last.points;
}

function doubtAt(
  point: Point,
  { form, trial }: SettledAttempt,
  scenes: readonly Scene[],
): Doubt | null {
  // A test fails anyway if its own consumer is paused.
  if (faultAt(point, trial) === undefined || ('paused' in form && form.paused)) return null;
  const hasStopped = point.kind === 'failWrite' && hasLeftInput(point, trial, scenes);
  const facts = { hasLeftInput: hasStopped, form, trial };
  if (hasCommandFailed(trial)) return { type: 'commandFailed', ...facts };
  return hasStopped ? { type: 'consumerStopped', ...facts } : null;
}

/** Returns whether a writer's input, which its group commits in the run without faults, has stayed uncommitted. */
function hasLeftInput(
  { broker, streams, index }: Point,
  { traffic }: Trial,
  scenes: readonly Scene[],
): boolean {
  const { writers, readers } = scenes[broker]!;
  const inputs = writers.find(({ name }) => name === streams[index])?.inputs ?? [];
  return readers.some(({ name, isCaughtUp }, at) => {
    const later = traffic[broker]?.readers ?? [];
    // A random name is recognized by its order.
    const same = later.find((it) => it.name === name) ?? later[at];
    return inputs.includes(name) && isCaughtUp && same?.isCaughtUp === false;
  });
}
