/**
 * The transaction coordinator of this broker: one shard for each partition of `__transaction_state` that it leads. The
 * topic is created when the first client looks up its coordinator.
 *
 * This class performs the I/O that the coordinator's state machine (core) requests: it allocates producer ids, and
 * sends transaction markers until every partition of the transaction has one.
 */

import { unreachable } from '../../../base/assert.ts';
import { DeadlineHeap, newDeadline } from '../../../base/collections/deadline-heap.ts';
import { TRANSACTION_STATE_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import type { AddPartitionsToTxnResponse } from '../../../protocol/generated/add-partitions-to-txn.ts';
import type { WriteTxnMarkersResponse } from '../../../protocol/generated/write-txn-markers.ts';
import type { ControllerChannel } from '../../controller/controller-channel.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import { TRANSACTION_VERSION_FEATURE } from '../../core/metadata/features.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import {
  type LookupSubject,
  lookUpProducers,
  type ShardFacts,
} from '../../core/transaction/producer-lookup.ts';
import type {
  ListTransactionsCommand,
  NeedsProducerId,
  TimedOut,
  TransactionCommand,
  TransactionRequest,
  TransactionSend,
} from '../../core/transaction/transaction-command.ts';
import type {
  TransactionMetadata,
  TransactionRecord,
} from '../../core/transaction/transaction-hard.ts';
import type {
  TransactionConfig,
  TransactionContinuation,
} from '../../core/transaction/transaction-state.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { NodeView } from '../../node/node-view.ts';
import { NO_TICKET, type ResponseQueue } from '../../node/response-queue.ts';
import type { NotePlace } from '../../node/ticket-place.ts';
import type { PeerOutcome, PeerSender } from '../../peers/peers.ts';
import type { LossReports } from '../../replication/loss-reports.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { GroupHost } from '../groups/group-host.ts';
import type { Coordinator } from '../shards/coordinator.ts';
import { InternalTopic } from '../shards/internal-topic.ts';
import type { ShardHost } from '../shards/shard-host.ts';
import { ShardTable } from '../shards/shard-table.ts';
import { CoordinatorLookups, type LookupResponse } from './coordinator-lookups.ts';
import { LostMarkers } from './lost-markers.ts';
import { type MarkerPorts, MarkerSender } from './marker-sender.ts';
import { MarkerWriter, type StartedMarkers } from './marker-writer.ts';
import { ParkedWrites } from './parked-writes.ts';
import { PeerTransactionChannel, type TransactionTag } from './peer-transaction-channel.ts';
import { ProducerIdBlocks, type ProducerIdFollowUp } from './producer-id-blocks.ts';
import { TransactionResolver } from './transaction-resolver.ts';
import { TransactionCore, transactionErrorResponse } from './transaction-shard.ts';
import { TransactionVerifier, type VerifierPorts } from './transaction-verification.ts';
import type { Verification } from './verification-sender.ts';

/** The backoff after a producer id could not be allocated. */
const PRODUCER_ID_RETRY_MS = 100;

type TransactionShard = ShardHost<
  TransactionCommand,
  TransactionRecord,
  TransactionContinuation,
  TransactionCore
>;
type TransactionShards = ShardTable<
  TransactionCommand,
  TransactionRecord,
  TransactionContinuation,
  TransactionCore
>;

export type TransactionHostFollowUp =
  | ProducerIdFollowUp
  /** Routes a producer id that a shard requested to `onNewProducerId`. */
  | { readonly kind: 'newProducerId'; readonly command: NeedsProducerId }
  /** Routes a local shard's verification result to `verifier.onVerified`. */
  | { readonly kind: 'transactionVerified'; readonly verification: Verification };

/** An action that is scheduled for a later time. */
type TimedAction =
  | { readonly kind: 'verify'; readonly verification: Verification }
  | { readonly kind: 'retry'; readonly command: NeedsProducerId }
  | { readonly kind: 'checkFencing'; readonly send: StartedMarkers; readonly message: string }
  | {
      readonly kind: 'retryMarker';
      readonly send: StartedMarkers;
      readonly topic: string;
      readonly partition: number;
    };

type WatchedNode = NodeView & {
  readonly clientWatch?: { onTransactionTimeout(timedOut: TimedOut): void } | null;
};

export class TransactionHost implements Coordinator {
  readonly topic: InternalTopic;
  readonly producerIds: ProducerIdBlocks;
  readonly markerWriter: MarkerWriter;
  readonly verifier: TransactionVerifier;
  readonly resolver: TransactionResolver;
  readonly parkedWrites: ParkedWrites;
  private readonly markers: MarkerSender;
  private readonly node: WatchedNode;
  private readonly partitions: PartitionTable;
  private readonly tickets: TicketOpener<TransactionHostFollowUp>;
  private readonly responses: ResponseQueue;
  private readonly shards: TransactionShards;
  private readonly sends: TransactionSend[];
  private readonly timers: DeadlineHeap<TimedAction>;
  /** The transaction settings, cached from the broker config and the image. Null if they must be read again. */
  private config: TransactionConfig | null;
  private readonly groups: GroupHost;
  private wasLoading = false;

  constructor(
    node: WatchedNode,
    partitions: PartitionTable,
    groups: GroupHost,
    peers: PeerSender<TransactionTag>,
    channel: ControllerChannel,
    tickets: TicketOpener<TransactionHostFollowUp>,
    responses: ResponseQueue,
    losses: LossReports,
  ) {
    this.groups = groups;
    this.node = node;
    this.partitions = partitions;
    this.tickets = tickets;
    this.responses = responses;
    this.topic = new InternalTopic(node, channel, responses, TRANSACTION_STATE_TOPIC_NAME);
    this.producerIds = new ProducerIdBlocks(node, channel, tickets, responses);
    this.markerWriter = new MarkerWriter(node, partitions, groups, responses, (...args) =>
      this.resolver.holdsMarker(...args),
    );
    const toOthers = new PeerTransactionChannel(node, peers);
    this.markers = new MarkerSender(this.markerPorts(toOthers), this.markerWriter);
    this.verifier = new TransactionVerifier(node, responses, this.verifierPorts(toOthers));
    this.resolver = new TransactionResolver(node, partitions, {
      lookups: new CoordinatorLookups(
        toOthers,
        Boolean(node.config.string('authorizer.class.name')),
      ),
      markers: new LostMarkers(node, losses, (partition, marker) =>
        this.markerWriter.append(partition, marker),
      ),
      lookUpLocally: (subjects) => this.lookUp(subjects),
    });
    this.parkedWrites = new ParkedWrites(node, responses, this.resolver);
    this.shards = this.newShards();
    this.sends = [];
    this.timers = new DeadlineHeap();
    this.config = null;
  }

  /** The number of shards on this broker. A request about all transactions goes to each of them. */
  get shardCount(): number {
    return this.shards.size;
  }

  /** Routes a request about one transactional id to its shard. The ticket gets one response, immediately or later. */
  submit(command: Exclude<TransactionRequest, ListTransactionsCommand>): void {
    const shard = this.findShard(command.transactionalId);
    const { nowMs, wallMs } = this.node;
    if (shard === undefined) {
      const response = transactionErrorResponse(command, ErrorCode.NOT_COORDINATOR);
      this.responses.put(command.ticket, response);
    } else {
      shard.submit(command.ticket, command, nowMs, wallMs);
      this.drain();
    }
  }

  /** Submits the command to every shard, each with its own ticket from `tickets`. */
  submitToAll(tickets: readonly number[], command: Omit<ListTransactionsCommand, 'ticket'>): void {
    const { nowMs, wallMs } = this.node;
    this.shards.submitToAll(tickets, (ticket) => ({ ...command, ticket }), nowMs, wallMs);
  }

  /** Returns what the loaded shards know about these producers. */
  lookUp(subjects: readonly LookupSubject[]): ShardFacts[] {
    return this.shards.all().flatMap(({ activeCore, partition, leaderEpoch }) => {
      if (activeCore === null) return [];
      const { metadataById, receipts } = activeCore;
      return lookUpProducers(
        { index: partition.partitionIndex, leaderEpoch, metadataById, receipts },
        subjects,
      );
    });
  }

  /** Handles the response to, or the failure of, a request to another broker. */
  onOutcome({ kind, brokerId }: TransactionTag, outcome: PeerOutcome<unknown>): void {
    const response = outcome.kind === 'replied' ? outcome.response : null;
    if (kind === 'markers') {
      this.markers.onReply(brokerId, response as WriteTxnMarkersResponse | null);
    } else if (kind === 'producerLookup') {
      this.resolver.onReply(brokerId, response as LookupResponse | null);
    } else {
      this.verifier.sender.onReply(brokerId, response as AddPartitionsToTxnResponse | null);
    }
  }

  /**
   * Resubmits a command with its new producer id. If allocation failed (-1), the command is retried unchanged after a
   * backoff.
   */
  onNewProducerId(command: NeedsProducerId, newProducerId: number): void {
    const { nowMs } = this.node;
    if (newProducerId < 0) {
      this.schedule(nowMs + PRODUCER_ID_RETRY_MS, { kind: 'retry', command });
      return;
    }
    this.notify(command.transactionalId, { ...command, newProducerId });
    this.drain();
  }

  onMetadataDelta(
    image: MetadataImageView,
    delta: MetadataDeltaView,
    nowMs: number,
    wallMs: number,
  ): void {
    this.config = null;
    this.shards.followLeadership(image);
    this.shards.load(nowMs, wallMs);
    this.topic.onImage();
    this.resolver.onMetadataDelta(delta);
  }

  /** Does nothing: a transaction outlives its producer's connection. */
  onConnectionClosed(): void {}

  hasDueTimer(nowMs: number): boolean {
    return this.shards.hasDueTimer(nowMs);
  }

  /** Handles a jump of the wall clock, after which transactions may have timed out. */
  onClockSet(nowMs: number, wallMs: number): void {
    this.shards.notifyAll({ kind: 'clockSet' }, nowMs, wallMs);
  }

  /**
   * Counts transactional ids by the state of their last transaction, in the shards that this broker leads and has
   * loaded.
   */
  countByState(): Map<string, number> {
    const byState = new Map<string, number>();
    for (const shard of this.shards.all()) shard.activeCore?.countTransactions(byState);
    return byState;
  }

  /**
   * Reloads the shard of a transactional id, if this broker leads it. No markers may be in flight: the leader epoch
   * stays the same, so nothing would fence them.
   */
  reload(transactionalId: string): void {
    this.findShard(transactionalId)?.reload();
  }

  /** Returns undefined unless this broker leads and has loaded the shard of the transactional id. */
  findMetadata(transactionalId: string): TransactionMetadata | undefined {
    return this.findShard(transactionalId)?.activeCore?.metadataById.get(transactionalId);
  }

  /** Yields the metadata of each transactional id in the shards that this broker leads and has loaded. */
  *metadata(): Generator<[transactionalId: string, metadata: TransactionMetadata], void> {
    for (const { activeCore } of this.shards.all()) yield* activeCore?.metadataById ?? [];
  }

  notePlaces(note: NotePlace): void {
    this.topic.notePlaces(note);
    this.markerWriter.notePlaces(note);
    this.verifier.notePlaces(note);
    this.parkedWrites.notePlaces(note);
    this.producerIds.notePlaces(note);
    this.timers.forEach((action) => {
      if (action.kind !== 'verify') return;
      note(action.verification.ticket, { kind: 'transactionVerification', coordinatorId: null });
    });
    this.shards.notePlaces(note, 'transactionShard', (command) =>
      'transactionalId' in command ? command.transactionalId : null,
    );
  }

  get isLoading(): boolean {
    return this.shards.isLoading;
  }

  nextDeadlineMs(nowMs: number): number {
    return Math.min(
      this.markerWriter.nextDeadlineMs(nowMs),
      this.resolver.nextDeadlineMs,
      this.topic.nextDeadlineMs(),
      this.shards.nextDeadlineMs(nowMs),
      this.timers.nextDeadlineMs(),
    );
  }

  onDeadlines(nowMs: number, wallMs: number): void {
    this.markerWriter.beginTick();
    this.shards.onDeadlines(nowMs, wallMs);
    this.runTimers(nowMs);
    this.topic.onDeadlines(nowMs);
    this.drain();
  }

  advance(nowMs: number, wallMs: number): boolean {
    let hasMoved = this.advanceResolver();
    if (this.parkedWrites.advance()) hasMoved = true;
    if (this.markerWriter.advance()) hasMoved = true;
    for (const {
      send,
      topic,
      partitionIndex,
      errorCode,
      receipt,
    } of this.markerWriter.takeResults()) {
      this.markers.onOutcome(send, topic, partitionIndex, errorCode, receipt);
    }
    if (this.shards.advance(nowMs, wallMs)) hasMoved = true;
    if (this.sends.length > 0) hasMoved = true;
    this.drain();
    return hasMoved;
  }

  dropAll(): void {
    this.shards.dropAll();
    this.sends.length = 0;
    this.runTimers(Infinity);
    this.verifier.sender.dropAll();
    this.topic.wakeAll();
  }

  /** The resolver needs the transaction coordinators for their facts, and the group coordinators for their markers. */
  private advanceResolver(): boolean {
    const { resolver } = this;
    const isLoading =
      resolver.nextDeadlineMs < Infinity && (this.isLoading || this.groups.isLoading);
    if (this.wasLoading && !isLoading) resolver.checkNow();
    this.wasLoading = isLoading;
    return resolver.advance();
  }

  /** Schedules an action. It runs in the first tick from `atMs` on, or at shutdown. */
  private schedule(atMs: number, action: TimedAction): void {
    this.timers.schedule(newDeadline(action), atMs);
  }

  private findShard(transactionalId: string): TransactionShard | undefined {
    if (this.topic.partitionCount === 0) return undefined;
    return this.shards.find(this.topic.partitionFor(transactionalId));
  }

  /** Runs the actions that are due. Actions that they schedule run in a later call. */
  private runTimers(nowMs: number): void {
    const due: TimedAction[] = [];
    for (let next = this.timers.takeDue(nowMs); next !== undefined; ) {
      due.push(next.event);
      next = this.timers.takeDue(nowMs);
    }
    for (const action of due) this.run(action);
  }

  private run(action: TimedAction): void {
    switch (action.kind) {
      case 'verify':
        this.verifier.sendToCoordinator(action.verification);
        return;
      case 'retry':
        this.notify(action.command.transactionalId, action.command);
        return;
      case 'checkFencing':
        this.markers.checkFencing(action.send, action.message);
        return;
      case 'retryMarker':
        this.markers.retry(action.send, action.topic, action.partition);
        return;
      default:
        unreachable(action);
    }
  }

  private currentConfig(): TransactionConfig {
    if (this.config === null) {
      const { config, image } = this.node;
      const transactionVersion = image.features.get(TRANSACTION_VERSION_FEATURE) ?? 0;
      this.config = transactionConfig(config, transactionVersion);
    }
    return this.config;
  }

  private newShards(): TransactionShards {
    const { node, partitions, responses } = this;
    const shardPorts = {
      append: (target: Partition, batches: Buffer, wallMs: number) =>
        partitions.appendAsCoordinator(target, batches, wallMs),
      reply: (ticket: number, response: object) => responses.put(ticket, response),
      logger: node.logger,
    };
    const batchBytesMax = (): number => {
      const { config } = partitions.find(TRANSACTION_STATE_TOPIC_NAME, 0)!;
      return Math.min(config.maxMessageBytes, config.segmentBytes);
    };
    const newCore = (): TransactionCore =>
      new TransactionCore(() => this.currentConfig(), this.sends, batchBytesMax);
    const ports = { nodeId: node.nodeId, budget: node.budget, partitions };
    return new ShardTable(TRANSACTION_STATE_TOPIC_NAME, ports, shardPorts, newCore);
  }

  /**
   * Performs the work that the shards have queued in `sends`, including any that is queued meanwhile: it starts sending
   * markers and allocates producer ids.
   */
  private drain(): void {
    for (let send = this.sends.shift(); send !== undefined; send = this.sends.shift()) {
      if (send.kind === 'writeMarkers') {
        this.markers.start(send);
        continue;
      }
      if (send.kind === 'timedOut') {
        this.node.clientWatch?.onTransactionTimeout(send);
        continue;
      }
      const { command } = send;
      const ticket = this.tickets.open(NO_TICKET, { kind: 'newProducerId', command });
      this.producerIds.respondWithNewId(ticket);
    }
  }

  private notify(transactionalId: string, command: TransactionCommand): void {
    const { nowMs, wallMs } = this.node;
    this.findShard(transactionalId)?.notify(command, nowMs, wallMs);
  }

  private verifierPorts(channel: PeerTransactionChannel): VerifierPorts {
    return {
      channel,
      findCoordinatorId: (transactionalId) => this.topic.leaderFor(transactionalId),
      submitLocally: (verification) => {
        const { producer, topics, mode } = verification;
        const followUp = { kind: 'transactionVerified', verification } as const;
        this.submit({
          kind: 'addPartitions',
          ticket: this.tickets.open(verification.ticket, followUp),
          ...producer,
          topics,
          isVerifyOnly: mode !== 'add',
          clientTransactionVersion: TransactionVersion.EPOCH_BUMP,
        });
      },
      scheduleRetry: (verification, atMs) => this.schedule(atMs, { kind: 'verify', verification }),
    };
  }

  private markerPorts(channel: PeerTransactionChannel): MarkerPorts {
    const { node } = this;
    const warnings = new RateLimitedWarnings(node.logger);
    return {
      nodeId: node.nodeId,
      channel,
      get nowMs() {
        return node.nowMs;
      },
      findLeader: (topic, partition) =>
        node.image.topicsByName.get(topic)?.partitions[partition]?.leader,
      findTopicName: (topicId) => this.partitions.findTopicName(topicId),
      findCoordinator: (transactionalId) => {
        const shard = this.findShard(transactionalId);
        if (shard?.isActive !== true) return undefined;
        return { coordinatorEpoch: shard.leaderEpoch, firstEpoch: shard.firstLeaderEpoch };
      },
      markerDone: (send, topic, partition, outcome, receipt) => {
        const { transactionalId, producerId, producerEpoch } = send;
        const done = { kind: 'markerDone', topic, partition, outcome, receipt } as const;
        this.notify(transactionalId, { transactionalId, producerId, producerEpoch, ...done });
      },
      retryMarker: (send, topic, partition, atMs) =>
        this.schedule(atMs, { kind: 'retryMarker', send, topic, partition }),
      checkFencing: (send, message, atMs) =>
        this.schedule(atMs, { kind: 'checkFencing', send, message }),
      warn: (message) => warnings.warn(node.nowMs, message, {}),
    };
  }
}

function transactionConfig(config: KafkaConfig, transactionVersion: number): TransactionConfig {
  return {
    transactionMaxTimeoutMs: config.int('transaction.max.timeout.ms'),
    transactionalIdExpirationMs: config.int('transactional.id.expiration.ms'),
    abortTimedOutIntervalMs: config.int(
      'transaction.abort.timed.out.transaction.cleanup.interval.ms',
    ),
    removeExpiredIntervalMs: config.int(
      'transaction.remove.expired.transaction.cleanup.interval.ms',
    ),
    requestTimeoutMs: config.int('request.timeout.ms'),
    twoPhaseCommitEnable: config.boolean('transaction.two.phase.commit.enable'),
    transactionVersion,
  };
}
