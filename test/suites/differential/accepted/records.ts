/** The accepted differences that concern records, producers and transactions. */
import type { Accepted } from './entry.ts';

export const RECORD_DIFFERENCES: readonly Accepted[] = [];
