import { scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { TickLoop } from '../../../src/broker/runtime/tick-loop.ts';
import { ThreadClock } from '../../../src/platform/process/thread-clock.ts';

/** Many times the resolution of the CPU clock. */
const WORK_MS = 100;

function processMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function work(): void {
  const clock = new ThreadClock();
  const endMs = clock.readMs() + WORK_MS;
  while (clock.readMs() < endMs);
  clock.close();
}

function wait(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WORK_MS);
}

/** Runs a loop for one tick that calls `action`. */
async function loopOf(action: () => void): Promise<TickLoop> {
  let hasTicked = (): void => {};
  const ticked = new Promise<void>((resolve) => {
    hasTicked = resolve;
  });
  const machine = {
    tick: () => {
      action();
      hasTicked();
      return Infinity;
    },
  };
  const loop = new TickLoop(machine, (error) => {
    throw error;
  });
  loop.isServing = true;
  loop.wake();
  await ticked;
  loop.stop();
  return loop;
}

describe('ThreadClock', () => {
  it('ThreadClock counts the CPU time of this thread', () => {
    const clock = new ThreadClock();
    const [startMs, processStartMs] = [clock.readMs(), processMs()];
    work();
    expect(processMs() - processStartMs).toBeGreaterThan(WORK_MS / 2);
    expect(clock.readMs() - startMs).toBeGreaterThanOrEqual(WORK_MS);
    clock.close();
  });

  it('ThreadClock counts other threads only if the system has no clock for one thread', async () => {
    const hasThreadClock = process.platform === 'linux' || 'threadCpuUsage' in process;
    const clock = new ThreadClock();
    const startMs = clock.readMs();
    const processStartMs = processMs();
    for (let i = 0; i < 10; i++) await promisify(scrypt)('a', 'b', 64);
    // This thread may collect garbage meanwhile, which counts in both clocks.
    const uncountedMs = processMs() - processStartMs - (clock.readMs() - startMs);
    if (hasThreadClock) expect(uncountedMs).toBeGreaterThan(WORK_MS);
    else expect(uncountedMs).toBeLessThan(WORK_MS / 2);
    clock.close();
  });
});

describe('TickLoop', () => {
  it('TickLoop distinguishes a busy tick from a blocked one', async () => {
    const working = await loopOf(work);
    expect(working.times).toMatchObject({ count: 1 });
    expect(working.busyTimes.longestMs).toBeGreaterThanOrEqual(WORK_MS / 2);
    const waiting = await loopOf(wait);
    expect(waiting.times.countAbove(50)).toBe(1);
    expect(waiting.busyTimes.countAbove(50)).toBe(0);
  });
});
