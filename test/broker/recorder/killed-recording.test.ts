/** Whenever a recorded process is killed, the last parts of its recording exist and replay to the same bytes. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { openRecording } from '../../../src/testing/index.ts';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';

/** Several parts' worth. */
const RECORDS = 50;
const VALUE = 'x'.repeat(40_000);

let directory: string;

beforeAll(() => {
  buildProgram();
  directory = mkdtempSync(join(tmpdir(), 'odradek-killed-'));
});

afterAll(async () => {
  await killAll();
  rmSync(directory, { recursive: true });
});

it('a kafkajs consumer group keeps reading across recording parts, and a kill leaves the last parts', async () => {
  const record = join(directory, 'recording');
  const dataDir = join(directory, 'data');
  const recorded = ['--record', record, '--record-megabytes', '1'];
  const args = ['start', '--port', '0', '--data-dir', dataDir, ...recorded];
  const program = new Odradek(args);
  const kafka = new Kafka({ brokers: await program.serving(), logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ transactionalId: 'orders', maxInFlightRequests: 1 });
  const consumer = kafka.consumer({ groupId: 'billing' });
  await Promise.all([producer.connect(), consumer.connect()]);
  const send = async (value: string): Promise<void> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value }] });
    await transaction.commit();
  };
  await send('0');
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const read: number[] = [];
  const hasReadAll = new Promise<void>((resolve) => {
    const eachMessage = async ({ message }: { message: { value: Buffer | null } }) => {
      read.push(Number.parseInt(String(message.value), 10));
      if (read.at(-1) === RECORDS) resolve();
    };
    void consumer.run({ eachMessage });
  });
  for (let i = 1; i <= RECORDS; i++) await send(`${i} ${VALUE}`);
  await hasReadAll;
  expect(read).toEqual(Array.from({ length: RECORDS + 1 }, (_, i) => i));
  // The last part may have begun just now.
  await vi.waitFor(() => expect(statSync(record).size).toBeGreaterThan(1000), 60_000);
  await program.stop('SIGKILL');
  await Promise.all([producer.disconnect(), consumer.disconnect()]);

  expect(openRecording(`${record}.before`).run()).toEqual({ kind: 'end' });
  expect(openRecording(record).run()).toEqual({ kind: 'cut' });

  // The next process keeps the killed one's recording as the previous part.
  const next = new Odradek(args);
  await next.serving();
  expect(await next.stop()).toBe(0);
  expect(openRecording(`${record}.before`).run()).toEqual({ kind: 'cut' });
  expect(openRecording(record).run()).toEqual({ kind: 'end' });
});
