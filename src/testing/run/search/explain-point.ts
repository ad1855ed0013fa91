/** Finds out whether the application is to blame for a run that has failed at one point of a check. */

import type { Fault } from '../../verdict/faults/fault.ts';
import type { AuditFinding } from '../../verdict/findings/report-types.ts';
import {
  findCopiedOutputs,
  findReachedObserver,
  findStalledObserver,
  findSuspect,
  hasStalled,
  mayHaveChangedBatches,
  signBesideCopies,
  signOfBadRecord,
  surveyPointFailure,
} from '../../verdict/judge/survey.ts';
import type { Row } from '../../verdict/judge/table.ts';
import {
  faultAt,
  hasArrived,
  hasCommandFailed,
  readersOf,
  type Trial,
} from '../../verdict/judge/trial.ts';
import type { Reader } from '../../verdict/model/traffic.ts';
import { failedCommandFinding, stalledFinding } from '../../verdict/rules/comparison-rules.ts';
import type { Attempt } from '../../verdict/search/point-queue.ts';
import { readerSites } from '../../verdict/search/points.ts';
import { failureDetail } from '../report/check-text.ts';
import {
  dependsOnBatches,
  explainFailure,
  runControls,
  runStallControls,
  toleratesCopies,
} from './controls.ts';
import type { Runs, Site, Step } from './runs.ts';

type Explanation = {
  /** The row that decides the failure. */
  readonly row: Row;
  readonly finding: AuditFinding | null;
  /** The test's own consumer, if the fault has reached one. */
  readonly observer: Reader | undefined;
};

export async function explainPoint(
  runs: Runs,
  { points, form }: Attempt,
  trial: Trial,
  run: (step: Step) => Promise<Trial>,
): Promise<Explanation> {
  const point = points[0]!;
  const at = (sites: readonly Site[]) => (fault: Fault) =>
    run({ chaos: { fault, sites }, isShown: false });
  // A kill keeps the records from every group of the worker.
  const delayed =
    form.type === 'kill'
      ? readerSites(runs.baseline.scenes[0]!, () => [form]).map((it) => ({ ...it, broker: 0 }))
      : points;
  const failed = [trial];
  let observer: Reader | undefined;
  let isStall = false;
  const isAlike = (again: Trial): boolean =>
    isStall
      ? hasStalled(runs, point, again)
      : hasArrived(again) &&
        (form.type !== 'insert' || signOfBadRecord(runs, point, again) === 'stuck');
  const row = await explainFailure(surveyPointFailure(runs, point, form, trial), {
    copyOutput: async () => {
      const topics = findCopiedOutputs(runs, trial);
      const isCleared = await toleratesCopies(form, trial, topics, at(points));
      return { sign: isCleared ? signBesideCopies(runs, point, form, trial) : 'copies' };
    },
    runControls: () => runControls(form, trial, at(delayed)),
    withholdLong: async () => {
      isStall = true;
      return { subject: 'stall', ...(await runStallControls(form, at(points))) };
    },
    runAgain: async () => {
      const again = await run({ chaos: { fault: form, sites: points }, isShown: true });
      if (!hasCommandFailed(again) || !isAlike(again)) return { control: 'unrepeated' };
      failed.push(again);
      observer = isStall
        ? findStalledObserver(runs, point)
        : findReachedObserver(runs, point, form, failed);
      return { control: 'repeated', role: observer === undefined ? 'handler' : 'observer' };
    },
    splitBatch: async () => {
      const isExcused =
        mayHaveChangedBatches(runs, point, failed) &&
        (await dependsOnBatches(form, failed, at([point])));
      return { control: isExcused ? 'batches' : 'confirmed' };
    },
  });
  if (row.verdict !== 'fail' && row.verdict !== 'note') return { row, finding: null, observer };
  const detail = failureDetail(row.reason, trial, observer);
  const hit = readersOf(trial).find(({ name }) => name === faultAt(point, trial)?.reader);
  const finding = isStall
    ? stalledFinding(trial, hit!, detail)
    : failedCommandFinding(trial, findSuspect(runs, trial)!, detail);
  return { row, finding, observer };
}
