/** Accepts known findings, which are given as `KIND` or `KIND:TOPIC`. */
import type { AuditFinding, AuditKind } from './report-types.ts';

/** The kinds, in the order of a report. */
export const AUDIT_KINDS: readonly AuditKind[] = [
  'sequenceReused',
  'offsetReset',
  'refusedWithoutAck',
  'outputMissing',
  'notResent',
  'storedTwice',
  'restartSkipped',
  'keySplit',
  'transactionAbandoned',
  'abortedRead',
  'commitSkipped',
  'commitAhead',
  'commitBehind',
  'commitBackwards',
  'commitNotOwned',
  'sendErrorIgnored',
  'notFlushed',
  'notIdempotent',
  'resultMissing',
  'outputRepeated',
  'consumerStuck',
  'writeNotRetried',
];

/** A question fails a job only if `--fail-on` names its kind. */
export function isQuestion(kind: AuditKind): boolean {
  return kind === 'writeNotRetried';
}

const PATTERN = /^(\w+)(?::(?=.)([\w.-]*)(\*?))?$/;

/** Returns why `text` is invalid, or null. */
export function findAcceptanceError(text: unknown): string | null {
  const [, kind = ''] = (typeof text === 'string' && PATTERN.exec(text)) || [];
  if (AUDIT_KINDS.includes(kind as AuditKind)) return null;
  return `expected KIND, KIND:TOPIC or KIND:PREFIX*, where KIND is one of ${AUDIT_KINDS.join(', ')}`;
}

/** The entries of `--accept` and `--fail-on`. */
export type FindingOptions = {
  readonly accept: readonly string[];
  readonly failOn: readonly string[];
};

/** Returns whether `--fail-on` names a risk of this kind. */
export function isRequested(kind: AuditKind, failOn: readonly string[]): boolean {
  return failOn.includes(kind) || (failOn.includes('risk') && !isQuestion(kind));
}

export function isAccepted(
  { kind, topic }: Pick<AuditFinding, 'kind' | 'topic'>,
  accept: readonly string[],
): boolean {
  return accept.some((text) => {
    const [, wanted, name, star] = PATTERN.exec(text)!;
    if (wanted !== kind) return false;
    return name === undefined || (star === '' ? topic === name : topic.startsWith(name));
  });
}
