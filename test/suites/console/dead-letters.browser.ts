/** Tests dead letters, transactions, exact exports and compatibility levels in a browser. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { registryOf } from '../../../src/cli/schemas/registry-client.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../../cli/run-command.ts';
import { fillTopic, springHeaders, transact } from '../../console/fill-topic.ts';
import { ConsolePage } from './console-page.ts';

let broker: Broker;
const ui = new ConsolePage(() => broker.adminUrl!);

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true, schemaRegistry: true });
  const letters = ['Ada', 'Bob', 'Ada'].map((key, id) => ({
    key,
    value: `{"id":${id}}`,
    headers: springHeaders('orders', 1),
  }));
  for (const topic of ['orders-dlt', 'edited', 'growing'])
    await fillTopic(broker, topic, 1, letters);
  for (const topic of ['orders', 'parked']) await fillTopic(broker, topic, 2, []);
});
afterAll(() => broker?.stop());

async function run(line: string, stdin: string = ''): Promise<string> {
  return String(
    (await runCommand([...line.split(' '), '-b', broker.bootstrapServers], [Buffer.from(stdin)]))
      .stdout,
  );
}

const bytesOf = (selection: string): Promise<string> =>
  run(`consume ${selection} -x -e hex -f %k,%s,%h;`);

it('shows the numbers and the stack trace of a dead letter, and sends it to its original topic', async () => {
  await ui.open('topics/orders-dlt');
  await ui.row('Bob').click();
  // biome-ignore lint/performance/useDomNodeTextContent: the rendered line breaks are what is tested
  const headers = await ui.page.getByRole('region', { name: 'Headers' }).innerText();
  expect(headers).toMatch(/original-offset\s+200\s/);
  expect(headers).toContain('<no stock>\n\tat shop.Billing.charge');
  await ui.review('dead-letter');
  await ui.click('Resend this record');
  expect(await ui.page.getByLabel('Back to the original topic: orders').isChecked()).toBe(true);
  await ui.review('resend');
  await ui.confirm();
  await ui.page.getByText('Sent 1 record to orders').waitFor();
  expect(await bytesOf('orders -p 1')).toBe(await bytesOf('orders-dlt -o 1 -n 1'));
});

it('sends the matching records that the dialog has counted to a chosen topic', async () => {
  await ui.open(
    `topics/growing?where=${encodeURIComponent('key == "Ada" && headers.kafka_dlt-original-offset == 200')}`,
  );
  await ui.click('Resend');
  await ui.page.getByLabel('Back to the original topic').uncheck();
  await run('resend orders-dlt --to growing');
  await ui.page.getByLabel('Target topic').fill('parkd');
  await ui.confirm();
  await ui.page
    .getByRole('dialog')
    .getByText(/parkd.*not exist/)
    .waitFor();
  await ui.page.getByLabel('Target topic').fill('parked');
  await ui.confirm();
  await ui.page.getByText('Sent 2 records to parked').waitFor();
  expect(await run('consume parked -x')).toBe('{"id":0}\n{"id":2}\n');
});

it('edits a record and keeps its binary headers', async () => {
  await ui.open('topics/edited');
  await ui.row('Bob').click();
  await ui.click('Edit and send again');
  await ui.page.getByLabel('Back to the original topic').uncheck();
  await ui.page.getByRole('textbox', { name: 'Value', exact: true }).fill('fixed');
  await ui.click('Produce');
  await ui.page.getByRole('dialog').waitFor({ state: 'detached' });
  const headers = await run('consume edited -x -n 1 -e hex -f %h');
  expect(await bytesOf('edited -o 3')).toBe(`426f62,6669786564,${headers};`);
});

/** Registers a record with one `int` field, and returns the prefix of its data in hexadecimal. */
async function registerRecord(subject: string, field: string): Promise<string> {
  const schema = JSON.stringify({
    type: 'record',
    name: 'R',
    fields: [{ name: field, type: 'int' }],
  });
  const id = await registryOf({ registry: broker.schemaRegistryUrl! }).register(subject, {
    schema,
  });
  return id.toString(16).padStart(10, '0');
}

it('sends a corrected dead letter to its original topic and partition, with the schema of that topic', async () => {
  const prefix = await registerRecord('stock-value', 'count');
  await fillTopic(broker, 'stock', 3, []);
  // The hash of this key selects partition 2.
  const letter = { key: 'Bob', value: '{"count":"seven"}', headers: springHeaders('stock', 1) };
  await fillTopic(broker, 'stock-dlt', 1, [letter]);
  await ui.open('topics/stock-dlt');
  await ui.row('Bob').click();
  await ui.click('Edit and send again');
  expect(await ui.page.getByLabel('Back to the original topic: stock').isChecked()).toBe(true);
  await ui.click('Produce');
  await ui.page.getByText('does not match the schema of stock-value').waitFor();
  await ui.page.getByRole('textbox', { name: 'Value', exact: true }).fill('{"count":7}');
  await ui.review('edit-dead-letter');
  await ui.click('Produce');
  await ui.page.getByText('Sent to partition 1 of stock, at offset 0').waitFor();
  expect(await run('consume stock -x -e hex -f %p,%k,%s;')).toBe(`1,426f62,${prefix}0e;`);
  expect(await run('consume stock-dlt -x -f %o;')).toBe('0;');
});

it("sends an edited record to a chosen topic, with that topic's schema or else its own", async () => {
  const own = await registerRecord('drafts-value', 'n');
  const other = await registerRecord('finals-value', 'm');
  // A header alone must not make an internal topic the target.
  const headers = springHeaders('_schemas', 0);
  await fillTopic(broker, 'drafts', 1, [
    { key: 'Eve', value: Buffer.from(`${own}02`, 'hex'), headers },
  ]);
  for (const topic of ['finals', 'untyped']) await fillTopic(broker, topic, 1, []);
  await ui.open('topics/drafts');
  await ui.row('Eve').click();
  const target = ui.page.getByLabel('Target topic');
  for (const [topic, value] of [
    ['finals', '{"m":2}'],
    ['untyped', '{"n":3}'],
  ] as const) {
    await ui.click('Edit and send again');
    expect(await target.inputValue()).toBe('drafts');
    await target.fill('finls');
    await ui.page.getByText('there is no topic finls').waitFor();
    await ui.review('edit-unknown-topic');
    await ui.page.getByRole('textbox', { name: 'Value', exact: true }).fill(value);
    await target.fill(topic);
    await ui.click('Produce');
    await ui.page.getByText(`Sent to partition 0 of ${topic}`).waitFor();
  }
  expect(await run('consume finals -x -e hex -f %s')).toBe(`${other}04`);
  expect(await run('consume untyped -x -e hex -f %s')).toBe(`${own}06`);
});

it('exports an exact copy whatever decoder is chosen', async () => {
  await ui.open('topics/orders-dlt?value=base64');
  await run('produce imported --json-input', (await ui.download('exact')).text);
  expect(await bytesOf('imported')).toBe(await bytesOf('orders-dlt'));
});

it('counts no transaction markers, and labels aborted and undecided records', async () => {
  await transact(broker, 'payments', ['first', 'aborted payment', 'third', 'open payment']);
  await ui.open('topics/payments');
  await ui.page.getByText(/^4 records · /).waitFor();
  await ui.row('aborted payment').click();
  expect(await ui.page.locator('tr.record .tag').allTextContents()).toEqual([
    'undecided',
    'aborted',
  ]);
  await ui.review('aborted');
  await ui.click('Resend');
  await ui.page.getByText('an open transaction holds back records').waitFor();
  await ui.open('topics/payments?contains=third');
  await ui.page.getByText('1 match in 4 records').waitFor();
});

it("sets a subject's compatibility level", async () => {
  await registryOf({ registry: broker.schemaRegistryUrl! }).register('counts', {
    schema: '"int"',
  });
  await ui.open('schemas/counts');
  await ui.click('Set compatibility');
  await ui.page.getByLabel('Level').selectOption('FULL');
  await ui.confirm();
  await ui.page.getByText('FULL · 1 version').waitFor();
  expect(await run('schemas compatibility counts')).toBe('counts FULL\n');
});
