/** DescribeLogDirs lists this broker's log directories and the replicas in them. */

import { getOrMake } from '../../../base/collections/maps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
  DescribeLogDirsResponseDescribeLogDirsResult,
  DescribeLogDirsResponseDescribeLogDirsTopic,
} from '../../../protocol/generated/describe-log-dirs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { MetadataVersion } from '../../core/metadata/features.ts';
import { metadataVersionOf } from '../../core/metadata/image.ts';
import type { Log } from '../../log/log.ts';
import type { LogDirectory } from '../../log/log-directory.ts';
import type { ClusterPorts } from './cluster-ports.ts';

type WantedPartitions = ReadonlyMap<string, ReadonlySet<number>>;

export function handleDescribeLogDirs(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeLogDirsRequest,
): void {
  const wanted = wantedPartitions(request);
  const logsByDirectory = new Map<LogDirectory, Log[]>();
  for (const partition of broker.partitions.values()) {
    const { log } = partition;
    if (log === null) continue;
    if (wanted !== null && !wanted.get(log.topic)?.has(log.partition)) continue;
    add(logsByDirectory, log);
    const move = broker.logs.moves.find(log);
    if (move !== undefined) add(logsByDirectory, move.future);
  }
  const directories = broker.logs.directories.filter(({ isForTopics }) => isForTopics);
  const results = directories.map((directory) =>
    describeDirectory(broker, directory, logsByDirectory.get(directory) ?? []),
  );
  const errorCode = ErrorCode.NONE;
  const response: DescribeLogDirsResponse = { throttleTimeMs: 0, errorCode, results };
  broker.reply(context.ticket, response);
}

function add(logsByDirectory: Map<LogDirectory, Log[]>, log: Log): void {
  getOrMake(logsByDirectory, log.logDirectory, () => []).push(log);
}

/** Returns the requested partitions by topic, or null if all are requested. */
function wantedPartitions(request: DescribeLogDirsRequest): WantedPartitions | null {
  if (request.topics === null) return null;
  const wanted = new Map<string, Set<number>>();
  for (const { topic, partitions } of request.topics) {
    const indexes = wanted.get(topic) ?? new Set();
    for (const index of partitions) indexes.add(index);
    wanted.set(topic, indexes);
  }
  return wanted;
}

function describeDirectory(
  broker: ClusterPorts,
  directory: LogDirectory,
  logs: readonly Log[],
): DescribeLogDirsResponseDescribeLogDirsResult {
  const { path } = directory;
  let isOffline = directory.error !== null;
  let totalBytes = -1;
  let usableBytes = -1;
  if (!isOffline) {
    try {
      totalBytes = broker.disk.totalSpaceBytes(path);
      usableBytes = broker.disk.usableSpaceBytes(path);
    } catch (error) {
      // Report the directory as offline in this response only. It takes a failed write to mark a directory as failed.
      broker.logger.warn(`cannot determine the disk space of log directory ${path}: ${error}`);
      isOffline = true;
      totalBytes = -1;
    }
  }
  return {
    errorCode: isOffline ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE,
    logDir: broker.absoluteLogDirs.get(path) ?? path,
    topics: isOffline ? [] : describeTopics(broker, logs),
    totalBytes,
    usableBytes,
    isCordoned:
      directory.isCordoned && metadataVersionOf(broker.image) >= MetadataVersion.CORDONED_LOG_DIRS,
  };
}

function describeTopics(
  broker: ClusterPorts,
  logs: readonly Log[],
): DescribeLogDirsResponseDescribeLogDirsTopic[] {
  const byName = new Map<string, DescribeLogDirsResponseDescribeLogDirsTopic>();
  for (const log of logs) {
    const topic = getOrMake(byName, log.topic, () => ({ name: log.topic, partitions: [] }));
    // A future replica's lag is relative to the current log's end; a current replica's lag is relative to the high
    // watermark.
    const original = broker.partitions.find(log.topic, log.partition)?.log;
    const isFutureKey = original !== log;
    const wholeEndOffset = isFutureKey ? (original?.logEndOffset ?? 0) : log.highWatermark;
    topic.partitions.push({
      partitionIndex: log.partition,
      partitionSize: log.sizeBytes,
      offsetLag: Math.max(wholeEndOffset - log.logEndOffset, 0),
      isFutureKey,
    });
  }
  return [...byName.values()];
}
