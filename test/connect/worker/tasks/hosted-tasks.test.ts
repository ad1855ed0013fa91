/** Tests what the task runners do for Java plug-ins, with JavaScript plug-ins that use the same interface. */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { HostedSinkContext } from '../../../../src/connect/data/hosted-plugin.ts';
import {
  defineSource,
  NULL_DATA,
  RetriableError,
  type SourceRecord,
} from '../../../../src/connect/index.ts';
import { PluginCatalog } from '../../../../src/connect/worker/plugins/catalog.ts';
import { FileAccess } from '../../../../src/connect/worker/settings/file-access.ts';
import { defaultWorkerSettings } from '../../../../src/connect/worker/settings/worker-settings.ts';
import { waitUntil } from '../../../support/progress.ts';
import { broker, listSink, numbered, POLL_OPTIONS, valuesIn, worker } from './task-fixture.ts';

const NO_PERIODIC_COMMIT = { offsetFlushIntervalMs: 3_600_000 };
const at = (offset: number) => ({ topic: 'in', partition: 0, offset });
const sourceRecord = (value: string): SourceRecord => ({
  topic: 'out',
  partition: null,
  timestamp: null,
  key: NULL_DATA,
  value: { schema: null, value },
  headers: [],
  position: { partition: {}, offset: { next: 1 } },
});

it.each(['stop', 'pause'] as const)(
  'writes the records of a poll that returns after a %s',
  async (action) => {
    const kafka = await broker();
    const polls: ((records: SourceRecord[]) => void)[] = [];
    const events: string[] = [];
    const create = async () => ({
      needsEveryPoll: true,
      poll: () => new Promise<SourceRecord[]>((resolve) => polls.push(resolve)),
      settled: () => events.push('settled'),
      afterCommit: async (holdsRecords: boolean) => events.push(holdsRecords ? 'held' : 'commit'),
      close: async () => {},
    });
    const { start } = await worker(
      kafka,
      [defineSource({ className: 'Queue', create })],
      NO_PERIODIC_COMMIT,
    );
    const task = start({ 'connector.class': 'Queue' });
    await expect.poll(() => polls.length, POLL_OPTIONS).toBe(1);
    const acted = task[action]();
    polls[0]!([sourceRecord('last')]);
    await acted;
    await task.stop();
    expect(events).toEqual(['settled', 'commit']);
    expect(await valuesIn(kafka, 'out')).toEqual(['last']);
  },
);

it('lets a busy source acknowledge its messages only while all polled records are written', async () => {
  const kafka = await broker();
  let inFlight = 0;
  const inFlightAtCommits: number[] = [];
  const create = async () => ({
    needsEveryPoll: true,
    acknowledgesOnCommit: true,
    async poll() {
      inFlight++;
      await setImmediate();
      return [sourceRecord('a')];
    },
    settled: () => inFlight--,
    async afterCommit(holdsRecords: boolean) {
      await setImmediate();
      if (!holdsRecords) inFlightAtCommits.push(inFlight);
    },
    close: async () => {},
  });
  const plugin = defineSource({ className: 'Queue', create });
  const { start } = await worker(kafka, [plugin], { offsetFlushIntervalMs: 10 });
  start({ 'connector.class': 'Queue' });
  await expect.poll(() => inFlightAtCommits.length, POLL_OPTIONS).toBeGreaterThan(3);
  expect(new Set(inFlightAtCommits)).toEqual(new Set([0]));
});

it('continues to poll during a slow commit, and pauses longer until it can acknowledge', async () => {
  const kafka = await broker({ topics: { out: {} } });
  kafka.faults.add({ api: 'Produce', topic: 'out', delayMs: 100 });
  const held: boolean[] = [];
  const create = async () => ({
    needsEveryPoll: true,
    acknowledgesOnCommit: true,
    poll: () => setTimeout(5, [sourceRecord('a')]),
    afterCommit: async (holdsRecords: boolean) => void held.push(holdsRecords),
    close: async () => {},
  });
  const plugin = defineSource({ className: 'Queue', create });
  const settings = { offsetFlushIntervalMs: 10, offsetFlushTimeoutMs: 20 };
  const { start } = await worker(kafka, [plugin], settings);
  start({ 'connector.class': 'Queue' });
  await expect.poll(() => held.join(), POLL_OPTIONS).toContain('true,false');
});

it('lets a source acknowledge its messages while its poll blocks', async () => {
  const kafka = await broker();
  const queued = [sourceRecord('a')];
  let commitCount = 0;
  let wasAcknowledged = false;
  let unblock = (_: SourceRecord[]) => {};
  const create = async () => ({
    needsEveryPoll: true,
    acknowledgesOnCommit: true,
    poll: () =>
      new Promise<SourceRecord[]>((resolve) => {
        unblock = resolve;
        if (queued.length > 0 || wasAcknowledged) resolve(queued.splice(0));
      }),
    async afterCommit(holdsRecords: boolean) {
      wasAcknowledged ||= !holdsRecords && ++commitCount > 1;
      if (wasAcknowledged) unblock([]);
    },
    close: async () => {},
  });
  const plugin = defineSource({ className: 'Queue', create });
  const { start } = await worker(kafka, [plugin], { offsetFlushIntervalMs: 10 });
  start({ 'connector.class': 'Queue' });
  await waitUntil(() => wasAcknowledged);
  expect(await valuesIn(kafka, 'out')).toEqual(['a']);
});

/** Returns what a sink receives of three records, if it commits after each and calls `onFlush` with the commit's number. */
async function receivedWith(onFlush: (count: number, context: HostedSinkContext) => void) {
  const kafka = await broker({
    topics: { in: { records: numbered(3).map((value) => ({ value })) } },
  });
  let count = 0;
  const sink = listSink((context) => ({
    async put(records) {
      if (records.length > 0) (context as HostedSinkContext).requestCommit();
    },
    async flush(offsets) {
      onFlush(++count, context as HostedSinkContext);
      return offsets;
    },
  }));
  const { start } = await worker(kafka, [sink.plugin], NO_PERIODIC_COMMIT);
  start({
    'connector.class': 'ListSink',
    topics: 'in',
    'consumer.override.max.poll.records': '1',
    'consumer.override.fetch.max.wait.ms': '20',
    'consumer.override.session.timeout.ms': '120000',
  });
  await expect.poll(() => sink.values, POLL_OPTIONS).toContain('r2');
  return sink.values;
}

it('applies a seek from a flush before the next put', async () => {
  const values = await receivedWith((count, context) => count === 1 && context.seek(at(0)));
  expect(values).toEqual(['r0', 'r0', 'r1', 'r2']);
});

it('returns to a backward seek, and not to the later commit, after a failed flush', async () => {
  const values = await receivedWith((count, context) => {
    if (count === 2) context.seek(at(0));
    if (count === 3) throw new RetriableError('lost the buffer');
  });
  expect(values).toEqual(['r0', 'r1', 'r0', 'r0', 'r1', 'r2']);
});

it('lets no connector create Java code in plugin.path', async () => {
  const settings = defaultWorkerSettings({ bootstrapServers: '' });
  const files = new FileAccess({
    ...settings,
    java: { ...settings.java, pluginPath: ['plugins'] },
  });
  const sink = await new PluginCatalog().find('connector', 'FileStreamSink');
  const isRefused = (file: string) =>
    files.findProblems(sink, new Map([['file', file]])).length > 0;
  expect(['plugins/a.jar', 'plugins/a/B.class', 'plugins/a.txt', 'a.jar'].map(isRefused)).toEqual([
    true,
    true,
    false,
    false,
  ]);
});
