/** The lines that `odradek run --testcontainers` prints after the command, for containers that may be gone by then. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun } from './docker-client.ts';

const { programs, consume } = createRequire(import.meta.url)('../../cli/run/hint-programs.cjs');
const noDaemon = join(temporaryDirectory(), 'none.sock');
const ONE_REPLICA = 'KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1';

beforeAll(buildProgram);
afterEach(killAll);

it('names the last error and the skipped records of removed containers, and keeps containers apart', async () => {
  const run = await DockerRun.start(noDaemon, '--short-waits');
  const [first, second] = [await run.kafka(ONE_REPLICA), await run.kafka(ONE_REPLICA)];
  await programs.failedSubscriberThenProducer(first.client);
  await consume(first.client);
  // A group with the same name is new in the other cluster.
  await programs.lostRace(second.client);
  await run.json(`DELETE /containers/${first.id}?force=true`);
  const output = await run.end(3);
  expect(output.split('the command failed. Possible causes:\n')[1]!.trim().split('\n')).toEqual([
    expect.stringContaining('group billing (client kafkajs) started at the end of orders-0'),
    '  client kafkajs requested topic orders, which did not exist: create the topic first. ' +
      'For a suite that was written for ZooKeeper or Redpanda, add --override odradek.auto.create.immediate=true',
  ]);
});
