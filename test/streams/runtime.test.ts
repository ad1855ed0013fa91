/** Instances on a broker in this process. Kills and freezes of whole processes are in `suite/`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import {
  int64,
  json,
  RecordError,
  streams,
  text,
  topic,
  tumbling,
} from '../../src/streams/index.ts';
import { Instance } from '../../src/streams/runtime/instance.ts';
import { expectToReach, unlessFailed, waitUntil } from '../support/progress.ts';
import {
  finalCounts,
  input,
  latest,
  lines,
  metric,
  output,
  start,
  startKafka,
  tasksOf,
  WAIT_OPTIONS,
  wordCount,
} from './instances.ts';

describe.each([false, true])('with exactlyOnce: %s', (exactlyOnce) => {
  it('counts words, and resumes from its changelogs and offsets after a restart', async () => {
    const kafka = await startKafka();
    const { app, words } = wordCount();
    await kafka.produce('input', lines('to be or', 'not to be'));
    const first = await start(app, kafka, { exactlyOnce });
    expect(await finalCounts(kafka)).toEqual({ to: '2', be: '2', or: '1', not: '1' });
    await first.close();
    await first.closed;
    await kafka.produce('input', lines('be quick'));
    const second = await start(app, kafka, { exactlyOnce });
    expect(await finalCounts(kafka)).toEqual({ to: '2', be: '3', or: '1', not: '1', quick: '1' });
    expect(await second.query(words).get('to')).toBe(2);
    await unlessFailed(kafka.group('app').caughtUp());
    await second.close();
    expect(await kafka.records('app-words-repartition')).toEqual([]);
  });

  it('stops at a record that cannot be decoded, and does not commit past it', async () => {
    const kafka = await startKafka();
    const app = streams('app');
    app
      .stream(topic('input', { key: text, value: json() }))
      .mapValues(String)
      .to(output);
    await kafka.produce(
      'input',
      ['1', '{', '3'].map((value) => ({ key: 'k', value, partition: 2 })),
    );
    for (let attempt = 0; attempt < 2; attempt++) {
      const error = await (await start(app, kafka, { exactlyOnce })).closed.catch(
        (it: unknown) => it,
      );
      expect(error).toBeInstanceOf(RecordError);
      expect(error).toMatchObject({ topic: 'input', partition: 2, offset: 1 });
    }
  });
});

it.each([1, 2])(
  'processes exactly once while connections are lost and producers are fenced, seed %i',
  async (seed) => {
    const kafka = await startKafka();
    const prng = new Prng(seed);
    const { app } = wordCount();
    const instances = await Promise.all(
      [1, 2].map(() => start(app, kafka, { exactlyOnce: true, cache: false })),
    );
    const faults = [
      { api: 'EndTxn', connection: 'close', when: 'after' },
      { api: 'EndTxn', error: 'PRODUCER_FENCED' },
      { api: 'TxnOffsetCommit', error: 'ILLEGAL_GENERATION' },
      { api: 'Produce', error: 'INVALID_PRODUCER_EPOCH' },
      { api: 'Produce', connection: 'close', when: 'after' },
    ] as const;
    const counts = new Map<string, number>();
    for (const spec of faults.toSorted(() => (prng.chance(0.5) ? 1 : -1))) {
      const fault = kafka.faults.add({ ...spec, times: 1 });
      const values = Array.from({ length: 40 }, () => `w${prng.below(9)}`);
      for (const word of values) counts.set(word, (counts.get(word) ?? 0) + 1);
      await kafka.produce('input', lines(...values));
      await unlessFailed(fault.hit());
    }
    const expected = [...counts].flatMap(([word, count]) =>
      Array.from({ length: count }, (_, at) => `${word}=${at + 1}`),
    );
    const updates = async () =>
      (await kafka.records('output', { decode: String }))
        .map((it) => `${it.key}=${it.value}`)
        .sort();
    await waitUntil(async () => (await updates()).length >= expected.length);
    expect(await updates()).toEqual(expected.sort());
    expect(
      metric(instances[0]!, 'recoveries_total') + metric(instances[1]!, 'recoveries_total'),
    ).toBeGreaterThan(0);
  },
);

it('continues a join after a rollback while the table has no new records', async () => {
  const kafka = await startKafka({ names: { partitions: 4 } });
  const app = streams('app');
  app
    .stream(input)
    .join(app.table(topic('names', { key: text, value: text })), (_id, name) => name)
    .to(output);
  await kafka.produce('names', [{ key: 'k0', value: 'Ann', timestamp: 1 }]);
  await start(app, kafka, { exactlyOnce: true });
  await kafka.produce('input', lines('first'));
  await unlessFailed(kafka.records('output', { count: 1 }));
  const fault = kafka.faults.add({ api: 'TxnOffsetCommit', error: 'ILLEGAL_GENERATION', times: 1 });
  await kafka.produce('input', lines('second'));
  await unlessFailed(fault.hit());
  expect(await unlessFailed(kafka.records('output', { count: 2 }))).toMatchObject([
    { value: 'Ann' },
    { value: 'Ann' },
  ]);
});

describe('several instances', () => {
  it("instances share the tasks after a warm-up, and query each other's stores", async () => {
    const kafka = await startKafka();
    const { app, words } = wordCount();
    const queries = { host: '127.0.0.1', port: 0, token: 'secret' };
    const messages: string[] = [];
    await kafka.produce('input', lines('a b c d e f g h', 'a'));
    const first = await start(app, kafka, { queries });
    expect(await finalCounts(kafka)).toMatchObject({ a: '2', h: '1' });
    const second = await start(app, kafka, {
      queries,
      logger: { info: (it) => messages.push(it), warn: () => {} },
    });
    await expect
      .poll(() => [first, second].map((it) => tasksOf(it, 'active').length), WAIT_OPTIONS)
      .toEqual([4, 4]);
    expect(messages[0]).toMatch(/active tasks \[\], .*warm-up \[1_\d,1_\d\]/);
    expect(
      messages.filter((it) => /task 1_\d is running after restoring 0 records/.test(it)),
    ).toHaveLength(2);
    for (const running of [first, second]) {
      expect((await running.query(words).entries({ limit: 7 })).map((it) => it.key).join('')).toBe(
        'abcdefg',
      );
      expect([await running.query(words).get('a'), await running.query(words).get('z')]).toEqual([
        2,
        undefined,
      ]);
    }
    const misconfigured = await start(app, kafka, { queries: { ...queries, token: 'other' } });
    await expect(misconfigured.query(words).entries()).rejects.toThrow(/the query token is wrong/);
  });

  it('instances keep standby replicas, which take over', async () => {
    const kafka = await startKafka();
    const { app, words } = wordCount();
    const [first, second] = await Promise.all(
      [1, 2].map(() => start(app, kafka, { standbyReplicas: 1 })),
    );
    await expect
      .poll(() => [first!, second!].map((it) => tasksOf(it, 'standby').length), WAIT_OPTIONS)
      .toEqual([2, 2]);
    await kafka.produce('input', lines('a b c d e f g h'));
    await expectToReach(
      () => metric(first!, 'restored_records_total') + metric(second!, 'restored_records_total'),
      8,
    );
    const restored = metric(second!, 'restored_records_total');
    await first!.close();
    await expectToReach(() => tasksOf(second!, 'active').length, 8);
    expect(await second!.query(words).entries()).toHaveLength(8);
    expect(metric(second!, 'restored_records_total')).toBe(restored);
  });
});

it('keeps state on disk, and discards it after a reset', async () => {
  const kafka = await startKafka();
  const stateDir = mkdtempSync(join(tmpdir(), 'odradek-streams-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true, force: true }));
  const { app, words } = wordCount();
  const { bootstrapServers } = kafka;
  await kafka.produce('input', lines('a b a'));
  const first = await start(app, kafka, { stateDir, exactlyOnce: true });
  expect(await finalCounts(kafka)).toEqual({ a: '2', b: '1' });
  await expect(start(app, kafka, { stateDir })).rejects.toThrow(
    /Each instance needs its own "stateDir"/,
  );
  await expect(app.reset({ bootstrapServers })).rejects.toThrow(/is still running/);
  await first.close();

  const second = await start(app, kafka, { stateDir });
  expect([await second.query(words).get('a'), metric(second, 'restored_records_total')]).toEqual([
    2, 0,
  ]);
  await second.close();

  expect(await app.reset({ bootstrapServers })).toEqual({
    deletedTopics: ['app-words-changelog', 'app-words-repartition'],
  });
  expect(await app.reset({ bootstrapServers })).toEqual({ deletedTopics: [] });
  await kafka.produce('input', [{ key: 'k0', value: 'c' }]);
  const third = await start(app, kafka, { stateDir });
  expect(await finalCounts(kafka)).toEqual({ a: '2', b: '1', c: '1' });
  expect(await third.query(words).get('a')).toBe(2);
});

it('loads global tables first, and finishes async calls before it commits', async () => {
  const kafka = await startKafka({ names: { partitions: 3 } });
  const app = streams('app');
  const names = app.globalTable(topic('names', { key: text, value: text }));
  const pending: (() => void)[] = [];
  app
    .stream(input)
    .join(names, (_id, name) => name, { foreignKey: (id) => id })
    .mapValuesAsync((name) => new Promise<string>((resolve) => pending.push(() => resolve(name))), {
      timeout: '2m',
    })
    .to(output);
  await kafka.produce('names', lines('Ann', 'Bob'));
  await kafka.produce('input', [{ key: 'x', value: 'k1' }]);
  const running = await start(app, kafka);
  await expect
    .poll(() => running.status().tasks.flatMap((task) => task.notes), WAIT_OPTIONS)
    .toContain('1 async calls are open.');
  const closing = running.close();
  pending[0]!();
  await closing;
  expect(await latest(kafka)).toEqual({ x: 'Bob' });
  await unlessFailed(kafka.group('app').caughtUp());
});

it('processes, commits and closes although punctuations are more frequent than their async calls', async () => {
  const kafka = await startKafka();
  const app = streams('app');
  app
    .stream(input)
    .process((context) => {
      for (const key of ['first', 'second'])
        context.schedule(1, 'wall', (timestamp) => context.forward({ key, value: 'v', timestamp }));
      return () => {};
    })
    .foreachAsync(() => setTimeout(5));
  await kafka.produce('input', lines('a'));
  const running = await start(app, kafka);
  await unlessFailed(kafka.group('app').caughtUp());
  await running.close();
  await running.closed;
});

it('commits before its caches hold a whole backlog for an async step', async () => {
  const kafka = await startKafka();
  const app = streams('app');
  let processedAtFirstCall: number | undefined;
  let processed = 0;
  app
    .stream(input)
    .peek(() => processed++)
    .groupByKey()
    .count({ name: 'counts' })
    .toStream()
    .mapValuesAsync(async (count) => {
      processedAtFirstCall ??= processed;
      return String(count);
    })
    .to(output);
  await kafka.produce('input', lines(...Array.from({ length: 1000 }, () => 'v')));
  const running = await start(app, kafka, { commitInterval: '1h' });
  await expectToReach(() => processed, 1000);
  await running.close();
  expect(processedAtFirstCall).toBeLessThan(200);
  expect(await kafka.records('output')).toHaveLength(1000);
});

it('writes to the new partitions of an output topic, and fails if an input topic has grown', async () => {
  const kafka = await startKafka();
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const run = vi.spyOn(Instance.prototype, 'run');
  onTestFinished(() => run.mockRestore());
  const app = streams('app');
  app.stream(input).to(output, { partitioner: (_value, _key, count) => count - 1 });
  const running = await start(app, kafka);
  await kafka.produce('input', lines('before'));
  await unlessFailed(kafka.records('output', { count: 1 }));
  await new Admin(client).topics.addPartitions([{ name: 'output', count: 3 }]);
  await (run.mock.contexts[0] as Instance).monitor.run([]);
  await kafka.produce('input', lines('after'));
  const records = await Promise.race([kafka.records('output', { count: 2 }), running.closed]);
  expect(records).toMatchObject([{ partition: 1 }, { partition: 2 }]);
  await new Admin(client).topics.addPartitions([{ name: 'input', count: 9 }]);
  await expect((run.mock.contexts[0] as Instance).monitor.run([])).rejects.toThrow(
    'topic "input" has grown',
  );
});

it('reports why a window stays open, and that a joined topic uses a different partitioner', async () => {
  const kafka = await startKafka({ names: { partitions: 4 } });
  const app = streams('app');
  const joined = app
    .stream(input)
    .leftJoin(app.table(topic('names', { key: text, value: text })), (it) => it);
  joined
    .groupByKey()
    .windowedBy(tumbling('1m'), { emit: 'close' })
    .count({ name: 'clicks', value: int64 });
  await kafka.produce(
    'input',
    [0, 1].map((partition) => ({ key: 'k', value: 'v', partition, timestamp: 5000 })),
  );
  const running = await start(app, kafka);
  const notes = () => running.status().tasks[0]!.notes.join('\n');
  await expect
    .poll(notes, WAIT_OPTIONS)
    .toMatch(/Stream time has stood at 5000 .* windows of clicks-count close only/);
  expect(notes()).toMatch(/Topic "input" is joined, but is not partitioned by murmur2/);
});

it('fails startup with incompatible topics or options', async () => {
  const kafka = await startKafka();
  const joined = streams('joined');
  joined.stream(input).join(joined.table(output), (it) => it);
  await expect(start(joined, kafka)).rejects.toThrow(/"input" has 4, "output" has 2/);
  const missing = streams('missing');
  missing.stream(topic('absent', { value: text }));
  await expect(start(missing, kafka)).rejects.toThrow(/input topic "absent" does not exist/);
  await expect(start(missing, kafka, { numThreads: 2 } as never)).rejects.toThrow(
    /no option "numThreads"/,
  );

  await (await start(wordCount().app, kafka)).close();
  await expect(start(wordCount('renamed').app, kafka)).rejects.toThrow(
    /no store for the changelog "app-words-changelog"/,
  );
  await start(wordCount('renamed').app, kafka, { ignoreUnusedChangelogs: true });
});
