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
  return { kafka, app, written };
}

it('an instance that was removed from its group does not commit its transaction', async () => {
  const { kafka, app, written } = await openCopier();
  const eviction = kafka.faults.add({
    api: 'Produce',
    topic: 'output',
    group: 'app',
    event: 'evict',
  });
  await start(app, kafka, { exactlyOnce: true });
  await eviction.hit();
  await expect.poll(written).not.toEqual([]);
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
