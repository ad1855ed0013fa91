import { describe, expect, it } from 'vitest';
import { replayDecided } from '../../../../src/broker/core/controller/invariants.ts';
import { newMetadataDelta } from '../../../../src/broker/core/metadata/delta.ts';
import {
  type MetadataRecord,
  type MetadataRecordOf,
  partitionChange,
} from '../../../../src/broker/core/metadata/metadata-record.ts';
import { replay } from '../../../../src/broker/core/metadata/replay.ts';
import {
  partitionRecord,
  snapshotRecords,
} from '../../../../src/broker/core/metadata/snapshot-records.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { assigned, ControllerHarness, incarnationOf } from './controller-harness.ts';

type Change = Partial<MetadataRecordOf<'PartitionChangeRecord'>>;

/** Returns a controller whose partition has the replicas 1, 2 and 3. Broker 3 is fenced. */
function setUp() {
  const controller = new ControllerHarness();
  controller.addBroker(1);
  controller.addBroker(2);
  controller.registerBroker(3);
  const { topicId } = controller.createTopics([assigned('t', [[0, [1, 2, 3]]])])[0]!;
  const change = (fields: Change) => ({ ...partitionChange(topicId, 0), ...fields });
  const decide = (record: MetadataRecord) =>
    replayDecided(controller.image, record, newMetadataDelta());
  return { controller, topicId, change, decide };
}

describe("the controller's invariants", () => {
  it.each<[string, Change]>([
    ['the replicas are distinct', { replicas: [1, 2, 2] }],
    ['the leader is in the ISR', { isr: [2] }],
    ['the ISR holds only replicas', { isr: [1, 4] }],
    ['the ELR holds only replicas', { eligibleLeaderReplicas: [4] }],
    ['the ISR and the ELR are disjoint sets', { eligibleLeaderReplicas: [2] }],
    ['a reassignment adds and removes only replicas', { addingReplicas: [4] }],
    ['a new leader is unfenced', { leader: 3, isr: [3] }],
  ])('stop a partition change unless %s', (rule, fields) => {
    const { change, decide } = setUp();
    expect(() => decide(change(fields))).toThrow(`t-0 breaks the rule that ${rule}`);
  });

  it.each([
    ['each change raises the partition epoch', { partitionEpoch: 0 }],
    ['the leader epoch never decreases', { leaderEpoch: -1 }],
    ['a new leader has a new leader epoch', { leader: 2 }],
  ])('stop a replaced partition unless %s', (rule, fields) => {
    const { controller, topicId, decide } = setUp();
    const state = { ...controller.partition('t'), partitionEpoch: 1, ...fields };
    expect(() => decide(partitionRecord(topicId, 0, state))).toThrow(rule);
  });

  it('stop the reuse of producer ids and broker epochs', () => {
    const { controller, decide } = setUp();
    expect(() =>
      decide({ kind: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: 1, nextProducerId: 0 }),
    ).toThrow('allocated twice');
    const registration = [...snapshotRecords(controller.image)].find(
      (record) => record.kind === 'RegisterBrokerRecord',
    )!;
    const restarted = { ...registration, incarnationId: incarnationOf(1, 1) };
    expect(() => decide(restarted)).toThrow('must register as fenced');
    expect(() => decide({ ...restarted, fenced: true })).toThrow('higher broker epoch');
  });

  it('allow changes to a partition that Apache Kafka left with a removed replica in its ELR', () => {
    const { controller, change, decide } = setUp();
    replay(controller.image, change({ eligibleLeaderReplicas: [4] }), newMetadataDelta());
    decide(change({ leader: 2 }));
    expect(controller.partition('t')).toMatchObject({ leader: 2, elr: [4] });
  });

  it.each([-1, -2])('are out of reach of a broker that registers with the id %i', (brokerId) => {
    const { errorCode } = setUp().controller.tryRegister(brokerId);
    expect(errorCode).toBe(ErrorCode.INVALID_REGISTRATION);
  });
});
