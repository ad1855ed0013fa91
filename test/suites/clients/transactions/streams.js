// Tests a Kafka Streams application with exactly_once_v2 while processes are killed. It counts the records of each key
// through a repartition topic and a store with a changelog. Its output for a key must be 1, 2, 3 and so on up to the
// key's record count, without gaps or duplicates.
//
// An instance prints `moved 1` for each count, whether or not it is committed.
import { checkCopied } from './copy-history.js';
import { KillRun, readOutput, runKills } from './kill-run.js';

/** Checks that the output has the exact sequence of counts for each key of `run.input`. */
export async function checkCounts(run, clients) {
  const wanted = new Map();
  for (const value of run.input.flat()) {
    const key = keyOf(value);
    const counts = wanted.get(key) ?? [];
    counts.push(`${counts.length + 1}`);
    wanted.set(key, counts);
  }
  const written = new Map([...wanted.keys()].map((key) => [key, []]));
  for (const { key, value } of (await readOutput(run, clients)).flat()) {
    if (!written.has(key)) throw new Error(`${key} is no key of the input`);
    written.get(key).push(value);
  }
  for (const [key, counts] of wanted) checkCopied(`key ${key}`, counts, written.get(key));
}

/** Returns the last two digits of the record's number, so that each key occurs many times in every input partition. */
function keyOf(value) {
  return value.slice(value.indexOf('-') + 1).slice(-2);
}

/** Runs the suite. `program` is the command that starts an instance. */
export function runStreamsSuite(context, program) {
  return runKills(new KillRun(context, program, checkCounts), 'counts');
}
