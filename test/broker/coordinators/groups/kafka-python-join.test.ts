import { expect, it } from 'vitest';
import { subscription } from '../../core/group/subscription-bytes.ts';
import { findCoordinator, NamedClient, start } from '../../inspect/named-client.ts';

it.each([
  ['kafka-python', {}, 100],
  ['librdkafka', {}, 0],
  ['kafka-python', { 'odradek.strict': 'true' }, 0],
  ['kafka-python', { 'odradek.strict': 'true', 'odradek.short.waits': 'true' }, 100],
  ['kafka-python', { 'group.initial.rebalance.delay.ms': '500' }, 500],
])(
  'a new group of %s with the configs %j waits %i ms',
  (clientSoftwareName, properties, delayMs) => {
    const sim = start({ properties });
    findCoordinator(sim, 'billing');
    sim.runFor(1000);
    const client = new NamedClient(sim, 'app');
    client.request('ApiVersions', 3, { clientSoftwareName, clientSoftwareVersion: '3.0.12' });
    const startMs = sim.clock.nowMs;
    const { generationId } = client.request('JoinGroup', 3, {
      groupId: 'billing',
      protocolType: 'consumer',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      protocols: [{ name: 'range', metadata: subscription(['orders']) }],
    });
    expect([generationId, sim.clock.nowMs - startMs]).toEqual([1, delayMs]);
  },
);
