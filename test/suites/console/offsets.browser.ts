/** Tests the offsets on a group's page in a browser: their links to records, their deletion, and their lag. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { fillTopic, transact, withClient } from '../../console/fill-topic.ts';
import { startHungConsumer } from '../../console/troubled-clients.ts';
import { waitUntil } from '../../support/progress.ts';
import { ConsolePage, NARROW, WIDE } from './console-page.ts';

let broker: Broker;
const ui = new ConsolePage(() => broker.adminUrl!);

beforeAll(async () => {
  const config = { 'log.cleaner.backoff.ms': 100, 'log.initial.task.delay.ms': 0 };
  broker = await startBroker({ port: 0, adminPort: 0, console: true, config });
  const records = Array.from({ length: 2400 }, (_, at) => {
    return { partition: at % 2, value: `order ${at >> 1} of partition ${at % 2}` };
  });
  await fillTopic(broker, 'orders', 2, records);
});
afterAll(() => broker?.stop());

async function odradek(...args: string[]): Promise<string> {
  return String((await runCommand([...args, '-b', broker.bootstrapServers])).stdout);
}

async function openGroupAt(topic: string, partition: number, offset: number): Promise<void> {
  const group = `${topic}-at-${offset}`;
  await withClient(broker, (it) => commitOffsets(it, group, [{ topic, partition, offset }]));
  await ui.open(`groups/${group}`);
}

function follow(table: string, offset: string): Promise<void> {
  const region = ui.page.getByRole('region', { name: table });
  return region.getByRole('link', { name: offset, exact: true }).first().click();
}

/** Waits for the records, and returns the note above them, the first value, and the value of the highlighted row. */
async function shown(): Promise<Record<string, string | undefined>> {
  await ui.page.getByText(/^\d+ shown$/).waitFor();
  const textOf = async (selector: string): Promise<string | undefined> =>
    (await ui.page.locator(selector).allTextContents())[0];
  return {
    note: await textOf('[role="note"]'),
    first: await textOf('tr.record td:nth-child(5) code'),
    marked: await textOf('tr.record[aria-current] td:nth-child(5) code'),
  };
}

it('links a committed offset, its explanation and the preview of a reset to their records', async () => {
  const value = 'order 1027 of partition 1';
  await openGroupAt('orders', 1, 1027);
  await ui.page.getByText(/resumes at offset 1027/).waitFor();
  await ui.review('offsets-group');
  await follow('Progress', '1,027');
  expect(await shown()).toEqual({ first: value, marked: value });
  await ui.review('offsets-record');
  await ui.page.goBack();
  await ui.page.getByRole('link', { name: 'Show the record' }).click();
  expect(await shown()).toEqual({ first: value, marked: value });
  await ui.page.goBack();
  await ui.click('Reset offsets');
  await follow('Preview', '0');
  expect((await shown())['marked']).toBe('order 0 of partition 0');
});

it('says that the end offset has no record yet, and pages back to the last one', async () => {
  await openGroupAt('orders', 1, 5);
  await follow('Progress', '1,200');
  expect(await shown()).toEqual({
    note: 'Offset 1,200 is the end of orders-1, and has no record yet. Select Older for the last records.',
  });
  await ui.review('offsets-end');
  await ui.click('Older');
  await ui.page.getByRole('cell', { name: 'order 1199 of partition 1' }).waitFor();
  expect(await shown()).toEqual({ first: 'order 1150 of partition 1' });
});

it('says that a committed offset is beyond the end of the log', async () => {
  await openGroupAt('orders', 1, 5000);
  await follow('Progress', '5,000');
  expect(await shown()).toEqual({
    note: 'Offset 5,000 is beyond the end of orders-1, which is at offset 1,200. Select Older for the last records.',
  });
});

it.each([
  { start: 2, first: 'c' },
  { start: 3, first: undefined },
])('says that a record was deleted, if the log starts at $start', async ({ start, first }) => {
  const topic = `cut${start}`;
  await fillTopic(broker, topic, 1, [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
  await withClient(broker, async (client, admin) => {
    const { leaderId } = (await client.getTopic(topic, false)).partitions[0]!;
    await admin.offsets.deleteRecords([{ topic, partition: 0, leaderId, beforeOffset: start }]);
  });
  await openGroupAt(topic, 0, 1);
  await follow('Progress', '1');
  const note = `Offset 1 was deleted: ${topic}-0 now starts at offset ${start}.`;
  expect(await shown()).toEqual({ note, first });
});

it('explains the offset of a transaction marker, and shows an aborted record', async () => {
  await transact(broker, 'paid', ['first', 'aborted second']);
  const gap = 'has no record: it is a transaction marker, or compaction has removed its record.';
  await openGroupAt('paid', 0, 1);
  await follow('Progress', '1');
  expect(await shown()).toEqual({
    note: `Offset 1 of paid-0 ${gap} The next record is at offset 2.`,
    first: 'aborted second',
  });
  await ui.review('offsets-marker');
  await openGroupAt('paid', 0, 3);
  await follow('Progress', '3');
  expect(await shown()).toEqual({ note: `Offset 3 of paid-0 ${gap} No record follows it yet.` });
});

it('explains an offset that compaction has removed', async () => {
  const configs = ['cleanup.policy=compact', 'segment.ms=1', 'min.cleanable.dirty.ratio=0'];
  await odradek('topics', 'create', 'prices', ...configs.flatMap((it) => ['--config', it]));
  // Each new record closes a segment, so that the cleaner may take it.
  await odradek('produce', 'prices', '--key', 'tea', 'old');
  await waitUntil(async () => {
    await odradek('produce', 'prices', '--key', 'tea', 'new');
    return !(await odradek('consume', 'prices', '--from-beginning', '--exit')).includes('old');
  });
  await openGroupAt('prices', 0, 0);
  await follow('Progress', '0');
  expect(await shown()).toEqual({
    note: expect.stringMatching(/^Offset 0 of prices-0 has no record: .* compaction has removed/),
    first: 'new',
  });
});

it('links to the first record of the open transaction that blocks a group', async () => {
  await transact(broker, 'refunds', ['open refund']);
  const consumer = await startHungConsumer(broker, 'accounting', 'refunds');
  try {
    await ui.open('groups/accounting');
    const reason = ui.page.locator('.why p', { hasText: 'read_committed up to offset 0' });
    await reason.getByRole('link', { name: 'Show the record' }).first().click();
    expect((await shown())['marked']).toBe('open refund');
  } finally {
    await consumer.stop();
  }
});

it("links a share group's start offset to its record", async () => {
  await withClient(broker, (_, admin) =>
    admin.shareGroups.alterOffsets('workers', [{ topic: 'orders', partition: 0, offset: 7 }]),
  );
  await ui.open('groups/workers');
  await ui.page.getByText('share group').waitFor();
  await follow('Progress', '7');
  expect((await shown())['marked']).toBe('order 7 of partition 0');
});

async function deleteOffsets(topic: string): Promise<void> {
  await ui.click('Delete offsets');
  await ui.page.getByRole('dialog').getByLabel('Topic').selectOption(topic);
  await ui.confirm();
}

it("shows a group's offsets in full in a window of 390 px", async () => {
  await ui.useWindow(NARROW);
  await openGroupAt('orders', 1, 1_234_567_890);
  const table = ui.page.getByRole('region', { name: 'Progress' });
  const link = table.getByRole('link', { name: '1,234,567,890' });
  expect(await link.evaluate((it) => it.getClientRects().length)).toBe(1);
  expect(await table.evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  await table.scrollIntoViewIfNeeded();
  await ui.review('offsets-narrow');
});

it.each([WIDE, NARROW])("deletes a group's offsets for one topic at $width px", async (size) => {
  const [group, other] = [`moved-${size.width}`, `former-${size.width}`];
  await fillTopic(broker, other, 2, [{ value: 'a' }]);
  const places = [other, 'orders'].flatMap((topic) =>
    [0, 1].map((partition) => ({ topic, partition, offset: 0 })),
  );
  await withClient(broker, (it) => commitOffsets(it, group, places));
  const committed = () =>
    withClient(broker, async (_, admin) => [...(await admin.groups.offsetsByTopic(group)).keys()]);
  await ui.useWindow(size);
  await ui.open(`groups/${group}`);
  await ui.click('Delete offsets');
  await ui.click('Cancel');
  expect(await committed()).toHaveLength(2);
  await deleteOffsets(other);
  await ui.row(new RegExp(other)).first().waitFor({ state: 'detached' });
  expect(await committed()).toEqual(['orders']);
  await ui.click('Reset offsets');
  await ui.page.getByRole('region', { name: 'Preview' }).getByRole('link').first().waitFor();
  const link = ui.page.getByRole('region', { name: 'Preview' }).getByRole('link').first();
  expect(await link.getAttribute('href')).toContain('orders');
  await ui.click('Cancel');
  await ui.click('Delete offsets');
  await ui.review(`offsets-delete-${size.width}`);
  await ui.confirm();
  await ui.page.getByRole('heading', { name: 'Groups' }).waitFor();
  expect(await committed()).toEqual([]);
});

it('deletes no offsets of a topic that a member consumes, and says why', async () => {
  await withClient(broker, (it) =>
    commitOffsets(it, 'active', [{ topic: 'orders', partition: 0, offset: 3 }]),
  );
  const consumer = await startHungConsumer(broker, 'active', 'orders');
  onTestFinished(() => consumer.stop());
  await ui.open('groups/active');
  await deleteOffsets('orders');
  await ui.page.getByText('active has members that consume orders: stop them').waitFor();
});

it("deletes a share group's offsets for one topic", async () => {
  await fillTopic(broker, 'jobs', 1, [{ value: 'a' }]);
  const places = ['jobs', 'orders'].map((topic) => ({ topic, partition: 0, offset: 1 }));
  await withClient(broker, (_, admin) => admin.shareGroups.alterOffsets('pool', places));
  await ui.open('groups/pool');
  await deleteOffsets('jobs');
  await ui.row(/jobs/).waitFor({ state: 'detached' });
  const left = await withClient(broker, (_, admin) => admin.shareGroups.offsets('pool'));
  expect(left.map(({ topic }) => topic)).toEqual(['orders']);
});
