/** Decides whether a task can continue from its local state. */

import { hasChangelog } from '../core/plan/topology.ts';
import type { Checkpoint, TaskStorage } from '../core/stores/engine.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import type { LogRange } from './log-ranges.ts';

/** A changelog partition as the cluster has it, and as the topology uses it. */
export type ChangelogFacts = LogRange & {
  readonly name: string;
  /** For the topic of global tables: the names of their stores. */
  readonly stores: readonly string[] | undefined;
  /** The timestamp of the record at the offset of the checkpoint's last record, if the log has one that is comparable. */
  readonly lastTimestamp: number | undefined;
};

export type TaskFacts = {
  readonly changelogs: readonly ChangelogFacts[];
  readonly isExactlyOnce: boolean;
  /** Whether the task is active, and reads all its input from the beginning because it has no committed offsets. */
  readonly startsOver: boolean;
};

/** Returns why the local state must be deleted, as the end of a sentence about it, or null. */
export function findProblem(storage: TaskStorage, facts: TaskFacts): string | null {
  if (storage.damage !== null) return `is damaged (${storage.damage})`;
  // Otherwise a reset shows in the ids of the changelog topics.
  if (facts.changelogs.length === 0 && facts.startsOver && !storage.isEmpty)
    return 'belongs to offsets that have been reset or have expired';
  for (const changelog of facts.changelogs) {
    const checkpoint = storage.checkpoints.get(changelog.name);
    if (checkpoint === undefined) continue;
    const { lastTimestamp = checkpoint.last?.timestamp } = changelog;
    const isReplaced = lastTimestamp !== checkpoint.last?.timestamp;
    if (isReplaced || !isWithin(checkpoint, changelog, facts.isExactlyOnce))
      return 'does not match its changelogs';
    const added = changelog.stores?.find((it) => checkpoint.stores?.includes(it) === false);
    if (added !== undefined) return `lacks the new store "${added}"`;
  }
  return null;
}

function isWithin(
  { topicId, offset }: Checkpoint,
  range: LogRange,
  isExactlyOnce: boolean,
): boolean {
  // A checkpoint lies before its transaction's marker. If retention has emptied the log, only that marker is missing.
  const markerCount = isExactlyOnce && range.start === range.end ? 1 : 0;
  return topicId === range.topicId && offset + markerCount >= range.start && offset <= range.end;
}

/** Returns the warning for a task whose local state is deleted. */
export function deletionWarning(id: string, problem: string, stores: readonly StorePlan[]): string {
  const lost = stores.filter((it) => !hasChangelog(it)).map((it) => `"${it.name}"`);
  const loss =
    lost.length === 0 ? '' : `. Stores without a changelog start empty: ${lost.join(', ')}`;
  return `the local state of task ${id} ${problem}, and is restored from the start${loss}`;
}
