/** Formats a report as JUnit XML, and for GitHub Actions. Client ids and group ids are arbitrary text. */

import { reportText } from './report-text.ts';
import type { Check } from './verdict.ts';

/** GitHub limits a job summary to 1 MiB, and shows few annotations. */
const GITHUB_CHECKS_MAX = 100;
/** GitHub keeps 4,096 characters of an annotation. */
const ANNOTATION_LENGTH_MAX = 4000;

/** A warning is a skipped test, which CI systems show without turning red. */
export function junitXml(
  checks: readonly Check[],
  summary: string,
  suite: string = 'odradek audit',
): string {
  const failureCount = checks.filter(({ fails }) => fails).length;
  const skippedCount = checks.filter(({ fails, level }) => !fails && level !== 'passed').length;
  const counts = `tests="${checks.length || 1}" failures="${failureCount}" errors="0" skipped="${skippedCount}"`;
  const total = timeOf(checks.reduce((sum, { durationMs = 0 }) => sum + durationMs, 0));
  const cases = checks.map(({ title, text, fails, level, durationMs = 0 }, at) => {
    const tag = fails ? 'failure' : 'skipped';
    const result =
      level === 'passed'
        ? ''
        : `<${tag} message="${markup(text.split('\n')[0]!)}">${markup(text)}</${tag}>`;
    return `    <testcase classname="odradek" ${timeOf(durationMs)} name="${at + 1}: ${markup(title)}">${result}</testcase>`;
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${total}>`,
    `  <testsuite name="${suite}" ${counts} ${total}>`,
    ...(cases.length > 0
      ? cases
      : ['    <testcase classname="odradek" name="no loss, no risk" time="0"/>']),
    `    <system-out>${markup(summary)}</system-out>`,
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n');
}

export function gitHubAnnotations(checks: readonly Check[]): string[] {
  return mostImportant(checks).map(({ title, text, fails, level }) => {
    const command = fails ? 'error' : level === 'note' ? 'notice' : 'warning';
    const property = reportText(`Odradek: ${title}`).replace(/[%:,\p{Cc}]/gu, encodeURIComponent);
    return `::${command} title=${property}::${shortened(printableLines(text)).replace(/[%\n]/g, encodeURIComponent)}`;
  });
}

/** The table is one HTML block, in which GitHub interprets no Markdown. */
export function gitHubSummary(
  checks: readonly Check[],
  summary: string,
  details: readonly string[] = [],
): string {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((it) => `<${tag}>${markup(it).replaceAll('\n', '<br>')}</${tag}>`).join('')}</tr>`;
  const rows = mostImportant(checks).map((it) =>
    row('td', [it.fails ? 'yes' : 'no', it.title, it.text]),
  );
  const table = ['<table>', row('th', ['Fails the job', 'Subject', 'Result']), ...rows, '</table>'];
  const omitted =
    checks.length > rows.length ? [`<p>and ${checks.length - rows.length} more</p>`] : [];
  const text =
    details.length === 0
      ? []
      : [`<pre>${markup(details.join('\n')).replaceAll('\n', '<br>')}</pre>`];
  return [
    `<h3>${markup(summary)}</h3>`,
    ...text,
    ...(rows.length > 0 ? table : []),
    ...omitted,
    '\n',
  ].join('\n');
}

function timeOf(durationMs: number): string {
  return `time="${durationMs / 1000}"`;
}

/** Cuts the middle out of a long text, because it begins with the finding, and ends with the command that repeats it. */
function shortened(text: string): string {
  if (text.length <= ANNOTATION_LENGTH_MAX) return text;
  const last = text.slice(text.lastIndexOf('\n') + 1).slice(-ANNOTATION_LENGTH_MAX / 2);
  return `${text.slice(0, ANNOTATION_LENGTH_MAX - last.length)}…\n${last}`;
}

function mostImportant(checks: readonly Check[]): Check[] {
  return checks.toSorted((a, b) => Number(b.fails) - Number(a.fails)).slice(0, GITHUB_CHECKS_MAX);
}

function printableLines(text: string): string {
  return text.split('\n').map(reportText).join('\n');
}

/** Escapes text for XML and HTML, and replaces the characters that XML forbids. */
function markup(text: string): string {
  return printableLines(text)
    .replace(/[\uFFFE\uFFFF]/g, '\uFFFD')
    .replace(/[&<>"]/g, (it) => `&#${it.charCodeAt(0)};`);
}
