/**
 * Prints the output of commands as tables or JSON. Data goes to standard output, and everything else to standard error.
 */

import { loadPackage } from '../base/load-package.ts';
import { printableText } from '../base/text/printable-text.ts';
import { withoutCommands } from '../base/text/workflow-commands.ts';
import type { Feedback } from '../platform/feedback.ts';
import { clearProgress, Progress } from './progress.ts';

export { printableText };

export type OutputOptions = { readonly json?: boolean | undefined };

export function printLine(line: string): void {
  printData(forRunner(line));
}

/** Prints a line of a file that another command will read, such as an export. It is never escaped. */
export function printData(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Escapes workflow commands under GitHub Actions and Azure Pipelines. Elsewhere, standard output stays exact for scripts. */
export function forRunner(text: string): string {
  return process.env['GITHUB_ACTIONS'] || process.env['TF_BUILD'] ? withoutCommands(text) : text;
}

/** Prints a line for the user on standard error, so that it does not mix with data. */
export function printNote(line: string): void {
  printWorkflowCommand(withoutCommands(line));
}

/** Prints a line on standard error without escaping it. */
export function printWorkflowCommand(line: string): void {
  clearProgress();
  process.stderr.write(`${line}\n`);
}

export const FEEDBACK: Feedback = { note: printNote, newProgress: () => new Progress(false) };

/** Writes to standard output and resolves when more may be written, so that a slow pipe applies backpressure. */
export function writeOut(bytes: Buffer): Promise<void> {
  return new Promise((resolve) => {
    if (process.stdout.write(bytes)) resolve();
    else process.stdout.once('drain', resolve);
  });
}

export function printJson(value: unknown): void {
  printLine(jsonText(value));
}

export function jsonText(value: unknown): string {
  return JSON.stringify(value, null, process.stdout.isTTY ? 2 : 0);
}

export type Cell = string | number | boolean | null;

/** Formats a table. Numeric columns are right-aligned, and all others are left-aligned. */
export function tableText(headings: readonly string[], rows: readonly (readonly Cell[])[]): string {
  const lines = [headings, ...rows].map((row) => row.map(cellText));
  const isNumber = headings.map(
    (_, at) =>
      rows.length > 0 && rows.every((row) => typeof row[at] === 'number' || row[at] === null),
  );
  return lines.map(lineAligner(lines, isNumber)).join('\n');
}

/** Returns a function that pads the cells of a line to the column widths of `lines`. Numbers are right-aligned. */
export function lineAligner(
  lines: readonly (readonly string[])[],
  isNumber: readonly boolean[],
): (line: readonly string[]) => string {
  const widths = isNumber.map((_, at) =>
    lines.reduce((most, line) => Math.max(most, widthOf(line[at]!)), 0),
  );
  const pad = (cell: string, at: number): string => {
    const length = cell.length + widths[at]! - widthOf(cell);
    return isNumber[at] ? cell.padStart(length) : cell.padEnd(length);
  };
  return (line) => line.map(pad).join('  ').trimEnd();
}

type StringWidth = typeof import('string-width').default;

let stringWidth: StringWidth | undefined;

/** Returns the columns that a terminal needs for a text. Only text beyond Latin letters loads the library. */
function widthOf(text: string): number {
  if (/^[ -\u00ac\u00ae-\u02ff]*$/.test(text)) return text.length;
  if (stringWidth === undefined) {
    // The bundled copy exports the function itself.
    const loaded = loadPackage('string-width') as StringWidth | { default: StringWidth };
    stringWidth = 'default' in loaded ? loaded.default : loaded;
  }
  return stringWidth(text);
}

function cellText(cell: Cell): string {
  return cell === null ? '-' : printableText(String(cell));
}

export function printTable(headings: readonly string[], rows: readonly (readonly Cell[])[]): void {
  printLine(tableText(headings, rows));
}
