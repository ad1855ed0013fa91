/** A killed broker may vouch for its replica only if the partition could commit nothing without it. */
import { expect, it } from 'vitest';
import { IntactReplicas } from '../../../src/broker/core/controller/partitions/intact-replicas.ts';
import { configResourceKey, newMetadataImage } from '../../../src/broker/core/metadata/image.ts';

const TOPIC_RESOURCE = 2;
const ALONE = { leader: 2, isr: [2] };
const OFFLINE = { leader: -1, isr: [] };
const MIN_ISR = { kind: 'ConfigRecord', name: 'min.insync.replicas' };

// biome-ignore format: one case a line
it.each<[string, boolean, object[], { brokerEpoch?: number; elrLevel?: number }?]>([
  ['the partition has lost its leader', true, [OFFLINE]],
  ['the ISR has stayed below its minimum', true, [ALONE, OFFLINE]],
  ['the ISR has reached its minimum in between', false, [ALONE, { leader: 2, isr: [2, 3] }, OFFLINE]],
  ['an unclean leader has led', false, [OFFLINE, ALONE]],
  ['the minimum has changed under a leader', false, [ALONE, MIN_ISR]],
  ['a feature has changed under a leader', false, [ALONE, { kind: 'FeatureLevelRecord' }]],
  ['the minimum has changed without a leader', true, [OFFLINE, MIN_ISR]],
  ['another config has changed', true, [ALONE, { ...MIN_ISR, name: 'retention.ms' }]],
  ['it was reassigned', false, [{ ...ALONE, replicas: [2, 3] }]],
  ['it left in an epoch that lost writes', false, [OFFLINE], { brokerEpoch: 6 }],
  ['another broker has led without ELR', false, [ALONE], { elrLevel: 0 }],
])('a replica is intact after %s: %s', (_name, expected, changes, { brokerEpoch = 7, elrLevel = 1 } = {}) => {
  const partition = { replicas: [1, 2, 3], directories: [], isr: [1, 2], elr: [], leader: 1 };
  const image = newMetadataImage();
  image.features.set('eligible.leader.replicas.version', elrLevel);
  image.brokers.set(1, { brokerEpoch } as never);
  image.topicsById.set('id', { name: 't', topicId: 'id', partitions: [partition as never] });
  image.configs.set(configResourceKey(TOPIC_RESOURCE, 't'), { values: new Map([[MIN_ISR.name, '2']]) } as never);
  const intact = new IntactReplicas(1, [7]);
  for (const change of changes) {
    intact.onRecord(image, { kind: 'PartitionChangeRecord', topicId: 'id', partitionId: 0, replicas: null, directories: null, ...change } as never);
    Object.assign(partition, change);
  }
  expect(intact.has('id', 0)).toBe(expected);
});
