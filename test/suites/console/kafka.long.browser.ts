/**
 * Tests `odradek console --login` against Apache Kafka with SASL and ACLs, Java's Connect worker, and a schema registry
 * in another process. The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { Odradek } from '../../cli/program-process.ts';
import { runCommand } from '../../cli/run-command.ts';
import {
  type Running,
  startFailingConsumer,
  startHungConsumer,
} from '../../console/troubled-clients.ts';
import { until, untilSucceeds } from '../../support/until.js';
import { startJavaWorker, startKafka } from './apache-kafka.ts';
import { ConsolePage, WIDE } from './console-page.ts';
import { testOrdinaryJobs } from './ordinary-jobs.ts';
import { OtherClient } from './other-client.ts';

const directory = mkdtempSync(join(tmpdir(), 'console-kafka-'));
let kafka: Awaited<ReturnType<typeof startKafka>>;
let worker: Awaited<ReturnType<typeof startJavaWorker>>;
/** The registry stores its schemas in a cluster of its own, so the console can read them only over HTTP. */
let registry: Broker;
let program: Odradek;
let consumers: Running[];
let url: string;
const ui = new ConsolePage(() => url);

async function asRoot(...words: string[]): Promise<string> {
  const { stdout } = await runCommand([
    ...words,
    '-b',
    kafka.bootstrapServers,
    '--user',
    'root:secret',
  ]);
  return stdout.toString();
}

async function logIn(user: string, path: string): Promise<void> {
  await ui.open(path);
  await ui.page.evaluate('sessionStorage.clear()');
  await ui.open(path);
  await ui.page.getByLabel('User').fill(user);
  await ui.page.getByLabel('Password').fill('secret');
  await ui.click('Log in');
  await ui.page.getByRole('button', { name: 'Log out' }).waitFor();
}

beforeAll(async () => {
  kafka = await startKafka(directory);
  const { bootstrapServers } = kafka;
  await untilSucceeds('Apache Kafka', 120_000, () => asRoot('produce', 'salaries', '1'));
  await asRoot('produce', 'orders', 'a', 'b', 'bad', 'c', 'd');
  const allow = (user: string, ...words: string[]) =>
    asRoot('acls', 'add', '--allow-principal', `User:${user}`, ...words);
  await allow('alice', '--consumer', '--topic', 'orders', '--group', 'billing');
  await allow('bob', '--operation', 'describe', '--cluster');
  const cluster = {
    bootstrapServers,
    sasl: { mechanism: 'plain', username: 'root', password: 'secret' },
  } as const;
  consumers = [
    await startFailingConsumer(cluster, 'billing', 'orders', 'bad'),
    await startHungConsumer(cluster, 'payroll', 'salaries'),
  ];
  worker = await startJavaWorker(directory, bootstrapServers);
  registry = await startBroker({ port: 0, schemaRegistry: true });
  const services = [
    '--connect-url',
    worker.url,
    '--schema-registry-url',
    registry.schemaRegistryUrl!,
  ];
  program = new Odradek(['console', '-b', bootstrapServers, '--login', '--port', '0', ...services]);
  url = await until(
    () => program.output,
    120_000,
    () => /console on (\S+),/.exec(program.output)?.[1],
  );
}, 900_000);
afterAll(async () => {
  await program?.stop();
  await Promise.all([registry?.stop(), worker?.stop(), kafka?.stop()]);
  rmSync(directory, { recursive: true, force: true });
});

it('shows a user only the topics and groups that the ACLs allow', async () => {
  await logIn('alice', 'topics');
  await ui.row(/^orders Healthy 5 /).waitFor();
  expect(await ui.page.locator('tbody tr').count()).toBe(1);
  await ui.click('New topic');
  await ui.page.getByLabel('Name').fill('hers');
  await ui.click('Create');
  await ui.page
    .getByRole('alert')
    .filter({ hasText: /authoriz/i })
    .waitFor();
  await ui.open('topics/orders');
  await ui.page.getByRole('cell', { name: 'bad' }).waitFor();
  await ui.open('topics/orders/configs');
  await ui.page.getByText('require the DescribeConfigs permission').waitFor();
  await ui.open('groups/billing');
  await ui.row(/^orders 0 3 2 5 /).waitFor();
  await ui.open('topics/salaries');
  await ui.page
    .getByRole('alert')
    .filter({ hasText: /authoriz/i })
    .waitFor();
  await ui.open('connect');
  await ui.page.getByText('requires the DESCRIBE permission on the cluster').waitFor();
  await ui.open('');
  await ui.row(/^billing .* 3$/).waitFor();
  await ui.page.getByText('Sizes require the Describe permission on the cluster.').waitFor();
  expect(await ui.page.locator('main').textContent()).not.toMatch(/salaries|payroll/);
  await ui.review('kafka-alice');
});

it('finds lag that does not move from the protocol alone, and says what it cannot see', {
  timeout: 300_000,
}, async () => {
  await ui.open('why');
  await ui.page.getByText("This cluster's brokers are not Odradek").waitFor();
  await ui.page
    .getByText(
      /^billing has lag on orders-0, but its committed offset has stayed at 2 for at least 1 min/,
    )
    .waitFor({ timeout: 240_000 });
  await ui.page.getByRole('link', { name: 'Show the record' }).click();
  await ui.page.getByRole('cell', { name: 'bad' }).waitFor();
  await ui.open('flow');
  await ui.page
    .getByText('only the console of an Odradek broker shows producers and clients')
    .waitFor();
  await ui.review('kafka-flow');
  await expect(asRoot('why')).rejects.toThrow('only Odradek brokers have');
});

it('lets a user who may only describe the cluster read, but not change, groups, schemas and connectors', async () => {
  await logIn('bob', 'groups');
  await ui.row(/^payroll/).waitFor();
  expect(await ui.page.locator('main').textContent()).not.toContain('salaries');
  await ui.open('schemas');
  await ui.click('New schema');
  await ui.page.getByLabel('Subject').fill('his-value');
  await ui.page.getByRole('textbox', { name: 'Schema' }).fill('"string"');
  await ui.click('Register');
  await ui.page.getByText('requires the ALTER permission on the cluster').waitFor();
  await ui.open('connect');
  await ui.page.getByRole('link', { name: 'New connector' }).click();
  await ui.page.getByLabel('Plug-in').selectOption({ label: 'FileStreamSinkConnector (sink)' });
  await ui.page.getByText('requires the ALTER permission on the cluster').waitFor();
});

it("shows a super user the whole cluster, with Connect's topics among the internal ones", async () => {
  await logIn('root', '');
  await ui.row(/^1 controller Up \S+ \d+ \d+ [\d.]+ K?B/).waitFor();
  await ui.page.getByText('Topics 2').waitFor();
  await ui.open('topics/salaries/groups');
  await ui.row(/^payroll Stable/).waitFor();
  await ui.open('topics?internal=true');
  await ui.row(/^docker-connect-status/).waitFor();
  for (const tab of [
    'directories',
    'quorum',
    'transactions',
    'users',
    'acls',
    'quotas',
    'configs',
  ]) {
    await ui.open(`cluster/${tab}`);
    await ui.page.locator('main .table').waitFor();
  }
  await Promise.all(consumers.map((it) => it.stop()));
});

it('registers a schema in the other process, produces a sample with it, and deletes it', async () => {
  const subjects = async (): Promise<unknown> =>
    (await fetch(`${registry.schemaRegistryUrl}/subjects`)).json();
  const fields = [
    { name: 'amount', type: 'long' },
    { name: 'note', type: ['null', 'string'] },
  ];
  await ui.open('schemas');
  await ui.click('New schema');
  await ui.page.getByLabel('Subject').fill('salaries-value');
  await ui.page
    .getByRole('textbox', { name: 'Schema' })
    .fill(JSON.stringify({ type: 'record', name: 'Salary', fields }));
  await ui.click('Register');
  await ui.page.getByText('BACKWARD · 1 version').waitFor();
  expect(await subjects()).toEqual(['salaries-value']);
  await ui.open('topics/salaries');
  await ui.click('Produce a record');
  await ui.click('Insert a sample');
  await expect
    .poll(() => ui.page.getByRole('textbox', { name: 'Value' }).inputValue(), { timeout: 60_000 })
    .toContain('"amount"');
  await ui.click('Produce');
  await ui.page.getByRole('cell', { name: /"amount":0,"note":.*"text"/ }).waitFor();
  await ui.open('schemas/salaries-value');
  await ui.click('Delete subject');
  await ui.confirm();
  await ui.page.getByText('No schemas yet.').waitFor();
  expect(await subjects()).toEqual([]);
});

it("creates a connector on Java's worker, shows the root cause of its failure, and repairs it", async () => {
  await ui.open('connect');
  await ui.page.getByRole('link', { name: 'New connector' }).click();
  await ui.page.getByLabel('Name', { exact: true }).fill('archive');
  await ui.page.getByLabel('Plug-in').selectOption({ label: 'FileStreamSinkConnector (sink)' });
  await ui.page.getByLabel('file', { exact: true }).fill(join(directory, 'orders.txt'));
  await ui.page.getByLabel('topics', { exact: true }).fill('orders');
  await ui.page.getByLabel('tasks.max', { exact: true }).fill('0');
  await ui.page.getByText('Value must be at least 1').waitFor();
  await ui.page.getByText('compiled to a java.util.regex.Pattern.').waitFor();
  await ui.review('kafka-connector-form');
  await ui.page.getByLabel('tasks.max', { exact: true }).fill('1');
  await ui.click('Create');
  const root = ui.page.locator('.why .root');
  expect(await root.textContent()).toMatch(
    /^com\.fasterxml\.jackson\.core\.JsonParseException: Unrecognized token 'a'/,
  );
  await ui.page.getByText(/^Wrapped by: .*Tolerance exceeded in error handler/).waitFor();
  await ui.review('kafka-connector');
  await ui.open('');
  await ui.page.getByText(/^task 0 of archive has failed: com\.fasterxml/).waitFor();
  await ui.open('connect/archive/edit');
  await ui.page.getByLabel('Find a setting').fill('value.converter');
  await ui.page
    .getByLabel('value.converter', { exact: true })
    .fill('org.apache.kafka.connect.storage.StringConverter');
  await ui.click('Save');
  await ui.row(/^0 Running/).waitFor();
  await ui.click('Delete');
  await ui.confirm();
  await ui.page.getByText('No connectors yet.').waitFor();
});

const root = new OtherClient(() => ({
  bootstrapServers: kafka.bootstrapServers,
  schemaRegistryUrl: registry.schemaRegistryUrl,
  connectUrl: worker.url,
  user: 'root:secret',
}));
testOrdinaryJobs(ui, root, WIDE, (path) => logIn('root', path));

it('says that its data is stale when the cluster has died', async () => {
  await ui.open('');
  await ui.page.getByText('Brokers up 1 of 1').waitFor();
  await kafka.stop();
  await ui.page.getByText(/^The data is stale/).waitFor();
});
