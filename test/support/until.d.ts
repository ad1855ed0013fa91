/** What a wait is for. A function is called at the timeout, so it can report the last state. */
export type What = string | (() => string);

export type Falsy = false | 0 | '' | null | undefined;

/**
 * Calls `condition` until it returns a truthy value, and resolves to that value.
 * An error from `condition` ends the wait at once, for example when the awaited process has exited.
 * The deadline is checked between calls, so a call that can hang needs its own timeout.
 *
 * @throws {Error} After `timeoutMs`, with `what` and the last value.
 */
export function until<T>(
  what: What,
  timeoutMs: number,
  condition: () => T | Promise<T>,
  intervalMs?: number,
): Promise<Exclude<T, Falsy>>;

/**
 * Calls `attempt` until it does not throw, and resolves to its result.
 * The deadline is checked between calls, so a call that can hang needs its own timeout.
 *
 * @throws {Error} After `timeoutMs`, with `what` and the last error, which is also the `cause`.
 */
export function untilSucceeds<T>(
  what: What,
  timeoutMs: number,
  attempt: () => T | Promise<T>,
  intervalMs?: number,
): Promise<T>;
