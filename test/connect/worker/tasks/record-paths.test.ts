/** Every part of a record, and the offset of every source partition, gets through a task. */
import { expect, it } from 'vitest';
import type { SinkRecord } from '../../../../src/connect/data/record.ts';
import { primitiveSchema } from '../../../../src/connect/index.ts';
import {
  broker,
  connectorOf,
  listSink,
  listSource,
  POLL_OPTIONS,
  valuesIn,
  worker,
} from './task-fixture.ts';

const text = (value: string) => ({ schema: primitiveSchema('string'), value });
const SOURCE = { 'connector.class': 'ListSource' };
const SINK = { name: 'sink', 'connector.class': 'ListSink', topics: 'out' };
const filter = (header: string, negate: boolean) => ({
  ...{ transforms: 'f,g', 'transforms.f.predicate': 'p', 'transforms.f.negate': `${negate}` },
  'transforms.f.type': 'org.apache.kafka.connect.transforms.Filter',
  'transforms.g.type': 'org.apache.kafka.connect.transforms.DropHeaders',
  ...{ 'transforms.g.headers': 'other', predicates: 'p', 'predicates.p.name': header },
  'predicates.p.type': 'org.apache.kafka.connect.transforms.predicates.HasHeaderKey',
});

it('a record keeps its key, headers, partition and time from a source to a sink, unless a filter drops it', async () => {
  const kafka = await broker({ topics: { out: { partitions: 5 } } });
  const timestamp = Date.now() - 1;
  const source = listSource(
    ['secret', 'plain', 'wanted'].map((name) => ({
      partition: 3,
      timestamp,
      key: text('k'),
      value: text(name),
      headers: [[name, text('h')]],
    })),
  );
  const received: SinkRecord[] = [];
  const sink = listSink(() => ({ put: async (records) => void received.push(...records) }));
  const { start } = await worker(kafka, [source.plugin, sink.plugin]);
  start({ ...SOURCE, ...filter('secret', false) });
  expect(await valuesIn(kafka, 'out', 2)).toEqual(['plain', 'wanted']);
  start({ ...SINK, ...filter('wanted', true) });
  await expect.poll(() => received, POLL_OPTIONS).not.toEqual([]);
  expect(received).toMatchObject([
    { partition: 3, timestamp, key: { value: 'k' }, headers: [['wanted', { value: 'h' }]] },
  ]);
});

it('a record that the target refuses fails an intolerant task, even with a log of errors', async () => {
  const kafka = await broker({ topics: { out: {} } });
  await kafka.produce('out', { value: 'a' });
  const sink = listSink((context) => ({
    put: async ([record]) => record && context.reject(record, new Error('refused')),
  }));
  const task = (await worker(kafka, [sink.plugin])).start({ ...SINK, 'errors.log.enable': 'true' });
  expect(await task.trace()).toContain('Tolerance exceeded');
});

it('a poll that interleaves source partitions stores the last offset of each', async () => {
  const kafka = await broker();
  const [a, b, c] = [{ table: 'a' }, { table: 'b' }, { table: 'c' }];
  const positions = [c, a, b, { ...a }, a, b].map((partition, row) => ({
    partition,
    offset: { row },
  }));
  const { runtime, start } = await worker(kafka, [
    listSource(positions.map((position) => ({ position }))).plugin,
  ]);
  const task = start(SOURCE);
  await valuesIn(kafka, 'out', positions.length);
  await task.stop();
  const stored = await runtime.readOffsets(connectorOf(SOURCE));
  expect(stored.map((it) => `${it.partition['table']}${it.offset!['row']}`).sort()).toEqual([
    'a4',
    'b5',
    'c0',
  ]);
});
