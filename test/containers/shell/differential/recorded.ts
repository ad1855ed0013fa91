/** The real programs' answers that `npm test` compares with, as one file of JSON lines for each generator. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Answer } from './outcome.ts';

/** `mayBeRefused` is set if the interpreter refused the script when it was recorded. */
export type Recorded = {
  readonly script: string;
  readonly real: Answer;
  readonly mayBeRefused?: true;
};

function fileOf(generator: string): URL {
  return new URL(`../../../fixtures/containers/differential/${generator}.jsonl`, import.meta.url);
}

export function readRecorded(generator: string): Recorded[] {
  const lines = readFileSync(fileOf(generator), 'utf8').trimEnd().split('\n');
  return lines.map((it) => JSON.parse(it));
}

export function writeRecorded(generator: string, cases: readonly Recorded[]): void {
  writeFileSync(fileOf(generator), cases.map((it) => `${JSON.stringify(it)}\n`).join(''));
}
