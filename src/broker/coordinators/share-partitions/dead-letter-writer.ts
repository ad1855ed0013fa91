/**
 * Writes the dead letters of share partitions (KIP-1191; ShareGroupDLQStateManager). Each share partition has at most
 * one batch in flight, to the partition with the same number modulo the dead-letter topic's partition count. A batch
 * counts as written once all in-sync replicas have it.
 *
 * Apache Kafka gives up after five attempts, or at once if the topic is misconfigured, and archives the records without
 * dead letters. This writer retries until it succeeds, and raises a finding meanwhile. A retry can duplicate dead letters.
 */
import { type Backoff, backoffMs } from '../../../base/backoff.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import {
  type CreateTopicsResponse,
  createTopics,
} from '../../../protocol/generated/create-topics.ts';
import {
  type ProduceRequest,
  type ProduceResponse,
  produce,
} from '../../../protocol/generated/produce.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { validateBatch } from '../../../protocol/records/validate-batch.ts';
import { ValidationResult } from '../../../protocol/records/validation-result.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import {
  buildDeadLetters,
  type DeadLetterBatch,
  originalsOf,
} from '../../core/share-partition/dead-letter-batch.ts';
import type { InFlightRange, OffsetRange } from '../../core/share-partition/deliveries.ts';
import { dueDeadLetters } from '../../core/share-partition/share-partition.ts';
import type { Log } from '../../log/log.ts';
import type { LogRead } from '../../log/reading/log-read.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import { NO_TICKET } from '../../node/response-queue.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { RemoteRead, RemoteTier } from '../../tiering/remote-tier.ts';
import { creatableTopic, findTopicProblem } from './dead-letter-topic.ts';
import type { ShareGroupSettings } from './share-config.ts';
import type { SharePartitionEntry } from './share-partition-entry.ts';

/** The work for one share partition. It exists while the partition has dead letters that are due. */
type Job = {
  readonly entry: SharePartitionEntry;
  /** When the next attempt starts, or `Infinity` while one is in flight. */
  startAtMs: number;
  /** The number of attempts that have failed in a row. */
  failures: number;
  /** Since when the job has waited for the records to copy, or null if it does not. */
  readingSinceMs: number | null;
  /** The batch in flight. */
  batch: DeadLetterBatch | null;
  /** Set while the batch is in a local log and waits for the high watermark. */
  appended: Appended | null;
};

type Appended = {
  readonly target: Partition;
  readonly leaderEpoch: number;
  readonly endOffset: number;
  readonly deadlineMs: number;
};

export type DeadLetterTag = { readonly kind: 'deadLetters'; readonly job: Job };

/** Handles the controller's response to the creation of a dead-letter topic. */
export type DeadLetterFollowUp = { readonly kind: 'deadLetterTopicCreated'; readonly job: Job };

/** The parts of the broker that the writer uses. */
export type DeadLetterHost = NodeView & {
  readonly partitions: PartitionTable;
  readonly peers: PeerSender<DeadLetterTag>;
  readonly channel: ControllerChannel;
  readonly tickets: TicketOpener<DeadLetterFollowUp>;
  readonly tier: RemoteTier | null;
};

/** The owner of the share partitions. */
export interface DeadLetterOwner {
  settingsOf(groupId: string): ShareGroupSettings;
  /** Archives these records, which need no more dead letters. */
  onDeadLetters(entry: SharePartitionEntry, ranges: readonly OffsetRange[]): void;
}

const RETRY_BACKOFF: Backoff = { initialMs: 100, maxMs: 5000 };
/** After this many failures, a problem that may be transient is reported. */
const FAILURES_TOLERATED = 5;
const TIMEOUT_MS = 10_000;
const READ_BYTES_MAX = 1024 * 1024;
/** The interval between checks of a read from the disk or the remote tier. */
const READ_POLL_MS = 10;

export class DeadLetterWriter {
  private readonly host: DeadLetterHost;
  private readonly owner: DeadLetterOwner;
  private readonly jobByEntry: Map<SharePartitionEntry, Job> = new Map();

  constructor(host: DeadLetterHost, owner: DeadLetterOwner) {
    this.host = host;
    this.owner = owner;
  }

  /** Schedules the entry's due dead letters, if it has any. */
  noteDue(entry: SharePartitionEntry): void {
    if (entry.state === null || this.has(entry) || dueDeadLetters(entry.state).length === 0) return;
    const startAtMs = this.host.nowMs;
    this.jobByEntry.set(entry, {
      entry,
      startAtMs,
      failures: 0,
      readingSinceMs: null,
      batch: null,
      appended: null,
    });
  }

  has(entry: SharePartitionEntry): boolean {
    return this.jobByEntry.has(entry);
  }

  /** Abandons the entry's dead letters. Their state is persisted, so they are due again when the entry is reloaded. */
  forget(entry: SharePartitionEntry): void {
    if (this.jobByEntry.delete(entry))
      this.host.findings.clear(subjectOf(entry), 'deadLettersBlocked');
  }

  /** Ends every backoff, because a topic, a leader or a config may have changed. */
  onMetadataChange(): void {
    for (const job of this.jobByEntry.values()) {
      if (job.startAtMs !== Infinity) job.startAtMs = this.host.nowMs;
    }
  }

  nextDeadlineMs(): number {
    let atMs = Infinity;
    for (const { startAtMs, appended } of this.jobByEntry.values())
      atMs = Math.min(atMs, appended?.deadlineMs ?? startAtMs);
    return atMs;
  }

  /** Starts the attempts that are due. */
  onDeadlines(nowMs: number): void {
    for (const job of [...this.jobByEntry.values()]) if (job.startAtMs <= nowMs) this.start(job);
  }

  /** Finishes the local appends that are replicated or have failed. Returns whether there were any. */
  advance(): boolean {
    let hasMoved = false;
    for (const job of this.jobByEntry.values()) {
      const errorCode = job.appended && this.outcomeOf(job.appended);
      if (errorCode === null) continue;
      this.finish(job, errorCode === ErrorCode.NONE ? null : errorName(errorCode));
      hasMoved = true;
    }
    return hasMoved;
  }

  onOutcome({ job }: DeadLetterTag, outcome: PeerOutcome<unknown>): void {
    if (outcome.kind === 'failed') {
      this.finish(job, `the request to its leader failed (${outcome.reason})`);
      return;
    }
    const answer = (outcome.response as ProduceResponse).responses[0]?.partitionResponses[0];
    const errorCode = answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    const reason = answer?.recordErrors[0]?.batchIndexErrorMessage ?? answer?.errorMessage;
    this.finish(job, errorCode === ErrorCode.NONE ? null : errorText(errorCode, reason));
  }

  /** The next attempt follows in any case, and writes to the topic if this broker knows of it by then. */
  onTopicCreated({ job }: DeadLetterFollowUp, response: CreateTopicsResponse | null): void {
    const { errorCode = ErrorCode.REQUEST_TIMED_OUT, errorMessage } = response?.topics[0] ?? {};
    const isCreated = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
    const failure = `its creation failed with ${errorText(errorCode, errorMessage)}`;
    this.finish(job, isCreated ? 'this broker has not learned of its creation' : failure);
  }

  private start(job: Job): void {
    const { host, owner } = this;
    const { entry } = job;
    const settings = owner.settingsOf(entry.groupId);
    const { hasDeadLetterQueue, deadLetterTopic } = settings;
    const due = dueDeadLetters(entry.state!);
    job.startAtMs = Infinity;
    if (!hasDeadLetterQueue) {
      const message =
        'archived records without dead letters: the group no longer has a dead-letter queue';
      host.logger.warn(message, { ...fieldsOf(entry), firstOffset: due[0]!.firstOffset });
      this.succeed(job, due);
      return;
    }
    const problem = findTopicProblem(host, deadLetterTopic);
    const targets = host.partitions.findTopic(deadLetterTopic);
    if (problem !== null) {
      this.fail(job, problem, true);
    } else if (targets === undefined) {
      const topics = [creatableTopic(deadLetterTopic)];
      const ticket = host.tickets.open(NO_TICKET, { kind: 'deadLetterTopicCreated', job });
      const request = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
      host.channel.send(ticket, createTopics, request, TIMEOUT_MS);
    } else {
      const target = targets[entry.partition.partitionIndex % targets.length]!;
      job.batch = this.build(job, settings, due, target);
      if (job.batch === null) return;
      if (target.leaderId === host.nodeId) this.append(job, target, job.batch.records);
      else this.send(job, target, job.batch.records);
    }
  }

  /** Returns the next batch. Returns null, and schedules another attempt, if the records to copy are not at hand. */
  private build(
    job: Job,
    { copiesRecords, deliveryCountMax }: ShareGroupSettings,
    due: readonly InFlightRange[],
    { config }: Partition,
  ): DeadLetterBatch | null {
    const { groupId, partition } = job.entry;
    const input = {
      groupId,
      topic: partition.topic,
      partition: partition.partitionIndex,
      due,
      deliveryCountMax,
      sizeBytesMax: Math.min(config.maxMessageBytes, config.segmentBytes),
      wallMs: this.host.wallMs,
    };
    if (!copiesRecords) return buildDeadLetters({ ...input, originals: null, endOffset: Infinity });
    const uncopied = (endOffset: number): DeadLetterBatch =>
      buildDeadLetters({ ...input, originals: [].values(), endOffset });
    const { log, validationOptions } = partition;
    const { firstOffset } = due[0]!;
    if (log !== null && firstOffset < log.logStartOffset) return uncopied(log.logStartOffset);
    const read = log && this.read(partition, log, firstOffset);
    if (read?.kind === 'pending') {
      this.awaitRead(job, firstOffset);
      return null;
    }
    job.readingSinceMs = null;
    if (read?.kind === 'data') {
      const originals = originalsOf(read.chunks, due, validationOptions.decompressedBytesMax);
      // An empty read means that compaction has removed all the records.
      const endOffset = read.sizeBytes === 0 ? Infinity : read.nextOffset;
      try {
        return buildDeadLetters({ ...input, originals, endOffset });
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
      }
    } else if (
      read === null ||
      (read.kind === 'failed' && read.errorCode !== ErrorCode.CORRUPT_MESSAGE)
    ) {
      this.fail(job, `the record to copy, at offset ${firstOffset}, cannot be read`, false);
      return null;
    }
    // A batch is corrupt, or the log has lost its end. Reading again would not help.
    const damage = log?.damage.find(
      ({ range }) => range.startOffset <= firstOffset && firstOffset < range.endOffset,
    );
    return uncopied(damage?.range.endOffset ?? due[0]!.lastOffset + 1);
  }

  /** A read stays pending for as long as the remote tier is unavailable, so a long wait is reported. */
  private awaitRead(job: Job, offset: number): void {
    const { nowMs } = this.host;
    job.readingSinceMs ??= nowMs;
    if (nowMs < job.readingSinceMs + TIMEOUT_MS) {
      job.startAtMs = nowMs + READ_POLL_MS;
      return;
    }
    job.readingSinceMs = null;
    this.fail(job, `reading the record to copy, at offset ${offset}, has timed out`, true);
  }

  private read(partition: Partition, log: Log, offset: number): LogRead | RemoteRead {
    if (offset < log.localLogStartOffset) {
      const limits = { sizeBytesMax: READ_BYTES_MAX, atLeastOne: true };
      const request = {
        offset,
        endOffset: log.logEndOffset,
        ...limits,
        isReadCommitted: false,
        isParsed: true,
      };
      const read = this.host.tier!.read(partition, request);
      if (read.kind !== 'local') return read;
    }
    const from = Math.max(offset, log.localLogStartOffset);
    // The records were delivered, so they are committed even if a new leader's high watermark is still below them.
    return log.read(from, READ_BYTES_MAX, log.logEndOffset, true);
  }

  private append(job: Job, target: Partition, records: Buffer): void {
    const { partitions, nowMs, wallMs } = this.host;
    const validation = new ValidationResult();
    const errorCode =
      partitions.checkLeader(target) ||
      (target.isUnderMinIsr ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE) ||
      validateBatch(records, 0, target.validationOptions, wallMs, validation);
    if (errorCode !== ErrorCode.NONE) {
      const reason = validation.recordErrors[0]?.message ?? validation.errorMessage;
      this.finish(job, errorText(errorCode, reason));
      return;
    }
    const info = partitions.append(target, validation.output, wallMs);
    if (info.errorCode !== ErrorCode.NONE) {
      this.finish(job, errorName(info.errorCode));
      return;
    }
    const { leaderEpoch } = target;
    const endOffset = info.lastOffset + 1;
    job.appended = { target, leaderEpoch, endOffset, deadlineMs: nowMs + TIMEOUT_MS };
  }

  /** Returns the result of a local append, as for a Produce request with acks=all, or null if it is still open. */
  private outcomeOf({ target, leaderEpoch, endOffset, deadlineMs }: Appended): ErrorCode | null {
    const { partitions, nowMs } = this.host;
    if (target.isDeleted || target.leaderEpoch !== leaderEpoch)
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const errorCode = partitions.checkLeader(target);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    if (target.highWatermark < endOffset)
      return nowMs < deadlineMs ? null : ErrorCode.REQUEST_TIMED_OUT;
    return target.isUnderMinIsr ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : ErrorCode.NONE;
  }

  private send(job: Job, target: Partition, records: Buffer): void {
    const { host } = this;
    const address = findPeer(host, target.leaderId);
    if (address === undefined) {
      this.finish(job, errorName(ErrorCode.LEADER_NOT_AVAILABLE));
      return;
    }
    const { topic: name, topicId, partitionIndex: index } = target;
    const request: ProduceRequest = {
      transactionalId: null,
      acks: -1,
      timeoutMs: TIMEOUT_MS / 2,
      topicData: [{ name, topicId, partitionData: [{ index, records }] }],
    };
    const tag = { kind: 'deadLetters', job } as const;
    const lane = 'dead-letters';
    host.peers.send(
      { address, role: 'broker', lane, api: produce, request, timeoutMs: TIMEOUT_MS, tag },
      host.nowMs,
    );
  }

  /** Ends the attempt in flight. `problem` is null if its batch is written. */
  private finish(job: Job, problem: string | null): void {
    const { entry, batch } = job;
    if (this.jobByEntry.get(entry) !== job) return;
    job.batch = null;
    job.appended = null;
    if (problem !== null) {
      this.fail(job, problem, false);
      return;
    }
    const { ranges, uncopiedOffsets } = batch!;
    if (uncopiedOffsets.length > 0) {
      this.host.logger.warn(
        'wrote dead letters without key and value: the records are deleted, unreadable or too large for the dead-letter topic',
        { ...fieldsOf(entry), firstOffset: uncopiedOffsets[0]!, records: uncopiedOffsets.length },
      );
    }
    this.succeed(job, ranges);
  }

  private succeed({ entry }: Job, ranges: readonly OffsetRange[]): void {
    this.forget(entry);
    this.owner.onDeadLetters(entry, ranges);
  }

  /** `isLasting` is true for a problem that only the operator can solve, or that has already lasted. */
  private fail(job: Job, problem: string, isLasting: boolean): void {
    const { host } = this;
    const { groupId, partition } = job.entry;
    job.failures++;
    job.startAtMs = host.nowMs + backoffMs(RETRY_BACKOFF, job.failures);
    if (!isLasting && job.failures <= FAILURES_TOLERATED) return;
    const { deadLetterTopic } = this.owner.settingsOf(groupId);
    const { topic, partitionIndex } = partition;
    const sentence =
      `Share group ${groupId} cannot write the dead letters of ${topic}-${partitionIndex} to topic ${deadLetterTopic}: ` +
      `${problem}. Its start offset stays until they are written, or errors.deadletterqueue.topic.name is deleted.`;
    host.findings.raise(
      subjectOf(job.entry),
      { cause: 'deadLettersBlocked', sentence, topic, groupId },
      'error',
    );
  }
}

function errorText(errorCode: number, reason: string | null | undefined): string {
  return reason ? `${errorName(errorCode)} (${reason})` : errorName(errorCode);
}

function subjectOf({ groupId, topicId, partition }: SharePartitionEntry): string {
  return `${topicId}-${partition.partitionIndex} ${groupId}`;
}

function fieldsOf({ groupId, partition }: SharePartitionEntry): {
  groupId: string;
  partition: string;
} {
  return { groupId, partition: `${partition.topic}-${partition.partitionIndex}` };
}
