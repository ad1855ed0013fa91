/** Formats the report of `odradek run --audit`. */

import { formatCount, numberText } from '../../broker/core/why/formatting.ts';
import type { AuditFinding, AuditReport } from '../../testing/audit/core/report-types.ts';
import { printJson } from '../output.ts';
import type { ExitStatus } from './foreground-command.ts';

/** The number of findings of one kind that the text lists. */
const LISTED_MAX = 10;

/** Returns the command's own failure, and otherwise 1 unless the audit was read and has no loss. */
export function statusWithAudit(status: ExitStatus, report: AuditReport | null): ExitStatus {
  return status === 0 && report?.losses.length !== 0 ? 1 : status;
}

/** Resolves when the whole report has left the process, which is about to exit. */
export function printAuditJson(report: object): Promise<void> {
  printJson(report);
  return new Promise((resolve) => process.stdout.write('', () => resolve()));
}

/** Returns the report as text: the findings by kind, each kind with its fix, and a summary in the last line. */
export function auditLines(report: AuditReport): string[] {
  const { losses, risks, accepted, gaps, producedRecords, fetchedRecords } = report;
  const findings = [...losses, ...risks];
  const kinds = new Set(findings.map(({ kind }) => kind));
  const counts = [
    losses.length === 0 ? 'no loss' : formatCount(losses.length, 'loss', 'losses'),
    risks.length === 0 ? 'no risk' : formatCount(risks.length, 'risk'),
    ...(accepted.length === 0 ? [] : [`${accepted.length} accepted`]),
  ];
  const traffic = `${formatCount(producedRecords, 'record')} sent, ${numberText(fetchedRecords)} fetched`;
  return [
    ...[...kinds].flatMap((kind) => kindLines(findings.filter((it) => it.kind === kind))),
    ...gaps.map((gap) => `incomplete: ${gap}`),
    `odradek audit: ${counts.join(', ')} (${traffic})`,
  ];
}

function kindLines(findings: readonly AuditFinding[]): string[] {
  const { kind, severity, fix } = findings[0]!;
  const omittedCount = findings.length - LISTED_MAX;
  return [
    ...findings
      .slice(0, LISTED_MAX)
      .map(({ sentence }) => `${severity.toUpperCase()} ${kind}: ${sentence}`),
    ...(omittedCount > 0 ? [`  and ${omittedCount} more of this kind, which --json lists`] : []),
    `  fix: ${fix}`,
  ];
}
