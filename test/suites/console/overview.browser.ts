/** Tests the overview's figures and history in a browser. It needs a broker of its own, which no page has sampled yet. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { ConsolePage } from './console-page.ts';

let broker: Broker;
const ui = new ConsolePage(() => broker.adminUrl!);

function commit(offset: number): Promise<void> {
  const place = { topic: 'orders', partition: 0, offset };
  return withClient(broker, (client) => commitOffsets(client, 'billing', [place]));
}

beforeAll(async () => {
  const config = { 'offsets.topic.num.partitions': 4 };
  broker = await startBroker({ port: 0, memory: true, adminPort: 0, console: true, config });
  await fillTopic(broker, 'orders', 1, Array(9).fill({ value: 'a' }));
  await commit(0);
});
afterAll(() => broker?.stop());

it('counts the internal topics beside their partitions, and claims no disk for a broker in memory', async () => {
  await ui.open('');
  const figures = ui.page.getByRole('list', { name: 'Cluster' });
  await figures.getByText('of 5 partitions').waitFor();
  expect(await figures.textContent()).toContain('Topics 1 and 1 internal');
  expect(await ui.page.locator('figure.trend .title').last().textContent()).toBe('Log size');
  await ui.review('overview-figures');
});

it("starts a group's lag chart with the history from before the visit", async () => {
  await ui.open('');
  await ui.page.getByRole('img', { name: /^Throughput in/ }).waitFor();
  await commit(7);
  await ui.open('groups/billing');
  await ui.page.getByRole('img', { name: /^Committed lag .*from 9 to 2$/ }).waitFor();
  await ui.review('group-history');
});
