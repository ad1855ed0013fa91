/**
 * Compares `rpk topic create`, `produce` and `consume` with Redpanda's. The transcript has the output of the three commands
 * of rpk at d9944871, against an Odradek broker with the records below.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { fillTopic, withClient } from '../../console/fill-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { runCommand } from '../run-command.ts';

const TRANSCRIPT = new URL('../../fixtures/cli/rpk-topic.txt', import.meta.url);
/** 2026-01-01T00:00:00Z */
const START_MS = 1_767_225_600_000;
const HOUR_MS = 3_600_000;

const steps = readFileSync(TRANSCRIPT, 'utf8')
  .split(/^\$ /m)
  .slice(1)
  .map((it) => it.split(/\n(.*)/s, 2) as [command: string, printed: string]);
let kafka: Awaited<ReturnType<typeof startTestBroker>>;
const printedByStep: string[] = [];

/** Returns the standard output with the exit code, and the error. What follows ` <<< ` is the input. */
async function run(command: string): Promise<{ printed: string; error: string }> {
  const [line = '', input = ''] = command.split(' <<< ');
  const given = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
  const words = ['rpk', 'topic', ...given, '--brokers', kafka.bootstrapServers];
  let failure = '';
  const stdin = [Buffer.from(input.replaceAll('\\n', '\n'))];
  const { stdout, stderr } = await runCommand(words, stdin, (all) =>
    runCommandLine(all).catch((error: Error) => {
      failure = error.message;
    }),
  );
  const code = failure === '' ? (process.exitCode ?? 0) : 1;
  process.exitCode = undefined;
  const text = stdout.toString().replace(/(timestamp"?:? ?)(?!17672)\d{13}/g, '$1NOW');
  return { printed: `${text}[${code}]\n`, error: stderr + failure };
}

beforeAll(async () => {
  kafka = await startTestBroker({ config: POSTPONED_RETENTION });
  const hourly = (values: string, partition: number) =>
    [...values].map((value, at) => ({ value, partition, timestampMs: START_MS + at * HOUR_MS }));
  await fillTopic(kafka, 'five', 1, hourly('abcde', 0));
  await fillTopic(kafka, 'uneven', 3, [...hourly('aaa', 0), ...hourly('a', 1)]);
  await fillTopic(kafka, 'trimmed', 1, hourly('abcde', 0));
  await fillTopic(kafka, 'txn', 1, []);
  const trim = 'topics delete-records trimmed --before-offset 2 -b';
  await runCommand([...trim.split(' '), kafka.bootstrapServers]);
  await withClient(kafka, async (client) => {
    const producer = new Producer(client, { transactionalId: 'txn' });
    await producer.initTransactions();
    for (const text of 'abc') {
      producer.beginTransaction();
      const record = { key: null, headers: [], timestampMs: START_MS, partition: 0 };
      await producer.send('txn', { ...record, value: Buffer.from(text) });
      await (text === 'b' ? producer.abortTransaction() : producer.commitTransaction());
    }
  });
  // The commands of the transcript build on each other.
  for (const [command] of steps) printedByStep.push((await run(command)).printed);
});
afterAll(() => kafka.stop());

it.each(steps.map(([command, printed], at) => [command, printed, at] as const))(
  'rpk topic %s',
  (_, printed, at) => expect(printedByStep[at]).toBe(printed),
);

it.each([
  ['consume five -b sticky', '--balancer sticky is not supported'],
  ['consume five -o 3:3', 'M above N'],
  ['consume five -o @', 'is not supported'],
  ['consume five -o @end', 'invalid duration'],
  ['consume five -p 010', 'invalid argument "010"'],
  ['consume five -p 1 -o :end', 'partition 1 does not exist'],
  ['consume five -f %V', '%V is not supported'],
  ['consume five --print-control-records', 'unknown option'],
  ['consume five --rack r', 'unknown option'],
  ['consume five --use-schema-registry', 'unknown option'],
  ['produce five -t 5 <<< a\\n', "unknown option '-t'"],
  ['produce five --delivery-timeout 5s <<< a\\n', 'unknown option'],
  ['produce five --schema-id 1 <<< a\\n', 'unknown option'],
  ['produce five -o %i <<< a\\n', '--output-format: %i is not supported'],
  ['produce five -p 1 <<< a\\n', 'partition 1 does not exist'],
  ['produce five -f %k\\n%v\\n <<< a\\nb\\n', 'is not supported'],
  ['produce five -f %k,%v\\n <<< a\\nb,c\\n', 'line 1: the key separator'],
  ['produce typo <<< a\\n', '--allow-auto-topic-creation'],
  ['create compacted --compact', 'unknown option'],
  ['create many -r 65537', 'invalid argument'],
])('rpk topic %s is refused', async (command, message) => {
  expect(await run(command)).toEqual({ printed: '[1]\n', error: expect.stringContaining(message) });
  expect((await run('consume five -o :end -f %v')).printed).toBe('abcde[0]\n');
});

it.each([
  '2026-01-01 03:00',
  '2026-01-01 3:00',
  '2026-01-01 04:00:00 +0100',
  '2026-01-01 04:00:00+01',
  '2026/01/01 03:00',
])('rpk topic consume takes the time %s', async (time) => {
  expect((await run(`consume five -f %v -o '@${time}:end'`)).printed).toBe('de[0]\n');
});

it('rpk topic produce fails, and reports no offset, for a record that the broker rejects', async () => {
  await run('create keyed -c cleanup.policy=compact');
  expect(await run('produce keyed <<< a\\n')).toEqual({
    printed: '[1]\n',
    error: expect.stringContaining('INVALID_RECORD'),
  });
});

it('rpk topic produce writes no line behind one that the broker rejects', async () => {
  await run('create gapless -c max.message.bytes=1000');
  const input = `a\\n${'b'.repeat(2000)}\\nc\\n`;
  expect(await run(`produce gapless -z none -o %o=%v; <<< ${input}`)).toEqual({
    printed: '0=a;[1]\n',
    error: expect.stringContaining('MESSAGE_TOO_LARGE'),
  });
  expect((await run('consume gapless -o :end -f %v')).printed).toBe('a[0]\n');
});

it("rpk topic produce prints the broker's timestamp for a topic with LogAppendTime", async () => {
  await using own = await startTestBroker({
    topics: { stamped: { config: { 'message.timestamp.type': 'LogAppendTime' } } },
  });
  await own.time.advance(HOUR_MS);
  const words = ['rpk', 'topic', 'produce', 'stamped', '-o', '%d', '--brokers'];
  const { stdout } = await runCommand(
    [...words, own.bootstrapServers],
    [Buffer.from('a\n')],
    runCommandLine,
  );
  expect(await own.records('stamped')).toMatchObject([{ timestamp: Number(stdout) }]);
});

it("rpk topic produce keeps a last line without a line feed, which Redpanda's drops", async () => {
  await run('create unended');
  expect((await run('produce unended -o %o=%v; <<< a\\nb')).printed).toBe('0=a;1=b;[0]\n');
});

it('rpk topic produce compresses with Snappy by default', async () => {
  await run('create squeezed -c max.message.bytes=1000');
  const line = `${'a'.repeat(5000)}\\n`;
  expect((await run(`produce squeezed -o %o <<< ${line}`)).printed).toBe('0[0]\n');
  expect((await run(`produce squeezed -z none <<< ${line}`)).error).toContain('MESSAGE_TOO_LARGE');
});

it("with --acks 0, rpk topic produce prints the offset -1, where Redpanda's invents one", async () => {
  await run('create unacknowledged');
  expect((await run('produce unacknowledged --acks 0 -o %o <<< a\\n')).printed).toBe('-1[0]\n');
});
