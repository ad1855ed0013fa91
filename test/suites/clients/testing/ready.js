// Checks that a record which is produced after `group().ready()` reaches the group, for real clients that start at the
// end of the log. Each program runs two members for each of its group types, on a topic with the group's name.

import { Program } from '../../../support/process/program.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';

const PARTITIONS = [0, 1, 2];
const timeoutMs = 120_000;
/** The requests with which a member gets its position. Delaying them makes a `ready` that is too early lose records. */
const DELAYED_APIS = ['OffsetFetch', 'Metadata'];

/** `programs` has an entry `[client, command, group types]` for each client. */
export async function runReadySuite(context, programs) {
  const { startTestBroker } = await import('../../../../dist/testing/index.js');
  const groupsOf = ([client, , types]) => types.map((type) => `${client}-${type}`);
  const topics = Object.fromEntries(
    programs.flatMap(groupsOf).map((name) => [name, { partitions: PARTITIONS.length }]),
  );
  const kafka = await startTestBroker({ topics, timeoutMs });
  for (const api of DELAYED_APIS) kafka.faults.add({ api, delayMs: 300 });
  try {
    await Promise.all(programs.map((it) => checkClient(context, kafka, it, groupsOf(it))));
  } finally {
    await kafka.stop();
  }
}

async function checkClient(context, kafka, [client, [command, args], types], groups) {
  const received = new Set();
  const environment = { BOOTSTRAP: kafka.bootstrapServers };
  const program = new Program(client, [command, [...args, ...types]], environment, (words) => {
    return words[0] === 'record' && Boolean(received.add(words[1]));
  });
  const checkGroup = async (group) => {
    await kafka.group(group).ready({ members: 2 });
    const records = PARTITIONS.map((partition) => ({ value: `${group}/${partition}`, partition }));
    await kafka.produce(group, records);
    const missing = () => records.map(({ value }) => value).filter((it) => !received.has(it));
    const wanted = () => `${client} to read ${missing()}: ${program.said.slice(-5)}`;
    await until(wanted, timeoutMs, () => missing().length === 0);
  };
  await Promise.all(groups.map((group) => runCase(context, group, () => checkGroup(group))));
  await program.kill();
}
