/**
 * Presents this broker's state to `core/why`. Facts are looked up lazily, and nothing is cached from one query to the
 * next.
 */

import type { SharePartitionEntry } from '../coordinators/share-partitions/share-partition-entry.ts';
import {
  NO_TIMEOUT_MS,
  TRANSACTION_STATUS_NAMES,
  type TransactionMetadata,
  TransactionStatus,
} from '../core/transaction/transaction-hard.ts';
import { fetchActivityOf, fetchedPartitionKey } from '../core/why/fetch-activity.ts';
import type {
  ClientFacts,
  DeliveryFacts,
  FetchActivity,
  OpenTransactionFacts,
  PartitionFacts,
  TransactionFacts,
  WhyView,
} from '../core/why/why-view.ts';
import type { Parts } from '../parts.ts';
import type { Partition } from '../replication/partition.ts';
import { sharePartitionView } from './share-deliveries.ts';
import { findClients, memberKey } from './why-clients.ts';

export class WhyFacts implements WhyView {
  readonly clients: readonly ClientFacts[];
  private readonly broker: Parts;
  private readonly nowMs: number;
  private readonly wallMs: number;
  /** The clients by client id and host, which is what a group knows about its members. */
  private readonly clientsByMember: ReadonlyMap<string, readonly ClientFacts[]>;
  private readonly readerByMember: Map<string, FetchActivity>;
  /** Caches partition facts, because thousands of groups may read the same partitions. */
  private readonly factsByPartition: Map<string, PartitionFacts>;
  private readonly openTransactionByPartition: Map<string, OpenTransactionFacts | null>;
  private transactionByProducer: Map<number, TransactionFacts> | null;
  private entriesByGroup: Map<string, SharePartitionEntry[]> | null;

  /** Creates the view for one query, at the given time. */
  constructor(broker: Parts, nowMs: number, wallMs: number) {
    this.broker = broker;
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    const { clients, clientsByMember } = findClients(broker, nowMs);
    this.clients = clients;
    this.clientsByMember = clientsByMember;
    this.readerByMember = new Map();
    this.factsByPartition = new Map();
    this.openTransactionByPartition = new Map();
    this.transactionByProducer = null;
    this.entriesByGroup = null;
  }

  fetchActivityOf(clientId: string, clientHost: string): FetchActivity {
    const key = memberKey(clientId, clientHost);
    let reader = this.readerByMember.get(key);
    if (reader === undefined) {
      reader = fetchActivityOf(this.clientsByMember.get(key) ?? []);
      this.readerByMember.set(key, reader);
    }
    return reader;
  }

  // --- partitions ---

  partitionCountOf(topic: string): number | null {
    return this.broker.image.topicsByName.get(topic)?.partitions.length ?? null;
  }

  findPartition(topic: string, index: number): PartitionFacts | undefined {
    const key = fetchedPartitionKey({ topic, partition: index });
    const known = this.factsByPartition.get(key);
    if (known !== undefined) return known;
    const facts = this.partitionFacts(topic, index);
    if (facts !== undefined) this.factsByPartition.set(key, facts);
    return facts;
  }

  private partitionFacts(topic: string, index: number): PartitionFacts | undefined {
    const { broker } = this;
    const image = broker.image.topicsByName.get(topic)?.partitions[index];
    const partition = broker.partitions.find(topic, index);
    if (image === undefined || partition === undefined) return undefined;
    const { replicas, isr, leader } = image;
    const { minInsyncReplicas, maxMessageBytes } = partition.config;
    return {
      topic,
      partition: index,
      leaderId: leader,
      replicas,
      isr,
      maxMessageBytes,
      minInsyncReplicas: Math.min(minInsyncReplicas, replicas.length),
      directoryError: this.directoryErrorOf(partition),
      led: leader === broker.nodeId ? this.ledFacts(partition, replicas) : null,
    };
  }

  /**
   * Returns why the local replica is offline: the error of its log's directory or, without a log, of any failed
   * directory.
   */
  private directoryErrorOf({ log, hasReplicaHere }: Partition): string | null {
    if (!hasReplicaHere || (log !== null && !log.isOffline)) return null;
    const { directories } = this.broker.logs;
    const failed = log?.logDirectory ?? directories.find(({ error }) => error !== null);
    return failed === undefined || failed.error === null ? null : `${failed.path}: ${failed.error}`;
  }

  /** Returns the leader's view of a partition, or null if its log is missing or offline. */
  private ledFacts({ log, leader }: Partition, replicas: readonly number[]): PartitionFacts['led'] {
    if (log === null || log.isOffline) return null;
    const { logStartOffset, highWatermark, lastStableOffset, logEndOffset } = log;
    const followers = replicas.flatMap((brokerId) => {
      const follower = leader?.find(brokerId);
      if (leader === null || follower === undefined) return [];
      return {
        brokerId,
        isInSync: leader.isInSync(brokerId),
        endOffset: follower.logEndOffset,
        behindMs: Math.max(0, this.nowMs - follower.lastCaughtUpAtMs),
      };
    });
    const hasSelector = this.broker.config.nullableString('replica.selector.class') !== null;
    return {
      startOffset: logStartOffset,
      highWatermark,
      lastStableOffset,
      endOffset: logEndOffset,
      followers,
      isReadElsewhere: hasSelector && followers.length > 0,
    };
  }

  // --- transactions ---

  findOpenTransaction(topic: string, partition: number): OpenTransactionFacts | null {
    const key = fetchedPartitionKey({ topic, partition });
    let open = this.openTransactionByPartition.get(key);
    if (open === undefined) {
      open = this.openTransactionIn(topic, partition);
      this.openTransactionByPartition.set(key, open);
    }
    return open;
  }

  private openTransactionIn(topic: string, partition: number): OpenTransactionFacts | null {
    const log = this.broker.partitions.find(topic, partition)?.log ?? null;
    const firstOffset = log?.producers.firstUndecidedOffset ?? -1;
    if (log === null || firstOffset < 0) return null;
    for (const { producerId, currentTxnFirstOffset } of log.producers.activeProducers()) {
      if (currentTxnFirstOffset !== firstOffset) continue;
      const known = this.findTransactionOf(producerId);
      return {
        producerId,
        transactionalId: known?.transactionalId ?? null,
        openMs: known?.openMs ?? null,
        endsInMs: known?.endsInMs ?? null,
      };
    }
    return null;
  }

  transactions(): TransactionFacts[] {
    return [...this.broker.transactions.metadata()].map(([id, it]) =>
      this.transactionFacts(id, it),
    );
  }

  private findTransactionOf(producerId: number): TransactionFacts | undefined {
    this.transactionByProducer ??= new Map(this.transactions().map((it) => [it.producerId, it]));
    return this.transactionByProducer.get(producerId);
  }

  private transactionFacts(
    transactionalId: string,
    { producerId, status, topics, startTimestampMs, transactionTimeoutMs }: TransactionMetadata,
  ): TransactionFacts {
    const isOpen = startTimestampMs >= 0 && status !== TransactionStatus.EMPTY;
    const openMs = isOpen ? Math.max(0, this.wallMs - startTimestampMs) : null;
    const isLimited = openMs !== null && transactionTimeoutMs !== NO_TIMEOUT_MS;
    return {
      transactionalId,
      producerId,
      state: TRANSACTION_STATUS_NAMES[status]!,
      openMs,
      endsInMs: isLimited ? Math.max(0, transactionTimeoutMs - openMs) : null,
      partitions: topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    };
  }

  // --- share groups ---

  deliveriesOf(groupId: string): DeliveryFacts[] {
    this.entriesByGroup ??= byGroup(this.broker.sharePartitions.values());
    const { lockMs } = this.broker.sharePartitions.settingsOf(groupId);
    return (this.entriesByGroup.get(groupId) ?? []).map((entry) => {
      const view = sharePartitionView(this.broker, entry, this.nowMs);
      return {
        topic: view.topic,
        partition: view.partition,
        nextOffset: view.nextOffset,
        availableRecords: view.availableRecords,
        members: view.members.map(({ memberId, records, heldMs }) => {
          return { memberId, records, heldMs, endsInMs: Math.max(0, lockMs - heldMs) };
        }),
      };
    });
  }
}

function byGroup(entries: Iterable<SharePartitionEntry>): Map<string, SharePartitionEntry[]> {
  const found = new Map<string, SharePartitionEntry[]>();
  for (const entry of entries) {
    const known = found.get(entry.groupId);
    if (known === undefined) found.set(entry.groupId, [entry]);
    else known.push(entry);
  }
  return found;
}
