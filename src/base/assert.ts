/** A bug in this program, which no handler of I/O errors may hide. */
export class AssertionError extends Error {}

/**
 * Checks an internal invariant. Assertions stay enabled in production, because crashing is safer than continuing with
 * wrong state. Never assert on client input; reject it with an error code or a `ProtocolError`.
 */
export function assert(condition: boolean, message?: string): asserts condition {
  if (!condition) throw new AssertionError(message ?? 'assertion failed');
}

/** Ends an exhaustive `switch`, so that the compiler reports a missing case. */
export function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}
