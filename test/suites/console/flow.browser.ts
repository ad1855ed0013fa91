/** Tests the first visit to the Flow page in a browser. It needs a broker of its own, which has counted no producer yet. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { kafkaOf } from '../../console/troubled-clients.ts';
import { ConsolePage } from './console-page.ts';

let broker: Broker;
const ui = new ConsolePage(() => broker.adminUrl!);

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true });
});
afterAll(() => broker?.stop());

it('explains why Flow shows no producer, until one sends its next record', async () => {
  const explanation = /tracks producers only while this page is open/;
  await fillTopic(broker, 'orders', 1, [{ value: 'before the visit' }]);
  await ui.open('flow');
  await ui.page.getByText(explanation).waitFor();
  await ui.review('flow-empty');
  const offset = { topic: 'orders', partition: 0, offset: 0 };
  await withClient(broker, (client) => commitOffsets(client, 'billing', [offset]));
  const producers = ui.page.getByRole('region', { name: 'Producers' });
  await producers.getByText(explanation).waitFor();
  await ui.review('flow-first-visit');
  const producer = kafkaOf(broker, 'shop').producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'during the visit' }] });
  await producer.disconnect();
  await producers.getByRole('link', { name: 'shop' }).waitFor();
  expect(await ui.page.getByText(explanation).count()).toBe(0);
});

it('names KafkaJS, which reports no software name, under a plain subtitle', async () => {
  const producer = kafkaOf(broker, 'till').producer();
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  await ui.open('flow');
  await ui.row(/^till /).waitFor();
  expect(
    await ui
      .row(/^till /)
      .getByRole('cell')
      .nth(1)
      .textContent(),
  ).toBe('kafkajs');
  expect(await ui.page.getByText(/^Which clients produce to which topics/).count()).toBe(1);
  await ui.review('flow-software');
});
