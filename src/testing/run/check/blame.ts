/** Decides what it means that the command has failed with a fault, when the audit has found nothing. */
import { BATCH_MS } from '../../chaos/core/aim.ts';
import { findObserverSign, isLingeringObserver, isMonitor } from '../../chaos/core/observers.ts';
import { hasSeveralRecords, type Point, readerSites } from '../../chaos/core/points.ts';
import type { Reader } from '../../chaos/core/traffic.ts';
import { failureText } from '../campaign/chaos-report.ts';
import { failsControl, hasArrived, hasCommandFailed } from '../campaign/control-run.ts';
import type { Trial } from '../campaign/trial.ts';
import type { CheckRuns } from './check-runs.ts';
import type { Attempt } from './point-queue.ts';
import { failedCommandFinding, readersOf } from './promise.ts';

const DEPENDS_ON_BATCHES =
  ', but it also fails without a repeat if the records arrive in two batches';

/** Why a failure proves nothing. With `isFinal`, another form of the fault would fare no better. */
export type Doubt = { readonly reason: string; readonly isFinal: boolean };

/** Returns whether the audit alone judges this run, because a correct program may fail in it. */
export function mayFail({ application }: CheckRuns, { inject, audit, problem }: Trial): boolean {
  if (inject === 'killWorker') return application.outputs.length > 0 && problem === null;
  return (
    inject === 'failWrite' ||
    (inject === 'rollingRestart' && audit.risks.some(({ kind }) => kind === 'storedTwice'))
  );
}

/** Adds a finding and returns null if the application is to blame. That takes a control run and a repetition. */
export async function blame(
  runs: CheckRuns,
  { points, form }: Attempt,
  trial: Trial,
): Promise<Doubt | null> {
  const doubt = (remark: string, isFinal: boolean = false): Doubt => ({
    reason: `inconclusive: ${failureText(trial)}${remark}`,
    isFinal,
  });
  if (!hasArrived(trial)) return doubt(' before the fault was complete');
  if (mayRejectDuplicates(runs, trial))
    return doubt(', perhaps because of duplicates, which at least once allows', true);
  const reader = findSuspect(runs, trial);
  if (reader === undefined) return doubt(', but nothing shows a lost record');
  if (
    trial.inject === 'redeliver' &&
    trial.problem === null &&
    (form.timing === 'lastRecord' ? !reader.isCaughtUp : hasStoppedEarly(runs, points[0]!, reader))
  )
    return doubt(', perhaps because the test takes a fixed number of records');
  const sites =
    trial.inject !== 'killWorker'
      ? points
      : readerSites({ ...runs.baseline.traffic[0]!, ...runs.application }, () => [form]).map(
          (it) => ({ ...it, broker: 0 }),
        );
  if (await failsControl(trial, form, (...fault) => runs.runWith(...fault, sites, false)))
    return doubt(', but the delay or the rebalance alone can explain that');
  const again = await runs.runWith(trial.inject!, form, points, true);
  if (!hasCommandFailed(again) || !hasArrived(again))
    return doubt(', but that did not happen again');
  const excuse = await findExcuse(runs, { points, form }, [trial, again]);
  if (excuse !== null) {
    runs.addRisks(trial, [failedCommandFinding(trial, reader, excuse)], false);
    return doubt(excuse, true);
  }
  runs.addRisks(trial, [
    failedCommandFinding(trial, reader, ', which the same delay alone does not cause'),
  ]);
  return null;
}

/** Returns why the test may be to blame for a failure that the fault has caused, or null. */
async function findExcuse(
  runs: CheckRuns,
  { points: [point], form }: Attempt,
  failed: readonly Trial[],
): Promise<string | null> {
  if (point?.kind !== 'redeliver') return null;
  const scene = { ...runs.baseline.traffic[point.broker]!, ...runs.application };
  const reader = scene.readers[point.index]!;
  const grown = failed
    .flatMap((it) => runs.baseline.grownOutputs(it.traffic))
    .map((it) => it.before);
  // A second copy in the topic reaches every group.
  const isCopy = form.timing === 'retry';
  const own = (
    isCopy ? scene.readers.filter(({ topic }) => topic === reader.topic) : [reader]
  ).find(
    (it) =>
      findObserverSign(scene, it) !== null ||
      isLingeringObserver(scene, it, grown) ||
      isMonitor(scene, it, isCopy ? [] : grown),
  );
  if (own !== undefined)
    return `, but the repeat has reached group ${own.group}, which seems to be a test's own consumer`;
  return (await dependsOnBatches(runs, point, failed)) ? DEPENDS_ON_BATCHES : null;
}

/**
 * Some repeats also change the size of the application's batches. Returns whether such a change fails the command by
 * itself.
 */
async function dependsOnBatches(
  runs: CheckRuns,
  point: Point,
  failed: readonly Trial[],
): Promise<boolean> {
  const faults = failed.flatMap((it) => it.faults);
  const traffic = runs.baseline.traffic[point.broker]!;
  if (!faults.every((it) => it.mayChangeBatches)) return false;
  if (!hasSeveralRecords(traffic, traffic.readers[point.index]!)) return false;
  if (!hasCommandFailed(await runs.runWith('redeliver', { splitMs: BATCH_MS }, [point], false)))
    return false;
  // A test that merely cannot wait for the second batch does not excuse the handler.
  if (faults.every(({ heldMs = 0 }) => heldMs >= BATCH_MS)) return true;
  return !hasCommandFailed(
    await runs.runWith('secondMember', { stallMs: BATCH_MS }, [point], false),
  );
}

/** An identical copy in an output topic is no fault of a handler. Nor is a test that forbids repeats a sign of a loss. */
function mayRejectDuplicates({ baseline, all }: CheckRuns, trial: Trial): boolean {
  const grown = baseline.grownOutputs(trial.traffic);
  const hasOnlyCopies =
    grown.length > 0 && grown.every(({ before, after }) => after.copyCount > before.copyCount);
  if (hasOnlyCopies && trial.problem === null) return true;
  const forbidsRepeats = all.some(
    (it) => it.inject === 'redeliver' && hasArrived(it) && hasCommandFailed(it),
  );
  return (
    trial.inject !== 'redeliver' &&
    forbidsRepeats &&
    trial.audit.fetchedRecords > all[0]!.audit.fetchedRecords
  );
}

/** In a test that stops after a number of records, a repeat takes the place of the last one, whatever the handler does. */
function hasStoppedEarly(
  { baseline }: CheckRuns,
  { broker, index }: Point,
  { committedCount, isCaughtUp }: Reader,
): boolean {
  return (
    baseline.traffic[broker]!.readers[index]!.committedCount > 1 &&
    committedCount > 0 &&
    !isCaughtUp
  );
}

/** Records are missing only if their group has committed them. Otherwise the test has not waited for them. */
function findSuspect({ application }: CheckRuns, trial: Trial): Reader | undefined {
  const { inject, faults, traffic } = trial;
  const hit =
    inject === 'killWorker'
      ? readersOf(trial).filter(
          (it) => findObserverSign({ ...traffic[0]!, ...application }, it) === null,
        )
      : readersOf(trial).filter(({ name }) => faults.some((it) => it.reader === name));
  return inject === 'redeliver' || hit.every((it) => it.isCaughtUp) ? hit[0] : undefined;
}
