/** `odradek run --check` with a real client: a kafkajs relay that ignores a failed write, and its correction. */
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { run } from '../../support/run.js';
import { buildProgram } from '../program-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
/** It waits for events and never for a time, so its verdict does not depend on the machine's load. */
const relay = (onError: string): string => `
  const { Kafka } = require('kafkajs');
  (async () => {
    const brokers = process.env.KAFKA_BROKERS.split(',');
    const kafka = new Kafka({ brokers, clientId: 'shop', logLevel: 0, connectionTimeout: 60000 });
    const producer = kafka.producer({ retry: { initialRetryTime: 10 } });
    const consumer = kafka.consumer({ groupId: 'billing' });
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ key: 'order-1', value: '10' }] });
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    consumer.on(consumer.events.COMMIT_OFFSETS, () => process.exit());
    await consumer.run({
      eachMessage: ({ message: { key, value } }) =>
        producer.send({ topic: 'bills', messages: [{ key, value }] }).catch(() => ${onError}),
    });
  })();`;

const LOST = {
  verdict: 'failed',
  outcomes: ['failed', 'untried'],
  failure: {
    record: { topic: 'orders', partition: 0, offset: 0, key: 'order-1' },
    timeline: [
      'client shop wrote offset 0 of orders-0 (key "order-1")',
      'group billing received offset 0 of orders-0',
      'client shop sent 1 record (key "order-1") to bills-0, which the broker refused with INVALID_RECORD',
      'group billing committed offset 1 of orders-0',
      'offset 0 was never delivered again',
    ],
  },
};

beforeAll(buildProgram);

it.each([
  ['ignores', 'null', 1, [{ kind: 'sendErrorIgnored', topic: 'bills', fails: true }], LOST],
  [
    'stops at',
    'process.exit(1)',
    0,
    [],
    { verdict: 'noBugFound', outcomes: ['doubtful', expect.any(String)] },
  ],
])(
  'the check judges a relay that %s a failed write',
  async (_, onError, exitCode, risks, check) => {
    const options = [
      '--check',
      '--json',
      '--inject',
      'failWrite',
      '--topic',
      'orders',
      '--topic',
      'bills',
    ];
    // Newer versions of Node warn about a negative timeout in KafkaJS.
    const command = [
      process.execPath,
      '--disable-warning=TimeoutNegativeWarning',
      '-e',
      relay(onError),
    ];
    const output = await run(
      process.execPath,
      ['bin/odradek.js', 'run', ...options, '--', ...command],
      { cwd: root, exitCode },
    );
    expect(JSON.parse(output.split('\n').findLast((it) => it.startsWith('{'))!)).toMatchObject({
      losses: [],
      risks,
      check,
      chaos: {
        points: [
          { kind: 'failWrite', place: 'the writes to bills', isCovered: true },
          { title: 'a write that fails until the client gives up' },
        ],
        runs: [{ inject: null }, ...Array(exitCode === 1 ? 1 : 2).fill({ inject: 'failWrite' })],
      },
    });
  },
);
