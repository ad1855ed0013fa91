/** Publishes the verdict of `odradek run --check`, and what it has covered. */
import { durationText, formatCount, formatList } from '../../../broker/core/why/formatting.ts';
import { topicOf } from '../../chaos/core/aim.ts';
import type { ChaosKind } from '../../chaos/core/chaos-kinds.ts';
import { findObserverSign } from '../../chaos/core/observers.ts';
import { isCarelessFeeder } from '../../chaos/core/points.ts';
import { failureText, faultLines } from '../campaign/chaos-report.ts';
import { publishReport } from '../report/publish.ts';
import { checksOf } from '../report/verdict.ts';
import type { CampaignSettings, CheckSettings } from '../run-settings.ts';
import type { CheckRuns } from './check-runs.ts';
import type { PointResult } from './point-queue.ts';

export function coverageText(points: readonly PointResult[]): string {
  return `${points.filter((it) => it.isCovered).length} of ${formatCount(points.length, 'point')}`;
}

/** Returns whether the job fails. */
export function publishCheck(
  runs: CheckRuns,
  points: readonly PointResult[],
  interruption: string | null,
  settings: CampaignSettings,
  check: CheckSettings,
): Promise<boolean> {
  const { all, red } = runs;
  const first = all[0]!;
  const broken = failureText(first);
  const failure = interruption ?? (broken === null ? first.untested : `without faults, ${broken}`);
  const isComplete = red === null && failure === null;
  const report = runs.findings.report();
  const command = red && check.commandOf(kindsToRepeat(runs));
  const verdict = {
    ...(red ?? first).audit,
    ...report,
    gaps: [
      ...report.gaps,
      ...new Set(trafficGaps(runs)),
      ...pointGaps(points, isComplete ? check.budgetMs : null),
    ],
    untested: isComplete ? findUntested(points, check.namedKinds) : first.untested,
    chaos: {
      points,
      command,
      runs: all.map(({ inject, exitStatus, durationMs, faults }) => ({
        inject,
        exitStatus,
        durationMs,
        faults,
      })),
    },
  };
  const fails = checksOf(verdict, failure, settings.audit.failOn).some((it) => it.fails);
  const ending =
    failure === null ? (red === null ? '' : ', and stopped at the first failure') : `; ${failure}`;
  const lines = [
    ...(red === null || red.faults.length === 0
      ? []
      : ['The faults of the failed run:', ...faultLines(red)]),
    ...(command === null ? [] : [`To repeat it: ${command}`]),
    `odradek check: ${fails ? 'FAILED' : 'passed'} for ${check.isExactlyOnce ? 'exactly' : 'at-least'}-once delivery: ` +
      `covered ${coverageText(points)} in ${formatCount(all.length, 'run')}${ending}`,
  ];
  return publishReport(verdict, failure, lines, settings.audit, settings.printer);
}

function kindsToRepeat({ triedKind: inject, baseline }: CheckRuns): ChaosKind[] {
  if (inject === null) return [];
  return inject === 'failWrite' && baseline.hasLearned ? ['redeliver', inject] : [inject];
}

function findUntested(points: readonly PointResult[], named: readonly ChaosKind[]): string | null {
  if (!points.some((it) => it.isCovered)) return 'no point was covered';
  const missed = named.filter((kind) => {
    const own = points.filter((it) => it.kind === kind);
    return own.length > 0 && !own.some((it) => it.isCovered);
  });
  return missed.length === 0 ? null : `no point of ${formatList(missed)} was covered`;
}

function trafficGaps({ baseline, application }: CheckRuns): string[] {
  return baseline.traffic.flatMap((traffic) => [
    ...traffic.gaps,
    ...traffic.writers
      .filter((it) => isCarelessFeeder({ ...traffic, ...application }, it))
      .map(
        ({ name }) =>
          `the writes to ${topicOf(name)} have acks=0 and can be lost, but get no faults, because they seem to be a test's input`,
      ),
    ...traffic.readers.flatMap((it) => {
      const sign = findObserverSign({ ...traffic, ...application }, it);
      return sign === null
        ? []
        : [
            `group ${it.group} on ${it.topic} gets no faults, because it ${sign}, as a test's own consumer does`,
          ];
    }),
  ]);
}

/** `budgetMs` is null if something else has ended the check early. */
function pointGaps(points: readonly PointResult[], budgetMs: number | null): string[] {
  const untried = budgetMs === null ? null : `not tried within --budget ${durationText(budgetMs)}`;
  const byCause = new Map<string, PointResult[]>();
  for (const it of points) {
    const key = `${it.title} ${it.reason}`;
    if (!it.isCovered && (it.reason ?? untried) !== null)
      byCause.set(key, [...(byCause.get(key) ?? []), it]);
  }
  return [...byCause.values()].map((same) => {
    const { title, kind, reason } = same[0]!;
    return `${title} (${kind}), for ${formatList([...new Set(same.map(({ place }) => place))])}: ${reason ?? untried}`;
  });
}
