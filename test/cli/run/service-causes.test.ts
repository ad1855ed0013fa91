/** The causes for a service with dead letters and transactions, in a failed wait, in a report and in `odradek run`. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { startTestBroker, startTestCluster, type TestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { byTier, SAMPLED } from '../../support/tier.ts';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const PROGRAMS = fileURLToPath(new URL('service-programs.cjs', import.meta.url));
const { programs } = createRequire(import.meta.url)(PROGRAMS);
const { kafkaAt, send, subscribed } = createRequire(import.meta.url)('./hint-programs.cjs');
const TIMEOUT_CHECK = 'transaction.abort.timed.out.transaction.cleanup.interval.ms';
const config = { [TIMEOUT_CHECK]: '50' };
const TIMED_OUT =
  /^the transaction of billing-tx in invoices was not committed within its timeout of 1 s, so the broker aborted it$/;
const topics = { orders: {}, invoices: {} };
const DEAD_LETTER =
  /^client shop wrote 1 record to orders.DLT, with the error: no price for sku 7$/;
const ABORTED =
  /^client shop .*MESSAGE_TOO_LARGE[^;]*; the transaction of billing-tx was then aborted$/;
const cwd = temporaryDirectory();

beforeAll(buildProgram);
afterEach(killAll);

function causesIn(text: string): string[] {
  return text.split('Possible causes:\n  ')[1]?.trimEnd().split('\n  ') ?? [];
}

function failWait(kafka: Pick<TestBroker, 'records'>, topic = 'invoices'): Promise<string> {
  return kafka.records(topic, { count: 5, timeoutMs: 50 }).then(String, (it) => it.message);
}

async function causesOfRun(name: string): Promise<string[]> {
  const command = [process.execPath, '--no-warnings', PROGRAMS, name];
  const options = ['--topic', 'orders', '--topic', 'invoices', '--override', `${TIMEOUT_CHECK}=50`];
  const words = ['run', ...options, '--', ...command];
  const program = new Odradek(words, { cwd, stdio: 'pipe' });
  expect(await once(program.child, 'close')).toEqual([1, null]);
  expect(program.output).not.toContain('node:internal');
  return causesIn(program.output);
}

const CASES: readonly (readonly [string, RegExp | null])[] = [
  ['deadLetter', DEAD_LETTER],
  ['refusedThenDeadLetter', /^client shop wrote 1 record to orders-dlq after MESSAGE_TOO_LARGE, /],
  ['refusedThenCommitted', /for invoices-0 .*MESSAGE_TOO_LARGE/],
  ['refusedDeadLetter', /for orders.DLT-0 .*MESSAGE_TOO_LARGE/],
  [
    'similarTopic',
    /^client shop wrote to invoice, which no consumer reads. Did you mean invoices\?$/,
  ],
  ['refusedThenAborted', ABORTED],
  ['aborted', /^client shop aborted the transaction of billing-tx, .* in invoices$/],
  ['forgottenCommit', /^billing-tx has a transaction in invoices-0, open for /],
  ['timedOut', TIMED_OUT],
  ['timedOutThenFenced', /^(?!.*another producer).*billing-tx .*within its timeout of 1 s/],
  [
    'sharedId',
    /: the producer was fenced, because another producer \(client shop\) started with its transactional id billing-tx$/,
  ],
  [
    'retriedThenDeadLetter',
    /^client shop wrote 2 records to orders.retry and 1 record to orders.dlq, with the error: no price$/,
  ],
  ['saslWithoutSasl', /has no SASL; its clients need security.protocol=PLAINTEXT$/],
  ['http', /HTTP.*; its clients need security.protocol=PLAINTEXT/],
  ['committed', null],
  ['abortedThenCommitted', null],
  ['otherOutputs', null],
  ['changelog', null],
  ['shortRun', null],
];
const expectedOf = (cause: RegExp | null) => (cause === null ? [] : [expect.stringMatching(cause)]);

it.each(CASES)('a report and a wait name the cause of %s once, or none', async (name, cause) => {
  await using kafka = await startTestBroker({ topics, config });
  await programs[name](kafka.bootstrapServers);
  expect(causesIn(kafka.report())).toEqual(expectedOf(cause));
  expect(causesIn(await failWait(kafka))).toEqual(expectedOf(cause));
  expect(causesIn(kafka.report({ newCausesOnly: true }))).toEqual([]);
});

/** `odradek run` gets its causes from the same code as a report. */
const RUN_SAMPLE = ['deadLetter', 'forgottenCommit', 'shortRun'];

it.each(CASES.filter(([name]) => byTier(RUN_SAMPLE.includes(name), true)))(
  `odradek run names the cause of %s, or none${SAMPLED}`,
  async (name, cause) => expect(await causesOfRun(name)).toEqual(expectedOf(cause)),
);

it.each([
  ['expectedDeadLetter', DEAD_LETTER],
  ['abortedOnPurpose', /aborted the transaction of test-tx/],
  ['abandonedOnPurpose', TIMED_OUT],
  ['prefixedTopic', /wrote to dev.invoices, which no consumer reads, and not to invoices$/],
])('only a wait for the missing output names %s', async (name, cause) => {
  await using kafka = await startTestBroker({ topics, config });
  await programs[name](kafka.bootstrapServers);
  expect(causesIn(kafka.report())).toEqual([]);
  expect(causesIn(await failWait(kafka))).toEqual([expect.stringMatching(cause)]);
  expect(await causesOfRun(name)).toEqual([]);
});

it("suggests a topic for a wait's typo, and does not blame the writer for it", async () => {
  await using kafka = await startTestBroker({ topics });
  await programs.committed(kafka.bootstrapServers);
  await programs.otherOutputs(kafka.bootstrapServers);
  expect(await failWait(kafka, 'invoicse')).toMatch(/no such topic: did you mean invoices\?$/);
  // Neither name was declared, so either may be the typo.
  expect(causesIn(await failWait(kafka, 'audits'))).toEqual([
    'client shop wrote to audit, which no consumer reads, and not to audits',
  ]);
});

it('omits a dead letter that the test has read, and names the next one', async () => {
  await using kafka = await startTestBroker({ topics });
  await programs.deadLetter(kafka.bootstrapServers);
  await kafka.records('orders.DLT', { count: 1, timeoutMs: 60_000 });
  expect(causesIn(await failWait(kafka))).toEqual([]);
  await programs.deadLetter(kafka.bootstrapServers);
  expect(causesIn(await failWait(kafka))).toEqual([expect.stringMatching(DEAD_LETTER)]);
});

it("counts the aborted records of a wait's topic, and reports how each transaction ended", async () => {
  await using kafka = await startTestBroker({ topics });
  await programs.abortedOnPurpose(kafka.bootstrapServers);
  await programs.committed(kafka.bootstrapServers);
  expect(await failWait(kafka)).toMatch(/there is 1 record\n.*\n1 aborted record does not count/);
  expect(kafka.report()).toMatch(/EndTxn v\d from shop: commit, transactional id billing-tx/);
});

it.each([
  ['deadLetter', DEAD_LETTER],
  ['refusedThenAborted', ABORTED],
])('names the cause of %s in a cluster', async (name, cause) => {
  await using kafka = await startTestCluster({ topics });
  await programs[name](kafka.bootstrapServers);
  expect(causesIn(await failWait(kafka))).toEqual([expect.stringMatching(cause)]);
});

it('says that a group has committed its input, until an application writes to another topic', async () => {
  await using kafka = await startTestBroker({ topics });
  const client = kafkaAt(kafka.bootstrapServers);
  await send(client, 'orders');
  const consumer = await subscribed(client);
  try {
    await consumer.run({ eachMessage: async () => {} });
    await kafka.group('billing').caughtUp({ timeoutMs: 60_000 });
    expect(causesIn(await failWait(kafka))).toEqual([
      'group billing received and committed offset 1 of orders-0, but no application has written to another topic',
    ]);
    expect(causesIn(kafka.report())).toEqual([]);
    expect(causesIn(await failWait(kafka, 'orders'))).toEqual([]);
    await send(client, 'audit');
    expect(causesIn(await failWait(kafka))).toEqual([]);
  } finally {
    await consumer.disconnect();
  }
});
