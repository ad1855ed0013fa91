/** `kafka-reassign-partitions --execute`: validates a reassignment file, sets the throttles, and starts the reassignment. */
import { plural } from '../../../base/text/plural.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { PartitionResult } from '../../../client/admin/partitions.ts';
import { compareTopicPartitions, topicPartitionKey } from '../../../client/partition-offsets.ts';
import {
  type Assignment,
  currentReassignments,
  describeReplicaLogs,
  replicasOf,
} from '../../../client/reassignment/cluster-state.ts';
import {
  type Move,
  throttleLogDirMoves,
  throttleReplication,
} from '../../../client/reassignment/throttles.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import { printLine } from '../../output.ts';
import type { ToolOptions } from '../tool-options.ts';
import { describeAssignments, UNKNOWN_PARTITION } from './generate-assignment.ts';
import { duplicatesOf, readReassignmentFile, reassignmentJson } from './json-files.ts';
import { startLogDirMoves } from './log-dir-moves.ts';
import { ReassignmentFailure } from './tool-output.ts';

/** The default of `--timeout`. */
export const LOG_DIR_TIMEOUT_MS = 10_000;

export async function executeAssignment(admin: Admin, options: ToolOptions): Promise<void> {
  const throttle = options.findNumber('throttle') ?? -1;
  const logDirThrottle = options.findNumber('replica-alter-log-dirs-throttle') ?? -1;
  const timeoutMs = options.findNumber('timeout') ?? LOG_DIR_TIMEOUT_MS;
  const { assignments, logDirMoves } = readReassignmentFile(
    options.find('reassignment-json-file')!,
  );
  checkAssignments(assignments);
  const inProgress = await currentReassignments(admin);
  if (inProgress.length > 0 && !options.has('additional')) {
    throw new ReassignmentFailure(
      'Cannot execute because there is an existing partition assignment.  Use --additional to override this and ' +
        'create a new partition assignment in addition to the existing one. The --additional flag can also be used ' +
        'to change the throttle by resubmitting the current reassignment.',
    );
  }
  const moves = await resolveMoves(admin, assignments);
  const rollback = reassignmentJson(moves, await describeReplicaLogs(admin, replicasOf(moves)));
  printLine(`Current partition replica assignment\n\n${rollback}\n`);
  printLine('Save this to use as the --reassignment-json-file option during rollback');
  if (throttle >= 0 || logDirThrottle >= 0) {
    printLine(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.',
    );
  }
  if (throttle >= 0) {
    await throttleReplication(admin, moves, inProgress, throttle);
    printLine(`The inter-broker throttle limit was set to ${throttle} B/s`);
  }
  if (logDirThrottle >= 0) {
    await throttleLogDirMoves(
      admin,
      logDirMoves.map(({ brokerId }) => brokerId),
      logDirThrottle,
    );
    printLine(`The replica-alter-dir throttle limit was set to ${logDirThrottle} B/s`);
  }
  const allowReplicationFactorChange = !options.has('disallow-replication-factor-change');
  const results = await admin.partitions.alterReassignments(assignments, {
    allowReplicationFactorChange,
  });
  const failures = failureLines(results);
  if (failures.length > 0)
    throw new ReassignmentFailure(['Error reassigning partition(s):', ...failures].join('\n'));
  const started = [...assignments].sort(compareTopicPartitions).map(topicPartitionKey);
  printLine(
    `Successfully started partition ${plural(started.length, 'reassignment')} for ${started}`,
  );
  await startLogDirMoves(admin, logDirMoves, timeoutMs);
}

/** Returns a line for each partition that failed. */
export function failureLines(results: readonly PartitionResult[]): string[] {
  return results
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .sort(compareTopicPartitions)
    .map((it) => `${topicPartitionKey(it)}: ${it.errorMessage ?? errorMessageOf(it.errorCode)}`);
}

function checkAssignments(assignments: readonly Assignment[]): void {
  if (assignments.length === 0) throw new UserError('Partition reassignment list cannot be empty');
  if (assignments.some(({ replicas }) => replicas.length === 0)) {
    throw new UserError('Partition replica list cannot be empty');
  }
  const repeated = duplicatesOf(assignments.map(topicPartitionKey));
  if (repeated.length > 0) {
    throw new UserError(`Partition reassignment contains duplicate topic partitions: ${repeated}`);
  }
  const problems = assignments.flatMap((assignment) => {
    const ids = duplicatesOf(assignment.replicas).sort((a, b) => a - b);
    return ids.length === 0
      ? []
      : [`${topicPartitionKey(assignment)} contains multiple entries for ${ids}`];
  });
  if (problems.length === 0) return;
  throw new UserError(
    `Partition replica lists may not contain duplicate entries: ${problems.join('. ')}`,
  );
}

/** Adds the present replicas to the assignments. Throws if a broker, topic or partition does not exist. */
async function resolveMoves(admin: Admin, assignments: readonly Assignment[]): Promise<Move[]> {
  const known = await admin.cluster.nodeIds();
  const unknown = assignments
    .flatMap(({ replicas }) => replicas)
    .filter((id) => !known.includes(id));
  if (unknown.length > 0)
    throw new UserError(`Unknown broker id ${unknown.sort((a, b) => a - b)[0]}`);
  const current = await describeAssignments(
    admin,
    assignments.map(({ topic }) => topic),
  );
  const byKey = new Map(current.map((it) => [topicPartitionKey(it), it]));
  const missing = assignments.map(topicPartitionKey).filter((key) => !byKey.has(key));
  if (missing.length > 0) {
    throw new UserError(`${UNKNOWN_PARTITION}: Unable to find partition: ${missing.join(', ')}`);
  }
  return assignments.map((it) => ({
    ...byKey.get(topicPartitionKey(it))!,
    newReplicas: it.replicas,
  }));
}
