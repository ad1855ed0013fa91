/** The part of kafka-reassign-partitions that moves replicas between the log directories of a broker. */
import { plural } from '../../../base/text/plural.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { errorText } from '../../../client/error-text.ts';
import { compareTopicPartitions, topicPartitionKey } from '../../../client/partition-offsets.ts';
import { type ReplicaLog, replicaKey } from '../../../client/reassignment/cluster-state.ts';
import { RETRY_BACKOFF_MS } from '../../../client/retries.ts';
import { sleep } from '../../../platform/timers.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { printLine } from '../../output.ts';
import type { LogDirMove } from './json-files.ts';
import { ReassignmentFailure } from './tool-output.ts';

export function sortedMoves(moves: readonly LogDirMove[]): LogDirMove[] {
  return [...moves].sort((a, b) => a.brokerId - b.brokerId || compareTopicPartitions(a, b));
}

/** Starts the moves. A broker rejects the move of a replica that it has not created yet, so those moves are retried. */
export async function startLogDirMoves(
  admin: Admin,
  moves: readonly LogDirMove[],
  timeoutMs: number,
): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  let pending = sortedMoves(moves);
  for (;;) {
    const started = await tryMoves(admin, pending);
    for (const move of pending.filter((it) => started.has(replicaKey(it)))) {
      const replica = `${topicPartitionKey(move)} with broker ${move.brokerId}`;
      printLine(
        `Successfully started moving log directory to ${move.logDir} for replica ${replica} `,
      );
    }
    pending = pending.filter((it) => !started.has(replicaKey(it)));
    if (pending.length === 0) return;
    if (Date.now() >= endMs) {
      throw new ReassignmentFailure(
        `Timed out before log directory ${plural(pending.length, 'move')} could be started for: ${pending.map(replicaKey)}`,
      );
    }
    await sleep(RETRY_BACKOFF_MS);
  }
}

/** Returns the `replicaKey` of each move that has started. */
async function tryMoves(admin: Admin, moves: readonly LogDirMove[]): Promise<Set<string>> {
  const started = new Set<string>();
  const targetOf = ({ brokerId, logDir }: LogDirMove): string => `${brokerId}:${logDir}`;
  for (const target of new Set(moves.map(targetOf))) {
    const ofTarget = moves.filter((move) => targetOf(move) === target);
    const { brokerId, logDir } = ofTarget[0]!;
    for (const result of await admin.partitions.moveToLogDir(brokerId, logDir, ofTarget)) {
      const key = replicaKey({ ...result, brokerId });
      if (result.errorCode === ErrorCode.NONE) started.add(key);
      else if (result.errorCode !== ErrorCode.REPLICA_NOT_AVAILABLE) {
        throw new UserError(
          `Failed to alter dir for ${key}\n${logDir}: ${errorText(result.errorCode)}`,
        );
      }
    }
  }
  return started;
}

/** Returns whether the broker has finished with the move, and the line of `--verify` for it. */
export function logDirMoveStatus(
  move: LogDirMove,
  log: ReplicaLog | undefined,
): { readonly isDone: boolean; readonly text: string } {
  const partition = `Partition ${topicPartitionKey(move)}`;
  const broker = `broker ${move.brokerId}`;
  const replica = `Reassignment of replica ${replicaKey(move)}`;
  if (log === undefined || log.logDir === null) {
    const cause = 'There is likely an offline log directory on the broker.';
    return {
      isDone: false,
      text: `${partition} is not found in any live log dir on ${broker}. ${cause}`,
    };
  }
  if (log.futureLogDir === move.logDir)
    return { isDone: false, text: `${replica} is still in progress.` };
  if (log.futureLogDir !== null) {
    const text = `${partition} on ${broker} is being moved to log dir ${log.futureLogDir} instead of ${move.logDir}.`;
    return { isDone: false, text };
  }
  if (log.logDir === move.logDir)
    return { isDone: true, text: `${replica} completed successfully.` };
  const text = `${partition} on ${broker} is not being moved from log dir ${log.logDir} to ${move.logDir}.`;
  return { isDone: true, text };
}
