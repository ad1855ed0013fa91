/**
 * Waits for progress, and then asserts once. `expect.poll` retries a wrong result until its timeout. These waits end as
 * soon as a result can no longer become right, or the component that should produce it has failed.
 */
import { isDeepStrictEqual } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { type Falsy, until, type What } from './until.js';

/** Only a result that never arrives waits this long. */
export const STALL_TIMEOUT_MS: number = Number(process.env['POLL_TIMEOUT_MS'] ?? 120_000);
const INTERVAL_MS = 10;

type Read<T> = () => T | Promise<T>;

const watched = new Set<() => string | null>();

/** Until the test ends, each wait of this file fails as soon as `failure` returns a description. */
export function watchForFailure(failure: () => string | null): void {
  watched.add(failure);
  onTestFinished(() => void watched.delete(failure));
}

function findFailure(): string | undefined {
  return [...watched].map((failure) => failure()).find((it) => it !== null);
}

/**
 * Calls `condition` until it returns a truthy value, and resolves to that value. An error from `condition` ends the wait.
 * `what` describes the wait if it stalls. Default: the source text of `condition`.
 */
export function waitUntil<T>(condition: Read<T>, what?: What): Promise<Exclude<T, Falsy>> {
  const read = async (): Promise<T> => {
    // The failure is read first, because a component may deliver its result and fail afterwards.
    const failure = findFailure();
    const value = await condition();
    if (!value && failure !== undefined) throw new Error(failure);
    return value;
  };
  return until(what ?? String(condition), STALL_TIMEOUT_MS, read, INTERVAL_MS);
}

/** Resolves like `waiting`, unless a watched component fails first. */
export function unlessFailed<T>(waiting: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout;
  return new Promise<T>((resolve, reject) => {
    timer = setInterval(() => {
      const failure = findFailure();
      if (failure !== undefined) reject(new Error(failure));
    }, INTERVAL_MS);
    waiting.then(resolve, reject);
  }).finally(() => clearInterval(timer));
}

/** Expects a number that only rises, or a list or text that only grows, to become `expected`. */
export async function expectToReach(
  read: Read<unknown>,
  expected: number | string | readonly unknown[],
): Promise<void> {
  let value: unknown;
  const isFinal = async (): Promise<boolean> => {
    value = structuredClone(await read());
    if (typeof expected === 'number') return (value as number) >= expected;
    const { length } = value as typeof expected;
    return length >= expected.length || !isDeepStrictEqual(value, expected.slice(0, length));
  };
  await waitUntil(isFinal, () => `${JSON.stringify(value)} to become ${JSON.stringify(expected)}`);
  expect(value).toEqual(expected);
}
