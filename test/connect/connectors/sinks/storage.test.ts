/** The code that the S3 and HDFS sinks share, on a store in memory. The suites `s3` and `hdfs` use real servers. */

import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import hdfs from '../../../../src/connect/connectors/hdfs/index.ts';
import s3 from '../../../../src/connect/connectors/s3/index.ts';
import { avroFileFormat } from '../../../../src/connect/connectors/storage/avro-file.ts';
import { jsonLinesFormat } from '../../../../src/connect/connectors/storage/file-format.ts';
import { parquetFormat } from '../../../../src/connect/connectors/storage/parquet-file.ts';
import {
  PartitionWriter,
  type RotationRules,
} from '../../../../src/connect/connectors/storage/partition-writer.ts';
import { partitionerOf } from '../../../../src/connect/connectors/storage/partitioner.ts';
import type { PendingFile } from '../../../../src/connect/connectors/storage/pending-file.ts';
import {
  MemoryBudget,
  SpillArea,
} from '../../../../src/connect/connectors/storage/spill-buffer.ts';
import { STORAGE_SETTINGS } from '../../../../src/connect/connectors/storage/storage-settings.ts';
import { StorageTask } from '../../../../src/connect/connectors/storage/storage-task.ts';
import { TimeZone } from '../../../../src/connect/connectors/time-zone.ts';
import { defineConfig } from '../../../../src/connect/data/config.ts';
import { type Data, NULL_DATA, Struct } from '../../../../src/connect/data/data.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import type { SinkRecord } from '../../../../src/connect/data/record.ts';
import { structSchema } from '../../../../src/connect/data/schemas.ts';
import { TEMPORARY_VARIABLE } from '../../../../src/platform/files/temporary-files.ts';
import { order, problemsOf, schemaless, sinkRecord, testContext } from './sink-harness.ts';

const HOUR_MS = 3_600_000;
const TIME = { locale: 'en-US', timezone: 'UTC', 'timestamp.extractor': 'Record' };

function partitioner(name: string, settings: Record<string, string> = {}) {
  const className = `io.confluent.connect.storage.partitioner.${name}Partitioner`;
  return partitionerOf(
    defineConfig(STORAGE_SETTINGS).parse({
      'flush.size': '1',
      'partitioner.class': className,
      ...settings,
    }),
  );
}

function directoryOf(name: string, settings: Record<string, string>, record: SinkRecord): string {
  const { timestampOf, directoryOf: of } = partitioner(name, settings);
  return of(record, timestampOf?.(record, 0) ?? 0);
}

function rulesOf(changes: Partial<RotationRules>): RotationRules {
  return {
    ...{
      format: jsonLinesFormat('BASE64', null),
      partitioner: partitioner('Default'),
      compatibility: 'NONE',
      flushSize: 100,
    },
    ...{
      intervalMs: Infinity,
      rotatesWhenIdle: false,
      openFilesMax: Infinity,
      nextScheduled: () => Infinity,
      checkDirectory() {},
    },
    ...changes,
  };
}

/** Returns `first-last` for the files of each rotation. */
function rangesOf({ rotations }: PartitionWriter): string[] {
  return rotations.map(({ files }) =>
    files.map((file) => `${file.firstOffset}-${file.lastOffset}`).join(),
  );
}

function written(changes: Partial<RotationRules>, records: SinkRecord[]): PartitionWriter {
  const writer = new PartitionWriter(rulesOf(changes), new SpillArea(new MemoryBudget(Infinity)));
  for (const record of records) writer.add(record, 0);
  return writer;
}

describe('partitioners', () => {
  const at = (time: string) => sinkRecord(0, order(), { timestamp: Date.parse(time) });

  it.each([
    ['Default', {}, 'partition=0'],
    ['Field', { 'partition.field.name': 'paid,id' }, 'paid=true/id=9007199254740993'],
    ['Daily', TIME, 'year=2024/month=12/day=31'],
    ['Hourly', { ...TIME, timezone: 'Asia/Kolkata' }, 'year=2025/month=01/day=01/hour=05'],
    [
      'TimeBased',
      { ...TIME, 'partition.duration.ms': '600000', 'path.format': "'Y'=YYYY/MMM/dd-HH-mm/" },
      'Y=2024/Dec/31-23-40',
    ],
    [
      'Daily',
      { ...TIME, 'timestamp.extractor': 'RecordField', 'timestamp.field': 'at' },
      'year=2024/month=02/day=29',
    ],
  ])('%s %j', (name, settings, expected) => {
    expect(directoryOf(name, settings, at('2024-12-31T23:47:00Z'))).toBe(expected);
  });

  it('follows daylight saving time', () => {
    const hours = ['2024-03-31T00:30:00Z', '2024-03-31T01:30:00Z'].map((time) =>
      directoryOf('Hourly', { ...TIME, timezone: 'Europe/Prague' }, at(time)).slice(-2),
    );
    expect(hours).toEqual(['01', '03']);
  });

  it('follows an offset that changes at one minute past the hour', () => {
    const zone = new TimeZone('America/St_Johns');
    const offsets = ['2010-11-07T02:30:59Z', '2010-11-07T02:31:00Z']
      .map((time) => Date.parse(time))
      .map((epochMs) => (zone.toLocalMs(epochMs) - epochMs) / HOUR_MS);
    expect(offsets).toEqual([-2.5, -3.5]);
  });

  it('accepts the fixed offsets of the JDBC connectors, but no empty or unknown time zone', () => {
    const directoryIn = (timezone: string) =>
      directoryOf('Hourly', { ...TIME, timezone }, at('2024-01-01T00:00:00Z'));
    expect(directoryIn('GMT+8')).toBe('year=2024/month=01/day=01/hour=08');
    for (const timezone of ['', 'Mars/Olympus'])
      expect(() => directoryIn(timezone)).toThrow('Expected a time zone');
  });

  it('reads a nested ISO timestamp from schemaless data, and rejects other text', () => {
    const settings = { ...TIME, 'timestamp.extractor': 'RecordField', 'timestamp.field': 'a.b' };
    const record = (b: string) => sinkRecord(0, schemaless({ a: new Map([['b', b]]) }));
    expect(directoryOf('Hourly', settings, record('2024-01-01T00:30:00+01:00'))).toBe(
      'year=2023/month=12/day=31/hour=23',
    );
    for (const text of ['yesterday', '2026-02-30T00:00:00Z'])
      expect(() => directoryOf('Hourly', settings, record(text))).toThrow(
        'does not hold a timestamp',
      );
  });

  it('counts a schedule from midnight in the zone', () => {
    const next = (time: string) =>
      new Date(new TimeZone('+02:00').nextBoundary(Date.parse(time), 7 * HOUR_MS)).toISOString();
    expect([next('2024-01-01T06:00:00Z'), next('2024-01-01T20:00:00Z')]).toEqual([
      '2024-01-01T12:00:00.000Z',
      '2024-01-01T22:00:00.000Z',
    ]);
  });
});

describe('rotation', () => {
  const byNote = partitioner('Field', { 'partition.field.name': 'note' });
  const noted = (...notes: string[]) =>
    notes.map((note, offset) => sinkRecord(offset, order({ note })));

  it('flush.size counts the records of all open files', () => {
    const writer = written({ flushSize: 3, partitioner: byNote }, noted('a', 'b', 'a', 'b'));
    expect([rangesOf(writer), writer.firstUncommittedOffset]).toEqual([['0-2,1-1'], 0]);
  });

  it('partitioner.max.open.files rotates before a file too many is opened', () => {
    const writer = written({ openFilesMax: 2, partitioner: byNote }, noted('a', 'b', 'a', 'c'));
    expect(rangesOf(writer)).toEqual(['0-2,1-1']);
  });

  it('rotate.interval.ms follows the timestamps of the records', () => {
    const records = [0, 999, 1000, 500, 2000].map((timestamp, offset) =>
      sinkRecord(offset, order(), { timestamp }),
    );
    const writer = written({ intervalMs: 1000, partitioner: partitioner('Daily', TIME) }, records);
    writer.tick(HOUR_MS);
    expect(rangesOf(writer)).toEqual(['0-1', '2-3']);
  });

  it('a schedule rotates an idle partition', () => {
    const writer = written({ nextScheduled: (nowMs) => nowMs + 60 }, noted('a'));
    writer.tick(59);
    expect(rangesOf(writer)).toEqual([]);
    writer.tick(60);
    expect(rangesOf(writer)).toEqual(['0-0']);
  });

  it.each(['x/../../other', 'x/..', 'x/./y'])(
    'rejects the field value %s, which would escape its directory',
    (note) => {
      expect(() => written({ partitioner: byNote }, noted(note))).toThrow(
        'is not a valid directory',
      );
    },
  );

  it.each([
    ['NONE', ['0-0', '1-1'], '{"a":1}\n'],
    ['BACKWARD', ['0-0'], '{"a":2,"b":"set"}\n{"a":1,"b":"unset"}\n'],
    ['FORWARD', [], '{"a":1}\n{"a":2}\n{"a":1}\n'],
  ] as const)('schema.compatibility=%s', async (compatibility, ranges, lastFile) => {
    const v1 = structSchema([['a', { type: 'int32' }]], { version: 1 });
    const v2 = structSchema(
      [
        ['a', { type: 'int32' }],
        ['b', { type: 'string', default: 'unset' }],
      ],
      { version: 2 },
    );
    const values = [new Struct(v1, [1]), new Struct(v2, [2, 'set']), new Struct(v1, [1])];
    const writer = written(
      { compatibility },
      values.map((value, offset) => sinkRecord(offset, { schema: value.schema, value })),
    );
    const last = writer.files.at(-1)!;
    await last.end();
    expect([rangesOf(writer), String(await last.output.read())]).toEqual([ranges, lastFile]);
  });
});

describe('the task', () => {
  async function openTask(
    files: Map<number, Buffer>,
    flushSize: number,
    fails: () => boolean,
    partBytes = 1,
  ) {
    const parts = new Map<PendingFile, Buffer[]>();
    const upload = async (file: PendingFile, bytes: Buffer, isLast: boolean) => {
      if (fails()) throw new RetriableError('the store is down');
      parts.set(file, [...(parts.get(file) ?? []), bytes]);
      if (isLast) files.set(file.firstOffset, Buffer.concat(parts.get(file)!));
    };
    const store = { nextOffset: null, upload, commit: async () => {}, discard: async () => {} };
    const context = testContext();
    const rules = rulesOf({ flushSize, format: jsonLinesFormat('BASE64', 1) });
    const task = new StorageTask(
      {
        rules,
        partBytes,
        onTombstone: 'reject',
        budget: new MemoryBudget(20),
        openPartition: async () => store,
      },
      context,
    );
    onTestFinished(() => task.close());
    await task.assigned([{ topic: 'orders', partition: 0 }]);
    return { task, context, parts };
  }
  const numbered = (
    from: number,
    to: number,
    value = (n: number): Data => ({ schema: null, value: BigInt(n) }),
  ) =>
    Array.from({ length: to - from }, (_, index) => sinkRecord(from + index, value(from + index)));

  it.each([1, 2, 3, 4, 5])(
    'stores each record exactly once despite outages and crashes (seed %i)',
    async (seed) => {
      const random = new Prng(seed);
      const files = new Map<number, Buffer>();
      let committed = 0;
      while (committed < 490) {
        const { task } = await openTask(files, 7, () => random.below(3) === 0);
        let [next, end] = [committed, committed];
        while (next < 490 && random.below(20) > 0) {
          if (end === next) end = Math.min(490, next + 1 + random.below(30));
          next = await task.put(numbered(next, end)).then(
            () => end,
            () => next,
          );
          if (random.below(3) === 0)
            committed =
              (await task.flush([{ topic: 'orders', partition: 0, offset: next }]))[0]?.offset ??
              committed;
        }
      }
      const lines = [...files]
        .sort(([a], [b]) => a - b)
        .map(([, bytes]) => gunzipSync(bytes).toString());
      expect(lines.join('')).toBe(Array.from({ length: 490 }, (_, n) => `${n}\n`).join(''));
    },
  );

  it('uploads a large file in parts, and accepts no further record while a part fails', async () => {
    let isDown = true;
    const files = new Map<number, Buffer>();
    const { task, parts } = await openTask(files, 3, () => isDown);
    const records = numbered(0, 3, (n) => ({ schema: null, value: String(n).repeat(1 << 20) }));
    await expect(task.put(records)).rejects.toThrow('the store is down');
    isDown = false;
    await task.put(records);
    expect([...parts.values()][0]).toHaveLength(3);
    expect(gunzipSync(files.get(0)!).length).toBe(3 * ((1 << 20) + 3));
  });

  it('reports a tombstone and continues', async () => {
    const files = new Map<number, Buffer>();
    const { task, context } = await openTask(files, 2, () => false);
    await task.put(
      numbered(0, 3, (n) => (n === 0 ? NULL_DATA : { schema: null, value: BigInt(n) })),
    );
    expect(context.rejected).toEqual([expect.stringMatching(/^0: Null valued/)]);
    expect(gunzipSync(files.get(1)!).toString()).toBe('1\n2\n');
  });
});

describe('memory', () => {
  const settings = defineConfig(STORAGE_SETTINGS).parse({
    'flush.size': '1',
    'avro.codec': 'deflate',
  });
  const FORMATS = {
    JSON: () => jsonLinesFormat('BASE64', null),
    Avro: () => avroFileFormat(settings),
    Parquet: () => parquetFormat(settings),
  };

  /** Writes two files of 20 records for each of five partitions, and returns them with the most memory in use. */
  async function writeWithin(budget: MemoryBudget, format: RotationRules['format']) {
    const files = new Map<string, string>();
    const openPartition = async ({ partition }: { partition: number }) => ({
      nextOffset: null,
      upload: async (file: PendingFile, bytes: Buffer) =>
        void files.set(`${partition}/${file.firstOffset}`, bytes.toString('base64')),
      commit: async () => {},
      discard: async () => {},
    });
    const rules = rulesOf({ format, flushSize: 20 });
    const task = new StorageTask(
      { rules, budget, partBytes: Infinity, onTombstone: 'reject', openPartition },
      testContext(),
    );
    await task.assigned([0, 1, 2, 3, 4].map((partition) => ({ topic: 'orders', partition })));
    let peakBytes = 0;
    try {
      for (let n = 0; n < 205; n++) {
        const origin = { topic: 'orders', partition: n % 5, offset: Math.floor(n / 5) };
        await task.put([sinkRecord(0, order({ note: `${n},`.repeat(n * 40) }), { origin })]);
        peakBytes = Math.max(peakBytes, budget.usedBytes);
      }
    } finally {
      await task.close();
    }
    return { files, peakBytes };
  }

  it.each(Object.entries(FORMATS))(
    '%s files have the same bytes whether or not they are spilled',
    async (_name, format) => {
      const budget = new MemoryBudget(50_000);
      const [spilled, resident] = [
        await writeWithin(budget, format()),
        await writeWithin(new MemoryBudget(Infinity), format()),
      ];
      expect(spilled.files.size).toBe(10);
      expect(spilled.files).toEqual(resident.files);
      expect(spilled.peakBytes).toBeLessThanOrEqual(50_000);
      expect(resident.peakBytes).toBeGreaterThan(100_000);
      expect([budget.usedBytes, budget.taskCount]).toEqual([0, 0]);
    },
  );

  it('a task that cannot spill fails with the cause', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv(TEMPORARY_VARIABLE, '/no/such/directory');
    await expect(writeWithin(new MemoryBudget(1000), FORMATS.JSON())).rejects.toThrow(
      new RegExp(`ENOENT.*Set ${TEMPORARY_VARIABLE} `),
    );
  });
});

describe('validation', () => {
  const S3 = {
    ...{
      's3.bucket.name': 'b',
      'flush.size': '1',
      'format.class': 'io.confluent.connect.s3.format.avro.AvroFormat',
    },
    ...{ 'aws.access.key.id': 'id', 'aws.secret.access.key': 'secret' },
  };

  it.each([
    [{ 'store.kafka.keys': 'true' }, 'store.kafka.keys: .*does not implement'],
    [{ 's3.compression.type': 'gzip' }, 's3.compression.type: .*avro.codec'],
    [{ 'rotate.schedule.interval.ms': '1000' }, 'timezone: '],
    [{ 'topics.dir': '../other-bucket' }, 'topics.dir: '],
    [
      { 's3.credentials.provider.class': 'com.example.OwnProvider' },
      's3.credentials.provider.class: ',
    ],
    [
      { 'partitioner.class': 'io.confluent.connect.storage.partitioner.TimeBasedPartitioner' },
      'partition.duration.ms: ',
    ],
  ])('S3 rejects %j', async (changes, problem) => {
    expect(await problemsOf(s3, { ...S3, ...changes })).toEqual([expect.stringMatching(problem)]);
  });

  it('HDFS explains that it needs the HTTP address', async () => {
    expect(
      await problemsOf(hdfs, { 'flush.size': '1', 'hdfs.url': 'hdfs://127.0.0.1:8020' }),
    ).toEqual([expect.stringMatching(/^hdfs.url: .*webhdfs:/)]);
    expect(
      await problemsOf(hdfs, { 'flush.size': '1', 'hdfs.url': 'webhdfs://127.0.0.1:9870' }),
    ).toEqual([]);
  });
});
