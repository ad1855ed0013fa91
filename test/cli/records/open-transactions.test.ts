/** Exports and `sql` know the outcome of each finished transaction, also behind an open one. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { scanBatches } from '../../../src/client/consumer/scan-batches.ts';
import { TransactionLabeller } from '../../../src/client/consumer/transaction-labels.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { exportOf } from '../../console/api-client.ts';
import { waitUntil } from '../../support/progress.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;
let client: Client;

async function run(words: readonly string[], input = '') {
  const all = [...words, '-b', broker.bootstrapServers];
  const { stdout, stderr } = await runCommand(all, [Buffer.from(input)]);
  return { out: String(stdout), notes: stderr };
}

/** A step such as `a:1` sends a value in the transaction of producer `a`, and `a:commit` ends it. `-` has none. */
async function write(topic: string, steps: string, padding = ''): Promise<void> {
  const producers = new Map([['-', new Producer(client)]]);
  const open = new Set(['-']);
  await client.openTopic(topic);
  for (const [offset, step] of steps.split(' ').entries()) {
    const [name, action] = step.split(':') as [string, string];
    if (!producers.has(name)) {
      const options = { transactionalId: `${topic}-${name}`, transactionTimeoutMs: 900_000 };
      producers.set(name, new Producer(client, options));
      await producers.get(name)!.initTransactions();
    }
    const producer = producers.get(name)!;
    if (action === 'commit' || action === 'abort') {
      await producer[`${action}Transaction`]();
      open.delete(name);
      const { offsets } = new Admin(client);
      await waitUntil(async () => (await offsets.endsOfTopic(topic, [0])).get(0)! > offset);
      continue;
    }
    if (!open.has(name)) producer.beginTransaction();
    open.add(name);
    const value = Buffer.from(`{"n":${action}}${padding}`);
    const record = { key: null, value, headers: [], partition: 0, timestampMs: Date.now() };
    await producer.send(topic, record);
  }
}

const STEPS = 'a:1 b:2 c:3 a:4 a:commit b:abort -:5 b:6 b:commit b:7 b:abort b:8 -:9';
const LABELS = '1 2aborted 3undecided 4 5 6 7aborted 8undecided 9';

beforeAll(async () => {
  broker = await startBroker({ port: 0, adminPort: 0, console: true });
  client = new Client({ bootstrapServers: broker.bootstrapServers });
  await write('small', STEPS);
  // Each fetch response has one of these records.
  await write('large', STEPS, ' '.repeat(600_000));
});
afterAll(() => client.close().then(() => broker.stop()));

function labelsIn(lines: string): string {
  const records = lines.split('\n').flatMap((it) => (it === '' ? [] : [JSON.parse(it)]));
  return records.map((it) => JSON.parse(it.value).n + (it.transaction ?? '')).join(' ');
}

it.each(['small', 'large'])('exports label the %s records behind an open one', async (topic) => {
  expect(labelsIn((await run(['consume', topic, '-x', '--json'])).out)).toBe(LABELS);
  expect(labelsIn(await exportOf(broker, { topic, format: 'json' }))).toBe(LABELS);
});

it('a reader that moves backwards fetches the markers behind an open transaction once', async () => {
  await write('backwards', 'a:1 a:2 b:3 a:4 a:5 b:abort b:6 a:7 b:commit a:8', ' '.repeat(600_000));
  const batches = [];
  const range = { topic: 'backwards', partition: 0, start: 0, end: Infinity };
  for await (const batch of scanBatches(client, [range], false))
    if (!batch.isMarker) batches.push(batch);
  const labeller = new TransactionLabeller(client);
  const fetches = vi.spyOn(client, 'fetchFrom');
  onTestFinished(() => fetches.mockRestore());
  for (const batch of batches.toReversed()) await labeller.label([batch]);
  const labels = batches.map((it) => it.transaction?.[0] ?? 'c');
  expect(labels.join('')).toBe('uuauucuu');
  // Each batch needs a read_committed fetch, one for the markers beside it, and one for new markers at the end.
  expect(fetches.mock.calls.length).toBeLessThanOrEqual(3 * batches.length);
});

it('an import fails at an undecided record, and takes it without its label', async () => {
  const { out } = await run(['consume', 'small', '-x', '--json']);
  await expect(run(['produce', 'stopped', '--json-input'], out)).rejects.toThrow(
    /^line 3: .* remove the field "transaction"/,
  );
  expect(labelsIn((await run(['consume', 'stopped', '-x', '--json'])).out)).toBe('1');
  await run(
    ['produce', 'forced', '--json-input'],
    out.replaceAll(',"transaction":"undecided"', ''),
  );
  expect(labelsIn((await run(['consume', 'forced', '-x', '--json'])).out)).toBe('1 3 4 5 6 8 9');
});

it.each(['small', 'large'])('sql reads every committed record of the %s topic', async (topic) => {
  const query = ['sql', `select list(n order by "offset") as n from ${topic}`, '--json'];
  const committed = { out: '{"n":[1,4,5,6,9]}\n', notes: '' };
  expect(await run(query)).toEqual(committed);
  expect(await run([...query, '--since', '1h'])).toEqual(committed);
  const none = ['sql', `from ${topic}`, '--json', '--since', `${Date.now()}`];
  expect((await run(none)).out).toBe('');
  expect((await run([...query, '--read-uncommitted'])).out).toBe('{"n":[1,2,3,4,5,6,7,8,9]}\n');
});
