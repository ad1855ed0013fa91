/** Publishes the verdict of `odradek run --check`, and what it has covered. */

import { groupBy } from '../../../base/collections/maps.ts';
import { durationText, formatCount, formatList } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { yesIf } from '../../verdict/judge/facts.ts';
import type { CheckVerdict } from '../../verdict/judge/reasons.ts';
import { judge } from '../../verdict/judge/table.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import type { Baseline } from '../../verdict/model/baseline.ts';
import { shapeOf } from '../../verdict/model/name-matcher.ts';
import { isCarelessFeeder, roleOfReader } from '../../verdict/model/roles.ts';
import { type Scene, topicOf } from '../../verdict/model/traffic.ts';
import type { PointState } from '../../verdict/search/point-queue.ts';
import type { Point } from '../../verdict/search/points.ts';
import type { CampaignSettings, CheckSettings } from '../run-settings.ts';
import { explainRun } from './check-failure.ts';
import { type CheckReport, renderCheck } from './check-rendering.ts';
import { coverageText, missText } from './check-text.ts';
import type { DistinctFindings } from './distinct-findings.ts';
import { findNeverTried } from './never-tried.ts';
import { pointResults, type SettledAttempt } from './point-results.ts';
import { publish } from './publish.ts';
import { reportText } from './report-text.ts';
import { failureText } from './seeds-text.ts';
import type { RunFinding } from './verdict.ts';

type CheckResult = {
  readonly trials: readonly Trial[];
  readonly attempts: readonly SettledAttempt[];
  readonly baseline: Baseline;
  readonly findings: DistinctFindings;
  /** The first run with a finding that fails the job. */
  readonly red: Trial | null;
  readonly triedKind: ChaosKind | null;
  readonly states: readonly PointState[];
};

/** A point as `--json` lists it. */
type ListedPoint = Pick<Point, 'kind' | 'title' | 'place'> & {
  readonly isCovered: boolean;
  /** Why the point is not covered. Null if it is, or if no run has tried it. */
  readonly reason: string | null;
};

/** Returns whether the job fails. */
export function publishCheck(
  result: CheckResult,
  interruption: string | null,
  settings: CampaignSettings,
  check: CheckSettings,
): Promise<boolean> {
  const { trials, red, states, baseline } = result;
  const points = states.map(listed);
  const first = trials[0]!;
  const broken = failureText(first);
  const failure = interruption ?? (broken === null ? first.untested : `without faults, ${broken}`);
  const isComplete = red === null && failure === null;
  const found = result.findings.report();
  const failing = [...found.losses, ...found.risks].filter((it: RunFinding) => it.fails);
  const results = pointResults(states, result.attempts, baseline.scenes, failing);
  const untested = isComplete ? findUntested(points, check.namedKinds) : first.untested;
  const command = red && check.commandOf(kindsToRepeat(result));
  const gaps = (ofScene: (scene: Scene) => string[], budgetMs: number | null): string[] => [
    ...found.gaps,
    ...new Set(baseline.scenes.flatMap(ofScene)),
    ...pointGaps(points, budgetMs),
  ];
  const untriedKinds = findUntriedKinds(result);
  const verdict = judge({
    subject: 'check',
    red: yesIf(red !== null),
    ending: interruption !== null ? 'interrupted' : failure === null ? 'finished' : 'broken',
    covered: yesIf(untested === null),
    tried: yesIf(untriedKinds.length === 0),
  }).reason as CheckVerdict;
  const stop = red === null ? '' : ', and stopped at the first failure';
  const reason = failure ?? untested;
  const ending = reason === null ? stop : `; ${reportText(reason)}`;
  const report: CheckReport = {
    verdict,
    promise: check.isExactlyOnce ? 'exactly-once' : 'at-least-once',
    coverage: `covered ${coverageText(states)} in ${formatCount(trials.length, 'run')}${ending}`,
    durationMs: trials.reduce((sum, it) => sum + it.durationMs, 0),
    shortfall: isComplete ? shortfallText(untriedKinds, check.budgetMs) : null,
    findings: shownFindings([...found.losses, ...found.risks], result),
    // The list of what was never tried names the observers, and the points for which the budget had no time.
    gaps: gaps(sceneGaps, null),
    results,
    neverTried: isComplete ? findNeverTried(baseline.scenes, results, check.kinds) : [],
    red: red && { trial: red, failure: explainRun(red, failing), command: command! },
  };
  const json = {
    ...(red ?? first).audit,
    ...found,
    gaps: gaps((it) => [...sceneGaps(it), ...observerGaps(it)], isComplete ? check.budgetMs : null),
    untested,
    chaos: { points, command, runs: trials.map(listedRun) },
    check: {
      // This value is older than `untriedKinds`, and programs match on it.
      verdict: verdict === 'incomplete' ? 'noBugFound' : verdict,
      untriedKinds,
      outcomes: results.map(({ outcome }) => outcome),
      neverTried: report.neverTried,
      failure: report.red?.failure ?? null,
    },
  };
  return publish(
    json,
    failure,
    (job) => renderCheck(report, job),
    settings.audit,
    settings.printer,
  );
}

/** A duplicate in the input is shown only if the check has failed, because it may then be the cause. */
function shownFindings(all: readonly RunFinding[], { red, baseline }: CheckResult): RunFinding[] {
  return all.filter((it) => red !== null || !isDuplicateOfInput(baseline, it));
}

/** The check loses the acknowledgements of a test's own producer on purpose, to give the application a record twice. */
function isDuplicateOfInput(baseline: Baseline, { kind, topic, clientId }: RunFinding): boolean {
  if (kind !== 'storedTwice') return false;
  const name = `${topic} ${clientId}`;
  const rolesOf = (matches: (other: string) => boolean): string[] =>
    baseline.scenes.flatMap(({ writers }, broker) =>
      writers.filter((it) => matches(it.name)).map((it) => baseline.roleOf(broker, it).name),
    );
  const exact = rolesOf((it) => it === name);
  const roles = exact.length > 0 ? exact : rolesOf((it) => shapeOf(it) === shapeOf(name));
  return roles.length > 0 && roles.every((it) => it === 'feeder');
}

function listed(state: PointState): ListedPoint {
  const { kind, title, place } = state.point;
  return { kind, title, place, isCovered: state.isCovered, reason: missText(state) };
}

function listedRun({ inject, exitStatus, durationMs, faults }: Trial): object {
  return { inject, exitStatus, durationMs, faults };
}

function findUntriedKinds({ states, attempts }: CheckResult): ChaosKind[] {
  const tried = attempts.map(({ points }) => points[0]!.kind);
  return [...new Set(states.map(({ point }) => point.kind))].filter((it) => !tried.includes(it));
}

function shortfallText(untried: readonly ChaosKind[], budgetMs: number): string | null {
  if (untried.length === 0) return null;
  const cause = `--budget ${durationText(budgetMs)} left no time for ${untried.join(', ')}`;
  return `the check is incomplete, because ${cause}: check one short test`;
}

function kindsToRepeat({ triedKind: inject, baseline }: CheckResult): ChaosKind[] {
  if (inject === null) return [];
  return inject === 'failWrite' && baseline.hasLearned ? ['redeliver', inject] : [inject];
}

function findUntested(points: readonly ListedPoint[], named: readonly ChaosKind[]): string | null {
  if (!points.some((it) => it.isCovered)) return 'no point was covered';
  const missed = named.flatMap((kind): string[] => {
    const own = points.filter((it) => it.kind === kind);
    if (own.length > 0 && !own.some((it) => it.isCovered)) return [kind];
    // A consumer that skips a malformed value may still die of a tombstone, so each value must be covered.
    const values = [...groupBy(kind === 'badRecord' ? own : [], ({ title }) => title)]
      .filter(([, same]) => !same.some((it) => it.isCovered))
      .map(([title]) => title);
    return values.length === 0 ? [] : [`${kind} with ${values.join(' or ')}`];
  });
  return missed.length === 0 ? null : `no point of ${formatList(missed)} was covered`;
}

function sceneGaps(scene: Scene): string[] {
  return [
    ...scene.gaps,
    ...scene.writers
      .filter((it) => isCarelessFeeder(scene, it))
      .map(
        ({ name }) =>
          `the writes to ${topicOf(name)} have acks=0 and can be lost, but get no faults, because they seem to be a test's input`,
      ),
  ];
}

function observerGaps(scene: Scene): string[] {
  return scene.readers.flatMap((it) => {
    const { name, reason } = roleOfReader(scene, it);
    if (name !== 'observer') return [];
    const sign =
      reason === 'leavesWithoutCommit'
        ? 'leaves without a commit'
        : "only reads another group's output";
    return [
      `group ${it.group} on ${it.topic} gets no faults, because it ${sign}, as a test's own consumer does`,
    ];
  });
}

/** Without `budgetMs`, the points that no run has tried are left out. */
function pointGaps(points: readonly ListedPoint[], budgetMs: number | null): string[] {
  const untried = budgetMs === null ? null : `not tried within --budget ${durationText(budgetMs)}`;
  const gaps = points.filter((it) => !it.isCovered && (it.reason ?? untried) !== null);
  const byCause = groupBy(gaps, (it) => `${it.title} ${it.reason}`);
  return [...byCause.values()].map((same) => {
    const { title, kind, reason } = same[0]!;
    return `${title} (${kind}), for ${formatList([...new Set(same.map(({ place }) => place))])}: ${reason ?? untried}`;
  });
}
