/** Tests the console's Connect pages in a browser, against a worker that requires TLS and a password. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { ConsolePage } from './console-page.ts';

const ODD_NAME = '<img src=x onerror=alert(1)> #1?';

let kafka: TestBroker;
let directory: string;
const ui = new ConsolePage(() => kafka.adminUrl!);

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'connect-'));
  const file = join(directory, 'orders.txt');
  writeFileSync(file, 'a\nb\nc\n');
  const source = { 'connector.class': 'FileStreamSource', file, topic: 'orders' };
  kafka = await startTestBroker({
    console: true,
    tls: true,
    users: { alice: 'secret' },
    timeoutMs: 90_000,
    topics: { orders: {} },
    connect: {
      worker: { 'offset.flush.interval.ms': 100 },
      connectors: [{ name: ODD_NAME, config: source }],
    },
  });
  // The task fails, because the directory of its file does not exist.
  await kafka.connector('archive').apply({
    'connector.class': 'FileStreamSink',
    file: join(directory, 'archive', 'orders.txt'),
    topics: 'orders',
  });
  await ui.open('connect');
  await ui.page.getByLabel('User').fill('alice');
  await ui.page.getByLabel('Password').fill('secret');
  await ui.click('Log in');
  await ui.page.getByRole('heading', { name: 'Connect' }).waitFor();
});
afterAll(async () => {
  await kafka?.stop();
  rmSync(directory, { recursive: true, force: true });
});

it('shows a failed task with its trace, and restarts it', async () => {
  await ui.row(/^archive Task failed .*no such file.* 0 of 1 sink FileStreamSink/).waitFor();
  await ui.review('connectors');
  await ui.page.getByRole('link', { name: 'archive' }).click();
  const errors = ui.page.getByRole('list', { name: 'Errors' });
  await errors.getByText('Task 0 failed').waitFor();
  await errors.getByText('Stack trace').click();
  expect(await errors.locator('pre').textContent()).toContain(join(directory, 'archive'));
  await ui.review('connector');
  mkdirSync(join(directory, 'archive'));
  await ui.click('Restart task');
  await ui.row(/^0 Running/).waitFor();
  await ui.row(/kafka_topic.*orders.*kafka_offset:? 3$/).waitFor();
  await ui.review('offsets');
  expect(await errors.count()).toBe(0);
  expect(readFileSync(join(directory, 'archive', 'orders.txt'), 'utf8')).toBe('a\nb\nc\n');
});

it("shows a source's offsets, and pauses and resumes it", async () => {
  await ui.page.getByRole('link', { name: 'Connect' }).first().click();
  await ui.page.getByRole('link', { name: ODD_NAME }).click();
  await ui.row(/filename.*orders\.txt .*position:? 6\b/).waitFor();
  expect(await ui.page.locator('img').count()).toBe(0);
  await ui.click('Pause');
  await ui.row(/^0 Paused/).waitFor();
  expect(await kafka.connector(ODD_NAME).status()).toMatchObject({ tasks: [{ state: 'PAUSED' }] });
  await ui.click('Resume');
  await ui.row(/^0 Running/).waitFor();
});

it('restarts a connector with its tasks', async () => {
  const config = { 'connector.class': 'FileStreamSink', topics: 'orders' };
  await kafka.connector('copy').apply({ ...config, file: join(directory, 'copy', 'orders.txt') });
  await ui.open('connect/copy');
  await ui.row(/^0 Failed/).waitFor();
  mkdirSync(join(directory, 'copy'));
  await ui.click('Restart');
  await ui.row(/^0 Running/).waitFor();
});

it('creates a connector with validation, shows the root cause of its failure, edits and deletes it', async () => {
  const field = (name: string) => ui.page.getByLabel(name, { exact: true });
  await ui.open('connect');
  await ui.page.getByRole('link', { name: 'New connector' }).click();
  await field('Name').fill('export');
  await ui.page.getByLabel('Plug-in').selectOption({ label: 'FileStreamSinkConnector (sink)' });
  await field('tasks.max').fill('0');
  await ui.page
    .locator('.setting', { has: field('tasks.max') })
    .getByText('must be at least 1')
    .waitFor();
  await ui.review('connector-form');
  await ui.page.getByLabel('Edit as JSON').check();
  const config = {
    ...JSON.parse(await field('Config').inputValue()),
    'tasks.max': 1,
    topics: 'orders',
    file: join(directory, 'export.txt'),
    'key.converter': 'StringConverter',
    'value.converter': 'org.apache.kafka.connect.converters.IntegerConverter',
    'value.converter.basic.auth.user.info': 'alice:hunter2',
  };
  await field('Config').fill(JSON.stringify({ ...config, 'api.key': '[hidden]' }));
  await ui.click('Create');
  await ui.page.getByText('api.key is the placeholder [hidden]: enter its real value').waitFor();
  await field('Config').fill(JSON.stringify(config));
  await ui.click('Create');
  expect(await ui.page.locator('.why .root').textContent()).not.toContain('Tolerance exceeded');
  await ui.page.getByText(/^Wrapped by: .*Tolerance exceeded in error handler/).waitFor();
  await ui.show('connect');
  await ui.open('');
  await ui.page.getByText(/^task 0 of export has failed: (?!.*Tolerance)/).waitFor();
  await ui.open('connect/export/edit');
  expect(await field('value.converter.basic.auth.user.info').inputValue()).toBe('');
  await field('value.converter').fill('StringConverter');
  await ui.click('Save');
  await ui.row(/^0 Running/).waitFor();
  await ui.click('Delete');
  await ui.confirm();
  await ui.row(/^archive/).waitFor();
  expect(await ui.row(/^export/).count()).toBe(0);
});
