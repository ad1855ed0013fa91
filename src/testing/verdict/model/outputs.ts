/**
 * Follows the output that an application may give up: a write that fails permanently, and a write whose acknowledgement
 * the producer does not wait for.
 *
 * No request links a write to the record that caused it. The possible inputs of a write are all records that running
 * groups had received from upstream topics, and the write counts as given up only when all of them are committed.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ErrorCode, isRetriable } from '../../../protocol/error-codes.ts';
import { baseTimestamp, recordCount } from '../../../protocol/records/record-batch.ts';
import { type FieldDigests, fieldDigests } from '../../../protocol/records/record-digests.ts';
import type { FindingLog } from '../findings/finding-log.ts';
import type { Commits } from './commits.ts';
import type { GroupProgress } from './group-progress.ts';
import {
  type Input,
  isCommitted,
  type OpenWrite,
  type Output,
  type OutputObserver,
} from './open-write.ts';
import { PARTITIONS_MAX } from './partition-history.ts';
import { feedsAnotherClient } from './roles.ts';
import type { ProduceResult, SentBatch } from './sent-batch.ts';

const OPEN_WRITES_MAX = 100;
/** The number of records of a write that are compared with later writes. */
const COMPARED_RECORDS_MAX = 100;
const INPUTS_MAX = 1000;
/** How long an asynchronous write, or its dead letter, may follow the commit of its input. */
const ASYNCHRONOUS_MS = 5000;
/** The client and the broker round their clocks differently. */
const CLOCK_SLACK_MS = 2;
const OTHER_OUTPUTS_MAX = 100;

export class Outputs {
  observer: OutputObserver | null = null;
  readonly pausedGroups: Set<string> = new Set();
  private readonly log: FindingLog;
  private readonly commits: Commits;
  private readonly outputs: RecentItems<Output> = new RecentItems(PARTITIONS_MAX);
  private readonly firstReadSteps: RecentItems<number> = new RecentItems(PARTITIONS_MAX);
  private open: OpenWrite[] = [];
  private step: number = 0;

  constructor(log: FindingLog, commits: Commits) {
    this.log = log;
    this.commits = commits;
  }

  /**
   * Handles a delivery from offset `start`. Input that arrives again gives the application another attempt.
   * Only a comparison with the run without faults can show that it has skipped that attempt.
   */
  onDelivered(progress: GroupProgress, start: number): void {
    const { topic } = progress.history.name;
    if (this.firstReadSteps.find(topic) === undefined) this.firstReadSteps.put(topic, ++this.step);
    // A consumer that starts before the committed offset is another group with the same client id.
    if (this.open.length === 0 || start < progress.committed) return;
    this.open = this.open.filter((write) => {
      const input = write.inputs.find((it) => it.progress === progress && start < it.end);
      if (input === undefined) return true;
      // A consumer that has gone on may only be fetching what it had not processed yet.
      if (write.isFollowed && start > input.committed && progress.owner === input.owner)
        return true;
      write.isRedelivered = true;
      // A restarted process with new client ids has its output counted apart.
      const isSameClient = progress.owner.member.clientId === input.owner.member.clientId;
      return write.errorCode !== null && write.output.usual !== undefined && isSameClient;
    });
  }

  onResult(batch: SentBatch, result: ProduceResult, wallMs: number): void {
    const { client, name, append, acks } = batch;
    const { errorCode, isAbandoned = false } = result;
    const output = this.outputOf(client.clientId, name.topic);
    // An outage can outlast a client's retries. Each retry replaces the open write, and one that is stored withdraws it.
    const isOutage = errorCode === ErrorCode.NOT_ENOUGH_REPLICAS && output.usual !== undefined;
    const isRefused = append === null && !!errorCode && (isOutage || !isRetriable(errorCode));
    if (acks !== 0 && (isAbandoned || isRefused)) this.add(batch, result, wallMs);
    else if (append !== null) this.onStored(batch, output, wallMs);
  }

  onAppend(batch: SentBatch): void {
    this.observer?.onStored(batch, () =>
      this.inputsOf(batch.client.clientId, batch.name.topic, false),
    );
  }

  hasInput(clientId: string, topic: string): boolean {
    return this.inputsOf(clientId, topic, false).length > 0;
  }

  /** Returns the refused and unawaited writes that no retry has made up for. */
  openWrites(): readonly OpenWrite[] {
    return this.open;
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
    const output = this.outputOf(client.clientId, name.topic);
    const isOutput = output.usual?.isOutput === true && inputs.length > 0;
    if (errorCode !== null && !isOutput && !inputs.some(isBusy)) return;
    if (inputs.length > INPUTS_MAX) {
      this.log.gaps.add(
        `a failed write with more than ${INPUTS_MAX} input partitions was not checked`,
      );
      return;
    }
    if (errorCode !== null) {
      output.refusedCount += all.length;
      this.withdrawRetried(name.topic, all);
    }
    const hasWritten = (topic: string): boolean =>
      this.outputs.find(`${topic} ${client.clientId}`) !== undefined;
    const isFromFeeder = !isOutput && feedsAnotherClient(client.clientId, inputs, hasWritten);
    this.open.push({
      client,
      name,
      transaction,
      errorCode,
      atMs,
      recordCount: all.length,
      waiting: all.slice(0, COMPARED_RECORDS_MAX),
      output,
      inputs,
      isFromFeeder,
      others: new Set(),
      isFollowed: false,
      isRedelivered: false,
      mayBeRebuilt: all.some(({ key }) => key === null),
    });
    if (this.open.length <= OPEN_WRITES_MAX) return;
    this.open.shift();
    this.log.gaps.add(`only the last ${OPEN_WRITES_MAX} failed or unflushed writes were checked`);
  }

  /** A topic is upstream if a group had read it before the client first wrote to the output topic. */
  private inputsOf(clientId: string, outputTopic: string, isExiting: boolean): Input[] {
    const output = this.outputOf(clientId, outputTopic);
    const all = [...this.commits.progresses()];
    const readers = all.filter(
      (it) => it.history.name.topic === outputTopic && it.owner.member.clientId !== clientId,
    );
    const downstream = new Set(isExiting ? [] : readers.map(({ groupId }) => groupId));
    const upstream = all.filter((it) => {
      const { topic } = it.history.name;
      if (it.deliveredEnd < 0 || topic === outputTopic || downstream.has(it.groupId)) return false;
      if (this.pausedGroups.has(it.groupId)) return false;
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

  private onStored(
    { client, name: { topic }, bytes, append }: SentBatch,
    output: Output,
    wallMs: number,
  ): void {
    if (!append!.isDuplicate) output.storedCount += recordCount(bytes, 0);
    if (this.open.length === 0) return;
    for (const write of this.open) {
      if (write.name.topic === topic) write.isFollowed = true;
      else if (isCommitted(write) && wallMs - write.atMs > ASYNCHRONOUS_MS) continue;
      else if (write.inputs.some(({ progress }) => progress.history.name.topic === topic)) {
        // The application may have put the record back into its input.
        if (client.connection === write.client.connection && !write.isFollowed) write.waiting = [];
      } else if (write.others.size < OTHER_OUTPUTS_MAX) write.others.add(output);
    }
    const mayBeRetry = this.open.some(({ name }) => name.topic === topic);
    this.withdrawRetried(topic, mayBeRetry ? fieldDigests(bytes) : []);
  }

  private withdrawRetried(topic: string, records: readonly FieldDigests[]): void {
    const valuesByKey = new Map<number | null, Set<number | null>>();
    for (const { key, value } of records)
      valuesByKey.set(key, (valuesByKey.get(key) ?? new Set()).add(value));
    for (const write of this.open.filter(({ name }) => name.topic === topic)) {
      write.mayBeRebuilt ||= write.waiting.some(({ key }) => valuesByKey.has(key));
      write.waiting = write.waiting.filter(({ key, value }) => !valuesByKey.get(key)?.has(value));
    }
    this.open = this.open.filter(({ waiting }) => waiting.length > 0);
  }

  private outputOf(clientId: string, topic: string): Output {
    const key = `${topic} ${clientId}`;
    const known = this.outputs.find(key);
    const output = known ?? {
      topic,
      usual: this.observer?.findUsual(key),
      step: ++this.step,
      storedCount: 0,
      refusedCount: 0,
    };
    if (known === undefined) this.outputs.put(key, output);
    return output;
  }
}
