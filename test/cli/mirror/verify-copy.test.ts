/** Tests that `odradek mirror --from` makes a complete copy or says that it has not, and `--verify`. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { registryOf } from '../../../src/cli/schemas/registry-client.ts';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { RangeReader } from '../../../src/client/copy/topic-ranges.ts';
import type { Range } from '../../../src/client/partition-offsets.ts';
import { partitionOfKey } from '../../../src/client/producer/partitioner.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { RetryBudget } from '../../../src/client/retries.ts';
import { compareByKey } from '../../../src/mirror/compare-keys.ts';
import { RecordMapper } from '../../../src/mirror/record-mapper.ts';
import { withSchemaId } from '../../../src/schema/core/schema-id.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

type Cluster = { kafka: TestBroker; client: Client; admin: Admin };

const DAY_MS = 86_400_000;
/** Leaves room for later timestamps. After a jump of the clock, future ones count as the present, and roll no segment. */
const RECENT_MS = Date.now() - 60_000;
const COMPACTION = [
  ['cleanup.policy', 'compact'],
  ['segment.ms', '1000'],
  ['min.cleanable.dirty.ratio', '0'],
] as const;
let source: Cluster;
let target: Cluster;

async function startCluster(config: Record<string, string>): Promise<Cluster> {
  const kafka = await startTestBroker({ config, schemaRegistry: true, timeoutMs: 120_000 });
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  return { kafka, client, admin: new Admin(client) };
}

beforeAll(async () => {
  [source, target] = await Promise.all([
    startCluster({ 'log.retention.ms': '-1' }),
    startCluster({}),
  ]);
});
afterAll(() =>
  Promise.all([source, target].map((it) => it.client.close().then(() => it.kafka.stop()))),
);

async function mirror(...words: string[]): Promise<string> {
  const servers = ['--from', source.kafka.bootstrapServers, '-b', target.kafka.bootstrapServers];
  const { stdout, stderr } = await runCommand(['mirror', ...words, ...servers]);
  return `${stderr}${stdout}`;
}

/** Writes `key=value` entries. A key alone is a tombstone. */
function write({ kafka }: Cluster, topic: string, entries: string, timestamp = RECENT_MS) {
  const records = entries.split(' ').map((it) => it.split('='));
  return kafka.produce(
    topic,
    records.map(([key, value = null]) => ({ key: key!, value, timestamp })),
  );
}

describe('a copy', () => {
  it('keeps records that are older than the retention of the target', async () => {
    await write(source, 'old', 'a=1 b=2', RECENT_MS - 30 * DAY_MS);
    expect(await mirror('old')).toBe('copied 2 records of old\n');
    await target.kafka.time.advance('10m');
    expect(await target.kafka.records('old')).toHaveLength(2);
  });

  it('names the target in its advice to delete a topic, because the default broker may be the source', async () => {
    for (const cluster of [source, target]) await write(cluster, 'twice', 'a=1');
    await expect(mirror('twice')).rejects.toThrow(
      `odradek topics delete twice -b ${target.kafka.bootstrapServers}`,
    );
  });

  it('waits for an open transaction, and fails if that holds back records for too long', async () => {
    await write(source, 'held', 'a=1');
    const producer = new Producer(source.client, { transactionalId: 'open' });
    onTestFinished(() => producer.close());
    await producer.initTransactions();
    producer.beginTransaction();
    await producer.send('held', {
      key: null,
      value: Buffer.from('2'),
      headers: [],
      partition: 0,
      timestampMs: RECENT_MS,
    });
    await write(source, 'held', 'c=3 d=4');
    await expect(mirror('held', '--wait', '0s')).rejects.toThrow(
      'the copy is incomplete: an open transaction holds back offsets 1 to 3 of held-0',
    );

    await target.admin.topics.delete(['held']);
    const lookups = source.kafka.faults.add({ api: 'ListOffsets', delayMs: 1 });
    const copying = mirror('held');
    await expect.poll(() => lookups.hits).toBeGreaterThan(3);
    await producer.commitTransaction();
    expect(await copying).toContain('copied 4 records of held\n');
    lookups.remove();
  });

  it('fails if its source is recreated meanwhile', async () => {
    await write(source, 'replaced', 'a=1 b=2');
    const { batches } = RangeReader.prototype;
    const spy = vi.spyOn(RangeReader.prototype, 'batches').mockImplementation(async function* (
      this: RangeReader,
    ) {
      await source.admin.topics.delete(['replaced']);
      await write(source, 'replaced', 'x=1 y=2 z=3');
      yield* batches.call(this);
    });
    onTestFinished(() => spy.mockRestore());
    await expect(mirror('replaced', '--keep-schema-ids')).rejects.toThrow(
      /the copy of replaced is incomplete: .* was deleted and recreated/,
    );
  });

  it('waits for a source that ends too early, and fails if it stays truncated', async () => {
    await write(source, 'short', 'a=1 b=2');
    const topic = await source.client.getTopic('short', false);
    const read = async (end: number): Promise<number[]> => {
      const range = { topic: 'short', partition: 0, start: 0, end };
      const offsets: number[] = [];
      for await (const { offset } of new RangeReader(source.client, topic, [range]).records())
        offsets.push(offset);
      return offsets;
    };
    const spentMs = vi.spyOn(RetryBudget.prototype, 'spentMs', 'get').mockReturnValue(0);
    onTestFinished(() => spentMs.mockRestore());
    const reading = read(3);
    await expect.poll(() => spentMs).toHaveBeenCalled();
    await write(source, 'short', 'c=3');
    expect(await reading).toEqual([0, 1, 2]);

    spentMs.mockReturnValue(Infinity);
    await expect(read(4)).rejects.toThrow('short-0 was truncated: it ends before offset 4');
  });

  it('warns that rewritten schema ids move keys, and moves them with --repartition', async () => {
    const [from, to] = [source, target].map(({ kafka }) =>
      registryOf({ registry: kafka.schemaRegistryUrl! }),
    );
    await to!.register('other', { schema: '"long"' });
    const id = await from!.register(':.shop:keyed-key', { schema: '"int"' });
    await to!.register(':.shop:other', { schema: '"long"' });
    await source.admin.topics.createOne({ name: 'keyed', partitions: 6 });
    const keys = Array.from({ length: 20 }, (_, at) => withSchemaId(id, Buffer.of(2 * at)));
    await source.kafka.produce(
      'keyed',
      keys.map((key) => ({ key, value: 'v' })),
    );
    const words = ['keyed', '--from-registry', from!.url, '--registry', to!.url];
    const countMisplaced = async () => {
      const records = await target.kafka.records('keyed', { schema: false });
      const copies = records.map(({ key, partition }) => ({ key: Buffer.from(key!), partition }));
      expect(copies.map(({ key }) => key.readUInt32BE(1))).toEqual(keys.map(() => id + 1));
      return copies.filter(({ key, partition }) => partitionOfKey(key, 6) !== partition).length;
    };

    const output = await mirror(...words);
    expect(await countMisplaced()).toBeGreaterThan(0);
    expect(output).toMatch(
      new RegExp(
        `^warning: in keyed, ${await countMisplaced()} records will not share a partition .* --repartition`,
      ),
    );
    expect(await mirror(...words, '--verify')).toBe('verified 20 records of keyed\n');
    await expect(mirror('keyed', '--verify', '--keep-schema-ids')).rejects.toThrow(
      'differs in its key',
    );

    await target.admin.topics.delete(['keyed']);
    expect(await mirror(...words, '--repartition')).not.toContain('warning');
    expect(await countMisplaced()).toBe(0);
    expect(await mirror(...words, '--verify')).toBe('verified 20 records of keyed\n');
  });
});

describe('mirror --verify', () => {
  it.each([
    [
      'changed',
      'a=1 b=9 c=3 d=4',
      "offset 1 of your changed-0 differs in its value from offset 1 of the source's",
    ],
    ['missing', 'a=1 d=4', "offset 1 of the source's missing-0 is missing in your copy"],
    ['last', 'a=1 b=2 c=3', "offset 3 of the source's last-0 is missing in your copy"],
    [
      'duplicated',
      'a=1 b=2 b=2 c=3 d=4',
      "offset 2 of your duplicated-0 is a duplicate of offset 1 of the source's",
    ],
    ['extra', 'a=1 b=2 c=3 d=4 e=5', 'offset 4 of your extra-0 is not in the source'],
  ])('finds the difference in the topic %s', async (topic, copy, message) => {
    await write(source, topic, 'a=1 b=2 c=3 d=4');
    await write(target, topic, copy);
    await expect(mirror(topic, '--verify')).rejects.toThrow(message);
  });

  it('compares headers and timestamps', async () => {
    await source.kafka.produce('headers', {
      value: 'a',
      headers: { h: '1' },
      timestamp: RECENT_MS,
    });
    await target.kafka.produce('headers', {
      value: 'a',
      headers: { h: '2' },
      timestamp: RECENT_MS,
    });
    await expect(mirror('headers', '--verify')).rejects.toThrow('differs in its headers');
    await write(source, 'times', 'a=1');
    await write(target, 'times', 'a=1', RECENT_MS - 1);
    await expect(mirror('times', '--verify')).rejects.toThrow('differs in its timestamp');
  });

  it('compares only the copied range, after the source has gained and deleted records', async () => {
    await write(source, 'moving', 'old=0', RECENT_MS - DAY_MS);
    await write(source, 'moving', 'a=1 a=1 a=1 b=2');
    await expect(mirror('moving', '--verify')).rejects.toThrow('your cluster has no topic moving');
    await mirror('moving', '--since', '2h');
    await write(source, 'moving', 'later=3');
    expect(await mirror('moving', '--verify')).toBe('verified 4 records of moving\n');
    const { leaderId } = (await source.client.getTopic('moving', false)).partitions[0]!;
    await source.admin.offsets.deleteRecords([
      { topic: 'moving', partition: 0, leaderId, beforeOffset: 3 },
    ]);
    expect(await mirror('moving', '--verify')).toMatch(
      /deleted moving-0 before offset 3.*\nverified 2 records/,
    );
  });

  it.each([[[]], [['--repartition']]])(
    'ignores what is written to the target after a copy with %j, but not a lost record',
    async (options) => {
      const name = `live${options.length}`;
      await write(source, name, 'a=1 b=2 c=3 d=4 e=5 f=6');
      await target.admin.topics.createOne({ name, partitions: 3 });
      await mirror(name, ...options);
      await write(target, name, 'a=7 b=7 c=7 d=7 e=7 f=7');
      expect(await mirror(name, '--verify')).toBe(
        `your topic ${name} was written after the copy, and those records are not compared\n` +
          `verified 6 records of ${name}\n`,
      );
      const { partition } = (await target.kafka.records(name)).find((it) => it.key === 'a')!;
      const { leaderId } = (await target.client.getTopic(name, false)).partitions[0]!;
      await target.admin.offsets.deleteRecords([
        { topic: name, partition, leaderId, beforeOffset: 1 },
      ]);
      await expect(mirror(name, '--verify')).rejects.toThrow(
        `offset 0 of the source's ${name}-0 is missing in your copy`,
      );
    },
  );

  it('allows compaction to remove a copied record whose key the target has received again', async () => {
    const name = 'overwritten';
    await source.admin.topics.createOne({ name, partitions: 1, configs: [...COMPACTION] });
    await write(source, name, 'a=1 b=1');
    await mirror(name);
    await write(target, name, 'b=2', RECENT_MS + 2000);
    await write(target, name, 'z=1', RECENT_MS + 4000);
    await target.kafka.time.advance('10m');
    expect((await target.kafka.records(name)).map((it) => it.offset)).toEqual([0, 2, 3]);
    expect(await mirror(name, '--verify')).toContain(`verified 2 records of ${name}`);
  });

  it('allows for compaction, also with more keys than fit in memory', async () => {
    const keys = [...'abcdefghijklmnop'];
    const entries = [1, 2].flatMap((value) => keys.map((key) => `${key}=${value}`)).join(' ');
    for (const name of ['compacted', 'stale']) {
      await source.admin.topics.createOne({ name, partitions: 1, configs: [...COMPACTION] });
      await write(source, name, entries);
    }
    await mirror('compacted');
    await write(target, 'stale', `${entries.replace(' k=2', '')} a=3`);
    await expect(mirror('stale', '--verify')).rejects.toThrow('is missing in your copy');
    for (const name of ['compacted', 'stale']) await write(source, name, 'a=3', RECENT_MS + 2000);
    await write(source, 'compacted', 'z=1', RECENT_MS + 4000);
    await source.kafka.time.advance('10m');
    expect(await source.kafka.records('compacted')).toHaveLength(keys.length + 1);
    expect(await mirror('compacted', '--verify')).toMatch(/^verified/);
    const stale =
      "offset 10 of your stale-0 differs from offset 26 of the source's stale-0, the last record of its key";
    await expect(mirror('stale', '--verify')).rejects.toThrow(stale);

    const [original, copy] = await Promise.all(
      [source, target].map((it) => it.client.getTopic('stale', false)),
    );
    const readSource = vi.fn((range: Range) => new RangeReader(source.client, original!, [range]));
    const comparison = {
      sources: [{ topic: 'stale', partition: 0, start: 0, end: 33 }],
      copies: [{ topic: 'stale', partition: 0, start: 0, end: 32 }],
      mapper: new RecordMapper({
        schemas: null,
        repartitions: false,
        sourcePartitionCount: 1,
        targetPartitionCount: 1,
      }),
      readSource,
      readCopy: (range: Range) => new RangeReader(target.client, copy!, [range]),
    };
    const outcome = await compareByKey(comparison, {
      later: [],
      laterCopies: [],
      hasDeletions: false,
      keysMax: 2,
    });
    expect(outcome?.difference).toBe(stale);
    expect(readSource.mock.calls.length).toBeGreaterThan(1);
  });
});
