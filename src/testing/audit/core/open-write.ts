/** A write that was refused or not awaited, and the signs of whether the application has made up for it. */
import { formatName, formatPartition } from '../../../broker/core/why/formatting.ts';
import { errorName } from '../../../protocol/error-codes.ts';
import type { FieldDigests } from '../../../protocol/records/record-digests.ts';
import type { Evidence } from './finding-kinds.ts';
import type { GroupProgress, Ownership } from './group-progress.ts';
import type { SentBatch } from './sent-batch.ts';

const DEAD_LETTER_NAME =
  /dlq|dlt|dead.?letter|(?:^|[._-])(?:retry|errors?|rejected|poison)(?:$|[._-])/i;

/** What a run without faults has stored for an output, and whether its input is known to cause it. */
type Usual = {
  readonly recordCount: number;
  readonly isOutput: boolean;
  readonly isOneToOne: boolean;
};

/** Links the audit to other runs of the same command. A name is a topic, a space, and a client id. */
export interface OutputObserver {
  findUsual(name: string): Usual | undefined;
  onStored(batch: SentBatch, findInputs: () => Input[]): void;
}

/** The records that one client id has sent to one topic. `step` orders its beginning among the first reads of topics. */
export type Output = {
  readonly topic: string;
  readonly step: number;
  readonly usual: Usual | undefined;
  storedCount: number;
  refusedCount: number;
};

/** What a group had received and committed when a write failed. */
export type Input = {
  readonly owner: Ownership;
  readonly progress: GroupProgress;
  readonly end: number;
  readonly committed: number;
};

export type OpenWrite = Pick<SentBatch, 'client' | 'name' | 'transaction'> & {
  /** Null if the client has closed its connection before the acknowledgement. */
  readonly errorCode: number | null;
  readonly atMs: number;
  readonly recordCount: number;
  readonly output: Output;
  readonly inputs: readonly Input[];
  /** Whether the client has also written the input, and is not its consumer, as is typical of a test. */
  readonly isFromFeeder: boolean;
  /** The other topics that were written to soon afterwards, each of which may hold a dead letter. */
  readonly others: Set<Output>;
  /** The records that have not been sent again unchanged. */
  waiting: readonly FieldDigests[];
  /** Whether a later write to the topic was stored, and whether one may have been a rebuilt copy. */
  isFollowed: boolean;
  mayBeRebuilt: boolean;
};

export function isCommitted({ inputs }: OpenWrite): boolean {
  return inputs.every(({ progress, end }) => progress.hasCommitted(end));
}

/** Returns whether a group has committed more since a write was refused, but not all that it had fetched. */
export function isPartlyCommitted(write: OpenWrite): boolean {
  const { errorCode, transaction, inputs } = write;
  if (errorCode === null || transaction?.isCommitted === false || isCommitted(write)) return false;
  return inputs.some(({ progress, committed }) => progress.committed > committed);
}

/** Returns whether neither outputs nor dead letters account for `inputCount` committed records. */
export function mayBeDropped({ output, others }: OpenWrite, inputCount: number): boolean {
  if (inputCount === 0 || [...others].some((it) => holdsDeadLetters(it, output))) return false;
  return output.storedCount === 0 || output.storedCount % inputCount !== 0;
}

/** Returns whether a relay that usually writes one record for each input has committed more than it has written. */
export function isOutrun({ output, others }: OpenWrite, inputCount: number): boolean {
  const { usual, storedCount } = output;
  if (!usual?.isOutput || !usual.isOneToOne || storedCount >= inputCount) return false;
  return ![...others].some((it) => holdsDeadLetters(it, output) || mayHoldDeadLetters(it, output));
}

/**
 * Judges a refused write whose input is committed. An application may rebuild a record for its retry, so content alone
 * proves nothing. Most write a fixed number of records for each of their `inputCount` inputs, and then the counts decide.
 */
export function fateOf(
  write: OpenWrite,
  inputCount: number,
  droppedCount: number,
): 'replaced' | 'dropped' | 'unknown' {
  const { output, others, isFromFeeder, isFollowed, mayBeRebuilt } = write;
  if ([...others].some((it) => holdsDeadLetters(it, output))) return 'replaced';
  if (isFollowed && output.storedCount % inputCount === 0) return 'replaced';
  if ([...others].some((it) => mayHoldDeadLetters(it, output))) return 'unknown';
  // A router or a filter has no fixed number. A known output that got nothing further has lost the record all the same.
  if (!isFollowed && output.usual?.isOutput) return 'dropped';
  const isShort = (output.storedCount + droppedCount) % inputCount === 0;
  if (isShort && (inputCount > 1 || !isFromFeeder)) return 'dropped';
  return isFollowed && !mayBeRebuilt && !isFromFeeder ? 'dropped' : 'unknown';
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

/** Begins the gap for a write whose fate is unknown. */
export const UNKNOWN_FATE = 'the audit cannot tell whether a failed write';

export function unknownFateGap(topic: string): string {
  return `${UNKNOWN_FATE} to ${topic} was given up`;
}

export function evidenceOf({ client, name, errorCode, recordCount, inputs }: OpenWrite): Evidence {
  const { topic, partition } = name;
  const common = { clientId: client.clientId, topic, partition, offsets: [], recordCount };
  if (errorCode === null) return { kind: 'notFlushed', group: null, detail: '', ...common };
  const { progress } = inputs.find(({ end, committed }) => committed < end) ?? inputs[0]!;
  const { groupId, committed, history } = progress;
  const place = formatPartition(history.name.topic, history.name.partition);
  const detail = `(${errorName(errorCode)}), but group ${formatName(groupId)} committed offset ${committed} of ${place}`;
  return { kind: 'sendErrorIgnored', group: groupId, detail, ...common };
}
