/** The runner of GitHub Actions takes no key and no name that Odradek prints for a workflow command. */
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { root } from '../../support/run.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const NAMES = ['##[error]forged', '::error::forged', 'a\n::error::forged'];

/** Returns the lines that the runner would parse: it trims a line before it looks for `::`, and finds `##[` anywhere. */
function commandsIn(output: string): string[] {
  return output.split(/[\r\n]/).filter((it) => /^::.*::/.test(it.trim()) || it.includes('##['));
}

async function outputOf(options: string, program: string): Promise<string> {
  const script = `const { Kafka } = require('kafkajs');
    const brokers = process.env.KAFKA_BROKERS.split(',');
    const newKafka = (clientId) => new Kafka({ brokers, clientId, logLevel: 0, connectionTimeout: 60000 });
    (async () => { ${program} })();`;
  const args = ['run', ...options.split(' '), '--', process.execPath, '-e', script];
  const env = { ...process.env, GITHUB_STEP_SUMMARY: '' };
  const odradek = new Odradek(args, { cwd: root, env, endEvent: 'close' });
  await odradek.ended;
  return odradek.output;
}

beforeAll(buildProgram);
afterEach(async () => {
  vi.unstubAllEnvs();
  await killAll();
});

it('a failed check prints only its own annotations as commands', async () => {
  const output = await outputOf(
    '--check --github --inject failWrite --topic orders --topic bills',
    `const kafka = newKafka('##[error]client');
    const producer = kafka.producer({ retry: { initialRetryTime: 10 } });
    const consumer = kafka.consumer({ groupId: '##[error]group' });
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ key: '##[error]key', value: '10' }] });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    consumer.on(consumer.events.COMMIT_OFFSETS, () => process.exit());
    await consumer.run({
      eachMessage: ({ message: { key, value } }) =>
        producer.send({ topic: 'bills', messages: [{ key, value }] }).catch(() => {}),
    });`,
  );
  expect(output).toMatch(/^The record: key ".*\[error\]key"/m);
  expect(commandsIn(output)).toEqual([expect.stringMatching(/^::error title=Odradek/)]);
  expect(output).not.toContain('##[');
});

it.each(['--log-level debug', '--audit'])(
  "run %s prints no client's name as a command after a failure",
  async (options) => {
    const output = await outputOf(
      `${options} -o auto.create.topics.enable=false --topic orders`,
      `for (const [index, name] of ${JSON.stringify(NAMES)}.entries()) {
        const admin = newKafka(name).admin({ retry: { retries: 0 } });
        await admin.fetchTopicMetadata({ topics: ['missing' + index] }).catch(() => {});
        const consumer = newKafka(name).consumer({ groupId: name });
        await consumer.subscribe({ topic: 'orders' });
        await consumer.run({ eachMessage() {} });
      }
      process.exit(1);`,
    );
    expect(output).toContain('[error]forged');
    expect(commandsIn(output)).toEqual([]);
  },
);

it('the commands escape names only under a runner, and never the records that they consume', async () => {
  await using kafka = await startTestBroker({
    topics: { orders: { records: [{ value: '##[error]value' }] } },
    timeoutMs: 60_000,
  });
  const printed = async (...words: string[]): Promise<string> => {
    const { stdout, stderr } = await runCommand([...words, '-b', kafka.bootstrapServers]);
    return `${stdout}${stderr}`;
  };
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  const reset = ['groups', 'reset-offsets', '--topic', 'orders', '--to-earliest', '--execute'];
  for (const name of NAMES) expect(commandsIn(await printed(...reset, name))).toEqual([]);
  const [table, json] = [
    await printed('groups', 'list'),
    await printed('groups', 'list', '--json'),
  ];
  expect(table.match(/forged/g)).toHaveLength(NAMES.length);
  expect(commandsIn(table + json)).toEqual([]);
  const names = JSON.parse(json).map((it: { group: string }) => it.group);
  expect(names.sort()).toEqual(NAMES);
  expect(await printed('consume', 'orders', '--from-beginning', '--exit')).toBe('##[error]value\n');
  vi.stubEnv('GITHUB_ACTIONS', '').stubEnv('TF_BUILD', '');
  expect(commandsIn(await printed('groups', 'list'))).toHaveLength(2);
});

it.each(NAMES)("a test broker's report and errors escape the group %j", async (name) => {
  await using kafka = await startTestBroker();
  await runCommand(['groups', 'describe', name, '-b', kafka.bootstrapServers]).catch(() => {});
  const error = await kafka
    .group(name)
    .ready({ timeoutMs: 0 })
    .catch((it) => it);
  for (const text of [error.message, kafka.report()]) {
    expect(text).toContain('forged');
    expect(commandsIn(text)).toEqual([]);
  }
});
