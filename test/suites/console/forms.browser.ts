/** Tests that forms start clean, write what the user sees, and show the result of their change. */
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { commitOffsets } from '../../../src/client/commit-offsets.ts';
import { withSchemaId } from '../../../src/schema/core/schema-id.ts';
import type { TestPlan } from '../../../src/testing/http/test-launch.ts';
import { Odradek } from '../../cli/program-process.ts';
import { fillTopic, springHeaders, type TestRecord, withClient } from '../../console/fill-topic.ts';
import { startHungConsumer } from '../../console/troubled-clients.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';
import { ConsolePage, NARROW } from './console-page.ts';
import { avroRecord, OtherClient } from './other-client.ts';
import { startTestingConsole, type TestingConsole } from './testing-console.ts';

let kafka: TestingConsole;
let url: string;
const ui = new ConsolePage(() => url);
const other = new OtherClient(() => kafka);
const field = (name: string) => ui.dialog.getByLabel(name, { exact: true });
const value = () => ui.dialog.getByRole('textbox', { name: 'Value', exact: true });
const text = (it: string | RegExp) => ui.page.getByText(it).first().waitFor();
const rows = () => ui.page.locator('tr.record');

beforeAll(async () => {
  kafka = await startTestingConsole({
    services: [{ kind: 'schemaRegistry', port: 0 }],
  });
  url = kafka.adminUrl;
});
afterAll(() => kafka?.stop());

function fill(topic: string, records: readonly (string | TestRecord)[] = []): Promise<void> {
  return fillTopic(
    kafka,
    topic,
    1,
    records.map((it) => (typeof it === 'string' ? { value: it } : it)),
  );
}

function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `record ${i}.`);
}

function long(number: number): Buffer {
  return Buffer.from(number.toString(16).padStart(16, '0'), 'hex');
}

/** Uses another console until the test ends. */
async function useConsole(next: string): Promise<void> {
  const switchTo = async (it: string): Promise<void> => {
    await ui.page.goto('about:blank');
    url = it;
  };
  await switchTo(next);
  onTestFinished(() => switchTo(kafka.adminUrl));
}

async function useOwnCluster(plan: Partial<TestPlan>): Promise<TestingConsole> {
  const own = await startTestingConsole(plan);
  onTestFinished(() => own.stop());
  await useConsole(own.adminUrl);
  return own;
}

function post(path: string): Promise<Response> {
  return fetch(`${url}/testing/${path}`, { method: 'POST' });
}

it('keeps a draft and the shown version while another client registers a version', async () => {
  await other.register('drafted', avroRecord('R', 'a'));
  await ui.open('schemas/drafted');
  const draft = ui.page.getByRole('textbox', { name: 'Candidate schema' });
  await draft.fill(avroRecord('R', 'mine'));
  await other.register('drafted', avroRecord('R', 'theirs'));
  await ui.poll();
  await text('2 versions');
  expect(await draft.inputValue()).toBe(avroRecord('R', 'mine'));
  expect(await ui.page.getByRole('combobox', { name: 'Version' }).inputValue()).toBe('1');
  await text('This draft began from version 1, and the latest is now version 2.');
  await ui.review('draft');
  await ui.click('Register');
  await text('Version 3 can read data written with version 2.');
});

it('stores no plain text while the registry fails, unless the user chooses that', async () => {
  let isFailing = true;
  const proxy = createServer(async (request, response) => {
    if (isFailing) return void response.writeHead(503).end();
    const upstream = await fetch(kafka.schemaRegistryUrl! + request.url);
    response
      .writeHead(upstream.status, { 'content-type': 'application/json' })
      .end(await upstream.text());
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void proxy.close());
  const registry = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const program = new Odradek([
    'console',
    '-b',
    kafka.bootstrapServers,
    '--port',
    '0',
    '--schema-registry-url',
    registry,
  ]);
  onTestFinished(async () => void (await program.stop()));
  await useConsole(
    await until('the console', 120_000, () => /console on (\S+),/.exec(program.output)?.[1]),
  );
  const id = await other.register('typed-value', avroRecord('Typed', 'id'));
  await fill('typed');
  await ui.open('topics/typed');
  await ui.click('Produce a record');
  await value().fill('{"id":1}');
  await text(/the schemas of typed are unknown: .*503/);
  expect(await ui.submitButton.isDisabled()).toBe(true);
  await ui.review('unknown-schemas');
  isFailing = false;
  await ui.complete();
  isFailing = true;
  await ui.click('Produce a record');
  await value().fill('plain');
  await field('Store the text as it is, without a schema').check();
  await ui.confirm();
  await text('at offset 1');
  const expected = [withSchemaId(id, Buffer.of(2)), Buffer.from('plain')];
  expect(await other.run('consume typed -x -e hex -f %s;')).toBe(
    expected.map((it) => `${it.toString('hex')};`).join(''),
  );
});

it.each([false, true])('shows no rows after Empty (Follow: %s)', async (isFollowing) => {
  await fill(`full-${isFollowing}`, numbered(30));
  await ui.open(`topics/full-${isFollowing}`);
  await ui.page.getByLabel('Follow').setChecked(isFollowing);
  await text(`${isFollowing ? '· ' : ''}30 shown`);
  await ui.click('Empty');
  await ui.complete();
  await text(isFollowing ? 'Waiting for records.' : 'No records.');
});

it('says where a produced record went, and counts it at once', async () => {
  await fill('counted');
  await ui.open('topics/counted');
  await ui.click('Produce a record');
  await ui.complete();
  expect(await ui.page.locator('.head .facts').textContent()).toMatch(/^1 record /);
  await text('Sent to partition 0 of counted, at offset 0');
});

it('counts the records again for Empty', async () => {
  await fill('recounted');
  await ui.open('topics/recounted');
  await text(/^0 records/);
  await fill('recounted', ['a']);
  await ui.click('Empty');
  await ui.submitButton.and(ui.page.locator(':enabled')).waitFor();
  expect(await ui.submitButton.textContent()).toMatch(/^Delete 1 record/);
});

it('lists the copy of an edited record', async () => {
  await fill('copied', ['original']);
  await ui.open('topics/copied');
  await rows().click();
  await ui.click('Edit and send again');
  await value().fill('the copy');
  await ui.complete();
  await ui.row('the copy').waitFor();
});

it('keeps the line endings of an edited record', async () => {
  await fill('lines', [{ key: 'k\r\nl', value: 'a\r\nb' }]);
  await ui.open('topics/lines');
  await rows().click();
  await ui.click('Edit and send again');
  for (const it of [ui.dialog.getByRole('textbox', { name: 'Key' }), value()]) {
    await it.press('Control+End');
    await it.press('!');
  }
  await ui.complete();
  expect(await other.run('consume lines -x -o 1 -f %k,%s')).toBe('k\r\nl!,a\r\nb!');
});

it('says that Register does nothing for the schema of an older version', async () => {
  for (const name of ['a', 'b']) await other.register('rolled', avroRecord('R', name));
  await ui.open('schemas/rolled');
  await ui.page.getByRole('textbox', { name: 'Candidate schema' }).fill(avroRecord('R', 'a'));
  await ui.click('Register');
  await text('nothing was registered: this schema is already version 1 of rolled');
});

it('offers no Cancel during a slow deletion, and leaves the user on the page that they went to', async () => {
  await fill('slow');
  await ui.open('topics/slow');
  const release = await ui.hold('DELETE', '**/console/api/topic?*');
  await ui.click('Delete');
  await ui.confirm();
  expect(await ui.dialog.getByRole('button', { name: 'Cancel' }).count()).toBe(0);
  for (let i = 0; i < 2; i++) await ui.page.keyboard.press('Escape');
  await ui.dialog.getByText('This cannot be cancelled').waitFor();
  await ui.review('working');
  await ui.page.evaluate("location.hash = '#/groups'");
  await ui.page.getByRole('heading', { name: 'Groups' }).waitFor();
  release();
  await text('Deleted the topic slow');
  expect(ui.page.url()).toMatch(/#\/groups$/);
});

it.each([
  ['testing', 'New fault', { partition: '2', delayMs: '1', topic: 'none' }],
  ['topics', 'New topic', { Name: 'once', Partitions: '2' }],
  ['cluster/users', 'New user', { Name: 'ada', Password: 'secret' }],
  ['cluster/quotas', 'New quota', { User: 'ada', Limit: '1000' }],
])('starts clean in %s after %s is cancelled or done', async (path, button, fields) => {
  await ui.open(path);
  for (const end of [() => ui.click('Cancel'), () => ui.complete(), () => ui.click('Cancel')]) {
    await ui.click(button);
    if (path === 'testing') await ui.dialog.locator('summary').click();
    for (const [name, typed] of Object.entries(fields)) {
      expect([name, await field(name).inputValue()]).toEqual([name, '']);
      await field(name).fill(typed);
    }
    await end();
  }
});

it('reopens Set compatibility on the level that applies', async () => {
  await other.register('levelled', '"int"');
  await ui.open('schemas/levelled');
  await ui.click('Set compatibility');
  await ui.dialog.getByLabel('Level').selectOption('NONE');
  await ui.click('Cancel');
  await ui.click('Set compatibility');
  expect(await ui.dialog.getByLabel('Level').inputValue()).toBe('BACKWARD');
});

it('sets hasRecords of a fault, and shows it while More is collapsed', async () => {
  await ui.open('testing');
  await ui.click('New fault');
  await ui.dialog.getByLabel('api').selectOption('ShareFetch');
  await field('delayMs').fill('1');
  await ui.dialog.locator('summary').click();
  await ui.dialog.getByLabel('hasRecords').selectOption('true');
  await ui.dialog.locator('summary').click();
  await text('More · hasRecords true');
  await ui.review('fault');
  await ui.complete();
  await ui.row('hasRecords true').waitFor();
});

it('shows the whole hint of times, and says that faults spare the console', async () => {
  await ui.open('testing');
  await text("Faults never hit the console's own requests");
  await ui.click('New fault');
  await text('by default 1 with nth or event, and otherwise unlimited');
});

it('explains why a compacted topic cannot be emptied, with advice that works', async () => {
  await other.run('topics create compacted --config cleanup.policy=compact');
  await fill('compacted', [{ key: 'k', value: 'v' }]);
  await ui.open('topics/compacted/configs');
  await ui.click('Empty');
  await ui.confirm();
  expect(await ui.outcome()).toContain('set its cleanup.policy to compact,delete');
  await ui.click('Cancel');
  await ui.click('cleanup.policy');
  await field('Value').fill('compact,delete');
  await ui.complete();
  await ui.click('Empty');
  await ui.complete();
  expect(await other.run('consume compacted -x')).toBe('');
});

it('does not take an empty offset for 0', async () => {
  await fill('placed', ['a', 'b']);
  await withClient(kafka, (it) =>
    commitOffsets(it, 'placed', [{ topic: 'placed', partition: 0, offset: 2 }]),
  );
  await ui.open('groups/placed');
  await ui.click('Reset offsets');
  await ui.dialog.getByLabel('Reset to').selectOption('offset');
  await ui.dialog.getByRole('spinbutton').fill('');
  expect(await ui.submitButton.isDisabled()).toBe(true);
  await ui.open('topics/placed');
  await ui.page.getByLabel('From').selectOption('offset');
  for (const button of ['Show', 'Resend']) await ui.click(button);
  expect([await ui.dialog.count(), ui.page.url()]).toEqual([0, `${url}/#/topics/placed`]);
});

it('disables Reset while a group is active, and says why once', async () => {
  await fill('consumed', ['a']);
  const consumer = await startHungConsumer(kafka, 'active', 'consumed');
  onTestFinished(() => consumer.stop());
  await ui.open('groups/active');
  await ui.click('Reset offsets');
  await ui.dialog.getByText('stop its members').waitFor();
  expect(await ui.submitButton.isDisabled()).toBe(true);
});

it('disables Stop, Kill and Restart for a single broker', async () => {
  await ui.open('testing/brokers');
  for (const action of ['Stop', 'Kill', 'Restart'])
    expect(await ui.page.getByRole('button', { name: `${action} broker 1` }).isDisabled()).toBe(
      true,
    );
});

it('shows Stop, Kill and Restart in full at 390 px', async () => {
  await ui.useWindow(NARROW);
  await ui.open('testing/brokers');
  const table = ui.page.getByRole('region', { name: 'Brokers' });
  await table.getByRole('button', { name: 'Restart' }).waitFor();
  expect(await table.evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  await ui.review('brokers');
});

it('says that a new topic is hidden because its name looks internal', async () => {
  await ui.open('topics?search=shop');
  await ui.click('New topic');
  await field('Name').fill('shop.connect-status');
  await ui.complete();
  await text('By its name, it is listed among the internal topics');
  await text(/^Not listed: 1 topic/);
  await ui.review('hidden-topic');
});

it('does not show or search a long key by the schema whose id it resembles', async () => {
  const key = withSchemaId(
    await other.register('unrelated-value', '"long"'),
    Buffer.from('808001', 'hex'),
  );
  await fill('longs', [{ key, value: 'counted' }]);
  await ui.open(`topics/longs?where=key==${key.readBigInt64BE()}`);
  await text(/^\d match/);
  expect(await rows().locator('.key').allTextContents()).toEqual([key.toString('hex')]);
});

it('shows both readings of a value that may be a long or a record of its subject', async () => {
  const id = await other.register('Tick', avroRecord('Tick', 'n'));
  const bytes = withSchemaId(id, Buffer.from('808001', 'hex'));
  const valuesOf = async (topic: string): Promise<string[]> => {
    await ui.open(`topics/${topic}`);
    await text(/^\d shown/);
    return rows().locator('td:nth-child(5)').allTextContents();
  };
  await fill('ticks', [{ value: bytes }]);
  expect(await valuesOf('ticks')).toEqual([`{"n":8192} or the long ${bytes.readBigInt64BE()}`]);
  await fill('ticks', [{ value: withSchemaId(id, Buffer.of(2)) }]);
  expect(await valuesOf('ticks')).toEqual(['{"n":1}', '{"n":8192}']);
});

it.each(['Resend this record', 'Edit and send again'])(
  'does not repeat a search after %s to another topic',
  async (button) => {
    const topic = `sifted-${button.length}`;
    await Promise.all([fill(topic, ['needle']), fill(`${topic}-out`)]);
    await ui.open(`topics/${topic}?contains=needle`);
    await rows().click();
    const searches: string[] = [];
    await ui.page.route('**/records/search', (it) => {
      searches.push(it.request().postDataJSON().search);
      return it.fallback();
    });
    onTestFinished(() => ui.page.unrouteAll({ behavior: 'ignoreErrors' }));
    await ui.click(button);
    await field('Target topic').fill(`${topic}-out`);
    await ui.complete();
    await ui.page.getByLabel('Contains').fill('hay');
    await ui.click('Show');
    await text('No record matches.');
    expect(searches).toEqual(['hay']);
  },
);

it('searches only the decoded text with a chosen decoder', async () => {
  await fill(
    'decoded',
    [55, 17].map((it) => ({ key: long(it), value: 'v' })),
  );
  await ui.open('topics/decoded?key=int64&contains=7');
  await text(/^\d match/);
  expect(await rows().locator('.key').allTextContents()).toEqual(['17']);
});

it('produces the chosen Protobuf message, and names the type of a record', async () => {
  const messages =
    'message Order { int32 id = 1; } message Refund { int32 id = 1; bool full = 2; }';
  await other.register('events-value', `syntax = "proto3"; package shop; ${messages}`, 'PROTOBUF');
  await fill('events');
  await ui.open('topics/events');
  await ui.click('Produce a record');
  await ui.dialog.getByLabel('Value message').selectOption('shop.Refund');
  await ui.click('Insert a sample');
  await expect.poll(() => value().inputValue()).toContain('"full"');
  await ui.review('protobuf');
  await value().fill('{"id":7}');
  await ui.complete();
  // After the schema id come the message indexes [1], and the field.
  expect((await other.run('consume events -x -e hex -f %s')).slice(10)).toBe('02020807');
  await rows().click();
  await text('message shop.Refund');
  await ui.click('Edit and send again');
  expect(await ui.dialog.getByLabel('Value message').inputValue()).toBe('shop.Refund');
});

it("inserts a sample that matches a JSON Schema's pattern", async () => {
  const sku = { type: 'string', pattern: '^[A-Z]{3}-\\d{4}$' };
  await other.register(
    'skus-value',
    JSON.stringify({ type: 'object', properties: { sku } }),
    'JSON',
  );
  await fill('skus');
  await ui.open('topics/skus');
  await ui.click('Produce a record');
  await ui.click('Insert a sample');
  await expect.poll(() => value().inputValue()).toContain('sku');
  await ui.complete();
});

it('says that records may have been sent when the response is lost, and sends them only once', async () => {
  await fill('lost', numbered(20));
  await fill('found');
  await ui.open('topics/lost');
  await ui.click('Resend');
  await field('Target topic').fill('found');
  await ui.loseResponse('records/resend', (it) => 'to' in it.postDataJSON());
  await ui.confirm();
  const lost = await ui.outcome();
  await ui.complete();
  expect(await other.run('consume found -x -f %s')).toBe(numbered(20).join(''));
  expect(lost).toContain('the records may have been sent');
  await text('Sent 20 records to found');
});

it('says which records were sent before one was refused', async () => {
  // Each of the large records fills a batch of its own.
  const sizes = [600_000, 600_000, 900_000];
  for (const size of sizes) await fill('mixed', [{ value: randomBytes(size) }]);
  await other.run('topics create limited --config max.message.bytes=700000');
  await ui.open('topics/mixed');
  await ui.click('Resend');
  await field('Target topic').fill('limited');
  await ui.confirm();
  expect(await ui.outcome()).toContain('Acknowledged records: 2 in limited-0 (offsets 0 to 1)');
  expect(await other.run('consume limited -x -f %o;')).toBe('0;1;');
});

it('exports and resends by a search that was typed without Enter', async () => {
  await fill('searched', numbered(20));
  await fill('selected');
  await ui.open('topics/searched');
  await ui.page.getByLabel('Contains').fill('record 3.');
  expect((await ui.download('json')).text).toMatch(/^.*record 3\..*\n$/);
  await ui.page.getByLabel('Contains').fill('record 4.');
  await ui.click('Resend');
  await field('Target topic').fill('selected');
  await ui.review('resend-search');
  await ui.complete();
  expect(await other.run('consume selected -x')).toBe('record 4.\n');
});

it('removes the result of a resend when the search changes', async () => {
  await fill('outdated', ['a']);
  await ui.open('topics/outdated');
  await ui.click('Resend');
  await field('Target topic').fill('outdated');
  await ui.complete();
  await text('Sent 1 record');
  await ui.page.getByLabel('Contains').fill('none');
  await ui.click('Show');
  await text('No record matches.');
  expect(await ui.page.getByText('Sent 1 record').count()).toBe(0);
});

it('says which record keeps the others from going back to their original topic', async () => {
  await fill('letters', [{ value: 'a', headers: springHeaders('orders', 0) }, 'b']);
  await ui.open('topics/letters');
  await ui.click('Resend');
  await text('the record at offset 1 of letters-0 has no header');
});

it("shows the value for all brokers that a broker's own override hides", async () => {
  await ui.open('cluster/configs?search=log.retention.bytes');
  for (const [scope, size] of [
    ['broker', '5000000'],
    ['cluster', '7000000'],
  ] as const) {
    await ui.click('log.retention.bytes');
    await field('Value').fill(size);
    await ui.dialog.getByLabel('Apply to').selectOption(scope);
    await ui.complete();
    await ui.row('log.retention.bytes 5000000').waitFor();
  }
  await text('Set log.retention.bytes of all brokers, but broker 1 keeps its own value');
  await ui.row('overrides 7000000 from all brokers').waitFor();
  await ui.review('override');
  await ui.click('log.retention.bytes');
  await field('Reset to the default').check();
  await text('After the reset, 7000000 from all brokers (dynamic) applies.');
});

it('shows the progress and the result of a snapshot and a restore', async () => {
  await useOwnCluster({});
  await ui.open('testing/snapshots');
  for (const [button, result] of [
    ['Take snapshot', 'Took a snapshot'],
    ['Restore', 'Restored snapshot 1'],
  ] as const) {
    const release = await ui.hold('POST', '**/testing/snapshots{,/1}');
    await ui.click(button);
    if (button === 'Restore') await ui.confirm();
    await text('Working …');
    release();
    await text(result);
  }
});

it('stops following the records that a restore has removed, although others have their offsets', async () => {
  const own = await useOwnCluster({});
  await fillTopic(own, 'restored', 1, [{ value: 'kept' }]);
  await post('snapshots');
  await fillTopic(own, 'restored', 1, [{ value: 'removed' }]);
  await ui.open('topics/restored');
  await ui.page.getByLabel('Follow').check();
  await text('Following new records · 2 shown');
  await post('snapshots/1');
  await fillTopic(own, 'restored', 1, [{ value: 'new' }]);
  await expect
    .poll(() => rows().locator('td:nth-child(5)').allTextContents())
    .toEqual(['new', 'kept']);
});

it('leaves Connect running when it refuses a snapshot of a data directory', async () => {
  const own = await useOwnCluster({
    memory: false,
    dataDir: temporaryDirectory(),
    services: [{ kind: 'connect', port: 0 }],
  });
  const file = `${temporaryDirectory()}/missing/out.txt`;
  const client = new OtherClient(() => own);
  const state = async (): Promise<unknown> =>
    (await client.connect<{ tasks: { state: string }[] }>('GET', '/connectors/out/status')).tasks[0]
      ?.state;
  await client.connect('PUT', '/connectors/out/config', {
    'connector.class': 'FileStreamSink',
    topics: 'a',
    file,
  });
  await expect.poll(state).toBe('FAILED');
  const statuses = (): Promise<string> => client.run('consume connect-status -x -f %o;');
  const before = await statuses();
  await ui.open('testing/snapshots');
  await ui.click('Take snapshot');
  await text('require an in-memory broker');
  // A restart of the task would have written new statuses.
  expect(await statuses()).toBe(before);
});

it('shows the healthy partitions beside an offline one, and says that a broker is down', async () => {
  const own = await useOwnCluster({ cluster: { brokers: 3 } });
  await withClient(own, (_, admin) =>
    admin.topics.createOne({
      name: 'spread',
      assignments: [1, 2].map((id, partitionIndex) => ({ partitionIndex, brokerIds: [id] })),
    }),
  );
  await fillTopic(own, 'spread', 2, [{ value: 'healthy' }, { value: 'offline', partition: 1 }]);
  await post('brokers/2/stop');
  await ui.open('topics/spread');
  await ui.row('healthy').waitFor();
  await text('The records of offline partitions are missing: 1.');
  await ui.review('offline');
  await ui.click('Export');
  await ui.confirm();
  expect(await ui.outcome()).toBe('spread-1 is offline: it has no leader');
  await ui.open('cluster/configs?broker=2');
  await text('broker 2 is down');
});
