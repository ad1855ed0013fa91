import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { flatToJson, parseFlat } from '../../../../src/connect/data/positions.ts';
import { FileOffsetStore } from '../../../../src/connect/worker/offsets/file-offset-store.ts';
import { OffsetTable } from '../../../../src/connect/worker/offsets/offset-store.ts';
import { expectToReach, unlessFailed } from '../../../support/progress.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { broker, connectorOf, listSink, listSource, valuesIn, worker } from './task-fixture.ts';

const SOURCE = { 'connector.class': 'ListSource' };
const at = (next: number | null) => [
  { partition: { list: 'a' }, offset: next === null ? null : { next } },
];

function temporaryFile(): string {
  const directory = temporaryDirectory();
  return join(directory, 'offsets');
}

describe('the format of source offsets', () => {
  it('orders members as a Java HashMap does', () => {
    // The expected orders are those of a recorded Java worker.
    expect(flatToJson({ kafka_topic: 'a', kafka_partition: 0 })).toBe(
      '{"kafka_partition":0,"kafka_topic":"a"}',
    );
    expect(flatToJson({ ts_usec: 3, txId: 2, lsn: 1 })).toBe('{"lsn":1,"txId":2,"ts_usec":3}');
  });

  it('keeps every digit of an int64', () => {
    const text = '{"a":9223372036854775807,"b":7,"c":1.5,"d":null,"e":"1"}';
    expect(parseFlat(text)).toEqual({ a: 2n ** 63n - 1n, b: 7, c: 1.5, d: null, e: '1' });
    expect(flatToJson(parseFlat(text)!)).toBe(text);
    expect(() => parseFlat('{"a":[1]}')).toThrow('field a contains ARRAY');
  });

  it('reuses the stored offset key, and removes every equivalent serialization of it', () => {
    const table = new OffsetTable();
    const keys = ['["c",{"a":1,"b":2}]', '["c",{"b":2,"a":1}]'];
    for (const [n, key] of keys.entries()) table.apply({ key, value: `{"n":${n}}` });
    const partition = { a: 1, b: 2 };
    expect(table.offset('c', partition)).toEqual({ n: 1 });
    expect(table.entriesFor('c', [{ partition, offset: { n: 2 } }])).toEqual([
      { key: keys[1], value: '{"n":2}' },
    ]);
    expect(table.entriesFor('c', [{ partition, offset: null }])).toEqual(
      keys.map((key) => ({ key, value: null })),
    );
  });
});

describe('the standalone offsets file', () => {
  it('a new standalone worker resumes from the offsets file', async () => {
    const kafka = await broker();
    const source = listSource(['a']);
    const settings = { mode: { kind: 'standalone' as const, offsetFile: temporaryFile() } };
    const task = (await worker(kafka, [source.plugin], settings)).start(SOURCE);
    await unlessFailed(kafka.records('out', { count: 1 }));
    await task.stop();
    expect(JSON.parse(readFileSync(settings.mode.offsetFile, 'utf8'))).toEqual([
      { key: ['test', { list: 'a' }], value: { next: 1 } },
    ]);
    source.items.push('b');
    (await worker(kafka, [source.plugin], settings)).start(SOURCE);
    expect(await valuesIn(kafka, 'out', 2)).toEqual(['a', 'b']);
  });

  it.each([
    [Buffer.from('aced00057372', 'hex'), 'a Java worker wrote it'],
    [Buffer.from('{"a":1}'), 'expected an array'],
    [Buffer.from('[{"key":'), 'JSON'],
    [Buffer.from('[{"key":["a"],"value":{}},{"key":["b"]}]'), 'expected an array'],
  ])('an offsets file with unrecognized contents is not overwritten: %#', async (bytes, reason) => {
    const path = temporaryFile();
    writeFileSync(path, bytes);
    await expect(FileOffsetStore.open(path)).rejects.toThrow(reason);
    expect(readFileSync(path)).toEqual(bytes);
  });

  it('an offsets file that cannot be read is not overwritten', async () => {
    const path = temporaryFile();
    symlinkSync(path, path, 'file');
    await expect(FileOffsetStore.open(path)).rejects.toThrow('cannot use the offsets file');
  });
});

describe('the offsets API', () => {
  it("prefers a connector's own offsets topic, falls back to the worker's, and resets both", async () => {
    const kafka = await broker();
    const { runtime } = await worker(kafka, [listSource([]).plugin]);
    const plain = connectorOf(SOURCE);
    const own = connectorOf({ ...SOURCE, 'offsets.storage.topic': 'own' });
    await runtime.alterOffsets(plain, at(1));
    expect(await runtime.readOffsets(own)).toEqual(at(1));
    await runtime.alterOffsets(own, at(2));
    expect(await runtime.readOffsets(plain)).toEqual(at(2));
    await runtime.alterOffsets(plain, at(3));
    expect(await runtime.readOffsets(own)).toEqual(at(2));
    await runtime.resetOffsets(own);
    expect([await runtime.readOffsets(own), await runtime.readOffsets(plain)]).toEqual([[], []]);
  });

  it("alters, removes and resets a sink's offsets in its group", async () => {
    const kafka = await broker({ topics: { in: { partitions: 2 } } });
    const { runtime } = await worker(kafka, [listSink().plugin]);
    const sink = connectorOf({
      'connector.class': 'ListSink',
      'consumer.override.group.id': 'mine',
    });
    const position = (kafka_partition: number, kafka_offset: number | null) => ({
      partition: { kafka_topic: 'in', kafka_partition },
      offset: kafka_offset === null ? null : { kafka_offset },
    });
    await runtime.alterOffsets(sink, [position(0, 4), position(1, 5)]);
    await runtime.alterOffsets(sink, [position(0, null)]);
    expect(await runtime.readOffsets(sink)).toEqual([position(1, 5)]);
    expect(kafka.requests({ api: 'OffsetCommit' })[0]!.groups).toEqual(['mine']);
    await expect(runtime.alterOffsets(sink, [position(0, -5)])).rejects.toThrow(
      'need to be between 0 and',
    );
    await runtime.resetOffsets(sink);
    expect(await runtime.readOffsets(sink)).toEqual([]);
  });

  it('skips a malformed record of the offsets topic', async () => {
    const records = [
      { key: 'junk', value: 'junk' },
      { key: '["test",{"list":"a"}]', value: '{"next":1}' },
    ];
    const kafka = await broker({
      topics: { 'connect-offsets': { config: { 'cleanup.policy': 'compact' }, records } },
    });
    const { runtime, log } = await worker(kafka, [listSource([]).plugin]);
    expect(await runtime.readOffsets(connectorOf(SOURCE))).toEqual(at(1));
    await expectToReach(
      () => log,
      [expect.stringContaining('skipped the record of connect-offsets-0 at offset 0')],
    );
  });

  it('rejects an offsets topic that is not compacted', async () => {
    const kafka = await broker({ topics: { 'connect-offsets': {} } });
    const { start } = await worker(kafka, [listSource([]).plugin]);
    expect(await start(SOURCE).trace()).toContain('connect-offsets has cleanup.policy=delete');
  });
});
