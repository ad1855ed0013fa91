/**
 * The invariants of the controller's decisions. They are asserted before the records are proposed, so that a wrong
 * decision stops the controller and never reaches the metadata log.
 *
 * A log that Apache Kafka wrote can hold states that break a rule, such as an ELR member that is no longer a replica.
 * A decision may therefore keep a violation, but may not introduce one.
 */
import { assert } from '../../../base/assert.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import { type MetadataImage, NO_LEADER, type PartitionImage } from '../metadata/image.ts';
import type { MetadataRecord, MetadataRecordOf } from '../metadata/metadata-record.ts';
import { replay } from '../metadata/replay.ts';

type PartitionRecord = MetadataRecordOf<'PartitionRecord' | 'PartitionChangeRecord'>;

const PARTITION_RULES: readonly (readonly [string, (partition: PartitionImage) => boolean])[] = [
  ['the replicas are distinct', ({ replicas }) => replicas.length > 0 && isDistinct(replicas)],
  ['the leader is in the ISR', ({ leader, isr }) => leader === NO_LEADER || isr.includes(leader)],
  ['the ISR holds only replicas', ({ isr, replicas }) => isSubset(isr, replicas)],
  ['the ELR holds only replicas', ({ elr, replicas }) => isSubset(elr, replicas)],
  ['the ISR and the ELR are disjoint sets', ({ isr, elr }) => isDistinct([...isr, ...elr])],
  [
    'a reassignment adds and removes only replicas',
    (it) => isSubset(it.addingReplicas, it.replicas) && isSubset(it.removingReplicas, it.replicas),
  ],
];

/** Replays a record of the active controller into its working image, and asserts that the change is valid. */
export function replayDecided(
  image: MetadataImage,
  record: MetadataRecord,
  delta: MetadataDelta,
): void {
  if (record.kind === 'PartitionRecord' || record.kind === 'PartitionChangeRecord') {
    replayPartitionRecord(image, record, delta);
    return;
  }
  if (record.kind === 'ProducerIdsRecord') {
    const isNew = record.nextProducerId > image.producerIds.nextProducerId;
    assert(isNew, 'a producer id must not be allocated twice');
  } else if (record.kind === 'RegisterBrokerRecord') {
    const before = image.brokers.get(record.brokerId);
    const isRestart = before !== undefined && before.incarnationId !== record.incarnationId;
    assert(!isRestart || record.fenced, 'a restarted broker must register as fenced');
    assert(
      !isRestart || record.brokerEpoch > before.brokerEpoch,
      'a restarted broker must get a higher broker epoch',
    );
  }
  replay(image, record, delta);
}

function replayPartitionRecord(
  image: MetadataImage,
  record: PartitionRecord,
  delta: MetadataDelta,
): void {
  const topic = image.topicsById.get(record.topicId);
  const before = topic?.partitions[record.partitionId];
  replay(image, record, delta);
  const after = topic!.partitions[record.partitionId]!;
  const broken =
    PARTITION_RULES.find(
      ([, holds]) => !holds(after) && (before === undefined || holds(before)),
    )?.[0] ?? findBrokenTransition(image, before, after);
  if (broken === null) return;
  const states = `from ${JSON.stringify(before ?? null)} to ${JSON.stringify(after)}`;
  assert(false, `${topic!.name}-${record.partitionId} breaks the rule that ${broken}: ${states}`);
}

function findBrokenTransition(
  image: MetadataImage,
  before: PartitionImage | undefined,
  after: PartitionImage,
): string | null {
  const isElection = after.leader !== before?.leader;
  if (isElection && after.leader !== NO_LEADER) {
    if (image.brokers.get(after.leader)?.fenced !== false) return 'a new leader is unfenced';
  }
  if (before === undefined) return null;
  if (after.partitionEpoch <= before.partitionEpoch)
    return 'each change raises the partition epoch';
  if (after.leaderEpoch < before.leaderEpoch) return 'the leader epoch never decreases';
  if (isElection && after.leaderEpoch === before.leaderEpoch) {
    return 'a new leader has a new leader epoch';
  }
  return null;
}

function isDistinct(brokerIds: readonly number[]): boolean {
  return brokerIds.every((brokerId, at) => brokerIds.indexOf(brokerId) === at);
}

function isSubset(part: readonly number[], whole: readonly number[]): boolean {
  return part.every((brokerId) => whole.includes(brokerId));
}
