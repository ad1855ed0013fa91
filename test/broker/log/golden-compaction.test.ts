/**
 * Apache Kafka 4.3.1 and Odradek clean the same log, with transactions, idempotent producers, tombstones and every
 * codec. The resulting segments, batches and records must be equal.
 */
import { describe, expect, it } from 'vitest';
import { defaultCleanerOptions } from '../../../src/broker/log/cleaner/log-cleaner.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { type DecodedBatch, decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { unpackGolden } from './golden.ts';
import { newManager, ROOT, WALL_MS } from './store.ts';

/** The fixture topic's configs that affect the cleaner. */
const CONFIG = {
  ...defaultLogConfig,
  segmentBytes: 3000,
  indexIntervalBytes: 500,
  cleanupCompact: true,
  cleanupDelete: false,
  minCleanableDirtyRatio: 0.01,
};

const CLEANED_END_OFFSET = 774;

/** Drops the fields that may differ: the delete horizon depends on the clock, and compressed bytes on the library. */
function comparable(batch: DecodedBatch): object {
  const { crc: _crc, sizeBytes: _sizeBytes, deleteHorizonMs, baseTimestamp, ...rest } = batch;
  const hasHorizon = deleteHorizonMs !== null;
  return { ...rest, hasHorizon, baseTimestamp: hasHorizon ? null : baseTimestamp };
}

/** The last value of every key that read_committed consumers see, by key. */
function committedValues(disk: MemoryDisk, directory: string): Map<string, string> {
  const outcomes = new Map<string, boolean>();
  const batches: DecodedBatch[] = [];
  for (const { name } of disk.list(directory)) {
    if (name.endsWith('.log'))
      batches.push(...decodeBatches(disk.readFile(`${directory}/${name}`)!));
  }
  const values = new Map<string, string>();
  // Scan backwards, because a batch is decided by its producer's next marker.
  for (const batch of batches.reverse()) {
    const producer = String(batch.producerId);
    if (batch.isControlBatch) {
      const [marker] = batch.records;
      if (marker !== undefined) outcomes.set(producer, marker.key!.readInt16BE(2) === 1);
      continue;
    }
    if (batch.isTransactional && outcomes.get(producer) === false) continue;
    for (const { key, value } of [...batch.records].reverse()) {
      const name = String(key);
      if (!values.has(name)) values.set(name, String(value));
    }
  }
  return values;
}

/** Drops tombstones, which the cleaner may have removed. */
function withoutDeleted(values: Map<string, string>): Map<string, string> {
  return new Map([...values].filter(([, value]) => value !== 'null').sort());
}

function segmentsIn(disk: MemoryDisk, directory: string): Map<string, object[]> {
  const segments = new Map<string, object[]>();
  for (const { name } of disk.list(directory)) {
    if (!name.endsWith('.log')) continue;
    segments.set(name, decodeBatches(disk.readFile(`${directory}/${name}`)!).map(comparable));
  }
  return segments;
}

describe('cleaning a log of Apache Kafka', () => {
  it("compaction gives the same result as Apache Kafka's cleaner", () => {
    const disk = new MemoryDisk();
    unpackGolden(disk, 'compaction', '/golden');
    disk.makeDirectory(ROOT);
    disk.rename('/golden/dirty', ROOT);
    const before = withoutDeleted(committedValues(disk, `${ROOT}/c-0`));
    const cleaner = { ...defaultCleanerOptions, backoffMs: 0 };
    const { manager } = newManager(disk, { cleaner }, CONFIG);
    const log = manager.findLog('c', 0)!;
    for (let i = 0; i < 2000 && log.cleanedEndOffset < 0; i++) {
      manager.onCompletions(disk.takeCompletions());
      manager.writeQueued();
      manager.advance(i, WALL_MS);
    }
    expect(log.cleanedEndOffset).toBe(CLEANED_END_OFFSET);
    const ours = segmentsIn(disk, `${ROOT}/c-0`);
    const theirs = segmentsIn(disk, '/golden/cleaned/c-0');
    expect(theirs.size).toBe(12);
    expect([...ours.keys()]).toEqual([...theirs.keys()]);
    expect(ours).toEqual(theirs);
    expect(before.size).toBeGreaterThan(0);
    expect(withoutDeleted(committedValues(disk, `${ROOT}/c-0`))).toEqual(before);
    for (const { name } of disk.list('/golden/cleaned/c-0')) {
      if (!/\.(txnindex|snapshot)$/.test(name)) continue;
      const path = `c-0/${name}`;
      expect(disk.readFile(`${ROOT}/${path}`), name).toEqual(
        disk.readFile(`/golden/cleaned/${path}`),
      );
    }
  });
});
