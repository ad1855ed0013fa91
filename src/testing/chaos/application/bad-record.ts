/**
 * Puts a record that a handler may be unable to parse in front of the first write to a topic. It has the key and the headers
 * of the real record, so that it takes the same path through the application.
 */
import { groupBy } from '../../../base/collections/maps.ts';
import { messageOf } from '../../../base/error-message.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { isApplication } from '../../../protocol/client-kind.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import { partitionNameOf } from '../../audit/watch.ts';
import { findMemberships } from '../../faults/events/event-targets.ts';
import type { FetchedPartition, SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationKind } from '../../verdict/faults/chaos-kinds.ts';
import { INSERTED_HEADER, type InsertedValue } from '../../verdict/faults/fault.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';
import type { ChaosContext } from './application-chaos.ts';
import { type Connect, InsertingChaos, type Write } from './inserting-chaos.ts';

/** A rebalance can deliver a record a second time, and an application may retry a few times before it gives up. */
const LOOPING_FETCHES = 4;

type Value = { readonly name: string; readonly bytesOf: (real: Buffer | null) => Buffer | null };

const VALUES: Readonly<Record<InsertedValue, Value>> = {
  null: { name: 'a tombstone', bytesOf: () => null },
  empty: { name: 'an empty value', bytesOf: () => Buffer.alloc(0) },
  // These bytes are not JSON, UTF-8, Protobuf or the wire format of a schema registry.
  malformed: { name: 'a malformed value', bytesOf: () => Buffer.from('{"\xff', 'latin1') },
  unknownSchema: {
    name: 'a value with an unknown schema id',
    bytesOf: () => Buffer.from([0, 0x7f, 0xff, 0xff, 0xff, 0]),
  },
  valid: { name: 'a copy of the next record', bytesOf: (real) => real },
};

/** The offset is null until the record is acknowledged, which can be after a pending Fetch has returned it. */
type Place = FetchedPartition & { offset: number | null };
type Recipient = { readonly groupId: string; readonly place: Place; fetchCount: number };

export class BadRecord extends InsertingChaos {
  protected readonly kind: ApplicationKind = 'badRecord';
  private readonly value: InsertedValue;
  /** The inserted record of each topic. */
  private readonly places: Map<string, Place> = new Map();
  /** The groups that have fetched from such a partition, by the id of their fault. */
  private readonly recipients: Map<string, Recipient> = new Map();

  constructor(context: ChaosContext, value: InsertedValue, connect: Connect) {
    super(context, connect);
    this.value = value;
  }

  override list(): ChaosFault[] {
    return super.list().map((fault) => {
      const { groupId, place, fetchCount } = this.recipients.get(fault.id)!;
      const { topic, partition, offset } = place;
      if (offset === null) return fault;
      const { isReceived, isPassed } = this.faults.audit.progressAt(groupId, {
        topic,
        partition,
        offset,
      });
      if (!isReceived) return fault;
      const record = `${VALUES[this.value].name} at offset ${offset} of ${topicPartitionKey(place)}`;
      return {
        ...fault,
        text: `The broker inserted ${record}, which group ${groupId} received.`,
        isIncomplete: undefined,
        inserted: { partition, offset },
        reach: isPassed ? 'committed' : 'fetched',
        isLooping: fetchCount >= LOOPING_FETCHES,
      };
    });
  }

  override beforeResponse(seen: SeenRequest, fetched: readonly FetchedPartition[]): void {
    if (seen.api.key !== ApiKey.Fetch || !isApplication(seen)) return;
    for (const it of fetched) {
      const memberships = findMemberships(this.faults.events.brokers, {}, { seen, fetched: [it] });
      for (const { group } of memberships) this.onDelivery(seen, group.groupId, it);
    }
  }

  protected onRequest(seen: SeenRequest): Promise<unknown> | undefined {
    const isDue = (topic: string): boolean =>
      !this.places.has(topic) && this.context.aim!.hitsTopic(topic);
    const byTopic = groupBy(this.writesOf(seen, isDue), ({ topic }) => topic);
    if (byTopic.size === 0) return undefined;
    return Promise.all([...byTopic.values()].map(([first]) => this.insertBefore(first!)));
  }

  /** Never rejects. A topic may refuse the record, as one that validates schemas does. */
  private async insertBefore({ topic, partition, records: [real] }: Write): Promise<void> {
    const { name, bytesOf } = VALUES[this.value];
    const headers = [...real!.headers, { key: INSERTED_HEADER, value: Buffer.from(this.value) }];
    const records = [{ ...real!, value: bytesOf(real!.value), headers }];
    const place: Place = { topic, partition, offset: null };
    this.places.set(topic, place);
    try {
      place.offset = await this.store({ topic, partition, records });
    } catch (error) {
      this.faults.audit.addGap(`${name} could not be written to ${topic}: ${messageOf(error)}`);
    }
  }

  private onDelivery(
    seen: SeenRequest,
    groupId: string,
    { topic, partition }: FetchedPartition,
  ): void {
    const reader = `${topic} ${groupId}`;
    // A plan recognizes random names by their order, so it must see every stream.
    const plan = this.planOf(reader);
    const place = this.places.get(topic);
    if (plan === null || place?.partition !== partition) return;
    const recipient = this.recipients.get(plan.id) ?? { groupId, place, fetchCount: 0 };
    this.recipients.set(plan.id, recipient);
    if (fetchesFromBefore(seen, place)) recipient.fetchCount++;
    const text = `Group ${groupId} did not receive the record that was to be inserted in ${topic}.`;
    this.note(plan, seen, { moment: 'read', text, reader, isIncomplete: true });
  }
}

function fetchesFromBefore({ node, request }: SeenRequest, place: Place): boolean {
  return (request as FetchRequest).topics.some((topic) =>
    topic.partitions.some(
      ({ partition, fetchOffset }) =>
        partition === place.partition &&
        fetchOffset <= (place.offset ?? Infinity) &&
        partitionNameOf(node, topic, partition).topic === place.topic,
    ),
  );
}
