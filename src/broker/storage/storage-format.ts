/**
 * Formats and opens a node's log directories, like Apache Kafka's storage tool (Formatter) and server startup
 * (KafkaRaftServer.initializeLogDirs).
 *
 * The metadata log directory is formatted first, and `meta.properties` is the last file written in each directory.
 * After a crash, a directory is therefore either complete or formatted again. Startup fails if the metadata log
 * directory lacks `meta.properties` while another directory has one: its disk was replaced, and starting would lose the
 * cluster's metadata.
 */

import { CLUSTER_METADATA_TOPIC_NAME } from '../../base/internal-topics.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { orElse } from '../../base/or-else.ts';
import type { Prng } from '../../base/prng.ts';
import { storedText } from '../../base/text/decode-text.ts';
import { isUuid, randomUuid, type Uuid } from '../../base/uuid.ts';
import { bootstrapFeatureLevels, MetadataVersion } from '../core/metadata/features.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import {
  SUPPORTED_KRAFT_VERSIONS,
  type Voter,
  type VoterEndpoint,
} from '../core/raft/voters/voter-set.ts';
import type { Disk } from '../log/disk.ts';
import {
  correctFlippedBit,
  formatMetaProperties,
  META_PROPERTIES_FILE,
  type MetaProperties,
  matchesChecksum,
  parseMetaProperties,
} from './meta-properties.ts';
import { describeIncompleteSnapshot, findShortFile } from './saved-snapshot.ts';
import {
  decodeSnapshot,
  encodeBootstrapCheckpoint,
  encodeSnapshot,
  isSoundSnapshot,
  snapshotFileName,
} from './snapshot-file.ts';

export const METADATA_PARTITION_DIRECTORY: string = `${CLUSTER_METADATA_TOPIC_NAME}-0`;
export const BOOTSTRAP_CHECKPOINT_FILE = 'bootstrap.checkpoint';
const LOST_IDS =
  'Restore the file from a backup, or replace the disk as docs/operating/backup.md describes.';

export type StorageOptions = {
  readonly nodeId: number;
  /** The log directories, as absolute paths. */
  readonly logDirs: readonly string[];
  /** `metadata.log.dir`, or the first of `logDirs`. It need not be one of `logDirs`. */
  readonly metadataLogDir: string;
  /** The cluster id. If null, a new cluster gets a random one. Directories with a different id are rejected. */
  readonly clusterId: string | null;
  /** Whether to format a new node automatically. If false, unformatted storage is rejected, as in Apache Kafka. */
  readonly formatsNew: boolean;
  /**
   * This node's controller endpoint if it is to be the only voter of a new dynamic quorum (the tool's `--standalone`).
   * Null for a broker, or for a static quorum (`controller.quorum.voters`).
   */
  readonly standaloneVoter: VoterEndpoint | null;
  /** The `metadata.version` of a new cluster. Default: the latest. */
  readonly metadataVersion?: number;
};

export type Storage = {
  readonly clusterId: string;
  readonly directoryIdByLogDir: ReadonlyMap<string, Uuid>;
  /** The unusable directories, with the reason. They stay offline until the next startup. */
  readonly errorByLogDir: ReadonlyMap<string, string>;
  readonly metadataLogDir: string;
  readonly metadataDirectoryId: Uuid;
  /** The directories that `openStorage` formatted. */
  readonly formattedLogDirs: readonly string[];
};

/** The log directories do not match the configuration. The message is meant for the user. */
export class StorageError extends Error {}

/** A log directory belongs to a node with another id. */
export class NodeIdError extends StorageError {
  readonly storedId: number;

  constructor(path: string, storedId: number, nodeId: number) {
    super(`${path} has node.id=${storedId}, but this node's id is ${nodeId}`);
    this.storedId = storedId;
  }
}

/** The metadata needs a later Kafka release than the one that the node imitates. */
export class NewerDataError extends StorageError {
  /** The message without its advice. */
  readonly problem: string;

  constructor(problem: string) {
    super(
      `${problem}: use --memory or a new data directory, or start without --kafka-version (odradek.kafka.version).`,
    );
    this.problem = problem;
  }
}

/** The initial content of a new log directory. */
export type LogDirFormat = {
  readonly bootstrapRecords: readonly MetadataRecord[];
  /** The initial voters of a dynamic quorum. Null if the directory stores no voter set. */
  readonly voters: readonly Voter[] | null;
};

/** Formats the new directories and opens the others. Throws a `StorageError` if they are inconsistent. */
export function openStorage(
  disk: Disk,
  options: StorageOptions,
  prng: Prng,
  wallMs: number,
): Storage {
  const { nodeId, metadataLogDir, standaloneVoter } = options;
  const logDirs = allLogDirs(options);
  const errorByLogDir = new Map<string, string>();
  const found = readAllMetaProperties(disk, logDirs, (logDir, error) => {
    if (logDir === metadataLogDir) throw error;
    errorByLogDir.set(logDir, error.message);
  });
  const usable = options.logDirs.filter((logDir) => !errorByLogDir.has(logDir));
  verify(disk, { ...options, logDirs: usable }, found);
  if (found.size === 0 && !options.formatsNew) {
    throw new StorageError(
      `${metadataLogDir}/${META_PROPERTIES_FILE} is missing: the log directories of a ` +
        'cluster node must be formatted before startup. Run format first (odradek format --help). ' +
        'After a disk replacement, run `odradek format -t CLUSTER_ID -c FILE --no-initial-controllers`',
    );
  }
  const [first] = found.values();
  const clusterId = first?.clusterId ?? options.clusterId ?? randomUuid(prng);
  const directoryIdByLogDir = new Map<string, Uuid>();
  const formattedLogDirs: string[] = [];
  for (const logDir of logDirs) {
    if (errorByLogDir.has(logDir)) continue;
    const directoryId = found.get(logDir)?.directoryId ?? randomUuid(prng);
    directoryIdByLogDir.set(logDir, directoryId);
    const properties: MetaProperties = { clusterId, nodeId, directoryId };
    try {
      if (!found.has(logDir)) {
        const isVoter = logDir === metadataLogDir && standaloneVoter !== null;
        const voters = isVoter ? [newVoter(nodeId, directoryId, standaloneVoter)] : null;
        const format = { bootstrapRecords: bootstrapRecords(options.metadataVersion), voters };
        formatLogDir(disk, logDir, properties, format, wallMs);
        formattedLogDirs.push(logDir);
      } else if (found.get(logDir)!.directoryId === null) {
        writeMetaProperties(disk, logDir, properties, wallMs);
      }
    } catch (error) {
      if (logDir === metadataLogDir) throw error;
      directoryIdByLogDir.delete(logDir);
      errorByLogDir.set(logDir, (error as Error).message);
    }
  }
  if (options.logDirs.every((logDir) => errorByLogDir.has(logDir))) {
    throw new StorageError(
      `no log directory can be used: ${[...errorByLogDir.values()].join('; ')}`,
    );
  }
  return {
    clusterId,
    directoryIdByLogDir,
    errorByLogDir,
    metadataLogDir,
    metadataDirectoryId: directoryIdByLogDir.get(metadataLogDir)!,
    formattedLogDirs,
  };
}

/** Formats the directories that are new, and returns them. */
export function formatLogDirs(
  disk: Disk,
  options: Pick<StorageOptions, 'nodeId' | 'logDirs' | 'metadataLogDir'> & {
    readonly clusterId: string;
    /** Whether to fail, without any change, if a directory is already formatted. */
    readonly refusesFormatted: boolean;
  },
  format: LogDirFormat,
  directoryIdFor: (logDir: string) => Uuid,
  wallMs: number,
): string[] {
  const { nodeId, clusterId, metadataLogDir } = options;
  const logDirs = allLogDirs(options);
  const found = readAllMetaProperties(disk, logDirs, (_logDir, error) => {
    throw error;
  });
  verifyEach(options, found);
  const [formatted] = found.keys();
  if (formatted !== undefined && options.refusesFormatted) {
    throw new StorageError(
      `Log directory ${formatted} is already formatted. Use --ignore-formatted to ignore this ` +
        'directory and format the others.',
    );
  }
  const fresh = logDirs.filter((logDir) => !found.has(logDir));
  verifyNoNestedLogDirs(disk, fresh);
  for (const logDir of fresh) {
    const properties = { clusterId, nodeId, directoryId: directoryIdFor(logDir) };
    const voters = logDir === metadataLogDir ? format.voters : null;
    formatLogDir(disk, logDir, properties, { ...format, voters }, wallMs);
  }
  return fresh;
}

/** Returns all directories, with the metadata log directory first. */
export function allLogDirs({
  logDirs,
  metadataLogDir,
}: Pick<StorageOptions, 'logDirs' | 'metadataLogDir'>): string[] {
  return [...new Set([metadataLogDir, ...logDirs])];
}

export function newVoter(voterId: number, voterDirectoryId: Uuid, endpoint: VoterEndpoint): Voter {
  return {
    voterId,
    voterDirectoryId,
    endpoints: [{ ...endpoint }],
    kRaftVersionFeature: SUPPORTED_KRAFT_VERSIONS,
  };
}

/** Returns the records that the storage tool writes to the `bootstrap.checkpoint` of a new cluster. */
export function bootstrapRecords(
  metadataVersion: number = MetadataVersion.LATEST,
): MetadataRecord[] {
  return bootstrapFeatureLevels(metadataVersion).map(([name, featureLevel]) => ({
    kind: 'FeatureLevelRecord',
    name,
    featureLevel,
  }));
}

/**
 * Returns the records that initialize an empty metadata log: those of `bootstrap.checkpoint`, or the defaults of
 * `metadataVersion`. A node that has metadata passes a logger, to which a damaged file is reported instead of failing
 * startup.
 */
export function readBootstrapRecords(
  disk: Disk,
  metadataLogDir: string,
  logger: BrokerLogger | null = null,
  metadataVersion: number = MetadataVersion.LATEST,
): MetadataRecord[] {
  const path = `${metadataLogDir}/${BOOTSTRAP_CHECKPOINT_FILE}`;
  const content = disk.readFile(path);
  if (content === null) return bootstrapRecords(metadataVersion);
  const bootstrap = decodeSnapshot(content);
  if (bootstrap !== null) return bootstrap.records;
  if (logger === null) {
    throw new StorageError(
      `${path} is damaged. Copy it from another controller, or empty the directory and format it again.`,
    );
  }
  // An intact file has records of a newer release.
  if (!isSoundSnapshot(content))
    logger.warn(`${path} is damaged. Only a new cluster needs the file, so you can remove it.`);
  return [];
}

/**
 * Reads each directory's `meta.properties`. If one is unreadable, the node runs with that directory offline, as Apache
 * Kafka does (MetaPropertiesEnsemble). Only the metadata log directory is indispensable.
 */
function readAllMetaProperties(
  disk: Disk,
  logDirs: readonly string[],
  onUnreadable: (logDir: string, error: StorageError) => void,
): Map<string, MetaProperties> {
  const found = new Map<string, MetaProperties>();
  for (const logDir of logDirs) {
    try {
      const properties = readMetaProperties(disk, logDir);
      if (properties !== null) found.set(logDir, properties);
    } catch (error) {
      onUnreadable(logDir, new StorageError((error as Error).message));
    }
  }
  return found;
}

/**
 * Reads a directory's `meta.properties`. Returns null if there is none, and throws a `StorageError` if it is invalid.
 */
export function readMetaProperties(disk: Disk, logDir: string): MetaProperties | null {
  const path = `${logDir}/${META_PROPERTIES_FILE}`;
  const content = disk.readFile(path);
  if (content === null) return null;
  const properties = parseMetaProperties(storedText(content));
  if (properties === null) {
    throw new StorageError(`${path} is not a meta.properties file of version 1. ${LOST_IDS}`);
  }
  if (properties.directoryId !== null && !isUuid(properties.directoryId)) {
    throw new StorageError(`${path} has the invalid directory.id ${properties.directoryId}`);
  }
  return properties;
}

/**
 * Compares a directory's `meta.properties` with its checksum, and corrects a flipped bit. Returns a warning, or null. An
 * operator may have edited the file, so any other difference is accepted, and so is the configured `nodeId`.
 */
export function checkMetaProperties(disk: Disk, logDir: string, nodeId: number): string | null {
  const path = `${logDir}/${META_PROPERTIES_FILE}`;
  // If the read fails, `openStorage` reads the file again, and reports a directory that cannot be used.
  const content = orElse(() => disk.readFile(path), null);
  if (content === null || matchesChecksum(storedText(content))) return null;
  const corrected = correctFlippedBit(content);
  if (corrected === null || parseMetaProperties(String(corrected))?.nodeId !== nodeId)
    return (
      `${path} does not match its checksum. If you have edited the file, remove the line with #crc32c. ` +
      `Otherwise it is damaged. ${LOST_IDS}`
    );
  disk.writeFileAtomic(path, corrected, true);
  return `${path} is damaged in one bit; correcting it from its checksum.`;
}

/** Checks that all directories have this node's id, the same cluster id, and distinct directory ids. */
function verifyEach(
  options: Pick<StorageOptions, 'nodeId' | 'clusterId'>,
  found: ReadonlyMap<string, MetaProperties>,
): void {
  const logDirByDirectoryId = new Map<Uuid, string>();
  const [first] = found;
  for (const [logDir, properties] of found) {
    const path = `${logDir}/${META_PROPERTIES_FILE}`;
    if (properties.nodeId !== options.nodeId)
      throw new NodeIdError(path, properties.nodeId, options.nodeId);
    const expected = options.clusterId ?? first![1].clusterId;
    if (properties.clusterId !== expected) {
      const actual = `${path} has cluster.id=${properties.clusterId}`;
      throw new StorageError(`${actual}, but the cluster's id is ${expected}`);
    }
    const { directoryId } = properties;
    if (directoryId === null) continue;
    const same = logDirByDirectoryId.get(directoryId);
    if (same !== undefined) {
      throw new StorageError(`${same} and ${logDir} have the same directory.id ${directoryId}`);
    }
    logDirByDirectoryId.set(directoryId, logDir);
  }
}

function verify(
  disk: Disk,
  options: StorageOptions,
  found: ReadonlyMap<string, MetaProperties>,
): void {
  const { metadataLogDir } = options;
  verifyEach(options, found);
  const [first] = found;
  if (found.size > 0 && !found.has(metadataLogDir)) {
    throw new StorageError(
      `${metadataLogDir}/${META_PROPERTIES_FILE} is missing, though ${first![0]} is formatted: ` +
        'check that metadata.log.dir is the directory that this node used before',
    );
  }
  const incomplete = found.size === 0 ? describeIncompleteSnapshot(disk, metadataLogDir) : null;
  if (incomplete !== null) throw new StorageError(incomplete);
  const short = findShortFile(disk, metadataLogDir);
  if (short !== null) throw new StorageError(`${metadataLogDir}/${short.path} ${short.problem}`);
  const metadataPartition = `${metadataLogDir}/${METADATA_PARTITION_DIRECTORY}`;
  if (found.size === 0 && disk.exists(metadataPartition)) {
    const hasLog = disk
      .list(metadataPartition)
      .some((file) => file.name.endsWith('.log') && !file.isBrokenLink);
    if (hasLog) {
      throw new StorageError(
        `${metadataPartition} has a log, but ${metadataLogDir}/${META_PROPERTIES_FILE} is missing. ${LOST_IDS}`,
      );
    }
  }
  if (found.size === 0) verifyNoNestedLogDirs(disk, options.logDirs);
  for (const logDir of options.logDirs) {
    const path = `${logDir}/${METADATA_PARTITION_DIRECTORY}`;
    if (logDir !== metadataLogDir && disk.exists(path)) {
      throw new StorageError(`${path} is outside the metadata log directory ${metadataLogDir}`);
    }
  }
}

/**
 * Throws a `StorageError` if a log directory contains the log directories of other nodes. A subdirectory such as
 * `broker-1` would be mistaken for partition 1 of topic `broker`.
 */
function verifyNoNestedLogDirs(disk: Disk, logDirs: readonly string[]): void {
  for (const logDir of logDirs.filter((it) => disk.exists(it))) {
    for (const { name, isDirectory } of disk.list(logDir)) {
      if (!isDirectory || !disk.exists(`${logDir}/${name}/${META_PROPERTIES_FILE}`)) continue;
      throw new StorageError(
        `${logDir} contains the data directories of other nodes, such as ${name}: ` +
          'if they belong to a local cluster, start it with --brokers',
      );
    }
  }
}

function formatLogDir(
  disk: Disk,
  logDir: string,
  properties: MetaProperties,
  format: LogDirFormat,
  wallMs: number,
): void {
  disk.makeDirectory(logDir);
  const bootstrap = encodeBootstrapCheckpoint(format.bootstrapRecords, wallMs);
  disk.writeFileAtomic(`${logDir}/${BOOTSTRAP_CHECKPOINT_FILE}`, bootstrap, true);
  if (format.voters !== null) writeInitialVoters(disk, logDir, format.voters, wallMs);
  writeMetaProperties(disk, logDir, properties, wallMs);
}

export function writeInitialVoters(
  disk: Disk,
  logDir: string,
  voters: readonly Voter[],
  wallMs: number,
): void {
  const directory = `${logDir}/${METADATA_PARTITION_DIRECTORY}`;
  disk.makeDirectory(directory);
  const snapshot = encodeSnapshot({
    endOffset: 0,
    quorumEpoch: 0,
    lastContainedLogTimestampMs: wallMs,
    kraftVersion: SUPPORTED_KRAFT_VERSIONS.maxSupportedVersion,
    voters,
    records: [],
    metadataVersion: 0,
    wallMs,
  });
  disk.writeFileAtomic(`${directory}/${snapshotFileName(0, 0)}`, snapshot, true);
  disk.flushDirectorySync(logDir);
}

function writeMetaProperties(
  disk: Disk,
  logDir: string,
  properties: MetaProperties,
  wallMs: number,
): void {
  const content = Buffer.from(formatMetaProperties(properties, wallMs));
  disk.writeFileAtomic(`${logDir}/${META_PROPERTIES_FILE}`, content, true);
}
