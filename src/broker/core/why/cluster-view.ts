/**
 * Combines the facts of several brokers. A group's coordinator knows its members, the leaders of its partitions know
 * what these members fetch, and a third broker may coordinate the transaction that blocks them.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { javaAddress } from '../../../base/text/java-address.ts';
import { likelyNames } from '../../../base/text/nearest-word.ts';
import type { Reason } from './explanation.ts';
import { fetchActivityOf, fetchedPartitionKey } from './fetch-activity.ts';
import { TOPIC_TYPOS_MAX } from './finding.ts';
import { disconnectedClient, mergeClients } from './merge-clients.ts';
import type { AuditFact, GroupFacts, NodeFacts } from './node-facts.ts';
import type {
  ClientFacts,
  DeliveryFacts,
  FetchActivity,
  OpenTransactionFacts,
  PartitionFacts,
  TopicPartition,
  TransactionFacts,
  WhyView,
} from './why-view.ts';

export class ClusterView implements WhyView {
  readonly groups: readonly GroupFacts[];
  readonly clients: readonly ClientFacts[];
  readonly transactions: readonly TransactionFacts[];
  private readonly partitionCountByTopic: Map<string, number> = new Map();
  readonly findLikelyTopic: (missingTopic: string) => string | null = likelyNames(
    () => this.partitionCountByTopic.keys(),
    TOPIC_TYPOS_MAX,
  );
  private readonly partitionByKey: Map<string, PartitionFacts> = new Map();
  private readonly transactionByProducer: ReadonlyMap<number, TransactionFacts>;
  private readonly deliveriesByGroup: Map<string, DeliveryFacts[]> = new Map();
  private readonly redeliveredByClient: Map<string, TopicPartition[]> = new Map();
  private readonly findingsByTopic: Map<string, Reason[]> = new Map();
  private readonly findingsByGroup: Map<string, Reason[]> = new Map();
  private readonly auditByTopic: Map<string, AuditFact[]> = new Map();
  /** The clients by client id and host, which is what a group knows about its members. */
  private readonly clientsByMember: Map<string, ClientFacts[]> = new Map();
  private readonly readerByMember: Map<string, FetchActivity> = new Map();

  constructor(nodes: readonly NodeFacts[]) {
    // While a coordinator moves, two brokers may report the same group or transaction.
    const groups = new Map(nodes.flatMap((it) => it.groups).map((it) => [it.groupId, it]));
    this.groups = [...groups.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
    this.transactionByProducer = new Map(
      nodes.flatMap((it) => it.transactions).map((it) => [it.producerId, it]),
    );
    this.transactions = [...this.transactionByProducer.values()];
    for (const { name, partitionCount, partitions } of nodes.flatMap((it) => it.topics)) {
      const known = this.partitionCountByTopic.get(name) ?? 0;
      this.partitionCountByTopic.set(name, Math.max(known, partitionCount));
      for (const partition of partitions) this.addPartition(partition);
    }
    for (const it of nodes.flatMap(({ deliveries }) => deliveries)) {
      append(this.deliveriesByGroup, it.groupId, it);
    }
    for (const { topic, groupId, cause, sentence } of nodes.flatMap(
      ({ findings = [] }) => findings,
    )) {
      if (topic !== undefined) append(this.findingsByTopic, topic, { cause, sentence });
      if (groupId !== undefined) append(this.findingsByGroup, groupId, { cause, sentence });
    }
    for (const it of nodes.flatMap(({ audit = [] }) => audit))
      append(this.auditByTopic, it.topic, it);
    this.clients = this.withRetryingClients(mergeClients(nodes));
    for (const client of this.clients) {
      append(this.clientsByMember, `${javaAddress(client.host)} ${client.clientId}`, client);
    }
  }

  /** Returns the topics that exist, and those that a finding of the audit names. */
  topicNames(): string[] {
    return [...new Set([...this.partitionCountByTopic.keys(), ...this.auditByTopic.keys()])].sort();
  }

  auditOf(topic: string): readonly AuditFact[] {
    return this.auditByTopic.get(topic) ?? [];
  }

  /** Returns the durability findings of all brokers that name the topic. */
  findingsOf(topic: string): readonly Reason[] {
    return this.findingsByTopic.get(topic) ?? [];
  }

  /** Returns the findings of all brokers that block the group. */
  findingsOfGroup(groupId: string): readonly Reason[] {
    return this.findingsByGroup.get(groupId) ?? [];
  }

  partitionCountOf(topic: string): number | null {
    return this.partitionCountByTopic.get(topic) ?? null;
  }

  findPartition(topic: string, partition: number): PartitionFacts | undefined {
    return this.partitionByKey.get(fetchedPartitionKey({ topic, partition }));
  }

  findOpenTransaction(topic: string, partition: number): OpenTransactionFacts | null {
    const producerId = this.findPartition(topic, partition)?.led?.blockingProducerId ?? null;
    if (producerId === null) return null;
    const known = this.transactionByProducer.get(producerId);
    return {
      producerId,
      transactionalId: known?.transactionalId ?? null,
      openMs: known?.openMs ?? null,
      endsInMs: known?.endsInMs ?? null,
    };
  }

  fetchActivityOf(clientId: string, clientHost: string): FetchActivity {
    const key = `${clientHost} ${clientId}`;
    return getOrMake(this.readerByMember, key, () =>
      fetchActivityOf(this.clientsByMember.get(key) ?? []),
    );
  }

  deliveriesOf(groupId: string): readonly DeliveryFacts[] {
    return this.deliveriesByGroup.get(groupId) ?? [];
  }

  redeliveredTo(clientId: string): readonly TopicPartition[] {
    return this.redeliveredByClient.get(clientId) ?? [];
  }

  /** Keeps the most informative report of a partition: the leader's, or else one that knows why it is offline. */
  private addPartition(facts: PartitionFacts): void {
    const rankOf = ({ led, directoryError, leaderId }: PartitionFacts): number =>
      led !== null ? 2 : Number(directoryError !== null && leaderId < 0);
    const key = fetchedPartitionKey(facts);
    const known = this.partitionByKey.get(key);
    if (known === undefined || rankOf(facts) > rankOf(known)) this.partitionByKey.set(key, facts);
  }

  /** Adds the consumers that retry a record and have no connection at the moment, because they are restarting. */
  private withRetryingClients(clients: ClientFacts[]): ClientFacts[] {
    const known = new Set(clients.map(({ clientId }) => clientId));
    for (const { topic, partition, led } of this.partitionByKey.values()) {
      for (const { clientId, host, principal, isRetry } of led?.redeliveries ?? []) {
        append(this.redeliveredByClient, clientId, { topic, partition });
        if (!isRetry || known.has(clientId)) continue;
        known.add(clientId);
        clients.push(disconnectedClient(clientId, host, principal));
      }
    }
    return clients;
  }
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  getOrMake(lists, key, () => []).push(item);
}
