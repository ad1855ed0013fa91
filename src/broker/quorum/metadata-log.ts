/**
 * Opens partition 0 of `__cluster_metadata`. The log manager loads, writes, fsyncs and closes it like any other log,
 * but it belongs to the quorum and is not a partition in the image. Its segments are deleted only when a snapshot has
 * moved the log start offset past them.
 */
import { HaltError } from '../../base/halt.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import { METADATA_TOPIC_ID } from '../../base/uuid.ts';
import type { Log } from '../log/log.ts';
import { defaultLogConfig, type LogConfig, NEVER } from '../log/log-config.ts';
import type { LogManager } from '../log/manager/log-manager.ts';
import { MetadataSupport } from '../storage/metadata-support.ts';

/** Returns the log config for `metadata.log.segment.bytes` and `metadata.log.segment.ms`, with retention disabled. */
export function metadataLogConfig(segmentBytes: number, segmentMs: number): LogConfig {
  return {
    ...defaultLogConfig,
    segmentBytes,
    segmentMs,
    cleanupDelete: false,
    cleanupCompact: false,
    retentionMs: -1,
    retentionBytes: -1,
    // Flushing by message count or time is disabled, because the quorum requests an fsync for every batch.
    flushMessages: NEVER,
    flushMs: NEVER,
  };
}

/**
 * Returns the metadata log that `loadAll` found, or creates it. Its directory and the names in it are durable afterwards:
 * a vote can precede the log's first flush, and the previous process may have died before it fsynced a directory.
 */
export function openMetadataLog(
  logs: LogManager,
  config: LogConfig,
  metadataLogDir: string,
  wallMs: number,
): Log {
  const log = logs.openLog(
    CLUSTER_METADATA_TOPIC_NAME,
    0,
    METADATA_TOPIC_ID,
    config,
    wallMs,
    metadataLogDir,
  );
  const { disk } = logs.store;
  writeOrHalt('the metadata log', () => {
    for (const directory of [log.directory, metadataLogDir]) disk.flushDirectorySync(directory);
  });
  return log;
}

/**
 * Runs `write`, and throws a `HaltError` that stops the node if it fails, as Kafka does. The quorum must not act on
 * state, such as a vote, that is not on disk.
 */
export function writeOrHalt(what: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    throw new HaltError(`${what} cannot be written: ${(error as Error).message}`);
  }
}

/**
 * Throws a `HaltError` if batches from the quorum's leader are beyond this release. The node must not store them, or it
 * could not start again. Nor may it keep running without them, on metadata that grows stale.
 */
export function haltIfUnsupported(batches: Buffer): void {
  const { problem } = new MetadataSupport().addAll(batches);
  if (problem === null) return;
  throw new HaltError(
    `the quorum's metadata has ${problem}. The other nodes continue without this one: upgrade it.`,
  );
}

/**
 * Builds the error that halts a node whose metadata log cannot be written. The node's state can no longer be trusted,
 * and Apache Kafka halts in the same case.
 */
export function metadataLogFailed(why: string): HaltError {
  return new HaltError(`the metadata log cannot be written: ${why}`);
}
