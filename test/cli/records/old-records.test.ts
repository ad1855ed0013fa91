/** `produce` and `mirror` never write a record that retention would delete at once, unless `--allow-expiry` says so. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

const DAY_MS = 86_400_000;
const OLD_MS = Date.now() - 8 * DAY_MS;
const REFUSAL = /retention\.ms=604800000 can delete .* --allow-expiry/;
let source: TestBroker;
let kafka: TestBroker;
let topicCount = 0;

beforeAll(async () => {
  const config = { 'log.retention.ms': '-1' };
  [source, kafka] = await Promise.all([startTestBroker({ config }), startTestBroker()]);
});
afterAll(() => Promise.all([source.stop(), kafka.stop()]));

async function run(words: readonly string[], input = '', broker = kafka): Promise<string> {
  const all = [...words, '-b', broker.bootstrapServers];
  return (await runCommand(all, [Buffer.from(input)])).stderr;
}

async function newTopic(...configs: string[]): Promise<string> {
  const topic = `topic-${topicCount++}`;
  await run(['topics', 'create', topic, ...configs.flatMap((it) => ['--config', it])]);
  return topic;
}

async function valuesAfterRetention(topic: string): Promise<unknown[]> {
  await kafka.time.advance('10m');
  return (await kafka.records(topic)).map(({ value }) => value);
}

async function mirror(topic: string, timestamps: number[], ...options: string[]): Promise<string> {
  await source.produce(
    topic,
    timestamps.map((timestamp) => ({ key: 'k', value: '{"a":1}', timestamp })),
  );
  return run(['mirror', topic, '--from', source.bootstrapServers, ...options]);
}

type Writer = (topic: string, timestampMs: number, ...options: string[]) => Promise<string>;

const line = (timestamp: number): string => `{"value":{"a":1},"timestamp":${timestamp}}\n`;
const WRITERS: [string, Writer][] = [
  [
    'an import',
    (topic, ms, ...it) => run(['produce', topic, '-q', '--json-input', ...it], line(ms)),
  ],
  [
    'a JSON argument',
    (topic, ms, ...it) => run(['produce', topic, '-q', '--json-input', line(ms), ...it]),
  ],
  [
    '--timestamp',
    (topic, ms, ...it) => run(['produce', topic, '-q', '-t', `${ms}`, ...it], '{"a":1}\n'),
  ],
  [
    'a CSV file',
    (topic, ms, ...it) => run(['produce', topic, '-q', '--csv', '-t', `${ms}`, ...it], 'a\n1\n'),
  ],
  ['mirror', (topic, ms, ...it) => mirror(topic, [ms], ...it)],
];

it.each(WRITERS)('a topic that %s creates keeps an old record', async (_, write) => {
  const topic = `topic-${topicCount++}`;
  await write(topic, OLD_MS);
  expect(await valuesAfterRetention(topic)).toEqual([{ a: 1 }]);
});

it.each(WRITERS)('%s refuses a record that an existing topic would delete', async (_, write) => {
  const topic = await newTopic();
  await expect(write(topic, OLD_MS)).rejects.toThrow(REFUSAL);
  expect(await kafka.records(topic)).toEqual([]);
  expect(await write(topic, OLD_MS, '--allow-expiry')).toBe('');
  expect(await kafka.records(topic)).not.toEqual([]);
  expect(await valuesAfterRetention(topic)).toEqual([]);
});

it.each(WRITERS)('%s is silent about a record that stays', async (_, write) => {
  expect(await write(await newTopic(), Date.now() - DAY_MS)).toBe('');
  expect(await write(await newTopic('retention.ms=-1'), OLD_MS)).toBe('');
  expect(await write(await newTopic('message.timestamp.type=LogAppendTime'), OLD_MS)).toBe('');
});

it('an import stops at the first old line, and its advice works', async () => {
  const topic = await newTopic();
  const importing = run(['produce', topic, '--json-input'], line(Date.now()) + line(OLD_MS));
  const { message } = await importing.catch((error) => error);
  expect(message).toMatch(/^line 2: /);
  expect(await kafka.records(topic)).toHaveLength(1);
  await run(/"odradek (.*?)"/.exec(message)![1]!.split(' '));
  expect(await run(['produce', topic, '-q', '--json-input'], line(OLD_MS))).toBe('');
});

it('a new topic keeps its default retention if no record is old', async () => {
  expect(await run(['produce', 'recent', '-q', '--json-input'], line(Date.now() - DAY_MS))).toBe(
    '',
  );
  await expect(run(['produce', 'recent', 'x', '-t', '1'])).rejects.toThrow(REFUSAL);
});

it('assumes the default retention if the principal may not see the config', async () => {
  const topic = await newTopic();
  const denial = kafka.faults.add({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
  onTestFinished(() => denial.remove());
  const produce = (ms: number) => run(['produce', topic, 'x', '-q', '-t', `${ms}`]);
  await expect(produce(OLD_MS)).rejects.toThrow('DescribeConfigs');
  expect(await produce(Date.now() - DAY_MS)).toBe('');
});

it('refuses an old record if the new topic cannot be altered', async () => {
  const api = 'IncrementalAlterConfigs';
  const denial = kafka.faults.add({ api, error: 'TOPIC_AUTHORIZATION_FAILED' });
  onTestFinished(() => denial.remove());
  await expect(run(['produce', 'fixed', 'x', '-t', '1'])).rejects.toThrow(REFUSAL);
  expect(await kafka.records('fixed')).toEqual([]);
});

it("a copy keeps the records that have outlived their source's own retention", async () => {
  await run(['topics', 'create', 'overdue', '--config', `retention.ms=${7 * DAY_MS}`], '', source);
  expect(await mirror('overdue', [OLD_MS])).toBe(
    'set retention.ms=-1 on the new topic overdue, so that it keeps the old records\n',
  );
  expect(await valuesAfterRetention('overdue')).toHaveLength(1);
});

it('mirror refuses an old record far into a partition', async () => {
  const topic = await newTopic();
  const recent = Array(500).fill(Date.now());
  await expect(mirror(topic, [...recent, OLD_MS, ...recent])).rejects.toThrow(
    /is incomplete: offset 500 .* --allow-expiry/,
  );
});

it.each(['retention.bytes=1000', 'cleanup.policy=compact'])(
  'mirror refuses a topic with %s, which the source lacks',
  async (config) => {
    const topic = await newTopic(config);
    await expect(mirror(topic, [Date.now()])).rejects.toThrow(`${topic} has ${config}`);
    expect(await kafka.records(topic)).toEqual([]);
    expect(await mirror(topic, [Date.now()], '--allow-expiry')).toBe('');
  },
);
