/** Returns the result of `attempt`, or `fallback` if it throws. Use it only where the cause of a failure does not matter. */
export function orElse<Result, Fallback>(
  attempt: () => Result,
  fallback: Fallback,
): Result | Fallback {
  try {
    return attempt();
  } catch {
    return fallback;
  }
}
