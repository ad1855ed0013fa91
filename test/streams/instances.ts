/** Starts a broker and instances of a word count in the test's process. */
import { expect, onTestFinished } from 'vitest';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import {
  type Application,
  type KTable,
  type RunningApplication,
  type StartOptions,
  streams,
  type Topic,
  text,
  topic,
} from '../../src/streams/index.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { STALL_TIMEOUT_MS, waitUntil, watchForFailure } from '../support/progress.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';

export const input: Topic<string, string> = topic('input', { key: text, value: text });
export const output: Topic<string, string> = topic('output', { key: text, value: text });
export const WAIT_OPTIONS: { timeout: number; interval: number } = {
  timeout: STALL_TIMEOUT_MS,
  interval: 20,
};

export async function startKafka(
  topics: Record<string, { partitions?: number; config?: Record<string, string> }> = {},
): Promise<TestBroker> {
  const kafka = await startTestBroker({
    config: POSTPONED_RETENTION,
    timeoutMs: WAIT_OPTIONS.timeout,
    topics: { input: { partitions: 4 }, output: { partitions: 2 }, ...topics },
  });
  onTestFinished(async () => {
    await kafka.stop();
    expect(kafka.audit().losses).toEqual([]);
  });
  return kafka;
}

export async function start(
  app: Application,
  kafka: Pick<TestBroker, 'bootstrapServers'>,
  options: Partial<StartOptions> = {},
): Promise<RunningApplication> {
  const logger = { info: () => {}, warn: () => {} };
  const running = await app.start({
    bootstrapServers: kafka.bootstrapServers,
    commitInterval: 20,
    logger,
    ...options,
  });
  onTestFinished(() => running.close());
  watchForFailure(() => {
    const { state, error } = running.status();
    return state === 'failed' ? `an instance has failed: ${error}` : null;
  });
  return running;
}

export function wordCount(name = 'words'): { app: Application; words: KTable<string, number> } {
  const app = streams('app');
  const words = app
    .stream(input)
    .flatMapValues((line) => line.split(' '))
    .groupBy((word) => word, { key: text })
    .count({ name });
  words.toStream().mapValues(String).to(output);
  return { app, words };
}

export const loggerInto = (warnings: string[]): NonNullable<StartOptions['logger']> => ({
  info: () => {},
  warn: (it: string) => void warnings.push(it),
});

export const lines = (...values: string[]): { key: string; value: string }[] =>
  values.map((value, at) => ({ key: `k${at}`, value }));
export const metric = (running: RunningApplication, name: string): number =>
  Number(new RegExp(`^odradek_streams_${name}\\S* (.*)$`, 'm').exec(running.metrics())?.[1]);
export const tasksOf = (running: RunningApplication, role: string): string[] =>
  running
    .status()
    .tasks.filter((task) => task.role === role && task.state === 'running')
    .map((task) => task.id);

export async function latest(kafka: TestBroker): Promise<Record<string, unknown>> {
  const records = await kafka.records('output', { decode: String });
  return Object.fromEntries(
    records.sort((a, b) => a.offset - b.offset).map(({ key, value }) => [key, value]),
  );
}

/** Waits until the application has committed past every record of these topics, in the order of the data's flow. */
export async function processed(kafka: TestBroker, ...topics: string[]): Promise<void> {
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const hasWrittenMarkers = async (): Promise<boolean> =>
    (await new Admin(client).transactions.list({ states: ['PrepareCommit'] })).length === 0;
  for (const name of topics) {
    const records = await kafka.records(name, { decode: () => null });
    const isCommitted = async (): Promise<boolean> => {
      const committed = (await kafka.group('app').offsets()).filter((it) => it.topic === name);
      return records.every(({ partition, offset }) =>
        committed.some((it) => it.partition === partition && it.offset > offset),
      );
    };
    await waitUntil(isCommitted, () => `the application to process ${name}`);
    // A transaction's offsets may become visible before its records.
    await waitUntil(hasWrittenMarkers);
  }
}

/** Returns the results of `wordCount`, once it has processed all its input. */
export async function finalCounts(kafka: TestBroker): Promise<Record<string, unknown>> {
  await processed(kafka, 'input', 'app-words-repartition');
  return latest(kafka);
}
