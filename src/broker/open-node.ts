/**
 * Loads a node's state from disk before its first tick: the log directories, every log, the latest metadata snapshot
 * and the metadata log after it. Loading is synchronous. It throws a StorageError with a message for the user if the
 * directories do not match the config.
 */

import { TRANSACTION_STATE_TOPIC_NAME } from '../base/internal-topics.ts';
import type { BrokerLogger } from '../base/logger.ts';
import type { Prng } from '../base/prng.ts';
import { ZERO_UUID } from '../base/uuid.ts';
import { DEFAULT_PORT, type Listener } from '../protocol/config/endpoints.ts';
import { memoryLimits } from './connections/memory-limits.ts';
import type { KafkaConfig } from './core/config/kafka-config.ts';
import { latestMetadataVersion } from './core/metadata/features.ts';
import type { RaftOptions } from './core/raft/raft-command.ts';
import { DEFAULT_KRAFT_VERSIONS, type VoterEndpoint } from './core/raft/voters/voter-set.ts';
import { NeededReceipts } from './core/transaction/needed-receipts.ts';
import { parseCleanShutdown } from './log/checkpoints.ts';
import type { CleanerOptions } from './log/cleaner/log-cleaner.ts';
import type { Disk } from './log/disk.ts';
import { CLEAN_SHUTDOWN_FILE } from './log/file-names.ts';
import type { Log } from './log/log.ts';
import { unknownLogConfig } from './log/log-config.ts';
import { LogManager } from './log/manager/log-manager.ts';
import type { LogManagerOptions } from './log/manager/log-manager-options.ts';
import { freeDeletedLogs } from './log/recovery/deleted-logs.ts';
import type { ScrubOptions } from './log/repair/scrubber.ts';
import { COMMITTED_OFFSET_FILE } from './quorum/committed-offset-file.ts';
import { metadataLogConfig, openMetadataLog } from './quorum/metadata-log.ts';
import type { QuorumOptions } from './quorum/quorum-host.ts';
import { checkMetadata, findUnsupported, type MetadataCheck } from './storage/metadata-check.ts';
import { recoverMetadata } from './storage/metadata-repair.ts';
import {
  describeRemovedLogs,
  findRemovedLogs,
  isMetadataRemoved,
} from './storage/removed-metadata.ts';
import { epochToClaim, recallShortLogs, saveShortLogs } from './storage/short-logs.ts';
import {
  allLogDirs,
  checkMetaProperties,
  METADATA_PARTITION_DIRECTORY,
  NewerDataError,
  newVoter,
  openStorage,
  type Storage,
  StorageError,
  writeInitialVoters,
} from './storage/storage-format.ts';

export type OpenNode = {
  readonly storage: Storage;
  readonly logs: LogManager;
  /** Partition 0 of `__cluster_metadata`. */
  readonly metadataLog: Log;
  readonly quorumOptions: QuorumOptions;
  /** The broker epoch of the last clean shutdown, or -1 if it was not clean or records may have been lost since. */
  readonly previousBrokerEpoch: number;
  /** The broker epoch in the clean shutdown markers of all log directories, or -1. */
  readonly cleanBrokerEpoch: number;
};

/** Tells the logs whether unsent responses still reference a buffer, and lets them release request frames. */
export type FrameMemory = Required<Pick<LogManagerOptions, 'isHeld' | 'releaseFrame'>> &
  Pick<LogManagerOptions, 'sendfile'>;

export function openNode(
  disk: Disk,
  config: KafkaConfig,
  prng: Prng,
  logger: BrokerLogger,
  nowMs: number,
  wallMs: number,
  memory: FrameMemory,
): OpenNode {
  const controllerEndpoint = controllerEndpointOf(config);
  const isDynamic = config.quorumVoters.length === 0;
  let check = checkSupportedMetadata(disk, config);
  for (const logDir of config.logDirs) freeDeletedLogs(disk, logDir, logger);
  checkIds(disk, config, logger);
  const storage = openStorage(
    disk,
    {
      nodeId: config.nodeId,
      logDirs: config.logDirs,
      metadataLogDir: config.metadataLogDir,
      clusterId: config.nullableString('odradek.cluster.id'),
      formatsNew: mayFormat(config),
      standaloneVoter: isDynamic && config.isAlone ? controllerEndpoint : null,
      metadataVersion: latestMetadataVersion(config.kafkaRelease),
    },
    prng,
    wallMs,
  );
  for (const logDir of storage.formattedLogDirs) {
    const place = config.boolean('odradek.memory') ? 'memory' : logDir;
    logger.info(`formatted ${place} for cluster ${storage.clusterId}`);
  }
  if (config.isStandalone && acceptRemovals(disk, config, storage, logger, wallMs))
    check = checkSupportedMetadata(disk, config);
  if (check !== null) recoverMetadata(disk, storage.metadataLogDir, check, config.isAlone, logger);
  const logs = openLogs(disk, config, storage, prng.split(), logger, memory);
  // The clean shutdown markers must be read first, because loading the logs removes them.
  const liveLogDirs = config.logDirs.filter((logDir) => !storage.errorByLogDir.has(logDir));
  const cleanBrokerEpoch = readPreviousBrokerEpoch(disk, liveLogDirs);
  logs.loadAll(nowMs, wallMs, () => unknownLogConfig);
  const losses = recallShortLogs(logs);
  saveShortLogs(logs.store, losses);
  const previousBrokerEpoch = epochToClaim(cleanBrokerEpoch, losses, logger);
  const metadataDirectory = logs.directories.find(({ path }) => path === storage.metadataLogDir);
  if (metadataDirectory !== undefined && metadataDirectory.error !== null) {
    throw new StorageError(
      `the metadata log directory ${metadataDirectory.path} cannot be read: ` +
        metadataDirectory.error,
    );
  }
  const log = openMetadataLog(
    logs,
    metadataLogConfig(
      config.int('metadata.log.segment.bytes'),
      config.long('metadata.log.segment.ms'),
    ),
    storage.metadataLogDir,
    wallMs,
  );
  const quorumOptions = {
    raft: raftOptions(config, storage, controllerEndpoint),
    maxRecordBytesBetweenSnapshots: config.long('metadata.log.max.record.bytes.between.snapshots'),
    maxSnapshotIntervalMs: config.long('metadata.log.max.snapshot.interval.ms'),
    maxRetentionBytes: config.long('metadata.max.retention.bytes'),
    maxRetentionMs: config.long('metadata.max.retention.ms'),
  };
  return { storage, logs, metadataLog: log, quorumOptions, previousBrokerEpoch, cleanBrokerEpoch };
}

/** Runs before the first write, so that the release that wrote unsupported metadata finds its directories unchanged. */
function checkSupportedMetadata(disk: Disk, config: KafkaConfig): MetadataCheck | null {
  const { metadataLogDir, isController, kafkaRelease } = config;
  const check = checkMetadata(disk, metadataLogDir, false);
  const unsupported = findUnsupported(disk, metadataLogDir, check, isController);
  if (unsupported !== null) {
    throw new StorageError(
      `${unsupported}. No data was changed: run the release that wrote it, or a newer Odradek.`,
    );
  }
  if (kafkaRelease === null) return check;
  const tooNew = findUnsupported(disk, metadataLogDir, check, isController, (support) =>
    support.problemFor(kafkaRelease),
  );
  if (tooNew !== null) throw new NewerDataError(`${tooNew}. No data was changed`);
  return check;
}

/** Lets a standalone node continue without metadata that a user has removed. Returns whether it has changed a file. */
function acceptRemovals(
  disk: Disk,
  config: KafkaConfig,
  { metadataLogDir, metadataDirectoryId }: Storage,
  logger: BrokerLogger,
  wallMs: number,
): boolean {
  const logDirs = allLogDirs(config);
  // The directory may belong to a cluster's node, whose peers have the records.
  if (disk.exists(`${metadataLogDir}/${METADATA_PARTITION_DIRECTORY}/${COMMITTED_OFFSET_FILE}`))
    return false;
  const outdated = findRemovedLogs(disk, logDirs);
  if (outdated.length > 0) logger.error(describeRemovedLogs(logDirs));
  for (const path of outdated) disk.remove(path);
  if (!isMetadataRemoved(disk, metadataLogDir)) return outdated.length > 0;
  logger.error(
    `${metadataLogDir}/${METADATA_PARTITION_DIRECTORY} is missing or empty, so all topics, configs and ACLs are lost. ` +
      'Startup continues without them, and keeps the remaining partitions as stray directories.',
  );
  const voter = newVoter(config.nodeId, metadataDirectoryId, controllerEndpointOf(config)!);
  writeInitialVoters(disk, metadataLogDir, [voter], wallMs);
  return true;
}

function checkIds(disk: Disk, config: KafkaConfig, logger: BrokerLogger): void {
  for (const logDir of allLogDirs(config)) {
    const warning = checkMetaProperties(disk, logDir, config.nodeId);
    if (warning !== null) logger.warn(warning);
  }
}

/**
 * Returns whether the node may format new directories automatically. In a cluster of several nodes it needs the cluster
 * id and the initial voters: without `controller.quorum.voters`, a controller cannot know whether it is one of them.
 */
function mayFormat(config: KafkaConfig): boolean {
  if (config.isAlone) return true;
  const isClusterKnown = config.nullableString('odradek.cluster.id') !== null;
  return isClusterKnown && (config.quorumVoters.length > 0 || !config.isController);
}

function raftOptions(
  config: KafkaConfig,
  storage: Storage,
  controllerEndpoint: VoterEndpoint | null,
): RaftOptions {
  // All controller listeners are advertised: while the quorum migrates to a new listener, voters use both.
  const [, ...others] = config.advertisedControllerListeners.map(endpointOf);
  const listeners = controllerEndpoint === null ? [] : [controllerEndpoint, ...others];
  const listenerName = config.controllerListenerNames[0] ?? 'CONTROLLER';
  return {
    clusterId: storage.clusterId,
    nodeId: config.nodeId,
    directoryId: storage.metadataDirectoryId,
    canBecomeVoter: config.isController,
    listeners,
    listenerName,
    staticVoters: config.quorumVoters.map(({ id, host, port }) => ({
      voterId: id,
      voterDirectoryId: ZERO_UUID,
      endpoints: [{ name: listenerName, host, port }],
      kRaftVersionFeature: DEFAULT_KRAFT_VERSIONS,
    })),
    bootstrapServers: config.quorumBootstrapServers.map(({ host, port }) => ({
      name: listenerName,
      host,
      port,
    })),
    electionTimeoutMs: config.int('controller.quorum.election.timeout.ms'),
    electionBackoffMaxMs: config.int('controller.quorum.election.backoff.max.ms'),
    fetchTimeoutMs: config.int('controller.quorum.fetch.timeout.ms'),
    requestTimeoutMs: config.int('controller.quorum.request.timeout.ms'),
    retryBackoffMs: config.int('controller.quorum.retry.backoff.ms'),
    fetchMaxBytes: config.int('controller.quorum.fetch.max.bytes'),
    fetchSnapshotMaxBytes: config.int('controller.quorum.fetch.snapshot.max.bytes'),
    autoJoin: config.boolean('controller.quorum.auto.join.enable'),
    bootstrapsUnanimously: config.boolean('odradek.quorum.bootstrap.unanimous'),
    usesStaticEndpoints: config.boolean('odradek.quorum.static.endpoints'),
    isAlone: config.isAlone,
  };
}

function openLogs(
  disk: Disk,
  config: KafkaConfig,
  storage: Storage,
  prng: Prng,
  logger: BrokerLogger,
  memory: FrameMemory,
): LogManager {
  const logs = new LogManager(disk, {
    directories: [
      ...[...storage.directoryIdByLogDir].map(([path, directoryId]) => ({
        path,
        directoryId,
        isForTopics: config.logDirs.includes(path),
        error: null,
      })),
      ...[...storage.errorByLogDir].map(([path, error]) => ({
        path,
        directoryId: ZERO_UUID,
        isForTopics: true,
        error,
      })),
    ],
    logger,
    prng,
    ...memory,
    tailBytesMax: config.long('odradek.tail.bytes'),
    coldReadBytesMax: memoryLimits(config).coldReadBytes,
    producerIdExpirationMs: config.int('producer.id.expiration.ms'),
    producerIdExpirationCheckIntervalMs: config.int('producer.id.expiration.check.interval.ms'),
    retentionCheckIntervalMs: config.long('log.retention.check.interval.ms'),
    initialTaskDelayMs: config.long('log.initial.task.delay.ms'),
    fileDeleteDelayMs: config.long('log.segment.delete.delay.ms'),
    recoveryThreads: config.int('num.recovery.threads.per.data.dir'),
    checkpointIntervalMs: config.int('log.flush.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointIntervalMs: config.long('replica.high.watermark.checkpoint.interval.ms'),
    isInMemory: config.boolean('odradek.memory'),
    cleaner: cleanerOptionsOf(config),
    scrub: scrubOptionsOf(config),
    trustMs: config.long('odradek.read.trust.ms'),
  });
  logs.cordon(config.list('cordoned.log.dirs'));
  return logs;
}

function scrubOptionsOf(config: KafkaConfig): ScrubOptions {
  const isInMemory = config.boolean('odradek.memory');
  return {
    bytesPerSecond: isInMemory ? 0 : config.long('odradek.scrub.bytes.per.second'),
    intervalMs: config.long('odradek.scrub.interval.ms'),
  };
}

export function cleanerOptionsOf(config: KafkaConfig): CleanerOptions {
  return {
    isEnabled: config.boolean('log.cleaner.enable') && config.int('log.cleaner.threads') > 0,
    backoffMs: config.long('log.cleaner.backoff.ms'),
    dedupeBufferBytes: config.long('log.cleaner.dedupe.buffer.size'),
    loadFactor: config.double('log.cleaner.io.buffer.load.factor'),
    ioBufferBytes: config.int('log.cleaner.io.buffer.size'),
    bytesPerSecondMax: config.double('log.cleaner.io.max.bytes.per.second'),
    pinsOf: (topic) => (topic === TRANSACTION_STATE_TOPIC_NAME ? new NeededReceipts() : undefined),
  };
}

/**
 * Returns the endpoint at which other controllers reach this one, or null on a broker-only node. A node without a
 * controller listener is the only voter of its quorum. Its endpoint then has the first listener's port plus one, where
 * Apache Kafka's controller usually listens if it is started on the same data directory.
 */
export function controllerEndpointOf(config: KafkaConfig): VoterEndpoint | null {
  if (!config.isController) return null;
  const [own] = config.advertisedControllerListeners;
  if (own !== undefined) return endpointOf(own);
  const [listener] = config.advertisedListeners;
  const name = config.controllerListenerNames[0] ?? 'CONTROLLER';
  return {
    name,
    host: listener?.host ?? 'localhost',
    port: (listener?.port || DEFAULT_PORT) + 1,
  };
}

function endpointOf({ name, host, port }: Listener): VoterEndpoint {
  return { name, host, port };
}

/**
 * Returns the broker epoch from the clean shutdown files if every online log directory has one and they agree, and
 * otherwise -1 (LogManager.readBrokerEpochFromCleanShutdownFiles).
 */
function readPreviousBrokerEpoch(disk: Disk, logDirs: readonly string[]): number {
  const epochs = logDirs.map((logDir) =>
    parseCleanShutdown(disk.readFile(`${logDir}/${CLEAN_SHUTDOWN_FILE}`)),
  );
  const [first = null] = epochs;
  return first !== null && epochs.every((it) => it === first) ? first : -1;
}
