// The controller fences a dead process long before its session expires, and never a live broker that merely reconnects.
import { expect, it } from 'vitest';
import { ControllerHarness } from '../broker/core/controller/controller-harness.ts';
import { byTier } from '../support/tier.ts';
import { SimCluster } from './sim-cluster.ts';

const SEEDS = byTier([1], [1, 2, 3, 4]);

function fencedIds(cluster: SimCluster): number[] {
  const brokers = cluster.findController()?.sim.broker.image.brokers.values() ?? [];
  return [...brokers].filter(({ fenced }) => fenced).map(({ brokerId }) => brokerId);
}

function msUntil(cluster: SimCluster, condition: () => boolean): number {
  const startMs = cluster.clock.nowMs;
  cluster.runUntil(condition, 'the condition');
  return cluster.clock.nowMs - startMs;
}

function started(seed: number, options = {}) {
  const cluster = new SimCluster({ seed, ...options }).start();
  cluster.runFor(500 * seed);
  const controller = cluster.findController()!;
  return { cluster, controller, otherId: 1 + (controller.nodeId % 3) };
}

/** Closes the controller's end of its connections, as a proxy does when it restarts. */
function resetConnections(cluster: SimCluster): void {
  const { connections } = cluster.findController()!.sim.broker;
  for (const connection of [...connections.values()]) connections.close(connection);
}

it.each(SEEDS)('fences a killed broker after the disconnect timeout (seed %i)', (seed) => {
  const { cluster, otherId } = started(seed);
  cluster.kill(otherId);
  const ms = msUntil(cluster, () => fencedIds(cluster).includes(otherId));
  expect(ms).toBeGreaterThanOrEqual(1500);
  expect(ms).toBeLessThan(1600);
});

it.each(SEEDS)(
  'fences a killed controller soon after the election of the next (seed %i)',
  (seed) => {
    const { cluster, controller } = started(seed);
    cluster.kill(controller.nodeId);
    cluster.runUntil(() => cluster.findController() !== undefined, 'a new controller');
    expect(msUntil(cluster, () => fencedIds(cluster).includes(controller.nodeId))).toBeLessThan(
      1600,
    );
    expect(fencedIds(cluster)).toEqual([controller.nodeId]);
  },
);

it.each(SEEDS)(
  'never fences brokers that reconnect, however rarely they send heartbeats (seed %i)',
  (seed) => {
    const { cluster, otherId } = started(seed, {
      properties: { 'broker.heartbeat.interval.ms': '6000' },
    });
    const isFenced = () => fencedIds(cluster).length > 0;
    for (let count = 0; count < 4; count++) {
      cluster.findController()!.sim.broker.controller.onDisconnected(otherId);
      if (count % 2 === 1) resetConnections(cluster);
      const endMs = cluster.clock.nowMs + 4000;
      cluster.runUntil(() => isFenced() || cluster.clock.nowMs >= endMs, 'the time');
      expect(fencedIds(cluster)).toEqual([]);
    }
  },
);

it('fences a live broker early only once', () => {
  const { cluster, controller, otherId } = started(1);
  const isolate = () => {
    cluster.partition([otherId]);
    controller.sim.broker.controller.onDisconnected(otherId);
    const ms = msUntil(cluster, () => fencedIds(cluster).includes(otherId));
    cluster.heal();
    cluster.runUntil(() => fencedIds(cluster).length === 0, 'unfencing');
    return ms;
  };
  expect(isolate()).toBeLessThan(1600);
  expect(isolate()).toBeGreaterThan(6000);
});

it('waits for the session timeout if the disconnect timeout is longer', () => {
  const { cluster, otherId } = started(1, {
    properties: { 'odradek.broker.disconnect.timeout.ms': '60000' },
  });
  cluster.kill(otherId);
  const ms = msUntil(cluster, () => fencedIds(cluster).includes(otherId));
  expect(ms).toBeGreaterThan(6000);
  expect(ms).toBeLessThan(9100);
});

it.each(SEEDS)(
  'elects the first controller without waiting for an election timeout (seed %i)',
  (seed) => {
    const cluster = new SimCluster({ seed });
    expect(msUntil(cluster, () => cluster.areAllReady)).toBeLessThan(500);
    for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
    for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
    expect(msUntil(cluster, () => cluster.areAllReady)).toBeLessThan(500);
  },
);

it('waits for the session timeout if most brokers disconnect together', () => {
  const controller = new ControllerHarness();
  for (const brokerId of [1, 2, 3]) controller.addBroker(brokerId);
  const fencedAfterDisconnect = (...brokerIds: number[]) => {
    for (const brokerId of brokerIds) controller.run({ kind: 'brokerDisconnected', brokerId });
    controller.nowMs += 1500;
    while (controller.nextDeadlineMs() <= controller.nowMs) controller.run({ kind: 'deadline' });
    return [1, 2, 3].filter((brokerId) => controller.image.brokers.get(brokerId)!.fenced);
  };
  expect(fencedAfterDisconnect(1, 2)).toEqual([]);
  expect(fencedAfterDisconnect(3)).toEqual([3]);
});
