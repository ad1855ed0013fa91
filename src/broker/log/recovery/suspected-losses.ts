/**
 * Finds the partitions that may have lost records although the last shutdown was clean. The controller trusts a broker
 * that claims a clean shutdown to have everything that it had (KIP-966).
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { describeGaps } from '../offset-gaps.ts';
import type { LoadedDirectory } from './log-directory-loader.ts';

/** Returns one description for each such partition. */
export function findSuspectedLosses(loaded: readonly LoadedDirectory[]): string[] {
  const losses: string[] = [];
  // An operator may have moved a partition to another log directory.
  const logs = new Map(
    loaded.flatMap((it) => it.logs).map((log) => [`${log.topic}-${log.partition}`, log]),
  );
  for (const { futures, checkpoints } of loaded) {
    const { recoveryPoints, highWatermarks, logStartOffsets } = checkpoints;
    const moving = new Set(futures.map((log) => `${log.topic}-${log.partition}`));
    // Only the recovery points list the partitions reliably. Apache Kafka does not rewrite the high watermarks of a log
    // directory whose last partition was deleted.
    for (const [name, recoveryPoint] of recoveryPoints) {
      const endOffset = Math.max(recoveryPoint, highWatermarks.get(name) ?? 0);
      const log = logs.get(name);
      if (log === undefined) {
        if (endOffset > (logStartOffsets.get(name) ?? 0))
          losses.push(`the log of ${name} is missing`);
      } else if (log.logEndOffset < endOffset && !moving.has(name)) {
        losses.push(`${name} ends at offset ${log.logEndOffset} instead of ${endOffset}`);
      }
    }
  }
  for (const [name, log] of logs) {
    if (log.isUnidentified) losses.push(`${name} has records but no topic id`);
    if (log.gaps.length > 0) losses.push(`${name} lacks ${describeGaps(log.gaps)}`);
  }
  return losses;
}

/** Returns -1 if records may have been lost since the clean shutdown, so that the controller does not rely on them. */
export function epochToClaim(
  cleanEpoch: number,
  losses: readonly string[],
  logger: BrokerLogger,
): number {
  if (cleanEpoch < 0 || losses.length === 0) return cleanEpoch;
  for (const loss of losses) {
    logger.warn(`The broker registers as after an unclean shutdown, because ${loss}.`);
  }
  return -1;
}
