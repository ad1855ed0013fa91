import { expect, it, onTestFinished, vi } from 'vitest';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import { streams, text, topic, topicPattern } from '../../src/streams/index.ts';
import { Instance } from '../../src/streams/runtime/instance.ts';
import { unlessFailed } from '../support/progress.ts';
import { latest, lines, output, processed, start, startKafka, WAIT_OPTIONS } from './instances.ts';

function countOrders() {
  const app = streams('app');
  const orders = app.stream(topicPattern(/orders-.+|output/, { key: text, value: text }));
  orders.groupByKey().count({ name: 'counts' }).toStream().mapValues(String).to(output);
  return app;
}

it('a pattern matches whole names, and never an output of the application', async () => {
  const test = countOrders().test({
    partitions: { 'orders-eu': 2, 'orders-us': 2, 'old-orders-eu': 2 },
  });
  const send = (name: string) => test.send(topic(name, { key: text, value: text }), lines('v'));
  await send('orders-eu');
  await send('orders-us');
  expect(test.read(output).map((it) => it.value)).toEqual(['1', '2']);
  await expect(send('old-orders-eu')).rejects.toThrow(/it reads orders-eu, orders-us/);
  expect(() => countOrders().test()).toThrow(/no input topic matches the pattern/);
});

it('all instances follow a new and a deleted topic, and keep their state', async () => {
  const kafka = await startKafka({ 'orders-eu': { partitions: 2 } });
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const { topics } = new Admin(client);
  const run = vi.spyOn(Instance.prototype, 'run');
  onTestFinished(() => run.mockRestore());
  const instances = [await start(countOrders(), kafka), await start(countOrders(), kafka)];
  const produce = async (name: string, count: string): Promise<void> => {
    await kafka.produce(name, lines('v', 'v'));
    await processed(kafka, name);
    expect(await latest(kafka)).toEqual({ k0: count, k1: count });
  };
  const inputs = () =>
    instances.map((it) =>
      it.status().tasks.flatMap((task) => task.inputs.map(({ topic }) => topic)),
    );
  // A later rebalance would find the new topic without the monitor.
  await expect.poll(inputs, WAIT_OPTIONS).toEqual([['orders-eu'], ['orders-eu']]);
  await produce('orders-eu', '1');
  await topics.createOne({ name: 'orders-us', partitions: 2 });
  await (run.mock.contexts[1] as Instance).monitor.run([]);
  await produce('orders-us', '2');
  await unlessFailed(kafka.group('app').caughtUp());
  await topics.delete(['orders-eu']);
  await produce('orders-us', '3');
  await expect.poll(inputs, WAIT_OPTIONS).toEqual([['orders-us'], ['orders-us']]);
});
