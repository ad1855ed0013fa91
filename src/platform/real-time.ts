/**
 * Node's real timers and clocks, captured when this module is loaded. A broker in a test's process must keep running
 * when the test installs fake timers.
 */
import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';

export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setInterval: typeof timers.setInterval = timers.setInterval;
export const clearInterval: typeof timers.clearInterval = timers.clearInterval;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;

/**
 * The real `performance.now`, taken from the prototype, which fake timers do not replace. Bun has it only on the
 * object.
 */
const now =
  (Object.getPrototypeOf(performance) as { readonly now?: () => number }).now ?? performance.now;

/** Returns monotonic time since an arbitrary origin. */
export function nowMs(): number {
  return now.call(performance);
}

/**
 * Node's source of event loop idle time, or a constant 0 if `performance` was replaced before this module was loaded.
 */
const nodeTiming: { readonly idleTime: number } = performance.nodeTiming ?? { idleTime: 0 };

/**
 * Returns `nowMs` minus the total time that this thread's event loop has been idle. The difference between two results
 * is an upper bound on the CPU time that the thread used in between.
 */
export function activeMs(nowMs: number): number {
  return nowMs - nodeTiming.idleTime;
}

/** Returns wall-clock time in milliseconds since the Unix epoch. */
export const wallMs: () => number = isBuiltIn(Date.now)
  ? Date.now
  : () => Math.round(performance.timeOrigin + nowMs());

/** Whether a function is native. `Date.now` is not if a fake clock was installed before this module was loaded. */
function isBuiltIn(method: () => number): boolean {
  return Function.prototype.toString.call(method).includes('[native code]');
}

type NextTick = typeof process.nextTick;

/** Sinon, Jest and Vitest all use `@sinonjs/fake-timers`, which attaches its clock to each function that it fakes. */
function isFake(nextTick: NextTick): boolean {
  return 'clock' in nextTick;
}

/** Stands in for the real function, which may have been faked before this module was loaded. */
const substituteNextTick: NextTick = (callback, ...args) => {
  void Promise.resolve().then(() => callback(...args));
};

let suspendedNextTick: NextTick | null = null;
let userCount = 0;

/**
 * Lets a startup or a shutdown finish while a test has faked `process.nextTick`, as Sinon and Jest do by default.
 * Capturing the real function does not help: Node's streams and servers, and fastify, look it up at each call, and
 * neither listen nor close under the fake. So a working function takes its place until `work` ends. Without a fake,
 * nothing changes.
 */
export async function withRealNextTick<Result>(work: () => Promise<Result>): Promise<Result> {
  if (isFake(process.nextTick)) {
    suspendedNextTick = process.nextTick;
    process.nextTick = substituteNextTick;
  }
  userCount++;
  try {
    return await work();
  } finally {
    if (--userCount === 0 && suspendedNextTick !== null) {
      // The test may have removed its fake timers meanwhile.
      if (process.nextTick === substituteNextTick) process.nextTick = suspendedNextTick;
      suspendedNextTick = null;
    }
  }
}
