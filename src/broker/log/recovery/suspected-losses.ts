/**
 * Finds the partitions that may have lost records while the broker was down. The controller trusts a broker that claims
 * a clean shutdown to have everything that it had (KIP-966), and a replica that leads after a loss must report it.
 */
import { ZERO_UUID } from '../../../base/uuid.ts';
import type { Log } from '../log.ts';
import type { SuspectedLoss } from '../state/log-store.ts';
import { describeGaps } from '../state/missing-ranges.ts';
import type { LoadedDirectory } from './log-directory-loader.ts';

export function findSuspectedLosses(loaded: readonly LoadedDirectory[]): SuspectedLoss[] {
  const losses: SuspectedLoss[] = [];
  // An operator may have moved a partition to another log directory.
  const logs = new Map(loaded.flatMap((it) => it.logs).map((log) => [nameOf(log), log]));
  const add = (name: string, formerEndOffset: number, description: string): void => {
    const topicId = logs.get(name)?.topicId ?? ZERO_UUID;
    const dashAt = name.lastIndexOf('-');
    const [topic, partition] = [name.slice(0, dashAt), Number(name.slice(dashAt + 1))];
    const marks = loaded.map(({ checkpoints }) => checkpoints.highWatermarks.get(name) ?? 0);
    const highWatermark = Math.max(...marks);
    losses.push({ topic, partition, topicId, formerEndOffset, highWatermark, description });
  };
  for (const { logs: ownLogs, futures, checkpoints, isClean } of loaded) {
    const own = new Map(ownLogs.map((log) => [nameOf(log), log]));
    const { recoveryPoints, highWatermarks, logStartOffsets } = checkpoints;
    const moving = new Set(futures.map(nameOf));
    // Apache Kafka does not rewrite the high watermarks of a log directory whose last partition was deleted, so a clean
    // shutdown is judged by the recovery points. After a crash, these lack the newest partitions.
    const names = new Set([...recoveryPoints.keys(), ...(isClean ? [] : highWatermarks.keys())]);
    for (const name of names) {
      const endOffset = Math.max(recoveryPoints.get(name) ?? 0, highWatermarks.get(name) ?? 0);
      const log = own.get(name) ?? logs.get(name);
      if (log === undefined) {
        if (endOffset > (logStartOffsets.get(name) ?? 0))
          add(name, endOffset, `the log of ${name} is missing`);
      } else if (log.logEndOffset < endOffset && !moving.has(name)) {
        add(name, endOffset, `${name} ends at offset ${log.logEndOffset} instead of ${endOffset}`);
      }
    }
  }
  for (const [name, log] of logs) {
    if (log.isUnidentified) add(name, log.logEndOffset, `${name} has records but no topic id`);
    const { lost, tornEndOffset } = log.missing;
    if (lost.length > 0) add(name, 0, `${name} lacks ${describeGaps(lost)}`);
    // A checkpoint may have shown the same loss.
    const isKnown = (it: SuspectedLoss): boolean =>
      nameOf(it) === name && it.formerEndOffset >= tornEndOffset;
    if (log.logEndOffset < tornEndOffset && !losses.some(isKnown))
      add(
        name,
        tornEndOffset,
        `${name} ends at offset ${log.logEndOffset} instead of ${tornEndOffset}`,
      );
  }
  return losses;
}

function nameOf({ topic, partition }: Log | SuspectedLoss): string {
  return `${topic}-${partition}`;
}
