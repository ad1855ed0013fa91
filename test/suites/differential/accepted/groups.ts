/** The accepted differences that concern classic and consumer groups, and their offsets. */
import type { Accepted } from './entry.ts';

export const GROUP_DIFFERENCES: readonly Accepted[] = [];
