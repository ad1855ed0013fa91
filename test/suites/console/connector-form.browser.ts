/** Tests that the connector form writes only what the user has changed, and keeps stored passwords intact. */
import { devNull } from 'node:os';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { ConsolePage } from './console-page.ts';
import { OtherClient } from './other-client.ts';

const SECRET = 'consumer.override.ssl.key.password';

let kafka: TestBroker;
const ui = new ConsolePage(() => kafka.adminUrl!);
const other = new OtherClient(() => kafka);
const field = (name: string) => ui.page.getByLabel(name, { exact: true });

beforeAll(async () => {
  kafka = await startTestBroker({ console: true, timeoutMs: 90_000, connect: {} });
});
afterAll(() => kafka?.stop());

async function edit(name: string): Promise<void> {
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'a',
    file: devNull,
    [SECRET]: 'old',
  };
  await other.connect('POST', '/connectors', { name, config, initial_state: 'STOPPED' });
  await ui.open(`connect/${name}/edit`);
  await field(SECRET).waitFor();
}

/** Returns the form's refusal, or `saved`. */
async function save(): Promise<string> {
  await ui.click('Save');
  const [alert, tasks] = [
    ui.page.locator('.actions').getByRole('alert'),
    ui.page.getByRole('heading', { name: 'Tasks' }),
  ];
  const text = await alert.or(tasks).textContent();
  return text === 'Tasks' ? 'saved' : text!;
}

it('replaces a stored password with exactly what the user types', async () => {
  await edit('typed');
  await ui.review('stored-password');
  await field(SECRET).click();
  await ui.page.keyboard.type('new-secret');
  expect(await save()).toBe('saved');
  expect((await other.connectorConfig('typed'))[SECRET]).toBe('new-secret');
});

it('keeps a stored password if its field is emptied again, and removes it on request', async () => {
  await edit('emptied');
  await field(SECRET).fill('x');
  await field(SECRET).fill('');
  expect(await save()).toBe('saved');
  expect((await other.connectorConfig('emptied'))[SECRET]).toBe('old');
  await ui.open('connect/emptied/edit');
  await ui.click('Remove the stored value');
  expect(await save()).toBe('saved');
  expect((await other.connectorConfig('emptied'))[SECRET]).toBeUndefined();
});

it('refuses a password that contains the placeholder of the JSON editor', async () => {
  await edit('json');
  await field('Edit as JSON').check();
  await field('Config').fill(
    (await field('Config').inputValue()).replace('[hidden]', '[hidden]new'),
  );
  expect(await save()).toContain(`${SECRET} contains the placeholder [hidden]`);
  expect((await other.connectorConfig('json'))[SECRET]).toBe('old');
});

it("keeps another client's changes of other settings", async () => {
  await edit('merged');
  const theirs = { topics: 'theirs', 'errors.tolerance': 'all', [SECRET]: 'rotated' };
  await other.changeConnector('merged', theirs);
  await field('tasks.max').fill('2');
  expect(await save()).toBe('saved');
  expect(await other.connectorConfig('merged')).toMatchObject({ ...theirs, 'tasks.max': '2' });
});

it('saves nothing if another client has changed the same password', async () => {
  await edit('contested');
  await other.changeConnector('contested', { [SECRET]: 'rotated' });
  await field(SECRET).fill('mine');
  expect(await save()).toContain(`another client has changed ${SECRET}`);
  expect((await other.connectorConfig('contested'))[SECRET]).toBe('rotated');
});

it('saves nothing on Enter in the search field', async () => {
  await edit('entered');
  await field('topics').fill('half');
  await field('Find a setting').fill('tasks');
  await field('Find a setting').press('Enter');
  // The error of this value comes later than a save would have.
  await field('tasks.max').fill('0');
  await ui.page
    .getByText('must be at least 1')
    .or(ui.page.getByRole('heading', { name: 'Tasks' }))
    .waitFor();
  expect((await other.connectorConfig('entered'))['topics']).toBe('a');
});

it('names an invalid setting that the search hides', async () => {
  await edit('invalid');
  await field('tasks.max').fill('0');
  await field('Find a setting').fill('topics');
  expect(await save()).toBe('Correct tasks.max first.');
});

it('gives each plug-in a label of its own', async () => {
  await ui.open('connect//edit');
  const options = ui.page.getByLabel('Plug-in').locator('option');
  await options.filter({ hasText: 'JdbcSinkConnector' }).nth(1).waitFor({ state: 'attached' });
  const labels = await options.allTextContents();
  expect(labels).toEqual([...new Set(labels)]);
});
