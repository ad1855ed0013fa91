import { describe, expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../../../src/client/admin/admin.ts';
import { Client } from '../../../../src/client/client.ts';
import { Producer } from '../../../../src/client/producer/producer.ts';
import { DataError, defineTransform, RetriableError } from '../../../../src/connect/index.ts';
import { expectToReach, waitUntil } from '../../../support/progress.ts';
import {
  broker,
  connectorOf,
  listSink,
  lossyBroker,
  numbered,
  type Worker,
  worker,
} from './task-fixture.ts';

const SINK = {
  'connector.class': 'ListSink',
  topics: 'in',
  'consumer.override.heartbeat.interval.ms': '50',
  'consumer.override.session.timeout.ms': '120000',
  'consumer.override.fetch.max.wait.ms': '20',
};
const JSON_SINK = {
  ...SINK,
  'value.converter': 'JsonConverter',
  'value.converter.schemas.enable': 'false',
};
const DEAD_LETTERS = {
  'errors.deadletterqueue.topic.name': 'dead',
  'errors.deadletterqueue.context.headers.enable': 'true',
};

const withRecords = (values: readonly string[], partitions = 1) =>
  broker({
    topics: {
      in: {
        partitions,
        records: values.map((value, at) => ({ value, partition: at % partitions })),
      },
    },
  });

async function committed({ runtime }: Worker): Promise<unknown[]> {
  return (await runtime.readOffsets(connectorOf(SINK))).map(
    ({ offset }) => offset!['kafka_offset'],
  );
}

async function expectCommitted(host: Worker, offset: number): Promise<void> {
  await expectToReach(async () => (await committed(host))[0], offset);
  expect(await committed(host)).toEqual([offset]);
}

describe('a sink task', () => {
  it('commits past aborted records and markers although it has received no record', async () => {
    const kafka = await withRecords([]);
    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    const producer = new Producer(client, { transactionalId: 'aborted' });
    await producer.initTransactions();
    await producer.loadTopic('in');
    producer.beginTransaction();
    const value = Buffer.from('aborted');
    producer.append('in', { key: null, value, headers: [], timestampMs: Date.now(), partition: 0 });
    await producer.flush();
    await producer.abortTransaction();
    const sink = listSink();
    const host = await worker(kafka, [sink.plugin]);
    host.start({ ...SINK, 'consumer.override.isolation.level': 'read_committed' });
    await expectCommitted(host, 2);
    expect(sink.values).toEqual([]);
  });

  it('receives at most max.poll.records at a time, commits at shutdown, and resumes there', async () => {
    const kafka = await withRecords(numbered(5));
    const sizes: number[] = [];
    const sink = listSink(() => ({ put: async (records) => void sizes.push(records.length) }));
    const host = await worker(kafka, [sink.plugin], { offsetFlushIntervalMs: 1e9 });
    const first = host.start({ ...SINK, 'consumer.override.max.poll.records': '2' });
    await expectToReach(() => sink.values, numbered(5));
    await first.stop();
    expect(sizes.filter((size) => size > 0)).toEqual([2, 2, 1]);
    expect(first.states).toEqual(['RUNNING']);
    expect(first.topics).toEqual(['in']);
    expect(sink.closed).toBe(1);
    expect(await committed(host)).toEqual([5]);
    await kafka.produce('in', { value: 'r5' });
    host.start(SINK);
    await expectToReach(() => sink.values, numbered(6));
  });

  it('fetches nothing more and commits nothing while its server is down, and then loses nothing', async () => {
    const kafka = await withRecords(numbered(3));
    let refusals = 0;
    let isDown = true;
    const sink = listSink(() => ({
      async put(records) {
        if (isDown && records.length > 0) throw new RetriableError(`refusal ${++refusals}`);
      },
    }));
    const host = await worker(kafka, [sink.plugin]);
    const task = host.start(SINK);
    await waitUntil(() => refusals > 0);
    const fetches = kafka.requests({ api: 'Fetch' }).length;
    await kafka.produce('in', { value: 'r3' });
    const seen = refusals;
    await waitUntil(() => refusals > seen + 1);
    expect(kafka.requests({ api: 'Fetch' })).toHaveLength(fetches);
    expect(await committed(host)).toEqual([]);
    isDown = false;
    await expectCommitted(host, 4);
    expect(sink.values).toEqual(numbered(4));
    expect(task.states).toEqual(['RUNNING']);
    expect(host.log).toEqual(['[test|task-0] writing to the sink failed, retrying: refusal 1']);
  });

  it('receives a few megabytes at a time, however well the records compress', async () => {
    const kafka = await broker({ topics: { in: { config: { 'compression.type': 'gzip' } } } });
    for (const it of numbered(12)) await kafka.produce('in', { value: it.padEnd(900_000) });
    const sizes: number[] = [];
    const sink = listSink(() => ({ put: async ({ length }) => void sizes.push(length) }));
    const host = await worker(kafka, [sink.plugin]);
    host.start(SINK);
    await expectCommitted(host, 12);
    expect(Math.max(...sizes)).toBe(5);
    expect(sink.values.map((it) => String(it).trim())).toEqual(numbered(12));
  });

  it('does not start if only its task config names a forbidden file', async () => {
    const files = { confinedBecause: 'it is a test', allowedPaths: [], deniedPaths: [] };
    const host = await worker(await broker(), [], { files });
    const config = { 'connector.class': 'FileStreamSink', topics: 'in' };
    const task = host.start(config, { taskConfig: new Map([['file', import.meta.dirname]]) });
    expect(await task.trace()).toContain('is not allowed');
  });

  it('commits only what flush returns, and never beyond what it has received', async () => {
    const kafka = await withRecords(numbered(10), 2);
    const sink = listSink(() => ({
      flush: async (current) =>
        current.map((it) => ({ ...it, offset: it.partition === 0 ? 2 : 99 })),
    }));
    const host = await worker(kafka, [sink.plugin]);
    const task = host.start(SINK);
    await expectToReach(() => sink.values.length, 10);
    await task.stop();
    expect(await committed(host)).toEqual([2]);
  });

  it('receives the records again after a flush has failed temporarily', async () => {
    const kafka = await withRecords(['a', 'b']);
    let flushes = 0;
    const sink = listSink(() => ({
      async flush(current) {
        if (flushes++ === 0) throw new RetriableError('the upload failed');
        return current;
      },
    }));
    const host = await worker(kafka, [sink.plugin]);
    host.start(SINK);
    await expectCommitted(host, 2);
    expect(sink.values).toEqual(['a', 'b', 'a', 'b']);
  });

  it('fails without committing if put throws, whatever the tolerance', async () => {
    const kafka = await withRecords(['a', 'b']);
    const sink = listSink(() => ({
      async put(records) {
        if (records[0]?.value.value === 'b') throw new Error('the table is gone');
      },
    }));
    const host = await worker(kafka, [sink.plugin], { offsetFlushIntervalMs: 1e9 });
    const task = host.start({
      ...SINK,
      'errors.tolerance': 'all',
      'consumer.override.max.poll.records': '1',
    });
    expect(await task.trace()).toMatch(/^Error: the table is gone\n\tat /);
    expect(sink.closed).toBe(1);
    expect(await committed(host)).toEqual([]);
  });

  it('starts at the offset to which the plug-in seeks, and consumes topics that match topics.regex', async () => {
    const kafka = await withRecords(numbered(4));
    await kafka.produce('input', { value: 'another topic' });
    const sink = listSink((context) => ({
      assigned: async ([first]) => context.seek({ ...first!, offset: 2 }),
    }));
    const host = await worker(kafka, [sink.plugin]);
    host.start({ ...SINK, topics: '', 'topics.regex': '(?!x)i.' });
    await expectCommitted(host, 4);
    expect(sink.values).toEqual(['r2', 'r3']);
  });

  it.each([
    [1005, 'RUNNING'],
    [1006, 'FAILED'],
  ])(
    'compares the timestamp %i of a seek with the transformed record: %s',
    async (stored, state) => {
      const kafka = await broker({ topics: { in: {} } });
      await kafka.produce('in', { value: 'r0', timestamp: 1000 });
      const later = defineTransform({
        className: 'Later',
        create: () => (record) => ({ ...record, timestamp: record.timestamp! + 5 }),
      });
      const sink = listSink((context) => ({
        assigned: async ([first]) => context.seek({ ...first!, offset: 1 }, stored),
      }));
      const host = await worker(kafka, [sink.plugin, later]);
      const task = host.start({ ...SINK, transforms: 'a', 'transforms.a.type': 'Later' });
      await kafka.produce('in', { value: 'r1' });
      const hasEnded = () => sink.values.length > 0 || task.states.includes('FAILED');
      await waitUntil(hasEnded);
      expect(task.states.at(-1)).toBe(state);
    },
  );

  it('tells the plug-in whether there is a dead letter queue', async () => {
    const seen: unknown[] = [];
    const sink = listSink((context) => {
      seen.push(context.hasDeadLetterQueue);
      return {};
    });
    const host = await worker(await withRecords(['r0']), [sink.plugin]);
    host.start({ ...SINK, 'errors.log.enable': 'true' });
    host.start({ ...SINK, ...DEAD_LETTERS, name: 'other' });
    await expectToReach(() => seen.length, 2);
    expect(seen.toSorted()).toEqual([false, true]);
  });

  it('hands partitions to a second task without a duplicate, also while it is paused', async () => {
    const kafka = await withRecords(numbered(4), 2);
    const sink = listSink();
    const host = await worker(kafka, [sink.plugin], { offsetFlushIntervalMs: 1e9 });
    const first = host.start({ ...SINK, 'tasks.max': '2' });
    await expectToReach(() => sink.values.length, 4);
    first.pause();
    const second = host.start(SINK, { task: 1 });
    await expectToReach(() => second.states, ['RUNNING']);
    await kafka.produce(
      'in',
      [0, 1].map((partition) => ({ value: `r${4 + partition}`, partition })),
    );
    await expectToReach(() => sink.values.length, 5);
    first.resume();
    await expectToReach(() => sink.values.length, 6);
    expect(sink.values.toSorted()).toEqual(numbered(6));
  });

  it('logs that it skips the records which were deleted before it could read them', async () => {
    const kafka = await lossyBroker({ topics: { in: { records: [{ value: 'a' }] } } });
    const sink = listSink();
    const host = await worker(kafka, [sink.plugin]);
    const first = host.start(SINK);
    await expectCommitted(host, 1);
    await first.stop();
    await kafka.produce('in', [{ value: 'b' }, { value: 'c' }]);
    const client = new Client({ bootstrapServers: kafka.bootstrapServers });
    onTestFinished(() => client.close());
    const target = { topic: 'in', partition: 0, leaderId: 1, beforeOffset: 2 };
    await new Admin(client).offsets.deleteRecords([target]);
    host.start(SINK);
    await expectToReach(() => sink.values, ['a', 'c']);
    expect(host.log).toEqual([expect.stringContaining('offset 1 of in-0 is not in the log')]);
    expect(kafka.audit().losses).toMatchObject([
      { kind: 'offsetReset', offsets: [{ first: 1, last: 1 }] },
    ]);
  });

  it('gives up a silent connection to the broker after request.timeout.ms', async () => {
    const kafka = await withRecords(['a']);
    kafka.faults.add({ api: 'OffsetCommit', connection: 'silent', times: 1 });
    const host = await worker(kafka, [listSink().plugin]);
    host.start({ ...SINK, 'consumer.override.request.timeout.ms': '1000' });
    await expectCommitted(host, 1);
    expect(host.log.join()).toContain('not responded for 1 s');
  });

  it('keeps running while the broker drops its connections', async () => {
    const kafka = await withRecords(['a']);
    const sink = listSink();
    const host = await worker(kafka, [sink.plugin]);
    const task = host.start(SINK);
    await expectCommitted(host, 1);
    const fault = kafka.faults.add({ clientId: 'connector-consumer-test-0', connection: 'close' });
    await kafka.produce('in', { value: 'b' });
    await waitUntil(() => host.log.length > 0);
    fault.remove();
    await expectCommitted(host, 2);
    expect(sink.values).toEqual(['a', 'b']);
    expect(task.states).toEqual(['RUNNING']);
  });
});

describe('a record that the target refuses', () => {
  const refusing = (report: 'reject' | 'skip') =>
    listSink((context) => ({
      async put(batch) {
        for (const it of batch) {
          // Catching the error must not let the plug-in lose the record.
          if (it.value.value === 'b')
            await context[report](it, new DataError('too long')).catch(() => {});
        }
      },
    })).plugin;

  it('fails the task and keeps its offset with errors.tolerance=all alone', async () => {
    const host = await worker(await withRecords(['b', 'c']), [refusing('reject')]);
    const task = host.start({ ...SINK, 'errors.tolerance': 'all' });
    expect(await task.trace()).toMatch(
      /in-0 at offset 0: too long.* errors.deadletterqueue.topic.name/,
    );
    expect(await committed(host)).toEqual([]);
    expect(task.metrics.skippedRecords).toBe(0);
    expect(host.log.join().match(/too long/g)).toHaveLength(1);
  });

  it.each([
    [
      'reject',
      { 'errors.tolerance': 'all', 'errors.log.enable': 'true' },
      /skipped a record.*too long/,
    ],
    [
      'reject',
      { 'errors.tolerance': 'all', ...DEAD_LETTERS },
      /sent a record to the dead letter queue/,
    ],
    ['skip', {}, /skipped a record.*DataException/],
  ] as const)('is logged and counted after %s with %o', async (report, config, line) => {
    const host = await worker(await withRecords(['a', 'b', 'c']), [refusing(report)]);
    const task = host.start({ ...SINK, ...config });
    await expectCommitted(host, 3);
    expect(host.log).toEqual([expect.stringMatching(line)]);
    expect(task.metrics.skippedRecords).toBe(1);
    expect(host.log[0]).toContain('in-0 at offset 1');
  });
});

it('the records that a sink omits are logged and counted, and are no dead letters', async () => {
  const kafka = await withRecords(['a', 'b', 'c']);
  const sink = listSink((context) => ({
    put: async (batch) =>
      context.omit(
        batch.filter((it) => it.value.value !== 'b'),
        'outdated',
      ),
  }));
  const host = await worker(kafka, [sink.plugin]);
  const task = host.start({ ...SINK, ...DEAD_LETTERS });
  await expectCommitted(host, 3);
  expect(host.log).toEqual([
    expect.stringMatching(/skipped 2 record\(s\): outdated: in-0@0 in-0@2$/),
  ]);
  expect(task.metrics.skippedRecords).toBe(2);
  expect(await kafka.records('dead')).toEqual([]);
});

it('a record that a converter refuses is logged without its contents, and counted', async () => {
  const host = await worker(await withRecords(['secret', '1']), [listSink().plugin]);
  const task = host.start({ ...JSON_SINK, 'errors.tolerance': 'all' });
  await expectCommitted(host, 2);
  expect(host.log).toEqual([
    expect.stringMatching(/skipped a record: VALUE_CONVERTER .* in-0 at offset 0/),
  ]);
  expect(host.log[0]).not.toContain('secret');
  expect(task.metrics.skippedRecords).toBe(1);
});

describe('the dead letter queue', () => {
  it("the dead letter queue receives the original bytes with Java's ten headers, from a converter and from the plug-in", async () => {
    const records = [
      { value: '"ok"' },
      { key: 'k', value: 'not json', headers: { trace: 'abc' }, timestamp: 5 },
      { value: '"no"' },
    ];
    const kafka = await broker({ topics: { in: { records } } });
    const sink = listSink((context) => ({
      async put(batch) {
        for (const it of batch)
          if (it.value.value === 'no') await context.reject({ ...it }, new DataError('refused'));
      },
    }));
    const host = await worker(kafka, [sink.plugin]);
    host.start({ ...JSON_SINK, ...DEAD_LETTERS, 'errors.tolerance': 'all' });
    await expectCommitted(host, 3);
    const [unparsed, rejected] = await kafka.records('dead');
    expect(unparsed).toMatchObject({ key: 'k', value: 'not json', timestamp: 5 });
    expect(unparsed!.headers).toEqual({
      trace: 'abc',
      '__connect.errors.topic': 'in',
      '__connect.errors.partition': '0',
      '__connect.errors.offset': '1',
      '__connect.errors.connector.name': 'test',
      '__connect.errors.task.id': '0',
      '__connect.errors.stage': 'VALUE_CONVERTER',
      '__connect.errors.class.name': 'org.apache.kafka.connect.json.JsonConverter',
      '__connect.errors.exception.class.name': 'org.apache.kafka.connect.errors.DataException',
      '__connect.errors.exception.message': expect.any(String),
      '__connect.errors.exception.stacktrace': expect.stringMatching(
        /^org.apache.kafka.connect.errors.DataException: /,
      ),
    });
    expect(rejected!.headers).toMatchObject({
      '__connect.errors.offset': '2',
      '__connect.errors.stage': 'TASK_PUT',
    });
  });

  it('a dead letter record is acknowledged before the offset is committed', async () => {
    const kafka = await withRecords(['not json']);
    const fault = kafka.faults.add({ api: 'Produce', topic: 'dead', error: 'NOT_ENOUGH_REPLICAS' });
    const host = await worker(kafka, [listSink().plugin]);
    host.start({ ...JSON_SINK, ...DEAD_LETTERS, 'errors.tolerance': 'all' });
    await waitUntil(() => fault.hits > 3);
    expect(await committed(host)).toEqual([]);
    fault.remove();
    await expectCommitted(host, 1);
    expect(await kafka.records('dead')).toHaveLength(1);
  });

  it('a task with a dead letter queue still fails without errors.tolerance=all, and logs records only with errors.log.include.messages', async () => {
    const kafka = await withRecords(['secret text']);
    const host = await worker(kafka, [listSink().plugin]);
    const config = {
      ...SINK,
      ...DEAD_LETTERS,
      'value.converter': 'IntegerConverter',
      'errors.log.enable': 'true',
    };
    expect(await host.start(config).trace()).toContain('failed for in-0 at offset 0');
    expect(await committed(host)).toEqual([]);
    expect(await kafka.records('dead')).toHaveLength(1);
    expect(host.log.join()).not.toContain('secret text');
    await host.start({ ...config, 'errors.log.include.messages': 'true' }).trace();
    expect(host.log.join()).toContain('secret text');
  });
});

it('a sink task warns of a put that exceeds max.poll.interval.ms, and of no earlier call', async () => {
  const kafka = await withRecords(['a']);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const sink = listSink(() => ({
    put: async (records) => (records[0]?.value.value === 'b' ? released : undefined),
  }));
  const host = await worker(kafka, [sink.plugin]);
  onTestFinished(release);
  host.start({ ...SINK, 'consumer.override.max.poll.interval.ms': '3000' });
  await expectCommitted(host, 1);
  await kafka.produce('in', [{ value: 'b' }]);
  const warnings = () => host.log.filter((it) => it.includes('has not returned'));
  await expectToReach(() => warnings().length, 1);
  release();
  await expectCommitted(host, 2);
  expect(warnings()).toEqual([
    '[test|task-0] the sink has not returned from put for 3000 ms (max.poll.interval.ms)',
  ]);
});

it.each([
  'connector.plugin.version',
  'key.converter.plugin.version',
  'transforms.t.plugin.version',
  'predicates.p.plugin.version',
])('a task fails if %s pins a version that is not installed', async (pin) => {
  const host = await worker(await withRecords(['a']), [listSink(() => ({})).plugin]);
  const config = {
    ...SINK,
    'key.converter': 'StringConverter',
    transforms: 't',
    'transforms.t.type': 'Filter',
    'transforms.t.predicate': 'p',
    'predicates.p.type': 'RecordIsTombstone',
  };
  expect(await host.start({ ...config, [pin]: '91' }).trace()).toContain('version range [91,91]');
  host.start({ ...config, [pin]: '[1,)' });
  await expectCommitted(host, 1);
});
