import { describe, expect, it } from 'vitest';
import { LeaderRecoveryState, type PartitionImage } from '../../src/broker/core/metadata/image.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { createTopicsRequest } from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';

function partition(sim: SimBroker): PartitionImage {
  return sim.broker.image.topicsByName.get('t')!.partitions[0]!;
}

function creationError(sim: SimBroker, topic: string): number {
  return sim.requestOnce('CreateTopics', 7, createTopicsRequest([topic], 1)).topics[0]!.errorCode;
}

describe('a single broker', () => {
  it('a single broker is elected leader as RECOVERED after a clean shutdown', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    for (let times = 0; times < 2; times++) {
      const { leaderEpoch } = partition(sim);
      sim.restart('clean');
      expect(partition(sim)).toMatchObject({
        leader: 1,
        isr: [1],
        leaderEpoch: leaderEpoch + 2,
        leaderRecoveryState: LeaderRecoveryState.RECOVERED,
      });
    }
  });

  it('a single broker is elected leader immediately as RECOVERING after it was killed', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    const { nowMs } = sim.clock;
    sim.restart('process');
    expect(sim.clock.nowMs - nowMs).toBeLessThan(100);
    expect(partition(sim)).toMatchObject({
      leader: 1,
      isr: [1],
      elr: [],
      lastKnownElr: [],
      leaderRecoveryState: LeaderRecoveryState.RECOVERING,
    });
  });

  it('a single broker leads no partitions after it is unregistered while running, and recovers with a restart', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1);
    expect(sim.requestOnce('UnregisterBroker', 0, { brokerId: 1 }).errorCode).toBe(ErrorCode.NONE);
    expect(partition(sim)).toMatchObject({ leader: -1, isr: [], elr: [1] });
    expect(creationError(sim, 'u')).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
    sim.runFor(10_000);
    expect(sim.linesWith('heartbeat to the controller failed')).toHaveLength(1);
    sim.restart('clean');
    expect(partition(sim).leader).toBe(1);
    expect(creationError(sim, 'u')).toBe(ErrorCode.NONE);
  });

  it('a single broker keeps its dynamic configs after a restart, except one that is no longer valid', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    const set = (resourceName: string, name: string, value: string): void => {
      const configs = [{ name, configOperation: 0, value }];
      const resources = [{ resourceType: 4, resourceName, configs }];
      const { responses } = sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
      expect(responses).toMatchObject([{ errorCode: ErrorCode.NONE }]);
    };
    set('', 'log.roll.ms', '6000');
    set('1', 'log.retention.ms', '5000');
    set('1', 'cordoned.log.dirs', '/b');
    // The directory was cordoned in preparation for its removal.
    sim.restart('clean', { 'log.dirs': '/a' });
    const { config } = sim.broker;
    expect([config.logRollMs, config.logRetentionMs]).toEqual([6000, 5000]);
    expect(config.isSet('cordoned.log.dirs')).toBe(false);
    expect(sim.linesWith('ignoring a dynamic broker config')).not.toEqual([]);
  });
});
