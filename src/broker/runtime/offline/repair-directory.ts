/**
 * Removes the damaged bytes from a stopped broker's directory, and rebuilds what the logs determine. The removed bytes stay
 * in `.damaged` files.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { lockDirectories } from '../../../platform/files/directory-lock.ts';
import { parseCleanShutdown } from '../../log/checkpoints.ts';
import type { Disk } from '../../log/disk.ts';
import { CLEAN_SHUTDOWN_FILE } from '../../log/file-names.ts';
import type { LogManager } from '../../log/manager/log-manager.ts';
import type { CheckedSegment } from '../../log/repair/check-log.ts';
import { dropDamage, planDrop } from '../../log/repair/drop-damage.ts';
import { checkMetadata, type MetadataCheck } from '../../storage/metadata-check.ts';
import { acceptMetadataLoss, repairMetadata } from '../../storage/metadata-repair.ts';
import { withPendingChanges } from '../disk/deferring-disk.ts';
import { FileDisk } from '../disk/file-disk.ts';
import { loadLogs } from './load-logs.ts';

/** Records that a repair gives up. `endOffset` is exclusive. */
export type Drop = {
  readonly path: string;
  readonly startOffset: number;
  readonly endOffset: number;
};

/** The dry run has printed the warnings of log recovery. */
const QUIET: BrokerLogger = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

export function dropsOf(
  metadata: MetadataCheck | null,
  damaged: readonly CheckedSegment[],
): Drop[] {
  const drops = damaged.flatMap(({ segment, verdict }) =>
    verdict.damage.map(({ startOffset, endOffset }) => ({
      path: segment.file.path,
      startOffset,
      endOffset,
    })),
  );
  if (metadata?.lostEnd != null) {
    const { directory, end, lostEnd } = metadata;
    const endOffset = Math.max(lostEnd.endOffset, end.endOffset + 1);
    drops.unshift({ path: directory, startOffset: end.endOffset, endOffset });
  }
  return drops.filter(({ startOffset, endOffset }) => startOffset < endOffset);
}

export async function repairDirectory(
  directory: string,
  warn: (message: string) => void,
): Promise<void> {
  const locks = await lockDirectories([directory]);
  // A repair removes records, so the next startup must not conclude that a killed broker has lost nothing.
  locks.note = '';
  try {
    const disk = new FileDisk(() => {});
    disk.logger = { warn };
    repairFiles(withPendingChanges(disk, [directory]), directory);
  } finally {
    locks.release();
  }
}

export function repairFiles(disk: Disk, directory: string): void {
  const cleanEpoch = parseCleanShutdown(disk.readFile(`${directory}/${CLEAN_SHUTDOWN_FILE}`)) ?? -1;
  const metadata = checkMetadata(disk, directory, true);
  if (metadata?.end.endOffset === 0 && (metadata.segments[0]?.baseOffset ?? 0) > 0) {
    throw new UserError(
      `${metadata.directory} has no sound snapshot, so a repair would leave no metadata: restore a backup, or replace the disk`,
    );
  }
  if (metadata !== null) repairMetadata(disk, metadata);
  if (metadata?.lostEnd != null) acceptMetadataLoss(disk, metadata);
  const { manager, losses } = loadLogs(disk, directory, QUIET);
  const plans = [...manager.logs()].map(planDrop);
  // The controller must not rely on a broker that has lost records (KIP-966).
  const hasLost = losses.length > 0 || plans.some(({ markers }) => markers.size > 0);
  close(manager, hasLost ? -1 : cleanEpoch);
  for (const plan of plans) dropDamage(disk, plan);
  close(loadLogs(disk, directory, QUIET).manager, hasLost ? -1 : cleanEpoch);
}

function close(manager: LogManager, brokerEpoch: number): void {
  manager.closeCleanly(brokerEpoch);
  const { path, error } = manager.directories[0]!;
  if (error !== null) throw new UserError(`cannot repair ${path}: ${error}`);
}
