// Runs a broker while a startup snapshot is built, so that the snapshot has its bytecode.
//
// The broker's own state is discarded with its modules. This file keeps it from leaving state in Node's modules.
import timers from 'node:timers';
import { Chunks, loadBuiltinLazily } from './chunks.js';
import { fakeNetwork, HOST } from './fake-network.js';
import { setFlagsFromString } from './node-internals.js';
import { SAFE_BUILTINS } from './safe-builtins.ts';

/**
 * Every process deserializes the whole snapshot, so it has only what a plain broker needs. With the chunks of `--testing`,
 * a plain broker would gain nothing. Logging would load pino.
 */
const ARGS = ['start', `--host=${HOST}`, '--port=0', '--data-dir=data', '--log-level=silent'];

/** @param {(name: string) => import('./chunks.js').ChunkFunction} compile */
export async function warmUp(compile) {
  const { poolSize } = Buffer;
  // The current slab of the pool would keep the broker's bytes.
  Buffer.poolSize = 0;
  // V8 marks the functions that its baseline compiler has compiled, and would compile them at their first call in each process.
  setFlagsFromString('--no-sparkplug');
  const earlierListeners = new Set(listenersOfProcess().map(({ listener }) => listener));
  const { clearAll, ...trackedTimers } = trackTimers();
  const { setTimeout, setInterval, clearTimeout, clearInterval } = globalThis;
  Object.assign(globalThis, trackedTimers);
  const network = fakeNetwork(() => process.emit('SIGTERM', 'SIGTERM'));
  /** @param {string} id */
  const loadBuiltin = (id) => {
    if (id === 'node:net') return network;
    if (id === 'node:timers') return { ...timers, ...trackedTimers };
    if (SAFE_BUILTINS.has(id.replace('node:', ''))) return loadBuiltinLazily(id);
    throw new Error(`a snapshot cannot contain ${id}`);
  };

  process.argv.splice(2, Number.POSITIVE_INFINITY, ...ARGS);
  new Chunks({ compile, loadBuiltin }).load('main.cjs');
  await new Promise((resolve) => process.once('beforeExit', resolve));
  if (process.exitCode) process.exit();

  for (const { event, listener } of listenersOfProcess()) {
    if (!earlierListeners.has(listener)) process.off(event, listener);
  }
  await clearAll();
  Object.assign(globalThis, { setTimeout, setInterval, clearTimeout, clearInterval });
  setFlagsFromString('--sparkplug');
  Buffer.poolSize = poolSize;
}

function listenersOfProcess() {
  const emitter = /** @type {import('node:events').EventEmitter} */ (process);
  return emitter
    .eventNames()
    .flatMap((event) =>
      emitter
        .listeners(event)
        .map((listener) => ({ event, listener: /** @type {() => void} */ (listener) })),
    );
}

/**
 * Returns timer functions that leave nothing in Node's timer queue. An unreferenced timer, such as the deadline of a
 * shutdown, would fire in every process. Its expiry time alone would delay other timers.
 */
function trackTimers() {
  /** @type {Set<NodeJS.Timeout>} */
  const started = new Set();
  /**
   * @param {() => void} callback
   * @param {number} delayMs
   */
  const setTimeout = (callback, delayMs) => {
    const timer = timers.setTimeout(callback, delayMs);
    started.add(timer);
    return timer;
  };
  // Node removes an empty list from its queue only if the last timer was referenced.
  /** @param {NodeJS.Timeout | null | undefined} timer */
  const clear = (timer) => timers.clearTimeout(timer?.ref());
  return {
    setTimeout,
    // Startup needs no periodic work.
    setInterval: () => setTimeout(() => {}, 2 ** 30),
    clearTimeout: clear,
    clearInterval: clear,
    /** Node forgets the next expiry time when a timer fires and the queue is empty. */
    clearAll() {
      for (const timer of started) clear(timer);
      return new Promise((resolve) => timers.setTimeout(resolve, 1));
    },
  };
}
