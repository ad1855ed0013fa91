/** Collects the facts that the verdict table asks for. It decides nothing. */

import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import { type Fault, timingOf } from '../faults/fault.ts';
import type { ChaosFault } from '../faults/fault-text.ts';
import { type FindingOptions, isAccepted, isRequested } from '../findings/acceptance.ts';
import type { AuditFinding } from '../findings/report-types.ts';
import type { Baseline } from '../model/baseline.ts';
import { isObserver, roleOfReader } from '../model/roles.ts';
import { type Application, type Reader, topicOf, type Writer } from '../model/traffic.ts';
import { hasSeveralRecords, type Point } from '../search/points.ts';
import { type Facts, type FactValue, yesIf } from './facts.ts';
import { mayHaveRetriedTest } from './retried-test.ts';
import { judge } from './table.ts';
import { faultAt, hasArrived, hasCommandFailed, readersOf, type Trial } from './trial.ts';

export type Mode = FactValue<'mode'>;

/** A command that takes this much longer than without faults has waited for a result. Jest and Vitest give up after 5 s. */
const WAITED_MS = 3000;

/** A writer of the run without faults, and the fault that has refused its write. */
export type RefusedWriter = {
  readonly broker: number;
  readonly writer: Writer;
  readonly hit: ChaosFault;
};

/** What a search knows when it judges a run. */
export type Knowledge = {
  readonly mode: Mode;
  readonly application: Application;
  readonly baseline: Baseline;
  readonly options: FindingOptions;
  /** Every run so far. In a check, the first has no faults. */
  readonly trials: readonly Trial[];
};

export function surveyFinding(
  { mode, baseline }: Knowledge,
  trial: Trial,
  finding: AuditFinding,
): Facts {
  const { kind, clientId, group } = finding;
  const { inject, faults, timedOut, isCapped = false, exitStatus } = trial;
  const hasAwaitedAck = !faults.some((it) => it.isLastWrite && it.clientId === clientId);
  return {
    subject: kind,
    mode,
    fault: inject ?? 'none',
    killed: yesIf(isCapped || (inject === 'killWorker' && faults.length > 0)),
    cutOff: yesIf(timedOut || (exitStatus !== 0 && hasAwaitedAck)),
    keepsRevoked: yesIf(readersOf(trial).some((it) => it.group === group && mayCommitRevoked(it))),
    role: roleOfRefused(baseline, findRefusedWriter(baseline, trial, finding)),
  };
}

/**
 * Returns whether the library can make a correct application commit for a revoked partition. One that fails such a commit
 * itself still has its old assignment while it awaits the SyncGroup response, but already sends the new generation.
 */
function mayCommitRevoked({ library }: Reader): boolean {
  return hasTrait(library, 'keepsRevokedRecords') || hasTrait(library, 'failsCommitsLocally');
}

/** Returns the option that names a finding. */
export function optionFor(
  { options }: Pick<Knowledge, 'options'>,
  finding: Pick<AuditFinding, 'kind' | 'topic'>,
): FactValue<'option'> {
  if (isAccepted(finding, options.accept)) return 'accept';
  return isRequested(finding.kind, options.failOn) ? 'failOn' : 'none';
}

/**
 * Returns `accept` if a run has failed, and has a finding that only `--accept` keeps from failing the job, and that the fault
 * at `point` explains: the finding concerns the client that the fault has hit, and the run without faults does not have it.
 */
function optionAt(known: Knowledge, point: Point, trial: Trial): FactValue<'option'> {
  const fault = faultAt(point, trial);
  if (fault === undefined || fault.isIncomplete || !hasCommandFailed(trial)) return 'none';
  const isHit = ({ topic, group, clientId }: AuditFinding): boolean =>
    topic === topicOf(point.streams[point.index]!) &&
    (fault.reader === undefined
      ? fault.clientId === clientId
      : fault.reader === `${topic} ${group}`);
  const needsNoFault = ({ kind, topic, clientId }: AuditFinding): boolean =>
    known.trials[0]!.audit.accepted.some(
      (it) => it.kind === kind && it.topic === topic && it.clientId === clientId,
    );
  const isExplained = trial.audit.accepted.some(
    (it) =>
      isHit(it) && !needsNoFault(it) && judge(surveyFinding(known, trial, it)).verdict === 'fail',
  );
  return isExplained ? 'accept' : 'none';
}

/** Returns the writer of a finding, if a point has refused its write. */
export function findRefusedWriter(
  { scenes }: Baseline,
  trial: Trial,
  { topic }: AuditFinding,
): RefusedWriter | undefined {
  if (trial.inject !== 'failWrite') return undefined;
  return scenes.flatMap(({ writers }, broker) =>
    writers.flatMap((writer, index) => {
      const hit = faultAt({ broker, index }, trial);
      return hit !== undefined && hit.topic === topic ? [{ broker, writer, hit }] : [];
    }),
  )[0];
}

export function surveyRun({ mode, application }: Knowledge, trial: Trial): Facts {
  const { inject, problem, audit } = trial;
  const ending = problem === null ? 'failed' : 'stalled';
  return {
    subject: 'run',
    mode,
    fault: inject ?? 'none',
    reach: reachOfRun(trial),
    result: hasCommandFailed(trial) ? ending : 'passed',
    compared: yesIf(application.outputs.length > 0),
    doubled: yesIf(audit.risks.some(({ kind }) => kind === 'storedTwice')),
  };
}

/** Returns the facts of a seed's failure before any further run. With `hasFinding`, the audit suggests its cause. */
export function surveySeedFailure(trial: Trial, hasFinding: boolean): Facts {
  const sign = hasFinding ? 'finding' : 'none';
  const reach = reachOfRun(trial);
  return { subject: 'failure', mode: 'seeds', reach, sign, control: 'untried', stalled: 'no' };
}

/** Returns the facts of a check's failure before any further run. */
export function surveyPointFailure(
  known: Knowledge,
  point: Point,
  fault: Fault,
  trial: Trial,
): Facts {
  const sign = signOf(known, point, fault, trial);
  return {
    subject: 'failure',
    mode: known.mode,
    reach: reachOfRun(trial),
    sign,
    control: 'untried',
    option: optionAt(known, point, trial),
    stalled: yesIf(hasStalled(known, point, trial)),
  };
}

/** A run that has failed the check anyway has hidden nothing, so `isRed` rules out a retried test. */
export function surveyPoint(
  known: Knowledge,
  point: Point,
  fault: Fault,
  trial: Trial,
  isRed: boolean,
): Facts {
  const { baseline } = known;
  const hit = faultAt(point, trial);
  if (trial.isCapped) return { subject: 'point', reach: 'capped' };
  if (hit === undefined || hit.isIncomplete)
    return { subject: 'point', reach: hit === undefined ? 'none' : 'begun', fault: point.kind };
  const facts: Facts = {
    subject: 'point',
    reach: hit.reach === 'fetched' ? 'fetched' : hit.isPartial ? 'partial' : 'arrived',
    retried: yesIf(!isRed && mayHaveRetriedTest(baseline, point, fault, hit, trial)),
    fault: point.kind,
    option: optionAt(known, point, trial),
  };
  if (point.kind !== 'failWrite') return facts;
  const { broker, index } = point;
  const writer = baseline.scenes[broker]!.writers[index]!;
  if (hit.isSource) {
    const fate = fateOfSource(known, { broker, writer, hit }, trial);
    const answer = optionFor(known, { kind: 'writeNotRetried', topic: topicOf(writer.name) });
    return { role: 'source', fate, ...facts, ...(fate === 'unknown' && { option: answer }) };
  }
  const isBlamed = trial.audit.risks.some(
    ({ kind, topic }) => kind === 'sendErrorIgnored' && topic === hit.topic,
  );
  // The doubt remains only if the cap has ended the run that was to resolve it.
  if (isBlamed && baseline.isInDoubt(broker, writer)) return { subject: 'point', reach: 'capped' };
  const { name, certainty } = baseline.roleOf(broker, writer);
  return {
    role: certainty === 'possible' ? 'unknown' : name,
    fate: trial.traffic.some((it) => it.unknownFates.includes(hit.topic!)) ? 'unknown' : 'known',
    ...facts,
  };
}

/** A group that has skipped its records, which `--accept` allows, has nothing to commit. */
export function hasStalled({ baseline }: Knowledge, point: Point, trial: Trial): boolean {
  const hit = faultAt(point, trial);
  if (!hit?.isStalled) return false;
  const hasSkipped = trial.audit.accepted.some(
    ({ kind, topic, group }) =>
      (kind === 'offsetReset' || kind === 'restartSkipped') && hit.reader === `${topic} ${group}`,
  );
  return !hasSkipped && baseline.scenes[point.broker]!.readers[point.index]!.committedCount > 0;
}

/** Returns the stalled consumer of a point if it may be a test's own, as one is that only reads a known output. */
export function findStalledObserver({ baseline }: Knowledge, point: Point): Reader | undefined {
  const scene = baseline.scenes[point.broker]!;
  const reader = scene.readers[point.index]!;
  const { name } = roleOfReader(scene, reader, { grown: [], isCopy: false });
  const readsOutput = scene.writers.some(
    (it) => topicOf(it.name) === reader.topic && baseline.isOutput(point.broker, it),
  );
  return name === 'observer' || (name === 'unknown' && readsOutput) ? reader : undefined;
}

/** Returns the test's own consumer that a repeat or a bad record has reached in the `failed` runs, if any. */
export function findReachedObserver(
  { baseline }: Knowledge,
  point: Point,
  fault: Fault,
  failed: readonly Trial[],
): Reader | undefined {
  if (point.kind !== 'redeliver' && point.kind !== 'badRecord') return undefined;
  const scene = baseline.scenes[point.broker]!;
  const reader = scene.readers[point.index]!;
  const grown = failed.flatMap((it) => baseline.grownOutputs(it.traffic)).map((it) => it.before);
  // A second copy in the topic reaches every group.
  const isCopy = fault.type === 'duplicate';
  const reached = isCopy ? scene.readers.filter(({ topic }) => topic === reader.topic) : [reader];
  return reached.find((it) => roleOfReader(scene, it, { grown, isCopy }).name === 'observer');
}

/** Returns whether the repeats of the `failed` runs may also have changed the size of the application's batches. */
export function mayHaveChangedBatches(
  { baseline }: Knowledge,
  point: Point,
  failed: readonly Trial[],
): boolean {
  const scene = baseline.scenes[point.broker]!;
  return (
    point.kind === 'redeliver' &&
    failed.every(({ faults }) => faults.every((it) => it.mayChangeBatches)) &&
    hasSeveralRecords(scene, scene.readers[point.index]!)
  );
}

/** Returns the group to blame. Records are missing only if it has committed them. Otherwise the test has not waited. */
export function findSuspect({ application }: Knowledge, trial: Trial): Reader | undefined {
  const { inject, faults, traffic } = trial;
  const hit = readersOf(trial).filter((reader) =>
    inject === 'killWorker'
      ? !isObserver({ ...traffic[0]!, ...application }, reader)
      : faults.some((it) => it.reader === reader.name),
  );
  return inject === 'redeliver' || inject === 'badRecord' || hit.every((it) => it.isCaughtUp)
    ? hit[0]
    : undefined;
}

/** Returns the output topics that have grown in a run, if all of them have further identical copies. */
export function findCopiedOutputs({ baseline }: Knowledge, { traffic, problem }: Trial): string[] {
  const grown = baseline.grownOutputs(traffic);
  const hasOnlyCopies = grown.every(({ before, after }) => after.copyCount > before.copyCount);
  return hasOnlyCopies && problem === null ? grown.map(({ after }) => topicOf(after.name)) : [];
}

function signOf(known: Knowledge, point: Point, fault: Fault, trial: Trial): FactValue<'sign'> {
  if (fault.type === 'insert') return signOfBadRecord(known, point, trial);
  // An identical copy in an output topic is no fault of a handler.
  if (findCopiedOutputs(known, trial).length > 0)
    return trial.inject === 'redeliver' ? 'outputCopies' : 'copies';
  return signBesideCopies(known, point, fault, trial);
}

/** Returns the explanation of a failure that remains if copies in the output are none. */
export function signBesideCopies(
  known: Knowledge,
  point: Point,
  fault: Fault,
  trial: Trial,
): FactValue<'sign'> {
  if (mayRejectRepeats(known, trial)) return 'copies';
  const reader = findSuspect(known, trial);
  if (reader === undefined) return 'uncommitted';
  if (trial.inject !== 'redeliver' || trial.problem !== null) return 'none';
  const isShort =
    timingOf(fault) === 'lastRecord' ? !reader.isCaughtUp : hasStoppedEarly(known, point, reader);
  return isShort ? 'fixedCount' : 'none';
}

export function signOfBadRecord(known: Knowledge, point: Point, trial: Trial): FactValue<'sign'> {
  const hit = faultAt(point, trial);
  if (hit?.reach === 'committed') return 'movedOn';
  return hit?.isLooping || hasWaited(known, trial) ? 'stuck' : 'failedAtOnce';
}

/** A finding without a refused write has come about by itself, and the audit has judged its writer. */
function roleOfRefused(baseline: Baseline, refused: RefusedWriter | undefined): FactValue<'role'> {
  if (refused === undefined) return 'handler';
  const { broker, writer, hit } = refused;
  if (hit.isSource) return 'source';
  return baseline.isInDoubt(broker, writer) ? 'unknown' : baseline.roleOf(broker, writer).name;
}

/** A retry may rebuild its record, so the usual number of records counts too. */
function fateOfSource(
  known: Knowledge,
  { broker, writer, hit }: RefusedWriter,
  trial: Trial,
): FactValue<'fate'> {
  const { baseline } = known;
  if (hit.isResent || baseline.isComplete(broker, writer, trial.traffic)) return 'known';
  const mayBeTest = baseline.roleOf(broker, writer).name === 'feeder';
  // This run has shorter fetches than the first, so its duration alone can hide a wait.
  const isAwaited = hasWaited(known, trial) || (hit.awaitedMs ?? 0) > WAITED_MS;
  return mayBeTest && hasCommandFailed(trial) && !isAwaited ? 'reported' : 'unknown';
}

function hasWaited({ trials }: Knowledge, { durationMs, problem }: Trial): boolean {
  return problem !== null || durationMs > trials[0]!.durationMs + WAITED_MS;
}

/** A test that forbids repeats is no sign of a loss. */
function mayRejectRepeats({ trials }: Knowledge, trial: Trial): boolean {
  const forbidsRepeats = trials.some(
    (it) => it.inject === 'redeliver' && hasArrived(it) && hasCommandFailed(it),
  );
  return forbidsRepeats && hasSideRepeats(trials, trial);
}

/** Returns whether a fault has repeated records, although no run has shown yet whether the tests tolerate that. */
export function hasUntriedRepeats({ trials }: Knowledge, trial: Trial): boolean {
  const isTried = trials.some((it) => it.inject === 'redeliver' && hasArrived(it));
  return !isTried && hasSideRepeats(trials, trial);
}

function hasSideRepeats([first]: readonly Trial[], { inject, audit }: Trial): boolean {
  return inject !== 'redeliver' && audit.fetchedRecords > first!.audit.fetchedRecords;
}

/** In a test that stops after a number of records, a repeat takes the place of the last one, whatever the handler does. */
function hasStoppedEarly(
  { baseline }: Knowledge,
  { broker, index }: Point,
  { committedCount, isCaughtUp }: Reader,
): boolean {
  return (
    baseline.scenes[broker]!.readers[index]!.committedCount > 1 && committedCount > 0 && !isCaughtUp
  );
}

function reachOfRun(trial: Trial): FactValue<'reach'> {
  if (trial.isCapped) return 'capped';
  if (hasArrived(trial)) return 'arrived';
  return trial.faults.length > 0 ? 'begun' : 'none';
}
