/** `odradek run --audit`, with a kafkajs program that loses a record and exits with 0. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { buildProgram } from '../program-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const LOSES = `
  const { Kafka } = require('kafkajs');
  (async () => {
    const brokers = process.env.KAFKA_BROKERS.split(',');
    const kafka = new Kafka({ brokers, clientId: 'shop', logLevel: 0, connectionTimeout: 60000 });
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    await fetch(process.env.ODRADEK_ADMIN + '/testing/faults', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ api: 'Produce', connection: 'close', when: 'after', times: 1 }),
    });
    await Promise.all([...'abcde'].map((value) => producer.send({ topic: 'orders', messages: [{ value }] })));
    await producer.disconnect();
    // kafkajs keeps a timer after a failed request.
    process.stdout.write('all sent\\n', () => process.exit());
  })();`;

type Ended = { readonly code: unknown; readonly stdout: string; readonly stderr: string };

function run(options: string[], code: string): Promise<Ended> {
  const words = [
    'bin/odradek.js',
    'run',
    '--topic',
    'orders',
    ...options,
    '--',
    process.execPath,
    // Newer versions of Node warn about a negative timeout in KafkaJS.
    '--disable-warning=TimeoutNegativeWarning',
    '-e',
    code,
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, words, { cwd: root }, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, stdout, stderr });
    });
  });
}

beforeAll(buildProgram);

it.each([[[]], [['--brokers', '3']]])('reports a loss and exits with 1: %j', async (options) => {
  const { code, stdout, stderr } = await run(['--audit', ...options], LOSES);
  expect([code, stdout]).toEqual([1, 'all sent\n']);
  expect(stderr).toMatch(
    /^LOSS sequenceReused: client shop .* orders-0.* offset 0.*\n {2}fix: .*await/m,
  );
  expect(stderr).toMatch(/odradek audit: 1 loss, 1 risk \(\d+ records sent, 0 fetched\)\n$/);
});

it('prints only JSON on standard output, and exits with 0 despite a risk and an accepted loss', async () => {
  const { code, stdout, stderr } = await run(
    ['--audit', '--json', '--accept', 'sequenceReused:orders'],
    LOSES,
  );
  expect([code, stderr]).toEqual([0, 'all sent\n']);
  expect(JSON.parse(stdout)).toMatchObject({
    losses: [],
    risks: [{ kind: 'storedTwice' }],
    accepted: [{ kind: 'sequenceReused' }],
  });
});

it("keeps the command's exit code, reports each finding once, and shows the broker's warning", async () => {
  const { code, stderr } = await run(['--audit'], `process.exitCode = 7; ${LOSES}`);
  expect(code).toBe(7);
  expect(stderr.match(/client shop reused/g)).toHaveLength(1);
  expect(stderr).toContain('a producer reused a sequence number for other records');
});

it.each([
  [['--json'], '--json requires --audit'],
  [['--accept', 'keySplit'], '--accept requires --audit'],
  [['--audit', '--accept', 'keysplit'], 'KIND is one of sequenceReused'],
])('refuses %j', async (options, message) => {
  const { code, stderr } = await run(options, '');
  expect(code).not.toBe(0);
  expect(stderr).toContain(message);
});
