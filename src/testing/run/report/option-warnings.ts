/** Warns of entries of `--fail-on` and `--accept` that have no effect. */
import { formatList } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { isAccepted } from '../../verdict/findings/acceptance.ts';
import type { AuditKind, AuditReport } from '../../verdict/findings/report-types.ts';
import type { AuditSettings } from '../run-settings.ts';

/** A suite can cause a failed write or a rebalance itself, but the audit judges flushes only under `slowAck`. */
const NEEDED_FAULTS: readonly (readonly [AuditKind, string, ChaosKind])[] = [
  ['notFlushed', 'cannot occur', 'slowAck'],
  ['sendErrorIgnored', 'is unlikely', 'failWrite'],
  ['commitNotOwned', 'is unlikely', 'secondMember'],
];

/** Any of the faults suffices. */
const NEEDED_CHECK_FAULTS: readonly (readonly [AuditKind, ...ChaosKind[]])[] = [
  ['consumerStuck', 'badRecord', 'redeliver', 'secondMember', 'rollingRestart'],
  ['writeNotRetried', 'failWrite'],
];

const CHECK_KINDS: readonly AuditKind[] = [
  'notIdempotent',
  'resultMissing',
  'outputRepeated',
  'consumerStuck',
  'writeNotRetried',
];

/** The findings about an application's own code. */
const APPLICATION_KINDS: readonly AuditKind[] = [
  'outputMissing',
  'commitSkipped',
  'commitAhead',
  'commitBehind',
  'commitBackwards',
  'commitNotOwned',
  'sendErrorIgnored',
  'notFlushed',
  ...CHECK_KINDS,
];

export function failOnWarnings(
  { failOn, relations }: AuditSettings,
  injected: readonly ChaosKind[],
  isCheck: boolean,
): string[] {
  const warnings = NEEDED_FAULTS.filter(
    ([kind, , fault]) => failOn.includes(kind) && !injected.includes(fault),
  ).map(
    ([kind, chance, fault]) =>
      `--fail-on ${kind}: this finding ${chance} without ${isCheck ? '' : '--chaos '}--inject ${fault}`,
  );
  if (failOn.includes('outputMissing') && relations.length === 0)
    warnings.push(
      '--fail-on outputMissing: this finding cannot occur without --expect-keys or --expect-values',
    );
  for (const [kind, ...faults] of isCheck ? NEEDED_CHECK_FAULTS : [])
    if (failOn.includes(kind) && !faults.some((it) => injected.includes(it)))
      warnings.push(
        `--fail-on ${kind}: this finding cannot occur without --inject ${faults.join(' or ')}`,
      );
  if (failOn.includes('incomplete') && !isCheck)
    warnings.push('--fail-on incomplete: this result cannot occur without --check');
  for (const kind of isCheck ? [] : CHECK_KINDS)
    if (failOn.includes(kind))
      warnings.push(`--fail-on ${kind}: this finding cannot occur without --check`);
  return warnings;
}

export function acceptWarnings(
  { accept }: AuditSettings,
  { losses, risks, accepted }: AuditReport,
): string[] {
  return accept.flatMap((entry) => {
    const kind = APPLICATION_KINDS.find((it) => it === entry.split(':')[0]);
    if (kind === undefined || accepted.some((it) => isAccepted(it, [entry]))) return [];
    const topics = new Set(
      [...losses, ...risks].filter((it) => it.kind === kind).map((it) => it.topic),
    );
    const hint = topics.size === 0 ? '' : `; that kind was found in ${formatList([...topics])}`;
    return [`--accept ${entry} matched no finding${hint}`];
  });
}
