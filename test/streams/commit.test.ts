/** An instance commits an offset only while it owns the task, and only after the output is stored. */
import { expect, it } from 'vitest';
import { streams } from '../../src/streams/index.ts';
import { input, lines, output, start, startKafka } from './instances.ts';

async function openCopier() {
  const kafka = await startKafka({ input: { partitions: 1 } });
  await kafka.produce('input', lines('a'));
  let attempt = 0;
  const app = streams('app');
  app
    .stream(input)
    .mapValues(() => `attempt ${++attempt}`)
    .to(output);
  const written = async () =>
    (await kafka.records('output', { decode: String })).map(({ value }) => value);
  return { kafka, app, written, attempts: () => attempt };
}

it('an instance that was removed from its group commits nothing, and rejoins before it processes again', async () => {
  const { kafka, app, written, attempts } = await openCopier();
  // Only the refused commit can tell the instance that it was removed.
  kafka.faults.add({ api: 'Heartbeat', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
  kafka.faults.add({ api: 'Produce', topic: 'output', group: 'app', event: 'evict' });
  await start(app, kafka, { exactlyOnce: true });
  await expect.poll(async () => attempts() > 2 || (await written()).length > 0).toBe(true);
  expect(await written()).toEqual(['attempt 2']);
});

it('an instance commits no offset while the output is being retried', async () => {
  const { kafka, app, written } = await openCopier();
  kafka.faults.add({ api: 'Produce', topic: 'output', error: 'NOT_ENOUGH_REPLICAS', times: 3 });
  await start(app, kafka, { exactlyOnce: false });
  await kafka.group('app').ready();
  await kafka.group('app').caughtUp();
  expect(await written()).toEqual(['attempt 1']);
});
