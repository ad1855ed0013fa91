// What instrumented code calls. The state is in shared memory, so that the worker threads of services have it too.
// A child process of a test reads the active mutant from one file of the sandbox, and notes mutants in another.
import { appendFileSync, existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const MUTANTS_MAX = 131_072;
const ACTIVE_FILE = '/run/active-mutant';
const NOTED_FILE = '/run/noted-mutants';

const inherited = getEnvironmentData('mutants');
const isChild = inherited?.isChild ?? existsSync(ACTIVE_FILE);
const memory = inherited?.memory ?? new SharedArrayBuffer(4 + MUTANTS_MAX);
setEnvironmentData('mutants', { isChild, memory });
const activePlusOne = new Int32Array(memory, 0, 1);
if (isChild) activePlusOne[0] = Number(readFileSync(ACTIVE_FILE, 'utf8')) + 1;
/** 1 once a mutant is noted, and 2 if it need not be noted again. */
const isAffecting = Buffer.from(memory, 4);

/** @type {typeof import('./switches.js').switches} */
export const switches = {
  get active() {
    return activePlusOne[0] - 1;
  },
  set active(id) {
    activePlusOne[0] = id + 1;
    writeFileSync(ACTIVE_FILE, String(id));
    writeFileSync(NOTED_FILE, '');
  },
  reach(id) {
    if (id >= MUTANTS_MAX) throw new Error(`a sample has at most ${MUTANTS_MAX} mutants`);
    if (this.active === -1 && isAffecting[id] === 0) {
      isAffecting[id] = 1;
      if (isChild) appendFileSync(NOTED_FILE, `${id}\n`);
    }
    return this.active === id;
  },
  compare(id, value, mutated) {
    if (this.active !== -1 || isAffecting[id] !== 0) return value;
    try {
      if (Object.is(value, mutated())) return value;
    } catch {
      // The mutant throws where the original does not.
    }
    this.reach(id);
    return value;
  },
  takeAffecting(judgedCount) {
    for (const id of readFileSync(NOTED_FILE, 'utf8').match(/\d+/g) ?? []) isAffecting[id] ||= 1;
    truncateSync(NOTED_FILE);
    const ids = [];
    for (let id = isAffecting.indexOf(1); id >= 0; id = isAffecting.indexOf(1, id + 1)) {
      isAffecting[id] = id < judgedCount ? 0 : 2;
      ids.push(id);
    }
    return ids;
  },
};
