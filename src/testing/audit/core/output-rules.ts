/**
 * Finds output that an application gives up: a write that fails permanently while its input is committed, and a write
 * whose acknowledgement the producer does not wait for.
 *
 * No request links a write to the record that caused it. The possible inputs of a write are all records that running
 * groups had received from upstream topics, and the write counts as given up only when all of them are committed.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { formatName, formatPartition } from '../../../broker/core/why/formatting.ts';
import { errorName, isRetriable } from '../../../protocol/error-codes.ts';
import { baseTimestamp } from '../../../protocol/records/record-batch.ts';
import { type FieldDigests, fieldDigests } from '../../../protocol/records/record-digests.ts';
import type { CommitRules } from './commit-rules.ts';
import type { Evidence } from './finding-kinds.ts';
import type { FindingLog } from './finding-log.ts';
import type { GroupProgress, Ownership } from './group-progress.ts';
import { PARTITIONS_MAX } from './partition-history.ts';
import type { ProduceResult, SentBatch } from './sent-batch.ts';

const OPEN_WRITES_MAX = 100;
/** The number of records of a write that are compared with later writes. */
const COMPARED_RECORDS_MAX = 100;
const INPUTS_MAX = 1000;
/** How long an asynchronous write, or its dead letter, may follow the commit of its input. */
const ASYNCHRONOUS_MS = 5000;
/** The client and the broker round their clocks differently. */
const CLOCK_SLACK_MS = 2;
const DEAD_LETTER_NAME = /dlq|dlt|dead|retry|error|fail|reject|poison|park/i;

/** The writes of one client id to one topic. `step` orders its beginning among the first reads of topics. */
type Output = { readonly step: number; batchCount: number };

/** What a group had received and committed when a write failed. */
type Input = {
  readonly owner: Ownership;
  readonly progress: GroupProgress;
  readonly end: number;
  readonly committed: number;
};

type OpenWrite = Pick<SentBatch, 'client' | 'name' | 'transaction'> & {
  /** Null if the client has closed its connection before the acknowledgement. */
  readonly errorCode: number | null;
  readonly atMs: number;
  readonly recordCount: number;
  readonly records: readonly FieldDigests[];
  readonly inputs: readonly Input[];
  /** Whether another write to the topic has been stored since, and whether an input has been delivered again. */
  isFollowed: boolean;
  isRedelivered: boolean;
};

export class OutputRules {
  private readonly log: FindingLog;
  private readonly commits: CommitRules;
  private readonly outputs: RecentItems<Output> = new RecentItems(PARTITIONS_MAX);
  private readonly firstReadSteps: RecentItems<number> = new RecentItems(PARTITIONS_MAX);
  private open: OpenWrite[] = [];
  private step: number = 0;

  constructor(log: FindingLog, commits: CommitRules) {
    this.log = log;
    this.commits = commits;
  }

  /** Handles a delivery from offset `start`. Input that arrives again gives the application another attempt. */
  onDelivered(progress: GroupProgress, start: number): void {
    const { topic } = progress.history.name;
    if (this.firstReadSteps.find(topic) === undefined) this.firstReadSteps.put(topic, ++this.step);
    // A consumer that starts before the committed offset is another group with the same client id.
    if (this.open.length === 0 || start < progress.committed) return;
    this.open = this.open.filter((write) => {
      const input = write.inputs.find((it) => it.progress === progress && start < it.end);
      if (input === undefined) return true;
      write.isRedelivered = true;
      // A consumer that has gone on may only be fetching what it had not processed yet.
      const hasGoneOn =
        write.isFollowed && start > input.committed && progress.owner === input.owner;
      return hasGoneOn && write.records.some(({ key }) => key !== null);
    });
  }

  onResult(batch: SentBatch, result: ProduceResult, wallMs: number): void {
    const { client, name, append, acks } = batch;
    const { errorCode, isAbandoned = false } = result;
    const output = this.outputOf(client.clientId, name.topic);
    const isRefused = append === null && !!errorCode && !isRetriable(errorCode);
    if (acks !== 0 && (isAbandoned || isRefused)) this.add(batch, result, wallMs);
    else if (append !== null && !this.withdrawReplaced(batch, output, wallMs)) output.batchCount++;
  }

  hasInput(clientId: string, topic: string): boolean {
    return this.inputsOf(clientId, topic, false).length > 0;
  }

  pending(): Evidence[] {
    return this.open.flatMap(evidenceOf);
  }

  private add(batch: SentBatch, { errorCode }: ProduceResult, atMs: number): void {
    const { client, name, transaction, bytes } = batch;
    const inputs = this.inputsOf(client.clientId, name.topic, errorCode === null);
    const all = fieldDigests(bytes);
    if (all.length === 0) return;
    // A record that was created while a group had nothing to process is not that group's output.
    const createdAtMs = Math.max(baseTimestamp(bytes, 0), atMs - ASYNCHRONOUS_MS);
    const isBusy = ({ progress, end }: Input): boolean =>
      !progress.hasCommitted(end) || createdAtMs <= progress.advancedAtMs + CLOCK_SLACK_MS;
    if (errorCode !== null && !inputs.some(isBusy)) return;
    if (inputs.length > INPUTS_MAX) {
      this.log.gaps.add(
        `a failed write with more than ${INPUTS_MAX} input partitions was not checked`,
      );
      return;
    }
    const records = all.slice(0, COMPARED_RECORDS_MAX);
    if (errorCode !== null)
      this.open = this.open.filter(
        (it) => it.name.topic !== name.topic || !isRetry(it, indexOf(records)),
      );
    this.open.push({
      client,
      name,
      transaction,
      errorCode,
      atMs,
      recordCount: all.length,
      records,
      inputs,
      isFollowed: false,
      isRedelivered: false,
    });
    if (this.open.length <= OPEN_WRITES_MAX) return;
    this.open.shift();
    this.log.gaps.add(`only the last ${OPEN_WRITES_MAX} failed or unflushed writes were checked`);
  }

  /** A topic is upstream if a group had read it before the client first wrote to the output topic. */
  private inputsOf(clientId: string, outputTopic: string, isExiting: boolean): Input[] {
    const output = this.outputOf(clientId, outputTopic);
    const upstream = [...this.commits.progresses()].filter((it) => {
      const { topic } = it.history.name;
      if (it.deliveredEnd < 0 || topic === outputTopic) return false;
      // The connections of a process that exits close in any order.
      const isRunning = it.owner.member.isPresent || isExiting;
      return isRunning && (this.firstReadSteps.find(topic) ?? Infinity) < output.step;
    });
    const own = upstream.filter(({ owner }) => owner.member.clientId === clientId);
    return (own.length > 0 ? own : upstream).map((progress) => {
      return {
        progress,
        owner: progress.owner,
        end: progress.deliveredEnd,
        committed: progress.committed,
      };
    });
  }

  /** Withdraws the writes whose retry or dead letter this batch is. Returns whether there were any. */
  private withdrawReplaced(batch: SentBatch, output: Output, wallMs: number): boolean {
    const { length } = this.open;
    if (length === 0) return false;
    let index: RecordIndex | undefined;
    this.open = this.open.filter((write) => {
      if (write.name.topic !== batch.name.topic)
        return !this.isDeadLetter(write, batch, output, wallMs);
      write.isFollowed = true;
      index ??= indexOf(fieldDigests(batch.bytes));
      return !isRetry(write, index);
    });
    return this.open.length < length;
  }

  /** A dead letter may wrap its record in any way, so every write counts that is not part of the usual traffic. */
  private isDeadLetter(
    write: OpenWrite,
    { client, name }: SentBatch,
    { batchCount }: Output,
    wallMs: number,
  ): boolean {
    if (write.errorCode === null) return false;
    if (isCommitted(write) && wallMs - write.atMs > ASYNCHRONOUS_MS) return false;
    if (DEAD_LETTER_NAME.test(name.topic)) return true;
    const isInput = write.inputs.some(({ progress }) => progress.history.name.topic === name.topic);
    if (isInput) return client.connection === write.client.connection;
    const usualCount = this.outputOf(write.client.clientId, write.name.topic).batchCount;
    return batchCount < Math.max(2, usualCount / 2);
  }

  private outputOf(clientId: string, topic: string): Output {
    const key = `${topic} ${clientId}`;
    const known = this.outputs.find(key);
    const output = known ?? { step: ++this.step, batchCount: 0 };
    if (known === undefined) this.outputs.put(key, output);
    return output;
  }
}

/** The value digests of a batch, by key digest. */
type RecordIndex = ReadonlyMap<number | null, ReadonlySet<number | null>>;

function indexOf(records: readonly FieldDigests[]): RecordIndex {
  const index = new Map<number | null, Set<number | null>>();
  for (const { key, value } of records) index.set(key, (index.get(key) ?? new Set()).add(value));
  return index;
}

/** A rebuilt record may have another value. Before the next commit, and after a redelivery, the key is enough. */
function isRetry({ records, inputs, isRedelivered }: OpenWrite, index: RecordIndex): boolean {
  const isBeforeCommit =
    inputs.length > 0 && inputs.every((it) => it.progress.committed === it.committed);
  return records.some(({ key, value }) => {
    const values = index.get(key);
    return (
      values !== undefined &&
      (values.has(value) || ((isBeforeCommit || isRedelivered) && key !== null))
    );
  });
}

function isCommitted({ inputs }: OpenWrite): boolean {
  return inputs.every(({ progress, end }) => progress.hasCommitted(end));
}

function evidenceOf(write: OpenWrite): Evidence[] {
  const { client, name, transaction, errorCode, recordCount, inputs } = write;
  if (transaction?.isCommitted === false || !isCommitted(write)) return [];
  const common = {
    clientId: client.clientId,
    topic: name.topic,
    partition: name.partition,
    offsets: [],
    recordCount,
  };
  if (errorCode === null) return [{ kind: 'notFlushed', group: null, detail: '', ...common }];
  const { progress } = inputs.find(({ end, committed }) => committed < end) ?? inputs[0]!;
  const { groupId, committed, history } = progress;
  const place = formatPartition(history.name.topic, history.name.partition);
  const detail = `(${errorName(errorCode)}), but group ${formatName(groupId)} committed offset ${committed} of ${place}`;
  return [{ kind: 'sendErrorIgnored', group: groupId, detail, ...common }];
}
