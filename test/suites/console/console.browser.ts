/**
 * Tests the console in a browser, against a broker with active clients. Some clients use `<img src=x onerror=…>` for
 * every name. With SCREENSHOTS=1, the tests also write the screenshots of docs/data/console.md.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { startHungConsumer } from '../../console/troubled-clients.ts';
import { ConsolePage, NARROW, WIDE } from './console-page.ts';
import {
  type Shop,
  startHtmlInjectionClients,
  startShop,
  startStuckClients,
} from './sample-workload.ts';

const EVIL = '<img src=x onerror="window.isHacked=true">';

/** A script that lists the controls without an accessible name for screen readers. */
const NAMELESS = `[...document.querySelectorAll('a, button, input, select, textarea')]
  .filter((it) => (it.labels?.[0]?.querySelector('span') ?? it).textContent.trim() === '')
  .map((it) => it.outerHTML)`;

/** A script that lists the words of the first name in a table that span several lines. */
const BROKEN_WORDS = `[...document.querySelector('td.name a').childNodes].flatMap((node) =>
  [...node.textContent.matchAll(/[a-z]+/g)].flatMap(({ 0: word, index }) => {
    const range = new Range();
    range.setStart(node, index);
    range.setEnd(node, index + word.length);
    return range.getClientRects().length > 1 ? [word] : [];
  }))`;

let broker: Broker;
let browser: Browser;
let page: Page;
let shop: Shop;
const ui = new ConsolePage(() => broker.adminUrl!);

beforeAll(async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'broker.rack': EVIL,
  };
  const parts = { console: true, schemaRegistry: true };
  broker = await startBroker({ port: 0, adminPort: 0, ...parts, config });
  shop = await startShop(broker.bootstrapServers);
  ({ browser, page } = ui);
});
afterAll(async () => {
  await shop?.stop();
  await broker?.stop();
});

async function registerSchema(subject: string, schema: string): Promise<void> {
  const path = `/subjects/${encodeURIComponent(subject)}/versions`;
  const response = await fetch(`${broker.schemaRegistryUrl}${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema }),
  });
  expect(response.status).toBe(200);
}

it('lists, searches and creates topics', async () => {
  await ui.open('topics');
  // Rates appear after the second poll.
  await ui.row('orders').locator('td').nth(3).filter({ hasNotText: '–' }).waitFor();
  expect(await page.getByRole('link', { name: 'Connect' }).count()).toBe(0);
  await page.getByRole('button', { name: 'New topic' }).click();
  await page.getByLabel('Name').fill('made-here');
  await page.getByRole('button', { name: 'Create' }).click();
  await page.getByRole('link', { name: 'made-here' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('made');
  await page.getByRole('link', { name: 'orders', exact: true }).waitFor({ state: 'detached' });
});

it('marks compacted topics in the list', async () => {
  for (const policy of ['compact', 'delete,compact', 'delete']) {
    const topic = [`policy-${policy.replace(',', '-')}`, '--config', `cleanup.policy=${policy}`];
    await runCommand(['topics', 'create', ...topic, '-b', broker.bootstrapServers]);
  }
  await ui.open('topics');
  await ui.row(/^policy-compact/).waitFor();
  await ui.review('compacted');
  expect(await page.locator('td.name:has(.tag)').allTextContents()).toEqual([
    'policy-compact compacted',
    'policy-delete-compact compacted',
  ]);
});

it('shows records and their contents, and follows new records', async () => {
  await ui.open('topics/orders');
  await page.locator('tr.record').nth(1).click();
  await page.locator('.json-name', { hasText: 'lines' }).waitFor();
  await ui.show('records');
  await ui.review('records');
  await page.getByLabel('Follow').check();
  await page.getByRole('button', { name: 'Produce a record' }).click();
  await page.getByRole('textbox', { name: 'Value' }).fill('from the page');
  await page.getByRole('button', { name: 'Produce', exact: true }).click();
  await page.getByRole('cell', { name: 'from the page' }).waitFor();
});

it('expands a deeply nested record', async () => {
  const value = `${'['.repeat(1000)}${']'.repeat(1000)}`;
  await runCommand(['produce', 'deep', value, '-b', broker.bootstrapServers]);
  await ui.open('topics/deep');
  await page.locator('tr.record').click();
  await page.locator('.json').nth(3).waitFor();
  expect(await page.locator('.json').count()).toBe(4);
  await page.locator('.json > summary').last().click();
  await page.locator('.json').nth(4).waitFor();
});

it('searches records by content, and exports them as CSV', async () => {
  await ui.open('topics/orders');
  await page.getByLabel('Contains').fill('"id":17,');
  await page.getByRole('button', { name: 'Show' }).click();
  await page.getByText(/^1 match/).waitFor();
  const { name, text } = await ui.download('csv');
  expect(name).toBe('orders.csv');
  expect(text).toContain('""id"":17,');
});

it('filters records by an expression, or reports its syntax error', async () => {
  await ui.open('topics/orders');
  const where = page.getByLabel('Where');
  await where.fill('value.id == 17 && headers.source == "web"');
  await where.press('Enter');
  await page.getByText(/^1 match/).waitFor();
  await where.fill('value.id = 17');
  await where.press('Enter');
  await page.getByRole('alert').filter({ hasText: 'use == to compare' }).waitFor();
});

it.each(['', '?from=offset&at=5', '?from=time'])(
  "shows the whole of the manual's longest filter in topics/orders%s",
  async (query) => {
    await ui.open(`topics/orders${query}`);
    const where = page.getByLabel('Where');
    await where.fill('headers.content-type == "json" || key.startsWith("customer-")');
    await ui.review(`filter${query.replace(/\W/g, '-')}`);
    expect(await where.evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
  },
);

it('alters a topic config, and deletes the topic', async () => {
  await runCommand(['topics', 'create', 'changed', '-b', broker.bootstrapServers]);
  await ui.open('topics/changed/configs');
  await page.getByLabel('Search').fill('retention.ms');
  await page.getByRole('button', { name: 'retention.ms' }).last().click();
  await page.getByLabel('Value').fill('1000');
  await page.getByRole('button', { name: 'Set' }).click();
  await page.getByRole('row', { name: /retention\.ms 1000 .*topic/ }).waitFor();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await page.getByRole('button', { name: 'Delete the topic' }).click();
  await page.getByRole('heading', { name: 'Topics' }).waitFor();
  await ui.row('orders').waitFor();
  expect(await page.getByRole('link', { name: 'changed' }).count()).toBe(0);
});

it('shows schemas and the diff between versions, and checks a candidate for compatibility', async () => {
  const fields = [{ name: 'id', type: 'long' }];
  const note = { name: 'note', type: 'string', default: '' };
  for (const all of [fields, [...fields, note]]) {
    const schema = JSON.stringify({ type: 'record', name: 'Invoice', fields: all });
    await registerSchema('invoices-value', schema);
  }
  await ui.open('schemas');
  await page.getByRole('link', { name: 'invoices-value' }).click();
  await page.getByLabel('Compared with').selectOption('1');
  await page.locator('ins', { hasText: '"note"' }).waitFor();
  await page.getByText('Version 2 can read data written with version 1.').waitFor();
  await ui.show('schemas');
  const draft = page.getByRole('textbox', { name: 'Candidate schema' });
  await draft.fill((await draft.inputValue()).replace('"long"', '"string"'));
  await page.getByRole('button', { name: 'Check' }).click();
  await page.getByText('The schema is not compatible:').waitFor();
  await page.getByText('Invoice.id: the new schema cannot read long as string').waitFor();
});

it("produces a sample of the topic's schema, and hides the registry's topic", async () => {
  await runCommand(['topics', 'create', 'invoices', '-b', broker.bootstrapServers]);
  await registerSchema(
    'invoices-value',
    JSON.stringify({ type: 'record', name: 'Invoice', fields: [{ name: 'id', type: 'long' }] }),
  );
  await ui.open('topics');
  await ui.row(/^invoices/).waitFor();
  expect(await ui.row(/^_schemas/).count()).toBe(0);
  await page.getByLabel('Internal topics').check();
  await ui.row(/^_schemas/).waitFor();
  await ui.open('topics/invoices');
  await ui.click('Produce a record');
  await ui.click('Insert a sample');
  await expect
    .poll(() => page.getByRole('textbox', { name: 'Value' }).inputValue(), { timeout: 60_000 })
    .toContain('"id": 0');
  await ui.review('sample');
  await ui.click('Produce');
  await page.getByRole('cell', { name: /^\{"id":0/ }).waitFor();
});

it('shows the lag of groups, and resets offsets', async () => {
  await ui.open('groups');
  await ui.row('billing').getByText('Stable').waitFor();
  await ui.row('billing').locator('td').nth(3).filter({ hasNotText: '–' }).waitFor();
  await page.getByRole('link', { name: 'archive' }).click();
  await page.getByRole('heading', { name: 'archive' }).waitFor();
  await page
    .getByRole('img', { name: /^Committed lag in the last .*, maximum .*: from/ })
    .waitFor();
  await page.getByRole('button', { name: 'Reset offsets' }).click();
  await page
    .getByRole('region', { name: 'Preview' })
    .getByRole('row', { name: '0 12 0' })
    .waitFor();
  await ui.confirm();
  await page
    .getByRole('region', { name: 'Progress' })
    .getByRole('row', { name: /^orders 0 \d+ 0 / })
    .waitFor();
});

it('draws the flow of records', async () => {
  await ui.open('flow');
  await page.locator('path.flowing').nth(1).waitFor({ state: 'attached' });
  await page.getByRole('region', { name: 'Producers' }).getByText('shop').waitFor();
  expect(await page.locator('main').textContent()).not.toContain('_schemas');
  await ui.show('flow');
  await ui.review('flow');
});

it('explains why clients are stuck', async () => {
  const stuck = await startStuckClients(broker.bootstrapServers);
  await ui.open('why');
  const reasons = [
    /^archive has had no members .*: the next member resumes at offset \d+ of orders-\d/,
    /^refunds-0 is readable with read_committed up to offset 0: 2 records are blocked by the transaction of refunds-1/,
    /^client import received an error from Produce for payments-0 .* exceeds the topic's max.message.bytes/,
  ];
  for (const reason of reasons) await page.getByText(reason).first().waitFor();
  await ui.review('why');
  await stuck.stop();
});

it.each(['overview', 'topics', 'groups'])(
  'says that the page %s is loading until its data arrives',
  async (path) => {
    let release = (): void => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.goto('about:blank');
    await page.route('**/console/api/**', (route) => released.then(() => route.continue()));
    const loading = page.getByRole('status').filter({ hasText: 'Loading' });
    try {
      await ui.open(path);
      await page.locator('h1').waitFor();
      expect(await loading.count()).toBe(1);
      await ui.review(`loading-${path}`);
      release();
      await page.locator('main .table').first().waitFor();
      expect(await loading.count()).toBe(0);
    } finally {
      // The page keeps polling, so a request may be in its handler.
      await page.unrouteAll({ behavior: 'ignoreErrors' });
    }
  },
);

it("wraps a topic's name only between its words", async () => {
  const topic = 'warehouse.replenishment_notifications.internationalshipments';
  await runCommand(['produce', topic, 'one', '-b', broker.bootstrapServers]);
  const consumer = await startHungConsumer(broker, 'replenishment', topic);
  try {
    await ui.open('groups/replenishment');
    await ui.row(/^warehouse.* replenishment-1-/).waitFor();
    await ui.review('long-name');
    for (const size of [NARROW, WIDE]) {
      await page.setViewportSize(size);
      expect(await page.evaluate(BROKEN_WORDS)).toEqual([]);
    }
  } finally {
    await consumer.stop();
  }
});

it('shows one sentence for a group that is stuck in three partitions, and the others on request', async () => {
  const reasons = [0, 1, 2].map((partition) => ({
    cause: 'stuckRecord',
    sentence: `archive is stuck at offset 7 of orders-${partition}`,
    record: { topic: 'orders', partition, offset: 7 },
  }));
  const findings = [{ kind: 'group', name: 'archive', sentence: '', about: [], reasons }];
  const json = { findings, count: 1, gaps: [] };
  await page.route('**/console/api/findings*', (route) => route.fulfill({ json }));
  try {
    await ui.open('groups/archive');
    const sentences = page.locator('.why p:visible');
    await sentences.first().waitFor();
    expect(await sentences.count()).toBe(1);
    await page.getByText('2 more of this kind').click();
    expect(await sentences.count()).toBe(3);
    expect(await sentences.last().getByRole('link').getAttribute('href')).toMatch(
      /at=7&partition=2$/,
    );
  } finally {
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  }
});

it('shows each cluster table', async () => {
  for (const tab of ['', 'directories', 'quorum', 'transactions', 'users', 'acls', 'quotas']) {
    await ui.open(`cluster/${tab}`);
    await page.locator('main .table').waitFor();
  }
});

it('sets a quota, and removes it', async () => {
  await ui.open('cluster/quotas');
  await page.getByRole('button', { name: 'New quota' }).click();
  await page.getByLabel('User').fill('alice');
  await page.getByLabel('Limit').fill('1024');
  await page.getByRole('button', { name: 'Set' }).click();
  await ui.row('user alice').getByRole('button', { name: 'Remove' }).click();
  await ui.confirm();
  await ui.row('user alice').waitFor({ state: 'detached' });
});

/** Creates a subject, a user, an ACL and a quota named `name`, and a record that uses the subject. */
async function nameEverything(name: string): Promise<void> {
  const own = { 'x-odradek-token': await tokenOf(broker) };
  const schema = JSON.stringify({ type: 'record', name: 'Evil', doc: name, fields: [] });
  await registerSchema(name, schema);
  const acl = { principal: `User:${name}`, host: '*', operation: 'READ', permission: 'ALLOW' };
  const resource = { resourceType: 'TOPIC', resourceName: name, patternType: 'LITERAL' };
  const made: readonly (readonly [path: string, body: object])[] = [
    ['sheet?name=users', { user: name, mechanism: 'SCRAM-SHA-256', password: 'x' }],
    ['sheet?name=acls', { ...acl, ...resource }],
    ['sheet?name=quotas', { clientId: name, quota: 'producer_byte_rate', value: 1e9 }],
    ['records', { topic: 'evil', value: '{}', valueSubject: name }],
  ];
  for (const [path, body] of made) {
    expect(await callApi(broker, 'POST', path, own, body)).toMatchObject({ status: 200 });
  }
}

it('escapes HTML in user-supplied text on every page', async () => {
  const stop = await startHtmlInjectionClients(broker.bootstrapServers, EVIL);
  await nameEverything(EVIL);
  await ui.open('topics/evil');
  await page.getByRole('cell', { name: EVIL }).first().waitFor();
  await page.locator('tr.record').last().click();
  await page.locator('dt', { hasText: EVIL }).waitFor();
  await page.locator('tr.record').first().click();
  await page.getByRole('link', { name: EVIL }).first().waitFor();
  const name = encodeURIComponent(EVIL);
  const lists = ['overview', 'groups', 'flow', 'schemas', 'cluster'];
  const sheets = ['transactions', 'users', 'acls', 'quotas'].map((it) => `cluster/${it}`);
  const pages = ['groups', 'why', 'topics', 'schemas'].map((it) => `${it}/${name}`);
  for (const path of [...lists, ...sheets, ...pages]) {
    await ui.open(path);
    await page.locator('main').getByText('onerror').first().waitFor();
    expect([path, await page.locator('img').count()]).toEqual([path, 0]);
  }
  expect(await page.evaluate('window.isHacked')).toBeUndefined();
  await stop();
});

it('works in a narrow window, in dark mode, and by keyboard', async () => {
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize({ width: 360, height: 640 });
  await registerSchema('narrow-value', JSON.stringify({ type: 'string', doc: 'x'.repeat(200) }));
  const topic = ['topics/orders', 'topics/orders/partitions', 'topics/orders/configs'];
  const others = [
    'groups/billing',
    'schemas/narrow-value',
    'cluster/acls',
    'cluster/quorum',
    'cluster/configs',
  ];
  const pages = ['overview', 'topics', 'groups', 'schemas', 'flow', 'why', 'cluster'];
  for (const path of [...pages, ...topic, ...others]) {
    await ui.open(path);
    await page.locator('main').locator('.table, .flow, .why, pre').first().waitFor();
    const width = await page.evaluate('document.documentElement.scrollWidth');
    expect([path, width, await page.evaluate(NAMELESS)]).toEqual([path, 360, []]);
  }
  await page.setViewportSize(NARROW);
  await ui.open('topics');
  const link = page.getByRole('link', { name: 'orders', exact: true });
  await link.focus();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'orders' }).waitFor();
  const offset = page.locator('tr.record button').first();
  await offset.focus();
  await page.keyboard.press('Enter');
  await page.locator('.json-name', { hasText: 'lines' }).waitFor();
  await ui.show('narrow');
  await page.setViewportSize(WIDE);
  await ui.open('topics/orders');
  await page.locator('tr.record').nth(1).waitFor();
  await ui.show('dark');
});

it('asks for a login if the broker requires authentication', async () => {
  const users = { alice: 'secret' };
  const closed = await startBroker({ port: 0, adminPort: 0, console: true, users });
  const theirs = await browser.newPage();
  await theirs.goto(`${closed.adminUrl}/#/groups`);
  await theirs.getByRole('heading', { name: 'Log in' }).waitFor();
  await theirs.getByLabel('User').fill(EVIL);
  await theirs.getByLabel('Password').fill('wrong');
  await theirs.getByRole('button', { name: 'Log in' }).click();
  await theirs.getByRole('alert').filter({ hasText: EVIL }).waitFor();
  await theirs.getByLabel('User').fill('alice');
  await theirs.getByLabel('Password').fill('secret');
  await theirs.getByRole('button', { name: 'Log in' }).click();
  await theirs.getByText('No groups').waitFor();
  await theirs.getByRole('button', { name: 'Log out' }).click();
  await theirs.getByRole('heading', { name: 'Log in' }).waitFor();
  await theirs.close();
  await closed.stop();
});

it('rejects requests from a page of another origin', async () => {
  const script = `for (const type of ['text/plain', 'application/json']) {
    for (const path of ['topics', 'sheet?name=quotas', 'login']) {
      fetch('${broker.adminUrl}/console/api/' + path, { method: 'POST', mode: 'no-cors',
        headers: { 'content-type': type },
        body: '{"name":"theirs","clientId":"theirs","quota":"producer_byte_rate","value":1}' }).catch(() => {});
    }
  }`;
  const formOf = (path: string): string =>
    `<form method="post" enctype="text/plain" action="${broker.adminUrl}/console/api/${path}">
      <input name='{"name":"theirs","x":"' value='"}'></form>`;
  const paths = ['topics', 'sheet?name=quotas', 'schema/check?name=a', 'login'];
  const other = createServer((_request, response) => {
    response.setHeader('content-type', 'text/html');
    response.end(`${paths.map(formOf).join('')}<script>${script}</script>`);
  });
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  const theirs = await browser.newPage();
  for (const at of paths.keys()) {
    await theirs.goto(`http://127.0.0.1:${(other.address() as AddressInfo).port}/`);
    await theirs.waitForLoadState('networkidle');
    const answered = theirs.waitForEvent('framenavigated');
    await theirs.evaluate(`document.forms[${at}].submit()`);
    await answered;
    expect(await theirs.content()).toContain('a cross-origin request from');
  }
  await theirs.close();
  other.close();
  const own = { 'x-odradek-token': await tokenOf(broker) };
  for (const path of ['topics?search=theirs', 'sheet?name=quotas']) {
    const { body } = await callApi(broker, 'GET', path, own);
    expect(JSON.stringify(body)).not.toContain('theirs');
  }
});
