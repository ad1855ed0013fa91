/** Loads the logs of a stopped broker. */
import type { BrokerLogger } from '../../../base/logger.ts';
import { Prng } from '../../../base/prng.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import type { MetadataRecord } from '../../core/metadata/metadata-record.ts';
import type { Disk } from '../../log/disk.ts';
import { isBrokenLinkError } from '../../log/foreign-entries.ts';
import type { Log } from '../../log/log.ts';
import { unknownLogConfig } from '../../log/log-config.ts';
import { LogManager } from '../../log/manager/log-manager.ts';
import { addLostSegment } from '../../log/soundness/lost-start.ts';
import type { SuspectedLoss } from '../../log/state/log-store.ts';
import { readMetadataLogSync } from '../../quorum/metadata-log-reader.ts';
import { MetadataSnapshots } from '../../quorum/metadata-snapshots.ts';
import { StorageError } from '../../storage/storage-format.ts';

/**
 * The wall-clock time that log recovery sees. At time 0 no producer or segment has expired, so the result depends only
 * on the files.
 */
const WALL_MS = 0;

/** Runs log recovery as startup does. A topic counts as compacted or tiered if the directory's metadata says that it ever was. */
export function loadLogs(
  disk: Disk,
  directory: string,
  logger: BrokerLogger,
): { readonly manager: LogManager; readonly losses: readonly SuspectedLoss[] } {
  const directories = [{ path: directory, directoryId: ZERO_UUID }];
  const manager = new LogManager(disk, { directories, logger, prng: new Prng(1) });
  const losses = manager.loadAll(0, WALL_MS, () => unknownLogConfig);
  const logs = [...manager.logs()];
  const metadataLog = logs.find(({ isMetadataLog }) => isMetadataLog);
  if (metadataLog === undefined) return { manager, losses };
  const { compacted, tiered } = readTopicKinds(metadataLog, logger);
  for (const log of logs) {
    if (compacted.has(log.topic)) log.setConfig({ ...log.config, cleanupCompact: true });
    if (log.missing.lacksFirstSegments && tiered?.has(log.topic) === false)
      addLostSegment(log, log.logStartOffset);
  }
  return { manager, losses };
}

/** `tiered` is null if the metadata cannot be read to its end. */
type TopicKinds = { readonly compacted: Set<string>; readonly tiered: Set<string> | null };

function readTopicKinds(log: Log, logger: BrokerLogger): TopicKinds {
  const [compacted, tiered] = [new Set<string>(), new Set<string>()];
  const see = (records: readonly MetadataRecord[]): void => {
    for (const it of records) {
      if (it.kind !== 'ConfigRecord' || it.resourceType !== ConfigResourceType.TOPIC) continue;
      if (it.name === 'cleanup.policy' && it.value?.includes('compact'))
        compacted.add(it.resourceName);
      if (it.name === 'remote.storage.enable') tiered.add(it.resourceName);
    }
  };
  try {
    const snapshot = new MetadataSnapshots(log.store.disk, log.directory).loadLatest();
    see(snapshot?.records ?? []);
    for (const { records } of readMetadataLogSync(log, snapshot?.endOffset ?? 0)) see(records);
  } catch (error) {
    if (
      !(error instanceof StorageError || error instanceof ProtocolError || isBrokenLinkError(error))
    )
      throw error;
    logger.warn(`cannot read the metadata: ${error.message}`);
    return { compacted, tiered: null };
  }
  return { compacted, tiered };
}
