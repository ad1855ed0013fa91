/**
 * Lets a shutdown finish while a test has faked `process.nextTick`, as Sinon and Jest do by default.
 *
 * `real-time.ts` cannot help here: Node's streams and servers, and fastify, look the function up at each call, and never
 * close under the fake. So the real function takes its place for the duration of the shutdown.
 */

type NextTick = typeof process.nextTick;

/** Sinon, Jest and Vitest all use `@sinonjs/fake-timers`, which attaches its clock to each function that it fakes. */
function isFake(nextTick: NextTick): boolean {
  return 'clock' in nextTick;
}

const loaded: NextTick = process.nextTick;

/** It is a function of its own, so that it differs from the one that a test restores. */
const substitute: NextTick = (callback, ...args) => {
  if (isFake(loaded)) void Promise.resolve().then(() => callback(...args));
  else loaded(callback, ...args);
};

let suspended: NextTick | null = null;
let userCount = 0;

/** Runs `work` with a `process.nextTick` that calls back. Without a fake, it changes nothing. */
export async function withRealNextTick<Result>(work: () => Promise<Result>): Promise<Result> {
  if (isFake(process.nextTick)) {
    suspended = process.nextTick;
    process.nextTick = substitute;
  }
  userCount++;
  try {
    return await work();
  } finally {
    if (--userCount === 0 && suspended !== null) {
      // The test may have removed its fake timers meanwhile.
      if (process.nextTick === substitute) process.nextTick = suspended;
      suspended = null;
    }
  }
}
