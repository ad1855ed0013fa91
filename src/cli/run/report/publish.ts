/** Writes the report in the formats that the options ask for. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '../../../base/error-message.ts';
import { UserError } from '../../../base/user-error.ts';
import type { ChaosKind } from '../../../testing/chaos/core/chaos-kinds.ts';
import { printableText, printJson, printNote } from '../../output.ts';
import type { AuditSettings } from '../audit-options.ts';
import { auditLines, verdictLine } from './audit-text.ts';
import { gitHubAnnotations, gitHubSummary, junitXml } from './ci-formats.ts';
import { acceptWarnings, failOnWarnings } from './option-warnings.ts';
import { checksOf, type Verdict } from './verdict.ts';

/** Fails early if the JUnit file cannot be written, and keeps an earlier report from standing for a run that breaks off. */
export function beginReport(settings: AuditSettings, injected: readonly ChaosKind[] = []): void {
  const { junitFile } = settings;
  warn(failOnWarnings(settings, injected));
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
): Promise<boolean> {
  const { failOn, isJson, junitFile, isGitHub } = settings;
  const checks = checksOf(verdict, failure, failOn);
  const fails = checks.some((it) => it.fails);
  warn(acceptWarnings(settings, verdict));
  if (isJson) printJson(verdict);
  else printNote([...auditLines(verdict), ...lastLines].join('\n'));
  if (fails && failure === null && verdict.losses.length === 0)
    printNote(`odradek: failed because of --fail-on ${failOn.join(',')}`);
  if (junitFile !== null) write(junitFile, junitXml(checks, verdictLine(verdict)), 'w');
  if (isGitHub) {
    for (const line of gitHubAnnotations(checks)) printNote(line);
    const file = process.env['GITHUB_STEP_SUMMARY'];
    if (file) write(file, gitHubSummary(checks, verdictLine(verdict)), 'a');
  }
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve));
  return fails;
}

function warn(warnings: readonly string[]): void {
  for (const warning of warnings) printNote(`odradek: ${printableText(warning)}`);
}

function write(file: string, text: string, flag: 'w' | 'a'): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag });
  } catch (error) {
    throw new UserError(`cannot write the report to ${file}: ${messageOf(error)}`);
  }
}
