import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const BROKER = 4;

function join(sim: SimBroker, groupId: string, memberId: string): number {
  const response = sim.requestOnce('ConsumerGroupHeartbeat', 1, {
    groupId,
    memberId,
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['t'],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  });
  expect(response.errorCode).toBe(0);
  return response.memberEpoch;
}

describe('a dynamic broker config', () => {
  it('a dynamic broker config may cordon directories through a broker listener, but not through a controller listener', () => {
    const sim = new SimBroker();
    const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value: '/data' }];
    const resources = [{ resourceType: BROKER, resourceName: '1', configs }];
    const cordonBy = (listener: string): number => {
      const connection = sim.connect(listener);
      return sim.request(connection, 'IncrementalAlterConfigs', 1, { resources }).responses[0]!
        .errorCode;
    };
    expect(cordonBy('CONTROLLER')).toBe(ErrorCode.INVALID_CONFIG);
    expect(cordonBy('PLAINTEXT')).toBe(ErrorCode.NONE);
  });

  it('a dynamic broker config takes effect in running group coordinators', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 4);
    const coordinators = sim.requestOnce('FindCoordinator', 4, {
      key: '',
      keyType: 0,
      coordinatorKeys: ['slow', 'fast'],
    });
    expect(coordinators.coordinators.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
    const first = join(sim, 'slow', 'a');
    // The group's next target assignment is not due for another second.
    expect(join(sim, 'slow', 'b')).toBe(first);
    const configs = [
      { name: 'group.consumer.assignment.interval.ms', configOperation: 0, value: '0' },
    ];
    const resources = [{ resourceType: BROKER, resourceName: '', configs }];
    const altered = sim.requestOnce('IncrementalAlterConfigs', 1, {
      resources,
      validateOnly: false,
    });
    expect(altered.responses[0]!.errorCode).toBe(0);
    expect(join(sim, 'slow', 'c')).toBe(first + 2);
    expect(join(sim, 'fast', 'a')).toBe(first);
    expect(join(sim, 'fast', 'b')).toBe(first + 1);
  });
});
