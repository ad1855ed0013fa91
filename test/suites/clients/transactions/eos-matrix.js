// Tests a transactional consume-transform-produce loop of each client that supports transactions, while processes are
// killed. Every input record must appear in the output exactly once and in order.
//
// An instance copies its assigned input partitions to the same output partitions, and prefixes each value with `moved
// `. Each transaction has at most 50 records and includes the consumed offsets. The instance prints `moved COUNT` after
// each commit, and runs until it is killed.
import { checkCopied } from './copy-history.js';
import { group, inputTopic, KillRun, readOutput, runKills } from './kill-run.js';

async function finish(run, clients) {
  const output = await readOutput(run, clients);
  run.input.forEach((values, partition) => {
    const wanted = values.map((value) => `moved ${value}`);
    const copied = output[partition].map(({ value }) => value);
    checkCopied(`partition ${partition}`, wanted, copied);
  });
  await run.until('the offsets of everything', async () => {
    const topics = [inputTopic];
    const [{ partitions }] = await clients.admin.fetchOffsets({ groupId: group, topics });
    const isDone = ({ partition, offset }) => Number(offset) === run.input[partition].length;
    return partitions.length === run.input.length && partitions.every(isDone);
  });
}

/** Runs the suite for one client. `program` is the command that starts an instance. */
export function runEosSuite(context, program) {
  return runKills(new KillRun(context, program, finish), 'copy');
}
