import { expect, it, vi } from 'vitest';
import { Operator } from './operator.ts';
import { Stage } from './stage.ts';
import { Workload } from './workload.ts';

it('the cluster is whole only once each replica has learned that it is in sync', () => {
  let stage = new Stage(1);
  for (let seed = 2; stage.world.replicationFactor < 3; seed++) stage = new Stage(seed);
  const workload = new Workload(stage);
  const operator = new Operator(stage, workload);
  operator.recover();
  workload.setUp();
  operator.recover();
  expect(operator.findUnhealthy(0)).toBeUndefined();
  const topic = operator.image.topicsByName.get('plain')!;
  const [nodeId, ...isr] = topic.partitions[0]!.replicas;
  const { broker } = stage.machines.node(nodeId!).sim;
  const older = Object.create(broker.image, {
    metadataOffset: { value: broker.image.metadataOffset - 1 },
    topicsById: {
      value: new Map([[topic.topicId, { partitions: [{ ...topic.partitions[0], isr }] }]]),
    },
  });
  vi.spyOn(broker, 'image', 'get').mockReturnValue(older);
  // For a node with a slow disk, the operator accepts an older metadata offset.
  expect(operator.findUnhealthy(0)).toBe(
    `plain-0: node ${nodeId} has not learned that it is in sync`,
  );
});
