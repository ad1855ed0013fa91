/** Brokers get the IDs for idempotent producers from the controller. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';

it('InitProducerId fails within seconds while there is no controller', () => {
  const cluster = new SimCluster().start();
  const ask = (): number => {
    const nobody = { transactionalId: null, producerId: -1, producerEpoch: -1 };
    const request = { ...nobody, transactionTimeoutMs: 1000 };
    return requestNode(cluster, 1, 'InitProducerId', 4, request).errorCode;
  };
  cluster.kill(2);
  cluster.kill(3);
  const beforeMs = cluster.clock.nowMs;
  expect(ask()).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  expect(cluster.clock.nowMs - beforeMs).toBeLessThan(6000);
  cluster.restart(2);
  cluster.runUntil(() => ask() === ErrorCode.NONE, 'a producer id');
});
