/**
 * The topic configs that the log store uses, under Kafka's names in camelCase. The caller converts the config strings
 * to this type; the store never parses them.
 *
 * `Number.MAX_SAFE_INTEGER` (or anything larger) stands for Kafka's "never", Long.MAX_VALUE.
 */
export type LogConfig = {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  /** `retention.ms`, or -1 for no limit. */
  readonly retentionMs: number;
  /** `retention.bytes`, or -1 for no limit. */
  readonly retentionBytes: number;
  readonly fileDeleteDelayMs: number;
  readonly flushMessages: number;
  readonly flushMs: number;
  /** `cleanup.policy` contains `delete`. */
  readonly cleanupDelete: boolean;
  /** `cleanup.policy` contains `compact`. */
  readonly cleanupCompact: boolean;
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly deleteRetentionMs: number;
  /** `max.message.bytes`. The cleaner derives its limit on the decompressed size of a batch from it. */
  readonly maxMessageBytes: number;
  /** `max.decompressed.message.bytes` if it is set, which can raise that limit. */
  readonly maxDecompressedMessageBytes: number | null;
  /** `remote.storage.enable`: the log may have records in the remote tier (KIP-405). */
  readonly remoteStorageEnable: boolean;
  readonly remoteLogCopyDisable: boolean;
  readonly remoteLogDeleteOnDisable: boolean;
  /** `remote.copy.lag.ms` and `remote.copy.lag.bytes`: 0 for no delay, and -1 for the limit of the local segments. */
  readonly remoteCopyLagMs: number;
  readonly remoteCopyLagBytes: number;
  /** `local.retention.ms` and `local.retention.bytes`: -1 for no limit, and -2 for the limit of the whole log. */
  readonly localRetentionMs: number;
  readonly localRetentionBytes: number;
};

export const NEVER: number = Number.MAX_SAFE_INTEGER;

/** The defaults of Apache Kafka. */
export const defaultLogConfig: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * 24 * 3600 * 1000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  retentionMs: 7 * 24 * 3600 * 1000,
  retentionBytes: -1,
  fileDeleteDelayMs: 60_000,
  flushMessages: NEVER,
  flushMs: NEVER,
  cleanupDelete: true,
  cleanupCompact: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: NEVER,
  deleteRetentionMs: 24 * 3600 * 1000,
  maxMessageBytes: 1024 * 1024 + 12,
  maxDecompressedMessageBytes: null,
  remoteStorageEnable: false,
  remoteLogCopyDisable: false,
  remoteLogDeleteOnDisable: false,
  remoteCopyLagMs: 0,
  remoteCopyLagBytes: -1,
  localRetentionMs: -2,
  localRetentionBytes: -2,
};

/**
 * The config of a log from startup until the broker has the metadata, which takes as long as the controllers are
 * unavailable. It destroys nothing that the topic's real config may keep: no segment expires, and a log start offset
 * before the first segment is preserved.
 */
export const unknownLogConfig: LogConfig = {
  ...defaultLogConfig,
  cleanupDelete: false,
  retentionMs: -1,
  remoteStorageEnable: true,
};

/**
 * Returns the age at which the active segment rolls. `max.compaction.lag.ms` caps it, because the active segment cannot
 * be compacted (KIP-354).
 */
export function rollAfterMs(config: LogConfig): number {
  const { segmentMs, maxCompactionLagMs } = config;
  const isBounded = config.cleanupCompact && maxCompactionLagMs > 0;
  return isBounded ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs;
}
