/** The accepted differences that concern streams groups. */
import type { Accepted } from './entry.ts';

export const STREAMS_DIFFERENCES: readonly Accepted[] = [];
