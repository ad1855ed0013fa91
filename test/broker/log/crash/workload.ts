/**
 * The log operations whose sequences are explored, and the durability guarantee that each one gives.
 *
 * With `isHeld`, completions are withheld until the workload ends, so the flushes and writes of one operation are still
 * in flight during the next.
 */
import { Prng } from '../../../../src/base/prng.ts';
import type { Uuid } from '../../../../src/base/uuid.ts';
import { defaultCleanerOptions } from '../../../../src/broker/log/cleaner/log-cleaner.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import type { Log, LogAppendInfo } from '../../../../src/broker/log/log.ts';
import type { LogConfig } from '../../../../src/broker/log/log-config.ts';
import { LogManager } from '../../../../src/broker/log/manager/log-manager.ts';
import type { LogManagerOptions } from '../../../../src/broker/log/manager/log-manager-options.ts';
import { buildEndTxnMarkerBatch } from '../../../../src/protocol/records/control-record.ts';
import {
  baseOffset,
  batchSizeBytes,
  crc,
  lastOffset,
  partitionLeaderEpoch,
} from '../../../../src/protocol/records/record-batch.ts';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { CapturingLogger, ROOT, settle, smallConfig, WALL_MS } from '../store.ts';
import { type Expectation, type History, violation, withoutGaps } from './expectation.ts';
import { OPERATIONS, type OperationName } from './operations.ts';
import type { RecordingDisk } from './recording-disk.ts';
import { examineLog, type FoundBatch } from './recovered-log.ts';

export const TOPIC = 'topic';
const DIRECTORY_ID = 'directory'.padEnd(22, 'A');
const NEVER_MS = 1e15;
const START_MS = 1_000_000;
const CHECKPOINT_MS = 1000;
const DELETE_DELAY_MS = 500;

export const deleteConfig: LogConfig = smallConfig({
  segmentBytes: 420,
  indexIntervalBytes: 100,
  fileDeleteDelayMs: DELETE_DELAY_MS,
  retentionMs: -1,
});

export const compactConfig: LogConfig = {
  ...deleteConfig,
  cleanupCompact: true,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: NEVER_MS,
};

const IDEMPOTENT_ID = 1;
const TRANSACTIONAL_ID = 2;

export function managerOptions(): LogManagerOptions {
  return {
    directories: [{ path: ROOT, directoryId: DIRECTORY_ID }],
    logger: new CapturingLogger(),
    prng: new Prng(1),
    tailBytesMax: 1,
    openFilesMax: 3,
    checkpointIntervalMs: CHECKPOINT_MS,
    highWatermarkCheckpointIntervalMs: CHECKPOINT_MS,
    retentionCheckIntervalMs: NEVER_MS,
    producerIdExpirationCheckIntervalMs: NEVER_MS,
    producerIdExpirationMs: NEVER_MS,
    initialTaskDelayMs: START_MS,
    cleaner: { ...defaultCleanerOptions, isEnabled: false, dedupeBufferBytes: 24 * 100 },
  };
}

type NextBatch = { readonly producerEpoch: number; readonly baseSequence: number };

export type Step = { readonly at: number; readonly expected: Expectation };

const NEW_LOG: Omit<Expectation, 'topicId' | 'goneTopicIds'> = {
  histories: [[]],
  flushedEndOffset: 0,
  writtenEndOffset: 0,
  startOffsetMin: 0,
  startOffsetMax: 0,
  compactedEndOffset: 0,
  compacted: null,
  cleanedCut: null,
};

export class Run {
  readonly steps: Step[];
  manager: LogManager;
  log: Log | null;
  /** The disk as the current process sees it. */
  mounted: Disk;
  /** The highest log start offset that the topic has had. */
  deletedBelow: number;
  private readonly mount: () => Disk;
  private readonly disk: RecordingDisk;
  private readonly config: LogConfig;
  private expected: Expectation;
  private topicIndex: number;
  private leaderEpoch: number;
  private nextValue: number;
  private nowMs: number;
  private isTransactionOpen: boolean;
  private isCompacting: boolean;
  private cleanedBelow: number;
  private producers: Map<number, NextBatch>;

  constructor(
    disk: RecordingDisk,
    config: LogConfig,
    before: Run | null,
    mount: () => Disk = () => disk,
  ) {
    this.mount = mount;
    this.mounted = disk;
    this.steps = [];
    this.disk = disk;
    this.config = config;
    this.topicIndex = before?.topicIndex ?? 0;
    this.leaderEpoch = before?.leaderEpoch ?? 1;
    this.nextValue = before?.nextValue ?? 0;
    this.nowMs = 0;
    this.isCompacting = false;
    this.cleanedBelow = before?.cleanedBelow ?? 0;
    this.deletedBelow = before?.deletedBelow ?? 0;
    this.isTransactionOpen = before?.isTransactionOpen ?? false;
    this.producers = new Map(before?.producers ?? []);
    this.expected = before?.expected ?? { ...NEW_LOG, topicId: topicIdOf(0), goneTopicIds: [] };
    this.note();
    this.manager = new LogManager(disk, managerOptions());
    this.log = null;
    this.start();
    if (before !== null) this.adopt();
  }

  run(name: OperationName): void {
    OPERATIONS[name](this);
    this.tick();
  }

  /** Ends the workload by completing all pending I/O and any cleaning in progress. */
  finish(): void {
    this.disk.isHeld = false;
    for (let i = 0; i < 1000; i++) {
      this.tick();
      if (this.manager.pendingIoCount === 0 && this.manager.nextDeadlineMs() > this.nowMs) return;
    }
    throw new Error('the workload does not come to rest');
  }

  /** Completes all pending I/O. */
  settle(): void {
    const { isHeld } = this.disk;
    this.disk.isHeld = false;
    settle(this.mounted, this.manager);
    this.onTick();
    this.disk.isHeld = isHeld;
  }

  append(): void {
    this.appendData({});
  }

  appendIdempotent(): void {
    this.appendData({
      producerId: IDEMPOTENT_ID,
      ...this.nextBatchOf(IDEMPOTENT_ID),
    });
  }

  appendTransactional(): void {
    this.isTransactionOpen = true;
    this.appendData({
      producerId: TRANSACTIONAL_ID,
      ...this.nextBatchOf(TRANSACTIONAL_ID),
      isTransactional: true,
    });
  }

  endTransaction(committed: boolean): void {
    if (!this.isTransactionOpen) this.appendTransactional();
    this.isTransactionOpen = false;
    const { producerEpoch } = this.nextBatchOf(TRANSACTIONAL_ID);
    const marker = buildEndTxnMarkerBatch(
      committed,
      0,
      TRANSACTIONAL_ID,
      producerEpoch,
      this.timestamp(),
    );
    this.appendBatch(marker, 'coordinator');
  }

  newLeaderEpoch(): void {
    this.leaderEpoch++;
    this.log?.onLeaderEpoch(this.leaderEpoch);
  }

  roll(): void {
    this.log?.roll(WALL_MS);
  }

  flush(): void {
    this.log?.requestFlush();
    this.settleUnlessHeld();
  }

  checkpoint(): void {
    this.nowMs += CHECKPOINT_MS;
    this.tick();
    this.finishPassesUnlessHeld();
    // The checkpoint of the log start offsets waits for its fsyncs.
    if (this.log === null || this.manager.housekeeping.isBusy) return;
    this.expect({ startOffsetMin: this.log.logStartOffset });
  }

  /** Applies size-based retention that deletes the first segment. */
  retention(): void {
    const { log } = this;
    if (log === null || log.segments.count < 2) return;
    const first = log.segments.first.sizeBytes;
    this.cleanUp({ ...this.config, cleanupDelete: true, retentionBytes: log.sizeBytes - first });
  }

  /** Applies time-based retention that deletes all segments and rolls an empty one. */
  retentionOfAll(): void {
    this.cleanUp({ ...this.config, cleanupDelete: true, retentionMs: 0 }, WALL_MS + 1e9);
  }

  deleteRecords(): void {
    const { log } = this;
    if (log === null) return;
    const batches = this.current.filter(({ firstOffset }) => firstOffset > log.logStartOffset);
    const to = batches.find(({ firstOffset }) => firstOffset <= log.highWatermark)?.firstOffset;
    if (to === undefined) return;
    this.expect({ startOffsetMax: Math.max(to, this.expected.startOffsetMax) });
    log.deleteRecordsBefore(to);
  }

  removeDeleted(): void {
    const { topicId } = this.expected;
    const goneCount = this.topicIndex + (topicId === null ? 1 : 0);
    const gone = Array.from({ length: goneCount }, (_, i) => topicIdOf(i));
    this.nowMs += DELETE_DELAY_MS;
    this.tick();
    this.settleUnlessHeld();
    if (!this.disk.isHeld) this.expect({ goneTopicIds: gone });
  }

  /** Truncates the last batches, as a follower does after a leader change. */
  truncate(count: number): void {
    const { log, current } = this;
    if (log === null) return;
    const cut = current[current.length - count] ?? current[0];
    if (cut === undefined || cut.firstOffset < log.logStartOffset) return;
    const offset = cut.firstOffset;
    // Compaction works below the high watermark, and a normal truncation above it.
    if (offset < this.cleanedBelow) return;
    const kept = current.filter((batch) => batch.firstOffset < offset);
    this.expectCut(kept, offset);
    log.truncateTo(offset, WALL_MS);
    this.newLeaderEpoch();
    this.forgetProducers();
  }

  /** Delivers one round of completions to a cleaner that is held back. Returns false when it has finished. */
  stepCleaner(): boolean {
    this.disk.isHeld = false;
    this.tick();
    this.disk.isHeld = true;
    return this.isCompacting;
  }

  /**
   * An unclean leader election cuts into segments that the cleaner is working on. With no write in flight the truncation
   * is durable when it returns, so from then on no crash may bring back a record that was cut.
   */
  truncateCleaned(batchIndex: number): void {
    const { current } = this;
    const offset = current[batchIndex]!.firstOffset;
    const kept = current.slice(0, batchIndex);
    this.expect({ cleanedCut: { offset, history: current } });
    this.expectCut(kept, offset);
    this.log!.truncateTo(offset, WALL_MS);
    this.expect({ histories: [kept] });
    this.newLeaderEpoch();
    this.forgetProducers();
  }

  truncateFully(): void {
    const { log } = this;
    if (log === null) return;
    const offset = log.logEndOffset + 50;
    this.expect({ startOffsetMax: offset });
    this.expectCut([], 0);
    log.truncateFullyAndStartAt(offset, WALL_MS);
    this.newLeaderEpoch();
    this.forgetProducers();
  }

  compact(): void {
    const { log, manager } = this;
    if (log === null || !this.config.cleanupCompact) return;
    const { compactedEndOffset } = this.expected;
    const end = Math.max(compactedEndOffset, log.segments.active.baseOffset);
    this.expect({ compactedEndOffset: end, compacted: null });
    const options = { ...defaultCleanerOptions, dedupeBufferBytes: 24 * 100 };
    manager.updateCleaner({ ...options, isEnabled: false, backoffMs: 0 });
    manager.updateCleaner({ ...options, isEnabled: true, backoffMs: 0 });
    manager.updateCleaner({ ...options, isEnabled: true, backoffMs: NEVER_MS });
    this.isCompacting = true;
    this.cleanedBelow = log.logEndOffset;
    if (this.disk.isHeld) return;
    for (let i = 0; i < 1000; i++) {
      this.tick();
      if (manager.pendingIoCount === 0 && manager.nextDeadlineMs() > this.nowMs) {
        this.isCompacting = false;
        this.expect({ compacted: examineLog(this.mounted, log).batches });
        return;
      }
    }
    throw new Error('the cleaner does not come to rest');
  }

  deleteTopic(): void {
    const { log } = this;
    if (log === null) return;
    this.expect({ topicId: null });
    this.log = null;
    this.manager.deleteLog(log);
  }

  recreateTopic(): void {
    this.deleteTopic();
    this.topicIndex++;
    this.leaderEpoch = 1;
    this.producers = new Map();
    this.isTransactionOpen = false;
    this.cleanedBelow = 0;
    this.deletedBelow = 0;
    this.expect({ ...NEW_LOG, topicId: topicIdOf(this.topicIndex) });
    this.openLog();
  }

  stop(): void {
    this.settle();
    this.manager.requestFlushAll();
    this.settle();
    this.manager.closeCleanly(1);
    if (this.disk.openCount > 0) throw new Error('files stay open after a clean stop');
    if (this.log !== null) {
      const { logEndOffset, logStartOffset } = this.log;
      this.expect({
        histories: [this.current],
        flushedEndOffset: logEndOffset,
        writtenEndOffset: logEndOffset,
        startOffsetMin: logStartOffset,
      });
    }
    this.disk.kill();
    this.start();
    // As in Kafka a producer is forgotten when none of its records is left.
    this.forgetProducers();
  }

  kill(): void {
    this.disk.kill();
    this.start();
    this.adopt();
  }

  get promised(): Expectation {
    return this.expected;
  }

  /** Lowers the expectation to what is guaranteed for this kind of crash. */
  expectCrash(kind: 'power' | 'process'): void {
    const { flushedEndOffset, writtenEndOffset } = this.expected;
    const promised = kind === 'power' ? flushedEndOffset : writtenEndOffset;
    this.expect({ writtenEndOffset: promised });
  }

  /**
   * Adopts the history found after a crash. The older histories stay possible, because a power loss may restore them.
   */
  private adopt(): void {
    const { log, expected } = this;
    if (log === null) return;
    const found = examineLog(this.mounted, log);
    const history = expected.histories.find((one) => {
      return violation(found, { ...expected, histories: [one] }, 'process') === null;
    });
    if (history === undefined) throw new Error(violation(found, expected, 'process')!);
    const kept = withoutGaps(history, found).filter(
      (batch) => batch.firstOffset < log.logEndOffset,
    );
    if (kept.length < this.current.length || history !== this.current) {
      this.expect({ histories: [kept, ...expected.histories] });
    }
    if (log.gapStartOffset >= 0) this.resolveGap(log);
    this.forgetProducers();
  }

  /** Acts as a leader, which keeps the records after a gap, or as a follower, which truncates them. */
  private resolveGap(log: Log): void {
    const offset = log.gapStartOffset;
    if (this.nextValue % 4 === 0) {
      log.acceptGaps();
    } else {
      this.expectCut(
        this.current.filter((batch) => batch.firstOffset < offset),
        offset,
      );
      log.truncateTo(offset, WALL_MS);
    }
    this.newLeaderEpoch();
  }

  private get current(): History {
    return this.expected.histories[0]!;
  }

  private start(): void {
    this.mounted = this.mount();
    this.manager = new LogManager(this.mounted, managerOptions());
    this.nowMs = 0;
    this.manager.loadAll(0, WALL_MS, () => this.config);
    this.openLog();
    this.nowMs = START_MS;
    this.tick();
  }

  private openLog(): void {
    const { topicId } = this.expected;
    this.log = null;
    if (topicId === null) return;
    this.log = this.manager.openLog(TOPIC, 0, topicId, this.config, WALL_MS);
  }

  private tick(): void {
    this.expectCompaction();
    this.manager.onCompletions(this.mounted.takeCompletions());
    this.manager.writeQueued();
    this.onTick();
    this.manager.advance(this.nowMs, WALL_MS);
    this.manager.startFlushes();
    this.observe();
  }

  /** Extends the expected compacted range, because a delayed cleaner may start another round. */
  private expectCompaction(): void {
    const { log, manager, expected } = this;
    if (!this.isCompacting) return;
    this.isCompacting = manager.pendingIoCount > 0 || manager.nextDeadlineMs() <= this.nowMs;
    if (!this.isCompacting || log === null) return;
    const end = Math.max(expected.compactedEndOffset, log.segments.active.baseOffset);
    this.cleanedBelow = log.logEndOffset;
    this.expect({ compactedEndOffset: end, compacted: null });
  }

  private onTick(): void {
    this.log?.updateHighWatermark(this.log.writtenEndOffset);
    this.observe();
  }

  private settleUnlessHeld(): void {
    if (!this.disk.isHeld) this.settle();
  }

  private finishPassesUnlessHeld(): void {
    while (!this.disk.isHeld && this.manager.housekeeping.isBusy) this.tick();
  }

  private cleanUp(config: LogConfig, wallMs: number = WALL_MS): void {
    const { log } = this;
    if (log === null) return;
    this.settleUnlessHeld();
    log.requestFlush();
    this.settleUnlessHeld();
    this.expect({ startOffsetMax: log.logEndOffset });
    log.updateConfig(config);
    this.manager.housekeeping.applyRetention(wallMs);
    this.finishPassesUnlessHeld();
    log.updateConfig(this.config);
    this.expect({ startOffsetMax: log.logStartOffset });
  }

  private appendData(options: {
    readonly producerId?: number;
    readonly producerEpoch?: number;
    readonly baseSequence?: number;
    readonly isTransactional?: boolean;
  }): void {
    const builder = new RecordBatchBuilder(options);
    for (let i = 0; i < 2; i++) {
      const key = Buffer.from(`k${this.nextValue % 3}`);
      builder.append(this.timestamp(), key, Buffer.from(`value-${this.nextValue++}`.padEnd(20)));
    }
    this.appendBatch(builder.build(), 'client');
    const { producerId, producerEpoch = 0, baseSequence = 0 } = options;
    if (producerId === undefined) return;
    this.producers.set(producerId, { producerEpoch, baseSequence: baseSequence + 2 });
  }

  private nextBatchOf(producerId: number): NextBatch {
    return this.producers.get(producerId) ?? { producerEpoch: 0, baseSequence: 0 };
  }

  private appendBatch(bytes: Buffer, origin: 'client' | 'coordinator'): void {
    if (this.log === null) return;
    const info: LogAppendInfo = this.log.appendAsLeader(bytes, this.leaderEpoch, WALL_MS, origin);
    if (info.errorCode !== 0) throw new Error(`append: error ${info.errorCode}`);
    const [current, ...older] = this.expected.histories;
    this.expect({ histories: [[...current!, foundBatch(bytes)], ...older] });
  }

  /** Returns a timestamp. Timestamps are unique but not ordered by offset. */
  private timestamp(): number {
    return WALL_MS - 1000 + (this.nextValue % 5) * 10 + this.nextValue;
  }

  private expectCut(kept: History, offset: number): void {
    const { expected } = this;
    this.expect({
      histories: [kept, ...expected.histories],
      flushedEndOffset: Math.min(expected.flushedEndOffset, offset),
      writtenEndOffset: Math.min(expected.writtenEndOffset, offset),
      compacted: null,
    });
  }

  /** Takes the producers' sequences and transaction state from the log, after a truncation or a crash. */
  private forgetProducers(): void {
    const { log } = this;
    if (log === null) return;
    for (const id of [IDEMPOTENT_ID, TRANSACTIONAL_ID]) {
      const entry = log.producers.find(id);
      // A producer never reuses a sequence number within an epoch, because a crash may restore the older batch.
      if (entry === undefined) continue;
      const producerEpoch = entry.producerEpoch + (entry.lastSequence < 0 ? 1 : 0);
      this.producers.set(id, { producerEpoch, baseSequence: entry.lastSequence + 1 });
    }
    const { producerEpoch } = this.nextBatchOf(TRANSACTIONAL_ID);
    this.isTransactionOpen = log.producers.hasOngoingTransaction(TRANSACTIONAL_ID, producerEpoch);
  }

  private expect(changes: Partial<Expectation>): void {
    this.expected = { ...this.expected, ...changes };
    this.note();
  }

  /** Raises the expectation to the offsets that the log reports. Nothing is guaranteed below the log start offset. */
  private observe(): void {
    const { log, expected } = this;
    if (log === null || log.topicId !== expected.topicId) return;
    const { recoveryPoint, writtenEndOffset, logStartOffset } = log;
    this.deletedBelow = Math.max(this.deletedBelow, logStartOffset);
    const flushed = recoveryPoint > logStartOffset ? recoveryPoint : 0;
    const written =
      writtenEndOffset > logStartOffset && log.gapStartOffset < 0 ? writtenEndOffset : 0;
    this.expect({
      flushedEndOffset: Math.max(expected.flushedEndOffset, flushed),
      writtenEndOffset: Math.max(expected.writtenEndOffset, written),
    });
  }

  private note(): void {
    const at = this.disk.operations.length;
    if (this.steps.at(-1)?.at === at) this.steps.pop();
    this.steps.push({ at, expected: this.expected });
  }
}

function foundBatch(bytes: Buffer): FoundBatch {
  const copy = Buffer.from(bytes.subarray(0, batchSizeBytes(bytes, 0)));
  const [firstOffset, last] = [baseOffset(copy, 0), lastOffset(copy, 0)];
  const identity = `${firstOffset}-${last}/${partitionLeaderEpoch(copy, 0)}/${crc(copy, 0)}`;
  return { firstOffset, lastOffset: last, identity, bytes: copy };
}

function topicIdOf(index: number): Uuid {
  // Ids that differ in one character would count as one id and a damaged copy of it.
  return `topic${index}-${index}`.padEnd(22, 'A');
}
