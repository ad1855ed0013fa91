/** Publishes the verdict of `odradek run --check`, and what it has covered. */
import { durationText, formatCount, formatList } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import type { Trial } from '../../verdict/judge/trial.ts';
import type { Baseline } from '../../verdict/model/baseline.ts';
import { isCarelessFeeder, roleOfReader } from '../../verdict/model/roles.ts';
import { type Scene, topicOf } from '../../verdict/model/traffic.ts';
import type { PointState } from '../../verdict/search/point-queue.ts';
import type { Point } from '../../verdict/search/points.ts';
import type { CampaignSettings, CheckSettings } from '../run-settings.ts';
import { coverageText } from './check-text.ts';
import type { DistinctFindings } from './distinct-findings.ts';
import { publishReport } from './publish.ts';
import { failureText, faultLines } from './seeds-text.ts';
import { checksOf } from './verdict.ts';

type CheckResult = {
  readonly trials: readonly Trial[];
  readonly baseline: Baseline;
  readonly findings: DistinctFindings;
  /** The first run with a finding that fails the job. */
  readonly red: Trial | null;
  readonly triedKind: ChaosKind | null;
  readonly states: readonly PointState[];
};

/** A point as `--json` lists it. */
type PointResult = Pick<Point, 'kind' | 'title' | 'place'> & {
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
  const { trials: all, red, states } = result;
  const points = states.map(resultOf);
  const first = all[0]!;
  const broken = failureText(first);
  const failure = interruption ?? (broken === null ? first.untested : `without faults, ${broken}`);
  const isComplete = red === null && failure === null;
  const report = result.findings.report();
  const command = red && check.commandOf(kindsToRepeat(result));
  const verdict = {
    ...(red ?? first).audit,
    ...report,
    gaps: [
      ...report.gaps,
      ...new Set(result.baseline.scenes.flatMap(sceneGaps)),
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
      `covered ${coverageText(states)} in ${formatCount(all.length, 'run')}${ending}`,
  ];
  return publishReport(verdict, failure, lines, settings.audit, settings.printer);
}

function resultOf({
  point: { kind, title, place },
  isCovered,
  miss,
  isSuspect,
}: PointState): PointResult {
  const reason = isSuspect
    ? 'inconclusive: the command failed in a run with several points'
    : (miss?.text ?? null);
  return { kind, title, place, isCovered, reason };
}

function kindsToRepeat({ triedKind: inject, baseline }: CheckResult): ChaosKind[] {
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

function sceneGaps(scene: Scene): string[] {
  return [
    ...scene.gaps,
    ...scene.writers
      .filter((it) => isCarelessFeeder(scene, it))
      .map(
        ({ name }) =>
          `the writes to ${topicOf(name)} have acks=0 and can be lost, but get no faults, because they seem to be a test's input`,
      ),
    ...scene.readers.flatMap((it) => {
      const { name, reason } = roleOfReader(scene, it);
      if (name !== 'observer') return [];
      const sign =
        reason === 'leavesWithoutCommit'
          ? 'leaves without a commit'
          : "only reads another group's output";
      return [
        `group ${it.group} on ${it.topic} gets no faults, because it ${sign}, as a test's own consumer does`,
      ];
    }),
  ];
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
