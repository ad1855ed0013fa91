/** Tests the console of a three-node cluster in trouble, on the broker that knows least about it. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { startTestCluster, type TestCluster } from '../../../src/testing/index.ts';
import {
  type Running,
  startFailingConsumer,
  startHungConsumer,
} from '../../console/troubled-clients.ts';
import { ConsolePage } from './console-page.ts';

let cluster: TestCluster;
let consumers: Running[];
let adminUrl: string;
/** The broker that serves the console, and one that has the same small role. */
let [own, spare] = [0, 0];
const ui = new ConsolePage(() => adminUrl);

beforeAll(async () => {
  const records = (...values: string[]) => ({ records: values.map((value) => ({ value })) });
  cluster = await startTestCluster({
    adminPort: 0,
    timeoutMs: 90_000,
    config: {
      'odradek.console': true,
      'offsets.topic.num.partitions': 1,
      'broker.session.timeout.ms': 20_000,
    },
    topics: { orders: records('a', 'b'), payments: records('12.50', '3.99', 'NaN', '7.00') },
  });
  const client = new Client(cluster);
  const coordinator = await client.findGroupCoordinator('billing');
  await client.close();
  for (const topic of ['orders', 'payments']) await cluster.moveLeader(topic, 0, coordinator);
  [own, spare] = [1, 2, 3].filter((it) => it !== coordinator) as [number, number];
  adminUrl = cluster.brokers[own - 1]!.adminUrl!;
  consumers = await Promise.all([
    startHungConsumer(cluster, 'billing', 'orders'),
    startHungConsumer(cluster, 'shipping', 'orders'),
    startFailingConsumer(cluster, 'ledger', 'payments', 'NaN'),
  ]);
});
afterAll(() => cluster?.stop());

it('shows a group that has not committed yet with its topic, in the lists and in the flow', async () => {
  await ui.open('groups');
  await ui.row(/^billing .* orders$/).waitFor();
  await ui.open('topics/orders/groups');
  await ui.row(/^shipping/).waitFor();
  await ui.open('flow');
  await ui.page
    .getByRole('region', { name: 'Consumers' })
    .getByRole('link', { name: 'billing', exact: true })
    .waitFor();
});

it("lists each stuck consumer once on a broker that is not its group's coordinator", async () => {
  await ui.open('why');
  const subjects = (): Promise<string[]> => ui.page.locator('.why .subject').allTextContents();
  await expect
    .poll(subjects, { timeout: 90_000 })
    .toEqual(['group billing', 'group ledger', 'group shipping']);
  await ui.page
    .getByText(/^member billing-1-\S+ of billing has not fetched for .* with a lag of 2 records/)
    .waitFor();
  await ui.review('cluster-why');
  await ui.open('groups');
  await ui.row(/^shipping Stuck/).waitFor();
});

it('links to the record on which a handler fails', async () => {
  await ui.open('');
  await ui.page.getByText(/^ledger is stuck at offset 2 of payments-0/).waitFor();
  await ui.page.getByRole('link', { name: 'Show the record' }).click();
  await ui.page.getByRole('cell', { name: 'NaN' }).waitFor();
  expect(await ui.page.getByRole('cell', { name: '3.99' }).count()).toBe(0);
  await Promise.all(consumers.map((it) => it.stop()));
});

it('shows a killed broker on the overview, and on every other page', async () => {
  await ui.open('');
  const figures = ui.page.getByRole('list', { name: 'Cluster' });
  const banner = ui.page.getByRole('status', { name: 'Cluster health' });
  await figures.getByText('Brokers up 3 of 3').waitFor();
  await figures.getByText(/^Controller Node \d$/).waitFor();
  for (const name of [/^Throughput in/, /^Committed lag in/, /^Log size in/])
    await ui.page.getByRole('img', { name }).waitFor();
  await expect.poll(() => banner.textContent(), { timeout: 90_000 }).toBe('');
  await cluster.brokers[spare - 1]!.kill();
  await ui.row(new RegExp(`^${spare} Down`)).waitFor();
  await figures.getByText('Brokers up 2 of 3').waitFor();
  await figures.getByText('Under-replicated 3 of 3 partitions').waitFor();
  await ui.page.getByText(new RegExp(`^broker ${spare} at \\S+ is down`)).waitFor();
  await ui.review('cluster-overview');
  await ui.page.getByRole('link', { name: 'Topics', exact: true }).click();
  await ui.row(/^orders 1 under-replicated/).waitFor();
  // The banner polls by itself, so it can be one answer behind the page.
  const text = `The cluster is unhealthy. Broker ${spare} is down, 3 partitions are under-replicated.`;
  await banner.filter({ hasText: text }).waitFor();
});

it('says that its data is stale while its server accepts requests but never responds', async () => {
  const page = await ui.browser.newPage();
  await page.clock.install();
  await page.goto(adminUrl);
  const banner = page.getByRole('status', { name: 'Cluster health' });
  await banner.getByText('The cluster is unhealthy.').waitFor({ timeout: 90_000 });
  await new Promise((resolve) => void page.route('**/api/health', resolve));
  await page.clock.fastForward(20_000);
  await banner.getByText("The console's server does not respond.").waitFor();
  await page.close();
});

it('says that its data is stale when its own broker has died', async () => {
  await ui.open('topics');
  await ui.row(/^orders/).waitFor();
  const banner = ui.page.getByRole('status', { name: 'Cluster health' });
  await banner.getByText('The cluster is unhealthy.').waitFor();
  await cluster.brokers[own - 1]!.kill();
  await banner.getByText(/^The data is stale, last updated at \d\d:\d\d:\d\d\.$/).waitFor();
  await ui.review('stale');
});
