/** Tests the console's testing page in a browser: fault injection, virtual time and snapshots. */

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { BrokerProcess } from '../../../src/broker/runtime/broker-process.ts';
import { runCommand } from '../../cli/run-command.ts';
import { startTestingBroker } from '../../console/testing-broker.ts';
import { launchWithApi } from '../../testing/launch-with-api.ts';
import { openBrowser } from './browser.ts';
import { startHtmlInjectionClients } from './sample-workload.ts';

let broker: BrokerProcess;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  broker = await startTestingBroker();
  browser = await openBrowser();
  page = await browser.newPage();
});
afterAll(async () => {
  await browser?.close();
  await broker?.stop();
});

it('injects a fault, and shows its hit count', async () => {
  await page.goto(`${broker.adminUrl}/#/testing`);
  await page.getByRole('button', { name: 'New fault' }).click();
  await page.getByLabel('api').selectOption('Produce');
  await page.getByLabel('error').selectOption('NOT_LEADER_OR_FOLLOWER');
  await page.getByRole('spinbutton', { name: 'times' }).fill('1');
  await page.getByRole('button', { name: 'Add' }).click();
  const fault = page.getByRole('row', { name: /api Produce/ });
  await fault.waitFor();
  await runCommand(['produce', 'orders', 'a', '-b', broker.bootstrapServers]);
  await fault.getByRole('cell', { name: '1', exact: true }).waitFor();
  await fault.getByRole('button', { name: 'Remove' }).click();
  await page.getByText('No faults.').waitFor();
  await page.getByRole('link', { name: 'Requests' }).click();
  await page
    .getByRole('row', { name: /Produce/ })
    .first()
    .waitFor();
});

it('advances the clock, and restores a snapshot', async () => {
  await runCommand(['produce', 'earlier', 'a', '-b', broker.bootstrapServers]);
  await page.goto(`${broker.adminUrl}/#/testing/snapshots`);
  await page.getByRole('button', { name: 'Take snapshot' }).click();
  await page.getByRole('button', { name: 'Restore' }).waitFor();
  await page.getByRole('link', { name: 'Time' }).click();
  const then = new Date(Date.now() + 800 * 86_400_000);
  await page.getByLabel('Duration').fill('800d');
  await page.getByRole('button', { name: 'Advance' }).click();
  await page.getByText(new RegExp(`^${then.getFullYear()}-`)).waitFor();
  await runCommand(['produce', 'later', 'b', '-b', broker.bootstrapServers]);
  await page.getByRole('link', { name: 'Snapshots' }).click();
  await page.getByRole('button', { name: 'Restore' }).click();
  await page.getByRole('button', { name: 'Restore snapshot 1' }).click();
  await expect
    .poll(async () => {
      const { stdout } = await runCommand(['topics', 'list', '-b', broker.bootstrapServers]);
      return stdout.toString().includes('later');
    })
    .toBe(false);
  await page.getByRole('link', { name: 'Topics' }).click();
  await page.getByRole('link', { name: 'earlier' }).waitFor();
});

it('escapes HTML in user-supplied text', async () => {
  const name = '<img src=x onerror="window.isHacked=true">';
  const stop = await startHtmlInjectionClients(broker.bootstrapServers, name);
  await stop();
  await fetch(`${broker.adminUrl}/testing/faults`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ clientId: name, delayMs: 1 }),
  });
  await page.setViewportSize({ width: 360, height: 640 });
  for (const tab of ['', '/requests']) {
    await page.goto('about:blank');
    await page.goto(`${broker.adminUrl}/#/testing${tab}`);
    await page.getByRole('cell', { name }).first().waitFor();
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
  }
  expect(await page.evaluate('window.isHacked')).toBeUndefined();
});

it('kills and restarts a broker of a cluster', async () => {
  const cluster = await launchWithApi({ cluster: { brokers: 3 }, console: true, adminPort: 0 });
  onTestFinished(() => cluster.stop());
  await page.goto(`${cluster.addresses.adminUrl}/#/testing/brokers`);
  await page.getByRole('button', { name: 'Kill broker 1' }).click();
  await page.getByRole('row', { name: /^1 \S+ Down/ }).waitFor();
  expect(cluster.nodes.target.brokers().map(({ isRunning }) => isRunning)).toEqual([
    false,
    true,
    true,
  ]);
  await page.getByRole('button', { name: 'Restart broker 1' }).click();
  await page.getByRole('row', { name: /^1 \S+ Running/ }).waitFor();
});
