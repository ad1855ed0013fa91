/**
 * The values of `--print`. Requests, ticks and log lines are printed as they occur; the state is printed at the end.
 */
export const REPLAY_PRINTS = ['requests', 'ticks', 'log', 'state'] as const;

export type ReplayPrint = (typeof REPLAY_PRINTS)[number];
