// Implements `--minutes N`, `core` and `manual`: runs benchmarks within a time budget, each in its own process, so that a failure or
// hang does not affect the others. Results are saved immediately, so the same command resumes after an interruption.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { findNext, PLAN, secondsOf } from './plan.js';
import { isMeasured } from './results.js';

/** A benchmark that takes this many times its expected duration is considered hung. */
const PATIENCE = 4;
const LEAST_PATIENCE_SECONDS = 180;
/** How long a benchmark may run past the budget, so that one that is nearly done can finish. */
const GRACE_SECONDS = 60;
/** The weight of the plan in the estimate of the machine's speed, so that one slow early benchmark does not skew it. */
const BELIEF_SECONDS = 120;

/** Returns the requested benchmarks, or else all that have no results for this commit. */
export function chooseBenches(asked) {
  return asked.length > 0 ? asked : Object.keys(PLAN).filter((name) => !isMeasured(name));
}

/** Runs the benchmarks with `args`, and returns the names of those that failed or did not fit. */
export function measureWithin(minutes, names, args) {
  // The budget counts from the start of this process.
  const secondsNow = () => performance.now() / 1000;
  const waiting = new Set(names);
  const failed = [];
  let planned = BELIEF_SECONDS;
  let taken = BELIEF_SECONDS;
  for (;;) {
    const slowness = taken / planned;
    const left = minutes * 60 - secondsNow();
    const name = findNext(waiting, left / slowness);
    if (name === undefined) break;
    waiting.delete(name);
    const expected = secondsOf(name);
    process.stderr.write(`${name}: about ${(expected * slowness).toFixed(0)} s\n`);
    const beforeSeconds = secondsNow();
    const enough = Math.max(LEAST_PATIENCE_SECONDS, expected * slowness * PATIENCE);
    const patience = Math.min(enough, left + GRACE_SECONDS);
    const isDone = runBench(
      name,
      [...sizeOf(name, args), ...roundsOf(name, args), ...args],
      patience,
    );
    if (isDone) {
      planned += expected;
      taken += secondsNow() - beforeSeconds;
    } else {
      failed.push(name);
    }
  }
  return [...failed, ...waiting];
}

/** Returns the plan's `--megabytes` option, unless the user passed `--megabytes` or `--quick`. */
function sizeOf(name, args) {
  const { megabytes } = PLAN[name];
  const isSaid = args.includes('--megabytes') || args.includes('--quick');
  return megabytes === undefined || isSaid ? [] : ['--megabytes', `${megabytes}`];
}

function roundsOf(name, args) {
  const { rounds } = PLAN[name];
  const isSaid = args.includes('--rounds') || args.includes('--quick');
  return rounds === undefined || isSaid ? [] : ['--rounds', `${rounds}`];
}

function runBench(name, args, patienceSeconds) {
  const main = join(import.meta.dirname, 'main.js');
  const { status, signal } = spawnSync(process.execPath, [main, ...name.split(' '), ...args], {
    stdio: 'inherit',
    timeout: Math.ceil(patienceSeconds * 1000),
  });
  if (status === 0) return true;
  process.stderr.write(`${name} ended with ${status ?? signal}\n`);
  return false;
}
