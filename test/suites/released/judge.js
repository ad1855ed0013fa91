// Judges the outcomes of a check by the list of intended breaks.
import { INTENDED_BREAKS } from './intended-breaks.js';

/** @typedef {{ title: string, failure: string | null }} Outcome */

/**
 * Prints the problems of a check, and adds them and its other outcomes to the totals of its case.
 *
 * @param {string} check
 * @param {Outcome[]} outcomes
 */
export function judge(check, outcomes, totals) {
  const breaks = INTENDED_BREAKS.filter((it) => it.check === check);
  const problems = findProblems(outcomes, breaks);
  for (const problem of problems) console.log(`FAILED ${check}: ${problem}`);
  totals.passed += outcomes.filter(({ failure }) => failure === null).length;
  totals.failed += problems.length;
}

/**
 * Returns a message for each failure that is not intended, and for each intended break that has not occurred.
 *
 * @param {Outcome[]} outcomes
 * @param {import('./intended-breaks.js').IntendedBreak[]} breaks
 */
export function findProblems(outcomes, breaks) {
  if (outcomes.length === 0) return ['nothing was checked'];
  const explains = (intended, { title, failure }) =>
    intended.title === title && failure?.includes(intended.failure);
  return [
    ...outcomes
      .filter((outcome) => outcome.failure !== null && !breaks.some((it) => explains(it, outcome)))
      .map(({ title, failure }) => `${title}: ${failure}`),
    ...breaks
      .filter((intended) => !outcomes.some((it) => explains(intended, it)))
      .map(({ title, failure }) => `${title}: the intended break "${failure}" has not occurred`),
  ];
}

/** Resolves to the outcome of a check that fails by rejecting. */
export function outcomeOf(title, check) {
  return check.then(
    () => ({ title, failure: null }),
    ({ message }) => ({ title, failure: message }),
  );
}
