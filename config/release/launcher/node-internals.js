// The parts of `node:v8` that build a startup snapshot, taken from Node's internal modules (`--expose-internals`).
//
// Worker threads start from the executable's snapshot too. If it contains the native side of sockets, which `node:v8` loads,
// Node aborts when a worker loads `node:net`: "Assertion failed: shutdown_wrap_template_.IsEmpty()".

/** The bindings that a snapshot may add to Node's own. The sdk suite checks that a worker can still load every module. */
const SAFE_BINDINGS = ['fs_dir', 'fs_event_wrap', 'os', 'sea', 'signal_wrap', 'uv', 'v8'];

/**
 * Returns a function of an internal module. Throws if this version of Node does not have it there.
 * @param {string} id
 * @param {(module: any) => unknown} select
 * @returns {any}
 */
function loadInternal(id, select) {
  const module = process.getBuiltinModule(`internal/${id}`);
  const found = module === undefined ? undefined : select(module);
  if (typeof found === 'function') return found;
  throw new Error(`Node ${process.version} does not expose the expected API in internal/${id}`);
}

/** Throws if Node's list names no binding, because the check of the snapshot's bindings would then accept anything. */
function loadedBindings() {
  const { moduleLoadList = [] } = /** @type {{ moduleLoadList?: string[] }} */ (process);
  const names = moduleLoadList.flatMap((it) => /^Internal Binding (.+)/.exec(it)?.[1] ?? []);
  if (names.length > 0) return names;
  throw new Error(`Node ${process.version} does not list its bindings in process.moduleLoadList`);
}

const initialBindings = loadedBindings();

/** @type {(flags: string) => void} */
export const setFlagsFromString = loadInternal(
  'test/binding',
  (it) => it.internalBinding?.('v8').setFlagsFromString,
);

/**
 * Sets the function that each process of the executable runs. Throws if the snapshot has an untested binding.
 * @param {() => void} main
 */
export function finishSnapshot(main) {
  const known = [...initialBindings, ...SAFE_BINDINGS];
  const others = loadedBindings().filter((name) => !known.includes(name));
  if (others.length > 0) throw new Error(`a snapshot cannot contain the bindings ${others}`);
  loadInternal('v8/startup_snapshot', (it) => it.namespace?.setDeserializeMainFunction)(main);
}
