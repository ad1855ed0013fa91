/**
 * Turns a broker's requests and responses into the events from which `core/hints` explains the result of a test. It only
 * observes. A Produce or Fetch request costs one lookup for each partition, and yields an event only the first time.
 */
import type { Api } from '../../../protocol/api.ts';
import { ApiKey, responseHeaderVersion } from '../../../protocol/api-keys.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { AddPartitionsToTxnRequest } from '../../../protocol/generated/add-partitions-to-txn.ts';
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/generated/consumer-group-heartbeat.ts';
import { createPartitions } from '../../../protocol/generated/create-partitions.ts';
import {
  type CreateTopicsRequest,
  createTopics,
} from '../../../protocol/generated/create-topics.ts';
import {
  type DeleteTopicsRequest,
  deleteTopics,
} from '../../../protocol/generated/delete-topics.ts';
import type { EndTxnRequest } from '../../../protocol/generated/end-txn.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import type { FindCoordinatorRequest } from '../../../protocol/generated/find-coordinator.ts';
import { readResponseHeader } from '../../../protocol/generated/headers.ts';
import type { InitProducerIdRequest } from '../../../protocol/generated/init-producer-id.ts';
import type {
  JoinGroupRequest,
  JoinGroupResponse,
} from '../../../protocol/generated/join-group.ts';
import type { LeaveGroupRequest } from '../../../protocol/generated/leave-group.ts';
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../protocol/generated/list-offsets.ts';
import type { MetadataRequest, MetadataResponse } from '../../../protocol/generated/metadata.ts';
import type { OffsetFetchResponse } from '../../../protocol/generated/offset-fetch.ts';
import type { ProduceRequest, ProduceResponse } from '../../../protocol/generated/produce.ts';
import type { ShareFetchResponse } from '../../../protocol/generated/share-fetch.ts';
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/generated/streams-group-heartbeat.ts';
import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import { LATEST_TIMESTAMP } from '../../../protocol/list-offsets-timestamps.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import type { ReplySlot } from '../../connections/connection.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import type { TransactionHost } from '../../coordinators/transactions/transaction-host.ts';
import { readSubscribedTopics } from '../../core/group/subscription.ts';
import {
  type ClientEventListener,
  keyOf,
  type PartitionOffset,
} from '../../core/hints/client-events.ts';
import type { TimedOut } from '../../core/transaction/transaction-command.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import { DeadLetterWatch } from './dead-letter-watch.ts';
import { finishDeliveries, noteDelivery } from './deliveries.ts';
import { GroupPresence } from './group-presence.ts';
import { GroupStarts, type Joiner } from './group-starts.ts';
import { Outcomes } from './outcomes.ts';
import { PollWatch } from './poll-watch.ts';
import { TransactionWatch } from './transaction-watch.ts';
import { WatchedConnection } from './watched-connection.ts';

type WatchPorts = NodeView & {
  readonly partitions: PartitionTable;
  readonly groups: GroupHost;
  readonly transactions: TransactionHost;
};

const GROUP_KEY_TYPE = 0;
/** The forwarded APIs whose responses are decoded. */
const TOPIC_APIS: readonly Pick<Api<object, never>, 'key' | 'read'>[] = [
  createTopics,
  deleteTopics,
  createPartitions,
];

export class ClientWatch {
  private readonly broker: WatchPorts;
  private readonly emit: ClientEventListener;
  private readonly connections: Map<number, WatchedConnection> = new Map();
  private readonly outcomes: Outcomes;
  private readonly groupStarts: GroupStarts;
  private readonly presence: GroupPresence;
  private readonly deadLetters: DeadLetterWatch;
  private readonly transactions: TransactionWatch;
  private readonly polls: PollWatch;

  constructor(broker: WatchPorts, emit: ClientEventListener) {
    this.broker = broker;
    this.emit = emit;
    this.outcomes = new Outcomes(broker, emit);
    this.groupStarts = new GroupStarts(broker);
    this.presence = new GroupPresence(broker, emit);
    this.deadLetters = new DeadLetterWatch(broker, emit);
    this.transactions = new TransactionWatch(broker, emit);
    this.polls = new PollWatch(broker, emit);
  }

  onRequest(context: RequestContext, request: object): void {
    const { apiKey, requester } = context;
    if (requester.isController) return;
    let from = this.connections.get(requester.connectionId);
    if (from === undefined) {
      from = new WatchedConnection(this.broker.nodeId, context, request);
      this.connections.set(requester.connectionId, from);
    } else if (apiKey === ApiKey.ApiVersions) from.identify(context, request);
    from.principal = requester.principal;
    from.group = null;
    from.onResponse = null;
    if (apiKey === ApiKey.Produce) this.onProduce(from, context.ticket, request as ProduceRequest);
    else if (apiKey === ApiKey.CreateTopics) this.onCreateTopics(request as CreateTopicsRequest);
    else if (apiKey === ApiKey.DeleteTopics) this.onDeleteTopics(request as DeleteTopicsRequest);
    else if (apiKey === ApiKey.OffsetCommit && !from.isApplication)
      this.presence.onCommit((request as { groupId: string }).groupId);
    else if (from.isApplication) this.onApplicationRequest(from, context, request);
  }

  /** Notes that fault injection has changed a response, so that its errors are not the application's. */
  onFault({ connectionId, ticket }: ReplySlot): void {
    const from = this.connections.get(connectionId);
    if (from !== undefined) from.faultyTicket = ticket;
  }

  onResponse(slot: ReplySlot, response: object, hasErrors: boolean): void {
    const from = this.connections.get(slot.connectionId);
    if (from === undefined || !from.isApplication) return;
    if (from.deadLetters.length > 0 && slot.apiKey === ApiKey.Produce)
      this.deadLetters.onResponse(from, slot.ticket, response as ProduceResponse);
    from.onResponse?.(response as never);
    from.onResponse = null;
    // Responses to Produce requests overlap, so a fault may have changed a later one since.
    if (!hasErrors || slot.ticket > from.faultyTicket)
      this.outcomes.onResponse(from, slot.apiKey, response, hasErrors);
  }

  onForwardedResponse(slot: ReplySlot, frame: Buffer): void {
    const { apiKey, apiVersion } = slot;
    const api = TOPIC_APIS.find(({ key }) => key === apiKey);
    if (api === undefined) return;
    try {
      const reader = new WireReader(frame);
      readResponseHeader(reader, responseHeaderVersion(apiKey, apiVersion));
      this.onResponse(slot, api.read(reader, apiVersion), true);
    } catch (error) {
      // The client gets the controller's bytes as they are.
      if (!(error instanceof ProtocolError)) throw error;
    }
  }

  /** Notes a Fetch response with records. */
  onDelivery(connectionId: number, partition: Partition, offset: number): void {
    const from = this.connections.get(connectionId);
    if (from?.isApplication) noteDelivery(from, partition, offset, this.broker.wallMs, this.emit);
    else if (from !== undefined) this.deadLetters.onInspected(partition);
  }

  onShareStart(group: string, { topic, partitionIndex }: Partition, offset: number): void {
    this.emit({ kind: 'shareStart', group, topic, partition: partitionIndex, offset });
  }

  onTransactionTimeout(timedOut: TimedOut): void {
    this.transactions.onTimeout(timedOut);
  }

  onConnectionClosed(connectionId: number): void {
    const from = this.connections.get(connectionId);
    this.connections.delete(connectionId);
    if (from === undefined) return;
    finishDeliveries(from, this.emit);
    for (const group of from.memberships) this.presence.onLeave(from, group);
    const { connection } = from.sender;
    const topics = [...from.writtenTopics.values()];
    if (topics.length > 0)
      this.emit({ kind: 'writerClosed', topics, connection, wallMs: this.broker.wallMs });
    if (from.failingSince === null) return;
    const afterMs = this.broker.nowMs - from.failingSince.atMs;
    this.emit({ kind: 'closed', connection, afterMs });
  }

  private onApplicationRequest(
    from: WatchedConnection,
    context: RequestContext,
    request: object,
  ): void {
    if (context.apiKey === ApiKey.Fetch) {
      from.isOfConsumer = true;
      this.onFetch(from, request as FetchRequest);
      return;
    }
    from.group = (request as { groupId?: string }).groupId || null;
    from.transactionalId = (request as { transactionalId?: string }).transactionalId || undefined;
    from.isOfConsumer ||= from.group !== null;
    if (from.group !== null) this.onGroupRequest(from, context.apiKey, from.group, request);
    switch (context.apiKey) {
      case ApiKey.ApiVersions:
        if (hasTrait(from.library, 'skipsOffsetFetch'))
          this.emit({ kind: 'identified', ...from.sender });
        return;
      case ApiKey.InitProducerId:
        this.transactions.onInitProducerId(from, request as InitProducerIdRequest);
        return;
      case ApiKey.AddPartitionsToTxn:
        from.transactionalId =
          (request as AddPartitionsToTxnRequest).v3AndBelowTransactionalId || undefined;
        return;
      case ApiKey.EndTxn:
        this.transactions.onEndTxn(from, request as EndTxnRequest);
        return;
      case ApiKey.Metadata:
        this.onMetadata(from, request as MetadataRequest);
        return;
      case ApiKey.FindCoordinator:
        this.onFindCoordinator(from, request as FindCoordinatorRequest);
        return;
      case ApiKey.JoinGroup:
        from.identify(context, request);
        this.onJoinGroup(from, request as JoinGroupRequest);
        return;
      case ApiKey.ConsumerGroupHeartbeat:
        this.onConsumerHeartbeat(from, request as ConsumerGroupHeartbeatRequest);
        return;
      case ApiKey.StreamsGroupHeartbeat:
        this.onStreamsHeartbeat(from, request as StreamsGroupHeartbeatRequest);
        return;
      case ApiKey.OffsetFetch:
        from.onResponse = (response: OffsetFetchResponse) => this.onCommitted(from, response);
        return;
      case ApiKey.ListOffsets:
        this.onListOffsets(from, request as ListOffsetsRequest);
        return;
      default:
        return;
    }
  }

  private onGroupRequest(
    from: WatchedConnection,
    apiKey: number,
    group: string,
    request: object,
  ): void {
    switch (apiKey) {
      case ApiKey.JoinGroup:
      case ApiKey.Heartbeat:
        this.presence.onMember(from, group);
        return;
      case ApiKey.ConsumerGroupHeartbeat:
      case ApiKey.StreamsGroupHeartbeat:
        if ((request as { memberEpoch: number }).memberEpoch < 0) this.onLeave(from, group);
        else this.presence.onMember(from, group);
        return;
      case ApiKey.LeaveGroup:
        this.onLeave(from, group, (request as LeaveGroupRequest).members);
        return;
      case ApiKey.OffsetCommit:
      case ApiKey.TxnOffsetCommit:
        this.presence.onCommit(group);
        this.polls.onCommit(from, apiKey, group);
        return;
      case ApiKey.ShareFetch:
        if (from.acquiredFor !== group) this.onShareFetch(from, group);
        return;
      default:
        return;
    }
  }

  /** A consumer that has left may keep its connections, and any of those with its client id may be its own. */
  private onLeave(
    from: WatchedConnection,
    group: string,
    members?: LeaveGroupRequest['members'],
  ): void {
    this.polls.onLeave(from, group, members);
    for (const it of this.connections.values())
      if (it.received.size > 0 && it.clientId === from.clientId) finishDeliveries(it, this.emit);
    this.presence.onLeave(from, group);
  }

  private onShareFetch(from: WatchedConnection, group: string): void {
    from.onResponse = ({ responses }: ShareFetchResponse) => {
      if (!responses.some((it) => it.partitions.some((it) => it.acquiredRecords.length > 0)))
        return;
      from.acquiredFor = group;
      this.emit({ kind: 'shareReceived', group });
    };
  }

  private onProduce(from: WatchedConnection, ticket: number, request: ProduceRequest): void {
    const { topicData, transactionalId, acks } = request;
    from.transactionalId = transactionalId ?? undefined;
    let offsets: PartitionOffset[] | undefined;
    for (const { name, topicId, partitionData } of topicData) {
      for (const { index, records } of partitionData) {
        const it = this.findPartition(name, topicId, index);
        if (it?.log == null || it.leaderId !== this.broker.nodeId) continue;
        let isWatched = from.written.get(it);
        if (isWatched === undefined) {
          isWatched = from.isApplication && this.deadLetters.onFirstWrite(it);
          from.written.set(it, isWatched);
          from.writtenTopics.put(it.topic, it.topic);
          offsets ??= [];
          offsets.push({ topic: it.topic, partition: index, offset: it.log.logEndOffset });
        }
        if (isWatched && records !== null)
          this.deadLetters.onBatch(from, acks === 0 ? null : ticket, it, records);
      }
    }
    if (offsets === undefined) return;
    this.emit({
      kind: 'written',
      ...from.sender,
      offsets,
      isTransactional: transactionalId !== null,
      isOfApplication: from.isApplication,
    });
  }

  private onFetch(from: WatchedConnection, { topics }: FetchRequest): void {
    let offsets: PartitionOffset[] | undefined;
    for (const { topic, topicId, partitions } of topics) {
      for (const { partition, fetchOffset: offset } of partitions) {
        const it = this.findPartition(topic, topicId, partition);
        if (it === undefined || offset >= (from.fetched.get(it) ?? Infinity)) continue;
        from.fetched.set(it, offset);
        offsets ??= [];
        offsets.push({ topic: it.topic, partition, offset });
      }
    }
    if (offsets !== undefined) this.emit({ kind: 'fetched', ...from.sender, offsets });
  }

  private onCreateTopics({ topics, validateOnly }: CreateTopicsRequest): void {
    if (!validateOnly) this.emit({ kind: 'createTopics', topics: topics.map(({ name }) => name) });
  }

  private onDeleteTopics({ topics, topicNames }: DeleteTopicsRequest): void {
    const names = [...topicNames, ...topics.map((it) => it.name || this.topicName(it.topicId))];
    const { topicsByName } = this.broker.image;
    this.emit({ kind: 'deleteTopics', topics: names.filter((it) => topicsByName.has(it)) });
  }

  private onMetadata(from: WatchedConnection, request: MetadataRequest): void {
    from.isOfConsumer ||= !request.allowAutoTopicCreation && Boolean(request.topics?.length);
    const { config } = this.broker;
    from.mayCreateTopics =
      request.allowAutoTopicCreation && config.boolean('auto.create.topics.enable');
    if (!from.mayCreateTopics || !config.createsImmediately) return;
    const { topicsByName } = this.broker.image;
    const names = request.topics?.flatMap(({ name }) => name ?? []);
    const missing = new Set(names?.filter((it) => !topicsByName.has(it)));
    if (missing.size === 0) return;
    from.onResponse = (response: MetadataResponse) => {
      const topics = response.topics.flatMap(({ name, errorCode }) =>
        errorCode === ErrorCode.NONE && missing.has(name!) ? [name!] : [],
      );
      if (topics.length > 0) this.emit({ kind: 'autoCreated', ...from.sender, topics });
    };
  }

  private onFindCoordinator(from: WatchedConnection, request: FindCoordinatorRequest): void {
    const group = request.coordinatorKeys[0] ?? request.key;
    if (request.keyType !== GROUP_KEY_TYPE) return;
    from.group = group;
    from.isOfConsumer = true;
  }

  private onJoinGroup(from: WatchedConnection, request: JoinGroupRequest): void {
    const { groupId: group, memberId, protocols, protocolType } = request;
    if (protocolType !== 'consumer' || protocols.length === 0) return;
    this.polls.onJoin(from, group, request.rebalanceTimeoutMs);
    const topics = readSubscribedTopics(protocols[0]!.metadata) ?? [];
    this.emit({ kind: 'join', ...from.sender, group, topics });
    this.noteIfLate(from, group, { memberId, topics }, 'group.initial.rebalance.delay.ms');
    const atMs = this.broker.nowMs;
    from.onResponse = ({ generationId, members }: JoinGroupResponse) => {
      // Only the leader's response lists the members.
      const memberIds = members.map((it) => it.memberId);
      if (generationId === 1 && memberIds.length > 0)
        this.groupStarts.onFirstRebalance(group, atMs, memberIds);
    };
  }

  /** Apache Kafka has no initial delay for this protocol. */
  private onConsumerHeartbeat(
    from: WatchedConnection,
    {
      groupId: group,
      memberEpoch,
      subscribedTopicNames,
      rebalanceTimeoutMs,
    }: ConsumerGroupHeartbeatRequest,
  ): void {
    if (memberEpoch !== 0) return;
    this.polls.onJoin(from, group, rebalanceTimeoutMs);
    this.emit({ kind: 'join', ...from.sender, group, topics: subscribedTopicNames ?? [] });
  }

  private onStreamsHeartbeat(
    from: WatchedConnection,
    { groupId: group, memberEpoch, memberId }: StreamsGroupHeartbeatRequest,
  ): void {
    if (memberEpoch !== 0) return;
    const { groups, nowMs, wallMs } = this.broker;
    this.emit({ kind: 'join', ...from.sender, group, topics: [] });
    if (groups.statusOf(group, nowMs, wallMs) === undefined)
      this.groupStarts.onFirstRebalance(group, nowMs, [memberId]);
    else
      this.noteIfLate(
        from,
        group,
        { memberId, topics: [] },
        'group.streams.initial.rebalance.delay.ms',
      );
  }

  private noteIfLate(from: WatchedConnection, group: string, member: Joiner, config: string): void {
    const afterMs = this.groupStarts.findLateness(group, member, config);
    if (afterMs !== null) this.emit({ kind: 'lateMember', ...from.sender, group, afterMs, config });
  }

  private onCommitted(from: WatchedConnection, response: OffsetFetchResponse): void {
    // Versions before 8 describe a single group at the top level.
    const groups = [{ groupId: from.group, topics: response.topics }, ...response.groups];
    for (const { groupId: group, topics } of groups) {
      if (group === null) continue;
      const offsets = topics.flatMap((it) => {
        const topic = it.name || ('topicId' in it ? this.topicName(it.topicId) : '');
        return it.partitions
          .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
          .map((it) => ({ topic, partition: it.partitionIndex, offset: it.committedOffset }));
      });
      from.group ??= group;
      this.emit({ kind: 'committed', ...from.sender, group, offsets });
    }
  }

  private onListOffsets(from: WatchedConnection, request: ListOffsetsRequest): void {
    const asked = new Set(
      request.topics.flatMap(({ name, partitions }) =>
        partitions
          .filter(({ timestamp }) => timestamp === LATEST_TIMESTAMP)
          .map(({ partitionIndex }) => keyOf(name, partitionIndex)),
      ),
    );
    if (asked.size === 0) return;
    from.onResponse = ({ topics }: ListOffsetsResponse) => {
      const offsets = topics.flatMap(({ name: topic, partitions }) =>
        partitions
          .filter((it) => it.offset > 0 && asked.has(keyOf(topic, it.partitionIndex)))
          .map(({ partitionIndex: partition, offset }) => ({ topic, partition, offset })),
      );
      if (offsets.length > 0) this.emit({ kind: 'listedEnd', ...from.sender, offsets });
    };
  }

  private findPartition(topic: string, topicId: string, index: number): Partition | undefined {
    const { partitions } = this.broker;
    return topic === '' ? partitions.findById(topicId, index) : partitions.find(topic, index);
  }

  private topicName(topicId: string): string {
    return this.broker.image.topicsById.get(topicId)?.name ?? '';
  }
}
