/** The jobs that users do most often, for any cluster with a schema registry and Connect. */
import { devNull } from 'node:os';
import { expect, it } from 'vitest';
import type { ConsolePage, WIDE } from './console-page.ts';
import { avroRecord, type OtherClient } from './other-client.ts';

type Context = { readonly ui: ConsolePage; readonly other: OtherClient; readonly topic: string };

type Job = {
  readonly name: string;
  /** The first page. `TOPIC` stands for the topic of the jobs. */
  readonly path: string;
  steps(context: Context): Promise<void>;
};

const field = (ui: ConsolePage, name: string) => ui.dialog.getByLabel(name, { exact: true });
const value = (ui: ConsolePage) => ui.dialog.getByRole('textbox', { name: 'Value', exact: true });
const result = (ui: ConsolePage, text: string) =>
  ui.page.locator('.result').getByText(text).waitFor();

async function expectNoOverflow({ page }: ConsolePage): Promise<void> {
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(
    page.viewportSize()!.width,
  );
}

const JOBS: readonly Job[] = [
  {
    name: 'creates topics',
    path: 'topics',
    async steps({ ui, topic }) {
      for (const name of [topic, `${topic}-copy`]) {
        await ui.click('New topic');
        await field(ui, 'Name').fill(name);
        await ui.complete();
        await ui.page.getByRole('link', { name, exact: true }).waitFor();
      }
    },
  },
  {
    name: 'produces, edits, searches, exports and resends records',
    path: 'topics/TOPIC',
    async steps({ ui, other, topic }) {
      await ui.click('Produce a record');
      await value(ui).fill('first parcel');
      await ui.complete();
      await result(ui, `Sent to partition 0 of ${topic}, at offset 0`);
      await ui.row('first parcel').click();
      await ui.click('Edit and send again');
      await value(ui).fill('second parcel');
      await ui.complete();
      await ui.row('second parcel').waitFor();
      await ui.review(`produced-${topic}`);
      await ui.page.getByLabel('Contains').fill('second');
      expect((await ui.download('json')).text).toMatch(/^.*second parcel.*\n$/);
      await ui.click('Resend');
      await field(ui, 'Target topic').fill(`${topic}-copy`);
      await ui.complete();
      expect(await other.run(`consume ${topic}-copy -x`)).toBe('second parcel\n');
    },
  },
  {
    name: 'sets and resets a config, and adds partitions',
    path: 'topics/TOPIC/configs?search=retention.bytes',
    async steps({ ui }) {
      await ui.click('retention.bytes');
      await field(ui, 'Value').fill('5000000');
      await ui.complete();
      await ui.row(/^retention\.bytes 5000000 overrides .*-1 from default topic/).waitFor();
      await ui.click('retention.bytes');
      await field(ui, 'Reset to the default').check();
      await ui.complete();
      await ui.row(/^retention\.bytes -1 default/).waitFor();
      await ui.click('Add partitions');
      await field(ui, 'Partitions').fill('2');
      await ui.complete();
      await ui.page.getByText('2 records · 2 partitions').waitFor();
    },
  },
  {
    name: "resets and deletes a group's offsets, and deletes the group",
    path: 'groups',
    async steps({ ui, other, topic }) {
      for (const name of [topic, `${topic}-copy`])
        await other.run(`groups reset-offsets ${topic} --topic ${name} --to-latest --execute`);
      await ui.page.getByRole('link', { name: topic, exact: true }).first().click();
      await ui.click('Reset offsets');
      await ui.dialog.getByLabel('Topic').selectOption(topic);
      await ui.complete();
      await ui.page.getByText('committed lag 2').waitFor();
      await ui.click('Delete offsets');
      await ui.dialog.getByLabel('Topic').selectOption(topic);
      await ui.complete();
      await ui.page.getByText('committed lag 0').waitFor();
      await ui.click('Delete');
      await ui.complete();
      expect(await other.run('groups list')).not.toContain(topic);
    },
  },
  {
    name: 'registers schemas, produces with them, and deletes them',
    path: 'schemas',
    async steps({ ui, other, topic }) {
      const subject = `${topic}-value`;
      await ui.click('New schema');
      await field(ui, 'Subject').fill(subject);
      await ui.dialog.getByRole('textbox', { name: 'Schema' }).fill(avroRecord('Shipment', 'id'));
      await ui.complete();
      await ui.page
        .getByRole('textbox', { name: 'Candidate schema' })
        .fill(avroRecord('Shipment', 'id', 'kg'));
      await ui.click('Register');
      await ui.page.getByText('Version 2 can read data written with version 1.').waitFor();
      await ui.click('Set compatibility');
      await ui.dialog.getByLabel('Level').selectOption('FULL');
      await ui.complete();
      await ui.page.getByText('FULL · 2 versions').waitFor();
      await ui.open(`topics/${topic}`);
      await ui.click('Produce a record');
      await value(ui).fill('{"id":1}');
      await ui.complete();
      await ui.row('{"id":1,"kg":0}').waitFor();
      await ui.open(`schemas/${subject}`);
      await ui.click('Delete version 2');
      await ui.complete();
      expect(await other.versions(subject)).toEqual([1]);
      await ui.click('Delete subject');
      await ui.complete();
      expect(await other.registry('GET', '/subjects')).not.toContain(subject);
    },
  },
  {
    name: 'adds and removes a user, an ACL and a quota',
    path: 'cluster',
    async steps({ ui, topic }) {
      const forms = [
        ['Users', 'New user', { Name: topic, Password: 'secret' }],
        ['ACLs', 'New ACL', { User: topic, Name: 'orders' }],
        ['Quotas', 'New quota', { User: topic, Limit: '1000000' }],
      ] as const;
      for (const [tab, button, fields] of forms) {
        await ui.page.getByRole('link', { name: tab }).click();
        await ui.click(button);
        for (const [name, text] of Object.entries(fields)) await field(ui, name).fill(text);
        await ui.complete();
        await ui.row(topic).getByRole('button', { name: 'Remove' }).click();
        await ui.complete();
        await ui.row(topic).waitFor({ state: 'detached' });
      }
    },
  },
  {
    name: 'creates, edits, pauses and deletes a connector',
    path: 'connect//edit',
    async steps({ ui, other, topic }) {
      const setting = (name: string) => ui.page.getByLabel(name, { exact: true });
      await setting('Name').fill(topic);
      await ui.page.getByLabel('Plug-in').selectOption({ label: 'FileStreamSinkConnector (sink)' });
      await setting('file').fill(devNull);
      await setting('topics').fill('nothing');
      await expectNoOverflow(ui);
      await ui.click('Create');
      await ui.row(/^0 Running/).waitFor();
      await ui.page.getByRole('link', { name: 'Edit' }).click();
      await setting('topics').fill('nothing-else');
      await ui.click('Save');
      await ui.row(/^0 Running/).waitFor();
      expect(await other.connectorConfig(topic)).toMatchObject({
        topics: 'nothing-else',
        file: devNull,
      });
      await ui.click('Pause');
      await ui.row(/^0 Paused/).waitFor();
      await ui.click('Delete');
      await ui.complete();
      expect(await other.connect('GET', '/connectors')).not.toContain(topic);
    },
  },
  {
    name: 'empties and deletes a topic',
    path: 'topics/TOPIC',
    async steps({ ui, other, topic }) {
      await ui.click('Empty');
      await ui.complete();
      await result(ui, `Deleted 3 records of ${topic}`);
      await ui.page.getByText('No records.').waitFor();
      await ui.click('Delete');
      await ui.complete();
      await expect
        .poll(async () => (await other.run('topics list')).split(/\s+/))
        .not.toContain(topic);
    },
  },
];

/** Defines the tests, which build on each other. `open` opens a page as a user who may do everything. */
export function testOrdinaryJobs(
  ui: ConsolePage,
  other: OtherClient,
  size: typeof WIDE,
  open: (path: string) => Promise<void>,
): void {
  const topic = `shipments-${size.width}`;
  for (const { name, path, steps } of JOBS) {
    it(`ordinary job at ${size.width} px: ${name}`, async () => {
      await ui.useWindow(size);
      await open(path.replace('TOPIC', topic));
      await steps({ ui, other, topic });
      await expectNoOverflow(ui);
    });
  }
}
