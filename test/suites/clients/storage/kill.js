// Kills the broker with SIGKILL several times while a producer with acks=all is running, and restarts it on the same
// directory and port. At the end, every acknowledged record must be present and in order, and exactly once with an
// idempotent producer.
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.js';
import { startTarget } from '../../../support/process/target.js';
import { checkSendfileUse, sendfileConfigs } from '../../../support/sendfile-use.js';
import { Producer } from '../producer.js';
import { tryCase } from '../run-case.js';

/** How many more records must be acknowledged before each kill. Small values kill right after a restart. */
const ackedBeforeKills = [20_000, 500, 60_000, 5_000];

async function killCase(context, python, mode, hasSendfile) {
  const dataDir = join(context.directory, mode);
  const port = await freePort();
  const isOurs = context.target === 'odradek';
  const configs = isOurs ? sendfileConfigs(hasSendfile, await freePort()) : {};
  let server = await startTarget(context.target, dataDir, { port, configs });
  const variables = { MODE: mode, VALUE_BYTES: 500, REPLICAS: undefined };
  const producer = new Producer(python, server.bootstrap, context.suite, variables);
  try {
    for (const more of ackedBeforeKills) {
      await producer.ackedMore(more);
      await server.kill();
      server = await startTarget(context.target, dataDir, { port, configs });
    }
    const summary = [await producer.finish()];
    if (isOurs) summary.push(await checkSendfileUse([configs]));
    await server.stop();
    return summary.join(', ');
  } catch (error) {
    console.log(`${producer.tail()}\nthe end of the broker's log:\n${server.logTail()}`);
    throw error;
  } finally {
    await Promise.all([producer.kill(), server.kill()]);
  }
}

export async function runKillSuite(context, python, hasSendfile) {
  for (const mode of ['idempotent', 'plain'])
    await tryCase(context, mode, () => killCase(context, python, mode, hasSendfile));
}
