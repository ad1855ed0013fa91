// Moves a data directory with a share group between Odradek and Apache Kafka. Accepted records must stay accepted, and
// acquired or released records must be redelivered with the right delivery count. java/ShareClient.java has the steps
// for each broker.
import { join } from 'node:path';
import { startTarget } from '../../../support/process/target.js';

export const shareHandoverSuite = (javaProgram, configs) => ({
  name: 'share-handover',
  needs: ['java'],
  run: (context) => runShareHandoverSuite(context, javaProgram, configs),
});

async function runShareHandoverSuite(context, javaProgram, configs) {
  const dataDir = join(context.directory, 'data');
  for (const [stay, kind] of [context.target, 'kafka', context.target].entries()) {
    const server = await startTarget(kind, dataDir, { configs });
    context.server = server;
    const passed = await context.runProgram(...javaProgram('ShareClient', String(stay), kind));
    context.server = undefined;
    await server.stop();
    if (passed) continue;
    console.log(`the end of the broker's log:\n${server.logTail()}`);
    return;
  }
}
