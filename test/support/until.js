/**
 * Waits in real time. This file is plain JavaScript without dependencies, because the suites run it on Node 20.
 *
 * A vitest test uses `waitUntil` (progress.ts), which is built on these functions. A simulated broker or cluster
 * waits in virtual time with its own `runUntil`. The functions are documented in until.d.ts.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

const INTERVAL_MS = 25;

function describeTimeout(what, timeoutMs) {
  return `timed out after ${timeoutMs} ms waiting for ${typeof what === 'function' ? what() : what}`;
}

export async function until(what, timeoutMs, condition, intervalMs = INTERVAL_MS) {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const value = await condition();
    if (value) return value;
    if (performance.now() > deadlineMs) {
      throw new Error(`${describeTimeout(what, timeoutMs)}; last value: ${inspect(value)}`);
    }
    await sleep(intervalMs);
  }
}

export async function untilSucceeds(what, timeoutMs, attempt, intervalMs = INTERVAL_MS) {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (cause) {
      if (performance.now() > deadlineMs) {
        throw new Error(`${describeTimeout(what, timeoutMs)}; last error: ${cause}`, { cause });
      }
    }
    await sleep(intervalMs);
  }
}
