/** Limits how often the page polls, so that it does not take time from the broker's clients. */

/** The pause between polls is at least this multiple of the last response time, up to `PAUSE_MS_MAX`. */
const RESPONSE_TIME_FACTOR = 10;
/**
 * The maximum pause after a slow response. If the machine slept during a request, the pause would otherwise last hours.
 */
const PAUSE_MS_MAX = 60_000;

/**
 * Returns the time in ms to wait before the next poll: `everyMs`, or longer if the last response was slow. `answerMs`
 * is the duration of the last request.
 */
export function nextPollDelayMs(answerMs: number, everyMs: number): number {
  return Math.max(everyMs, Math.min(RESPONSE_TIME_FACTOR * answerMs, PAUSE_MS_MAX));
}
