/** Tests which records `odradek resend` selects, where it puts them, and what it reports. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { isAllowedOrigin, originOf } from '../../../src/client/copy/dead-letter-headers.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { fillTopic, springHeaders, type TestRecord, transact } from '../../console/fill-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { runCommand } from '../run-command.ts';

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

let broker: Broker;
let targetCount = 0;

beforeAll(async () => {
  const acls = {
    'authorizer.class.name': STANDARD_AUTHORIZER,
    'allow.everyone.if.no.acl.found': 'true',
  };
  broker = await startBroker({ port: 0, config: { ...POSTPONED_RETENTION, ...acls } });
  // The timestamps of partition 0 are not in order.
  await fillTopic(broker, 'source', 3, [
    ...[3, 1, 4, 2, 5].map((second, at) => ({
      key: ['k', 'kk', null][at % 3]!,
      value: 'abcde'[at]!,
      timestampMs: 1000 * second,
    })),
    { value: 'm', partition: 1, timestampMs: 1000 },
    ...['x', 'y', 'z'].map((value) => ({ value, partition: 2, timestampMs: 9000 })),
  ]);
  await run('topics delete-records source:2 --before-offset 1');
});
afterAll(() => broker.stop());

async function run(line: string): Promise<string> {
  const { stdout, stderr } = await runCommand([...line.split(' '), '-b', broker.bootstrapServers]);
  return stdout.toString() + stderr;
}

async function newTopic(partitions: number, records: TestRecord[] = []): Promise<string> {
  const name = `t${targetCount++}`;
  await fillTopic(broker, name, partitions, records);
  return name;
}

/** Returns each record of a topic in the format, sorted. */
async function contentOf(topic: string, format: string = '%s'): Promise<string> {
  return (await run(`consume ${topic} -x -f ${format};`)).split(';').sort().join('');
}

it.each([
  ['--wait 0s', 'abcdemyz'],
  ['-p 2', 'yz'],
  ['-p 1 -p 2 -p 1', 'myz'],
  ['-p 0 -p 0 -o 0', 'a'],
  ['-p 0 -o 4,1', 'be'],
  ['-p 0 -o 1-1 -o 3-9', 'bde'],
  ['-p 0 -o 0-2,1-3', 'abcd'],
  ['-p 2 -o 0-1', 'y'],
  ['-p 0 --since 3000', 'ace'],
  ['-p 0 --since 3001', 'ce'],
  ['-p 0 --until 3000', 'bd'],
  ['-p 0 --until 3001', 'abd'],
  ['--since 2000 --until 2001', 'd'],
  ['--since 5001', 'yz'],
  ['--since 9001', ''],
  ['--key k', 'ad'],
  ['-p 0 -o 1-2 --key k', ''],
  ['-p 0 -o 1-4 --key kk --since 2000', 'e'],
])('resend %s counts and sends the records "%s"', async (options, expected) => {
  const target = await newTopic(1);
  const line = `resend source --to ${target} ${options} --json`;
  const report = { topic: 'source', to: [target], count: expected.length };
  expect(JSON.parse(await run(`${line} --dry-run`))).toEqual({ ...report, dryRun: true });
  expect(JSON.parse(await run(line))).toEqual({ ...report, dryRun: false });
  expect(await contentOf(target)).toBe(expected);
});

it.each([
  ['-p 1 --dry-run', 'would send 1 record of source to TARGET'],
  ['-p 2', 'sent 2 records of source to TARGET'],
  ['--key none', 'no record of source is selected'],
])('resend %s prints "%s"', async (options, expected) => {
  const target = await newTopic(1);
  expect(await run(`resend source --to ${target} ${options}`)).toBe(
    `${expected.replace('TARGET', target)}\n`,
  );
});

it.each([
  ['--since 2000 --until 2000', '--until must be later than --since'],
  ['-p 3', 'partition 3 does not exist: the last partition is 2'],
  ['-p 0 -p 1 -o 0', '--offset needs one --partition'],
  ['-p 0 -o 5', '--offset 5 selects no committed record'],
  ['-p 0 -o 4,5-', '--offset 5- selects no committed record'],
  ['-p 2 -o 0,1', '--offset 0 selects no committed record'],
  ['-p 0 -o 1-0', 'invalid --offset "1-0"'],
  ['-p 0 -o 1,', 'invalid --offset ""'],
  ['-p 0 -o 1x', 'invalid --offset "1x"'],
])('resend %s fails before it sends a record', async (options, reason) => {
  const target = await newTopic(1);
  await expect(run(`resend source --to ${target} ${options}`)).rejects.toThrow(reason);
  expect(await contentOf(target)).toBe('');
});

it('resend needs a target that exists, also in a dry run, and creates none', async () => {
  await expect(run('resend source')).rejects.toThrow(/^name the target with --to TOPIC$/);
  await expect(run('resend source --to absent --dry-run')).rejects.toThrow('absent');
  await expect(run('resend source --to absent')).rejects.toThrow('absent');
  expect(await run('topics list')).not.toContain('absent');
});

it('resend to the source itself sends each record once', async () => {
  const topic = await newTopic(1, [{ value: 'a' }, { value: 'b' }]);
  await run(`resend ${topic} --to ${topic}`);
  expect(await contentOf(topic)).toBe('aabb');
});

it("a record goes to its original partition, else to its key's, else to that of its source", async () => {
  const target = await newTopic(4);
  // Kafka's own tests of murmur2 give -973932308 for "21" and -790332482 for "foobar": partitions 0 and 2 of 4.
  const source = await newTopic(6, [
    { value: 'a', key: 'foobar', partition: 1, headers: springHeaders(target, 0) },
    { value: 'b', key: 'foobar', partition: 1, headers: springHeaders(target, 3) },
    { value: 'c', key: 'foobar', partition: 1, headers: springHeaders(target, 4) },
    { value: 'd', key: 'foobar', partition: 1, headers: springHeaders('other', 3) },
    { value: 'e', key: 'foobar', partition: 1, headers: springHeaders(target, 3).slice(0, 1) },
    { value: 'f', key: '21', partition: 1 },
    { value: 'g', partition: 3 },
    { value: 'h', partition: 5 },
  ]);
  await run(`resend ${source} --to ${target}`);
  expect(await contentOf(target, '%s%p')).toBe('a0b3c2d2e2f0g3h1');
});

it('--to-original sends nothing while one of its topics is denied', async () => {
  const targets = [await newTopic(1), await newTopic(1)];
  const letters = targets.map((it) => ({ value: it, headers: springHeaders(it, 0) }));
  const source = await newTopic(1, letters);
  await run(`acls add --topic ${targets[1]} --allow-principal User:* --operation Read`);
  await expect(run(`resend ${source} --to-original`)).rejects.toThrow(
    new RegExp(`^topic ${targets[1]}: .*TOPIC_AUTHORIZATION_FAILED`),
  );
  expect(await contentOf(targets.join(' '))).toBe('');
});

it('resend skips aborted records, and waits only for a transaction within its offsets', async () => {
  // Each transaction takes two offsets.
  await transact(broker, 'mixed', ['aborted', 'a', 'aborted', 'b', 'open']);
  const target = await newTopic(1);
  const line = `resend mixed --to ${target} --wait 0s`;
  await expect(run(`${line} -o 0`)).rejects.toThrow('selects no committed record');
  await expect(run(`${line} -o 0-8`)).rejects.toThrow('holds back offsets 8 to 8 of mixed-0');
  expect(await run(`${line} -o 2-3 --dry-run`)).not.toContain('aborted');
  expect(await run(`${line} -o 0-7`)).toBe(
    `sent 2 records of mixed to ${target}\nskipped 2 aborted records\n`,
  );
  expect(await contentOf(target)).toBe('ab');
});

it.each<[Record<string, string | null>, object | null]>([
  [
    { 'x-original-topic': 'a', 'x-original-partition': '12' },
    { topic: 'a', partition: 12 },
  ],
  [
    { 'x-original-topic': 'a', 'x-original-partition': '-1' },
    { topic: 'a', partition: null },
  ],
  [
    { 'x-original-topic': 'a', 'x-original-partition': null },
    { topic: 'a', partition: null },
  ],
  [
    { 'x-original-topic': 'a', '__dlq.errors.partition': '1' },
    { topic: 'a', partition: null },
  ],
  [
    { 'x-original-topic': '', '__dlq.errors.topic': 'b' },
    { topic: 'b', partition: null },
  ],
  [{ 'x-original-topic': null, topic: 'a' }, null],
])('the headers %j name the origin %j', (texts, expected) => {
  const headers = Object.entries(texts).map(([key, it]) => ({
    key,
    value: it === null ? null : Buffer.from(it),
  }));
  expect(originOf(headers)).toEqual(expected);
});

it('a header can name no internal or invalid topic', () => {
  const allowed = ['a_b.c-1', 'a'.repeat(249)];
  const others = ['_schemas', '__consumer_offsets', '', 'a b', 'a\n', 'a'.repeat(250)];
  expect([...allowed, ...others].filter(isAllowedOrigin)).toEqual(allowed);
});
