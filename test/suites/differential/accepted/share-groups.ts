/** The accepted differences that concern share groups. */
import type { Accepted } from './entry.ts';

export const SHARE_DIFFERENCES: readonly Accepted[] = [];
