/** Returns the message of a caught value, which need not be an `Error`. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the error itself or the first of its causes that has this class, or null. */
export function findCause<Found extends Error>(
  error: unknown,
  errorClass: abstract new (...args: never[]) => Found,
): Found | null {
  const seen = new Set<Error>();
  for (let at = error; at instanceof Error && !seen.has(at); at = at.cause) {
    if (at instanceof errorClass) return at;
    seen.add(at);
  }
  return null;
}
