/** Tests the console's lists, and its pages for groups, schemas and configs, in a browser. */
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { topicResource } from '../../../src/client/admin/configs.ts';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { ConsolePage, NARROW, WIDE } from './console-page.ts';

let broker: Broker;
const ui = new ConsolePage(() => broker.adminUrl!);

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true, schemaRegistry: true });
  const records = Array.from({ length: 200 }, (_, i) => ({ value: `${i}` }));
  await fillTopic(broker, 'work', 1, records);
});
afterAll(() => broker?.stop());

function names(): Promise<string[]> {
  return ui.page.locator('tbody td:first-child a').allTextContents();
}

async function expectFirst(...expected: string[]): Promise<void> {
  const first = async (): Promise<string[]> => (await names()).slice(0, expected.length);
  await expect.poll(first, { timeout: 60_000 }).toEqual(expected);
}

function commit(groupId: string, offset: number, topic = 'work'): Promise<void> {
  return withClient(broker, (client) =>
    commitOffsets(client, groupId, [{ topic, partition: 0, offset }]),
  );
}

function kafkaOf(clientId: string): Kafka {
  return new Kafka({ clientId, brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
}

it('pages and sorts 300 topics, and keeps the filters in the URL', async () => {
  const topics = Array.from({ length: 299 }, (_, i) => {
    return { name: `shop-${String(i).padStart(3, '0')}`, partitions: i === 250 ? 3 : 1 };
  });
  await withClient(broker, (_, admin) => admin.topics.create(topics));
  await fillTopic(broker, 'shop-299', 1, [{ value: 'a' }, { value: 'b' }]);
  await ui.open('topics');
  await ui.page.getByLabel('Search').fill('shop');
  await ui.page.getByText('1–100 of 300').first().waitFor();
  await ui.click('Next');
  await expectFirst('shop-100');
  await ui.click('Next');
  await expectFirst('shop-200');
  await ui.review('topics');
  await ui.page.reload();
  await ui.page.getByText('201–300 of 300').first().waitFor();
  expect(await ui.page.getByLabel('Search').inputValue()).toBe('shop');
  await ui.click('Records');
  await expectFirst('shop-299', 'shop-000');
  await ui.click('Partitions');
  await expectFirst('shop-250');
  expect(ui.page.url()).toContain('#/topics?search=shop&sort=partitions&order=desc');
  await ui.page.goBack();
  await expectFirst('shop-299', 'shop-000');
  await ui.open('topics?search=shop&order=desc');
  await expectFirst('shop-299', 'shop-298');
  await ui.open('topics?search=shop&page=9');
  await expectFirst('shop-200');
});

it('marks a stable group as stuck, and distinguishes committed lag from unread records', async () => {
  await commit('packing', 5);
  const consumer = kafkaOf('packer').consumer({ groupId: 'packing' });
  await consumer.connect();
  await using _consumer = { [Symbol.asyncDispose]: () => consumer.disconnect() };
  await consumer.subscribe({ topic: 'work' });
  await new Promise<void>((resolve) => {
    const eachBatch = async (): Promise<void> => {
      consumer.pause([{ topic: 'work' }]);
      resolve();
    };
    void consumer.run({ autoCommit: false, eachBatchAutoResolve: false, eachBatch });
  });
  await ui.open('groups');
  await ui.row(/^packing Stuck 195/).waitFor();
  await ui.review('groups');
  await ui.page.getByRole('link', { name: 'packing' }).click();
  await ui.page.getByText('Stuck · classic group · committed lag 195').waitFor();
  await ui.page
    .getByText(/has not fetched .* with a lag of \d+ records/)
    .first()
    .waitFor();
  await ui.show('group');
  await ui.review('group');
  await ui.click('Delete');
  await ui.dialog.getByText('1 active member, which must stop first').waitFor();
  // The members may stop while the dialog is open, so the broker decides.
  expect(await ui.submitButton.isEnabled()).toBe(true);
});

it('does not count an unknown lag as zero', async () => {
  await fillTopic(broker, 'gone', 2, [{ value: 'a' }, { value: 'b', partition: 1 }]);
  await commit('partial', 0, 'gone');
  const consumer = kafkaOf('partial').consumer({ groupId: 'partial' });
  await consumer.connect();
  await using _consumer = { [Symbol.asyncDispose]: () => consumer.disconnect() };
  await consumer.subscribe({ topic: 'gone' });
  await consumer.run({ autoCommit: false, eachMessage: async () => {} });
  await ui.open('groups/partial');
  await ui.page.getByText('committed lag at least 1, unknown in 1 partition').waitFor();
});

it('draws the lag with axes and values', async () => {
  await commit('charted', 50);
  await ui.open('groups/charted');
  const chart = ui.page.locator('figure.trend');
  await chart.getByText(/^150 at \d\d:\d\d:\d\d$/).waitFor();
  await commit('charted', 170);
  await chart.getByText(/^30 at /).waitFor();
  expect(await chart.locator('.y-axis').allTextContents()).toEqual(['0', '100', '200']);
  const times = await chart.locator('.x-axis').allTextContents();
  expect(times.filter((it) => /^\d\d:\d\d:\d\d$/.test(it)).length).toBeGreaterThanOrEqual(2);
  await ui.review('chart');
  await chart.getByRole('img').hover({ position: { x: 2, y: 20 } });
  await chart.getByText(/^150 at /).waitFor();
});

it('shows the lag without scrolling in a window of 390 px', async () => {
  const name = 'a-group-with-a-rather-long-name-for-a-phone';
  await commit(name, 77);
  await ui.page.setViewportSize(NARROW);
  for (const path of ['groups', `groups/${name}`, 'topics/work/groups']) {
    await ui.open(path);
    const { x, width } = (await ui.page
      .getByRole('cell', { name: '123', exact: true })
      .boundingBox())!;
    expect([path, x + width <= NARROW.width]).toEqual([path, true]);
  }
  await ui.page.setViewportSize(WIDE);
});

it('deletes a group', async () => {
  await commit('obsolete', 1);
  await ui.open('groups/obsolete');
  await ui.click('Delete');
  await ui.confirm();
  await ui.page.getByRole('heading', { name: 'Groups' }).waitFor();
  const groups = await withClient(broker, (_, admin) => admin.groups.list());
  expect(groups.map(({ groupId }) => groupId)).not.toContain('obsolete');
});

it.each([
  ['Delete', 'leaving', 'leaving has active members: stop them'],
  ['Delete offsets', 'moving', 'moving has members that consume moving: stop them'],
])('completes %s of a busy group once its consumer has stopped', async (button, group, reason) => {
  await fillTopic(broker, group, 1, [{ value: 'a' }, { value: 'b' }]);
  await commit(group, 1, group);
  const consumer = kafkaOf(group).consumer({ groupId: group, maxWaitTimeInMs: 100 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: group });
  await consumer.run({ autoCommit: false, eachMessage: async () => {} });
  await ui.open(`groups/${group}`);
  await ui.click(button);
  await consumer.commitOffsets([{ topic: group, partition: 0, offset: '2' }]);
  expect(await ui.submitButton.isEnabled()).toBe(true);
  await ui.confirm();
  expect(await ui.outcome()).toContain(reason);
  await consumer.disconnect();
  await ui.complete();
  expect(await withClient(broker, (_, admin) => admin.groups.offsets(group))).toEqual([]);
});

it('draws no focus ring around the page after navigation by keyboard', async () => {
  await ui.open('topics');
  await ui.page.getByRole('link', { name: 'Groups' }).focus();
  await ui.page.keyboard.press('Enter');
  await ui.page.locator('main:focus').waitFor();
  const outline = await ui.page.evaluate('getComputedStyle(document.activeElement).outlineStyle');
  expect(outline).toBe('none');
});

it("omits the console's own rejected requests from the Why? page", async () => {
  await fillTopic(broker, 'small', 1, []);
  const limit = { name: 'max.message.bytes', operation: 'set', value: '100' } as const;
  await withClient(broker, (_, admin) => admin.configs.alterOne(topicResource('small'), [limit]));
  await ui.open('topics/small');
  await ui.click('Produce a record');
  await ui.page.getByRole('textbox', { name: 'Value' }).fill('x'.repeat(500));
  await ui.click('Produce');
  await ui.page.getByRole('alert').waitFor();
  const producer = kafkaOf('application').producer({ retry: { retries: 0 } });
  await producer.connect();
  await using _producer = { [Symbol.asyncDispose]: () => producer.disconnect() };
  await producer.send({ topic: 'small', messages: [{ value: 'x'.repeat(500) }] }).catch(() => {});
  await ui.open('why');
  await ui.page.getByText(/^client application received an error from Produce/).waitFor();
  expect(await ui.page.locator('main').textContent()).not.toContain('odradek-console');
});

it('creates a topic with configs', async () => {
  await ui.open('topics');
  await ui.click('New topic');
  await ui.page.getByLabel('Name').fill('configured');
  await ui.page.getByLabel('Replication factor').fill('1');
  await ui.click('Add a config');
  await ui.page.getByLabel('Config', { exact: true }).fill('cleanup.policy');
  await ui.page.getByLabel('Config value').fill('tidy');
  await ui.click('Create');
  await ui.page.getByRole('alert').filter({ hasText: 'cleanup.policy' }).waitFor();
  await ui.review('new-topic');
  await ui.page.getByLabel('Config value').fill('compact');
  await ui.click('Create');
  await ui.row('configured').waitFor();
  await ui.open('topics/configured/configs');
  await ui.row(/^cleanup\.policy compact .* topic$/).waitFor();
});

it('shows broker configs, and sets and resets them for one broker or all', async () => {
  await ui.open('cluster/configs');
  await ui.row(/^node\.id 1 broker \(static\), read-only/).waitFor();
  await ui.review('broker');
  await ui.page.getByLabel('Search').fill('log.retention.bytes');
  for (const [scope, source] of [
    ['broker', 'broker (dynamic)'],
    ['cluster', 'all brokers (dynamic)'],
  ] as const) {
    await ui.click('log.retention.bytes');
    await ui.page.getByLabel('Value').fill('123456789');
    await ui.page.getByLabel('Apply to').selectOption(scope);
    await ui.confirm();
    await ui.row(`log.retention.bytes 123456789 overrides -1 from default ${source}`).waitFor();
    await ui.click('log.retention.bytes');
    await ui.page.getByLabel('Reset to the default').check();
    await ui.confirm();
    await ui.row('log.retention.bytes -1 default').waitFor();
  }
});

it('registers schemas, shows their diff, and deletes a version and the subject', async () => {
  const schemaOf = (...fields: object[]): string =>
    JSON.stringify({ type: 'record', name: 'Parcel', fields }, null, 2);
  const id = { name: 'id', type: 'long' };
  const registered = async (path: string): Promise<unknown> =>
    (await fetch(`${broker.schemaRegistryUrl}/subjects${path}`)).json();
  await ui.open('schemas');
  await ui.click('New schema');
  await ui.page.getByLabel('Subject').fill('parcels/value');
  await ui.page.getByRole('textbox', { name: 'Schema' }).fill('{');
  await ui.click('Register');
  await ui.page.getByRole('alert').waitFor();
  await ui.page.getByRole('textbox', { name: 'Schema' }).fill(schemaOf(id));
  await ui.review('new-schema');
  await ui.click('Register');
  const draft = ui.page.getByRole('textbox', { name: 'Candidate schema' });
  await draft.fill(schemaOf(id, { name: 'weight', type: 'int' }));
  await ui.page
    .getByRole('region', { name: 'Next version' })
    .locator('ins', { hasText: 'weight' })
    .waitFor();
  await ui.click('Register');
  await ui.page.getByText('The schema is not compatible:').waitFor();
  await ui.review('next-version');
  await draft.fill(schemaOf(id, { name: 'weight', type: 'int', default: 0 }));
  await ui.click('Register');
  await ui.page.getByText('Version 2 can read data written with version 1.').waitFor();
  await ui.page.locator('ins', { hasText: '"default": 0' }).waitFor();
  await ui.review('subject');
  expect(await registered('/parcels%2Fvalue/versions')).toEqual([1, 2]);
  await ui.click('Delete version 2');
  await ui.confirm();
  await ui.page.getByText('BACKWARD · 1 version').waitFor();
  await ui.click('Delete subject');
  await ui.confirm();
  await ui.page.getByText('No schemas yet.').waitFor();
  expect(await registered('')).toEqual([]);
});
