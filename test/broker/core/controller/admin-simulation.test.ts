/**
 * A seeded simulation of the controller's error paths. Brokers and administrators send valid and invalid requests, at
 * old and new metadata versions. Partitions must stay consistent, and both the log and a snapshot must rebuild the image.
 */
import { expect, it } from 'vitest';
import { assert } from '../../../../src/base/assert.ts';
import { Prng } from '../../../../src/base/prng.ts';
import { newMetadataDelta } from '../../../../src/broker/core/metadata/delta.ts';
import {
  METADATA_CHANGING_VERSIONS,
  METADATA_VERSION_FEATURE,
} from '../../../../src/broker/core/metadata/features.ts';
import {
  type MetadataImage,
  newMetadataImage,
  type PartitionImage,
} from '../../../../src/broker/core/metadata/image.ts';
import { replay } from '../../../../src/broker/core/metadata/replay.ts';
import { snapshotRecords } from '../../../../src/broker/core/metadata/snapshot-records.ts';
import { Choices } from '../../../simulator/choices.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { BOOTSTRAP_FEATURE_LEVELS, ControllerHarness } from './controller-harness.ts';
import { BROKER_IDS, RandomCommands } from './random-commands.ts';

const STEPS = 600;

function newController(choices: Choices): ControllerHarness {
  const old = [[METADATA_VERSION_FEATURE, choices.pick(METADATA_CHANGING_VERSIONS)]] as const;
  const properties = {
    'node.id': '9',
    'leader.imbalance.check.interval.seconds': '10',
    'delegation.token.expiry.check.interval.ms': '10000',
    ...choices.usually({ 'delegation.token.secret.key': 'secret' }, [{}], 0.2),
    ...choices.usually({}, [{ 'delete.topic.enable': 'false' }], 0.1),
  };
  return new ControllerHarness(properties, choices.usually(BOOTSTRAP_FEATURE_LEVELS, [old], 0.4));
}

function simulate(seed: number): void {
  const prng = new Prng(seed);
  const controller = newController(new Choices(prng));
  controller.checksEachStep = false;
  const commands = new RandomCommands(prng, controller);
  const before: Map<string, PartitionImage> = new Map();
  for (let step = 0; step < STEPS; step++) {
    const brokerId = commands.pick(BROKER_IDS);
    const roll = prng.below(100);
    if (roll < 2 || !controller.image.brokers.has(brokerId)) commands.register(brokerId);
    else if (roll < 25) commands.heartbeat(brokerId);
    else if (roll < 28) controller.nowMs += prng.below(5000);
    else if (controller.nextDeadlineMs() <= controller.nowMs) controller.run({ kind: 'deadline' });
    else {
      const { hmac } = controller.run(commands.next()) as { hmac?: Buffer };
      if (hmac !== undefined) commands.hmacs.push(hmac);
    }
    checkPartitions(controller.image, before);
  }
  controller.checkShadow();
  const copy = newMetadataImage();
  for (const record of snapshotRecords(controller.image))
    replay(copy, record, newMetadataDelta(true));
  expect(copy).toEqual(controller.image);
}

function checkPartitions(image: MetadataImage, before: Map<string, PartitionImage>): void {
  for (const { name, topicId, partitions } of image.topicsById.values()) {
    for (const [index, partition] of partitions.entries()) {
      const { leader, replicas, isr, elr, leaderEpoch, partitionEpoch } = partition;
      const last = before.get(`${topicId}:${index}`) ?? partition;
      before.set(`${topicId}:${index}`, partition);
      const check = (condition: boolean, rule: string): void => {
        if (!condition) assert(false, `${rule}: ${name}-${index} ${JSON.stringify(partition)}`);
      };
      const eligible = [...isr, ...elr];
      check(new Set(replicas).size === replicas.length, 'the replicas are distinct');
      check(new Set(eligible).size === eligible.length, 'the ISR and the ELR are disjoint');
      check(
        eligible.every((it) => replicas.includes(it)),
        'the ISR and the ELR hold replicas',
      );
      check(leader === -1 || isr.includes(leader), 'the leader is in the ISR');
      check(leader === -1 || image.brokers.get(leader)?.fenced === false, 'the leader is unfenced');
      check(
        leader === last.leader || leaderEpoch > last.leaderEpoch,
        'a new leader has a new epoch',
      );
      check(partition === last || partitionEpoch > last.partitionEpoch, 'a change has a new epoch');
    }
  }
}

it('the controller keeps its invariants in a seeded simulation', () => {
  runSeeds(seedsOf(10, 200), simulate);
});
