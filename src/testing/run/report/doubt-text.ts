/** Shows what the tests have printed at the points at which they failed, or the consumer stopped, without a finding. */

import { outputLines } from './check-failure.ts';
import { doubtText } from './check-text.ts';
import type { PointResult } from './point-results.ts';
import { reportText } from './report-text.ts';

const EXCERPTS_MAX = 3;
const EXCERPT_LINES_MAX = 10;
/** How common test runners announce a failed test. Their last lines are only a summary. */
const FAILED_TEST = /\bnot ok\b|\bFAIL(ED|URE)?\b|^\s*[✖✕×●] |^Traceback|^panic:/;

/** A test fails, as it should, if a write of its own is refused. */
export function isInDoubt({ doubt, outcome, miss }: PointResult): boolean {
  const isOwnWrite = miss?.reason === 'reported' || miss?.reason === 'ownInput';
  return doubt !== null && outcome !== 'accepted' && outcome !== 'failed' && !isOwnWrite;
}

/** Returns a heading and an excerpt for the first such point of some kinds, unless the user has seen the output of its run. */
export function doubtExcerpts(results: readonly PointResult[]): string[][] {
  return results
    .filter((it) => isInDoubt(it) && (it.doubt!.trial.output ?? []).length > 0)
    .filter((it, _, all) => all.find(({ point }) => point.kind === it.point.kind) === it)
    .slice(0, EXCERPTS_MAX)
    .map(({ point: { title, place, kind }, doubt }) => [
      reportText(
        `Under ${title}, for ${place}: ${doubtText(doubt!)}. --inject ${kind} shows all output:`,
      ),
      ...outputLines(excerptOf(doubt!.trial.output!)),
    ]);
}

function excerptOf(output: readonly string[]): readonly string[] {
  const at = output.findIndex((it) => FAILED_TEST.test(it));
  return at < 0 ? output.slice(-EXCERPT_LINES_MAX) : output.slice(at, at + EXCERPT_LINES_MAX);
}
