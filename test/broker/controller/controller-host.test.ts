import { describe, expect, it } from 'vitest';
import type { BrokerLogger } from '../../../src/base/logger.ts';
import { Prng } from '../../../src/base/prng.ts';
import {
  ControllerHost,
  type ControllerQuorum,
} from '../../../src/broker/controller/controller-host.ts';
import type { MetadataRecord } from '../../../src/broker/core/metadata/metadata-record.ts';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import { ResponseQueue } from '../../../src/broker/node/response-queue.ts';
import { CLUSTER_ID, ControllerHarness, topic } from '../core/controller/controller-harness.ts';

const silent: BrokerLogger = { debug() {}, info() {}, warn() {}, error() {} };

describe('ControllerHost', () => {
  it('splits the records of one event into batches that fit in any segment', () => {
    const cluster = new ControllerHarness();
    cluster.checksEachStep = false;
    cluster.addBroker(1);
    cluster.addBroker(2);
    cluster.createTopics([topic('a', 9000, 2)]);
    cluster.createTopics([topic('b', 9000, 2)]);
    const batches: (readonly MetadataRecord[])[] = [];
    const quorum: ControllerQuorum = {
      nextOffset: cluster.nextOffset,
      clusterId: CLUSTER_ID,
      leadingEpoch: 1,
      kraftVersion: 1,
      kraftUpgradeRefusal: null,
      voterIds: [1],
      lastFetchAtMs: () => -1,
      propose: (records) => batches.push(records),
      upgradeKraftVersion: () => {},
    };
    const times = { nowMs: cluster.nowMs, wallMs: cluster.nowMs };
    const node = { ...times, config: cluster.config, logger: silent } as unknown as NodeView;
    const host = new ControllerHost(node, new ResponseQueue(), quorum, new Prng(1), []);
    host.activate(cluster.image, 1);
    const { brokerEpoch } = cluster.image.brokers.get(2)!;
    const request = {
      brokerId: 2,
      brokerEpoch,
      currentMetadataOffset: cluster.nextOffset - 1,
      wantFence: true,
      wantShutDown: false,
      offlineLogDirs: [],
      cordonedLogDirs: null,
    };
    host.submit({ kind: 'brokerHeartbeat', ticket: 1, request });
    // Every partition has lost an ISR member, and one more record fences the broker.
    expect(batches.map(({ length }) => length)).toEqual([10_000, 8001]);
    expect(cluster.partition('b', 8999).isr).toEqual([1]);
  });
});
