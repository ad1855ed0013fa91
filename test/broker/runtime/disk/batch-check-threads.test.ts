/** Multi-threaded recovery gives the same result as single-threaded recovery, including for corrupt logs. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { afterEach, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import type { BatchChecks, UncheckedLog } from '../../../../src/broker/log/batch-checks.ts';
import type { Log } from '../../../../src/broker/log/log.ts';
import { defaultLogConfig } from '../../../../src/broker/log/log-config.ts';
import { LogManager } from '../../../../src/broker/log/manager/log-manager.ts';
import { BatchCheckThreads } from '../../../../src/broker/runtime/disk/batch-check-threads.ts';
import { FileDisk } from '../../../../src/broker/runtime/disk/file-disk.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import { batchOf, CapturingLogger, WALL_MS } from '../../log/store.ts';

const MEGABYTE = 1024 * 1024;
/** Larger than the threshold above which recovery starts worker threads. */
const LARGE_MEGABYTES = 70;
const SMALL_LOGS = 12;
/** The state of a log that a worker has validated. */
const CHECKED = 2;
const config = { ...defaultLogConfig, segmentBytes: 4 * MEGABYTE, indexIntervalBytes: 100 };
const small = { ...config, segmentBytes: 2000 };

const roots: string[] = [];
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true });
});

function newRoot(): string {
  const root = mkdtempSync(`${tmpdir()}/checks-`);
  roots.push(root);
  return root;
}

function waitForAll({ states }: BatchCheckThreads): void {
  for (let i = 0; i < states.length - 1; i++) {
    for (let state = Atomics.load(states, i); state !== CHECKED; state = Atomics.load(states, i)) {
      if (Atomics.wait(states, i, state, 30_000) === 'timed-out')
        throw new Error('no thread works');
    }
  }
}

/** A disk whose workers finish all their logs before the loader continues. */
class HelpedDisk extends FileDisk {
  helpedCount = 0;

  override startChecks(logs: readonly UncheckedLog[], threadsMax: number): BatchChecks | null {
    const checks = super.startChecks(logs, threadsMax);
    if (!(checks instanceof BatchCheckThreads)) return checks;
    waitForAll(checks);
    const take = checks.take.bind(checks);
    checks.take = (directory) => {
      const checked = take(directory);
      if (checked !== null) this.helpedCount++;
      return checked;
    };
    return checks;
  }
}

function open(
  disk: FileDisk,
  root: string,
  recoveryThreads: number,
): [LogManager, CapturingLogger] {
  const logger = new CapturingLogger();
  const directories = [{ path: root, directoryId: ZERO_UUID }];
  const manager = new LogManager(disk, {
    directories,
    logger,
    prng: new Prng(1),
    recoveryThreads,
  });
  manager.loadAll(0, WALL_MS, (topic) => (topic === 'small' ? small : config));
  expect(manager.directories[0]!.error).toBe(null);
  return [manager, logger];
}

/** Ticks until no I/O is pending. */
async function settle(disk: FileDisk, manager: LogManager): Promise<void> {
  for (;;) {
    manager.onCompletions(disk.takeCompletions());
    manager.writeQueued();
    if (manager.pendingIoCount === 0) return;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

function fillSmall(log: Log): void {
  for (let i = 0; i < 30; i++) {
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: i, isTransactional: true };
    log.appendAsLeader(batchOf([`value ${i}`], producer, WALL_MS + i), i >> 3, WALL_MS);
    if (i % 4 !== 0) continue;
    const marker = buildEndTxnMarkerBatch(i % 8 === 0, 0, 7, 0, WALL_MS);
    log.appendAsLeader(marker, i >> 3, WALL_MS, 'coordinator', 0);
  }
}

/** Writes logs as a kill leaves them. One has a corrupt byte and another is truncated. */
async function writeLogs(): Promise<string> {
  const root = newRoot();
  const disk = new FileDisk(() => {});
  const [manager] = open(disk, root, 1);
  // The large log comes first in any order in which directories may be listed.
  const large = manager.openLog('large', 0, ZERO_UUID, config, WALL_MS);
  const megabyte = batchOf(['x'.repeat(MEGABYTE - 100)]);
  for (let i = 0; i < LARGE_MEGABYTES; i++) {
    large.appendAsLeader(Buffer.from(megabyte), 0, WALL_MS);
    await settle(disk, manager);
  }
  for (let i = 0; i < SMALL_LOGS; i++) {
    fillSmall(manager.openLog('small', i, ZERO_UUID, small, WALL_MS));
    await settle(disk, manager);
  }
  await disk.abandon();
  const last = (directory: string): string => {
    const names = readdirSync(`${root}/${directory}`).filter((name) => name.endsWith('.log'));
    return `${root}/${directory}/${names.sort().at(-1)}`;
  };
  const damaged = readFileSync(last('small-3'));
  damaged[damaged.length >> 1]! ^= 1;
  writeFileSync(last('small-3'), damaged);
  writeFileSync(last('small-5'), readFileSync(last('small-5')).subarray(0, -20));
  return root;
}

function describeLogs(manager: LogManager): unknown[] {
  return [...manager.logs()].map((log) => ({
    name: `${log.topic}-${log.partition}`,
    ends: [log.logStartOffset, log.logEndOffset, log.sizeBytes, log.producers.firstUnstableOffset],
    epochs: log.epochs.list(),
    damage: log.damage.map(({ range }) => range),
    producers: [...log.producers.activeProducers()],
    aborted: log.findAbortedTransactions(0, log.logEndOffset),
    segments: log.segments.all.map((one) => [
      one.baseOffset,
      one.sizeBytes,
      one.maxTimestamp,
      one.offsetIndex.entries.buffer.subarray(0, one.offsetIndex.entries.sizeBytes),
    ]),
  }));
}

it('recovers the same logs with worker threads as without', async () => {
  const root = await writeLogs();
  const copy = newRoot();
  cpSync(root, copy, { recursive: true });
  const alone = new FileDisk(() => {});
  const [expected, expectedLines] = open(alone, root, 1);
  const disk = new HelpedDisk(() => {});
  const [manager, lines] = open(disk, copy, 4);
  expect(describeLogs(manager)).toEqual(describeLogs(expected));
  expect(lines.lines.map((line) => line.replaceAll(copy, root))).toEqual(expectedLines.lines);
  expect(expectedLines.lines.filter((line) => line.includes('was truncated at byte')).length).toBe(
    1,
  );
  // One flipped bit is no torn write, so the batches after it stay.
  expect(expected.findLog('small', 3)!.damage).toHaveLength(1);
  expect(disk.helpedCount > 0).toBe(availableParallelism() > 1);
  await alone.abandon();
  await disk.abandon();
});
