/** Constructor options of `LogManager`. */

import type { BrokerLogger } from '../../../base/logger.ts';
import type { Prng } from '../../../base/prng.ts';
import type { CleanerOptions } from '../cleaner/log-cleaner.ts';
import type { IsHeld } from '../log-directory.ts';
import type { ScrubOptions } from '../repair/scrubber.ts';
import type { Sendfile } from '../sendfile.ts';

export type LogManagerOptions = {
  /** `log.dirs` and `metadata.log.dir`, with the ids from their meta.properties. The directories must exist. */
  readonly directories: readonly {
    readonly path: string;
    readonly directoryId: string;
    readonly isForTopics?: boolean;
    /** The error if the directory is already offline at startup. */
    readonly error?: string | null;
  }[];
  readonly logger: BrokerLogger;
  readonly prng: Prng;
  /** Size limit of the in-memory cache of the newest records (`Tail`), shared by all partitions. Defaults to 12 MiB. */
  readonly tailBytesMax?: number;
  /**
   * Memory limit for reads of older records from disk. It applies once to the reads in flight and once to their cached
   * results, and defaults to 16 MiB. The cache may grow larger when consumer groups read the same data (`ReadCacheSizer`).
   * Buffers that are pooled for later reads (`ReadBuffers`) do not count.
   */
  readonly coldReadBytesMax?: number;
  readonly openFilesMax?: number;
  /**
   * Returns whether a socket is still sending memory that `Log.readToSend` returned. The default always returns true,
   * so the log never reuses such memory.
   */
  readonly isHeld?: IsHeld;
  /** Called to return a Produce request's buffer that the log retained (`LogManager.offer`) and no longer needs. */
  readonly releaseFrame?: (frame: Buffer) => void;
  /** Without this port, `Log.readRange` returns no ranges. */
  readonly sendfile?: Sendfile | undefined;
  /** producer.id.expiration.ms */
  readonly producerIdExpirationMs?: number;
  /** producer.id.expiration.check.interval.ms */
  readonly producerIdExpirationCheckIntervalMs?: number;
  /** log.retention.check.interval.ms */
  readonly retentionCheckIntervalMs?: number;
  /** log.initial.task.delay.ms */
  readonly initialTaskDelayMs?: number;
  /**
   * log.segment.delete.delay.ms. It applies to `-delete` directories found at startup, whose topic config is not known.
   */
  readonly fileDeleteDelayMs?: number;
  /** num.recovery.threads.per.data.dir */
  readonly recoveryThreads?: number;
  /** Whether the disk is in memory, where an fsync costs nothing. */
  readonly isInMemory?: boolean;
  /** log.flush.offset.checkpoint.interval.ms. The same interval applies to the log start offset checkpoint. */
  readonly checkpointIntervalMs?: number;
  /** replica.high.watermark.checkpoint.interval.ms */
  readonly highWatermarkCheckpointIntervalMs?: number;
  readonly cleaner?: CleanerOptions;
  /** The scrubber is off by default. */
  readonly scrub?: ScrubOptions;
  /** odradek.read.trust.ms */
  readonly trustMs?: number;
};
