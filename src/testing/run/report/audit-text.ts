/** Formats the report of an audit as text. */

import { formatCount, numberText } from '../../../broker/core/why/formatting.ts';
import { isQuestion } from '../../verdict/findings/acceptance.ts';
import { reportText } from './report-text.ts';
import { findingText, type RunFinding, type Verdict } from './verdict.ts';

/** The number of findings of one kind that the text lists. */
const LISTED_MAX = 10;

export function auditLines(verdict: Verdict): string[] {
  const { losses, risks, gaps } = verdict;
  return [
    ...findingLines([...losses, ...risks]),
    ...gaps.map((gap) => `incomplete: ${reportText(gap)}`),
    verdictLine(verdict),
  ];
}

export function verdictLine(verdict: Verdict): string {
  const { losses, risks, accepted, untested, producedRecords, fetchedRecords } = verdict;
  const counts = [
    losses.length === 0 ? 'no loss' : formatCount(losses.length, 'loss', 'losses'),
    risks.length === 0 ? 'no risk' : formatCount(risks.length, 'risk'),
    ...(accepted.length === 0 ? [] : [`${accepted.length} accepted`]),
  ];
  const hasFindings = losses.length + risks.length + accepted.length > 0;
  const parts =
    untested === null
      ? counts
      : [...(hasFindings ? counts : []), `not tested, because ${untested}`];
  const traffic = `${formatCount(producedRecords, 'record')} sent, ${numberText(fetchedRecords)} fetched`;
  const runCount = verdict.chaos?.runs.length ?? 1;
  const scope = runCount > 1 ? ` in one of ${numberText(runCount)} runs` : '';
  return `odradek audit: ${parts.join(', ')} (${traffic}${scope})`;
}

function labelOf({ kind, severity, fails }: RunFinding): string {
  if (fails !== false) return severity.toUpperCase();
  return isQuestion(kind) ? 'QUESTION' : 'NOTE';
}

/** Lists the findings by kind, each kind with its fixes. */
export function findingLines(findings: readonly RunFinding[]): string[] {
  return [...new Set(findings.map(({ kind }) => kind))].flatMap((kind) => {
    const ofKind = findings.filter((it) => it.kind === kind);
    const listed = ofKind.slice(0, LISTED_MAX);
    const omittedCount = ofKind.length - listed.length;
    return [
      ...listed.map((it) => `${labelOf(it)} ${kind}: ${reportText(findingText(it))}`),
      ...(omittedCount > 0 ? [`  and ${omittedCount} more of this kind, which --json lists`] : []),
      ...new Set(
        listed
          .filter((it) => it.fails !== false || isQuestion(kind))
          .map(({ fix }) => `  fix: ${fix}`),
      ),
    ];
  });
}
