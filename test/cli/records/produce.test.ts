import { expect, it } from 'vitest';
import { TOPIC_BACKOFFS_MS } from '../../../src/client/retries.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

it('retries a topic without a leader, but fails for a missing topic without auto-creation', async () => {
  const config = { 'auto.create.topics.enable': false };
  await using kafka = await startTestBroker({ config, topics: { orders: {} } });
  const produce = ['produce', '-b', kafka.bootstrapServers];
  // One metadata lookup makes an attempt for each backoff.
  const times = TOPIC_BACKOFFS_MS.length + 1;
  kafka.faults.add({ api: 'Metadata', error: 'LEADER_NOT_AVAILABLE', topic: 'orders', times });
  const { stderr } = await runCommand([...produce, 'orders', 'a']);
  expect(stderr).toBe(
    'retrying: topic orders: LEADER_NOT_AVAILABLE\n1 record to orders-0 at offset 0\n',
  );
  await expect(runCommand([...produce, 'missing', 'a'])).rejects.toThrow(
    'there is no such topic or partition (UNKNOWN_TOPIC_OR_PARTITION)',
  );
});
