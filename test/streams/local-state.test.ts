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
import { expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../src/index.ts';
import { streams, text, topic, tumbling } from '../../src/streams/index.ts';
import { measureMemory, memoryWarning } from '../../src/streams/runtime/health/memory-warning.ts';
import { archivedFiles } from '../broker/log/golden.ts';
import {
  input,
  latest,
  lines,
  metric,
  start,
  startKafka,
  WAIT_OPTIONS,
  wordCount,
} from './instances.ts';

function newDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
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
    logger: { info: () => {}, warn: (it: string) => warnings.push(it) },
  };
  await kafka.produce('input', lines('a b a'));
  const first = await start(app, kafka, options);
  await expect.poll(() => latest(kafka), WAIT_OPTIONS).toEqual({ a: '2', b: '1' });
  await first.close();

  truncateRuns();
  const second = await start(app, kafka, options);
  expect([await second.query(words).get('a'), await second.query(words).count()]).toEqual([2, 2]);
  expect(warnings.join()).toMatch(/task 1_\d is damaged \(file 0 has 3 of its \d+ bytes\)/);
  await second.close();

  const third = await start(app, kafka, options);
  await expect.poll(() => third.status().state, WAIT_OPTIONS).toBe('running');
  truncateRuns();
  await kafka.produce('input', lines('a b'));
  await expect.poll(() => latest(kafka), WAIT_OPTIONS).toEqual({ a: '3', b: '2' });
  expect(warnings.join()).toMatch(/is damaged \(a block/);
});

it('restores the state of a release that used LMDB', async () => {
  const directory = newDirectory();
  for (const [name, content] of archivedFiles('odradek-streams-connect.tar.gz', '')) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  const config = {
    'log.initial.task.delay.ms': '86400000',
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
  const hourly = byWord.windowedBy(tumbling('1h')).count({ name: 'hourly' });
  const running = await start(app, broker, { stateDir: join(directory, 'state') });
  expect(await running.query(total).entries()).toMatchObject([
    { key: 'A', value: 3 },
    { key: 'B', value: 2 },
  ]);
  expect(await running.query(hourly).entries()).toMatchObject([{ value: 3 }, { value: 2 }]);
  expect(existsSync(join(directory, 'state/released/data.mdb'))).toBe(false);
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
  await kafka.group('app').caughtUp();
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
  await start(app, kafka, { logger: { info: () => {}, warn: (it) => warnings.push(it) } });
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
