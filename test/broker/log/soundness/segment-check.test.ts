import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { FilePool, LogFile } from '../../../../src/broker/log/file-pool.ts';
import { hasLostWrite } from '../../../../src/broker/log/scan/broken-batch.ts';
import { ONLY_BYTES } from '../../../../src/broker/log/scan/hole.ts';
import { SegmentScan } from '../../../../src/broker/log/scan/segment-scan.ts';
import { checkSegmentSync } from '../../../../src/broker/log/soundness/segment-check.ts';
import { runBlocking } from '../../../../src/broker/log/tasks/task.ts';
import { MemoryDisk } from '../../../../src/broker/runtime/disk/memory-disk.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import {
  baseOffset,
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '../../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { damageFile } from '../../../simulator/file-damage.ts';
import { batchOf, newManager, openLog, settle, smallConfig, WALL_MS } from '../store.ts';

function stamped(batch: Buffer, offset: number, leaderEpoch = 4): Buffer {
  setBaseOffset(batch, 0, offset);
  setPartitionLeaderEpoch(batch, 0, leaderEpoch);
  return batch;
}

const batchAt = (offset: number): Buffer => stamped(batchOf(['a', 'b']), offset);

/** Returns the base offsets of the sound batches, and the damaged offset ranges. */
function scan(content: Buffer, endOffset: number, checkpointedOffsets: number[] = []) {
  const sound: number[] = [];
  const bounds = {
    baseOffset: 100,
    sizeBytes: content.length,
    endOffset,
    epochAt: () => 4,
    doubtsEpochs: false,
    evidence: {
      ...ONLY_BYTES,
      checkpointedOffsets,
      excuseFor: (_: unknown, hasGaps: boolean) =>
        hasGaps ? ('otherGaps' as const) : ('none' as const),
    },
  };
  const disk = new MemoryDisk();
  disk.writeFileAtomic('/segment', content, false);
  const found = new SegmentScan(new LogFile('/segment'), bounds, (buffer, at) =>
    sound.push(baseOffset(buffer, at)),
  );
  const damage = runBlocking({ disk, files: new FilePool(disk, 1) }, found.run());
  return { sound, damaged: damage.map((it) => [it.startOffset, it.endOffset]) };
}

describe('the scan of a segment', () => {
  const offsets = [100, 102, 104, 106];
  const whole = Buffer.concat(offsets.map(batchAt));
  const batchBytes = whole.length / offsets.length;

  it.each<[string, number[], number, number[], number[]]>([
    ['by one amount at the end of the log', [100, 118, 120], Infinity, [100], [102, 106]],
    ['by several amounts at the end of the log', [100, 118, 140, 170], Infinity, [100], [102, 108]],
    ['before sound ones', [100, 118, 120, 106, 108], Infinity, [100, 106, 108], [102, 106]],
    ['within a closed segment', [100, 104, 106, 106, 108], 110, [100, 106, 108], [102, 106]],
  ])('batches that have moved %s are damage', (_, stored, endOffset, sound, range) => {
    const content = Buffer.concat(stored.map(batchAt));
    expect(scan(content, endOffset)).toEqual({ sound, damaged: [range] });
  });

  it.each([
    ['the next batch', [182], Infinity, []],
    ['the next batch of a closed segment', [182], 1000, []],
    ['a checkpoint', [], Infinity, [182]],
  ])(
    'a long run of moved batches is damage if %s refutes it',
    (_, later, endOffset, checkpoints) => {
      const moved = Array.from({ length: 40 }, (_, index) => 500 + 2 * index);
      const content = Buffer.concat([100, ...moved, ...later].map(batchAt));
      const { sound, damaged } = scan(content, endOffset, checkpoints);
      expect([sound, damaged[0]]).toEqual([
        [100, ...later],
        [102, 182],
      ]);
    },
  );

  it('a long run of gaps is compaction, although no file says so', () => {
    const sound = Array.from({ length: 12 }, (_, index) => 100 + 5 * index);
    expect(scan(Buffer.concat(sound.map(batchAt)), Infinity)).toEqual({ sound, damaged: [] });
  });

  it('every flipped bit of a segment costs exactly the batch that has it', () => {
    for (let bit = 0; bit < whole.length * 8; bit++) {
      const content = Buffer.from(whole);
      content[bit >> 3]! ^= 1 << (bit & 7);
      const hit = offsets[Math.floor(bit / 8 / batchBytes)]!;
      const sound = offsets.filter((offset) => offset !== hit);
      expect(scan(content, 108), `bit ${bit}`).toEqual({ sound, damaged: [[hit, hit + 2]] });
    }
  });

  it('a segment that is cut anywhere lacks the offsets up to the next segment', () => {
    for (let sizeBytes = 0; sizeBytes < whole.length; sizeBytes++) {
      const from = offsets[Math.floor(sizeBytes / batchBytes)]!;
      expect(scan(whole.subarray(0, sizeBytes), 108).damaged).toEqual([[from, 108]]);
    }
  });

  it('the batches after a zeroed block stay sound', () => {
    const content = Buffer.from(whole).fill(0, batchBytes - 5, batchBytes + 30);
    expect(scan(content, 108)).toEqual({ sound: [104, 106], damaged: [[100, 104]] });
  });

  it('the batches between a zeroed header and a torn one stay sound', () => {
    for (let leftBytes = 2; leftBytes < batchBytes; leftBytes++) {
      const content = Buffer.from(whole.subarray(0, 3 * batchBytes + leftBytes));
      expect(scan(content.fill(0, 0, batchBytes), 108).sound, `${leftBytes}`).toEqual([102, 104]);
    }
  });

  it('the gaps of compaction are not damage, but an overlap is damage of both batches', () => {
    const content = Buffer.concat([103, 110, 120, 130].map(batchAt));
    expect(scan(content, 132).damaged).toEqual([]);
    setBaseOffset(content, batchBytes, 126);
    expect(scan(content, 132)).toEqual({ sound: [103, 130], damaged: [[105, 130]] });
  });

  it("batches inside a record's value are not taken for batches of the log", () => {
    const builder = new RecordBatchBuilder({});
    builder.append(WALL_MS, null, Buffer.concat([batchAt(100), batchAt(102)]));
    const outer = stamped(builder.build(), 100);
    expect(scan(outer.subarray(0, -1), Infinity).sound).toEqual([]);
    const content = Buffer.concat([outer, batchAt(104)]).fill(0, 0, 40);
    expect(scan(content, 106).sound).toEqual([104]);
  });

  it('a flipped bit is told from the zeros that a power loss leaves', () => {
    const marker = stamped(buildEndTxnMarkerBatch(true, 1, 7, 0, WALL_MS), 100);
    for (let at = 0; at < marker.length; at++) {
      const flipped = Buffer.from(marker);
      flipped[at]! ^= 0x80;
      expect(hasLostWrite(flipped, 100), `byte ${at}`).toBe(false);
      const torn = Buffer.from(marker).fill(0, at);
      if (!torn.equals(marker)) expect(hasLostWrite(torn, 100), `byte ${at}`).toBe(true);
    }
  });

  it.each([0, 2, 1000, 2 ** 32])(
    'a batch at offset %i whose first bytes are lost has no flipped bit, although its CRC is valid',
    (offset) => {
      const batch = batchAt(offset);
      for (let count = 1; count <= batch.length; count++) {
        const torn = Buffer.from(batch).fill(0, 0, count);
        if (!torn.equals(batch)) expect(hasLostWrite(torn, offset), `${count} bytes`).toBe(true);
      }
    },
  );

  it('a lost sector that had a single set bit is no flipped bit', () => {
    const builder = new RecordBatchBuilder({});
    builder.append(WALL_MS, null, Buffer.alloc(2000).fill(1, 1000, 1001).fill(255, 1999));
    const batch = stamped(builder.build(), 100);
    expect(hasLostWrite(Buffer.from(batch).fill(0, 1024, 1536), 100)).toBe(true);
    expect(hasLostWrite(Buffer.from(batch).fill(4, 1500, 1501), 100)).toBe(false);
  });
});

describe('the check of a segment', () => {
  const config = smallConfig({ segmentBytes: 1200, indexIntervalBytes: 100 });

  it.each(['.index', '.timeindex', '.txnindex'])(
    'a flipped bit in a %s file is found',
    (suffix) => {
      for (let seed = 1; seed <= 20; seed++) {
        const disk = new MemoryDisk();
        const { manager } = newManager(disk, {}, config);
        const log = openLog(manager, config);
        for (let i = 0; i < 30; i++) {
          const producer = { producerId: 7, producerEpoch: 0, baseSequence: i };
          log.appendAsLeader(
            batchOf(['v'], { isTransactional: true, ...producer }, WALL_MS + i),
            0,
            0,
          );
          if (i % 3 === 2)
            log.appendAsLeader(
              buildEndTxnMarkerBatch(i % 2 === 0, 0, 7, 0, 1),
              0,
              0,
              'coordinator',
            );
        }
        settle(disk, manager);
        for (const segment of log.segments.all) {
          expect(checkSegmentSync(log, segment)).toMatchObject({ damage: [], indexFaults: [] });
        }
        const segment = log.segments.at(1)!;
        const right = segment.offsetIndex;
        segment.dropIndexes();
        const what = damageFile(disk, segment.pathOf(suffix), 'flip', new Prng(seed))!;
        const faults = checkSegmentSync(log, segment).indexFaults.map((it) => it.suffix);
        // Apache Kafka before 4.1 wrote entries that have the offset of a later batch.
        const { offsetIndex: index } = segment;
        const isLaterBatch = Array.from({ length: right.count }, (_, i) => i).some(
          (i) => i < index.count && index.offsetAt(i) > right.offsetAt(i),
        );
        if (!isLaterBatch) expect(faults, what).toEqual([suffix]);
      }
    },
  );
});
