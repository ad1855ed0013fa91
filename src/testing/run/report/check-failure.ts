/** Explains the run that has failed a check: its record, what happened to that, its faults, and its own output. */

import type { Trial } from '../../verdict/judge/trial.ts';
import { type StoryRecord, storyOf } from './record-story.ts';
import { reportText } from './report-text.ts';
import { failureText, faultLines } from './seeds-text.ts';
import { recordText, timelineLines } from './story-text.ts';
import type { RunFinding } from './verdict.ts';

export type CheckFailure = {
  /** Null if the run does not show which record a finding concerns. The timeline is then that of its partition. */
  readonly record: StoryRecord | null;
  readonly timeline: readonly string[];
  /** The last lines of the command and the worker. Null if the user has seen them. */
  readonly output: readonly string[] | null;
};

const INSERTED = "In this run, the check has inserted a bad record in front of a test's record.";

export function explainRun(red: Trial, failing: readonly RunFinding[]): CheckFailure {
  const story = failing.map((it) => storyOf(it, red.traffic)).find((it) => it !== null);
  return {
    record: story?.record ?? null,
    timeline: story === undefined ? [] : timelineLines(story),
    output: red.output ?? null,
  };
}

export function checkFailureLines(
  red: Trial,
  { record, timeline, output }: CheckFailure,
): string[] {
  const ending = `In the failed run, ${failureText(red) ?? 'the command succeeded'}`;
  return [
    ...(red.inject === 'badRecord' ? [INSERTED] : []),
    ...(record === null ? [] : [`The record: ${reportText(recordText(record))}`]),
    ...(timeline.length === 0 ? [] : ['What the broker saw:', ...indented(timeline)]),
    ...(red.faults.length === 0 ? [] : ['The faults of the failed run:', ...faultLines(red)]),
    output === null
      ? `${ending}. Its output is above.`
      : `${ending}. ${output.length === 0 ? 'It printed nothing.' : 'Its output ends with:'}`,
    ...outputLines(output ?? []),
  ];
}

/** The bar keeps a CI system from taking a line for a command of its own. */
export function outputLines(output: readonly string[]): string[] {
  return indented(output.map((it) => `| ${it}`));
}

function indented(lines: readonly string[]): string[] {
  return lines.map((it) => `  ${reportText(it)}`);
}
