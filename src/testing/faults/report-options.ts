/** Chooses the report that a test runner's integration prints. */
import type { ReportOptions } from './types.ts';

/**
 * Returns the options for the report of a test that has failed with these errors. The runner prints the errors, so the
 * report does not repeat the causes of a wait. A runner may have copied an error, or loaded its class twice.
 */
export function reportOptionsFor(errors: readonly unknown[] = []): ReportOptions {
  const isWait = errors.flat().some((it) => (it as Partial<Error> | null)?.name === 'WaitError');
  return isWait ? { newCausesOnly: true } : {};
}
