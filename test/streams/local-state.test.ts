/** Where instances keep their stores, and how they recover from state that they cannot use. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../src/client/admin/admin.ts';
import { ALL_RECORDS } from '../../src/client/admin/offsets.ts';
import { Client } from '../../src/client/client.ts';
import { startBroker } from '../../src/index.ts';
import { streams, text, topic, tumbling } from '../../src/streams/index.ts';
import { measureMemory, memoryWarning } from '../../src/streams/runtime/health/memory-warning.ts';
import { archivedFiles } from '../broker/log/golden.ts';
import { unlessFailed, waitUntil } from '../support/progress.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import {
  finalCounts,
  input,
  lines,
  loggerInto,
  metric,
  output,
  start,
  startKafka,
  wordCount,
} from './instances.ts';

function newDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** Does what retention does to a topic whose records are all old. */
async function deleteAllRecords(kafka: { bootstrapServers: string }, name: string): Promise<void> {
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const { topics, offsets } = new Admin(client);
  const { partitions } = await topics.describeOne(name);
  const deletions = await offsets.deleteRecords(
    partitions.map((it) => ({
      topic: name,
      partition: it.partitionIndex,
      leaderId: it.leaderId,
      beforeOffset: ALL_RECORDS,
    })),
  );
  expect(deletions.some((it) => it.firstOffset > 0)).toBe(true);
}

it('restores tasks whose files are truncated, before the start or while they run', async () => {
  const kafka = await startKafka();
  const stateDir = newDirectory();
  const { app, words } = wordCount();
  const truncateRuns = (): void => {
    const names = readdirSync(stateDir, { recursive: true, encoding: 'utf8' });
    for (const name of names.filter((it) => it.endsWith('.run')))
      truncateSync(join(stateDir, name), 3);
  };
  const warnings: string[] = [];
  const options = {
    stateDir,
    exactlyOnce: true,
    logger: loggerInto(warnings),
  };
  await kafka.produce('input', lines('a b a'));
  const first = await start(app, kafka, options);
  expect(await finalCounts(kafka)).toEqual({ a: '2', b: '1' });
  await first.close();

  truncateRuns();
  const second = await start(app, kafka, options);
  expect([await second.query(words).get('a'), await second.query(words).count()]).toEqual([2, 2]);
  expect(warnings.join()).toMatch(/task 1_\d is damaged \(file 0 has 3 of its \d+ bytes\)/);
  await second.close();

  const third = await start(app, kafka, options);
  await waitUntil(() => third.status().state === 'running');
  truncateRuns();
  await kafka.produce('input', lines('a b'));
  expect(await finalCounts(kafka)).toEqual({ a: '3', b: '2' });
  expect(warnings.join()).toMatch(/is damaged \(a block/);
});

describe('the state of an earlier release', () => {
  async function openReleased(archive = 'odradek-streams-connect.tar.gz') {
    const directory = newDirectory();
    for (const [name, content] of archivedFiles(archive, '')) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    const config = {
      ...POSTPONED_RETENTION,
      'group.initial.rebalance.delay.ms': '0',
    };
    const broker = await startBroker({ port: 0, dataDir: join(directory, 'data'), config });
    onTestFinished(() => broker.stop());
    const app = streams('released');
    const byWord = app
      .stream(topic('lines', { value: text }))
      .flatMapValues((line) => line.split(' '))
      .groupBy((word) => word, { name: 'by-word', key: text });
    const total = byWord.count({ name: 'total' });
    const hourly = byWord.windowedBy(tumbling('1h', { grace: 0 })).count({ name: 'hourly' });
    const warnings: string[] = [];
    const expectWhole = async (): Promise<void> => {
      const options = { stateDir: join(directory, 'state'), logger: loggerInto(warnings) };
      const running = await start(app, broker, { ...options, exactlyOnce: true });
      expect(await running.query(total).entries()).toMatchObject([
        { key: 'A', value: 3 },
        { key: 'B', value: 2 },
      ]);
      expect(await running.query(hourly).entries()).toMatchObject([{ value: 3 }, { value: 2 }]);
      await running.close();
    };
    return { broker, file: join(directory, 'state/released/data.mdb'), warnings, expectWhole };
  }

  it.each(['d55860c', '4edff11', '652c000', 'c30f6d4', 'c2acb79'])(
    'opens whole from the sorted runs of %s, without its changelogs',
    async (commit) => {
      const { broker, warnings, expectWhole } = await openReleased(
        `odradek-${commit}-streams-connect.tar.gz`,
      );
      await deleteAllRecords(broker, 'released-hourly-changelog');
      await expectWhole();
      expect(warnings).toEqual([]);
    },
  );

  it('opens whole from LMDB, also if retention has emptied a changelog', async () => {
    const { broker, file, warnings, expectWhole } = await openReleased();
    await deleteAllRecords(broker, 'released-hourly-changelog');
    await expectWhole();
    expect([existsSync(file), warnings]).toEqual([false, []]);
    await expectWhole();
  });

  it('is restored from the changelogs if its LMDB file is truncated', async () => {
    const { file, warnings, expectWhole } = await openReleased();
    truncateSync(file, 8192);
    await expectWhole();
    expect(warnings).toEqual([expect.stringMatching(/is damaged \(it is truncated at 8192/)]);
    expect(existsSync(`${file}.damaged`)).toBe(true);
  });
});

it('keeps windows on disk after retention has emptied their transactional changelog', async () => {
  const kafka = await startKafka();
  const options = { stateDir: newDirectory(), exactlyOnce: true };
  const app = streams('app');
  const days = app.stream(input).groupByKey().windowedBy(tumbling('1d')).count({ name: 'days' });
  await kafka.produce('input', lines('v'));
  const first = await start(app, kafka, options);
  await unlessFailed(kafka.records('app-days-changelog', { count: 1 }));
  await first.close();
  await deleteAllRecords(kafka, 'app-days-changelog');
  const second = await start(app, kafka, options);
  expect(await second.query(days).entries()).toMatchObject([{ value: 1 }]);
});

it('a store without a changelog starts empty after a reset or damage, with a warning', async () => {
  const kafka = await startKafka({ input: { partitions: 1 } });
  const stateDir = newDirectory();
  const app = streams('app');
  const counts = app.stream(input).groupByKey().count({ name: 'counts', changelog: false });
  await kafka.produce('input', lines('v'));
  const run = async (): Promise<unknown[]> => {
    const warnings: string[] = [];
    const running = await start(app, kafka, { stateDir, logger: loggerInto(warnings) });
    await unlessFailed(kafka.group('app').caughtUp());
    const count = await running.query(counts).get('k0');
    await running.close();
    return [count, ...warnings];
  };
  expect([await run(), await run()]).toEqual([[1], [1]]);
  await app.reset({ bootstrapServers: kafka.bootstrapServers });
  expect(await run()).toEqual([1, expect.stringMatching(/offsets that have been reset/)]);
  truncateSync(join(stateDir, 'app/tasks/0_0/manifest'), 3);
  expect(await run()).toEqual([
    undefined,
    expect.stringMatching(/damaged.* start empty: "counts"/),
  ]);
});

it('a global table that is added to a topic with state on disk reads it from the start', async () => {
  const kafka = await startKafka();
  const stateDir = newDirectory();
  await kafka.produce('output', lines('v'));
  for (const name of ['first', 'second']) {
    const app = streams('app');
    const table = app.globalTable(output, { name });
    app.stream(input).join(table, String);
    const running = await start(app, kafka, { stateDir });
    expect(await running.query(table).get('k0')).toBe('v');
    await running.close();
  }
});

it('keeps each store in memory or on disk, with or without a changelog', async () => {
  const kafka = await startKafka();
  const stateDir = newDirectory();
  const app = streams('app', { topicConfig: { 'segment.ms': 600_000 } });
  const grouped = app.stream(input).groupByKey();
  const tables = [
    grouped.count({ name: 'memory', storage: 'memory', changelog: { 'delete.retention.ms': 5 } }),
    grouped.count({ name: 'disk', storage: 'disk' }),
    grouped.count({ name: 'unlogged', changelog: false }),
  ];
  expect(app.internalTopics()).toMatchObject([
    {
      name: 'app-memory-changelog',
      config: { 'segment.ms': '600000', 'delete.retention.ms': '5' },
    },
    { name: 'app-disk-changelog', config: { 'cleanup.policy': 'compact' } },
  ]);
  await expect(start(app, kafka)).rejects.toThrow(
    /store "disk" is kept on disk, so start\(\) needs/,
  );
  await kafka.produce('input', lines('v'));
  const first = await start(app, kafka, { stateDir });
  await unlessFailed(kafka.group('app').caughtUp());
  await first.close();

  const second = await start(app, kafka, { stateDir });
  expect(await Promise.all(tables.map((it) => second.query(it).get('k0')))).toEqual([1, 1, 1]);
  expect(metric(second, 'restored_records_total')).toBe(1);
  const sizes = second
    .metrics()
    .matchAll(/^odradek_streams_store_bytes.*store="(\w+)",storage="(\w+)"\} [1-9]/gm);
  expect([...sizes].map(([, store, storage]) => `${store} ${storage}`)).toEqual([
    'memory memory',
    'disk disk',
    'unlogged disk',
  ]);
});

it('warns if an internal topic exists with other configs than the application sets', async () => {
  const kafka = await startKafka({
    'app-counts-changelog': { partitions: 4, config: { 'segment.ms': '1000' } },
  });
  const app = streams('app');
  app
    .stream(input)
    .groupByKey()
    .count({ name: 'counts', changelog: { 'segment.ms': 2000 } });
  const warnings: string[] = [];
  await start(app, kafka, { logger: loggerInto(warnings) });
  expect(warnings[0]).toMatch(/"app-counts-changelog" exists with segment.ms=1000 instead of 2000/);
});

it('warns before state in memory or the heap reaches its limit', () => {
  const usage = measureMemory();
  expect(memoryWarning(usage, 0)).toBeNull();
  const nearlyFull = { ...usage, limitBytes: usage.residentBytes / 0.75 };
  expect(memoryWarning(nearlyFull, usage.residentBytes / 2)).toMatch(
    /keep them on disk with the option "stateDir"/,
  );
  expect(memoryWarning(nearlyFull, 0)).toBeNull();
  expect(memoryWarning({ ...usage, heapLimitBytes: usage.heapBytes / 0.75 }, 0)).toMatch(
    /--max-old-space-size/,
  );
});
