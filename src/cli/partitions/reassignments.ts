/** `odradek partitions status` and `cancel`: show, follow and cancel the reassignments in progress. */

import { type Backoff, backoffMs } from '../../base/backoff.ts';
import { byteSizeText } from '../../base/text/byte-size.ts';
import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { PartitionResult, Reassignment } from '../../client/admin/partitions.ts';
import { responseError, UnavailableError } from '../../client/kafka-error.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import {
  currentReassignments,
  describeReplicaLogs,
  replicaKey,
  replicasOf,
} from '../../client/reassignment/cluster-state.ts';
import {
  clearBrokerThrottles,
  clearTopicThrottles,
  findThrottled,
} from '../../client/reassignment/throttles.ts';
import { sleep } from '../../platform/timers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type OutputOptions, printJson, printNote, printTable } from '../output.ts';
import { Progress } from '../progress.ts';
import { selectPartitions } from './select-partitions.ts';

const POLL_BACKOFF: Backoff = { initialMs: 50, maxMs: 1000 };
/** How long the wait tolerates a cluster that does not answer, as during a controller failover. */
const OUTAGE_MS_MAX = 60_000;
/** How often the progress is printed as a line of its own if standard error is not a terminal. */
const LOG_INTERVAL_MS = 10_000;

type Copying = Reassignment & { readonly copiedBytes: number; readonly totalBytes: number };

/** Throws an error that lists every partition that failed. */
export function checkPartitionResults(action: string, results: readonly PartitionResult[]): void {
  const failures = results
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(
      (it) =>
        responseError(`${action} ${topicPartitionKey(it)}`, it.errorCode, it.errorMessage).message,
    );
  if (failures.length > 0) throw new UserError(failures.join('\n'));
}

export async function showStatus(
  admin: Admin,
  args: readonly string[],
  options: OutputOptions & { readonly wait?: boolean | undefined },
): Promise<void> {
  const selected = await selectPartitions(admin, args);
  const copying = await measure(admin, await inProgressOf(admin, selected));
  if (options.json === true) printJson(copying);
  else if (copying.length === 0) printNote('no reassignment is in progress');
  else {
    printTable(
      ['TOPIC', 'PARTITION', 'REPLICAS', 'ADDING', 'REMOVING', 'COPIED'],
      copying.map((it) => [
        ...[it.topic, it.partition],
        ...[it.replicas, it.addingReplicas, it.removingReplicas].map((ids) => ids.join() || null),
        copiedText([it]),
      ]),
    );
  }
  if (options.wait !== true) return;
  await awaitReassignments(admin, copying);
  await removeThrottles(admin, [...new Set(selected.map(({ topic }) => topic))]);
}

export async function cancelReassignments(
  admin: Admin,
  args: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const moving = await inProgressOf(admin, await selectPartitions(admin, args));
  const cancelled = moving.map(({ topic, partition }) => ({ topic, partition }));
  if (cancelled.length > 0) {
    const targets = cancelled.map((partition) => ({ ...partition, replicas: null }));
    checkPartitionResults('cancelling', await admin.partitions.alterReassignments(targets));
    await removeThrottles(admin, [...new Set(cancelled.map(({ topic }) => topic))]);
  }
  if (options.json === true) printJson(cancelled);
  else printNote(`cancelled ${countText(cancelled.length, 'reassignment')}`);
}

/** Shows the progress until none of `partitions` is being reassigned. */
export async function awaitReassignments(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const progress = new Progress(false);
  let answeredAtMs = Date.now();
  let loggedAtMs = answeredAtMs;
  for (let polls = 1; ; polls++) {
    try {
      const left = await measure(admin, await inProgressOf(admin, partitions));
      if (left.length === 0) break;
      answeredAtMs = Date.now();
      const done = `${partitions.length - left.length} of ${countText(partitions.length, 'partition')} done`;
      const text = `${done}; of the others, ${copiedText(left)} copied`;
      progress.update(() => text);
      if (process.stderr.isTTY !== true && answeredAtMs - loggedAtMs >= LOG_INTERVAL_MS) {
        loggedAtMs = answeredAtMs;
        printNote(text);
      }
    } catch (error) {
      if (!(error instanceof UnavailableError) || Date.now() - answeredAtMs > OUTAGE_MS_MAX)
        throw error;
    }
    await sleep(backoffMs(POLL_BACKOFF, polls));
  }
  progress.clear();
}

/**
 * Removes the throttle of those `topics` that have one and are no longer being reassigned. The brokers' rates apply to all
 * topics, so they are removed only when no reassignment is left.
 */
export async function removeThrottles(admin: Admin, topics: readonly string[]): Promise<void> {
  const moving = new Set((await currentReassignments(admin)).map(({ topic }) => topic));
  const throttled = await findThrottled(
    admin,
    topics.filter((topic) => !moving.has(topic)),
  );
  if (throttled.length === 0) return;
  await clearTopicThrottles(admin, throttled);
  if (moving.size === 0) await clearBrokerThrottles(admin, await admin.cluster.nodeIds());
  printNote(`removed the throttle of ${countText(throttled.length, 'topic')}`);
}

async function inProgressOf(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<Reassignment[]> {
  const wanted = new Set(partitions.map(topicPartitionKey));
  return (await currentReassignments(admin)).filter((it) => wanted.has(topicPartitionKey(it)));
}

/** Compares the size of each new replica with that of the partition's largest replica. */
async function measure(admin: Admin, reassignments: readonly Reassignment[]): Promise<Copying[]> {
  const logs = await describeReplicaLogs(admin, replicasOf(reassignments));
  return reassignments.map((it) => {
    const sizeOn = (brokerId: number): number =>
      logs.get(replicaKey({ ...it, brokerId }))?.sizeBytes ?? 0;
    const copiedBytes = it.addingReplicas.reduce((sum, id) => sum + sizeOn(id), 0);
    const totalBytes = it.addingReplicas.length * Math.max(...it.replicas.map(sizeOn));
    return { ...it, copiedBytes, totalBytes };
  });
}

function copiedText(copying: readonly Copying[]): string {
  const sum = (field: 'copiedBytes' | 'totalBytes'): string =>
    byteSizeText(copying.reduce((bytes, it) => bytes + it[field], 0));
  return `${sum('copiedBytes')} of ${sum('totalBytes')}`;
}
