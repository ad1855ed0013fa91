/** The audit does not blame a producer for a connection that its broker's container has cut. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun } from './docker-client.ts';
import { clientOf, produce, SuiteNetwork } from './suite-network.ts';

beforeAll(buildProgram);
afterAll(killAll);

it('a container that stops during a slow acknowledgement causes no notFlushed', async () => {
  const noDaemon = join(temporaryDirectory('docker'), 'none.sock');
  const run = await DockerRun.start(noDaemon, '--chaos', '--inject', 'slowAck', '--seed', '3');
  const network = new SuiteNetwork(run);
  const kafka = await network.kafka('kafka');
  await network.logged(kafka, /started/);
  const admin = clientOf(kafka).admin();
  await admin.createTopics({ topics: [{ topic: 'orders' }] });
  const sent = produce(clientOf(kafka, { retry: { retries: 0 } }), 'orders').catch(String);
  await expect.poll(() => admin.fetchTopicOffsets('orders')).toMatchObject([{ high: '1' }]);
  await run.call(`POST /containers/${kafka.id}/stop`);
  await Promise.all([sent, admin.disconnect()]);
  const output = await run.end();
  expect(output).toContain('acknowledgements took up to 2000 ms');
  expect(output).toContain('odradek audit: no loss, no risk');
});
