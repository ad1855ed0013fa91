/** `kafka-reassign-partitions --list`, `--verify` and `--cancel`: the actions for a reassignment that has started. */
import { inHashOrder, inHashOrderBy } from '../../../base/text/java-hash.ts';
import { plural } from '../../../base/text/plural.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { compareTopicPartitions, topicPartitionKey } from '../../../client/partition-offsets.ts';
import {
  type Assignment,
  currentReassignments,
  describeReplicaLogs,
  replicaKey,
} from '../../../client/reassignment/cluster-state.ts';
import {
  clearBrokerThrottles,
  clearTopicThrottles,
} from '../../../client/reassignment/throttles.ts';
import { printLine } from '../../output.ts';
import type { ToolOptions } from '../tool-options.ts';
import { failureLines, LOG_DIR_TIMEOUT_MS } from './execute-assignment.ts';
import { describeAssignments } from './generate-assignment.ts';
import { readReassignmentFile } from './json-files.ts';
import { logDirMoveStatus, sortedMoves, startLogDirMoves } from './log-dir-moves.ts';
import { ReassignmentFailure } from './tool-output.ts';

export async function listAssignments(admin: Admin): Promise<void> {
  const reassignments = await currentReassignments(admin);
  printLine(
    reassignments.length === 0
      ? 'No partition reassignments found.'
      : 'Current partition reassignments:',
  );
  const part = (label: string, ids: readonly number[]): string =>
    ids.length === 0 ? '' : ` ${label}: ${ids}.`;
  for (const it of reassignments) {
    const changes = part('adding', it.addingReplicas) + part('removing', it.removingReplicas);
    printLine(`${topicPartitionKey(it)}: replicas: ${it.replicas}.${changes}`);
  }
}

export async function verifyAssignment(admin: Admin, options: ToolOptions): Promise<void> {
  const { assignments, logDirMoves } = readReassignmentFile(
    options.find('reassignment-json-file')!,
  );
  const moving = new Set((await currentReassignments(admin)).map(topicPartitionKey));
  const current = await describeAssignments(
    admin,
    assignments.map(({ topic }) => topic),
    { skipsMissing: true },
  );
  const replicasByKey = new Map(current.map((it) => [topicPartitionKey(it), it.replicas.join()]));
  printLine('Status of partition reassignment:');
  for (const target of [...assignments].sort(compareTopicPartitions)) {
    const key = topicPartitionKey(target);
    const replicas = replicasByKey.get(key) ?? '';
    if (moving.has(key)) printLine(`Reassignment of partition ${key} is still in progress.`);
    else if (replicas === target.replicas.join())
      printLine(`Reassignment of partition ${key} is completed.`);
    else {
      printLine(
        `There is no active reassignment of partition ${key}, but replica set is ${replicas} rather than ${target.replicas}.`,
      );
    }
  }
  const logs = await describeReplicaLogs(admin, logDirMoves);
  const statuses = sortedMoves(logDirMoves).map((move) =>
    logDirMoveStatus(move, logs.get(replicaKey(move))),
  );
  printLine(statuses.map(({ text }) => text).join('\n'));
  const isOver = moving.size === 0 && statuses.every(({ isDone }) => isDone);
  if (isOver && !options.has('preserve-throttles')) await clearThrottles(admin, assignments);
}

export async function cancelAssignment(admin: Admin, options: ToolOptions): Promise<void> {
  const timeoutMs = options.findNumber('timeout') ?? LOG_DIR_TIMEOUT_MS;
  const { assignments, logDirMoves } = readReassignmentFile(
    options.find('reassignment-json-file')!,
  );
  const wanted = new Set(assignments.map(topicPartitionKey));
  const moving = (await currentReassignments(admin)).filter((it) =>
    wanted.has(topicPartitionKey(it)),
  );
  if (moving.length === 0) printLine('None of the specified partition reassignments are active.');
  else {
    const targets = moving.map((it) => ({ ...it, replicas: null }));
    const failures = failureLines(await admin.partitions.alterReassignments(targets));
    if (failures.length > 0) {
      const heading = `Error cancelling partition ${plural(failures.length, 'reassignment')} for:`;
      throw new ReassignmentFailure([heading, ...failures].join('\n'));
    }
    printLine(
      `Successfully cancelled partition ${plural(moving.length, 'reassignment')} for: ${moving.map(topicPartitionKey)}`,
    );
  }
  // Moving a replica to the directory that holds it cancels its move.
  const logs = await describeReplicaLogs(admin, logDirMoves);
  const reverts = logDirMoves.flatMap((move) => {
    const log = logs.get(replicaKey(move));
    return log?.logDir && log.futureLogDir ? [{ ...move, logDir: log.logDir }] : [];
  });
  // Kafka's tool ends this sentence without a line break.
  if (reverts.length === 0)
    process.stdout.write('None of the specified partition moves are active.');
  else await startLogDirMoves(admin, reverts, timeoutMs);
  if (!options.has('preserve-throttles')) await clearThrottles(admin, assignments);
}

/** Clears the throttles of all brokers, because the file does not name the brokers from which replicas were moved. */
async function clearThrottles(admin: Admin, assignments: readonly Assignment[]): Promise<void> {
  const named = assignments.flatMap(({ replicas }) => replicas);
  const brokerIds = inHashOrderBy(
    [...new Set([...(await admin.cluster.nodeIds()), ...named])],
    (id) => id,
  );
  printLine(
    `Clearing broker-level throttles on ${plural(brokerIds.length, 'broker')} ${brokerIds}`,
  );
  await clearBrokerThrottles(admin, brokerIds);
  const topics = inHashOrder(assignments.map(({ topic }) => topic));
  printLine(`Clearing topic-level throttles on ${plural(topics.length, 'topic')} ${topics}`);
  await clearTopicThrottles(admin, topics);
}
