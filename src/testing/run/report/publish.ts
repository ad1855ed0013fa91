/** Writes the report in the formats that the options ask for. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '../../../base/error-message.ts';
import { UserError } from '../../../base/user-error.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import type { AuditSettings, Printer } from '../run-settings.ts';
import { auditLines, verdictLine } from './audit-text.ts';
import { gitHubAnnotations, gitHubSummary, junitXml } from './ci-formats.ts';
import { acceptWarnings, failOnWarnings } from './option-warnings.ts';
import { reportText } from './report-text.ts';
import { type Check, checksOf, type Verdict } from './verdict.ts';

/** Whether the job fails, and the line that says so if only `--fail-on` makes it fail. */
export type Job = { readonly fails: boolean; readonly failOnLines: readonly string[] };

/** A report in the forms for people and for CI systems. */
export type Rendering = {
  readonly lines: readonly string[];
  /** The name of the JUnit suite. */
  readonly suite: string;
  /** The verdict, in one line. */
  readonly summary: string;
  /** The test cases, which are also the rows of GitHub's job summary. */
  readonly cases: readonly Check[];
  readonly annotations: readonly Check[];
  /** The text that accompanies the cases. */
  readonly details: readonly string[];
};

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
  const suite = isCheck ? 'odradek check' : 'odradek audit';
  if (junitFile !== null) write(junitFile, junitXml([check], check.text, suite), 'w');
}

/** Publishes the report of `--audit` or `--chaos`. `lastLines` end the text form. */
export function publishReport(
  verdict: Verdict,
  failure: string | null,
  lastLines: readonly string[],
  settings: AuditSettings,
  printer: Printer,
): Promise<boolean> {
  const cases = checksOf(verdict, failure, settings.failOn);
  const render = ({ failOnLines }: Job): Rendering => ({
    lines: [...auditLines(verdict), ...lastLines, ...failOnLines],
    suite: 'odradek audit',
    summary: verdictLine(verdict),
    cases,
    annotations: cases,
    details: [],
  });
  return publish(verdict, failure, render, settings, printer);
}

/** Returns whether the job fails, when the whole report has left the process. `failure` describes a failed run. */
export async function publish(
  verdict: Verdict,
  failure: string | null,
  render: (job: Job) => Rendering,
  settings: AuditSettings,
  printer: Printer,
): Promise<boolean> {
  const { failOn, isJson, junitFile, isGitHub } = settings;
  const failsWith = (kinds: readonly string[]): boolean =>
    checksOf(verdict, failure, kinds).some((it) => it.fails);
  const fails = failsWith(failOn);
  const failOnLines =
    fails && !failsWith([]) ? [`odradek: failed because of --fail-on ${failOn.join(',')}`] : [];
  const { lines, suite, summary, cases, annotations, details } = render({ fails, failOnLines });
  warn(printer, acceptWarnings(settings, verdict));
  if (isJson) printer.json(verdict);
  const text = (isJson ? failOnLines : lines).join('\n');
  if (text !== '') printer.note(text);
  if (junitFile !== null)
    write(junitFile, junitXml(cases, [...details, summary].join('\n'), suite), 'w');
  if (isGitHub) {
    for (const line of gitHubAnnotations(annotations)) printer.annotate(line);
    const file = process.env['GITHUB_STEP_SUMMARY'];
    if (file) write(file, gitHubSummary(cases, summary, details), 'a');
  }
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve));
  return fails;
}

function warn(printer: Printer, warnings: readonly string[]): void {
  for (const warning of warnings) printer.note(`odradek: ${reportText(warning)}`);
}

function write(file: string, text: string, flag: 'w' | 'a'): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { flag });
  } catch (error) {
    throw new UserError(`cannot write the report to ${file}: ${messageOf(error)}`);
  }
}
