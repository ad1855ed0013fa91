/** The result of `odradek run --audit` or `--chaos`, and what in it fails the job. */

import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { isRequested } from '../../verdict/findings/acceptance.ts';
import type { AuditFinding, AuditReport } from '../../verdict/findings/report-types.ts';

/** Under chaos, a finding names the first run that had it. Its seed is null for the run without faults. */
export type RunFinding = AuditFinding & {
  readonly broker?: string;
  readonly seed?: number | null | undefined;
  /** Under `--check`, whether the finding fails the job. */
  readonly fails?: boolean;
  readonly inject?: ChaosKind | null;
};

export type Verdict = AuditReport & {
  /** Why nothing was tested, or null. */
  readonly untested: string | null;
  /** Under chaos, the findings are those of all runs, and the record counts are those of the worst one. */
  readonly chaos?: { readonly runs: readonly unknown[] };
  readonly check?: { readonly untriedKinds: readonly ChaosKind[] };
};

/** One entry of a report for a CI system. */
export type Check = {
  readonly title: string;
  readonly text: string;
  readonly fails: boolean;
  /** Without this field, an entry that does not fail the job is a warning, and a skipped test. */
  readonly level?: 'passed' | 'note';
  /** Default: 0, for an entry that has no run of its own. */
  readonly durationMs?: number;
};

export function isFailing(
  { kind, severity, fails }: RunFinding,
  failOn: readonly string[],
): boolean {
  return fails ?? (severity === 'loss' || isRequested(kind, failOn));
}

export function runName({ seed, inject }: Pick<RunFinding, 'seed' | 'inject'>): string {
  if (seed === null) return 'without faults';
  return (inject ?? 'rollingRestart') === 'rollingRestart'
    ? `seed ${seed}`
    : `seed ${seed} of ${inject}`;
}

export function findingText(finding: RunFinding): string {
  return finding.seed === undefined
    ? finding.sentence
    : `${finding.sentence} [${runName(finding)}]`;
}

/** `failure` describes a run that has failed for another reason than a finding. */
export function checksOf(
  { losses, risks, gaps, untested, check }: Verdict,
  failure: string | null,
  failOn: readonly string[],
): Check[] {
  // A check that has tested nothing is incomplete too.
  const isShort = check !== undefined && (check.untriedKinds.length > 0 || untested !== null);
  return [
    ...[...losses, ...risks].map((it) => ({
      title: `${it.severity} ${it.kind} in ${it.topic}-${it.partition}`,
      text: `${findingText(it)}\nfix: ${it.fix}`,
      fails: isFailing(it, failOn),
    })),
    ...(failure === null ? [] : [{ title: 'failed run', text: failure, fails: true }]),
    ...(untested === null
      ? []
      : [{ title: 'not tested', text: untested, fails: failOn.includes('untested') }]),
    ...(isShort
      ? [{ title: 'incomplete check', text: '', fails: failOn.includes('incomplete') }]
      : []),
    ...gaps.map((text) => ({ title: 'incomplete', text, fails: false })),
  ];
}
