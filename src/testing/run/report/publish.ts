/** Writes the report in the formats that the options ask for. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '../../../base/error-message.ts';
import { printableText } from '../../../base/text/printable-text.ts';
import { UserError } from '../../../base/user-error.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import type { AuditSettings, Printer } from '../run-settings.ts';
import { auditLines, verdictLine } from './audit-text.ts';
import { gitHubAnnotations, gitHubSummary, junitXml } from './ci-formats.ts';
import { acceptWarnings, failOnWarnings } from './option-warnings.ts';
import { checksOf, type Verdict } from './verdict.ts';

/** Fails early if the JUnit file cannot be written, and keeps an earlier report from standing for a run that breaks off. */
export function beginReport(
  settings: AuditSettings,
  printer: Printer,
  injected: readonly ChaosKind[] = [],
  isCheck: boolean = false,
): void {
  const { junitFile } = settings;
  warn(printer, failOnWarnings(settings, injected, isCheck));
  const check = { title: 'failed run', text: 'odradek run did not finish', fails: true };
  if (junitFile !== null) write(junitFile, junitXml([check], check.text), 'w');
}

/**
 * Returns whether the job fails, when the whole report has left the process. `failure` describes a failed run, and
 * `lastLines` end the text form.
 */
export async function publishReport(
  verdict: Verdict,
  failure: string | null,
  lastLines: readonly string[],
  settings: AuditSettings,
  printer: Printer,
): Promise<boolean> {
  const { failOn, isJson, junitFile, isGitHub } = settings;
  const checks = checksOf(verdict, failure, failOn);
  const fails = checks.some((it) => it.fails);
  warn(printer, acceptWarnings(settings, verdict));
  if (isJson) printer.json(verdict);
  else printer.note([...auditLines(verdict), ...lastLines].join('\n'));
  if (fails && !checksOf(verdict, failure, []).some((it) => it.fails))
    printer.note(`odradek: failed because of --fail-on ${failOn.join(',')}`);
  if (junitFile !== null) write(junitFile, junitXml(checks, verdictLine(verdict)), 'w');
  if (isGitHub) {
    for (const line of gitHubAnnotations(checks)) printer.note(line);
    const file = process.env['GITHUB_STEP_SUMMARY'];
    if (file) write(file, gitHubSummary(checks, verdictLine(verdict)), 'a');
  }
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve));
  return fails;
}

function warn(printer: Printer, warnings: readonly string[]): void {
  for (const warning of warnings) printer.note(`odradek: ${printableText(warning)}`);
}

function write(file: string, text: string, flag: 'w' | 'a'): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag });
  } catch (error) {
    throw new UserError(`cannot write the report to ${file}: ${messageOf(error)}`);
  }
}
