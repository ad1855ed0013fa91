/**
 * The part of Vitest's test object that the fixtures use. It is declared locally, so that this package's types do not
 * depend on Vitest's.
 */

export type FixtureTask = {
  /** The id that Vitest assigns to the test. It is unique among the tests, and does not change between test runs. */
  readonly id?: string;
  readonly name?: string;
  readonly result?: FixtureResult | undefined;
};

/** The result of a test, accumulated over all attempts so far. */
type FixtureResult = {
  readonly state: string;
  readonly errors?: readonly unknown[] | undefined;
  readonly retryCount?: number | undefined;
  readonly repeatCount?: number | undefined;
};

/**
 * Returns the number of the current attempt, starting at 1. With `retry` and `repeats`, each attempt has its own
 * fixtures.
 */
export function attemptOf({ result }: FixtureTask): number {
  return 1 + (result?.retryCount ?? 0) + (result?.repeatCount ?? 0);
}

/**
 * Returns a function that reports whether the current attempt of a test has failed. Call `watchAttempt` when the
 * attempt begins, and the returned function after it ends.
 */
export function watchAttempt(task: FixtureTask): () => boolean {
  const errorCount = task.result?.errors?.length ?? 0;
  return () => {
    const { result } = task;
    return result?.state === 'fail' && (result.errors?.length ?? 1) > errorCount;
  };
}

/** Rejects the form `test.extend('kafka', …)`, in which Vitest passes no `use` function. */
export function checkUse(use: unknown, fixture: string): void {
  if (typeof use === 'function') return;
  throw new TypeError(
    `this fixture must be passed in an object: test.extend({ kafka: ${fixture}() })`,
  );
}
