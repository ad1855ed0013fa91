/**
 * Tests large frames that the log retains instead of copying. Written, read and sent bytes must equal the appended
 * ones, even if released frames are overwritten and writes and responses are slow.
 */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { DiskCompletion, FileHandle } from '../../../src/broker/log/disk.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, WALL_MS } from './store.ts';

const STEPS = 800;
const SIZES_BYTES = [1000, 70_000, 300_000, 1_100_000];

/** Writes what the buffers hold when a write ends, not when it begins. */
class SlowDisk extends MemoryDisk {
  isSlow = false;
  private readonly writes: (() => DiskCompletion)[] = [];

  override write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    if (!this.isSlow) return super.write(file, positionBytes, buffers, writeId);
    this.writes.push(() => {
      super.write(file, positionBytes, buffers, writeId);
      return { kind: 'written', writeId, error: null };
    });
    return false;
  }

  override takeCompletions(): readonly DiskCompletion[] {
    return [...super.takeCompletions(), ...this.writes.splice(0).map((end) => end())];
  }
}

type Reply = { readonly chunks: readonly Buffer[]; readonly expected: Buffer };

class Owner {
  readonly prng = new Prng(3);
  readonly disk = new SlowDisk();
  readonly manager: LogManager;
  readonly logs: readonly Log[];
  /** The appended batches, indexed by log and then by offset. Each has one record. */
  readonly batches: readonly Buffer[][];
  readonly free: Buffer[] = [];
  readonly replies: Reply[] = [];
  keptCount = 0;
  usedAgainCount = 0;

  constructor() {
    const isHeld = (memory: ArrayBufferLike): boolean =>
      this.replies.some(({ chunks }) => chunks.some(({ buffer }) => buffer === memory));
    const releaseFrame = (frame: Buffer): void => {
      this.free.push(frame.fill(0xdb));
    };
    const tailBytesMax = 8 * 1024 * 1024;
    this.manager = newManager(this.disk, { tailBytesMax, isHeld, releaseFrame }).manager;
    this.logs = ['a', 'b', 'c'].map((name) =>
      this.manager.openLog(name, 0, ZERO_UUID, defaultLogConfig, WALL_MS),
    );
    this.batches = this.logs.map(() => []);
  }

  /** Appends a frame with batches for one or more logs. */
  append(): void {
    const { prng, logs, manager } = this;
    const places = logs.map((_, i) => i).filter((i) => i === 0 || prng.chance(0.3));
    const parts = places.map(() => {
      const value = String.fromCharCode(65 + prng.below(26)).repeat(1 + prng.below(this.size()));
      return batchOf([value]);
    });
    const sizeBytes = parts.reduce((sum, { length }) => sum + length, 10);
    const index = this.free.findIndex(
      ({ length }) => length >= sizeBytes && length < 2 * sizeBytes,
    );
    const [memory] = index < 0 ? [undefined] : this.free.splice(index, 1);
    if (memory !== undefined) this.usedAgainCount++;
    const frame = memory ?? Buffer.alloc(sizeBytes);
    manager.offer(frame, prng.chance(0.3) ? 'untilWritten' : 'cached');
    let at = 10;
    places.forEach((place, i) => {
      const batch = frame.subarray(at, at + parts[i]!.copy(frame, at));
      at += batch.length;
      logs[place]!.appendAsLeader(batch, 0, WALL_MS);
      this.batches[place]!.push(Buffer.from(batch));
    });
    if (manager.endOffer()) this.keptCount++;
    else this.free.push(frame.fill(0xdb));
  }

  /** Reads at a random offset, usually near the end, which the tail serves. */
  read(): void {
    const { prng } = this;
    const place = prng.below(this.logs.length);
    const log = this.logs[place]!;
    const behind = prng.below(prng.chance(0.8) ? 20 : 200);
    const offset = Math.max(0, log.writtenEndOffset - 1 - behind);
    const read = log.readToSend(offset, this.size(), log.writtenEndOffset, true, true);
    if (read.kind !== 'data' || read.sizeBytes === 0) return;
    const expected = Buffer.concat(this.batches[place]!.slice(offset, read.nextOffset));
    this.replies.push({ chunks: read.chunks, expected });
  }

  replyLeaves(): void {
    const reply = this.replies.shift();
    if (reply !== undefined) {
      expect(Buffer.concat(reply.chunks).equals(reply.expected)).toBe(true);
    }
  }

  tick(): void {
    this.manager.beginTick(0, WALL_MS);
    this.manager.onCompletions(this.disk.takeCompletions());
    this.disk.isSlow = this.prng.chance(0.2);
    this.manager.writeQueued();
  }

  private size(): number {
    return SIZES_BYTES[this.prng.below(SIZES_BYTES.length)]!;
  }
}

it('the log retains a frame until no write or response needs it', () => {
  const owner = new Owner();
  const { prng } = owner;
  for (let i = 0; i < STEPS; i++) {
    const step = prng.below(10);
    if (step < 2) owner.append();
    else if (step < 5) owner.tick();
    else if (step < 8) owner.read();
    else owner.replyLeaves();
  }
  while (owner.replies.length > 0) owner.replyLeaves();
  expect(owner.keptCount).toBeGreaterThan(30);
  expect(owner.usedAgainCount).toBeGreaterThan(15);
});
