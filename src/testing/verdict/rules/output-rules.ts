/** Finds the output that an application has given up: `sendErrorIgnored` and `notFlushed`. */

import { groupBy } from '../../../base/collections/maps.ts';
import { sumOf } from '../../../base/collections/sums.ts';
import { formatName, formatPartition } from '../../../broker/core/why/formatting.ts';
import { errorName } from '../../../protocol/error-codes.ts';
import type { Evidence } from '../findings/finding-kinds.ts';
import type { GroupProgress } from '../model/group-progress.ts';
import type { Model } from '../model/model.ts';
import { isCommitted, type OpenWrite, type Output } from '../model/open-write.ts';
import type { HiddenWrite } from '../model/traffic.ts';

const DEAD_LETTER_NAME =
  /dlq|dlt|dead.?letter|(?:^|[._-])(?:retry|errors?|rejected|poison)(?:$|[._-])/i;

type Flow = Pick<Model, 'outputs' | 'commits'>;
type GroupCommits = { readonly groupId: string; readonly count: number };
type Fate = 'replaced' | 'dropped' | 'unknown';

export function findDroppedWrites(model: Flow): Evidence[] {
  const passedOver = model.outputs.openWrites().filter((it) => isPassedOver(model, it));
  return [...writesWithFate(model, 'dropped'), ...passedOver].map(evidenceOf);
}

/** Returns the topics with a failed write that may or may not have been given up. */
export function findUnknownFates(model: Flow): string[] {
  const partial = model.outputs
    .openWrites()
    .filter(
      (it) =>
        isPartlyCommitted(it) &&
        !isPassedOver(model, it) &&
        mayBeDropped(it, committedInputCount(model, it)),
    );
  const topics = [...writesWithFate(model, 'unknown'), ...partial].map(({ name }) => name.topic);
  return [...new Set([...topics, ...findHiddenWrites(model).map(({ topic }) => topic)])];
}

/** Returns the refused writes that only the commits of all groups together have passed over. */
export function findHiddenWrites(model: Flow): HiddenWrite[] {
  return model.outputs
    .openWrites()
    .filter(
      (it) =>
        hasOpenInput(it) &&
        !isPassedOver(model, it) &&
        isOutrun(it, committedInputCount(model, it)),
    )
    .map((write) => ({
      topic: write.name.topic,
      groups: groupsByCommits(model, write)
        .slice(0, -1)
        .map(({ groupId }) => groupId),
      readers: [...new Set([...model.commits.progresses()].map(readerNameOf))],
    }));
}

/**
 * Judges a refused write whose application has stopped before it has committed all that it had fetched. A test's own group
 * may have received records too, so only the group with the fewest commits proves anything.
 */
function isPassedOver(model: Flow, write: OpenWrite): boolean {
  return hasOpenInput(write) && isOutrun(write, groupsByCommits(model, write)[0]!.count);
}

/** Returns whether a write was refused outside a transaction, and some of its possible input is uncommitted. */
function hasOpenInput(write: OpenWrite): boolean {
  return write.errorCode !== null && write.transaction === null && !isCommitted(write);
}

/** Returns the groups that may have caused a write, with the fewest committed records first. */
function groupsByCommits(model: Flow, write: OpenWrite): GroupCommits[] {
  return [...groupBy(write.inputs, ({ progress }) => progress.groupId)]
    .map(([groupId, inputs]) => ({
      groupId,
      count: committedInputCount(model, { ...write, inputs }),
    }))
    .sort((a, b) => a.count - b.count);
}

function writesWithFate(model: Flow, fate: 'dropped' | 'unknown'): OpenWrite[] {
  const due = model.outputs
    .openWrites()
    .filter((it) => it.transaction?.isCommitted !== false && isCommitted(it));
  return due.filter((write) => {
    if (write.errorCode === null) return fate === 'dropped';
    const droppedCount = sumOf(due, (it) => (it.output === write.output ? it.recordCount : 0));
    return fateOf(write, committedInputCount(model, write), droppedCount) === fate;
  });
}

function readerNameOf({ groupId, history }: GroupProgress): string {
  return `${history.name.topic} ${groupId}`;
}

/** Counts in all partitions of the input topics, because some may have had their first record after the write. */
function committedInputCount({ commits }: Flow, { inputs }: OpenWrite): number {
  const keys = new Set(inputs.map(({ progress }) => readerNameOf(progress)));
  let count = 0;
  for (const it of commits.progresses()) if (keys.has(readerNameOf(it))) count += it.committedCount;
  return count;
}

/** Returns whether a group has committed more since a write was refused, but not all that it had fetched. */
function isPartlyCommitted(write: OpenWrite): boolean {
  const { errorCode, transaction, inputs } = write;
  if (errorCode === null || transaction?.isCommitted === false || isCommitted(write)) return false;
  return inputs.some(({ progress, committed }) => progress.committed > committed);
}

/** Returns whether neither outputs nor dead letters account for `inputCount` committed records. */
function mayBeDropped({ output, others }: OpenWrite, inputCount: number): boolean {
  if (inputCount === 0 || [...others].some((it) => holdsDeadLetters(it, output))) return false;
  return output.storedCount === 0 || output.storedCount % inputCount !== 0;
}

/** Returns whether a relay that usually writes one record for each input has committed more than it has written. */
function isOutrun({ output, others }: OpenWrite, inputCount: number): boolean {
  const { usual, storedCount } = output;
  if (!usual?.isOutput || !usual.isOneToOne || storedCount >= inputCount) return false;
  return ![...others].some((it) => holdsDeadLetters(it, output) || mayHoldDeadLetters(it, output));
}

/**
 * Judges a refused write whose input is committed. An application may rebuild a record for its retry, so content alone
 * proves nothing. Most write a fixed number of records for each of their `inputCount` inputs, and then the counts decide.
 */
function fateOf(write: OpenWrite, inputCount: number, droppedCount: number): Fate {
  const { output, others, isFromFeeder, isFollowed, mayBeRebuilt } = write;
  if ([...others].some((it) => holdsDeadLetters(it, output))) return 'replaced';
  if (isFollowed && output.storedCount % inputCount === 0) return 'replaced';
  if ([...others].some((it) => mayHoldDeadLetters(it, output))) return 'unknown';
  if (write.isRedelivered) return fateAfterRedelivery(write, inputCount);
  // A router or a filter has no fixed number. A known output that got nothing further has lost the record all the same.
  if (!isFollowed && output.usual?.isOutput) return 'dropped';
  // The records of unrelated groups spoil the counts. A check then tests whether those groups cause the write at all.
  const groupCount = new Set(write.inputs.map(({ progress }) => progress.groupId)).size;
  if (!isFollowed && output.usual?.isInDoubt && groupCount > 1) return 'dropped';
  const isShort = (output.storedCount + droppedCount) % inputCount === 0;
  if (isShort && (inputCount > 1 || !isFromFeeder)) return 'dropped';
  return isFollowed && !mayBeRebuilt && !isFromFeeder ? 'dropped' : 'unknown';
}

/** A redelivery also repeats the output of other records, so only too few records prove anything. */
function fateAfterRedelivery({ output, isFollowed }: OpenWrite, inputCount: number): Fate {
  if (!isFollowed) return 'dropped';
  if (!output.usual?.isOneToOne) return 'unknown';
  return output.storedCount < inputCount ? 'dropped' : 'replaced';
}

/** A dead letter may wrap its record in any way, so every topic counts that has more records than without faults. */
function holdsDeadLetters({ topic, storedCount, usual }: Output, failed: Output): boolean {
  return failed.usual === undefined
    ? DEAD_LETTER_NAME.test(topic)
    : storedCount > (usual?.recordCount ?? 0);
}

/** Without a run to compare with, a rarely written topic may have dead letters, or be a second output. */
function mayHoldDeadLetters({ topic, storedCount }: Output, failed: Output): boolean {
  return failed.usual === undefined
    ? storedCount <= failed.refusedCount + failed.storedCount / 2
    : DEAD_LETTER_NAME.test(topic);
}

function evidenceOf({ client, name, errorCode, recordCount, inputs }: OpenWrite): Evidence {
  const { topic, partition } = name;
  const common = { clientId: client.clientId, topic, partition, offsets: [], recordCount };
  if (errorCode === null) return { kind: 'notFlushed', group: null, detail: '', ...common };
  const { progress } = inputs.find(({ end, committed }) => committed < end) ?? inputs[0]!;
  const { groupId, committed, history } = progress;
  const place = formatPartition(history.name.topic, history.name.partition);
  const detail = `(${errorName(errorCode)}), but group ${formatName(groupId)} committed offset ${committed} of ${place}`;
  return { kind: 'sendErrorIgnored', group: groupId, detail, ...common };
}
