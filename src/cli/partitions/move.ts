/** `odradek partitions move` and `balance`: plan reassignments, show them, and start them with `--execute`. */

import { byteSizeText } from '../../base/text/byte-size.ts';
import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { planBalance } from '../../client/reassignment/balance-plan.ts';
import {
  currentReassignments,
  describeReplicaLogs,
  type PartitionState,
  replicaKey,
} from '../../client/reassignment/cluster-state.ts';
import { type Move, throttleReplication } from '../../client/reassignment/throttles.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type OutputOptions, printJson, printNote, printTable } from '../output.ts';
import { electAfterMove } from './elect.ts';
import { awaitReassignments, checkPartitionResults, removeThrottles } from './reassignments.ts';
import { selectPartitions } from './select-partitions.ts';

type MoveOptions = OutputOptions & {
  readonly execute?: boolean | undefined;
  readonly throttle?: number | undefined;
  readonly wait: boolean;
};

type BalanceOptions = MoveOptions & {
  readonly brokers?: readonly number[] | undefined;
  readonly replicationFactor?: number | undefined;
};

export async function movePartitions(
  admin: Admin,
  args: readonly string[],
  options: MoveOptions & { readonly to: readonly number[] },
): Promise<void> {
  checkRunning(options.to, await admin.cluster.nodeIds());
  const partitions = await selectSettled(admin, args);
  await runMoves(
    admin,
    partitions.map((it) => ({ ...it, newReplicas: options.to })),
    options,
  );
}

export async function balancePartitions(
  admin: Admin,
  args: readonly string[],
  options: BalanceOptions,
): Promise<void> {
  const partitions = await selectSettled(admin, args);
  const running = await admin.cluster.brokers();
  const runningIds = running.map(({ nodeId }) => nodeId);
  const ids = options.brokers ?? runningIds;
  checkRunning(ids, runningIds);
  const down = partitions
    .flatMap(({ replicas }) => replicas)
    .find((id) => !runningIds.includes(id));
  if (down !== undefined && options.brokers === undefined) {
    throw new UserError(
      `broker ${down} has replicas but is not running: start it, or move its replicas away with --brokers ${sorted(ids)}`,
    );
  }
  for (const partition of partitions) {
    const factor = options.replicationFactor ?? partition.replicas.length;
    if (factor <= ids.length) continue;
    throw new UserError(
      `${topicPartitionKey(partition)} needs ${factor} replicas, but the plan has only ${countText(ids.length, 'broker')}: ` +
        'add brokers, or lower --replication-factor',
    );
  }
  const brokers = running.filter(({ nodeId }) => ids.includes(nodeId));
  const plan = planBalance(partitions, brokers, options.replicationFactor);
  await runMoves(
    admin,
    partitions.map((it, at) => ({ ...it, newReplicas: plan[at]!.replicas })),
    options,
  );
}

function sorted(ids: readonly number[]): string {
  return [...ids].sort((a, b) => a - b).join();
}

function checkRunning(ids: readonly number[], runningIds: readonly number[]): void {
  const missing = ids.find((id) => !runningIds.includes(id));
  if (missing === undefined) return;
  throw new UserError(
    `broker ${missing} is not running: the running brokers are ${sorted(runningIds)}`,
  );
}

/** Returns the selected partitions. Throws if one is being reassigned, because its replicas are then a mix of old and new. */
async function selectSettled(admin: Admin, args: readonly string[]): Promise<PartitionState[]> {
  const moving = new Set((await currentReassignments(admin)).map(topicPartitionKey));
  const partitions = await selectPartitions(admin, args);
  const unsettled = partitions.map(topicPartitionKey).find((key) => moving.has(key));
  if (unsettled === undefined) return partitions;
  throw new UserError(
    `${unsettled} is already being reassigned: run "odradek partitions status --wait" or "odradek partitions cancel"`,
  );
}

async function runMoves(
  admin: Admin,
  planned: readonly (Move & PartitionState)[],
  options: MoveOptions,
): Promise<void> {
  const moves = planned.filter(
    ({ replicas, newReplicas }) => replicas.join() !== newReplicas.join(),
  );
  await printMoves(admin, moves, options);
  if (moves.length === 0) return;
  if (options.execute !== true) {
    printNote('dry run: nothing was changed. Use --execute to move the replicas');
    return;
  }
  const topics = [...new Set(moves.map(({ topic }) => topic))];
  if (options.throttle !== undefined) {
    await throttleReplication(admin, moves, await currentReassignments(admin), options.throttle);
  }
  const targets = moves.map(({ topic, partition, newReplicas }) => ({
    topic,
    partition,
    replicas: newReplicas,
  }));
  const results = await admin.partitions.alterReassignments(targets);
  const isRejected = results.some(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (isRejected && options.throttle !== undefined) await removeThrottles(admin, topics);
  checkPartitionResults('reassigning', results);
  const remedy = options.throttle === undefined ? '' : ' and removes the throttle';
  printNote(
    `the reassignments run in the cluster; "odradek partitions status --wait" follows them${remedy}`,
  );
  if (!options.wait) return;
  await awaitReassignments(admin, moves);
  if (options.throttle !== undefined) await removeThrottles(admin, topics);
  await electAfterMove(admin, targets);
  printNote(`reassigned ${countText(moves.length, 'partition')}`);
}

async function printMoves(
  admin: Admin,
  moves: readonly (Move & PartitionState)[],
  { json, execute = false }: MoveOptions,
): Promise<void> {
  const leaders = moves.map((move) => ({ ...move, brokerId: move.leaderId }));
  const logs = await describeReplicaLogs(admin, leaders);
  const rows = leaders.map((leader) => {
    const { topic, partition, replicas, newReplicas } = leader;
    const added = newReplicas.filter((id) => !replicas.includes(id)).length;
    const bytesToCopy = added * (logs.get(replicaKey(leader))?.sizeBytes ?? 0);
    return { topic, partition, replicas, newReplicas, bytesToCopy };
  });
  if (json === true) printJson(rows.map((row) => ({ ...row, started: execute })));
  else if (rows.length > 0) {
    printTable(
      ['TOPIC', 'PARTITION', 'REPLICAS', 'NEW-REPLICAS', 'TO-COPY'],
      rows.map((it) => [
        it.topic,
        it.partition,
        it.replicas.join(),
        it.newReplicas.join(),
        byteSizeText(it.bytesToCopy),
      ]),
    );
  }
  const bytes = byteSizeText(rows.reduce((sum, row) => sum + row.bytesToCopy, 0));
  printNote(
    rows.length === 0
      ? 'nothing to move'
      : `${countText(rows.length, 'partition')} to reassign, ${bytes} to copy`,
  );
}
