/** `odradek run --check`: plans faults from a run without any, and tries each until one breaks the application's promise. */
import { messageOf } from '../../../base/error-message.ts';
import { printableText } from '../../../base/text/printable-text.ts';
import { durationText, formatCount } from '../../../broker/core/why/formatting.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { UNKNOWN_FATE, unknownFateGap } from '../../audit/core/open-write.ts';
import { aimedFaultId, type FaultForm, type Timing } from '../../chaos/core/aim.ts';
import { splitFaultId } from '../../chaos/core/chaos-kinds.ts';
import type { ChaosFault } from '../../chaos/core/fault-text.ts';
import { type Point, planPoints } from '../../chaos/core/points.ts';
import { hasCommandFailed } from '../campaign/control-run.ts';
import { InterruptedError, type Trial } from '../campaign/trial.ts';
import type { ExitStatus } from '../foreground-command.ts';
import { beginReport } from '../report/publish.ts';
import type { CampaignSettings, CheckSettings } from '../run-settings.ts';
import { blame, mayFail } from './blame.ts';
import { coverageText, publishCheck } from './check-report.ts';
import { CheckRuns } from './check-runs.ts';
import { type Attempt, NOT_REACHED, PointQueue } from './point-queue.ts';
import { mayHaveRetriedTest, RETRIED_TEST } from './retried-test.ts';

const SPLIT = 'the command failed, so these points are tried separately';
/** A failed run is slow if it takes twice as long as the first, and this much more. A test has then usually timed out. */
const SLOW_MARGIN_MS = 10_000;
const TIMING_TEXTS: Readonly<Record<Timing, string>> = {
  heldAck: 'with a delayed acknowledgement',
  heartbeat: 'at a heartbeat',
  lastRecord: 'before the last record',
  immediate: 'without a delay',
  retry: "with a producer's retry",
};

export async function runCheck(
  command: readonly string[],
  settings: CampaignSettings,
  check: CheckSettings,
): Promise<ExitStatus> {
  beginReport(settings.audit, settings.printer, check.kinds, true);
  const note = (text: string): void =>
    settings.printer.note(`odradek check: ${printableText(text)}`);
  const runs = new CheckRuns(command, settings, check.isExactlyOnce);
  const startMs = nowMs();
  let queue = new PointQueue([]);
  try {
    const first = await runs.runWithoutFaults();
    const firstMs = nowMs() - startMs;
    const hasTime = (): boolean =>
      runs.red === null && nowMs() + firstMs <= startMs + check.budgetMs;
    if (!hasCommandFailed(first)) {
      if (hasTime() && runs.mayMistakeInput()) {
        note("running without deliveries, to tell the tests' input from the application's output");
        await runs.runWithoutDeliveries();
      }
      const points = planPoints(runs.baseline.traffic, runs.application).filter(({ kind }) =>
        check.kinds.includes(kind),
      );
      queue = new PointQueue(points);
      note(
        `the run without faults took ${durationText(Math.ceil(firstMs))}, and shows ${formatCount(points.length, 'point')}`,
      );
    }
    while (hasTime()) {
      const attempt = queue.take();
      if (attempt === undefined) break;
      const { points, form } = attempt;
      const { kind, title, place } = points[0]!;
      runs.triedKind = kind;
      const trial = await runs.runWith(kind, form, points, check.namedKinds.length > 0);
      const isJudged = runs.red !== null || !hasCommandFailed(trial) || mayFail(runs, trial);
      const result = isJudged
        ? settle(runs, queue, attempt, trial)
        : await investigate(runs, queue, attempt, trial);
      const progress = progressText(result, queue.nextFormOf(points[0]!));
      const places = points.length === 1 ? place : formatCount(points.length, 'point');
      note(
        `[${coverageText(queue.results())}] ${title}, for ${places}: ${runs.red === null ? progress : 'FAILED'}`,
      );
    }
  } catch (error) {
    if (runs.all.length > 0)
      await publishCheck(runs, queue.results(), messageOf(error), settings, check);
    if (!(error instanceof InterruptedError)) throw error;
    note(error.message);
    return error.signal;
  }
  const fails = await publishCheck(runs, queue.results(), null, settings, check);
  return runs.all[0]!.exitStatus || (fails ? 1 : 0);
}

/** Only the last form reports that a fault did not arrive. */
function progressText(result: string, next: FaultForm | undefined): string {
  if (next === undefined || result === SPLIT) return result;
  const retry = `trying again ${next.timing ? TIMING_TEXTS[next.timing] : 'in another form'}`;
  return result === NOT_REACHED ? retry : `${result}; ${retry}`;
}

/** Notes which points a conclusive run has covered. Returns a summary. */
function settle(runs: CheckRuns, queue: PointQueue, attempt: Attempt, trial: Trial): string {
  const { points, form } = attempt;
  const reasons = new Map(points.map((it) => [it, findMiss(runs, it, form, trial)]));
  for (const [point, reason] of reasons) {
    if (reason === null) queue.cover(point);
    else queue.miss(point, reason);
  }
  // A test that has stopped its consumer just after a repeat may have made its assertions before it.
  continueWith(queue, attempt, trial, (point, { reach }) =>
    reasons.get(point) === null ? reach === 'committed' : reasons.get(point) !== RETRIED_TEST,
  );
  if (!hasCommandFailed(trial)) queue.acquit(attempt);
  const count = [...reasons.values()].filter((it) => it === null).length;
  if (count === 0) return reasons.get(points[0]!)!;
  return count === points.length
    ? 'passed'
    : `${count} passed, ${points.length - count} not covered`;
}

async function investigate(
  runs: CheckRuns,
  queue: PointQueue,
  attempt: Attempt,
  trial: Trial,
): Promise<string> {
  const { points } = attempt;
  const suspects = points.filter((it) => hasArrivedAt(it, trial));
  if (points.length > 1 && suspects.length > 0) {
    const slowMs = 2 * runs.all[0]!.durationMs + SLOW_MARGIN_MS;
    queue.split(attempt, suspects, trial.timedOut || trial.durationMs > slowMs);
    return SPLIT;
  }
  const doubt = await blame(runs, attempt, trial);
  if (doubt === null) {
    queue.cover(points[0]!);
    queue.finish(points);
    return 'the finding is accepted';
  }
  for (const it of points) queue.miss(it, doubt.reason);
  if (!doubt.isFinal) queue.abandon(attempt);
  continueWith(queue, attempt, trial, () => !doubt.isFinal);
  return doubt.reason;
}

/** Plans what follows a run. One fault can keep the command from reaching the next, which then keeps its form. */
function continueWith(
  queue: PointQueue,
  { points, form }: Attempt,
  trial: Trial,
  needsNextForm: (point: Point, fault: ChaosFault) => boolean,
): void {
  const reached = points.filter((it) => faultAt(it, trial) !== undefined);
  const unreached = points.filter((it) => !reached.includes(it));
  if (reached.length === 0) queue.advance(unreached);
  else queue.postpone(unreached, form);
  const open = reached.filter((it) => needsNextForm(it, faultAt(it, trial)!));
  queue.advance(open);
  queue.finish(reached.filter((it) => !open.includes(it)));
}

function hasArrivedAt(point: Point, trial: Trial): boolean {
  const fault = faultAt(point, trial);
  return fault !== undefined && !fault.isIncomplete;
}

function findMiss(
  { baseline, red }: CheckRuns,
  point: Point,
  form: FaultForm,
  trial: Trial,
): string | null {
  const fault = faultAt(point, trial);
  if (fault === undefined || fault.isIncomplete) return NOT_REACHED;
  if (red === null && mayHaveRetriedTest(baseline, point, form, fault, trial)) return RETRIED_TEST;
  if (fault.reach === 'fetched')
    return 'the client fetched the repeat, but nothing shows that the application handled it';
  if (point.kind !== 'failWrite') return null;
  if (!baseline.isJudged(point.broker, point.index))
    return 'inconclusive: the input was already committed, which is a bug if it causes this write: add --expect-keys';
  const isUnknown = trial.audit.gaps.includes(unknownFateGap(fault.topic!));
  return isUnknown
    ? `inconclusive: ${UNKNOWN_FATE} was given up: add --expect-keys or --expect-values`
    : null;
}

function faultAt({ broker, index }: Point, { faults }: Trial): ChaosFault | undefined {
  return faults.find((it) => {
    const [ordinal, id] = splitFaultId(it.id);
    return ordinal === broker && id === aimedFaultId(index);
  });
}
