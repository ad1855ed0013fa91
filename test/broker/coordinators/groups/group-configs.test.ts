/** Group configs on a broker whose bounds differ from those of the controller that accepted them. */
import { expect, it } from 'vitest';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';

const GROUP = 32;

function intervalFor(sim: SimBroker, connection: SimConnection, memberId: string): number {
  sim.request(connection, 'FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
  const response = sim.request(connection, 'ConsumerGroupHeartbeat', 1, {
    groupId: 'g',
    memberId,
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['t'],
    topicPartitions: [],
  });
  expect(response.errorCode).toBe(0);
  return response.heartbeatIntervalMs;
}

it.each([
  ['group.consumer.max.heartbeat.interval.ms', '6000', 6000],
  ['group.consumer.max.heartbeat.interval.ms', '12000', 9000],
  ['group.consumer.min.heartbeat.interval.ms', '10000', 10_000],
])('with %s=%s, a group heartbeat interval of 9000 becomes %i', (bound, value, expected) => {
  const sim = new SimBroker();
  const connection = sim.connect();
  const name = 'consumer.heartbeat.interval.ms';
  const configs = [{ name, configOperation: 0, value: '9000' }];
  const resources = [{ resourceType: GROUP, resourceName: 'g', configs }];
  const { responses } = sim.request(connection, 'IncrementalAlterConfigs', 1, { resources });
  expect(responses).toMatchObject([{ errorCode: 0 }]);
  expect(intervalFor(sim, connection, 'm1')).toBe(9000);
  sim.restart('clean', { [bound]: value, 'group.consumer.heartbeat.interval.ms': value });
  const after = sim.connect();
  expect(intervalFor(sim, after, 'm2')).toBe(expected);
  expect(intervalFor(sim, after, 'm3')).toBe(expected);
  // The warning is logged once, not with every heartbeat.
  expect(sim.linesWith(`${name}=9000 violates ${bound}`)).toHaveLength(expected === 9000 ? 0 : 1);
});
