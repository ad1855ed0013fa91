/** Chooses the report that a test runner's integration prints. */
import type { ReportOptions } from './types.ts';

/** Bounds the chain of an error's causes, which may be a cycle. */
const CAUSES_MAX = 10;

/**
 * Returns the options for the report of a test that has failed with these errors. The runner prints the errors, so the
 * report does not repeat the causes of a wait. A runner may have copied an error, or loaded its class twice.
 */
export function reportOptionsFor(errors: readonly unknown[] = []): ReportOptions {
  return errors.flat().some((it) => hasWaitError(it, CAUSES_MAX)) ? { newCausesOnly: true } : {};
}

function hasWaitError(error: unknown, causesLeft: number): boolean {
  const { name, cause } = (error ?? {}) as Partial<Error>;
  return name === 'WaitError' || (causesLeft > 0 && hasWaitError(cause, causesLeft - 1));
}
